package cli

import (
	"io"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/hivellm/nexus/api/apierror"
)

func testRoot() *cobra.Command { return (&program{out: io.Discard, notes: io.Discard}).root() }

// shellWord matches a word of an example, which is quoted with apostrophes or not at all.
var shellWord = regexp.MustCompile(`'[^']*'|\S+`)

// argumentsOf returns the arguments of an example, without the program's name and redirections.
func argumentsOf(example string) (arguments []string) {
	for _, word := range shellWord.FindAllString(example, -1)[1:] {
		if word == "<" || word == ">" {
			break
		}
		arguments = append(arguments, strings.Trim(word, "'"))
	}
	return arguments
}

func TestHelp_EveryCommandHasExamplesThatParse(t *testing.T) {
	var paths []string
	visitCommands(testRoot(), func(c *cobra.Command) {
		paths = append(paths, c.CommandPath())
		if !c.HasExample() {
			t.Errorf("%s has no example: add one in examples.go", c.CommandPath())
		}
	})
	for path, lines := range examples {
		if !slices.Contains(paths, path) {
			t.Errorf("there is no command %q", path)
		}
		for _, line := range lines {
			c, rest, err := testRoot().Find(argumentsOf(line))
			if err == nil {
				err = c.ParseFlags(rest)
			}
			if err == nil {
				err = c.ValidateArgs(c.Flags().Args())
			}
			if err != nil || !strings.HasPrefix(line, path) {
				t.Errorf("%q is not a valid example of %s: %v", line, path, err)
			}
		}
	}
}

func TestRun_SuggestsCommandsAndFlags(t *testing.T) {
	for line, want := range map[string]string{
		"quer":                   "nexus query",
		"quer --param a=1 x":     "nexus query",
		"tenants ls":             "nexus tenant",
		"tenant list":            "nexus tenant ls",
		"tenant rm shop --yes":   "nexus tenant delete",
		"key delete k":           "nexus key revoke",
		"cluster stauts":         "nexus cluster status",
		"cluster transfer":       "nexus cluster transfer-leader",
		"status":                 "nexus cluster status or nexus tenant migrations status",
		"hub chek":               "nexus hub check",
		"query --databse a x":    "--database",
		"query -database=a x":    "--database",
		"query --timeout 5 x":    "--timeout-ms",
		"tenant ls --keyfile k":  "--key-file",
		"serve --data-dir d":     "--data_dir",
		"xylophone":              "",
		"query --xylophone 1 x":  "",
		"serve --stop-with-inpu": "", // hidden
	} {
		var notes strings.Builder
		code := Run(t.Context(), strings.Fields(line), strings.NewReader(""), io.Discard, &notes)
		_, got, _ := strings.Cut(notes.String(), "did you mean: ")
		if got, _, _ = strings.Cut(got, "\n"); got != want || code != apierror.ExitUsage {
			t.Errorf("nexus %s: exit code %d, want %d and the suggestion %q:\n%s", line, code, apierror.ExitUsage, want, &notes)
		}
	}
}

func TestHelp_NamesPortsAndTypes(t *testing.T) {
	for line, wanted := range map[string][]string{
		"dev":          {"15473", "15474", "15475", "15476", "15477", "15478", "15483", "15484", "15498"},
		"cluster init": {"five ports", "PEERPORT-2", "PEERPORT-1", "PEERPORT+1", "PEERPORT+2"},
		"serve":        {"--http.insecure true|false", "--hivehub.poll duration", "--log.slow_query duration", "--memory.budget size"},
	} {
		var out strings.Builder
		Run(t.Context(), strings.Fields(line+" --help"), strings.NewReader(""), &out, io.Discard)
		for _, want := range wanted {
			if !strings.Contains(out.String(), want) {
				t.Errorf("nexus %s --help lacks %q", line, want)
			}
		}
	}
}
