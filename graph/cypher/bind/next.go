package bind

import (
	"slices"
	"strconv"

	"github.com/hivellm/nexus/graph/cypher/ast"
)

// The names of variables that NEXT adds. No query without backticks can mention them.
const tableName, rowName = " table", " row"

// clauseAt binds clause i of a part, which may be NEXT or a query in braces beside it.
func (b *binder) clauseAt(part *Part, clauses []ast.Clause, i int, s *scope, at place) (Clause, *scope, error) {
	switch c := clauses[i].(type) {
	case *ast.Next:
		return b.next(part, clauses[:i], c, s)
	case *ast.CallSubquery:
		if c.Braced {
			return b.segment(part, c, s, i == 0, at)
		}
	}
	return b.clause(clauses[i], s)
}

// next makes the clauses before NEXT pass their columns on. If they have none, one empty row follows.
func (b *binder) next(part *Part, before []ast.Clause, c *ast.Next, s *scope) (Clause, *scope, error) {
	if len(before) == 0 { // only an importing WITH
		return nil, s, nil
	}
	switch last := before[len(before)-1].(type) {
	case *ast.Return:
		if i := slices.IndexFunc(last.Items, func(item *ast.ReturnItem) bool { return item.Named() == nil }); i >= 0 {
			return nil, nil, b.fail(last.Items[i], ast.SyntaxError, "NoExpressionAlias", "an expression before NEXT needs an alias: add AS")
		}
		p := part.Clauses[len(part.Clauses)-1].(*Project)
		p.Returns = false
		b.projections().keepSlots(p)
		return nil, s, nil
	case *ast.CallSubquery:
		if last.Braced && len(s.symbols) > 0 {
			return nil, s, nil
		}
	}
	count, _, err := b.projections().with(withItems(c.Span, aliased(c.Span, &ast.CountStar{Span: c.Span}, rowName)), s)
	if err != nil {
		return nil, nil, err
	}
	part.Clauses = append(part.Clauses, count)
	return nil, b.scopeOf(nil), nil
}

// isIncoming reports whether a name is a column that a conditional query has imported after NEXT.
func (s *scope) isIncoming(name string) bool {
	for ; s != nil; s = s.parent {
		if slices.ContainsFunc(s.symbols, func(symbol *Symbol) bool { return symbol.Name == name }) {
			return s.incoming
		}
	}
	return false
}

// passedColumns are a conditional query's incoming columns that its last projection without * keeps. RETURN * returns them.
type passedColumns struct{ incoming, names []string }

func (c *passedColumns) has(name string) bool { return c != nil && slices.Contains(c.names, name) }

// narrow follows a projection without *.
func (c *passedColumns) narrow(p *Project) {
	if c != nil {
		c.names = slices.DeleteFunc(slices.Clone(c.incoming), func(name string) bool {
			return !slices.ContainsFunc(p.Out, func(out *Symbol) bool { return out.Name == name })
		})
	}
}

// scopeOf returns the scope after NEXT: its columns, and what a subquery has imported.
func (b *binder) scopeOf(columns []*Symbol) *scope {
	return &scope{symbols: slices.Clip(columns), parent: b.enclosing.scope, imported: b.enclosing.scope}
}

// segment binds a union or a conditional query beside NEXT. Each part of a union gets all incoming rows at once, so that it can
// aggregate or sort them. A conditional query runs for each row, and imports its columns as CALL (*) does.
func (b *binder) segment(part *Part, c *ast.CallSubquery, s *scope, first bool, at place) (Clause, *scope, error) {
	if at != placeExpression {
		at = placeScoped
	}
	query, inner := *c.Query, s
	if incoming := s.symbols; !first && len(incoming) > 0 && query.When != nil {
		inner = b.scopeOf(incoming)
		inner.incoming = true
		for _, symbol := range incoming {
			inner.passes = append(inner.passes, symbol.Name)
		}
	} else if !first && len(incoming) > 0 {
		var prefix func() []ast.Clause
		var err error
		if inner, prefix, err = b.byTable(part, c.Span, incoming, s); err != nil {
			return nil, nil, err
		}
		s = inner
		query.Parts = slices.Clone(query.Parts)
		for i, single := range query.Parts {
			query.Parts[i] = &ast.SingleQuery{Span: single.Span, Clauses: append(prefix(), single.Clauses...)}
		}
	}
	u, err := b.union(&query, inner, at)
	if err != nil {
		return nil, nil, err
	}
	u.When = c.Query.When
	for _, out := range u.Out {
		out.source = nil
	}
	sub := &CallSubquery{Query: u, Returns: len(u.Out) > 0 || at == placeExpression, Writes: u.writes(), Live: slices.Concat(s.all(), u.Out), Yields: u.Out}
	return sub, b.scopeOf(u.Out), nil
}

// byTable collects the incoming rows in a list, which each part unwinds.
func (b *binder) byTable(part *Part, span ast.Span, incoming []*Symbol, s *scope) (*scope, func() []ast.Clause, error) {
	variable := func(name string) *ast.Variable { return &ast.Variable{Span: span, Name: name} }
	row := &ast.ListLiteral{Span: span}
	for _, symbol := range incoming {
		row.Items = append(row.Items, variable(symbol.Name))
	}
	collect := &ast.FunctionCall{Span: span, Name: ast.Name{Span: span, Text: "collect"}, Args: []ast.Expr{row}}
	table := tableName + strconv.Itoa(b.query.Width) // unions may be nested
	collected, after, err := b.projections().with(withItems(span, aliased(span, collect, table)), s)
	if err != nil {
		return nil, nil, err
	}
	part.Clauses = append(part.Clauses, collected)
	return b.scopeOf(after.symbols), func() []ast.Clause {
		return []ast.Clause{
			&ast.Unwind{Span: span, List: variable(table), Variable: variable(rowName)},
			restoring(span, incoming, func(i int) ast.Expr {
				return &ast.Index{Span: span, Target: variable(rowName), Index: &ast.IntegerLiteral{Span: span, Value: int64(i)}}
			}),
		}
	}, nil
}

// restoring returns a WITH that declares the incoming columns again.
func restoring(span ast.Span, incoming []*Symbol, from func(i int) ast.Expr) *ast.With {
	with := withItems(span)
	for i, symbol := range incoming {
		with.Items = append(with.Items, aliased(span, from(i), symbol.Name))
	}
	return with
}

func withItems(span ast.Span, items ...*ast.ReturnItem) *ast.With {
	return &ast.With{Span: span, Projection: ast.Projection{Items: items}}
}

func aliased(span ast.Span, e ast.Expr, name string) *ast.ReturnItem {
	return &ast.ReturnItem{Span: span, Source: span, Expr: e, Alias: &ast.Variable{Span: span, Name: name}}
}
