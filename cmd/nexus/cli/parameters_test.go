package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestParameters_ComeFromFiles(t *testing.T) {
	path := filepath.Join(t.TempDir(), "rows.json")
	for text, want := range map[string]string{
		"\xef\xbb\xbf[1]\r\n": "[1]", "\xff\xfe[\x002\x00]\x00": "[2]", "{}\n{}\n": "is not one JSON value", "": "is not one JSON value", "\"\xe9\"": "line 1 is not UTF-8",
	} {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		got, err := parseParameters([]string{"rows=@" + path})
		if err == nil && strings.TrimSpace(string(got["rows"])) != want || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %s and %v, want %s", text, got["rows"], err, want)
		}
	}
}
