package migration

import (
	"slices"

	"github.com/hivellm/nexus/graph/cypher/ast"
)

// ParameterIDs is the parameter of Batches.Write.
const ParameterIDs = "__ids"

// Batches has the queries that take the place of a statement with CALL { … } IN TRANSACTIONS.
type Batches struct {
	// List returns the ids that the statement matches, as lists of up to 65 536, in no order.
	List string
	// Existing returns the list of those of a list of ids that still exist.
	Existing string
	// Write runs the subquery for those of a list of ids that still exist.
	Write string
	// Size is the expression after OF, or nil.
	Size ast.Expr
}

// BatchesOf returns an error for a statement whose rows are not identified by one id each.
func BatchesOf(q *ast.Query) (*Batches, *Error) {
	match, call := matchAndCall(q)
	if match == nil {
		return nil, errBatchForm
	}
	name, pattern := soleEntity(q.Text, match.Paths[0])
	if t := call.Transactions; name == "" || t.OnError != ast.OnErrorFail || t.Status != nil {
		return nil, errBatchForm
	}
	if relationships := match.Paths[0].Relationships; len(relationships) > 0 && mayDeleteOthers(call, relationships[0].Variable.Name) {
		return nil, errDeletesOthers
	}
	prefix := q.Text[:match.Start]
	byID := prefix + "UNWIND $" + ParameterIDs + " AS __id MATCH " + pattern + " WHERE id(" + name + ") = __id "
	return &Batches{
		List:     prefix + match.Text(q.Text) + " WITH id(" + name + ") / 65536 AS __block, collect(id(" + name + ")) AS __ids RETURN __ids",
		Existing: byID + "RETURN collect(__id)",
		Write:    byID + q.Text[call.Start:call.Transactions.Start],
		Size:     call.Transactions.Rows,
	}, nil
}

var errBatchForm = &Error{
	Message: "a statement that commits by itself can be part of a migration only in a form whose progress can be recorded",
	Hint: "write one MATCH of a single named node, or of a single named relationship with a direction, and then the subquery, as in " +
		"MATCH (p:Product) WHERE … CALL (p) { … } IN TRANSACTIONS OF 1000 ROWS, without ON ERROR or REPORT STATUS",
}

var errDeletesOthers = &Error{
	Message: "the progress of batches over relationships is recorded by their ids, so the subquery may delete only its own relationship, and may call no procedure",
	Hint: "import the relationship as in CALL (r) { DELETE r }, or match a node and put the pattern into the subquery, as in " +
		"MATCH (d:Draft) CALL (d) { OPTIONAL MATCH (d)-[:HAS]->(c) DETACH DELETE d, c } IN TRANSACTIONS",
}

// mayDeleteOthers reports whether a subquery can delete more than the relationship of its row. That could be the relationship of a
// later row, whose nodes would then be left out. A variable of the scope clause cannot be declared again in the subquery's own clauses.
func mayDeleteOthers(call *ast.CallSubquery, relationship string) (found bool) {
	isOwn := func(v *ast.Variable) bool { return v != nil && v.Name == relationship }
	isOther := func(e ast.Expr) bool {
		v, _ := e.(*ast.Variable)
		return !isOwn(v)
	}
	imported := call.ImportAll || slices.ContainsFunc(call.Imports, isOwn)
	for _, part := range call.Query.Parts {
		for _, clause := range part.Clauses {
			if d, ok := clause.(*ast.Delete); ok && imported && !slices.ContainsFunc(d.Targets, isOther) {
				continue
			}
			ast.Walk(clause, func(n ast.Node) bool {
				switch n.(type) {
				case *ast.Delete, *ast.Call:
					found = true
				}
				return !found
			})
		}
	}
	return found
}

// matchAndCall returns the clauses of a query that has only those two, or nil.
func matchAndCall(q *ast.Query) (*ast.Match, *ast.CallSubquery) {
	query, ok := q.Statement.(*ast.RegularQuery)
	if !ok || q.Mode != 0 || len(query.Parts) != 1 || query.When != nil || len(query.Parts[0].Clauses) != 2 {
		return nil, nil
	}
	match, _ := query.Parts[0].Clauses[0].(*ast.Match)
	call, _ := query.Parts[0].Clauses[1].(*ast.CallSubquery)
	if match == nil || call == nil || call.Transactions == nil || call.Start < match.End || call.Transactions.Start < call.Query.End || match.Optional || match.Hints != nil || match.Search != nil || len(match.Paths) != 1 {
		return nil, nil
	}
	return match, call
}

// soleEntity returns the variable that identifies the rows of a pattern, or "", and the pattern without its conditions.
func soleEntity(text string, path *ast.PathPattern) (name, bare string) {
	nameOf := func(v *ast.Variable) string {
		if v == nil {
			return ""
		}
		return v.Text(text)
	}
	first := nameOf(path.Nodes[0].Variable)
	switch {
	case path.Variable != nil || path.Selector != nil || path.Shortest != 0 || len(path.Relationships) > 1:
		return "", ""
	case len(path.Relationships) == 0:
		return first, "(" + first + ")"
	}
	r, second := path.Relationships[0], nameOf(path.Nodes[1].Variable)
	if r.Length != nil || r.Direction != ast.DirectionRight && r.Direction != ast.DirectionLeft {
		return "", ""
	}
	name = nameOf(r.Variable)
	if r.Direction == ast.DirectionLeft {
		first, second = second, first
	}
	return name, "(" + first + ")-[" + name + "]->(" + second + ")"
}
