package bind

import (
	"strings"

	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/cypher/library"
)

// markEager decides for each CALL { } IN TRANSACTIONS whether its rows must wait for its last batch. They need not if no
// later clause can tell the difference, and then a query of any size runs in the memory of one batch.
func (b *binder) markEager(query *ast.SingleQuery, part *Part) {
	bound := map[ast.Node]*Transactions{}
	later := graphReads{binder: b, keys: map[string]bool{}, statuses: map[*Symbol]bool{}}
	for _, clause := range part.Clauses {
		if c, ok := clause.(*CallSubquery); ok && c.Transactions != nil {
			bound[c.Transactions.At] = c.Transactions
			later.statuses[c.Transactions.Status] = true
		}
	}
	for i := len(query.Clauses) - 1; i >= 0; i-- {
		if c, ok := query.Clauses[i].(*ast.CallSubquery); ok && c.Transactions != nil {
			bound[c.Transactions].Eager = later.affectedBy(c.Query)
		}
		ast.Walk(query.Clauses[i], later.note)
	}
}

// graphReads is what clauses may read of the graph. It errs on the side of too much.
type graphReads struct {
	*binder
	// anything is true if they search the graph or write to it, and entities if they may read all of a node or relationship that a row holds.
	anything, entities bool
	// keys are the properties that they read by name.
	keys map[string]bool
	// statuses are the maps of REPORT STATUS, which hold nothing of the graph.
	statuses map[*Symbol]bool
}

func (r *graphReads) note(n ast.Node) bool {
	switch x := n.(type) {
	case *ast.PathPattern, *ast.Call, *ast.Set, *ast.Remove, *ast.Delete:
		r.anything = true
	case *ast.Return:
		r.entities = r.entities || x.Star
	case *ast.Property:
		v, direct := x.Target.(*ast.Variable)
		if symbol := r.query.Refs[v]; symbol == nil || !r.statuses[symbol.root()] {
			r.keys[x.Key.Text] = true
		}
		return !direct
	case *ast.Variable:
		if symbol := r.query.Refs[x]; symbol != nil && !r.statuses[symbol.root()] {
			r.entities = r.entities || !symbol.Type.is(fn.Any&^(fn.Entity|fn.Path|fn.List|fn.Map))
		}
	case *ast.FunctionCall:
		name := strings.ToLower(x.FullName())
		if f, ok := library.Lookup(name); ok && f.Reads && len(x.Namespace) > 0 {
			r.anything = true
		}
		if len(x.Args) == 1 && (name == "count" || name == "id" || name == "elementid") {
			_, direct := x.Args[0].(*ast.Variable)
			return !direct
		}
	}
	return true
}

// affectedBy reports whether a subquery may write what is read.
func (r *graphReads) affectedBy(subquery *ast.RegularQuery) bool {
	affected := r.anything
	property := func(e ast.Expr) bool {
		p, named := e.(*ast.Property)
		return r.entities || named && r.keys[p.Key.Text] || !named && len(r.keys) > 0
	}
	ast.Walk(subquery, func(n ast.Node) bool {
		switch x := n.(type) {
		case *ast.SetProperty:
			affected = affected || property(x.Property)
		case *ast.RemoveProperty:
			affected = affected || property(x.Property)
		case *ast.SetLabels, *ast.RemoveLabels:
			affected = affected || r.entities
		case *ast.SetMap, *ast.Delete, *ast.Call:
			affected = affected || property(nil)
		}
		return !affected
	})
	return affected
}
