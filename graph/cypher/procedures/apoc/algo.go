package apoc

import (
	"cmp"
	"math"
	"strconv"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

func algorithmProcedures() []*fn.Procedure {
	text := func(name string) fn.Param { return fn.Param{Name: name, Types: fn.Text} }
	between := func(more ...fn.Param) []fn.Param {
		return append([]fn.Param{{Name: "startNode", Types: fn.Node}, {Name: "endNode", Types: fn.Node}, text("relTypesAndDirections")}, more...)
	}
	weight := text("weightPropertyName")
	config := fn.Param{Name: "config", Types: fn.Map}
	weighted := []string{"path", "weight"}
	return []*fn.Procedure{{
		Name: "apoc.algo.dijkstra", Description: "the path with the lowest sum of weights, or several, the lightest first. Weights cannot be negative",
		Params:   between(weight, fn.Param{Name: "defaultWeight", Types: fn.Number}, fn.Param{Name: "numberOfWantedPaths", Types: fn.Integer}),
		Optional: 2, Columns: weighted, Call: func(c *fn.Context, args []value.Value, yield func([]value.Value) error) error {
			wanted := when(args[5].IsNull(), value.Int(1), args[5])
			return lightestPaths(c, args, args[3], when(args[4].IsNull(), value.Float(math.NaN()), args[4]), wanted.Int(), yield)
		},
	}, {
		Name: "apoc.algo.aStar", Description: "the lightest path. It is found without the coordinates",
		Params:  between(weight, text("latPropertyName"), text("lonPropertyName")),
		Columns: weighted, Call: func(c *fn.Context, args []value.Value, yield func([]value.Value) error) error {
			return lightestPaths(c, args, args[3], value.Null, 1, yield)
		},
	}, {
		Name: "apoc.algo.aStarConfig", Description: "the path with the lowest sum of weights, with a `config` such as `{weight: 'distance', default: 1.0}`", Params: between(config),
		Columns: weighted, Call: func(c *fn.Context, args []value.Value, yield func([]value.Value) error) error {
			s := settings{m: mapOrEmpty(args[3])}
			key := cmp.Or(s.text("weight"), "distance")
			otherwise := s.get("default", fn.Number)
			if s.err != nil {
				return s.err
			}
			return lightestPaths(c, args, value.String(key), when(otherwise.IsNull(), value.Float(math.MaxFloat64), otherwise), 1, yield)
		},
	}, {
		Name: "apoc.algo.allSimplePaths", Description: "all paths between two nodes that repeat no node, and have at most `maxNodes` relationships",
		Params: between(fn.Param{Name: "maxNodes", Types: fn.Integer}), Columns: []string{"path"}, Call: allSimplePaths,
	}, {
		Name: "apoc.nodes.cycles", Description: "for each node, the shortest cycle through each node that it leads to. `config` can have `relTypes` and `maxDepth`",
		Params: []fn.Param{{Name: "nodes", Types: fn.List}, config}, Optional: 1, Columns: []string{"path"}, Call: cycles,
	}}
}

// route reads the first three arguments of a search between two nodes.
func route(c *fn.Context, args []value.Value) (from, to graph.NodeID, steps []follow, err error) {
	for _, end := range args[:2] {
		if end.IsNull() {
			return 0, 0, nil, invalid("startNode and endNode cannot be null")
		}
		if !exists(c, end) {
			return 0, 0, nil, fn.Deleted(end)
		}
	}
	return args[0].NodeID(), args[1].NodeID(), follows(c.Graph, parseSteps(textOrEmpty(args[2]))), nil
}

func textOrEmpty(v value.Value) string {
	if v.IsNull() {
		return ""
	}
	return v.Str()
}

// weightOf also takes a number in a string, as an import leaves it.
func weightOf(v value.Value) (float64, error) {
	weight, ok := v.Number()
	if v.Kind() == value.KindString && len(v.Str()) <= maxDirective {
		parsed, err := strconv.ParseFloat(v.Str(), 64)
		weight, ok = parsed, err == nil
	}
	switch {
	case !ok:
		return 0, invalid("the weight of a relationship must be a number, found %s", v.Kind())
	case weight < 0:
		return 0, invalid("the weight of a relationship cannot be negative, found %v", weight)
	}
	return weight, nil
}

func allSimplePaths(c *fn.Context, args []value.Value, yield func([]value.Value) error) error {
	from, to, steps, err := route(c, args)
	if err != nil || args[3].IsNull() || args[3].Int() < 0 {
		return err
	}
	w := walk{
		context: c, max: int(min(args[3].Int(), math.MaxInt32)), unique: nodePath, deep: true, steps: [][]follow{steps},
		judge: func(b *branch) (bool, bool) { return b.node == to, b.node != to },
		visit: func(b *branch) error { return yield([]value.Value{b.path()}) },
	}
	return w.run([]graph.NodeID{from})
}

func cycles(c *fn.Context, args []value.Value, yield func([]value.Value) error) error {
	s := settings{m: mapOrEmpty(args[1])}
	depth := int(s.number("maxDepth", math.MaxInt32))
	names, err := named(c, args[1], []string{"relTypes"})
	err = cmp.Or(err, s.err)
	if err != nil {
		return err
	}
	var wanted []step
	for _, name := range names.entries {
		if name.item.Kind() != value.KindString || name.item.Str() == "" {
			return invalid("relTypes must be a list of types")
		}
		wanted = append(wanted, step{typ: name.item.Str(), direction: graph.Outgoing})
	}
	steps := follows(c.Graph, when(wanted == nil, []step{{direction: graph.Outgoing}}, wanted))
	return eachEntity(value.KindNode)(c, args, func(row []value.Value) error {
		start := row[0].NodeID()
		tried := map[graph.NodeID]bool{}
		return eachRelationship(c, start, steps, func(e *graph.Expansion) error {
			if tried[e.Other()] {
				return nil
			}
			tried[e.Other()] = true
			back, err := shortestPath(c, e.Other(), start, steps, depth)
			if err = cmp.Or(err, c.Charge(seenBytes)); back == nil || err != nil {
				return err
			}
			return yield([]value.Value{value.PathOf(&value.Path{
				Nodes: append([]graph.NodeID{start}, back.Nodes...), Relationships: append([]graph.RelationshipID{e.Relationship()}, back.Relationships...),
			})})
		})
	})
}

// shortestPath returns nil if there is none of at most depth relationships.
func shortestPath(c *fn.Context, from, to graph.NodeID, steps []follow, depth int) (found *value.Path, err error) {
	w := walk{
		context: c, max: depth, unique: nodeGlobal, steps: [][]follow{steps},
		judge: func(b *branch) (bool, bool) { return b.node == to, true },
		visit: func(b *branch) error {
			found = b.path().Path()
			return errEnough{}
		},
	}
	err = briefly(c, func() error {
		if err := w.run([]graph.NodeID{from}); err != (errEnough{}) {
			return err
		}
		return nil
	})
	return found, err
}
