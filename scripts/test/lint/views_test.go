package lint

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"strings"
	"testing"
)

// wholeDatabaseMethods are the methods of fsm.StateMachine that return the data, totals or state of a whole database, with their numbers of arguments.
var wholeDatabaseMethods = map[string]int{"Pin": 3, "Writable": 4, "Meta": 2, "DatabaseState": 1, "Events": 4, "IdempotencyRecord": 2}

// closedToDataRoles has the directories and files that may call them, and what keeps a caller with a data role from there.
var closedToDataRoles = map[string]string{
	"api/admin/":                        "routes of operators",
	"api/query/idempotency/":            "admitRestricted drops the header",
	"api/cells/":                        "an operator's move",
	"api/query/changes/":                "data.export",
	"api/query/databases/":              "database.read and database.write",
	"api/query/expirer/":                "it serves no request",
	"api/query/views/":                  "it makes the views",
	"api/txn/writequeue/":               "only writes enter a lane",
	"api/query/batches.go":              "cypher.write",
	"api/query/bulk/":                   "data.import and data.export",
	"api/query/migrate/":                "its routes are not marked as filtered",
	"api/query/statement/serverinfo.go": "restrictedServer.Databases removes what it reads",
}

// TestLaws_ADataRoleReachesOnlyItsView: whatever serves a key with a data role gets its graph from package views (docs/specs/views.md).
func TestLaws_ADataRoleReachesOnlyItsView(t *testing.T) {
	used := map[string]bool{}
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
			if !readsWholeDatabase(t, filepath.Join(p.Dir, name)) {
				continue
			}
			listed := false
			for prefix := range closedToDataRoles {
				if strings.HasPrefix(directory+"/"+name, prefix) {
					listed, used[prefix] = true, true
				}
			}
			if !listed {
				t.Errorf("%s/%s reads a whole database: use views.Cache, or say in closedToDataRoles why no key with a data role gets there", directory, name)
			}
		}
	}
	for prefix := range closedToDataRoles {
		if !used[prefix] {
			t.Errorf("closedToDataRoles has %s, which reads no database", prefix)
		}
	}
}

// readsWholeDatabase reports whether a file calls one of those methods on anything but a field named views.
func readsWholeDatabase(t *testing.T, path string) bool {
	file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	for node := range ast.Preorder(file) {
		call, ok := node.(*ast.CallExpr)
		if !ok {
			continue
		}
		called, ok := call.Fun.(*ast.SelectorExpr)
		if !ok {
			continue
		}
		receiver, isField := called.X.(*ast.SelectorExpr)
		if arguments, known := wholeDatabaseMethods[called.Sel.Name]; known && arguments == len(call.Args) && (!isField || receiver.Sel.Name != "views") {
			return true
		}
	}
	return false
}
