package cli

import (
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/fsm/command"
)

// A leader of the previous release answers with its own level, since it knows no higher one.
func TestFinalize_SaysThatItStoppedBelowThisRelease(t *testing.T) {
	for level, warns := range map[uint32]bool{command.FeatureLevel - 1: true, command.FeatureLevel: false} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			_ = json.NewEncoder(w).Encode(types.Upgrade{FeatureLevel: level})
		}))
		var out strings.Builder
		exit := Run(t.Context(), []string{"upgrade", "finalize", "--addr", server.URL}, io.MultiReader(), &out, &out)
		server.Close()
		if exit != 0 || strings.Contains(out.String(), "still runs an earlier one") != warns {
			t.Errorf("level %d: got exit code %d and %s", level, exit, &out)
		}
	}
}
