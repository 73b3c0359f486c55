package lint

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"testing"
)

// TestLaws_VirtualTimeThroughBubble keeps tests from crashing the race detector; package bubble says how they would.
func TestLaws_VirtualTimeThroughBubble(t *testing.T) {
	var callers []string
	for _, p := range listPackages(t) {
		files, err := filepath.Glob(filepath.Join(p.Dir, "*.go"))
		if err != nil {
			t.Fatal(err)
		}
		for _, file := range files {
			text, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			if bytes.Contains(text, []byte("synctest"+".Test(")) {
				callers = append(callers, p.ImportPath+"/"+filepath.Base(file))
			}
		}
	}
	if want := []string{module + "/scripts/test/bubble/bubble.go"}; !slices.Equal(callers, want) {
		t.Errorf("synctest.Test is called in %v, want only in %v: call bubble.Test", callers, want)
	}
}
