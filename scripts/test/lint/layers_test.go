package lint

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

const module = "github.com/hivellm/nexus"

// layers assigns folders to layers, as the table in ARCHITECTURE.md does. Imports point down only, and folders on the same layer do not
// import each other. The subfolders of a folder belong to it, unless they are listed themselves.
var layers = readLayers()

// layerRow matches a row of that table: the layer, the folders, and what belongs there.
var layerRow = regexp.MustCompile("(?m)^\\| (-?\\d+) \\| `(.*?)` \\| \\S")

func readLayers() map[string]int {
	page, err := os.ReadFile("../../../docs/ARCHITECTURE.md")
	if err != nil {
		panic(err)
	}
	all := map[string]int{}
	for _, row := range layerRow.FindAllStringSubmatch(string(page), -1) {
		for folder := range strings.SplitSeq(row[2], "`, `") {
			all[folder], _ = strconv.Atoi(row[1]) // the pattern has matched a number
		}
	}
	return all
}

// maxPackages and maxAPIFolders keep the tree small enough to learn. The first does not count scripts.
const maxPackages, maxAPIFolders = 150, 22

func TestLaws_EveryFolderOfAPIHasALayer(t *testing.T) {
	packages, folders := 0, map[string]bool{}
	for _, p := range listPackages(t) {
		path := strings.TrimPrefix(p.ImportPath, module+"/")
		if !within(path, "scripts") {
			packages++
		}
		if parts := strings.Split(path, "/"); parts[0] == "api" && len(parts) > 1 {
			folders["api/"+parts[1]] = true
		}
	}
	for folder := range folders {
		if _, listed := layers[folder]; !listed && !slices.Contains(free, folder) {
			t.Errorf("%s has no row in ARCHITECTURE.md", folder)
		}
	}
	if packages > maxPackages || len(folders) > maxAPIFolders {
		t.Errorf("there are %d packages and %d folders in api, want at most %d and %d", packages, len(folders), maxPackages, maxAPIFolders)
	}
}

// free lists folders outside the layers: tools that use the product. The product never imports them.
var free = []string{"api/apitest", "scripts"}

// imports holds the external packages that only some packages may import: a law, the prefix of the import and its
// owners.
var imports = []struct {
	law, prefix string
	owners      []string
}{
	{"LAW 3: only graph/store imports pebble", "github.com/cockroachdb/pebble", []string{"graph/store"}},
	{"LAW 3: only raft and fsm import hashicorp/raft", "github.com/hashicorp/raft", []string{"raft", "fsm"}},
	{"LAW 3: only raft imports raft-boltdb", "github.com/hashicorp/raft-boltdb", []string{"raft"}},
	{"LAW 3: only raft imports bbolt", "go.etcd.io/bbolt", []string{"raft"}},
	{"LAW 3: only raft imports memberlist", "github.com/hashicorp/memberlist", []string{"raft"}},
	{"LAW 3: only the frontends import echo", "github.com/labstack/echo", []string{"api/rest", "mcp"}},
	{"LAW 3: only graph and fsm import graph/store", module + "/graph/store", []string{"graph", "fsm"}},
}

// forbidden lists imports between our own packages that are never allowed.
var forbidden = []struct{ law, from, to string }{
	{"LAW 1: graph/cypher never imports tenancy", "graph/cypher", "tenancy"},
	{"LAW 1: graph/cypher never imports fsm", "graph/cypher", "fsm"},
	{"LAW 1: graph/cypher never imports graph/store", "graph/cypher", "graph/store"},
	{"LAW 2: fsm never imports graph/cypher", "fsm", "graph/cypher"},
}

type listedPackage struct {
	ImportPath                         string
	Dir                                string
	GoFiles, IgnoredGoFiles            []string
	Imports, TestImports, XTestImports []string
}

func TestLaws_LayersAndImports(t *testing.T) {
	packages := listPackages(t)
	if len(packages) < 20 {
		t.Fatalf("go list returns only %d packages, want at least 20: the laws were not checked", len(packages))
	}
	for _, p := range packages {
		from := strings.TrimPrefix(p.ImportPath, module+"/")
		for _, imported := range p.Imports {
			checkImport(t, from, imported)
		}
		for _, imported := range slices.Concat(p.TestImports, p.XTestImports) {
			if strings.HasPrefix(imported, "github.com/cockroachdb/pebble/v2/vfs") {
				continue
			}
			checkOwner(t, from, imported)
		}
	}
}

