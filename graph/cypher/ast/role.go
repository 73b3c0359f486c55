package ast

// CreateRole is CREATE ROLE.
type CreateRole struct {
	Span
	Name        Name
	IfNotExists bool
}

// DropRole is DROP ROLE.
type DropRole struct {
	Span
	Name     Name
	IfExists bool
}

// PrivilegeAction is what a privilege does.
type PrivilegeAction uint8

// The actions.
const (
	DenyTraverse PrivilegeAction = iota
	DenyRead
	GrantMatch
)

var actionText = [...]string{DenyTraverse: "DENY TRAVERSE", DenyRead: "DENY READ", GrantMatch: "GRANT MATCH"}

// Privilege is GRANT or DENY, or the REVOKE of either.
type Privilege struct {
	Span
	Revoke bool
	Action PrivilegeAction
	// Properties is nil for {*}, and for DenyTraverse.
	Properties []Name
	Entity     Entity
	// Labels has the labels or types; nil for all.
	Labels []Name
	// Variable is the node's name in the conditions; nil without any.
	Variable   *Variable
	Conditions []PrivilegeCondition
	Role       Name
}

// PrivilegeCondition is `n.p = x` or `n.p IN x`.
type PrivilegeCondition struct {
	Property Name
	In       bool
	// Attribute is the argument of auth.attribute(). If it is "", x is Literal: a string, a number, a boolean or a list of those.
	Attribute string
	Literal   Expr
}

// RolePrivileges is the Listing of SHOW ROLE name PRIVILEGES AS COMMANDS.
const RolePrivileges = "ROLE PRIVILEGES"

func (*CreateRole) statement() {}
func (*DropRole) statement()   {}
func (*Privilege) statement()  {}

func (p *printer) createRole(x *CreateRole) {
	p.write("CREATE ROLE ", QuoteName(x.Name.Text))
	if x.IfNotExists {
		p.write(" IF NOT EXISTS")
	}
}

func (p *printer) privilege(x *Privilege) {
	preposition := " TO "
	if x.Revoke {
		p.write("REVOKE ")
		preposition = " FROM "
	}
	p.write(actionText[x.Action])
	if x.Action != DenyTraverse {
		p.write(" {")
		p.namesOrAll(x.Properties, ", ")
		p.write("}")
	}
	p.write(" ON GRAPH * ")
	if x.Variable == nil {
		p.write([...]string{EntityNode: "NODES ", EntityRelationship: "RELATIONSHIPS "}[x.Entity])
		p.namesOrAll(x.Labels, ", ")
	} else {
		p.privilegeConditions(x)
	}
	p.write(preposition, QuoteName(x.Role.Text))
}

func (p *printer) namesOrAll(names []Name, separator string) {
	if names == nil {
		p.write("*")
	}
	for i, name := range names {
		if i > 0 {
			p.write(separator)
		}
		p.write(QuoteName(name.Text))
	}
}

func (p *printer) privilegeConditions(x *Privilege) {
	variable := QuoteVariable(x.Variable.Name)
	p.write("FOR (", variable)
	if x.Labels != nil {
		p.write(":")
		p.namesOrAll(x.Labels, "|")
	}
	p.write(") WHERE ")
	for i, c := range x.Conditions {
		if i > 0 {
			p.write(" AND ")
		}
		operator := OpEqual
		if c.In {
			operator = OpIn
		}
		p.write(variable, ".", QuoteName(c.Property.Text), " ", operator.String(), " ")
		if c.Attribute == "" {
			p.expr(c.Literal)
			continue
		}
		p.write("auth.attribute(")
		p.expr(&StringLiteral{Value: c.Attribute})
		p.write(")")
	}
}
