package main

import (
	"path"
	"regexp"
	"slices"
)

var (
	// affectsAll matches the files that decide how everything is built and run.
	affectsAll = regexp.MustCompile(`^(go\.mod|go\.sum|\.ci/.*)$`)
	// forTestsOnly matches the files that are not part of their package's code.
	forTestsOnly = regexp.MustCompile(`_test\.go$|/testdata/|/_`)
)

// affected returns the directories of the packages whose code or tests depend on one of the files. A file belongs to the nearest
// package above it.
func affected(packages []listed, files []string) (dirs []string) {
	byPath := map[string]listed{}
	for _, p := range packages {
		byPath[p.ImportPath] = p
	}
	changedCode, changedTests := map[string]bool{}, map[string]bool{}
	for _, file := range files {
		owner := path.Join(module, path.Dir(file))
		for owner != module && byPath[owner].ImportPath == "" {
			owner = path.Dir(owner)
		}
		if forTestsOnly.MatchString(file) {
			changedTests[owner] = true
		} else {
			changedCode[owner] = true
		}
	}
	dependsOnChange := func(importPath string) bool {
		return changedCode[importPath] || slices.ContainsFunc(byPath[importPath].Deps, func(dep string) bool { return changedCode[dep] })
	}
	all := slices.ContainsFunc(files, affectsAll.MatchString)
	for _, p := range packages {
		if all || changedTests[p.ImportPath] || slices.ContainsFunc(slices.Concat([]string{p.ImportPath}, p.TestImports, p.XTestImports), dependsOnChange) {
			dirs = append(dirs, p.dir())
		}
	}
	return dirs
}
