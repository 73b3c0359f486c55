package cli_test

import (
	"encoding/json"
	"io"
	"os"
	"os/exec"
	"testing"

	"github.com/hivellm/nexus/api/client"
	"github.com/hivellm/nexus/api/types"
)

func TestDevTest_ServesAnOperatorAndEndsWithItsParent(t *testing.T) {
	t.Parallel()
	temporary := t.TempDir()
	parent := exec.Command("sh", "-c", "nexus dev --test & wait")
	parent.Env = append(os.Environ(), "TMPDIR="+temporary)
	out, err := parent.StdoutPipe()
	if err != nil || parent.Start() != nil {
		t.Fatal("sh did not start: ", err)
	}
	var ready struct {
		HTTP string
		Key  string `json:"operator_key"`
	}
	if err = json.NewDecoder(out).Decode(&ready); err == nil {
		var operator *client.Client
		if operator, err = client.New(client.Config{Endpoints: []string{ready.HTTP}, APIKey: ready.Key}); err == nil {
			_, err = operator.Admin().CreateTenant(t.Context(), types.TenantRequest{Name: "fresh"})
		}
	}
	if err != nil {
		t.Error(err)
	}
	_ = parent.Process.Kill()
	_, _ = io.Copy(io.Discard, out) // it ends when nexus does
	_ = parent.Wait()
	if left, _ := os.ReadDir(temporary); len(left) > 0 {
		t.Errorf("%v is left", left)
	}
}
