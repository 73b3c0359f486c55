package apoc

import (
	"slices"

	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

// refusedNull names the parameters of a procedure for which null is an error, since it would erase data or widen a change to the whole
// graph. Such a null is mostly a missing key of a parameter. Leaving an optional one out is no error.
type refusedNull []string

var refusedNulls = map[string]refusedNull{
	"apoc.atomic.add":                   {"number"},
	"apoc.atomic.subtract":              {"number"},
	"apoc.atomic.concat":                {"string"},
	"apoc.create.setLabels":             {"labels"},
	"apoc.refactor.normalizeAsBoolean":  {"trueValues", "falseValues"},
	"apoc.refactor.rename.label":        {"nodes"},
	"apoc.refactor.rename.nodeProperty": {"nodes"},
	"apoc.refactor.rename.type":         {"rels"},
	"apoc.refactor.rename.typeProperty": {"rels"},
	"apoc.schema.assert":                {"dropExisting"},
	"apoc.periodic.truncate":            {"config"},
}

// check returns the Check of a procedure.
func (r refusedNull) check(p *fn.Procedure) func(c *fn.Context, args []value.Value) error {
	return func(c *fn.Context, args []value.Value) error {
		for i, arg := range args {
			name := p.Params[i].Name
			if arg.IsNull() && slices.Contains(r, name) {
				return invalid("the argument %s of %s cannot be null%s", name, p.Name, when(i >= len(p.Params)-p.Optional, ": leave it out for the default", ""))
			}
		}
		return nil
	}
}

// noNullKeys is a condition in the query of a procedure that sets properties.
const noNullKeys = `apoc.util.validatePredicate(any(key IN coalesce(keys, []) WHERE key IS NULL), '` + nullKey + `', [])`

const nullKey = "a property key cannot be null"

// refuseNullEntities makes null in a list of nodes or relationships an error, if the procedure writes.
func refuseNullEntities(p *fn.Procedure) {
	isList := func(param fn.Param) bool { return param.Name == "nodes" || param.Name == "rels" }
	skipsNull := p.Name == "apoc.refactor.cloneSubgraph" || p.Name == "apoc.nodes.link" // APOC runs some such calls
	if !p.Writes || skipsNull || !slices.ContainsFunc(p.Params, isList) {
		return
	}
	earlier := p.Check
	p.Check = func(c *fn.Context, args []value.Value) error {
		for i, arg := range args {
			if isList(p.Params[i]) && arg.Kind() == value.KindList && arg.Packed() == nil && slices.ContainsFunc(arg.List(), value.Value.IsNull) {
				return invalid("the argument %s of %s cannot contain null", p.Params[i].Name, p.Name)
			}
		}
		if earlier == nil {
			return nil
		}
		return earlier(c, args)
	}
}
