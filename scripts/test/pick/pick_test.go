package main

import (
	"strings"
	"testing"
	"testing/fstest"
)

func TestAffected_FollowsImportsOfCodeAndTests(t *testing.T) {
	const m = module + "/"
	packages := []listed{
		{ImportPath: m + "low"},
		{ImportPath: m + "low/sub"},
		{ImportPath: m + "high", Deps: []string{"fmt", m + "low"}},
		{ImportPath: m + "tested", XTestImports: []string{m + "high"}},
		{ImportPath: m + "user", Deps: []string{m + "tested"}},
	}
	for files, want := range map[string]string{
		"low/a.go":                     "./low ./high ./tested",
		"low/embedded/a.txt":           "./low ./high ./tested",
		"low/a_test.go":                "./low",
		"low/testdata/a.txt":           "./low",
		"low/sub/a.go tested/a.go":     "./low/sub ./tested ./user",
		"docs/A.md README.md gone/a.c": "",
		"go.sum":                       "./low ./low/sub ./high ./tested ./user",
	} {
		if got := strings.Join(affected(packages, strings.Fields(files)), " "); got != want {
			t.Errorf("%s: got %q, want %q", files, got, want)
		}
	}
}

func TestSelections_FollowHelpers(t *testing.T) {
	s, err := parseTests(fstest.MapFS{
		"a_test.go": {Data: []byte(`package p
			func TestMain(m *testing.M) { size.Long(1, 2) }
			func TestDirect(t *testing.T) { size.Long[int](1, 2) }
			func TestThroughMethod(t *testing.T) { rig{}.run() }
			func TestThroughTable(t *testing.T) { table[0](t) }
			func TestPlain(t *testing.T) { size.Of(1, 2) }`)},
		"b_test.go": {Data: []byte(`package p
			var table = []func(*testing.T){draw}
			func draw(t *testing.T) { seed.Rand(t) }
			func (rig) run() { size.Long(1, 2) }`)},
		"c_test.go": {Data: []byte("//go:build system\n\npackage p\nfunc TestProcesses(t *testing.T) { draw(t) }")},
	})
	if err != nil {
		t.Fatal(err)
	}
	for what, want := range map[string]string{"long": "TestDirect TestThroughMethod", "seeded": "TestThroughTable", "system": "TestProcesses"} {
		if got := strings.Join(selections[what](s), " "); got != want {
			t.Errorf("%s: got %q, want %q", what, got, want)
		}
	}
}
