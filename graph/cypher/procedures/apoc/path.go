package apoc

import (
	"slices"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

func pathFunctions() []*fn.Function {
	path := need("path", fn.Path)
	return []*fn.Function{
		define("apoc.path.elements", "the nodes and relationships of a path in turn", fn.List, func(c *fn.Context, args []value.Value) (value.Value, error) {
			elements := pathElements(args[0].Path())
			return c.ListOf(len(elements), func(i int) (value.Value, error) { return elements[i], nil })
		}, path),
		define("apoc.path.slice", "a part of a path: `length` relationships from the node at `offset` on", fn.Path, slicePath,
			path, or("offset", fn.Integer, value.Int(0)), or("length", fn.Integer, value.Int(-1))),
		define("apoc.path.combine", "two paths in one. The second begins where the first ends", fn.Path, combinePaths, may("path1", fn.Path), may("path2", fn.Path)),
		reads(define("apoc.path.create", "a path from a node along relationships", fn.Path, createPath, need("startNode", fn.Node), or("rels", fn.List, empty))),
	}
}

func slicePath(_ *fn.Context, args []value.Value) (value.Value, error) {
	p := args[0].Path()
	from := min(max(args[1].Int(), 0), int64(len(p.Relationships)))
	to := int64(len(p.Relationships))
	if length := args[2].Int(); length >= 0 {
		to = min(to, from+min(length, to))
	}
	return value.PathOf(&value.Path{Nodes: p.Nodes[from : to+1], Relationships: p.Relationships[from:to]}), nil
}

func combinePaths(_ *fn.Context, args []value.Value) (value.Value, error) {
	if args[0].IsNull() || args[1].IsNull() {
		return when(args[0].IsNull(), args[1], args[0]), nil
	}
	first := args[0].Path()
	second := args[1].Path()
	if first.Nodes[len(first.Nodes)-1] != second.Nodes[0] {
		return value.Null, invalid("Paths don't connect on their end and start-nodes: the second must begin where the first ends")
	}
	return value.PathOf(&value.Path{
		Nodes: slices.Concat(first.Nodes, second.Nodes[1:]), Relationships: slices.Concat(first.Relationships, second.Relationships),
	}), nil
}

func createPath(c *fn.Context, args []value.Value) (value.Value, error) {
	at := args[0].NodeID()
	p := &value.Path{Nodes: []value.NodeID{at}}
	for _, v := range args[1].List() {
		if v.IsNull() {
			continue
		}
		if v.Kind() != value.KindRelationship || !exists(c, v) {
			return value.Null, invalid("expected a list of relationships, found %s", v.Kind())
		}
		switch r, _ := c.Graph.Relationship(v.RelationshipID()); at {
		case r.Start:
			at = r.End
		case r.End:
			at = r.Start
		default:
			return value.Null, invalid("the relationships do not form a path")
		}
		p.Nodes = append(p.Nodes, at)
		p.Relationships = append(p.Relationships, v.RelationshipID())
		if err := c.Charge(4 * valueBytes); err != nil {
			return value.Null, err
		}
	}
	return value.PathOf(p), nil
}

func pathProcedures() []*fn.Procedure {
	start := fn.Param{Name: "startNode", Types: fn.Any}
	config := fn.Param{Name: "config", Types: fn.Map}
	path := []string{"path"}
	return []*fn.Procedure{
		{
			Name: "apoc.path.expand", Columns: path, Call: expandPaths,
			Description: "paths from a node, shorter ones first. Filters as for `apoc.path.expandConfig`",
			Params: []fn.Param{
				start, {Name: "relFilter", Types: fn.Text}, {Name: "labelFilter", Types: fn.Text}, {Name: "minDepth", Types: fn.Integer}, {Name: "maxDepth", Types: fn.Integer},
			},
		}, {
			Name: "apoc.path.expandConfig", Params: []fn.Param{start, config}, Columns: path,
			Description: "paths from a node. `config` can have `minLevel`, `maxLevel`, `relationshipFilter` (`'KNOWS|OWNS>|<LIKES'`), `labelFilter` " +
				"(`'+Allowed|-Denied|>End|/Terminator'`), `sequence`, `uniqueness`, `bfs`, `limit`, `optional`, `filterStartNode`, `beginSequenceAtStart`, `endNodes`, " +
				"`terminatorNodes`, `allowlistNodes` and `denylistNodes`. A path must pass both the labels and the lists of nodes",
			Call: eachPath(relationshipPath, func(b *branch) value.Value { return b.path() }),
		}, {
			Name: "apoc.path.spanningTree", Description: "one path to each node that can be reached, with the `config` of `apoc.path.expandConfig`", Params: []fn.Param{start, config}, Columns: path,
			Call: eachPath(nodeGlobal, func(b *branch) value.Value { return b.path() }),
		}, {
			Name: "apoc.path.subgraphNodes", Description: "the nodes that can be reached, with the `config` of `apoc.path.expandConfig`", Params: []fn.Param{start, config}, Columns: []string{"node"},
			Call: eachPath(nodeGlobal, func(b *branch) value.Value { return value.Node(b.node) }),
		}, {
			Name: "apoc.path.subgraphAll", Description: "the nodes that can be reached, and all relationships between them", Params: []fn.Param{start, config},
			Columns: []string{"nodes", "relationships"}, Call: subgraphAll,
		}, {
			Name: "apoc.algo.cover", Description: "the relationships between some nodes", Params: []fn.Param{{Name: "nodes", Types: fn.Any}}, Columns: []string{"rel"}, Call: coverNodes,
		},
	}
}

// startsOf returns the nodes in an argument.
func startsOf(c *fn.Context, v value.Value) ([]graph.NodeID, error) {
	var starts []graph.NodeID
	err := eachEntity(value.KindNode)(c, []value.Value{v}, func(row []value.Value) error {
		if !exists(c, row[0]) {
			return fn.Deleted(row[0])
		}
		starts = append(starts, row[0].NodeID())
		return c.Charge(valueBytes)
	})
	return starts, err
}

// eachPath returns the code of a procedure that yields something for each path of a walk.
func eachPath(unique uniqueness, result func(b *branch) value.Value) func(c *fn.Context, args []value.Value, yield func([]value.Value) error) error {
	return func(c *fn.Context, args []value.Value, yield func([]value.Value) error) error {
		p, err := newPathConfig(c, args[1], unique)
		if err != nil {
			return err
		}
		return p.each(args[0], func(b *branch) error { return yield([]value.Value{result(b)}) }, func() error { return yield([]value.Value{value.Null}) })
	}
}

// each walks from the start nodes. It calls none if there is no path and the configuration asks for a row nevertheless.
func (p *pathConfig) each(start value.Value, visit func(b *branch) error, none func() error) error {
	starts, err := startsOf(p.context, start)
	if err != nil {
		return err
	}
	count := int64(0)
	p.visit = func(b *branch) error {
		count++
		if err := visit(b); err != nil || count != p.limit {
			return err
		}
		return errEnough{}
	}
	if p.limit == 0 {
		starts = nil
	}
	if err := p.run(starts); err != nil && err != (errEnough{}) {
		return err
	}
	if count == 0 && p.optional {
		return none()
	}
	return nil
}

func expandPaths(c *fn.Context, args []value.Value, yield func([]value.Value) error) error {
	config := record("relationshipFilter", args[1], "labelFilter", args[2], "minLevel", args[3], "maxLevel", args[4])
	return eachPath(relationshipPath, func(b *branch) value.Value { return b.path() })(c, []value.Value{args[0], config}, yield)
}

func subgraphAll(c *fn.Context, args []value.Value, yield func([]value.Value) error) error {
	p, err := newPathConfig(c, args[1], nodeGlobal)
	if err != nil {
		return err
	}
	nodes := items{context: c}
	if err := p.each(args[0], func(b *branch) error { return nodes.add(value.Node(b.node)) }, func() error { return nil }); err != nil {
		return err
	}
	relationships := items{context: c}
	if err := cover(c, nodes.list, relationships.add); err != nil {
		return err
	}
	return yield([]value.Value{nodes.value(), relationships.value()})
}

// cover calls visit for each relationship between some nodes.
func cover(c *fn.Context, nodes []value.Value, visit func(v value.Value) error) error {
	if err := c.Charge(seenBytes * len(nodes)); err != nil {
		return err
	}
	among := make(map[graph.NodeID]bool, len(nodes))
	for _, node := range nodes {
		among[node.NodeID()] = true
	}
	for _, node := range nodes {
		if !among[node.NodeID()] {
			continue // it is in the list twice
		}
		err := eachRelationship(c, node.NodeID(), []follow{{direction: graph.Outgoing}}, func(e *graph.Expansion) error {
			if _, both := among[e.Other()]; !both {
				return nil
			}
			return visit(value.Relationship(e.Relationship()))
		})
		if err != nil {
			return err
		}
		among[node.NodeID()] = false
	}
	return nil
}

func coverNodes(c *fn.Context, args []value.Value, yield func([]value.Value) error) error {
	nodes := items{context: c}
	err := eachEntity(value.KindNode)(c, args, func(row []value.Value) error { return nodes.add(row[0]) })
	if err != nil {
		return err
	}
	return cover(c, nodes.list, func(v value.Value) error { return yield([]value.Value{v}) })
}

func neighborProcedures() []*fn.Procedure {
	params := []fn.Param{{Name: "node", Types: fn.Node}, {Name: "relTypes", Types: fn.Text}, {Name: "distance", Types: fn.Integer}}
	var all []*fn.Procedure
	for _, one := range []struct {
		name, description string
		columns           []string
		call              func(hops [][]value.Value, yield func([]value.Value) error) error
	}{
		{"tohop", "the nodes up to a distance. `relTypes` is a pattern such as `'KNOWS|OWNS>|<LIKES'`; without one there are no rows", []string{"node"}, eachHop},
		{"athop", "the nodes at exactly this distance", []string{"node"}, func(hops [][]value.Value, yield func([]value.Value) error) error {
			return eachHop(hops[len(hops)-1:], yield)
		}},
		{"byhop", "a list of the nodes at each distance", []string{"nodes"}, func(hops [][]value.Value, yield func([]value.Value) error) error {
			for _, nodes := range hops {
				if err := yield([]value.Value{value.List(nodes)}); err != nil {
					return err
				}
			}
			return nil
		}},
		{"tohop.count", "how many nodes there are up to a distance", []string{"value"}, func(hops [][]value.Value, yield func([]value.Value) error) error {
			count := 0
			for _, nodes := range hops {
				count += len(nodes)
			}
			return yield([]value.Value{value.Int(int64(count))})
		}},
		{"athop.count", "how many nodes there are at exactly this distance", []string{"value"}, func(hops [][]value.Value, yield func([]value.Value) error) error {
			return yield([]value.Value{value.Int(int64(len(hops[len(hops)-1])))})
		}},
		{"byhop.count", "how many nodes there are at each distance, as a list", []string{"value"}, func(hops [][]value.Value, yield func([]value.Value) error) error {
			counts := make([]value.Value, len(hops))
			for i, nodes := range hops {
				counts[i] = value.Int(int64(len(nodes)))
			}
			return yield([]value.Value{value.List(counts)})
		}},
	} {
		all = append(all, &fn.Procedure{
			Name: "apoc.neighbors." + one.name, Description: one.description, Params: params, Optional: 2, Columns: one.columns,
			Call: func(c *fn.Context, args []value.Value, yield func([]value.Value) error) error {
				hops, err := hopsOf(c, args)
				if err != nil || len(hops) == 0 {
					return err
				}
				return one.call(hops, yield)
			},
		})
	}
	return all
}

func eachHop(hops [][]value.Value, yield func([]value.Value) error) error {
	for _, nodes := range hops {
		for _, node := range nodes {
			if err := yield([]value.Value{node}); err != nil {
				return err
			}
		}
	}
	return nil
}

// maxHops is the maximum distance between neighbours.
const maxHops = 1 << 10

// hopsOf returns the nodes at each distance from 1 on.
func hopsOf(c *fn.Context, args []value.Value) ([][]value.Value, error) {
	distance := int64(1)
	if !args[2].IsNull() {
		distance = args[2].Int()
	}
	if args[0].IsNull() || distance < 1 || args[1].IsNull() || args[1].Str() == "" {
		return nil, nil
	}
	if distance > maxHops {
		return nil, invalid("the distance can be at most %d", maxHops)
	}
	starts, err := startsOf(c, args[0])
	if err != nil {
		return nil, err
	}
	hops := make([][]value.Value, distance)
	w := walk{
		context: c, min: 1, max: int(distance), unique: nodeGlobal, steps: [][]follow{follows(c.Graph, parseSteps(args[1].Str()))},
		judge: func(*branch) (include, further bool) { return true, true },
		visit: func(b *branch) error {
			hops[b.depth-1] = value.Append(hops[b.depth-1], value.Node(b.node))
			return c.Charge(grownBytes)
		},
	}
	return hops, w.run(starts)
}
