package bind

import (
	"slices"

	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/internal/dialect"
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

var aggregateWithoutRow = Warning{
	"AGGREGATE_WITHOUT_ROW", "An aggregate in a subquery expression may give no row",
	"As in Neo4j 5.26, its WITH gives no row if nothing has matched, and not a count of 0. Begin the query with CYPHER 25 to get that row",
}

// checkUnion warns of a union of which only some types are NOT NULL, or refuses it.
func (b *binder) checkUnion(x *ast.TypeTest) error {
	switch {
	case !slices.ContainsFunc(x.Types, func(t ast.ValueType) bool { return t.NotNull != x.Types[0].NotNull }):
	case b.query.Dialect.Has(dialect.StaticTypes):
		return b.fail(x, ast.SyntaxError, "InvalidArgumentType", "write NOT NULL after all types of a union or after none")
	default:
		b.query.Warnings.Add(Warning{
			"MIXED_NULLABILITY", "Only some types of a union are NOT NULL",
			"The union includes null. Neo4j refuses this: write NOT NULL after all of its types or after none",
		})
	}
	return nil
}

// checkShadows warns of the names of the outer query to which a projection in a subquery gives other values, or refuses them.
func (b *binder) checkShadows(p *Project, at ast.Node, outer *scope) error {
	for _, item := range p.all() {
		name := item.Out.Name
		if v, ok := item.Expr.(*ast.Variable); ok && v.Name == name || name == "" || outer.lookup(name) == nil || outer.isIncoming(name) {
			continue
		}
		if b.query.Dialect.Has(dialect.Shadowing) && !b.inProcedure {
			return b.fail(at, ast.SyntaxError, "VariableAlreadyBound", "variable `%s` is already declared outside the subquery: choose another name", name)
		}
		b.query.Warnings.Add(Warning{
			"SHADOWED_VARIABLE", "A subquery declares a name of the outer query again",
			"From there on `" + name + "` has another value in the subquery. Neo4j refuses this: choose another name",
		})
	}
	return nil
}

// checkRepetitions refuses an index or constraint that repeats a name, if the dialect does.
func (b *binder) checkRepetitions(t *ast.Target) error {
	if !b.query.Dialect.Has(dialect.RepeatedNames) {
		return nil
	}
	for i, names := range [][]ast.Name{t.Labels, t.Properties} {
		seen := map[string]bool{}
		for _, name := range names {
			if seen[name.Text] {
				err := b.fail(&name, ast.SemanticError, "InvalidArgumentValue", "an index or constraint cannot have `%s` twice", name.Text)
				return ast.WithCondition(err, ast.NewCondition([]string{ast.ConditionRepeatedLabel, ast.ConditionRepeatedKey}[i]))
			}
			seen[name.Text] = true
		}
	}
	return nil
}
