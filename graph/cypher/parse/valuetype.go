package parse

import (
	"strconv"
	"strings"

	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/value"
)

// typeSpellings holds every way to write the name of a type, except for lists and unions.
var typeSpellings = map[string]ast.TypeName{
	"NOTHING": ast.TypeNothing, "NULL": ast.TypeNull, "BOOL": ast.TypeBoolean, "BOOLEAN": ast.TypeBoolean, "STRING": ast.TypeString,
	"VARCHAR": ast.TypeString, "INT": ast.TypeInteger, "INTEGER": ast.TypeInteger, "SIGNED INTEGER": ast.TypeInteger, "FLOAT": ast.TypeFloat,
	"DATE": ast.TypeDate, "LOCAL TIME": ast.TypeLocalTime, "TIME WITHOUT TIMEZONE": ast.TypeLocalTime,
	"TIME WITHOUT TIME ZONE": ast.TypeLocalTime, "ZONED TIME": ast.TypeZonedTime, "TIME WITH TIMEZONE": ast.TypeZonedTime,
	"TIME WITH TIME ZONE": ast.TypeZonedTime, "LOCAL DATETIME": ast.TypeLocalDateTime, "TIMESTAMP WITHOUT TIMEZONE": ast.TypeLocalDateTime,
	"TIMESTAMP WITHOUT TIME ZONE": ast.TypeLocalDateTime, "ZONED DATETIME": ast.TypeZonedDateTime,
	"TIMESTAMP WITH TIMEZONE": ast.TypeZonedDateTime, "TIMESTAMP WITH TIME ZONE": ast.TypeZonedDateTime, "DURATION": ast.TypeDuration,
	"POINT": ast.TypePoint, "NODE": ast.TypeNode, "ANY NODE": ast.TypeNode, "VERTEX": ast.TypeNode, "ANY VERTEX": ast.TypeNode,
	"RELATIONSHIP": ast.TypeRelationship, "ANY RELATIONSHIP": ast.TypeRelationship, "EDGE": ast.TypeRelationship,
	"ANY EDGE": ast.TypeRelationship, "PATH": ast.TypePath, "MAP": ast.TypeMap, "ANY MAP": ast.TypeMap, "LIST": ast.TypeList,
	"ARRAY": ast.TypeList, "VECTOR": ast.TypeVector, "PROPERTY VALUE": ast.TypePropertyValue, "ANY PROPERTY VALUE": ast.TypePropertyValue, "ANY": ast.TypeAny,
	"ANY VALUE": ast.TypeAny, "INT64": ast.TypeInteger, "INTEGER64": ast.TypeInteger, "FLOAT64": ast.TypeFloat, "PATHS": ast.TypePath,
}

// longestTypeName is the number of words in the longest spelling.
const longestTypeName = 4

// typeTest reads the type after IS :: and its like.
func (p *parser) typeTest(start int, operand ast.Expr, negated bool) ast.Expr {
	types := p.valueTypes(!p.pipeEnds)
	return &ast.TypeTest{Span: p.span(start), Operand: operand, Types: types, Negated: negated}
}

// atDoubleColon reports whether `::` comes next.
func (p *parser) atDoubleColon() bool { return p.is(':') && p.peekAt(1).kind == ':' }

// valueTypes reads a type, or several with `|` between them if union is true.
func (p *parser) valueTypes(union bool) []ast.ValueType {
	outer := p.enter()
	defer p.leave(outer)
	types := p.valueType()
	for union && p.accept('|') {
		types = append(types, p.valueType()...)
	}
	return types
}

// valueType reads one type. ANY<…> gives several.
func (p *parser) valueType() []ast.ValueType {
	types := []ast.ValueType{{Name: p.typeName()}}
	switch {
	case types[0].Name == ast.TypeList:
		p.expect('<')
		types[0].Items = p.valueTypes(true)
		p.expect('>')
	case types[0].Name == ast.TypeVector:
		p.vectorType(&types[0])
	case types[0].Name == ast.TypeAny && p.accept('<'):
		types = p.valueTypes(true)
		p.expect('>')
	}
	types = p.nullability(types)
	for depth := p.depth; depth < MaxNesting && p.acceptAny("LIST", "ARRAY"); depth++ {
		types = p.nullability([]ast.ValueType{{Name: ast.TypeList, Items: types}})
	}
	return types
}

// nullability reads NOT NULL after types, if it is there.
func (p *parser) nullability(types []ast.ValueType) []ast.ValueType {
	notNull := p.accept('!')
	if p.isKeywords(keywordNot, keywordNull) {
		p.at += 2
		notNull = true
	}
	for i := range types {
		types[i].NotNull = types[i].NotNull || notNull
	}
	return types
}

// vectorType reads the <FLOAT32>(3) or (3, FLOAT32) of a vector's type; both parts are optional.
func (p *parser) vectorType(t *ast.ValueType) {
	typed := p.accept('<')
	if typed {
		p.coordinateType(t)
		p.expect('>')
	}
	if !p.accept('(') {
		return
	}
	if !p.is(kindInteger) {
		p.unexpected("the dimension")
		return
	}
	start := int(p.peek().start)
	dimension, _ := p.integer(start, false).(*ast.IntegerLiteral)
	if dimension.Value < 1 || dimension.Value > value.MaxDimension {
		p.failAt(start, detailSyntax, "the dimension of a vector must be from 1 to "+strconv.Itoa(value.MaxDimension), "")
		return
	}
	t.Dimension = int(dimension.Value)
	if !typed && p.accept(',') {
		p.coordinateType(t)
	}
	p.expect(')')
}

func (p *parser) coordinateType(t *ast.ValueType) {
	words := 1
	name := p.textOf(p.peek())
	if name == "SIGNED" {
		words = 2
		name = name + " " + p.textOf(p.peekAt(1))
	}
	known := false
	if t.Coordinates, known = value.CoordinateTypeNamed(name); !known {
		p.unexpected("a type of coordinates such as FLOAT32")
		return
	}
	p.at += words
	if p.isKeywords(keywordNot, keywordNull) {
		p.at += 2
	}
}

// typeName reads the longest name of a type that comes next.
func (p *parser) typeName() ast.TypeName {
	for words := longestTypeName; words > 0; words-- {
		parts := make([]string, words)
		for i := range parts {
			parts[i] = p.textOf(p.peekAt(i))
		}
		if name, ok := typeSpellings[strings.Join(parts, " ")]; ok {
			p.at += words
			return name
		}
	}
	if p.isText("UUID") {
		p.unsupported("the type UUID", "keep the text of randomUUID() in a STRING")
	}
	p.unexpected("a type such as INTEGER or LIST<STRING>")
	return ast.TypeNothing
}
