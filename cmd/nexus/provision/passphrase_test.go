package provision

import (
	"os"
	"path/filepath"
	"testing"
)

// Existing backups are encrypted with these passphrases.
func TestReadPassphrase_NeverChanges(t *testing.T) {
	for content, want := range map[string]string{
		"secret\r\n":               "secret",
		"sch\xf6n\n":               "sch\xf6n",
		"\x93\x01\x00\xff":         "\x93\x01\x00\xff",
		"\xef\xbb\xbfa\xf6":        "a\xf6",
		"\xff\xfea\x00\n\x00":      "a",
		"\xfe\xff\xd8\x3d\xde\x00": "\U0001F600",
		"a\x00\x00\xd8b\x00c":      "a\xed\xa0\x80b\xed\xa0\x80",
		"\x00a\x00b":               "ab",
	} {
		path := filepath.Join(t.TempDir(), "secret")
		if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		if got, err := ReadPassphrase(path); err != nil || got.Reveal() != want {
			t.Errorf("%q: got %q (%v), want %q", content, got.Reveal(), err, want)
		}
	}
}
