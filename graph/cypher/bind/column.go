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
	if text := item.Source.Text(c.text); c.of.Star || c.uses[name] > 1 || c.projectionTexts[text] {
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

// sortedBySubject returns the names that ORDER BY takes for the subject of a map projection and not for the map, because it
// reads what the map lacks: `RETURN m{.title} ORDER BY m.year`.
func sortedBySubject(c *ast.Projection) map[string]bool {
	if len(c.OrderBy) == 0 || !slices.ContainsFunc(c.Items, func(item *ast.ReturnItem) bool { return projected(item) != nil }) {
		return nil
	}
	keys, names := projectedKeys(c.Items), map[string]bool{}
	see := func(n ast.Node) bool {
		switch x := n.(type) {
		case *ast.Property:
			v, ok := x.Target.(*ast.Variable)
			return !ok || !keys[v.Name][x.Key.Text] && !keys[v.Name][""]
		case *ast.NodePattern:
			n = x.Variable
		}
		if v, _ := n.(*ast.Variable); v != nil && keys[v.Name] != nil {
			names[v.Name] = true
		}
		return true
	}
	for _, key := range c.OrderBy {
		ast.Walk(key.Expr, see)
	}
	return names
}

// projectedKeys returns the keys of the map projections without an alias, by their subjects. `.*` is the empty key.
func projectedKeys(items []*ast.ReturnItem) map[string]map[string]bool {
	keys := map[string]map[string]bool{}
	for _, item := range items {
		if m := projected(item); m != nil {
			keys[m.Subject.Name] = map[string]bool{}
			for _, entry := range m.Items {
				keys[m.Subject.Name][entry.Key.Text] = true
			}
		}
	}
	return keys
}
