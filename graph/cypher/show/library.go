package show

import (
	"cmp"
	"slices"
	"strings"

	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/cypher/library"
	"github.com/hivellm/nexus/graph/value"
)

// shownFunction is a scalar or an aggregate function.
type shownFunction struct {
	aboutFunction
	name string
	// params are its parameters. Calls may leave out those from the index needed on.
	params      []fn.Param
	needed      int
	result      fn.Types
	aggregating bool
	// own: it is one of Cypher's own functions. To Neo4j, all others are defined by users.
	own bool
}

var functions = source[shownFunction]{
	schema: true, rows: func(*fn.Context) []shownFunction { return allFunctions() },
	columns: []column[shownFunction]{
		{"name", true, func(f shownFunction) value.Value { return value.String(f.name) }},
		{"category", true, func(f shownFunction) value.Value { return value.String(f.category) }},
		{"description", true, func(f shownFunction) value.Value { return value.String(f.text) }},
		{"signature", false, func(f shownFunction) value.Value {
			return value.String(f.name + "(" + declared(f.params) + ") :: " + f.result.Declared())
		}},
		{"isBuiltIn", false, func(f shownFunction) value.Value { return value.Bool(f.own) }},
		{"argumentDescription", false, func(f shownFunction) value.Value { return described(f.params, f.needed) }},
		{"returnDescription", false, func(f shownFunction) value.Value { return value.String(f.result.Declared()) }},
		{"aggregating", false, func(f shownFunction) value.Value { return value.Bool(f.aggregating) }},
		{"rolesExecution", false, nil},
		{"rolesBoostedExecution", false, nil},
		{"isDeprecated", false, constant[shownFunction](value.Bool(false))},
		{"deprecatedBy", false, nil},
	},
}

// listForms holds the results of the functions that have a syntax of their own, and so are not in the library.
var listForms = map[string]fn.Types{"all": fn.Boolean, "any": fn.Boolean, "none": fn.Boolean, "single": fn.Boolean, "reduce": fn.Any, "allReduce": fn.Boolean}

func allFunctions() []shownFunction {
	var all []shownFunction
	for _, f := range library.Functions() {
		about, own := aboutFunctions[f.Name]
		if !own {
			about.text = f.Description
		}
		all = append(all, shownFunction{about, f.Name, f.Params, f.MinArgs, f.Result, false, own})
	}
	for _, a := range library.Aggregates() {
		about, own := aboutFunctions[a.Name]
		if !own {
			about.text = a.Description
		}
		all = append(all, shownFunction{about, a.Name, a.Params, len(a.Params) - a.Optional, a.Result, true, own})
	}
	for name, result := range listForms {
		params := []fn.Param{{Name: "variable", Types: fn.Any}, {Name: "list", Types: fn.List}}
		all = append(all, shownFunction{aboutFunctions[name], name, params, len(params), result, false, true})
	}
	slices.SortFunc(all, func(a, b shownFunction) int { return cmp.Compare(a.name, b.name) })
	return all
}

func functionListings() []*Listing {
	return []*Listing{
		functions.listing("FUNCTIONS", nil), functions.listing("ALL FUNCTIONS", nil),
		functions.listing("BUILT IN FUNCTIONS", func(f shownFunction) bool { return f.own }),
		functions.listing("USER DEFINED FUNCTIONS", func(f shownFunction) bool { return !f.own }),
	}
}

func isDeprecated(p *fn.Procedure) value.Value { return value.Bool(p.DeprecatedBy != "") }

var procedures = source[*fn.Procedure]{
	schema: true, rows: allProcedures,
	columns: []column[*fn.Procedure]{
		{"name", true, func(p *fn.Procedure) value.Value { return value.String(p.Name) }},
		{"description", true, func(p *fn.Procedure) value.Value { return value.String(p.Description) }},
		{"mode", true, func(p *fn.Procedure) value.Value { return value.String(modes[p.Writes]) }},
		{"worksOnSystem", true, func(p *fn.Procedure) value.Value { return value.Bool(p.Server) }},
		{"signature", false, func(p *fn.Procedure) value.Value {
			return value.String(p.Name + "(" + declared(p.Params) + ") :: (" + declared(yielded(p)) + ")")
		}},
		{"argumentDescription", false, func(p *fn.Procedure) value.Value { return described(p.Params, len(p.Params)-p.Optional) }},
		{"returnDescription", false, func(p *fn.Procedure) value.Value { return described(yielded(p), len(p.Columns)) }},
		{"admin", false, constant[*fn.Procedure](value.Bool(false))},
		{"rolesExecution", false, nil},
		{"rolesBoostedExecution", false, nil},
		{"isDeprecated", false, isDeprecated},
		{"deprecatedBy", false, func(p *fn.Procedure) value.Value { return textOrNull(p.DeprecatedBy) }},
		{"option", false, func(p *fn.Procedure) value.Value {
			return value.MapOf(value.NewMap([]string{"deprecated"}, []value.Value{isDeprecated(p)}))
		}},
	},
}

// modes names what a procedure does, by whether it writes.
var modes = map[bool]string{false: "READ", true: "WRITE"}

func allProcedures(c *fn.Context) []*fn.Procedure {
	all := make([]*fn.Procedure, 0, len(c.Procedures))
	for _, p := range c.Procedures {
		all = append(all, p)
	}
	slices.SortFunc(all, func(a, b *fn.Procedure) int { return cmp.Compare(a.Name, b.Name) })
	return all
}

// yielded returns the columns of a procedure as parameters.
func yielded(p *fn.Procedure) []fn.Param {
	list := make([]fn.Param, len(p.Columns))
	for i, name := range p.Columns {
		list[i] = fn.Param{Name: name, Types: fn.Any}
		if p.Yields != nil {
			list[i].Types = p.Yields[i]
		}
	}
	return list
}

// declared returns parameters as text: "text :: STRING, length :: INTEGER".
func declared(params []fn.Param) string {
	list := make([]string, len(params))
	for i, p := range params {
		list[i] = p.Name + " :: " + p.Types.Declared()
	}
	return strings.Join(list, ", ")
}

// described returns a map for each parameter. Those from the index needed on have null as their default.
func described(params []fn.Param, needed int) value.Value {
	list := make([]value.Value, len(params))
	for i, p := range params {
		var m value.MapBuilder
		m.Set("name", value.String(p.Name))
		m.Set("type", value.String(p.Types.Declared()))
		m.Set("description", value.String(p.Name+" :: "+p.Types.Declared()))
		m.Set("isDeprecated", value.Bool(false))
		if i >= needed {
			m.Set("default", value.String("null"))
		}
		list[i] = value.MapOf(m.Map())
	}
	return value.List(list)
}
