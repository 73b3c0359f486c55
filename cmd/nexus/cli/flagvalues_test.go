package cli

import (
	"bytes"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

func TestFlags_RefuseAnEmptyValue(t *testing.T) {
	tried := 0
	var visit func(*cobra.Command)
	visit = func(c *cobra.Command) {
		c.LocalFlags().VisitAll(func(flag *pflag.Flag) {
			if !strings.HasPrefix(flag.Value.Type(), "string") || takesEmptyValue(flag) {
				return
			}
			root := (&program{out: new(bytes.Buffer), notes: new(bytes.Buffer)}).root()
			command, _, err := root.Find(strings.Fields(c.CommandPath())[1:])
			if err == nil {
				err = command.ParseFlags([]string{"--" + flag.Name + "="})
			}
			if err == nil {
				err = root.PersistentPreRunE(command, nil)
			}
			if tried++; err == nil || !strings.Contains(err.Error(), "is empty") {
				t.Errorf("%s --%s: got %v", c.CommandPath(), flag.Name, err)
			}
		})
		for _, inner := range c.Commands() {
			visit(inner)
		}
	}
	if visit((&program{}).root()); tried < 100 {
		t.Errorf("only %d flags were tried", tried)
	}
}

func TestClient_TakesNoKeyFileForAnEmptyKey(t *testing.T) {
	t.Setenv(environmentKey, "")
	t.Setenv(environmentKeyFile, "production.key")
	if _, err := (&program{}).client(); err == nil || !strings.Contains(err.Error(), "is empty") {
		t.Errorf("got %v", err)
	}
}

func TestFlags_LoseNoValue(t *testing.T) {
	for want, line := range map[string][]string{
		"--database is given twice":  {"query", "--database", "staging", "--database=shop", "RETURN 1"},
		"FILE is empty":              {"export", ""},
		"--key-file is given twice":  {"--key-file", "a", "tenant", "ls", "--key-file", "b"},
		"--tenant has several lines": {"tenant", "each", "x.cypher", "--tenant", "a\nb"},
	} {
		var notes bytes.Buffer
		if code := Run(t.Context(), line, nil, &notes, &notes); code != 2 || !strings.Contains(notes.String(), want) {
			t.Errorf("%q: got %d, %s", line, code, &notes)
		}
	}
}
