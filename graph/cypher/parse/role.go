package parse

import (
	"math"
	"strings"

	"github.com/hivellm/nexus/graph/cypher/ast"
)

// roleParser reads the commands on roles and their privileges.
type roleParser struct{ *parser }

const (
	privilegeHint = "the privileges are GRANT MATCH {…}, DENY READ {…} and DENY TRAVERSE; everything else is a permission of an API key"
	conditionHint = "write n.property = x or n.property IN x, joined by AND, where x is a literal or auth.attribute('name')"
)

// roleStatement reads a command on a role, or returns nil if the query is not one.
func (p roleParser) roleStatement() ast.Statement {
	start := p.start()
	if p.isText("GRANT") || p.isText("DENY") || p.isText("REVOKE") {
		return p.privilege(start)
	}
	verb, next := p.peek().keyword, p.peekAt(1)
	if verb != keywordCreate && verb != keywordDrop || next.kind != kindName || p.textOf(next) != "ROLE" || p.peekAt(2).kind == '=' {
		return nil
	}
	p.at += 2
	name := p.writtenName("a role")
	if verb == keywordDrop {
		s := &ast.DropRole{Name: name, IfExists: schemaParser(p).ifExists()}
		s.Span = p.span(start)
		return s
	}
	s := &ast.CreateRole{Name: name, IfNotExists: schemaParser(p).ifNotExists()}
	if p.isKeyword(keywordAs) {
		p.unsupported("CREATE ROLE … AS COPY OF", "SHOW ROLE name PRIVILEGES AS COMMANDS lists the statements")
	}
	s.Span = p.span(start)
	return s
}

// writtenName reads a name that is neither empty nor a parameter.
func (p roleParser) writtenName(what string) ast.Name {
	if p.is(kindParameter) {
		p.unsupported("a parameter in a command on a role", "write the name of "+what)
	}
	name := p.name(what)
	if name.Text == "" {
		p.failAt(name.Start, detailSyntax, "the name of "+what+" is empty", "")
	}
	return name
}

func (p roleParser) privilege(start int) ast.Statement {
	s := &ast.Privilege{Revoke: p.acceptWord("REVOKE")}
	s.Action = p.action(s.Revoke)
	if s.Action != ast.DenyTraverse {
		p.expect('{')
		s.Properties = p.namesOrAll("a property key")
		p.expect('}')
	}
	p.expectKeyword(keywordOn)
	if !p.acceptAny("GRAPH", "GRAPHS") || !p.accept('*') {
		p.unsupported("a privilege on anything but GRAPH *", "a role belongs to one database: write ON GRAPH *, and send the statement to that database")
	}
	p.privilegeTarget(s)
	if s.Revoke {
		p.expectWord("FROM")
	} else {
		p.expectWord("TO")
	}
	s.Role = p.writtenName("a role")
	s.Span = p.span(start)
	return s
}

// action reads the words before the properties. A denial is revoked only by name, since that shows more, and REVOKE READ sounds like less.
func (p roleParser) action(revoke bool) ast.PrivilegeAction {
	denies := p.acceptWord("DENY")
	grants := !denies && p.acceptWord("GRANT")
	switch {
	case !denies && p.acceptWord("MATCH"):
		return ast.GrantMatch
	case denies && p.acceptWord("READ"):
		return ast.DenyRead
	case denies && p.acceptWord("TRAVERSE"):
		return ast.DenyTraverse
	case revoke && !denies && !grants && (p.isText("READ") || p.isText("TRAVERSE")):
		p.unsupported("REVOKE without DENY here", "REVOKE DENY … ends a denial, and REVOKE MATCH … a grant; DENY … hides something")
	default:
		p.unsupported("this privilege", privilegeHint)
	}
	return ast.DenyTraverse
}

// namesOrAll reads a list of names, or returns nil for an asterisk.
func (p roleParser) namesOrAll(what string) []ast.Name {
	if p.accept('*') {
		return nil
	}
	return p.names(what, ',')
}

func (p roleParser) names(what string, separator kind) []ast.Name {
	names := []ast.Name{p.writtenName(what)}
	for p.accept(separator) {
		names = append(names, p.writtenName(what))
		p.checkKeys(len(names), "names in a list of a privilege")
	}
	return names
}

func (p roleParser) privilegeTarget(s *ast.Privilege) {
	switch {
	case p.acceptAny("NODES", "NODE"):
		s.Labels = p.namesOrAll("a label")
	case p.acceptAny("RELATIONSHIPS", "RELATIONSHIP"):
		s.Entity = ast.EntityRelationship
		s.Labels = p.namesOrAll("a relationship type")
	case !p.isKeyword(keywordFor):
		p.unexpected("NODES, RELATIONSHIPS or FOR")
	case s.Action != ast.GrantMatch:
		p.unsupported("a denial with a condition", "it would not hold where the property is missing: put the opposite condition on the grant, or deny a label")
	default:
		p.step()
		p.conditionalTarget(s)
	}
}

