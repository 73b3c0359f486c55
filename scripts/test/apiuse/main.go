// Command apiuse writes a Go file that uses every export of a module with its exact type. If the file compiles against a
// later version of the module, so does a program that was written against this one.
//
// It complements apidiff, which reports a type as changed when it has moved to another package and left an alias, and then
// does not compare its fields and methods. See .ci/apidiff.
//
// Usage:
//
//	apiuse MODULE_DIR SOURCE_FILE UNCHECKED_FILE
//
// UNCHECKED_FILE lists, in apidiff's notation, the exports whose types cannot be written outside their package.
package main

import (
	"errors"
	"fmt"
	"go/importer"
	"go/token"
	"io"
	"log"
	"os"
	"os/exec"
	"regexp"
	"strings"
)

// private matches the packages that promise nothing: tools, test helpers and internal packages.
var private = regexp.MustCompile(`/(scripts|internal)(/|$)|test$`)

func main() {
	if len(os.Args) != 4 {
		log.Fatal("usage: apiuse MODULE_DIR SOURCE_FILE UNCHECKED_FILE")
	}
	if err := run(os.Args[1], os.Args[2], os.Args[3]); err != nil {
		log.Fatal(err)
	}
}

func run(dir, sourceFile, uncheckedFile string) error {
	list := exec.Command("go", "list", "-export", "-deps", "-f",
		`{{.ImportPath}}|{{.Export}}|{{if and (not .DepOnly) (ne .Name "main")}}{{.Module.Path}}{{end}}`, "./...")
	list.Dir, list.Stderr = dir, os.Stderr
	listed, err := list.Output()
	if err != nil {
		return fmt.Errorf("list the packages in %s: %w", dir, err)
	}
	exports := map[string]string{}
	load := importer.ForCompiler(token.NewFileSet(), "gc", func(path string) (io.ReadCloser, error) { return os.Open(exports[path]) })
	var g generator
	for line := range strings.Lines(string(listed)) { // dependencies come first
		fields := strings.Split(strings.TrimSpace(line), "|")
		path, export, module := fields[0], fields[1], fields[2]
		exports[path] = export
		if module == "" || export == "" || private.MatchString(path) {
			continue
		}
		p, err := load.Import(path)
		if err != nil {
			return fmt.Errorf("load %s: %w", path, err)
		}
		g.usePackage(p, "."+strings.TrimPrefix(path, module))
	}
	return errors.Join(os.WriteFile(sourceFile, []byte(g.source()), 0o600), os.WriteFile(uncheckedFile, []byte(g.unchecked.String()), 0o600))
}
