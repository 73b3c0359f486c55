package lint

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// TestLaws_FeatureLevelIsNotCaptured: the level is 0 when a new node starts, and rises while the node runs (R17).
func TestLaws_FeatureLevelIsNotCaptured(t *testing.T) {
	for _, p := range listPackages(t) {
		files, err := filepath.Glob(filepath.Join(p.Dir, "*.go"))
		if err != nil {
			t.Fatal(err)
		}
		for _, file := range files {
			if strings.HasSuffix(file, "_test.go") {
				continue
			}
			for _, at := range capturedLevels(t, file, nil) {
				t.Errorf("%s/%s keeps the feature level of one moment: ask the machine each time the feature is used", p.ImportPath, at)
			}
		}
	}
}

func TestLaws_CapturedLevelsAreFound(t *testing.T) {
	for source, want := range map[string]int{
		"func f() { allowed = m.Features().HasNewRecords }":                            1,
		"func f() { use(m.Features().HasNewRecords) }":                                 1,
		"func f() { s.features = m.Features() }":                                       1,
		"func NewThing() { s.allowed = m.Features().HasNewRecords() }":                 1,
		"func Open() { s.level = m.FeatureLevel() }":                                   1,
		"func f() bool { return m.Features().HasNewRecords() }":                        0,
		"func New() { allowed = func() bool { return m.Features().HasNewRecords() } }": 0,
	} {
		if got := capturedLevels(t, "p.go", "package p\n"+source); len(got) != want {
			t.Errorf("%s: got the findings %v, want %d", source, got, want)
		}
	}
}

var (
	constructorName = regexp.MustCompile(`^([Nn]ew|[Oo]pen|Connect)([A-Z]|$)`)
	levelReaderName = regexp.MustCompile(`^(Features|FeatureLevel)$`)
)

// capturedLevels returns where a constructor reads the feature level, and where the result of Features is used for anything but
// an immediate call. source is as for parser.ParseFile.
func capturedLevels(t *testing.T, path string, source any) (found []string) {
	t.Helper()
	set := token.NewFileSet()
	file, err := parser.ParseFile(set, path, source, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	receivers := map[ast.Expr]bool{}
	ast.PreorderStack(file, nil, func(n ast.Node, stack []ast.Node) bool {
		call, ok := n.(*ast.CallExpr)
		if !ok {
			return true
		}
		method, ok := call.Fun.(*ast.SelectorExpr)
		if !ok {
			return true
		}
		receivers[method.X] = true
		readsLevel := len(call.Args) == 0 && levelReaderName.MatchString(method.Sel.Name)
		if readsLevel && (inConstructor(stack) || method.Sel.Name == "Features" && !receivers[call]) {
			found = append(found, position(set, call))
		}
		return true
	})
	return found
}

// inConstructor reports whether the innermost function on a stack of nodes is a constructor.
func inConstructor(stack []ast.Node) (is bool) {
	for _, n := range stack {
		switch f := n.(type) {
		case *ast.FuncDecl:
			is = f.Recv == nil && constructorName.MatchString(f.Name.Name)
		case *ast.FuncLit:
			is = false
		}
	}
	return is
}
