package apoc

import (
	"cmp"

	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

// graphProcedures return a map of real nodes and relationships, as the exports take it.
func graphProcedures() []*fn.Procedure {
	from := func(name, description string, collect func(s *entitySet, args []value.Value, properties *entries) error, params ...fn.Param) *fn.Procedure {
		return &fn.Procedure{
			Name: name, Description: description, Params: append(params, fn.Param{Name: "name", Types: fn.Text}, propMap), Columns: []string{"graph"},
			Call: func(c *fn.Context, args []value.Value, yield func([]value.Value) error) error {
				s := &entitySet{context: c}
				properties := &entries{context: c}
				given := args[len(params)+1]
				if err := cmp.Or(properties.setAll(mapOrEmpty(given)), collect(s, args[:len(params)], properties)); err != nil {
					return err
				}
				return yield([]value.Value{record(
					"name", args[len(params)], "nodes", value.List(s.nodes), "relationships", value.List(s.relationships),
					"properties", when(given.IsNull() && properties.value().Map().Len() == 0, given, properties.value()),
				)})
			},
		}
	}
	inArguments := func(s *entitySet, args []value.Value, _ *entries) error { return s.add(value.List(args)) }
	query := from("apoc.graph.fromCypher", "a map of `name`, `properties`, and the `nodes` and `relationships` of the result of a reading query. Its other columns become properties", inResult,
		fn.Param{Name: "statement", Types: fn.Text}, fn.Param{Name: "params", Types: fn.Map})
	query.Volatile = true
	return []*fn.Procedure{
		from("apoc.graph.from", "a map of `name`, `properties`, and the `nodes` and `relationships` in a value", inArguments, fn.Param{Name: "data", Types: fn.Any}),
		from("apoc.graph.fromData", "a map of `name`, `properties`, and the `nodes` and `relationships` of two lists", inArguments, fn.Param{Name: "nodes", Types: fn.List}, fn.Param{Name: "rels", Types: fn.List}),
		from("apoc.graph.fromPath", "a map of `name`, `properties`, and the `nodes` and `relationships` of a path", inArguments, fn.Param{Name: "path", Types: fn.Path}),
		from("apoc.graph.fromPaths", "a map of `name`, `properties`, and the `nodes` and `relationships` of paths", inArguments, fn.Param{Name: "paths", Types: fn.List}),
		from("apoc.graph.fromDB", "a map of `name`, `properties`, and the `nodes` and `relationships` of the database", func(s *entitySet, _ []value.Value, _ *entries) error {
			all := wholeGraph(s.context)
			return cmp.Or(all.nodes.each(s.add), all.relationships.each(s.add))
		}),
		query,
	}
}

func inResult(s *entitySet, args []value.Value, properties *entries) error {
	if args[0].IsNull() {
		return invalid("the query is null")
	}
	others := map[string]value.Value{}
	err := s.context.Queries.Run(args[0].Str(), mapOrEmpty(args[1]), func(columns []string, row []value.Value) error {
		for i, v := range row {
			before := s.met
			if err := s.add(v); err != nil {
				return err
			}
			if s.met == before {
				if err := s.context.Charge(int(max(0, v.Spread()-others[columns[i]].Spread()))); err != nil {
					return err
				}
				others[columns[i]] = v
			}
		}
		return nil
	})
	for key, v := range others {
		err = cmp.Or(err, properties.set(key, v))
	}
	return err
}