// conditionalTarget reads `(n:Label) WHERE …`.
func (p roleParser) conditionalTarget(s *ast.Privilege) {
	p.expect('(')
	if p.is(')') {
		p.unsupported("a condition on relationships", "a relationship is visible only if both of its nodes are")
	}
	s.Variable = p.variable()
	if p.accept(':') {
		s.Labels = p.names("a label", '|')
	}
	if !p.accept(')') || !p.acceptKeyword(keywordWhere) {
		p.unsupported("this pattern in a privilege", "write FOR (n:Label) WHERE …")
	}
	if where := p.expr(); p.err == nil {
		p.conditions(s, where)
	}
}

// conditions adds the parts of a conjunction to a privilege.
func (p roleParser) conditions(s *ast.Privilege, e ast.Expr) {
	comparison, binary := e.(*ast.Binary)
	if binary && comparison.Operator == ast.OpAnd {
		p.conditions(s, comparison.Left)
		p.conditions(s, comparison.Right)
		return
	}
	var property *ast.Property
	if binary && (comparison.Operator == ast.OpEqual || comparison.Operator == ast.OpIn) {
		property, _ = comparison.Left.(*ast.Property)
	}
	if property == nil || property.Key.Text == "" || !isVariableNamed(property.Target, s.Variable.Name) {
		p.failAt(e.Pos().Start, detailUnsupported, "this condition is not supported in a privilege", conditionHint)
		return
	}
	c := ast.PrivilegeCondition{Property: property.Key, In: comparison.Operator == ast.OpIn, Attribute: attributeOf(comparison.Right)}
	if c.Attribute == "" {
		c.Literal = comparison.Right
		p.checkOperand(c)
	}
	s.Conditions = append(s.Conditions, c)
	p.checkKeys(len(s.Conditions), "conditions in a privilege")
}

func isVariableNamed(e ast.Expr, name string) bool {
	v, ok := e.(*ast.Variable)
	return ok && v.Name == name
}

// attributeOf returns the name in auth.attribute('name'), and "" for any other expression.
func attributeOf(e ast.Expr) string {
	call, ok := e.(*ast.FunctionCall)
	if !ok || !strings.EqualFold(call.FullName(), "auth.attribute") || len(call.Args) != 1 || call.Distinct {
		return ""
	}
	if name, ok := call.Args[0].(*ast.StringLiteral); ok {
		return name.Value
	}
	return ""
}

func (p roleParser) checkOperand(c ast.PrivilegeCondition) {
	items := []ast.Expr{c.Literal}
	list, isList := c.Literal.(*ast.ListLiteral)
	if isList {
		items = list.Items
	}
	for _, item := range items {
		if !isPlainLiteral(item) {
			p.failAt(item.Pos().Start, detailUnsupported, "a privilege compares only with a string, a number, a boolean, a list of those, or an attribute", conditionHint)
		}
	}
	if c.In && !isList {
		p.failAt(c.Literal.Pos().Start, detailSyntax, "IN needs a list", conditionHint)
	}
}

func isPlainLiteral(e ast.Expr) bool {
	switch x := e.(type) {
	case *ast.StringLiteral, *ast.IntegerLiteral, *ast.BooleanLiteral:
		return true
	case *ast.FloatLiteral:
		return !math.IsNaN(x.Value) && !math.IsInf(x.Value, 0)
	}
	return false
}

// roleListing reads what follows SHOW in a listing of roles or their privileges, and reports whether that is next.
func (p roleParser) roleListing(c *ast.Show) bool {
	if p.isText("ALL") && p.textOf(p.peekAt(1)) == "ROLES" {
		p.step()
	}
	if !p.acceptAny("ROLES", "ROLE") {
		return false
	}
	c.Listing = "ROLES"
	if !p.is(kindParameter) && !strings.HasPrefix(p.textOf(p.peekAt(1)), "PRIVILEGE") {
		return true
	}
	name := p.writtenName("a role")
	c.Listing = ast.RolePrivileges
	c.Names = &ast.StringLiteral{Span: name.Span, Value: name.Text}
	if !p.acceptAny("PRIVILEGES", "PRIVILEGE") || !p.acceptKeyword(keywordAs) || !p.acceptAny("COMMANDS", "COMMAND") {
		p.unsupported("this listing of privileges", "write SHOW ROLE name PRIVILEGES AS COMMANDS")
	}
	return true
}
