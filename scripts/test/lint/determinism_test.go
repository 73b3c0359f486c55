package lint

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/go/packages"
)

// deterministic lists the packages under LAW 4: what Apply decides and writes may depend only on the command and the
// store.
var deterministic = []string{"fsm", "graph", "graph/fulltext", "graph/store", "graph/vector", "graph/value", "tenancy", "tenancy/ledger"}

// exceptions holds the exceptions to LAW 4: the package, what it uses, in which function ("" = any), and why that is
// harmless.
var exceptions = []struct{ pkg, what, function, reason string }{
	{"fsm", "time.Now", "(*StateMachine).publish", "only StateMachine.Time reads it"},
	{"fsm", "time.Since", "(*StateMachine).Time", "it serves requests, and Apply does not call it"},
	{"fsm", "time.Now", "(*Indexer).BuildIndexes", turnsOnly},
	{"fsm", "time.Since", "(*Indexer).BuildIndexes", turnsOnly},
	{"fsm", "time.Now", "(*Indexer).buildIndexes", "it measures the time to bill; Apply never calls it"},
	{"fsm", "time.Since", "(*Indexer).buildIndexes", "it measures the time to bill; Apply never calls it"},
	{"fsm", "time.Now", "(*patience).check", searchIndexesOnly},
	{"fsm", "time.Since", "(*patience).check", searchIndexesOnly},
	{"graph/store", "time.Sleep", "(*health).met", "it slows down repeated reads of damaged data; no output depends on it"},
	{"graph/store", "time.Now", "govern", compactionOnly},
	{"graph/store", "time.Now", "(*governor).admit", compactionOnly},
	{"graph/store", "time.Since", "(*governor).admit", compactionOnly},
	{"graph/store", "time.Now", "(*governor).explain", compactionOnly},
	{"graph/store", "time.Until", "(governedFS).Create", compactionOnly},
	{"graph/store", "time.After", "pause", compactionOnly},
	{"graph/store", "crypto/rand", "gapAfter", compactionOnly},
	{"graph/store", "go statement", "(*Store).splitSoon", compactionOnly},
	{"fsm", "go statement", "(*GraphCache).joinLoad", "it runs a reader's load, which is concurrent with Apply; Apply never calls it"},
	{"fsm", "range over a map", "(*Cache).flushChanged", "it decides the order in which local files are written; Apply never calls it"},
	{"graph", "range over a map", "(*Column).prune", "a reader removes cached cells, in any order; Apply never calls it"},
	{"fsm", "range over a map", "(*Expiries).Paused", "it serves metrics and the doctor; Apply never calls it"},
	{"fsm", "range over a map", "(*Feed).reset", "it wakes readers, in any order"},
	{"graph", "time.Now", "startStopwatch", "only drafts have a stopwatch; it decides where their parts end"},
	{"graph", "time.Since", "(*stopwatch).read", "only drafts have a stopwatch; it decides where their parts end"},
	{"graph", "math/rand/v2", "(Capture).restarted", "the leader draws a stream's first hash for its draft; Apply gets it in an operation"},
	{"fsm/internal/imagefiles", "os", "", "an image and its journal are used only in place of records with the same stamp and digest"},
}

const searchIndexesOnly = "it decides whether Apply or the indexer updates a search index, which changes no record"

const compactionOnly = "it decides when and where tables are compacted, which changes no record; Apply never calls it"

const turnsOnly = "it decides whose index is built first on this node; Apply never calls it"

// clockNames holds the names in package time that depend on the system's clock or time zones.
var clockNames = []string{"Now", "Since", "Until", "After", "AfterFunc", "Tick", "NewTimer", "NewTicker", "Sleep", "Local", "LoadLocation"}

// TestLaw4_ApplyIsDeterministic finds uses of the system's clock, time zones, randomness and files, goroutines, and
// loops over maps in the packages that decide what Apply writes.
func TestLaw4_ApplyIsDeterministic(t *testing.T) {
	findings := law4Findings(t)
	used := make([]bool, len(exceptions))
	for _, f := range findings {
		i := slices.IndexFunc(exceptions, func(e struct{ pkg, what, function, reason string }) bool {
			return e.pkg == f.pkg && e.what == f.what && (e.function == "" || e.function == f.function)
		})
		if i < 0 {
			t.Errorf("LAW 4: %s uses %s in %s at %s", f.pkg, f.what, f.function, f.at)
			continue
		}
		used[i] = true
	}
	for i, e := range exceptions {
		if !used[i] {
			t.Errorf("LAW 4: the exception %s %s %s is no longer needed: remove it", e.pkg, e.what, e.function)
		}
	}
}

type finding struct{ pkg, what, function, at string }

func law4Findings(t *testing.T) []finding {
	t.Helper()
	config := &packages.Config{
		Mode: packages.NeedName | packages.NeedFiles | packages.NeedSyntax | packages.NeedTypes | packages.NeedTypesInfo | packages.NeedImports,
		Dir:  root(t),
	}
	patterns := make([]string, len(deterministic))
	for i, d := range deterministic {
		patterns[i] = "./" + d
		if d == "fsm" {
			patterns[i] = "./fsm/..."
		}
	}
	loaded, err := packages.Load(config, patterns...)
	if err != nil {
		t.Fatal(err)
	}
	var all []finding
	for _, p := range loaded {
		for _, e := range p.Errors {
			t.Fatalf("load %s: %v", p.PkgPath, e)
		}
		all = append(all, packageFindings(p)...)
	}
	return all
}

func packageFindings(p *packages.Package) []finding {
	name := strings.TrimPrefix(p.PkgPath, module+"/")
	var found []finding
	for _, file := range p.Syntax {
		for _, declaration := range file.Decls {
			function := functionName(declaration)
			ast.Inspect(declaration, func(n ast.Node) bool {
				if what := forbiddenUse(p.TypesInfo, n); what != "" {
					found = append(found, finding{name, what, function, position(p.Fset, n)})
				}
				return true
			})
		}
	}
	return found
}

func forbiddenUse(info *types.Info, n ast.Node) string {
	switch n := n.(type) {
	case *ast.GoStmt:
		return "go statement"
	case *ast.RangeStmt:
		if tv, ok := info.Types[n.X]; ok {
			if _, isMap := tv.Type.Underlying().(*types.Map); isMap {
				return "range over a map"
			}
		}
	case *ast.Ident:
		object := info.Uses[n]
		if object == nil || object.Pkg() == nil {
			return ""
		}
		switch path := object.Pkg().Path(); path {
		case "time":
			if object.Parent() == object.Pkg().Scope() && slices.Contains(clockNames, object.Name()) {
				return "time." + object.Name()
			}
		case "math/rand", "math/rand/v2", "os", "crypto/rand":
			return path
		}
	}
	return ""
}

func functionName(d ast.Decl) string {
	f, ok := d.(*ast.FuncDecl)
	if !ok {
		return ""
	}
	if f.Recv == nil || len(f.Recv.List) == 0 {
		return f.Name.Name
	}
	return fmt.Sprintf("(%s).%s", types.ExprString(f.Recv.List[0].Type), f.Name.Name)
}

func position(set *token.FileSet, n ast.Node) string {
	at := set.Position(n.Pos())
	parts := strings.Split(at.Filename, "/")
	return fmt.Sprintf("%s:%d", parts[len(parts)-1], at.Line)
}
