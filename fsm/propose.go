package fsm

import (
	"fmt"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/fsm/internal/feature"
)

// Encode encodes a command for proposing; all proposals must use it. It ensures that every member can apply the
// command, by checking the cluster's feature level and decoding the result again.
func (m *Machine) Encode(c command.Command) ([]byte, error) {
	if !m.Features().Can(c) {
		return nil, &LevelError{Needs: command.Level(c), Has: m.FeatureLevel()}
	}
	encoded, err := command.Encode(c)
	if err != nil {
		return nil, err
	}
	if _, err := command.Decode(encoded); err != nil {
		return nil, fmt.Errorf("a command of kind %d cannot be decoded after encoding: %w", command.KindOf(encoded), err)
	}
	return encoded, nil
}

// LevelError says that a command or value needs a feature level that the cluster has not reached.
type LevelError = feature.LevelError

// Features reports which commands and values all nodes of a cluster support.
type Features = feature.Level

// Features returns the features of the cluster's current feature level. The result does not follow the level when it rises, so
// callers must keep neither the result nor a method value of it; scripts/test/lint checks that.
func (m *Machine) Features() Features { return Features(m.FeatureLevel()) }
