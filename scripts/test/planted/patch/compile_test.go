package patch

import (
	"bytes"
	"encoding/json"
	"fmt"
	"go/ast"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

// listed is a package as go list describes it.
type listed struct {
	ImportPath, Dir, Export string
	GoFiles                 []string
}

// listCompiled compiles the product without patches, and returns its packages and what they import.
func listCompiled(t *testing.T, root string) (all []listed) {
	list := exec.CommandContext(t.Context(), "go", "list", "-export", "-deps", "-json=ImportPath,Dir,Export,GoFiles", "./cmd/nexus", "./scripts/test/planted")
	list.Dir, list.Stderr = root, os.Stderr
	out, err := list.Output()
	if err != nil {
		t.Fatal(err)
	}
	for decoder := json.NewDecoder(bytes.NewReader(out)); decoder.More(); {
		var p listed
		if err := decoder.Decode(&p); err != nil {
			t.Fatal(err)
		}
		all = append(all, p)
	}
	return all
}

// A patch can apply and yet name what is gone. Checking its package's types is much quicker than building with all patches.
func TestPatches_Compile(t *testing.T) {
	root, err := filepath.Abs("../../../..")
	if err != nil {
		t.Fatal(err)
	}
	replace, err := Overlay(root, t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	patched, exports, packages := map[string]bool{}, map[string]string{}, listCompiled(t, root)
	for path := range replace {
		patched[filepath.Dir(path)] = true
	}
	for _, p := range packages {
		exports[p.ImportPath] = p.Export
	}
	files := token.NewFileSet()
	config := types.Config{Error: func(err error) { t.Error(err) }}
	config.Importer = importer.ForCompiler(files, "gc", func(path string) (io.ReadCloser, error) {
		if exports[path] == "" {
			return nil, fmt.Errorf("the product does not import %s", path)
		}
		return os.Open(exports[path])
	})
	for _, p := range packages {
		if !patched[p.Dir] {
			continue
		}
		delete(patched, p.Dir)
		var syntax []*ast.File
		for _, name := range p.GoFiles {
			path := filepath.Join(p.Dir, name)
			if copied, ok := replace[path]; ok {
				path = copied
			}
			file, err := parser.ParseFile(files, path, nil, parser.SkipObjectResolution)
			if err != nil {
				t.Fatal(err)
			}
			syntax = append(syntax, file)
		}
		_, _ = config.Check(p.ImportPath, files, syntax, nil) // config.Error has them all
	}
	for dir := range patched {
		t.Errorf("%s is patched, but is not a package of the product", dir)
	}
}
