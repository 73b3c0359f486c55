package lint

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// These are the ways to a tenant's data and to the parser of Cypher: the names of methods with their numbers of arguments, and
// those of functions.
var (
	costlyMethods   = map[string]int{"Pin": 3, "PinIndexed": 4, "Writable": 4, "Events": 4}
	costlyFunctions = []string{"cypher.Prepare", "cypher.PreparePaced", "parse.Parse"}
)

// accountedFor has the files of the request path that may make such a call, and what charges, paces and bills their work.
var accountedFor = map[string]string{
	"api/admin/restores/sets.go":            "an operator's request, which reads only the totals",
	"api/bolt/selfcommit.go":                "nothing: it parses at most 64 KiB, once for a lost connection to another cell",
	"api/databases.go":                      "the load of Service.inspect",
	"api/cells/copy.go":                     "an operator's move",
	"api/query/changes/stream.go":           "the reader's load or query",
	"api/query/databases/copy.go":           "a load for each piece",
	"api/query/views/pin.go":                "the query of its caller",
	"api/query/views/update.go":             "the load of each update",
	"api/txn/writequeue/compute.go":         "the query or the load of each job",
	"api/txn/writequeue/locks.go":           "the query, whose load it only brings forward",
	"api/query/batches.go":                  "the query",
	"api/query/bulk/export.go":              "the query of the export",
	"api/query/bulk/resume.go":              "the query of the import's step",
	"api/query/migrate/check.go":            "the request's load",
	"api/query/migrate/record.go":           "the request's load",
	"api/query/read.go":                     "the query",
	"api/query/statement/prepare.go":        "the query of the import's step",
	"api/query/statement/serverinfo.go":     "the query",
	"api/query/transaction/heldmove.go":     "the query of the statement",
	"api/query/transaction/heldread.go":     "the query of the statement",
	"api/query/transaction/host.go":         "the query of each statement; a begin only pins a version",
	"api/query/view.go":                     "the query of Service.View",
	"api/transfer/export/export.go":         "the query of the export",
	"api/transfer/source/exportedscript.go": "the load of the import",
	"api/transfer/source/script.go":         "the load of the import",
	"api/transfer/use.go":                   "the load of the import",
	"mcp/advice/notes.go":                   "the query of Service.View",
}

// TestLaws_ATenantsDataIsReachedOnlyByAccountedWork: a handler gets a tenant's data from a query, from Service.View or from Service.inspect,
// and parses with Preparer.Parse. They take time slices, so that the work can be listed, stopped and billed (api/txn/running/doc.go).
func TestLaws_ATenantsDataIsReachedOnlyByAccountedWork(t *testing.T) {
	found := map[string]bool{}
	for _, p := range listPackages(t) {
		directory, err := filepath.Rel(root(t), p.Dir)
		if err != nil {
			t.Fatal(err)
		}
		directory = filepath.ToSlash(directory)
		if top, _, _ := strings.Cut(directory, "/"); top != "api" && top != "mcp" || directory == "api/apitest" {
			continue
		}
		for _, name := range p.GoFiles {
			file, err := parser.ParseFile(token.NewFileSet(), filepath.Join(p.Dir, name), nil, parser.SkipObjectResolution)
			if err != nil {
				t.Fatal(err)
			}
			for node := range ast.Preorder(file) {
				if call, ok := node.(*ast.CallExpr); ok && isCostly(call) {
					found[directory+"/"+name] = true
				}
			}
		}
	}
	for path := range found {
		if accountedFor[path] == "" {
			t.Errorf("%s reaches a tenant's data or parses Cypher by itself: use a query, Service.View or Service.inspect, or name its running.Load in accountedFor", path)
		}
	}
	for path := range accountedFor {
		if !found[path] {
			t.Errorf("accountedFor has %s, which makes no costly call", path)
		}
	}
}

func isCostly(call *ast.CallExpr) bool {
	called, ok := call.Fun.(*ast.SelectorExpr)
	if !ok {
		return false
	}
	if from, ok := called.X.(*ast.Ident); ok && slices.Contains(costlyFunctions, from.Name+"."+called.Sel.Name) {
		return true
	}
	arguments, known := costlyMethods[called.Sel.Name]
	return known && arguments == len(call.Args)
}
