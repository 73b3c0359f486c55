package lint

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// unseededFiles may draw at random, for the reason given.
var unseededFiles = map[string]string{
	"scripts/test/seed/seed.go":     "it gives rapid its seed",
	"scripts/test/cluster/ports.go": "it chooses among free ports",
}

// TestLaws_TestsHaveFixedSeeds makes "go test ./..." draw the same cases for everybody.
func TestLaws_TestsHaveFixedSeeds(t *testing.T) {
	var excused []string
	for _, p := range listPackages(t) {
		files, err := filepath.Glob(filepath.Join(p.Dir, "*.go"))
		if err != nil {
			t.Fatal(err)
		}
		dir := strings.TrimPrefix(p.ImportPath, module+"/")
		helpsTests := within(dir, "scripts/test") || strings.HasSuffix(dir, "test")
		for _, file := range files {
			if !helpsTests && !strings.HasSuffix(file, "_test.go") {
				continue
			}
			name, found := path.Join(dir, filepath.Base(file)), unseededDraws(t, file, nil)
			if len(found) > 0 && unseededFiles[name] != "" {
				excused = append(excused, name)
				continue
			}
			for _, at := range found {
				t.Errorf("%s/%s draws other cases in each run: use package scripts/test/seed, or a constant seed", dir, at)
			}
		}
	}
	for name := range unseededFiles {
		if !slices.Contains(excused, name) {
			t.Errorf("the exception for %s is not needed: remove it", name)
		}
	}
}

func TestLaws_UnseededDrawsAreFound(t *testing.T) {
	for source, want := range map[string]int{
		`import "math/rand/v2"; var n = rand.IntN(3)`:                                            1,
		`import r "math/rand"; var draw = r.Intn`:                                                1,
		`import "math/rand/v2"; var r = rand.New(rand.NewPCG(uint64(time.Now().UnixNano()), 0))`: 1,
		`func f() { firstSeed := uint64(os.Getpid()) }`:                                          1,
		`func f() { var seed = time.Now().Unix() }`:                                              1,
		`import "pgregory.net/rapid"; func f() { rapid.Check(t, p); rapid.MakeCheck(p) }`:        2,
		`import "pgregory.net/rapid"; var n = rapid.Int().Example()`:                             1,
		`import "testing/quick"; var err = quick.Check(f, nil)`:                                  1,
		`import "pgregory.net/rapid"; var n = rapid.Int().Example(1)`:                            0,
		`import "math/rand/v2"; var r *rand.Rand = rand.New(rand.NewPCG(1, 0))`:                  0,
		`import "crypto/rand"; var secret = rand.Text()`:                                         0,
	} {
		if got := unseededDraws(t, "p.go", "package p\n"+source); len(got) != want {
			t.Errorf("%s: got the findings %v, want %d", source, got, want)
		}
	}
}

var (
	// takesSeed matches the types and constructors of math/rand. Its other names use the global generator.
	takesSeed = regexp.MustCompile(`^(New\w*|Rand|Source\w*|PCG|ChaCha8|Zipf)$`)
	// changesWithRun matches expressions that give another seed in each run.
	changesWithRun = regexp.MustCompile(`\b(time\.(Now|Since)|os\.Getpid|maphash\.MakeSeed)\(`)
)

// unseededDraws returns where a file uses a generator that seeds itself, or takes a seed from the clock or the process. Keys and
// nonces from crypto/rand choose no cases, and are allowed. source is as for parser.ParseFile.
func unseededDraws(t *testing.T, filename string, source any) (found []string) {
	t.Helper()
	set := token.NewFileSet()
	file, err := parser.ParseFile(set, filename, source, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	imported := importsByName(file)
	ast.Inspect(file, func(n ast.Node) bool {
		if seedsItself(imported, n) || slices.ContainsFunc(seedsOf(n), func(e ast.Expr) bool { return changesWithRun.MatchString(types.ExprString(e)) }) {
			found = append(found, position(set, n))
		}
		return true
	})
	return found
}

// importsByName returns a file's imports, without their major versions, by the names that they have there.
func importsByName(file *ast.File) map[string]string {
	imported := map[string]string{}
	for _, spec := range file.Imports {
		importPath, _ := strconv.Unquote(spec.Path.Value) // the parser has checked it
		importPath = strings.TrimSuffix(importPath, "/v2")
		name := path.Base(importPath)
		if spec.Name != nil {
			name = spec.Name.Name
		}
		imported[name] = importPath
	}
	return imported
}

func seedsItself(imported map[string]string, n ast.Node) bool {
	switch n := n.(type) {
	case *ast.CallExpr:
		method, ok := n.Fun.(*ast.SelectorExpr)
		return ok && method.Sel.Name == "Example" && len(n.Args) == 0 && imported["rapid"] != ""
	case *ast.SelectorExpr:
		switch imported[types.ExprString(n.X)] {
		case "math/rand":
			return !takesSeed.MatchString(n.Sel.Name)
		case "pgregory.net/rapid":
			return n.Sel.Name == "Check" || n.Sel.Name == "MakeCheck"
		case "testing/quick":
			return true
		}
	}
	return false
}

// seedsOf returns the expressions that a node passes to a source of math/rand, or assigns to a variable named as a seed.
func seedsOf(n ast.Node) []ast.Expr {
	namesSeed := func(e ast.Expr) bool { return strings.Contains(strings.ToLower(types.ExprString(e)), "seed") }
	switch n := n.(type) {
	case *ast.CallExpr:
		if f, ok := n.Fun.(*ast.SelectorExpr); ok && slices.Contains([]string{"NewPCG", "NewChaCha8", "NewSource"}, f.Sel.Name) {
			return n.Args
		}
	case *ast.AssignStmt:
		if slices.ContainsFunc(n.Lhs, namesSeed) {
			return n.Rhs
		}
	case *ast.ValueSpec:
		if slices.ContainsFunc(n.Names, func(name *ast.Ident) bool { return namesSeed(name) }) {
			return n.Values
		}
	}
	return nil
}
