package parse

import (
	"strings"

	"github.com/hivellm/nexus/graph/cypher/ast"
)

// schemaParser reads the commands that create and drop indexes, constraints and databases.
type schemaParser struct{ *parser }

// schemaStatement reads a schema command, or returns nil if the query is not one.
func (p schemaParser) schemaStatement() ast.Statement {
	start := p.start()
	next := p.peekAt(1)
	switch p.peek().keyword {
	case keywordCreate:
		return p.createSchema(start, next)
	case keywordDrop:
		return p.dropSchema(start, next)
	}
	if next.keyword == keywordDatabase && p.isText("ALTER") {
		p.at += 2
		return p.alterDatabase(start)
	}
	return nil
}

// indexKinds holds the words that can come before INDEX.
var indexKinds = map[keyword]ast.IndexKind{
	keywordRange: ast.IndexRange, keywordVector: ast.IndexVector, keywordFullText: ast.IndexFulltext,
	keywordText: ast.IndexText, keywordPoint: ast.IndexPoint, keywordLookup: ast.IndexLookup,
}

func (p schemaParser) createSchema(start int, next token) ast.Statement {
	after := p.peekAt(2)
	kind, named := indexKinds[next.keyword]
	switch {
	case next.kind == kindName && after.kind == '=':
		return nil
	case next.keyword == keywordIndex:
		p.at += 2
		return p.createIndex(start, ast.IndexRange)
	case named && after.keyword == keywordIndex:
		p.at += 3
		return p.createIndex(start, kind)
	case next.keyword == keywordConstraint:
		p.at += 2
		return p.createConstraint(start)
	case next.keyword == keywordDatabase:
		p.at += 2
		return p.createDatabase(start, false)
	case next.keyword == keywordOr && after.keyword == keywordReplace && p.peekAt(3).keyword == keywordDatabase:
		p.at += 4
		return p.createDatabase(start, true)
	}
	return nil
}

func (p schemaParser) createIndex(start int, kind ast.IndexKind) ast.Statement {
	if kind == ast.IndexRange && p.isKeyword(keywordOn) && p.peekAt(1).kind == ':' {
		return p.oldIndex(start)
	}
	s := &ast.CreateIndex{Name: p.newSchemaName(keywordFor), IfNotExists: p.ifNotExists(), Kind: kind}
	p.expectKeyword(keywordFor)
	p.schemaTarget(&s.Target, kind)
	p.expectKeyword(keywordOn)
	switch kind {
	case ast.IndexVector:
		p.vectorProperties(&s.Target)
	case ast.IndexFulltext:
		p.expectWord("EACH")
		p.listedProperties(&s.Target)
	case ast.IndexLookup:
		p.lookedUp(&s.Target)
	default:
		p.schemaProperties(&s.Target)
		if kind != ast.IndexRange && len(s.Target.Properties) > 1 {
			p.failAt(s.Target.Properties[1].Start, detailSyntax, "a text or point index has a single property", "create one for each")
		}
	}
	s.Options = p.indexOptions()
	s.Span = p.span(start)
	return s
}

// lookedUp reads `EACH labels(n)` or `EACH type(r)`.
func (p schemaParser) lookedUp(t *ast.Target) {
	p.acceptWord("EACH")
	p.expectWord([...]string{ast.EntityNode: "labels", ast.EntityRelationship: "type"}[t.Entity])
	p.expect('(')
	p.schemaVariable(t)
	p.expect(')')
}

func (p schemaParser) createConstraint(start int) ast.Statement {
	s := &ast.CreateConstraint{}
	if !p.isKeyword(keywordOn) || p.peekAt(1).kind != '(' {
		s.Name, s.IfNotExists = p.newSchemaName(keywordFor), p.ifNotExists()
	}
	p.constraintPattern(&s.Target)
	if !p.oldExistence(s) {
		p.requirement(s)
	}
	s.Options = p.indexOptions()
	s.Span = p.span(start)
	return s
}

