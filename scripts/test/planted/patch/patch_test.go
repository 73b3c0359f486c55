package patch

import (
	"path/filepath"
	"strings"
	"testing"
)

// TestPatches_Apply: whoever changes a file around a planted bug mends its patch.
func TestPatches_Apply(t *testing.T) {
	root, err := filepath.Abs("../../../..")
	if err != nil {
		t.Fatal(err)
	}
	replace, err := Overlay(root, t.TempDir())
	if err != nil {
		t.Error(err)
	}
	if len(replace) < 40 {
		t.Errorf("%d files are patched: the bugs are not there", len(replace))
	}
}

func TestApply_FindsItsLinesOrShowsThem(t *testing.T) {
	const text = "a\nx\nb\nc\nx\nd\n"
	got, err := Apply(text, "--- a/f\n+++ b/f\n@@ -1,2 +1,3 @@\n c\n-x\n+y\n+z\n d\n")
	if want := "a\nx\nb\nc\ny\nz\nd\n"; err != nil || got != want {
		t.Errorf("%q, %v; want %q", got, err, want)
	}
	if _, err := Apply(text, "@@ -1 +1 @@\n b\n-y\n+z\n"); err == nil || !strings.Contains(err.Error(), "| b\n    | y") {
		t.Errorf("lines that are not there: %v", err)
	}
	if _, err := Apply("ab\n", "@@ -1 +1 @@\n-b\n+c\n"); err == nil {
		t.Error("a hunk is applied in the middle of a line")
	}
}
