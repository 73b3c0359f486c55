package lint

import (
	"os/exec"
	"slices"
	"strings"
	"testing"
)

// requiredLibraries are those that Nexus is specified to be built on.
var requiredLibraries = []string{
	"github.com/hashicorp/raft",
	"github.com/hashicorp/raft-boltdb/v2",
	"github.com/hashicorp/memberlist",
	"github.com/labstack/echo/v4",
	"github.com/vmihailenco/msgpack/v5",
}

// TestBinary_ContainsTheRequiredLibraries looks at the binary's packages: go.mod also lists what only tests import.
func TestBinary_ContainsTheRequiredLibraries(t *testing.T) {
	var stderr strings.Builder
	cmd := exec.Command("go", "list", "-deps", "./cmd/nexus")
	cmd.Dir, cmd.Stderr = root(t), &stderr
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("go list: %v\n%s", err, stderr.String())
	}
	packages := strings.Fields(string(out))
	for _, library := range requiredLibraries {
		if !slices.Contains(packages, library) {
			t.Errorf("cmd/nexus does not depend on %s", library)
		}
	}
}
