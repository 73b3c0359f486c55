package bind

import (
	"slices"
	"strings"

	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/fn"
)

func sortedByName(symbols []*Symbol) []*Symbol {
	sorted := slices.Clone(symbols)
	slices.SortStableFunc(sorted, func(a, b *Symbol) int { return strings.Compare(a.Name, b.Name) })
	return sorted
}

func (b *binder) unwind(c *ast.Unwind, s *scope) (Clause, error) {
	t, err := b.expr(c.List, s)
	if err != nil {
		return nil, err
	}
	if s.lookup(c.Variable.Name) != nil {
		return nil, b.alreadyBound(c.Variable)
	}
	element := t.element()
	if t.Kinds != fn.List && !t.can(fn.List) {
		element = t
	}
	out := b.declare(s, c.Variable, element)
	out.plain = !b.query.mayHoldEntity(c.List)
	return &Unwind{List: c.List, Out: out}, nil
}
