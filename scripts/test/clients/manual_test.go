//go:build system

package clients

import (
	"context"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"
)

var (
	example      = regexp.MustCompile("```(python|js)\n([^`]*)```\n\n```text\n([^`]*)```")
	interpreters = map[string][]string{"python": {"python", "-"}, "js": {"node", "--input-type=module"}}
)

// runExamples runs the programs of a page that are followed by their output. Only the address is replaced.
func runExamples(ctx context.Context, t *testing.T, page, dir, address, key string) {
	text, err := os.ReadFile("../../../docs/" + page)
	examples := example.FindAllStringSubmatch(string(text), -1)
	if len(examples) == 0 {
		t.Fatalf("%s has no examples (%v)", page, err)
	}
	for _, e := range examples {
		interpreter := interpreters[e[1]]
		command := exec.CommandContext(ctx, interpreter[0], interpreter[1:]...)
		command.Dir, command.Env = dir, append(os.Environ(), "NEXUS_API_KEY="+key)
		command.Stdin = strings.NewReader(strings.ReplaceAll(e[2], "127.0.0.1:15478", address))
		if out, err := command.CombinedOutput(); err != nil || string(out) != e[3] {
			t.Errorf("%s\nprints %q (%v), want %q", e[2], out, err, e[3])
		}
	}
}
