package bind

import (
	"errors"

	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/fn"
)

func (b *binder) with(c *ast.With, s *scope) (Clause, *scope, error) {
	if c.Short != "" {
		if err := b.checkLet(c.Items, s); err != nil {
			return nil, nil, err
		}
	}
	p, sorted, err := b.projection(&c.Projection, s, false, c)
	if err != nil {
		return nil, nil, err
	}
	if item := c.Unnamed(); item != nil {
		return nil, nil, b.fail(item, ast.SyntaxError, "NoExpressionAlias", "an expression in WITH needs an alias: add AS")
	}
	if err := b.withWhere(p, c.Where, s, sorted); err != nil {
		return nil, nil, err
	}
	return p, &scope{symbols: p.Out}, nil
}

// checkLet checks that the items only add variables to each row.
func (b *binder) checkLet(items []*ast.ReturnItem, s *scope) error {
	for _, item := range items {
		if s.lookup(item.Alias.Name) != nil {
			return b.alreadyBound(item.Alias)
		}
		if aggregates(item.Expr) {
			return b.fail(item, ast.SyntaxError, "InvalidAggregation", "LET cannot aggregate: use WITH")
		}
	}
	return nil
}

// withWhere binds the WHERE of a WITH, which sees the same names as ORDER BY.
func (b *binder) withWhere(p *Project, where ast.Expr, rows, sorted *scope) error {
	p.Where = where
	if where == nil || !p.Aggregating && !p.Distinct || aggregates(where) {
		return b.predicate(where, sorted)
	}
	if err := b.sortGrouped(where, p.all(), rows, sorted, false); err != nil {
		return err
	}
	if _, done := b.query.Slots[where]; done {
		return nil
	}
	return b.predicate(where, b.overlay(where, sorted))
}

func (b *binder) returns(c *ast.Return, s *scope) (Clause, *scope, error) {
	p, _, err := b.projection(&c.Projection, s, true, c)
	if err != nil {
		return nil, nil, err
	}
	return p, &scope{symbols: p.Out}, nil
}

// projection binds the part that WITH and RETURN have in common. It returns the scope of ORDER BY and WHERE.
func (b *binder) projection(c *ast.Projection, s *scope, returns bool, at ast.Node) (*Project, *scope, error) {
	p := &Project{Distinct: c.Distinct, Skip: c.Skip, Limit: c.Limit, Returns: returns}
	if err := b.star(p, c, s, returns, at); err != nil {
		return nil, nil, err
	}
	collect := &p.Aggregates
	var keys []Item
	var computed []Item
	columns := make(map[string]bool, len(p.Out)+len(c.Items))
	for _, out := range p.Out {
		columns[out.Name] = true
	}
	names := columnNames{binder: b, of: c, returns: returns}
	for _, item := range c.Items {
		b.collect = collect
		t, err := b.expr(item.Expr, s)
		b.collect = nil
		if err != nil {
			return nil, nil, err
		}
		name := names.name(item)
		if columns[name] {
			return nil, nil, b.fail(item, ast.SyntaxError, "ColumnNameConflict", "duplicate column name `%s`", name)
		}
		columns[name] = true
		out := b.symbol(name, t)
		if item.Alias != nil {
			b.query.Refs[item.Alias] = out
		}
		p.Out = append(p.Out, out)
		bound := Item{Expr: item.Expr, Out: out}
		if aggregates(item.Expr) {
			computed = append(computed, bound)
		} else {
			keys = append(keys, bound)
		}
	}
	p.Items = append(p.Items, keys...)
	p.After = computed
	p.Aggregating = len(computed) > 0
	rows := s.all()
	for _, item := range computed {
		if err := b.shareKeys(item.Expr, p.Items, rows); err != nil {
			return nil, nil, err
		}
	}
	sorted, err := b.orderBy(p, c, s)
	if err != nil {
		return nil, nil, err
	}
	return p, sorted, b.skipAndLimit(c)
}

// star adds all names of the scope for `*`, except for those that the items after it give a new value.
func (b *binder) star(p *Project, c *ast.Projection, s *scope, returns bool, at ast.Node) error {
	if !c.Star {
		return nil
	}
	replaced := make(map[string]bool, len(c.Items))
	names := columnNames{binder: b, of: c, returns: returns}
	for _, item := range c.Items {
		replaced[names.name(item)] = true
	}
	for _, symbol := range sortedByName(s.all()) {
		if symbol.Name == "" || replaced[symbol.Name] || returns && s.imported.lookup(symbol.Name) != nil {
			continue
		}
		out := b.symbol(symbol.Name, symbol.Type)
		v := &ast.Variable{Span: at.Pos(), Name: symbol.Name}
		b.query.Refs[v] = symbol
		p.Items = append(p.Items, Item{Expr: v, Out: out})
		p.Out = append(p.Out, out)
	}
	if returns && len(p.Out)+len(c.Items) == 0 {
		return b.fail(at, ast.SyntaxError, "NoVariablesInScope", "RETURN * needs at least one variable in scope")
	}
	return nil
}

