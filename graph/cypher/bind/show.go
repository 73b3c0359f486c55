package bind

import (
	"slices"
	"strings"

	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/cypher/show"
)

func (b *binder) show(c *ast.Show, s *scope) (Clause, *scope, error) {
	listing, ok := show.Lookup(c.Listing, b.query.Cypher25)
	if !ok {
		return nil, nil, b.unsupported(c, "SHOW "+c.Listing, "")
	}
	b.query.noteCall("SHOW " + c.Listing)
	b.query.ReadsSchema = b.query.ReadsSchema || listing.Schema
	b.showsGraph = b.showsGraph || listing.Graph
	b.query.Volatile = true
	b.showsServer = b.showsServer || !listing.Schema
	b.shows = true
	if strings.HasSuffix(c.Listing, "TRANSACTIONS") {
		b.listsTransactions = c
	}
	bound, rows := &Show{Listing: listing, Names: c.Names}, s.inner()
	if c.Names != nil {
		t, err := b.expr(c.Names, s)
		if err != nil {
			return nil, nil, err
		}
		if err := b.requireType(c.Names, t, fn.Text|fn.List, "the name after SHOW "+c.Listing); err != nil {
			return nil, nil, err
		}
	}
	for _, name := range listing.Columns {
		bound.Out = append(bound.Out, b.symbol(name, AnyType))
		rows.add(bound.Out[len(bound.Out)-1])
	}
	columns := c.Projection
	if err := b.shownColumns(c, listing, &columns); err != nil {
		return nil, nil, err
	}
	yield, sorted, err := b.projections().projection(&columns, rows, false, c)
	if err != nil {
		return nil, nil, err
	}
	for _, earlier := range s.all() {
		if sorted.own(earlier.Name) != nil {
			return nil, nil, b.alreadyBound(&ast.Variable{Span: c.Span, Name: earlier.Name})
		}
		sorted.add(earlier)
	}
	yield.Out = slices.Concat(s.all(), yield.Out)
	bound.Yield = yield
	return bound, &scope{symbols: yield.Out, imported: s.imported}, b.projections().withWhere(yield, c.Where, sorted)
}

// checkShows checks a whole query with SHOW. One that also reads or writes data needs the permission for that, and ReadsSchema is
// false: its listings check the permission for the schema when they run.
func (b *binder) checkShows(root ast.Node) error {
	if b.listsTransactions != nil && b.query.Writes {
		return b.unsupported(b.listsTransactions, "SHOW TRANSACTIONS or TERMINATE in a query that writes", "use a query of its own")
	}
	ast.Walk(root, func(n ast.Node) bool {
		switch n.(type) {
		case *ast.Call, *ast.LoadCSV:
			b.query.ReadsSchema = false
		}
		return b.query.ReadsSchema
	})
	b.query.ReadsSchema = b.query.ReadsSchema && !b.query.ReadsGraph && !b.query.Writes && !b.showsServer
	b.query.ReadsGraph = b.query.ReadsGraph || b.showsGraph
	return nil
}

// shownColumns checks the columns after YIELD, and adds them if they are not named: those of `*`, or the usual ones.
func (b *binder) shownColumns(c *ast.Show, listing *show.Listing, columns *ast.Projection) error {
	for _, item := range columns.Items {
		if name := item.Expr.(*ast.Variable).Name; !slices.Contains(listing.Columns, name) {
			return b.fail(item, ast.SyntaxError, "UndefinedVariable", "SHOW %s has no column `%s`", listing.Name, name)
		}
	}
	add := func(i int) {
		column := &ast.Variable{Span: c.Span, Name: listing.Columns[i]}
		columns.Items = append(columns.Items, &ast.ReturnItem{Span: c.Span, Expr: column, Source: c.Span})
	}
	switch {
	case columns.Star:
		columns.Star = false
		for _, i := range listing.Starred {
			add(i)
		}
	case c.AsNeo4j:
		for _, i := range listing.BriefInNeo4j {
			add(i)
		}
	case !c.HasYield:
		b.query.FewerColumns = listing.BriefInNeo4j != nil
		for _, i := range listing.Brief {
			add(i)
		}
	}
	return nil
}
