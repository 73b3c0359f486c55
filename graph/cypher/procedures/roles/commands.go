package roles

import (
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/value"
)

var (
	actions        = [...]graph.Action{ast.DenyTraverse: graph.DenyTraverse, ast.DenyRead: graph.DenyRead, ast.GrantMatch: graph.GrantMatch}
	commandActions = [...]ast.PrivilegeAction{graph.DenyTraverse: ast.DenyTraverse, graph.DenyRead: ast.DenyRead, graph.GrantMatch: ast.GrantMatch}
)

// privilegesOf returns a privilege for each label and property of a command.
func privilegesOf(s *ast.Privilege) (privileges []graph.Privilege, err error) {
	p := graph.Privilege{Action: actions[s.Action]}
	if s.Entity == ast.EntityRelationship {
		p.Entity = graph.RelationshipEntity
	}
	conditionBytes := 0
	for _, c := range s.Conditions {
		condition := graph.Condition{Property: c.Property.Text, In: c.In, Attribute: c.Attribute}
		if c.Attribute == "" {
			condition.Literal = value.AppendEncoded(nil, valueOf(c.Literal))
		}
		p.Conditions = append(p.Conditions, condition)
		conditionBytes += len(condition.Property) + len(condition.Attribute) + len(condition.Literal)
	}
	bytes := 0 // less than their record takes
	for _, p.Name = range textsOrAll(s.Labels) {
		for _, p.Property = range textsOrAll(s.Properties) {
			bytes += 1 + len(p.Name) + len(p.Property) + conditionBytes
			if bytes > graph.MaxRoleBytes {
				return nil, &graph.LimitError{Limit: graph.LimitRoleBytes, Max: graph.MaxRoleBytes, Found: uint64(bytes)}
			}
			privileges = append(privileges, p)
		}
	}
	return privileges, nil
}

// textsOrAll returns the names, or for nil the empty name that stands for all.
func textsOrAll(names []ast.Name) []string {
	texts := make([]string, max(len(names), 1))
	for i, name := range names {
		texts[i] = name.Text
	}
	return texts
}

// valueOf converts a literal that the parser has accepted in a condition.
func valueOf(literal ast.Expr) value.Value {
	switch x := literal.(type) {
	case *ast.StringLiteral:
		return value.String(x.Value)
	case *ast.IntegerLiteral:
		return value.Int(x.Value)
	case *ast.FloatLiteral:
		return value.Float(x.Value)
	case *ast.BooleanLiteral:
		return value.Bool(x.Value)
	}
	var items []value.Value
	for _, item := range literal.(*ast.ListLiteral).Items {
		items = append(items, valueOf(item))
	}
	return value.List(items)
}

// literalOf reverses valueOf.
func literalOf(v value.Value) ast.Expr {
	switch v.Kind() {
	case value.KindString:
		return &ast.StringLiteral{Value: v.Str()}
	case value.KindInt:
		return &ast.IntegerLiteral{Value: v.Int()}
	case value.KindFloat:
		return &ast.FloatLiteral{Value: v.Float()}
	case value.KindBool:
		return &ast.BooleanLiteral{Value: v.Bool()}
	case value.KindList:
		list := &ast.ListLiteral{}
		for _, item := range v.List() {
			list.Items = append(list.Items, literalOf(item))
		}
		return list
	}
	return &ast.NullLiteral{}
}

// maxListed is the most properties in one command, which is below what the parser accepts.
const maxListed = 100

// Commands returns the commands that give a role its privileges. Denials come first, so that no prefix shows more than the whole.
func Commands(role graph.Role) (commands []string) {
	for rest := role.Privileges; len(rest) > 0; {
		n := 1
		for n < min(len(rest), maxListed) && rest[0].Property != "" && rest[n].SameTarget(rest[0]) {
			n++
		}
		commands = append(commands, ast.String(commandOf(role.Name, rest[:n])))
		rest = rest[n:]
	}
	return commands
}

// commandOf returns the command for privileges that differ only in their properties.
func commandOf(role string, privileges []graph.Privilege) *ast.Privilege {
	first := privileges[0]
	s := &ast.Privilege{Action: commandActions[first.Action], Role: ast.Name{Text: role}}
	if first.Entity == graph.RelationshipEntity {
		s.Entity = ast.EntityRelationship
	}
	if first.Name != "" {
		s.Labels = []ast.Name{{Text: first.Name}}
	}
	for _, p := range privileges {
		if p.Property != "" {
			s.Properties = append(s.Properties, ast.Name{Text: p.Property})
		}
	}
	for _, c := range first.Conditions {
		literal, _, _ := value.Decode(c.Literal) // there is none beside an attribute
		s.Variable = &ast.Variable{Name: "n"}
		s.Conditions = append(s.Conditions, ast.PrivilegeCondition{Property: ast.Name{Text: c.Property}, In: c.In, Attribute: c.Attribute, Literal: literalOf(literal)})
	}
	return s
}
