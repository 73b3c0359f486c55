package bind

import (
	"slices"
	"strings"

	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/cypher/library"
)

// projected returns the map projection that names an item after its subject, or nil.
func projected(item *ast.ReturnItem) *ast.MapProjection {
	if m, ok := item.Expr.(*ast.MapProjection); ok && item.Alias == nil {
		return m
	}
	return nil
}

// columnNames names the items of a projection.
type columnNames struct {
	*binder
	of      *ast.Projection
	returns bool
	// uses counts the items by their usual name; nil until a map projection needs it.
	uses map[string]int
}

// name returns the name of an item. In RETURN, a map projection is named by its text if another column has its subject's name,
// or if the query uses that text as a variable.
func (c *columnNames) name(item *ast.ReturnItem) string {
	name := item.Column(c.text)
	if !c.returns || projected(item) == nil {
		return name
	}
	if c.uses == nil {
		c.uses = map[string]int{}
		for _, other := range c.of.Items {
			c.uses[other.Column(c.text)]++
		}
	}
	if text := item.Source.Text(c.text); c.uses[name] > 1 || c.projectionTexts[text] {
		return text
	}
	return name
}

// renameProjections names the map projections that a subquery returns by their text, if the outer query has their subjects.
func (b projectionBinder) renameProjections(part *ast.SingleQuery, columns []*Symbol, outer *scope) {
	last, ok := part.Clauses[len(part.Clauses)-1].(*ast.Return)
	if !ok || len(last.Items) != len(columns) {
		return
	}
	for i, item := range last.Items {
		if projected(item) != nil && outer.lookup(columns[i].Name) != nil {
			columns[i].Name = item.Source.Text(b.text)
		}
	}
}

// noteProjectionText notes a variable that may be the text of a map projection.
func (b projectionBinder) noteProjectionText(v *ast.Variable) {
	if !strings.HasSuffix(v.Name, "}") {
		return
	}
	if b.projectionTexts == nil {
		b.projectionTexts = map[string]bool{}
	}
	b.projectionTexts[v.Name] = true
}

// projectedColumn is a map projection whose column has the name of its subject. In ORDER BY the name means the map, as
// in Neo4j, except where it reads what the map cannot have: `RETURN m{.title} ORDER BY m.year, id(m)`.
type projectedColumn struct {
	of           *ast.MapProjection
	subject, out *Symbol
}

// sortedBySubject returns the columns whose subjects the sort keys may need. out has the symbols of the items.
func (b projectionBinder) sortedBySubject(c *ast.Projection, out []*Symbol) (columns []projectedColumn) {
	for i, item := range c.Items {
		m, ok := item.Expr.(*ast.MapProjection)
		if !ok || out[i].Name != m.Subject.Name {
			continue
		}
		column := projectedColumn{m, b.query.Refs[m.Subject], out[i]}
		needed := false
		for _, key := range c.OrderBy {
			column.walkUses(key.Expr, func(v *ast.Variable, _ ast.Node, reads reading) {
				needed = needed || reads != readsMap && v.Name == m.Subject.Name
			})
		}
		if needed {
			columns = append(columns, column)
		}
	}
	return columns
}

// reading is what the name of a projectedColumn means in one place of a sort key.
type reading uint8

const (
	readsSubject reading = iota
	readsMap
	// readsEither is for a computed key: the map if it has that key, and else the subject.
	readsEither
	// readsUnknown is for any other use that may read entries, if each has entries that the other may lack.
	readsUnknown
)

// redirect makes those variables of a sort key that were bound to the subject, but read the map, refer to the column.
func (c projectedColumn) redirect(b *binder, key ast.Expr) (err error) {
	c.walkUses(key, func(v *ast.Variable, parent ast.Node, reads reading) {
		if b.query.Refs[v] != c.subject {
			return
		}
		switch reads {
		case readsMap:
			b.query.Refs[v] = c.out
		case readsEither:
			if b.query.Overlaid == nil {
				b.query.Overlaid = map[*ast.Index]bool{}
			}
			lookup := parent.(*ast.Index)
			b.query.Overlaid[lookup] = true
			b.query.repeat(lookup, c.out)
		case readsUnknown:
			err = b.fail(v, ast.SyntaxError, "AmbiguousSortKey", "%s can mean the map projection or its subject here: give the projection another name with AS", ast.QuoteVariable(v.Name))
		}
	})
	return err
}

// walkUses visits the variables of a sort key, and says what each reads if it has the column's name.
func (c projectedColumn) walkUses(key ast.Expr, visit func(v *ast.Variable, parent ast.Node, reads reading)) {
	var walk func(n, parent ast.Node)
	walk = func(n, parent ast.Node) {
		if v, ok := n.(*ast.Variable); ok {
			visit(v, parent, c.readingOf(v, parent))
			return
		}
		if v := ast.PatternVariable(n); v != nil {
			visit(v, n, readsSubject)
		}
		ast.Children(n, func(child ast.Node) { walk(child, n) })
	}
	walk(key, nil)
}

// readingOf decides by the node that a variable is a part of, which is nil for a whole sort key.
func (c projectedColumn) readingOf(v *ast.Variable, parent ast.Node) reading {
	switch x := parent.(type) {
	case nil:
		return readsMap
	case *ast.Property:
		return c.readingOfKey(x.Key.Text)
	case *ast.Index:
		if name, written := x.Index.(*ast.StringLiteral); written {
			return c.readingOfKey(name.Value)
		}
		if x.Target == ast.Expr(v) {
			return c.readingOfWhole(readsEither)
		}
	case *ast.FunctionCall:
		f, known := library.Lookup(x.FullName())
		if known && len(f.Params) > 0 && f.Params[min(max(slices.Index(x.Args, ast.Expr(v)), 0), len(f.Params)-1)].Types&fn.Map == 0 {
			return readsSubject
		}
	case *ast.ListLiteral, *ast.MapLiteral, *ast.MapProjection, *ast.Case, *ast.ListComprehension, *ast.Reduce: // these pass it on
	default: // a pattern, a test or a comparison reads no entries
		return readsSubject
	}
	return c.readingOfWhole(readsUnknown)
}

func (c projectedColumn) readingOfKey(key string) reading {
	if c.has(key) {
		return readsMap
	}
	return readsSubject
}

// readingOfWhole chooses the one of map and subject that has all entries of the other.
func (c projectedColumn) readingOfWhole(otherwise reading) reading {
	computed := func(item ast.MapProjectionItem) bool {
		p, ok := item.Value.(*ast.Property)
		if !ok {
			return true
		}
		of, ok := p.Target.(*ast.Variable)
		return !ok || of.Name != c.of.Subject.Name || p.Key.Text != item.Key.Text
	}
	switch {
	case slices.ContainsFunc(c.of.Items, func(item ast.MapProjectionItem) bool { return item.All }):
		return readsMap
	case slices.ContainsFunc(c.of.Items, computed):
		return otherwise
	}
	return readsSubject
}

func (c projectedColumn) has(key string) bool {
	return slices.ContainsFunc(c.of.Items, func(item ast.MapProjectionItem) bool { return item.All || item.Key.Text == key })
}