// requirement reads what follows REQUIRE.
func (p schemaParser) requirement(s *ast.CreateConstraint) {
	p.schemaProperties(&s.Target)
	if !p.atDoubleColon() {
		p.expectKeyword(keywordIs)
	}
	s.Kind = p.constraintKind(s.Target.Entity)
	if s.Kind == ast.ConstraintTyped {
		s.Type = ast.TypesText(p.valueTypes(true))
	}
}

// constraintKind reads the part after IS.
func (p schemaParser) constraintKind(entity ast.Entity) ast.ConstraintKind {
	if p.atDoubleColon() {
		p.at += 2
		return ast.ConstraintTyped
	}
	if p.acceptWord("TYPED") {
		return ast.ConstraintTyped
	}
	if p.acceptKeyword(keywordNot) {
		p.expectKeyword(keywordNull)
		return ast.ConstraintNotNull
	}
	switch p.peek().keyword {
	case keywordNode:
		p.requireEntity(entity, ast.EntityNode)
	case keywordRelationship, keywordRel:
		p.requireEntity(entity, ast.EntityRelationship)
	}
	if p.acceptKeyword(keywordKey) {
		return ast.ConstraintKey
	}
	if !p.acceptKeyword(keywordUnique) {
		p.unexpected("UNIQUE, NOT NULL, NODE KEY or RELATIONSHIP KEY", keywordUnique, keywordNode, keywordRelationship)
	}
	return ast.ConstraintUnique
}

func (p schemaParser) requireEntity(have, want ast.Entity) {
	if have != want {
		p.fail(detailSyntax, p.describe(p.peek())+" does not match the pattern after FOR", "leave it out")
		return
	}
	p.step()
}

func (p schemaParser) dropSchema(start int, next token) ast.Statement {
	p.step()
	switch next.keyword {
	case keywordIndex:
		p.step()
		if p.isKeyword(keywordOn) && p.peekAt(1).kind == ':' {
			p.unsupported("DROP INDEX ON", "write DROP INDEX name; SHOW INDEXES lists the names")
		}
		s := &ast.DropIndex{Name: p.schemaName("an index name"), IfExists: p.ifExists()}
		s.Span = p.span(start)
		return s
	case keywordConstraint:
		p.step()
		s := &ast.DropConstraint{Name: p.schemaName("a constraint name"), IfExists: p.ifExists()}
		s.Span = p.span(start)
		return s
	}
	if next.keyword == keywordDatabase {
		p.step()
		return p.dropDatabase(start)
	}
	if !p.refuseSchema("DROP", 0) {
		p.unexpected("INDEX, CONSTRAINT or DATABASE", keywordIndex, keywordConstraint, keywordDatabase)
	}
	return &ast.DropIndex{Span: p.span(start)}
}

// schemaName reads the name of an index or constraint, or a parameter; what describes it in the error message.
func (p *parser) schemaName(what string) ast.SchemaName {
	if p.is(kindParameter) {
		parameter := p.parameter()
		return ast.SchemaName{Name: ast.Name{Span: parameter.Span}, Parameter: parameter}
	}
	return ast.SchemaName{Name: p.name(what)}
}

// newSchemaName reads the optional name of a new index or constraint; before is the keyword that follows it.
func (p schemaParser) newSchemaName(before keyword) *ast.SchemaName {
	t := p.peek()
	if t.keyword == before && p.peekAt(1).kind == '(' || p.isKeywords(keywordIf, keywordNot) {
		return nil
	}
	if !isName(t) && t.kind != kindParameter {
		return nil
	}
	name := p.schemaName("a name")
	return &name
}

func (p schemaParser) ifNotExists() bool {
	if !p.isKeywords(keywordIf, keywordNot) {
		return false
	}
	p.at += 2
	p.expectKeyword(keywordExists)
	return true
}

