package cli_test

import (
	"testing"

	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/cmd/nexus/importer"
)

func TestJournal_FollowsOnlyADatabaseThatHasAllItsData(t *testing.T) {
	was := types.ImportTarget{Identity: "a", Origin: 1, Epoch: 1}
	for event, test := range map[string]struct {
		now     types.ImportTarget
		follows bool
	}{
		"nothing":                       {was, true},
		"a move":                        {types.ImportTarget{Identity: "b", Origin: 1, Epoch: 2}, true},
		"a recovery":                    {types.ImportTarget{Identity: "b", Origin: 1, Epoch: 1}, false},
		"a restore in place and a move": {types.ImportTarget{Identity: "b", Origin: 3, Epoch: 2}, false},
	} {
		if err := (&importer.ScriptJournal{Database: was}).Follow(test.now); (err == nil) != test.follows {
			t.Errorf("after %s: got %v", event, err)
		}
	}
}
