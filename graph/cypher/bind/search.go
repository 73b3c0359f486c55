package bind

import (
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/fn"
)

// Search is SEARCH in a MATCH: the call that finds the candidates for one variable of the pattern, before the rest of it.
type Search struct {
	Call *Call
	// Same compares the candidate with a variable that had a value before; nil if the search gives it its value.
	Same ast.Expr
	// New are the symbols that get their values here.
	New []*Symbol
}

// searchProcedures are the procedures behind SEARCH, by the kind of index and the entity.
var searchProcedures = map[ast.IndexKind][2]string{
	ast.IndexVector:   {ast.EntityNode: "db.index.vector.queryNodes", ast.EntityRelationship: "db.index.vector.queryRelationships"},
	ast.IndexFulltext: {ast.EntityNode: "db.index.fulltext.queryNodes", ast.EntityRelationship: "db.index.fulltext.queryRelationships"},
}

// search binds SEARCH. The variable then has its value before the pattern is matched.
func (b *binder) search(c *ast.Match, s *scope) (*Search, error) {
	if c.Search == nil {
		return nil, nil
	}
	x := c.Search
	entity, found := searched(c.Paths, x.Variable.Name)
	if !found {
		return nil, b.fail(x.Variable, ast.SyntaxError, "UndefinedVariable", "variable `%s` is not a node or relationship of the pattern before SEARCH", x.Variable.Name)
	}
	name := searchProcedures[x.Kind][entity]
	procedure, ok := b.procedures[name]
	if !ok {
		return nil, b.unsupported(x, "SEARCH", "")
	}
	if err := b.exprs(s, x.Index, x.For, x.Limit); err != nil {
		return nil, err
	}
	args := []ast.Expr{x.Index, x.Limit, x.For}
	if x.Kind == ast.IndexFulltext {
		limit := &ast.MapLiteral{Span: x.Span, Entries: []ast.MapEntry{{Key: ast.Name{Text: "limit"}, Value: x.Limit}}}
		args = []ast.Expr{x.Index, x.For, limit}
	}
	types := kinds(fn.Node)
	if entity == ast.EntityRelationship {
		types = kinds(fn.Relationship)
	}
	out := &Search{}
	before := s.lookup(x.Variable.Name)
	candidate := b.symbol(x.Variable.Name, types)
	inner := s.inner()
	inner.add(candidate)
	if before == nil {
		s.add(candidate)
		out.New = append(out.New, candidate)
	} else {
		known := &ast.Variable{Span: x.Variable.Span, Name: x.Variable.Name}
		sought := &ast.Variable{Span: x.Variable.Span, Name: x.Variable.Name}
		b.query.Refs[known], b.query.Refs[sought] = before, candidate
		out.Same = &ast.Binary{Span: x.Variable.Span, Operator: ast.OpEqual, Left: known, Right: sought}
	}
	if err := b.predicate(x.Where, inner); err != nil {
		return nil, err
	}
	out.Call = &Call{Arguments: Arguments{Name: name, Exprs: args, At: x}, Ranked: procedure.Ranked, search: true, Where: x.Where, Fields: []int{0}, Out: []*Symbol{candidate}}
	if x.Score != nil {
		if s.lookup(x.Score.Name) != nil {
			return nil, b.alreadyBound(x.Score)
		}
		score := b.declare(s, x.Score, kinds(fn.Float))
		out.New = append(out.New, score)
		out.Call.Fields = append(out.Call.Fields, 1)
		out.Call.Out = append(out.Call.Out, score)
	}
	return out, nil
}

// searched returns what a variable stands for in a pattern.
func searched(paths []*ast.PathPattern, name string) (ast.Entity, bool) {
	for _, path := range paths {
		for _, n := range path.Nodes {
			if n.Variable != nil && n.Variable.Name == name {
				return ast.EntityNode, true
			}
		}
		for _, r := range path.Relationships {
			if r.Variable != nil && r.Variable.Name == name && r.Length == nil {
				return ast.EntityRelationship, true
			}
		}
	}
	return 0, false
}
