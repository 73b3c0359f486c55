package cypher

import (
	"slices"
	"strings"

	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/cypher/show"
	"github.com/hivellm/nexus/graph/value"
)

// neo4jVersion and neo4jEdition are what programs for Neo4j choose their syntax by.
const (
	neo4jVersion = "5.26.0"
	neo4jEdition = "enterprise"
)

const creationLayout = "2006-01-02T15:04:05.000Z07:00"

// serverProcedures tell about the server and the user.
func serverProcedures() []*fn.Procedure {
	setting := []string{
		"name", "description", "value", "dynamic=isDynamic", "defaultValue", "startupValue", "explicitlySet=isExplicitlySet", "validValues",
	}
	return []*fn.Procedure{
		oneRow("dbms.components", "the version of Neo4j whose language the server speaks", []string{"name", "versions", "edition"}, func(*fn.Context) []value.Value {
			return []value.Value{value.String("Neo4j Kernel"), value.List([]value.Value{value.String(neo4jVersion)}), value.String(neo4jEdition)}
		}),
		oneRow("db.ping", "whether the database answers", []string{"success"}, func(*fn.Context) []value.Value { return []value.Value{value.Bool(true)} }),
		oneRow("db.info", "the database of the query", []string{"id", "name", "creationDate"}, databaseInfo),
		oneRow("dbms.showCurrentUser", "the name of the key", []string{"username", "roles", "flags"}, func(c *fn.Context) []value.Value {
			if c.Server == nil {
				return nil
			}
			return []value.Value{value.String(c.Server.User()), value.List(nil), value.List(nil)}
		}),
		listed("dbms.procedures", "like `SHOW PROCEDURES`", "PROCEDURES", "name", "signature", "description", "mode", "worksOnSystem"),
		listed("dbms.functions", "like `SHOW FUNCTIONS`", "FUNCTIONS", "name", "signature", "category", "description", "aggregating"),
		listed("dbms.clientConfig", "like `SHOW SETTINGS`", "SETTINGS", setting...),
		searched(listed("dbms.listConfig", "the settings whose names contain a string", "SETTINGS", setting...)),
	}
}

// oneRow returns a procedure without arguments that yields one row, or none if row returns nil.
func oneRow(name, description string, columns []string, row func(c *fn.Context) []value.Value) *fn.Procedure {
	return &fn.Procedure{
		Name: name, Description: description, Columns: columns, Server: true,
		Call: func(c *fn.Context, _ []value.Value, yield func([]value.Value) error) error {
			if one := row(c); one != nil {
				return yield(one)
			}
			return nil
		},
	}
}

func databaseInfo(c *fn.Context) []value.Value {
	if c.Server == nil {
		return nil
	}
	for _, d := range c.Server.Databases() {
		if d.Current {
			return []value.Value{value.String(d.ID), value.String(d.Name), value.String(d.Created.UTC().Format(creationLayout))}
		}
	}
	return nil
}

// listed returns a procedure that yields columns of a SHOW command. "a=b" is the column b under the name a.
func listed(name, description, listing string, columns ...string) *fn.Procedure {
	shown, _ := show.Lookup(listing, false)
	p := &fn.Procedure{Name: name, Description: description, Server: true}
	from := make([]int, len(columns))
	for i, column := range columns {
		as, of, renamed := strings.Cut(column, "=")
		if !renamed {
			of = as
		}
		p.Columns = append(p.Columns, as)
		from[i] = slices.Index(shown.Columns, of)
	}
	p.Call = func(c *fn.Context, _ []value.Value, yield func([]value.Value) error) error {
		row := make([]value.Value, len(from))
		return shown.Rows(c, nil, func(all []value.Value) error {
			for i, at := range from {
				row[i] = all[at]
			}
			return yield(row)
		})
	}
	return p
}

// searched adds an optional argument to a procedure: only rows whose first column contains it are yielded.
func searched(p *fn.Procedure) *fn.Procedure {
	all := p.Call
	p.Params = []fn.Param{{Name: "searchString", Types: fn.Text}}
	p.Optional = 1
	p.Call = func(c *fn.Context, args []value.Value, yield func([]value.Value) error) error {
		return all(c, nil, func(row []value.Value) error {
			if !args[0].IsNull() && !strings.Contains(row[0].Str(), strings.ToLower(args[0].Str())) {
				return nil
			}
			return yield(row)
		})
	}
	return p
}
