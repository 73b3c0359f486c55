package bind

import (
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/fn"
)

// updateBinder binds the clauses that change the graph.
type updateBinder struct{ *binder }

func (b *binder) updates() updateBinder { return updateBinder{b} }

func (b updateBinder) set(c *ast.Set, s *scope) (Clause, error) {
	items, err := b.setItems(c.Items, nil, s)
	return &Update{Writes: items, Live: s.all()}, err
}

// setItems binds the items of SET, or of some parts of MERGE. laterParts has the items with which a later part begins.
func (b updateBinder) setItems(items []ast.SetItem, laterParts map[ast.SetItem]bool, s *scope) ([]Write, error) {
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
func (b updateBinder) target(w *Write, s *scope) error {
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

func (b updateBinder) remove(c *ast.Remove, s *scope) (Clause, error) {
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

func (b updateBinder) delete(c *ast.Delete, s *scope) (Clause, error) {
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

func (b updateBinder) foreach(c *ast.Foreach, s *scope) (Clause, error) {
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
