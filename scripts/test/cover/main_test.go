package main

import (
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func TestSubtrees_Exist(t *testing.T) {
	for _, subtree := range slices.Concat(counted, excluded, callers) {
		if _, err := os.Stat(filepath.Join("../../..", subtree)); err != nil {
			t.Error(err)
		}
	}
}

func TestConclude_CountsEveryPackageThatIsNotExcluded(t *testing.T) {
	for _, c := range []struct {
		covered           []string
		untested, failure string
	}{
		{counted, "api/internal/new", "less than the minimum"},
		{counted, "api/clientauth", "less than the minimum"},
		{counted, "api/client/new", ""},
		{counted, "graph", ""},
		{counted[1:], "graph", "no profile contains " + counted[0]},
	} {
		profile := "mode: set\n" + module + c.untested + "/a.go:1.1,2.1 10 0\n"
		for _, dir := range c.covered {
			profile += module + dir + "/a.go:1.1,2.1 10 1\n"
		}
		file := filepath.Join(t.TempDir(), "profile")
		if err := os.WriteFile(file, []byte(profile), 0o600); err != nil {
			t.Fatal(err)
		}
		seen, err := read([]string{file})
		if err != nil {
			t.Fatal(err)
		}
		err = seen.conclude(io.Discard)
		if (err == nil) != (c.failure == "") || err != nil && !strings.Contains(err.Error(), c.failure) {
			t.Errorf("with %s untested: got the error %v, want %q", c.untested, err, c.failure)
		}
	}
}
