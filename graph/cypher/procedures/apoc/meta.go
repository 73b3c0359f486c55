package apoc

import (
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

func metaProcedures() []*fn.Procedure {
	config := []fn.Param{{Name: "config", Types: fn.Map}}
	return []*fn.Procedure{
		{
			Name: "apoc.meta.data", Description: "the properties of each label and type, and which labels the types connect, from about `sample` (1 000) nodes of each label, or all for -1",
			Params: config, Optional: 1,
			Columns: dataColumns, Call: metaData,
		}, {
			Name: "apoc.meta.data.of", Description: "what `apoc.meta.data` finds, for the nodes of a query's result, or of a map of `nodes` and `relationships`", Optional: 1,
			Params: []fn.Param{{Name: "graph", Types: fn.Text | fn.Map}, config[0]}, Columns: dataColumns, Volatile: true, Call: metaDataOf,
		}, {
			Name: "apoc.meta.schema", Description: "what `apoc.meta.data` finds, as a map from each label and type to a description", Params: config, Optional: 1,
			Columns: []string{"value"}, Call: metaSchema,
		}, {
			Name: "apoc.meta.graph", Description: "a node for each label, with its `name` and `count`, and the relationships between them, with `type`, `count`, `out` and `in`", Params: config, Optional: 1,
			Columns: []string{"nodes", "relationships"}, Apart: true, Call: metaGraph,
		}, {
			Name: "apoc.meta.graphSample", Description: "the same as `apoc.meta.graph`; APOC's may also have relationships that do not exist", Params: config, Optional: 1,
			Columns: []string{"nodes", "relationships"}, Apart: true, Call: metaGraph,
		}, {
			Name: "apoc.meta.subGraph", Description: "the result of `apoc.meta.graph` for some `labels` and `rels`", Params: config,
			Columns: []string{"nodes", "relationships"}, Apart: true, Call: metaGraph,
		}, {
			Name: "apoc.meta.stats", Description: "exact counts of nodes, relationships, labels and types. For `relTypes` and `stats` it reads all relationships",
			Columns: statsColumns, Call: metaStats,
		},
	}
}

func metaFilters(c *fn.Context, config value.Value) (labels, types nameFilter, err error) {
	if labels, err = newNameFilter(c, config, []string{"includeLabels", "labels"}, []string{"excludeLabels", "excludes"}); err == nil {
		types, err = newNameFilter(c, config, []string{"includeRels", "rels"}, []string{"excludeRels", "excludes"})
	}
	return labels, types, err
}

// nameFilter holds the labels, or the types, that a configuration includes and excludes.
type nameFilter struct{ include, exclude *bag }

func newNameFilter(c *fn.Context, config value.Value, include, exclude []string) (f nameFilter, err error) {
	if f.include, err = named(c, config, include); err == nil {
		f.exclude, err = named(c, config, exclude)
	}
	return f, err
}

// named returns the names in some lists of a configuration.
func named(c *fn.Context, config value.Value, keys []string) (*bag, error) {
	s := settings{m: mapOrEmpty(config)}
	names, _ := bagOf(c, nil)
	for _, key := range keys {
		if list := s.get(key, fn.List); !list.IsNull() {
			for _, name := range list.List() {
				if err := c.Worked(name); err != nil {
					return nil, err
				}
				if _, err := names.add(name); err != nil {
					return nil, err
				}
			}
		}
	}
	return names, s.err
}

func (f nameFilter) leavesOut(name string) bool {
	return f.exclude.count(value.String(name)) > 0 || len(f.include.entries) > 0 && f.include.count(value.String(name)) == 0
}
