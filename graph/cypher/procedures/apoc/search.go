package apoc

import (
	"cmp"
	"slices"
	"strings"

	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

func searchProcedures() []*fn.Procedure {
	params := []fn.Param{{Name: "labelPropertyMap", Types: fn.Map | fn.Text}, {Name: "operator", Types: fn.Text}, anyValue}
	node := []string{"node"}
	reduced := []string{"id", "labels", "values"}
	const merged = `CALL apoc.search.nodeAllReduced(labelPropertyMap, operator, value) YIELD id, labels, values
		RETURN id, collect(DISTINCT labels[0]) AS labels, apoc.map.mergeList(collect(values)) AS values`
	return []*fn.Procedure{{
		Name: "apoc.search.nodeAll", Params: params, Columns: node, Call: search(false),
		Description: "a node for each property in a map such as `{Person: ['name', 'city']}` that compares to the value. Operators: `exact`, `starts with`, " +
			"`ends with`, `contains`, `=`, `<>`, `<`, `<=`, `>`, `>=`, `=~`",
	}, {
		Name: "apoc.search.node", Description: "the nodes that `apoc.search.nodeAll` finds, each once", Params: params, Columns: node,
		Query: `CALL apoc.search.nodeAll(labelPropertyMap, operator, value) YIELD node RETURN DISTINCT node`,
	}, {
		Name: "apoc.search.nodeAllReduced", Description: "the same as `apoc.search.nodeAll`, with only the id, label and property", Params: params, Columns: reduced, Call: search(true),
	}, {
		Name: "apoc.search.nodeReduced", Description: "the result of `apoc.search.nodeAllReduced`, with each node once", Params: params, Columns: reduced, Query: merged,
	}, {
		Name: "apoc.search.multiSearchReduced", Description: "the same as `apoc.search.nodeReduced`", Params: params, Columns: reduced, Query: merged,
	}}
}

var searchOperators = []string{"=", "starts with", "ends with", "contains", "<>", "<", "<=", ">", ">=", "=~"}

// search runs a query for each label and property, so that an index can serve it.
func search(reduced bool) func(c *fn.Context, args []value.Value, yield func([]value.Value) error) error {
	return func(c *fn.Context, args []value.Value, yield func([]value.Value) error) (err error) {
		operator := strings.TrimSpace(textOrEmpty(args[1]))
		operator = strings.ToLower(operator[:min(len(operator), maxShown)])
		if operator == "exact" {
			operator = "="
		}
		if !slices.Contains(searchOperators, operator) {
			return invalid("the operator %q is unknown: use exact, starts with, ends with, contains, =, <>, <, <=, >, >= or =~", operator)
		}
		wanted := args[0]
		if wanted.Kind() == value.KindString {
			wanted, err = fromJSON(fn.Map)(c, []value.Value{wanted, value.String("")})
		}
		if err != nil || wanted.IsNull() {
			return cmp.Or(err, invalid("labelPropertyMap must map labels to properties, as in {Person: ['name', 'city'], Company: 'name'}"))
		}
		for i := range wanted.Map().Len() {
			label, given := wanted.Map().At(i)
			keys, _ := toList(c, []value.Value{when(given.IsNull(), value.Int(0), given)})
			for _, key := range keys.List() {
				if key.Kind() != value.KindString {
					return invalid("the properties of %q must be a string or a list of strings", label)
				}
				property := "n." + quoted(key.Str())
				columns := when(reduced, "id(n), [$label], {"+quoted(key.Str())+": "+property+"}", "n")
				err := c.Queries.Run("MATCH (n:"+quoted(label)+") WHERE "+property+" "+operator+" $value RETURN "+columns,
					record("value", args[2], "label", value.String(label)).Map(), func(_ []string, row []value.Value) error { return yield(row) })
				if err != nil {
					return err
				}
			}
		}
		return nil
	}
}
