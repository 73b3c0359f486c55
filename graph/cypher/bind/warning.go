package bind

import (
	"slices"

	"github.com/hivellm/nexus/graph/cypher/ast"
)

// Warning tells the user about a query that is answered, but perhaps not as it was meant.
type Warning struct{ Code, Title, Description string }

// Warnings is a list without repetitions.
type Warnings []Warning

// maxWarnings bounds a list; further ones are dropped.
const maxWarnings = 32

// Add adds a warning.
func (l *Warnings) Add(w Warning) {
	if len(*l) < maxWarnings && !slices.Contains(*l, w) {
		*l = append(*l, w)
	}
}

// checkUnion warns of a union of which only some types are NOT NULL.
func (b *binder) checkUnion(x *ast.TypeTest) {
	if slices.ContainsFunc(x.Types, func(t ast.ValueType) bool { return t.NotNull != x.Types[0].NotNull }) {
		b.query.Warnings.Add(Warning{
			"MIXED_NULLABILITY", "Only some types of a union are NOT NULL",
			"The union includes null. Neo4j refuses this: write NOT NULL after all of its types or after none",
		})
	}
}

// checkShadows warns of the names of the outer query to which a projection in a subquery gives other values.
func (b *binder) checkShadows(p *Project, outer *scope) {
	for _, item := range p.all() {
		name := item.Out.Name
		if v, ok := item.Expr.(*ast.Variable); ok && v.Name == name || name == "" || outer.lookup(name) == nil || outer.isIncoming(name) {
			continue
		}
		b.query.Warnings.Add(Warning{
			"SHADOWED_VARIABLE", "A subquery declares a name of the outer query again",
			"From there on `" + name + "` has another value in the subquery. Neo4j refuses this: choose another name",
		})
	}
}
