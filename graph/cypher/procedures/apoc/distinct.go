package apoc

import (
	"slices"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

func distinctProcedures() []*fn.Procedure {
	params := []fn.Param{{Name: "label", Types: fn.Text}, keyText}
	return []*fn.Procedure{{
		Name: "apoc.schema.properties.distinct", Description: "the values that `apoc.schema.properties.distinctCount` finds, as a list", Params: params, Columns: []string{"value"},
		Query: `CALL apoc.schema.properties.distinctCount(label, key) YIELD value AS one RETURN collect(one) AS value`,
	}, {
		Name: "apoc.schema.properties.distinctCount", Params: params, Optional: 2, Columns: []string{"label", "key", "value", "count"}, Call: distinctCount,
		Description: "the values of a property and how often they occur. An empty label or key stands for all that have an index, and needs `schema.read`",
	}}
}

func distinctCount(c *fn.Context, args []value.Value, yield func([]value.Value) error) error {
	label := textOrEmpty(args[0])
	key := textOrEmpty(args[1])
	pairs := [][2]string{{label, key}}
	if label == "" || key == "" {
		if err := c.CheckSchemaAccess(); err != nil {
			return err
		}
		pairs = indexedPairs(c.Graph, label, key)
	}
	const query = `MATCH (n:$(label)) WHERE n[key] IS NOT NULL RETURN label, key, n[key] AS value, count(*) AS count`
	for _, pair := range pairs {
		given := record("label", value.String(pair[0]), "key", value.String(pair[1]))
		if err := c.Queries.Run(query, given.Map(), func(_ []string, row []value.Value) error { return yield(row) }); err != nil {
			return err
		}
	}
	return nil
}

// indexedPairs returns the labels and keys of the indexes of nodes. An empty label or key matches all.
func indexedPairs(g *graph.Graph, label, key string) (pairs [][2]string) {
	for _, x := range g.Schema().Indexes() {
		for _, l := range x.LabelsOrTypes {
			for _, k := range x.Properties {
				if x.Entity == graph.NodeEntity && (label == "" || l == label) && (key == "" || k == key) {
					pairs = append(pairs, [2]string{l, k})
				}
			}
		}
	}
	slices.SortFunc(pairs, func(a, b [2]string) int { return slices.Compare(a[:], b[:]) })
	return slices.Compact(pairs)
}
