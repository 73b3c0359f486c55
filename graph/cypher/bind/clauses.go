package bind

import (
	"errors"
	"slices"
	"strings"

	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/fn"
)

func sortedByName(symbols []*Symbol) []*Symbol {
	sorted := slices.Clone(symbols)
	slices.SortStableFunc(sorted, func(a, b *Symbol) int { return strings.Compare(a.Name, b.Name) })
	return sorted
}

func (b *binder) unwind(c *ast.Unwind, s *scope) (Clause, error) {
	t, err := b.expr(c.List, s)
	if err != nil {
		return nil, err
	}
	if s.lookup(c.Variable.Name) != nil {
		return nil, b.alreadyBound(c.Variable)
	}
	element := t.element()
	if t.Kinds != fn.List && !t.can(fn.List) {
		element = t
	}
	out := b.declare(s, c.Variable, element)
	out.plain = !b.query.mayHoldEntity(c.List)
	return &Unwind{List: c.List, Out: out}, nil
}

func (b *binder) set(c *ast.Set, s *scope) (Clause, error) {
	items, err := b.setItems(c.Items, nil, s)
	return &Update{Writes: items, Live: s.all()}, err
}

// setItems binds the items of SET, or of some parts of MERGE. laterParts has the items with which a later part begins.
func (b *binder) setItems(items []ast.SetItem, laterParts map[ast.SetItem]bool, s *scope) ([]Write, error) {
	var writes []Write
	for _, item := range items {
		var w Write
		var err error
		switch i := item.(type) {
		case *ast.SetProperty:
			w = Write{Kind: SetProperty, Value: i.Value}
			w.property(i.Property)
		case *ast.SetMap:
			w = Write{Kind: ReplaceProperties, Target: i.Variable, Value: i.Value}
			if i.Add {
				w.Kind = AddProperties
			}
		case *ast.SetLabels:
			w = Write{Kind: SetLabels, Target: i.Variable, Labels: labelsOf(i.Labels)}
		}
		w.At = item
		w.SeesEarlier = laterParts[item]
		if err = b.target(&w, s); err != nil {
			return nil, err
		}
		if err = b.exprs(s, w.Value); err != nil {
			return nil, err
		}
		writes = append(writes, w)
	}
	b.orderWrites(writes)
	return writes, nil
}

// property sets which property is written.
func (w *Write) property(e ast.Expr) {
	switch x := e.(type) {
	case *ast.Property:
		w.Target = x.Target
		w.Key = x.Key.Text
	case *ast.Index:
		w.Target = x.Target
		w.KeyValue = x.Index
	}
}

// target binds the target of SET or REMOVE, with the key or the labels.
func (b *binder) target(w *Write, s *scope) error {
	t, err := b.expr(w.Target, s)
	if err != nil {
		return err
	}
	if err := b.exprs(s, w.KeyValue); err != nil {
		return err
	}
	if err := b.dynamicLabels(w.Labels.Dynamic, s); err != nil {
		return err
	}
	allowed, what := fn.Entity, "the target of SET"
	if w.Kind == RemoveProperty || w.Kind == RemoveLabels {
		what = "the target of REMOVE"
	}
	if w.Kind == SetLabels || w.Kind == RemoveLabels {
		allowed = fn.Node
	}
	return b.requireType(w.Target, t, allowed, what)
}

func (b *binder) remove(c *ast.Remove, s *scope) (Clause, error) {
	u := &Update{Live: s.all()}
	for _, item := range c.Items {
		var w Write
		switch i := item.(type) {
		case *ast.RemoveProperty:
			w = Write{Kind: RemoveProperty}
			w.property(i.Property)
		case *ast.RemoveLabels:
			w = Write{Kind: RemoveLabels, Target: i.Variable, Labels: labelsOf(i.Labels)}
		}
		w.At = item
		if err := b.target(&w, s); err != nil {
			return nil, err
		}
		u.Writes = append(u.Writes, w)
	}
	return u, nil
}

func (b *binder) delete(c *ast.Delete, s *scope) (Clause, error) {
	for _, target := range c.Targets {
		t, err := b.expr(target, s)
		if err != nil {
			return nil, err
		}
		if _, ok := target.(*ast.LabelTest); ok {
			return nil, b.fail(target, ast.SyntaxError, "InvalidDelete", "DELETE cannot delete labels or types: use REMOVE")
		}
		if err := b.requireType(target, t, fn.Entity|fn.Path, "the target of DELETE"); err != nil {
			return nil, err
		}
	}
	return &Delete{Detach: c.Detach, Targets: c.Targets, Live: s.all(), At: c}, nil
}

func (b *binder) foreach(c *ast.Foreach, s *scope) (Clause, error) {
	defer b.enterRowByRow()()
	f := &Foreach{List: c.List, Live: s.all()}
	t, err := b.expr(c.List, s)
	if err != nil {
		return nil, err
	}
	inner := s.inner()
	f.Out = b.declare(inner, c.Variable, t.element())
	f.Out.plain = !b.query.mayHoldEntity(c.List)
	for _, clause := range c.Clauses {
		bound, next, err := b.clause(clause, inner)
		if err != nil {
			return nil, err
		}
		f.Body = append(f.Body, bound)
		inner = next
	}
	return f, nil
}

func (b *binder) callSubquery(c *ast.CallSubquery, s *scope) (Clause, error) {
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
	b.renameProjections(c.Query.Parts[0], sub.Query.Out, s)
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
func (b *binder) braced(c *ast.CallSubquery, s *scope, at place) (*Part, error) {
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
func (b *binder) imports(clauses []ast.Clause, outer *scope) (*scope, []ast.Clause, error) {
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

func (b *binder) invalidImport(at ast.Node) error {
	return b.fail(at, ast.SyntaxError, "InvalidClauseComposition", "an importing WITH can only list variables of the outer query")
}

// explainImport returns the error for the first clause of CALL { }. If it is a WITH that computes something from a
// variable of the outer query, it was meant to import it.
func (b *binder) explainImport(err error, clause ast.Clause, outer *scope) error {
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
