package lint

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"testing"
)

// Only api/client and api/types are stable, so a name that is replaced elsewhere is deleted together with its uses.
func TestLaws_NoDeprecatedNames(t *testing.T) {
	for _, p := range listPackages(t) {
		for _, file := range slices.Concat(p.GoFiles, p.IgnoredGoFiles) {
			source, err := os.ReadFile(filepath.Join(p.Dir, file))
			if err != nil {
				t.Fatal(err)
			}
			if bytes.Contains(source, []byte("// Deprecated:")) {
				t.Errorf("%s/%s keeps a deprecated name: change its callers, and delete it", p.ImportPath, file)
			}
		}
	}
}