func TestLaws_CanFail(t *testing.T) {
	for _, c := range []struct{ from, imported string }{
		{"graph/cypher/exec", module + "/tenancy"},
		{"graph/cypher", module + "/graph/store"},
		{"fsm/registry", module + "/graph/cypher"},
		{"api/txn/writequeue", "github.com/hashicorp/raft"},
		{"fsm", "go.etcd.io/bbolt"},
		{"api", "github.com/labstack/echo/v4"},
		{"graph/value", module + "/graph"},
		{"tenancy", module + "/graph/value"},
		{"api/rest", module + "/mcp"},
		{"api/admission/meter", module + "/api/query"},
		{"api/apierror", module + "/fsm"},
		{"api", module + "/graph/store"},
		{"api/txn/writequeue", module + "/scripts/test/planted"},
	} {
		if len(lawsBroken(c.from, c.imported)) == 0 {
			t.Errorf("%s importing %s breaks no law, want at least one", c.from, c.imported)
		}
	}
}

func checkImport(t *testing.T, from, imported string) {
	t.Helper()
	for _, law := range lawsBroken(from, imported) {
		t.Errorf("%s (%s imports %s)", law, from, imported)
	}
}

func checkOwner(t *testing.T, from, imported string) {
	t.Helper()
	for _, law := range ownersBroken(from, imported) {
		t.Errorf("%s (a test of %s imports %s)", law, from, imported)
	}
}

func lawsBroken(from, imported string) []string {
	broken := ownersBroken(from, imported)
	to, own := strings.CutPrefix(imported, module+"/")
	if !own {
		return broken
	}
	for _, f := range forbidden {
		if within(from, f.from) && within(to, f.to) {
			broken = append(broken, f.law)
		}
	}
	return append(broken, floorBroken(from, to)...)
}

func ownersBroken(from, imported string) []string {
	if slices.ContainsFunc(free, func(f string) bool { return within(from, f) }) {
		return nil
	}
	var broken []string
	for _, rule := range imports {
		if !withinImport(imported, rule.prefix) || within(from, strings.TrimPrefix(rule.prefix, module+"/")) {
			continue
		}
		if !slices.ContainsFunc(rule.owners, func(o string) bool { return owns(from, o) }) {
			broken = append(broken, rule.law)
		}
	}
	return broken
}

func floorBroken(from, to string) []string {
	tool := func(p string) bool { return slices.ContainsFunc(free, func(f string) bool { return within(p, f) }) }
	switch {
	case tool(from):
		return nil
	case tool(to):
		return []string{"layers: the product must not import tools: " + from + " → " + to}
	}
	fromHouse, fromFloor := house(from)
	toHouse, toFloor := house(to)
	switch {
	case fromHouse == "" || toHouse == "":
		return []string{"layers: a package has no layer: " + from + " → " + to}
	case fromHouse == toHouse:
		return nil
	case toFloor >= fromFloor:
		return []string{"layers: imports must point to a lower layer"}
	}
	return nil
}

// owns reports whether package from belongs to owner o itself, and not to another listed package in its folder.
func owns(from, o string) bool {
	h, _ := house(from)
	return h == o
}

// house returns the listed package that path belongs to, and its layer.
func house(path string) (string, int) {
	best := ""
	for name := range layers {
		if within(path, name) && len(name) > len(best) {
			best = name
		}
	}
	return best, layers[best]
}

func within(path, folder string) bool {
	return path == folder || strings.HasPrefix(path, folder+"/")
}

func withinImport(path, prefix string) bool {
	return path == prefix || strings.HasPrefix(path, prefix+"/")
}

// listed is the result of the first listPackages.
var listed []listedPackage

func listPackages(t *testing.T) []listedPackage {
	t.Helper()
	if listed == nil {
		listed = runGoList(t)
	}
	return listed
}

func runGoList(t *testing.T) []listedPackage {
	t.Helper()
	cmd := exec.Command("go", "list", "-tags=system", "-json=ImportPath,Dir,GoFiles,IgnoredGoFiles,Imports,TestImports,XTestImports", "./...")
	cmd.Dir = root(t)
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("go list: %v\n%s", err, stderr.String())
	}
	var packages []listedPackage
	for decoder := json.NewDecoder(bytes.NewReader(out)); ; {
		var p listedPackage
		if err := decoder.Decode(&p); errors.Is(err, io.EOF) {
			return packages
		} else if err != nil {
			t.Fatal(err)
		}
		packages = append(packages, p)
	}
}

func root(t *testing.T) string {
	t.Helper()
	dir, err := filepath.Abs("../../..")
	if err != nil {
		t.Fatal(err)
	}
	return dir
}
