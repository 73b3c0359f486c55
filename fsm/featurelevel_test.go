package fsm

import (
	"testing"

	"github.com/hivellm/nexus/fsm/command"
)

func TestLevel_ANewClusterCanBeInitialised(t *testing.T) {
	if !Features(0).Can(&command.ClusterInit{}) {
		t.Error("level 0 does not allow ClusterInit")
	}
}
