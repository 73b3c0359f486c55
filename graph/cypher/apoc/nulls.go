package apoc

import (
	"slices"

	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/cypher/internal/dialect"
	"github.com/hivellm/nexus/graph/value"
)

// refusedNull names the parameters of a procedure that writes for which null is an error, as in APOC. Leaving an optional one out is not.
type refusedNull struct {
	// always has those for which null would erase data, or widen a change to the whole graph. Such a null is mostly a missing key of a
	// parameter.
	always []string
	// inAPOC has those for which null only means the default, or nothing. It is an error under the rule dialect.APOC.
	inAPOC []string
}

var refusedNulls = map[string]refusedNull{
	"apoc.atomic.add":                   {always: []string{"number"}},
	"apoc.atomic.subtract":              {always: []string{"number"}},
	"apoc.atomic.concat":                {always: []string{"string"}},
	"apoc.create.setLabels":             {always: []string{"labels"}},
	"apoc.refactor.normalizeAsBoolean":  {always: []string{"trueValues", "falseValues"}},
	"apoc.refactor.rename.label":        {always: []string{"nodes"}},
	"apoc.refactor.rename.nodeProperty": {always: []string{"nodes"}},
	"apoc.refactor.rename.type":         {always: []string{"rels"}},
	"apoc.refactor.rename.typeProperty": {always: []string{"rels"}},
	"apoc.schema.assert":                {always: []string{"dropExisting"}},
	"apoc.refactor.cloneNodes":          {inAPOC: []string{"withRelationships"}},
	"apoc.refactor.cloneSubgraph":       {inAPOC: []string{"config"}},
	"apoc.nodes.delete":                 {inAPOC: []string{"batchSize"}},
	"apoc.periodic.iterate":             {inAPOC: []string{"config"}},
	"apoc.periodic.truncate":            {inAPOC: []string{"config"}},
	"apoc.refactor.categorize":          {inAPOC: []string{"copiedKeys", "batchSize"}},
}

// check returns the Check of a procedure.
func (r refusedNull) check(p *fn.Procedure) func(c *fn.Context, args []value.Value) error {
	return func(c *fn.Context, args []value.Value) error {
		for i, arg := range args {
			name := p.Params[i].Name
			if arg.IsNull() && (slices.Contains(r.always, name) || c.Dialect.Has(dialect.APOC) && slices.Contains(r.inAPOC, name)) {
				return invalid("the argument %s of %s cannot be null%s", name, p.Name, when(i >= len(p.Params)-p.Optional, ": leave it out for the default", ""))
			}
		}
		return nil
	}
}

// noNullKeys is a condition in the query of a procedure that sets properties. Without the rule dialect.APOC, null for a key is skipped.
const noNullKeys = `apoc.util.validatePredicate(` + followsAPOC + ` AND any(key IN coalesce(keys, []) WHERE key IS NULL), '` + nullKey + `', [])`

const nullKey = "a property key cannot be null"

// refuseNullEntities makes null in a list of nodes or relationships an error under the rule dialect.APOC, if the procedure writes.
func refuseNullEntities(p *fn.Procedure) {
	isList := func(param fn.Param) bool { return param.Name == "nodes" || param.Name == "rels" }
	skipsNull := p.Name == "apoc.refactor.cloneSubgraph" || p.Name == "apoc.nodes.link" // APOC runs some such calls
	if !p.Writes || skipsNull || !slices.ContainsFunc(p.Params, isList) {
		return
	}
	earlier := p.Check
	p.Check = func(c *fn.Context, args []value.Value) error {
		for i, arg := range args {
			if isList(p.Params[i]) && c.Dialect.Has(dialect.APOC) && arg.Kind() == value.KindList && arg.Packed() == nil && slices.ContainsFunc(arg.List(), value.Value.IsNull) {
				return invalid("the argument %s of %s cannot contain null", p.Params[i].Name, p.Name)
			}
		}
		if earlier == nil {
			return nil
		}
		return earlier(c, args)
	}
}
