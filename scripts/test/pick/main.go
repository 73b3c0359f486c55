// Command pick selects packages and tests for ".ci/long".
//
// Usage, in the repository's root:
//
//	pick affected < FILES   the packages whose code or tests depend on one of the files
//	pick long               the tests that have a long size (size.Long, size.Some, seed.Check)
//	pick seeded             the tests whose cases follow NEXUS_SEED
//	pick system             the tests in files with the build tag "system"
//
// A package is printed as its directory, and a test as "DIRECTORY NAME".
package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"os"
	"os/exec"
	"strings"
)

const module = "github.com/hivellm/nexus"

// listed is a package as "go list" describes it.
type listed struct {
	ImportPath, Dir                 string
	Deps, TestImports, XTestImports []string
}

// dir returns the package as an argument for the go command.
func (p listed) dir() string { return "." + strings.TrimPrefix(p.ImportPath, module) }

// selections has the tests that each argument selects.
var selections = map[string]func(sources) []string{
	"long":   func(s sources) []string { return s.testsUsing("size.Long", "size.Some", "seed.Check") },
	"seeded": func(s sources) []string { return s.testsUsing("seed.Check", "seed.Rand", "seed.Value") },
	"system": func(s sources) []string { return s.systemTests },
}

func main() {
	log.SetFlags(0)
	if len(os.Args) != 2 {
		log.Fatal("usage: pick affected|long|seeded|system")
	}
	lines, err := run(os.Args[1], os.Stdin)
	if err != nil {
		log.Fatal(err)
	}
	for _, line := range lines {
		fmt.Println(line)
	}
}

func run(what string, files io.Reader) (lines []string, err error) {
	packages, err := list()
	if err != nil {
		return nil, err
	}
	if what == "affected" {
		text, err := io.ReadAll(files)
		return affected(packages, strings.Split(string(text), "\n")), err
	}
	if selections[what] == nil {
		return nil, fmt.Errorf("%q is not one of affected, long, seeded and system", what)
	}
	for _, p := range packages {
		tests, err := parseTests(os.DirFS(p.Dir))
		if err != nil {
			return nil, fmt.Errorf("read the tests of %s: %w", p.dir(), err)
		}
		for _, name := range selections[what](tests) {
			lines = append(lines, p.dir()+" "+name)
		}
	}
	if len(lines) == 0 {
		return nil, errors.New("no test is " + what + ": run it in the repository's root")
	}
	return lines, nil
}

func list() (packages []listed, err error) {
	command := exec.Command("go", "list", "-tags=system", "-json=ImportPath,Dir,Deps,TestImports,XTestImports", "./...")
	command.Stderr = os.Stderr
	out, err := command.Output()
	if err != nil {
		return nil, fmt.Errorf("list the packages: %w", err)
	}
	for decoder := json.NewDecoder(bytes.NewReader(out)); decoder.More(); {
		var p listed
		if err := decoder.Decode(&p); err != nil {
			return nil, fmt.Errorf("list the packages: %w", err)
		}
		packages = append(packages, p)
	}
	return packages, nil
}
