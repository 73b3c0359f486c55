package bind

import (
	"slices"
	"strings"

	"github.com/hivellm/nexus/graph/cypher/ast"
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
func (b *binder) renameProjections(part *ast.SingleQuery, columns []*Symbol, outer *scope) {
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
func (b *binder) noteProjectionText(v *ast.Variable) {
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
func (b *binder) sortedBySubject(c *ast.Projection, out []*Symbol) (columns []projectedColumn) {
	for i, item := range c.Items {
		m, ok := item.Expr.(*ast.MapProjection)
		if !ok || out[i].Name != m.Subject.Name {
			continue
		}
		column, needed := projectedColumn{m, b.query.Refs[m.Subject], out[i]}, false
		for _, key := range c.OrderBy {
			column.walkUses(key.Expr, func(v *ast.Variable, readsMap bool) { needed = needed || !readsMap && v.Name == m.Subject.Name })
		}
		if needed {
			columns = append(columns, column)
		}
	}
	return columns
}

// redirect makes those variables of a sort key that were bound to the subject, but read the map, refer to the column.
func (c projectedColumn) redirect(key ast.Expr, refs map[*ast.Variable]*Symbol) {
	c.walkUses(key, func(v *ast.Variable, readsMap bool) {
		if readsMap && refs[v] == c.subject {
			refs[v] = c.out
		}
	})
}

// walkUses visits the variables of a sort key, and says whether the map could stand in the place of each.
func (c projectedColumn) walkUses(key ast.Expr, visit func(v *ast.Variable, readsMap bool)) {
	mapAt := key // a target is visited right after its parent
	ast.Walk(key, func(n ast.Node) bool {
		switch x := n.(type) {
		case *ast.Property:
			if c.has(x.Key.Text) {
				mapAt = x.Target
			}
		case *ast.Index:
			if name, known := x.Index.(*ast.StringLiteral); !known || c.has(name.Value) {
				mapAt = x.Target
			}
		case *ast.Variable:
			visit(x, mapAt == ast.Expr(x))
		default:
			if v := ast.PatternVariable(n); v != nil {
				visit(v, false)
			}
		}
		return true
	})
}

func (c projectedColumn) has(key string) bool {
	return slices.ContainsFunc(c.of.Items, func(item ast.MapProjectionItem) bool { return item.All || item.Key.Text == key })
}
