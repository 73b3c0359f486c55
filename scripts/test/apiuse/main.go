// Command apiuse checks that programs which were written against a release's Go packages still compile.
//
// The directory releases describes the API of each release, as statements that use every export with its exact type. A file
// holds only the statements that no earlier release had, and is never rewritten. The statements are type-checked against the
// working tree, so a type may move to another package if it leaves an alias. A statement that names a type which other
// modules cannot write is a comment, and is compared as text.
//
// Usage, in the repository's root:
//
//	go run ./scripts/test/apiuse                      check the working tree
//	go run ./scripts/test/apiuse -record DIR COMMIT   add the release whose source is in DIR
package main

import (
	"errors"
	"flag"
	"fmt"
	"go/types"
	"log"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/tools/go/packages"
)

const (
	module      = "github.com/hivellm/nexus"
	releasesDir = "scripts/test/apiuse/releases"
)

// private matches the packages that promise nothing: tools, test helpers and internal packages.
var private = regexp.MustCompile(`/(scripts|internal)(/|$)|test$`)

func main() {
	source := flag.String("record", "", "the directory with the source of a release to add; the argument is its commit")
	flag.Parse()
	log.SetFlags(0)
	if err := run(*source, flag.Args()); err != nil {
		log.Fatal(err)
	}
}

func run(source string, arguments []string) error {
	released, err := readReleases()
	switch {
	case err != nil:
		return err
	case source == "" && len(arguments) == 0:
		return checkTree(released)
	case source != "" && len(arguments) == 1:
		return record(source, arguments[0], released)
	}
	return errors.New("usage: apiuse [-record DIR COMMIT]")
}

// readReleases returns the lines of all descriptions.
func readReleases() (lines []string, err error) {
	files, err := os.ReadDir(releasesDir)
	if err != nil {
		return nil, fmt.Errorf("run it in the repository's root: %w", err)
	}
	for _, file := range files {
		text, err := os.ReadFile(filepath.Join(releasesDir, file.Name()))
		if err != nil {
			return nil, err
		}
		lines = append(lines, strings.FieldsFunc(string(text), func(r rune) bool { return r == '\n' || r == '\r' })...)
	}
	return lines, nil
}

func checkTree(released []string) error {
	if len(released) == 0 {
		return fmt.Errorf("%s describes no release", releasesDir)
	}
	public, all, err := load(".", 0)
	if err != nil {
		return err
	}
	if broken := check(released, describe(public), all); len(broken) > 0 {
		return fmt.Errorf("%s\nThese changes break programs written against a release. Keep the old name as a deprecated alias in the package's deprecated.go",
			strings.Join(broken, "\n"))
	}
	fmt.Printf("the Go API of all releases is intact: %d statements\n", len(released))
	return nil
}

func record(source, commit string, released []string) error {
	public, _, err := load(source, packages.NeedSyntax|packages.NeedDeps) // from source, which is quicker than compiling
	if err != nil {
		return err
	}
	known := setOf(released)
	added := slices.DeleteFunc(describe(public), func(line string) bool { return known[line] })
	file, err := os.OpenFile(filepath.Join(releasesDir, commit+".txt"), os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644)
	if err != nil {
		return err
	}
	_, err = fmt.Fprintln(file, strings.Join(added, "\n"))
	return errors.Join(err, file.Close())
}

// load returns the public packages of the module in dir, and these with all that their exports refer to.
func load(dir string, mode packages.LoadMode) (public []*types.Package, all importer, err error) {
	listed, err := packages.Load(&packages.Config{Dir: dir, Mode: packages.NeedName}, "./...")
	if err != nil {
		return nil, nil, fmt.Errorf("list the packages in %s: %w", dir, err)
	}
	var paths []string
	for _, p := range listed {
		if p.Name != "main" && !private.MatchString(p.PkgPath) {
			paths = append(paths, p.PkgPath)
		}
	}
	loaded, err := packages.Load(&packages.Config{Dir: dir, Mode: mode | packages.NeedName | packages.NeedImports | packages.NeedTypes}, paths...)
	if err != nil {
		return nil, nil, fmt.Errorf("load the packages in %s: %w", dir, err)
	}
	if packages.PrintErrors(loaded) > 0 {
		return nil, nil, fmt.Errorf("the packages in %s do not compile", dir)
	}
	all = importer{}
	for _, p := range loaded {
		public = append(public, p.Types)
		all.add(p.Types)
	}
	slices.SortFunc(public, func(a, b *types.Package) int { return strings.Compare(a.Path(), b.Path()) })
	return public, all, nil
}
