package show

import (
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

// privilege is a permission in Neo4j's terms.
type privilege struct{ action, resource, segment, graph, user string }

// grants translates permissions. The action match is traverse and read together. Programs take the action read for the mark of a
// user who cannot write, so only such a user has the two apart.
var grants = []struct{ needs, also, unless, action, resource string }{
	{"cypher.read", "", "", "access", "database"},
	{"cypher.read", "cypher.write", "", "match", "all_properties"},
	{"cypher.read", "", "cypher.write", "traverse", "graph"},
	{"cypher.read", "", "cypher.write", "read", "all_properties"},
	{"cypher.write", "", "", "write", "graph"},
	{"cypher.write", "", "", "token", "database"},
	{"schema.read", "", "", "show_index", "database"},
	{"schema.read", "", "", "show_constraint", "database"},
	{"schema.write", "", "", "create_index", "database"},
	{"schema.write", "", "", "drop_index", "database"},
	{"schema.write", "", "", "create_constraint", "database"},
	{"schema.write", "", "", "drop_constraint", "database"},
}

func ownPrivileges(d fn.Deployment) (all []privilege) {
	user := d.User()
	databases := d.Databases()
	for _, g := range grants {
		if !d.Permits(g.needs) || g.also != "" && !d.Permits(g.also) || d.Permits(g.unless) {
			continue
		}
		segments := []string{"NODE(*)", "RELATIONSHIP(*)"}
		if g.resource == "database" {
			segments = []string{"database"}
		}
		for _, database := range databases {
			for i := 0; i < len(segments) && !database.System; i++ {
				all = append(all, privilege{g.action, g.resource, segments[i], database.Name, user})
			}
		}
	}
	if d.Permits("database.write") {
		all = append(all, privilege{"create_database", "database", "database", "*", user}, privilege{"drop_database", "database", "database", "*", user})
	}
	return all
}

var privileges = source[privilege]{
	rows: served(ownPrivileges),
	columns: []column[privilege]{
		{"access", true, constant[privilege](value.String("GRANTED"))},
		{"action", true, func(p privilege) value.Value { return value.String(p.action) }},
		{"resource", true, func(p privilege) value.Value { return value.String(p.resource) }},
		{"graph", true, func(p privilege) value.Value { return value.String(p.graph) }},
		{"segment", true, func(p privilege) value.Value { return value.String(p.segment) }},
		{"role", true, nil},
		{"user", true, func(p privilege) value.Value { return value.String(p.user) }},
		{"immutable", true, constant[privilege](value.Bool(false))},
	},
}
