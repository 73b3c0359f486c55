package parse

import "github.com/hivellm/nexus/graph/cypher/ast"

// The schema commands of Neo4j 3 and 4, with which many import scripts begin. They give the same trees as today's forms.

// oldIndex reads `ON :Label(a, b)` after CREATE INDEX.
func (p schemaParser) oldIndex(start int) ast.Statement {
	p.step()
	s := &ast.CreateIndex{Target: ast.Target{Variable: &ast.Variable{Span: p.spanOf(p.step()), Name: "n"}}}
	s.Target.Labels = []ast.Name{p.name("a label")}
	p.expect('(')
	for more := true; more; more = p.accept(',') {
		s.Target.Properties = append(s.Target.Properties, p.name("a property key"))
	}
	p.expect(')')
	s.Span = p.span(start)
	return s
}

// constraintPattern reads `FOR pattern REQUIRE`, or `ON pattern ASSERT`.
func (p schemaParser) constraintPattern(t *ast.Target) {
	if !p.acceptKeyword(keywordOn) {
		p.expectKeyword(keywordFor)
	}
	p.schemaTarget(t, ast.IndexRange)
	if !p.acceptWord("ASSERT") {
		p.expectKeyword(keywordRequire)
	}
}

// oldExistence reads `exists(n.a)` after ASSERT, if it comes next.
func (p schemaParser) oldExistence(s *ast.CreateConstraint) bool {
	if !p.isKeyword(keywordExists) || p.peekAt(1).kind != '(' {
		return false
	}
	p.step()
	p.schemaProperties(&s.Target)
	s.Kind = ast.ConstraintNotNull
	return true
}
