package fsm

import (
	"context"
	"errors"
	"fmt"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

// Encode encodes a command for proposing; all proposals must use it. It ensures that every member can apply the
// command, by checking the cluster's feature level and decoding the result again.
func (m *StateMachine) Encode(c command.Command) ([]byte, error) {
	if !m.Raised() && !precedesRaise(c) {
		return nil, ErrNotRaised
	}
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

// ErrNotRaised means that the cluster's data is of an earlier release, and has not been raised to command.MinServedLevel yet.
var ErrNotRaised = apierror.Define(errors.New("the cluster serves no requests until its feature level has been raised"), func(own, _ error) *apierror.Error {
	return &apierror.Error{Code: apierror.NotReady, Detail: apierror.Sentence(own.Error()), Hint: "GET /ready says what the cluster waits for"}
})

// precedesRaise reports whether a command may be proposed below command.MinServedLevel. Every level can apply these.
func precedesRaise(c command.Command) bool {
	switch c := c.(type) {
	case *command.ClusterInit, *command.TermStart, *command.RemoveMember, *command.RaiseFeatureLevel:
		return true
	case *command.CreateKey: // an operator who has lost the key needs a new one to remove a dead member
		return c.Record.Role == tenancy.RoleOperator && command.Level(c) == command.LevelFirst
	}
	return false
}

// Raised reports whether the cluster has reached command.MinServedLevel, as far as this node has applied the log.
func (m *StateMachine) Raised() bool { return m.FeatureLevel() >= command.MinServedLevel }

// WaitRaised blocks until Raised is true.
func (m *StateMachine) WaitRaised(ctx context.Context) error { return m.progress.Wait(ctx, m.Raised) }

// PackEntry packs commands into a log entry, with the leader's clocks. Entries before the raise have the format of the cluster's level.
func (m *StateMachine) PackEntry(commands [][]byte, clocks command.Reading) []byte {
	if m.FeatureLevel() < command.LevelClusterTime {
		return command.Pack(commands)
	}
	return command.PackTimed(clocks, commands)
}

// Features returns the features of the cluster's current feature level. The result does not follow the level when it rises, so
// callers must keep neither the result nor a method value of it; scripts/test/lint checks that.
func (m *StateMachine) Features() Features { return Features(m.FeatureLevel()) }