func (p schemaParser) ifExists() bool {
	if !p.acceptKeyword(keywordIf) {
		return false
	}
	p.expectKeyword(keywordExists)
	return true
}

// schemaTarget reads `(n:Label)` or `()-[r:TYPE]-()`, with as many labels or types as an index of the kind can have.
func (p schemaParser) schemaTarget(t *ast.Target, kind ast.IndexKind) {
	p.expect('(')
	if !p.accept(')') {
		t.Variable, t.Labels = p.schemaLabels("a label", kind)
		p.expect(')')
		return
	}
	t.Entity = ast.EntityRelationship
	p.acceptLeftArrow()
	p.expectDash()
	p.expect('[')
	t.Variable, t.Labels = p.schemaLabels("a relationship type", kind)
	p.expect(']')
	p.expectDash()
	p.acceptRightArrow()
	p.expect('(')
	p.expect(')')
}

func (p schemaParser) schemaLabels(what string, kind ast.IndexKind) (*ast.Variable, []ast.Name) {
	variable := p.variable()
	several := kind == ast.IndexVector || kind == ast.IndexFulltext
	if kind == ast.IndexLookup {
		return variable, nil
	}
	p.expect(':')
	labels := []ast.Name{p.name(what)}
	for several && p.accept('|') {
		labels = append(labels, p.name(what))
		p.checkKeys(len(labels), "labels or types in an index")
	}
	if p.is('|') || p.is(':') || p.is('&') {
		p.unsupported("a range index or constraint on several labels or types", "create one for each")
	}
	return variable, labels
}

// vectorProperties reads `n.a` or `(n.a)`, and the properties to filter by: `WITH [n.b, n.c]`.
func (p schemaParser) vectorProperties(t *ast.Target) {
	parentheses := p.accept('(')
	t.Properties = append(t.Properties, p.schemaProperty(t))
	if parentheses {
		p.expect(')')
	}
	if p.acceptKeyword(keywordWith) {
		p.listedProperties(t)
	}
}

// listedProperties reads `[n.a, n.b]`.
func (p schemaParser) listedProperties(t *ast.Target) {
	p.expect('[')
	t.Properties = append(t.Properties, p.schemaProperty(t))
	for p.accept(',') {
		t.Properties = append(t.Properties, p.schemaProperty(t))
	}
	p.expect(']')
}

// indexOptions reads `OPTIONS {…}` or `OPTIONS $options`, or returns nil.
func (p schemaParser) indexOptions() ast.Expr {
	if !p.acceptKeyword(keywordOptions) {
		return nil
	}
	return p.expr()
}

// schemaProperties reads `n.a` or `(n.a, n.b)`.
func (p schemaParser) schemaProperties(t *ast.Target) {
	if !p.accept('(') {
		p.refuseEach()
		t.Properties = append(t.Properties, p.schemaProperty(t))
		return
	}
	t.Properties = append(t.Properties, p.schemaProperty(t))
	for p.accept(',') {
		t.Properties = append(t.Properties, p.schemaProperty(t))
	}
	p.expect(')')
}

func (p schemaParser) refuseEach() {
	t := p.peek()
	if t.kind == kindName && strings.EqualFold(p.text[t.start:t.end], "EACH") && p.peekAt(1).kind == '[' {
		p.unsupported("ON EACH for a range index", "write CREATE FULLTEXT INDEX")
	}
}

func (p schemaParser) schemaVariable(t *ast.Target) {
	start := p.start()
	variable := p.variable()
	if variable.Name != t.Variable.Name && p.err == nil {
		p.failAt(start, detailUndefined, quoteText(variable.Name)+" is not defined", "the pattern after FOR declares "+quoteText(t.Variable.Name))
	}
}

func (p schemaParser) schemaProperty(t *ast.Target) ast.Name {
	p.checkKeys(len(t.Properties)+1, "properties in an index or constraint")
	p.schemaVariable(t)
	p.expect('.')
	return p.name("a property key")
}
