package model

import (
	"fmt"
	"maps"
	"slices"
)

// RoleName is the one role that a database may have. Its keys have the attribute v = 0.
const RoleName = "reader"

// The queries for the role's state and its privileges, and for the items that a key sees.
const (
	ListRoles      = "SHOW ROLES YIELD role, paused RETURN 'role ' + role + ' paused ' + paused"
	ListPrivileges = "SHOW ROLE " + RoleName + " PRIVILEGES AS COMMANDS"
	ListVisible    = "MATCH (n) RETURN 'item ' + n.k + ' ' + n.v + ' ' + size(keys(n)) AS line ORDER BY line"
)

// Privilege is a grant of the role.
type Privilege struct {
	// Name occurs in its statement, and in no other's.
	Name, condition string
	shows           func(Item) bool
}

// Privileges are those that the role may have. None shows an item's text.
var Privileges = []Privilege{
	{"attribute", "= auth.attribute('v')", func(i Item) bool { return i.Value == 0 }},
	{"1001", "IN [1, 1001]", func(i Item) bool { return i.Value == 1 }},
	{"1002", "IN [2, 3, 1002]", func(i Item) bool { return i.Value == 2 || i.Value == 3 }},
}

func (p Privilege) String() string { return p.Name }

// Role is the state of a database's role.
type Role struct {
	Exists, Paused bool
	// Granted has the names of its privileges.
	Granted map[string]bool
}

func (r *Role) clone() *Role {
	if r == nil {
		return &Role{Granted: map[string]bool{}}
	}
	return &Role{r.Exists, r.Paused, cloned(r.Granted)}
}

// Active reports whether the role's keys are served.
func (r *Role) Active() bool { return r != nil && r.Exists && !r.Paused }

func (r *Role) lines() (lines []string) {
	if r == nil || !r.Exists {
		return nil
	}
	for name := range r.Granted {
		lines = append(lines, "privilege "+name)
	}
	return append(lines, fmt.Sprintf("role %s paused %t", RoleName, r.Paused))
}

// PauseRole pauses the role of a database, if there is one.
func PauseRole(d Database) { d.Role.Paused = d.Role.Exists }

// The statements on the role as a whole.
var (
	CreateRole = Statement{Query: "CREATE ROLE " + RoleName, Apply: func(d Database) { d.Role.Exists = true }}
	DropRole   = Statement{Query: "DROP ROLE " + RoleName, Apply: func(d Database) { *d.Role = *(*Role)(nil).clone() }}
	ResumeRole = Statement{Query: "CALL db.roles.resume('" + RoleName + "')", Apply: func(d Database) { d.Role.Paused = false }}
)

// Toggle returns the statement that grants the privilege, or revokes it if a database has it.
func (p Privilege) Toggle(d Database) Statement {
	privilege := "MATCH {k, v} ON GRAPH * FOR (n:Item) WHERE n.v " + p.condition
	if d.Role.Granted[p.Name] {
		return Statement{Query: "REVOKE " + privilege + " FROM " + RoleName, Apply: func(d Database) { delete(d.Role.Granted, p.Name) }}
	}
	return Statement{Query: "GRANT " + privilege + " TO " + RoleName, Apply: func(d Database) { d.Role.Granted[p.Name] = true }}
}

// Visible returns the rows of ListVisible for a key with the role.
func (d Database) Visible() (lines []string) {
	for key, item := range d.Items {
		if slices.ContainsFunc(Privileges, func(p Privilege) bool { return d.Role.Granted[p.Name] && p.shows(item) }) {
			lines = append(lines, fmt.Sprintf("item %d %d 2", key, item.Value))
		}
	}
	slices.Sort(lines)
	return lines
}

// Replacing returns the content as it is once it has taken the place of another: a role is paused unless it was active with the same
// privileges.
func (c Content) Replacing(old Content) Content {
	for name, d := range c {
		if was := old[name].Role; d.Role != nil && d.Role.Exists {
			c = c.With(name, func(d Database) { d.Role.Paused = !was.Active() || !maps.Equal(d.Role.Granted, was.Granted) })
		}
	}
	return c
}