// orderBy binds the sort keys. They see the new names and, if rows are not grouped, the old ones too.
func (b *binder) orderBy(p *Project, c *ast.Projection, s *scope) (*scope, error) {
	sorted := &scope{parent: s}
	grouped := p.Aggregating || p.Distinct
	if grouped {
		sorted.parent = nil
	}
	subjects := sortedBySubject(c)
	for _, out := range p.Out {
		if grouped || !p.Returns || !subjects[out.Name] {
			sorted.add(out)
		}
	}
	items := p.all()
	for _, key := range c.OrderBy {
		var err error
		switch {
		case !grouped && aggregates(key.Expr):
			err = b.fail(key, ast.SyntaxError, "InvalidAggregation", "ORDER BY can only use aggregates that are also in its WITH or RETURN")
		case grouped:
			err = b.sortGrouped(key.Expr, items, s, sorted, aggregates(key.Expr))
			if err == nil {
				_, err = b.sortExpr(key.Expr, sorted)
			}
		default:
			_, err = b.expr(key.Expr, sorted)
		}
		if err != nil {
			return nil, err
		}
		p.OrderBy = append(p.OrderBy, SortKey{Expr: key.Expr, Descending: key.Descending})
	}
	return sorted, nil
}

// sortExpr binds the parts of a sort key that are not read from a slot.
func (b *binder) sortExpr(e ast.Expr, sorted *scope) (Type, error) {
	if _, done := b.query.Slots[e]; done {
		return AnyType, nil
	}
	collect := []Aggregate{}
	b.collect = &collect
	t, err := b.expr(e, b.overlay(e, sorted))
	b.collect = nil
	return t, err
}

// overlay returns a scope for an expression with parts that are read from slots: it also has the names in those parts.
func (b *binder) overlay(e ast.Expr, s *scope) *scope {
	overlay := s.inner()
	ast.WalkExpr(e, func(x ast.Expr) bool {
		if _, done := b.query.Slots[x]; !done {
			return true
		}
		ast.WalkExpr(x, func(y ast.Expr) bool {
			if v, ok := y.(*ast.Variable); ok && s.lookup(v.Name) == nil {
				overlay.add(&Symbol{Name: v.Name, Slot: -1, Type: AnyType})
			}
			return true
		})
		return false
	})
	return overlay
}

// all returns all projected items.
func (p *Project) all() []Item { return append(append([]Item(nil), p.Items...), p.After...) }

// sortGrouped makes a sort key read what the projection has already computed.
func (b *binder) sortGrouped(e ast.Expr, items []Item, rows, sorted *scope, aggregating bool) error {
	if v, ok := e.(*ast.Variable); ok && sorted.lookup(v.Name) != nil {
		return nil
	}
	if item := sameItem(e, items); item != nil {
		if aggregating && !simple(e) && !aggregates(e) {
			return b.fail(e, ast.SyntaxError, "AmbiguousAggregationExpression",
				"ORDER BY can combine an aggregate only with variables: give this expression an alias")
		}
		b.query.Slots[e] = item.Out.Slot
		return nil
	}
	for _, item := range items {
		if slot, ok := b.sameAggregate(e, item.Expr); ok {
			b.query.Slots[e] = slot
			return nil
		}
	}
	if v, ok := e.(*ast.Variable); ok {
		return b.undefinedUnlessInner(v, rows, sorted)
	}
	if isAggregate(e) {
		var err error
		ast.ExprChildren(e, func(child ast.Expr) {
			if err == nil {
				err = b.exprs(sorted, child)
			}
		})
		if err == nil {
			err = b.fail(e, ast.SyntaxError, "UndefinedVariable", "ORDER BY can only use aggregates that are also in its WITH or RETURN")
		}
		return err
	}
	var err error
	ast.ExprChildren(e, func(child ast.Expr) {
		if err == nil {
			err = b.sortGrouped(child, items, rows, sorted, aggregating)
		}
	})
	return err
}

// undefinedUnlessInner rejects a name that rows had only before they were grouped; other names are checked when bound.
func (b *binder) undefinedUnlessInner(v *ast.Variable, rows, sorted *scope) error {
	if rows.lookup(v.Name) != nil && sorted.lookup(v.Name) == nil {
		_, err := b.use(sorted, v)
		return err
	}
	return nil
}

// sameAggregate finds the aggregate e in an item.
func (b *binder) sameAggregate(e, item ast.Expr) (int, bool) {
	if !isAggregate(e) || item == nil {
		return 0, false
	}
	text, slot, found := ast.String(e), 0, false
	ast.WalkExpr(item, func(x ast.Expr) bool {
		if isAggregate(x) && ast.String(x) == text {
			slot, found = b.query.Slots[x], true
		}
		return !found
	})
	return slot, found
}

func isAggregate(e ast.Expr) bool {
	switch call := e.(type) {
	case *ast.CountStar:
		return true
	case *ast.FunctionCall:
		_, ok := fn.LookupAggregate(call.FullName())
		return ok
	}
	return false
}

// skipAndLimit binds SKIP and LIMIT, which are computed before the first row.
func (b *binder) skipAndLimit(c *ast.Projection) error {
	for _, e := range []ast.Expr{c.Skip, c.Limit} {
		if e == nil {
			continue
		}
		matches := false
		ast.WalkExpr(e, func(x ast.Expr) bool {
			switch x.(type) {
			case *ast.PatternExpr, *ast.Subquery, *ast.PatternComprehension:
				matches = true
			}
			return !matches
		})
		t, err := b.expr(e, &scope{}) // an empty scope: only variables that e itself declares are defined
		if undefined := (*ast.Error)(nil); matches || errors.As(err, &undefined) && undefined.Detail == "UndefinedVariable" {
			return b.fail(e, ast.SyntaxError, "NonConstantExpression", "SKIP and LIMIT cannot use variables or patterns")
		}
		if err != nil {
			return err
		}
		if n, ok := e.(*ast.IntegerLiteral); ok && n.Value < 0 {
			return b.fail(e, ast.SyntaxError, "NegativeIntegerArgument", "SKIP and LIMIT must not be negative")
		}
		if err := b.requireType(e, t, fn.Integer, "SKIP and LIMIT"); err != nil {
			return err
		}
	}
	return nil
}
