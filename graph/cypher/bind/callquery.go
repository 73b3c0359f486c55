package bind

import (
	"fmt"
	"slices"

	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/cypher/parse"
)

// callQuery puts the query of a procedure in the place of its call, with the arguments as variables.
func (b procedureBinder) callQuery(c *ast.Call, p *fn.Procedure, args Arguments, s *scope) (Clause, error) {
	root, err := parse.ParsePart(p.Query, c.Span)
	if err != nil {
		return nil, fmt.Errorf("the procedure %s: %w", p.Name, err)
	}
	b.query.InlinedBytes += len(p.Query)
	outside := b.inProcedure
	b.inProcedure = true
	b.gather(root)
	given := &Given{Arguments: args}
	inner := &scope{}
	for _, param := range p.Params {
		symbol := b.symbol(param.Name, kinds(param.Types))
		given.Out = append(given.Out, symbol)
		inner.add(symbol)
	}
	sub := &CallSubquery{Given: given, Where: c.Where}
	if sub.Query, err = b.union(root, inner, placeScoped); err != nil {
		return nil, err
	}
	b.inProcedure = outside
	if columns := sub.Query.Parts[0].Columns; !slices.Equal(columns, p.Columns) {
		return nil, fmt.Errorf("the procedure %s returns %v instead of %v", p.Name, columns, p.Columns)
	}
	sub.Returns, sub.Writes = len(sub.Query.Out) > 0, sub.Query.writes()
	_, sub.Yields, err = b.yield(c, p, s, func(column int, name string) *Symbol {
		return b.alias(name, sub.Query.Out[column], nil)
	})
	if err != nil {
		return nil, err
	}
	sub.Live = s.all()
	return sub, b.predicate(c.Where, s)
}
