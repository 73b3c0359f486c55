package feature

import (
	"errors"
	"testing"

	"github.com/hivellm/nexus/fsm/command"
)

func TestLevel_SearchNeedsItsLevel(t *testing.T) {
	var refused *LevelError
	if err := Level(command.LevelSearch - 1).CheckSearch(); !errors.As(err, &refused) || refused.Needs != command.LevelSearch {
		t.Errorf("below the level: %v", err)
	}
	if err := Level(command.LevelSearch).CheckSearch(); err != nil {
		t.Errorf("at the level: %v", err)
	}
}

func TestLevel_ANewClusterCanBeInitialised(t *testing.T) {
	if !Level(0).Can(&command.ClusterInit{}) {
		t.Error("level 0 does not allow ClusterInit")
	}
}
