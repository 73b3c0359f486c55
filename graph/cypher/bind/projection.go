package bind

import (
	"cmp"
	"errors"
	"slices"

	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/fn"
)

// projectionBinder binds WITH and RETURN.
type projectionBinder struct{ *binder }

func (b *binder) projections() projectionBinder { return projectionBinder{b} }

func (b projectionBinder) with(c *ast.With, s *scope) (Clause, *scope, error) {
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
	if err := b.withWhere(p, c.Where, sorted); err != nil {
		return nil, nil, err
	}
	b.keepSlots(p)
	return p, b.scopeAfter(p), nil
}

// checkLet checks that the items only add variables to each row.
func (b projectionBinder) checkLet(items []*ast.ReturnItem, s *scope) error {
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

// afterItems is what ORDER BY and WHERE see after the items of a projection.
type afterItems struct {
	*scope
	redefinitions redefinitions
	// grouping is nil unless the projection aggregates or is DISTINCT.
	grouping *grouping
}

// withWhere binds the WHERE of a WITH, which sees the same names as ORDER BY.
func (b projectionBinder) withWhere(p *Project, where ast.Expr, sorted afterItems) error {
	p.Where = where
	if where == nil || sorted.redefinitions.readItem(where) {
		return nil
	}
	defer sorted.redefinitions.readRenamed(where)
	if sorted.grouping == nil {
		defer sorted.redefinitions.readParts(where)
		return b.predicate(where, sorted.scope)
	}
	sorted.grouping.filtering = true
	t, err := sorted.grouping.sortKey(where, sorted.scope)
	if err != nil {
		return err
	}
	return b.requireType(where, t, fn.Boolean, "a condition")
}

func (b projectionBinder) returns(c *ast.Return, s *scope) (Clause, *scope, error) {
	p, _, err := b.projection(&c.Projection, s, true, c)
	if err != nil {
		return nil, nil, err
	}
	return p, b.scopeAfter(p), nil
}

// projection binds the part that WITH and RETURN have in common.
func (b projectionBinder) projection(c *ast.Projection, s *scope, returns bool, at ast.Node) (*Project, afterItems, error) {
	p := &Project{Distinct: c.Distinct, Skip: c.Skip, Limit: c.Limit, Returns: returns, FirstSlot: b.query.Width}
	g := grouping{binder: b.binder, parent: b.grouping, project: p, rows: s, enclosing: b.enclosing, slots: b.query.Width}
	if err := b.star(p, c, s, returns, at); err != nil {
		return nil, afterItems{}, err
	}
	if err := b.items(g, c); err != nil {
		return nil, afterItems{}, err
	}
	sorted, err := b.orderBy(g, c, at)
	if err != nil {
		return nil, afterItems{}, err
	}
	return p, sorted, b.skipAndLimit(c)
}

// items binds the items of a projection: first the grouping keys, then those with aggregates, which can read the keys.
func (b projectionBinder) items(g grouping, c *ast.Projection) error {
	p := g.project
	first := len(g.project.Out)
	columns := make(map[string]bool, len(p.Out)+len(c.Items))
	for _, out := range p.Out {
		columns[out.Name] = true
	}
	names := columnNames{binder: b.binder, of: c, returns: p.Returns}
	defer b.forbidAggregates()()
	later, otherKeys := afterGrouping(c)
	if err := g.checkStarIsGrouped(c); err != nil {
		return err
	}
	for i, item := range c.Items {
		aggregating, t := later[i], AnyType
		if !aggregating {
			var err error
			if t, err = b.expr(item.Expr, g.rows); err != nil {
				return err
			}
		}
		name := names.name(item)
		if columns[name] {
			return b.fail(item, ast.SyntaxError, "ColumnNameConflict", "duplicate column name `%s`", name)
		}
		columns[name] = true
		if aggregating {
			p.Out = append(p.Out, &Symbol{Name: name, declaration: item.Alias})
			p.Aggregating = true
			continue
		}
		out := b.symbol(name, t)
		out.declaration, out.source = item.Alias, b.passedOn(item.Expr)
		out.plain = !b.query.mayHoldEntity(item.Expr)
		p.Items = append(p.Items, Item{Expr: item.Expr, Out: out})
		p.Out = append(p.Out, out)
	}
	for i, item := range c.Items {
		if item.Alias != nil {
			b.query.Refs[item.Alias] = p.Out[first+i]
		}
	}
	p.Aggregating = p.Aggregating || c.GroupBy != nil
	if !p.Aggregating {
		return nil
	}
	if err := g.addKeys(otherKeys); err != nil {
		return err
	}
	keyless := len(p.Items) == 0
	if err := g.aggregatingItems(c.Items, later, p.Out[first:]); err != nil {
		return err
	}
	if keyless && len(p.Aggregates) == 0 { // grouped by a constant, it gives no row if it gets none
		p.Items = []Item{{Expr: &ast.BooleanLiteral{Value: true}, Out: b.symbol("", kinds(fn.Boolean))}}
	}
	return nil
}

// passedOn returns the source of a column that is only a variable, or nil. Within one sequence of clauses all copies of a
// symbol have the same source.
func (b projectionBinder) passedOn(e ast.Expr) *Symbol {
	v, ok := e.(*ast.Variable)
	if !ok {
		return nil
	}
	symbol := b.query.Refs[v]
	if symbol != nil && symbol.source != nil && symbol.Slot >= b.enclosing.slots {
		return symbol.source
	}
	return symbol
}

// star adds all names of the scope for `*`, except for those that the items after it give a new value.
func (b projectionBinder) star(p *Project, c *ast.Projection, s *scope, returns bool, at ast.Node) error {
	if !c.Star {
		return nil
	}
	replaced := make(map[string]bool, len(c.Items))
	names := columnNames{binder: b.binder, of: c, returns: returns}
	for _, item := range c.Items {
		replaced[names.name(item)] = true
	}
	passed := func(symbol *Symbol) bool {
		return returns && b.enclosing.passed.has(symbol.Name) && s.lookup(symbol.Name) == symbol
	}
	symbols := s.all()
	if b.enclosing.scope != nil && slices.ContainsFunc(c.Items, func(item *ast.ReturnItem) bool { return aggregates(item.Expr) }) {
		symbols = slices.DeleteFunc(slices.Clone(symbols), func(symbol *Symbol) bool { return b.isImported(symbol) && !passed(symbol) })
	}
	if !b.shows {
		symbols = sortedByName(symbols)
	}
	for _, symbol := range symbols {
		imported := returns && s.imported.lookup(symbol.Name) != nil && !passed(symbol)
		if symbol.Name == "" || replaced[symbol.Name] || imported || b.ungrouped(symbol) {
			continue
		}
		out := b.symbol(symbol.Name, symbol.Type)
		v := &ast.Variable{Span: at.Pos(), Name: symbol.Name}
		b.query.Refs[v] = symbol
		out.source = b.passedOn(v)
		if symbol.Slot < b.enclosing.slots {
			if b.query.Starred == nil {
				b.query.Starred = map[ast.Node][]*Symbol{}
			}
			b.query.Starred[at] = append(b.query.Starred[at], symbol)
		}
		p.Items = append(p.Items, Item{Expr: v, Out: out})
		p.Out = append(p.Out, out)
	}
	if returns && len(p.Out)+len(c.Items) == 0 {
		return b.fail(at, ast.SyntaxError, "NoVariablesInScope", "RETURN * needs at least one variable in scope")
	}
	return nil
}

// orderBy binds the sort keys. They see the new names and, if rows are not grouped, the old ones too.
func (b projectionBinder) orderBy(g grouping, c *ast.Projection, at ast.Node) (afterItems, error) {
	p := g.project
	sorted := afterItems{scope: &scope{parent: g.rows}}
	grouped := p.Aggregating || p.Distinct
	if with, ok := at.(*ast.With); len(c.OrderBy) > 0 || ok && with.Where != nil {
		sorted.redefinitions = g.redefinitions(c)
	} else if grouped {
		return sorted, nil
	}
	if grouped {
		sorted.grouping, sorted.parent = g.forSorting()
	}
	var subjects []projectedColumn
	if !grouped {
		subjects = b.sortedBySubject(c, p.Out[len(p.Out)-len(c.Items):])
	}
	for _, out := range p.Out {
		if !slices.ContainsFunc(subjects, func(c projectedColumn) bool { return c.out == out }) {
			sorted.add(out)
		}
	}
	for _, key := range c.OrderBy {
		var err error
		switch {
		case sorted.redefinitions.readItem(key.Expr):
		case grouped:
			_, err = sorted.grouping.sortKey(key.Expr, sorted.scope)
		case aggregates(key.Expr):
			err = b.fail(key, ast.SyntaxError, "InvalidAggregation", "ORDER BY can only use aggregates that are also in its WITH or RETURN")
		default:
			_, err = b.expr(key.Expr, sorted.scope)
			for _, column := range subjects {
				err = cmp.Or(err, column.redirect(b.binder, key.Expr))
			}
			sorted.redefinitions.readParts(key.Expr)
		}
		if err != nil {
			return sorted, err
		}
		sorted.redefinitions.readRenamed(key.Expr)
		p.OrderBy = append(p.OrderBy, SortKey{Expr: key.Expr, Descending: key.Descending})
	}
	for _, column := range subjects { // WHERE reads the map
		sorted.add(column.out)
	}
	return sorted, nil
}

func nameOf(v *ast.Variable) string { return ast.Backtick(v.Name) }

// all returns all projected items.
func (p *Project) all() []Item { return append(append([]Item(nil), p.Items...), p.After...) }

// skipAndLimit binds SKIP and LIMIT, which are computed before the first row.
func (b projectionBinder) skipAndLimit(c *ast.Projection) error {
	b.query.Skips = b.query.Skips || c.Skip != nil
	for _, e := range []ast.Expr{c.Skip, c.Limit} {
		if e == nil {
			continue
		}
		g := b.grouping
		b.grouping = nil
		t, err := b.expr(e, &scope{}) // an empty scope: only variables that e itself declares are defined
		b.grouping = g
		if undefined := (*ast.Error)(nil); containsSearch(e) || errors.As(err, &undefined) && undefined.Detail == "UndefinedVariable" {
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
