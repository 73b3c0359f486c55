package bind

import (
	"errors"
	"slices"

	"github.com/hivellm/nexus/graph/cypher/ast"
)

// callSubqueryBinder binds CALL { … }, with its imports and IN TRANSACTIONS.
type callSubqueryBinder struct{ *binder }

func (b *binder) callSubqueries() callSubqueryBinder { return callSubqueryBinder{b} }

func (b callSubqueryBinder) callSubquery(c *ast.CallSubquery, s *scope) (Clause, error) {
	outer := s
	if c.Scoped && !c.ImportAll {
		outer = &scope{}
		for _, v := range c.Imports {
			symbol, err := b.use(s, v)
			if err != nil {
				return nil, err
			}
			outer.add(symbol)
		}
	}
	sub := &CallSubquery{}
	at := placeCall
	if c.Scoped {
		at = placeScoped
	}
	var err error
	sub.Query, err = b.union(c.Query, outer, at)
	if err != nil {
		return nil, err
	}
	sub.Returns, sub.Writes = len(sub.Query.Out) > 0, sub.Query.writes()
	sub.Query.Optional = c.Optional
	b.projections().renameProjections(c.Query.Parts[0], sub.Query.Out, s)
	for i, out := range sub.Query.Out {
		if s.lookup(out.Name) != nil {
			return nil, b.fail(c, ast.SyntaxError, "VariableAlreadyBound", "variable `%s` is already declared outside the subquery", sub.Query.Out[i].Name)
		}
	}
	for _, out := range sub.Query.Out {
		out.source = nil // it is null if an optional subquery finds nothing, or a batch fails
		s.add(out)
	}
	if sub.Transactions, err = b.transactions(c.Transactions, s); err != nil {
		return nil, err
	}
	sub.Live = s.all()
	return sub, nil
}

// braced binds a part that is a query in braces.
func (b callSubqueryBinder) braced(c *ast.CallSubquery, s *scope, at place) (*Part, error) {
	if at != placeExpression {
		at = placeScoped
	}
	u, err := b.union(c.Query, s, at)
	if err != nil {
		return nil, err
	}
	sub := &CallSubquery{Query: u, Returns: len(u.Out) > 0 || at == placeExpression, Writes: u.writes(), Live: slices.Concat(s.all(), u.Out), Yields: u.Out}
	return &Part{Clauses: []Clause{sub}, Columns: u.Parts[0].Columns, Out: u.Out, Writes: sub.Writes}, nil
}

// imports splits an importing WITH off the clauses of CALL { }: the subquery sees only the variables that it lists. A
// leading WITH that lists no variable of the outer query imports nothing and is an ordinary clause.
func (b callSubqueryBinder) imports(clauses []ast.Clause, outer *scope) (*scope, []ast.Clause, error) {
	s := &scope{}
	with, ok := clauses[0].(*ast.With)
	if !ok || with.Short != "" || len(clauses) == 1 || !with.Projection.Star && !listsAny(with, outer) {
		return s, clauses, nil
	}
	p := &with.Projection
	if p.Distinct || p.GroupBy != nil || len(p.OrderBy) > 0 || p.Skip != nil || p.Limit != nil || with.Where != nil {
		return nil, nil, b.invalidImport(with)
	}
	if p.Star {
		s.symbols = outer.all()
	}
	for _, item := range p.Items {
		v, ok := item.Expr.(*ast.Variable)
		if !ok || item.Alias != nil && item.Alias.Name != v.Name {
			return nil, nil, b.invalidImport(item)
		}
		symbol, err := b.use(outer, v)
		if err != nil {
			return nil, nil, err
		}
		s.add(symbol)
	}
	return s, clauses[1:], nil
}

// listsAny reports whether an item of a WITH is a variable of a scope.
func listsAny(with *ast.With, s *scope) bool {
	return slices.ContainsFunc(with.Items, func(item *ast.ReturnItem) bool {
		v, ok := item.Expr.(*ast.Variable)
		return ok && s.lookup(v.Name) != nil
	})
}

func (b callSubqueryBinder) invalidImport(at ast.Node) error {
	return b.fail(at, ast.SyntaxError, "InvalidClauseComposition", "an importing WITH can only list variables of the outer query")
}

// explainImport returns the error for the first clause of CALL { }. If it is a WITH that computes something from a
// variable of the outer query, it was meant to import it.
func (b callSubqueryBinder) explainImport(err error, clause ast.Clause, outer *scope) error {
	var failed *ast.Error
	with, ok := clause.(*ast.With)
	if !ok || with.Short != "" || !errors.As(err, &failed) || failed.Detail != "UndefinedVariable" {
		return err
	}
	var item ast.Node = with
	ast.Walk(with, func(n ast.Node) bool {
		switch x := n.(type) {
		case *ast.ReturnItem:
			if item == ast.Node(with) && x.Start <= failed.Offset && failed.Offset < x.End {
				item = x
			}
		case *ast.Variable:
			if x.Start == failed.Offset && outer.lookup(x.Name) != nil {
				err = b.invalidImport(item)
			}
		}
		return true
	})
	return err
}
