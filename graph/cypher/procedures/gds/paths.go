package gds

import (
	"cmp"
	"math"
	"slices"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/cypher/procedures/algorithm"
	"github.com/hivellm/nexus/graph/value"
)

const (
	pathColumns    = "index sourceNode targetNode totalCost nodeIds costs path"
	searchColumns  = "relationshipsWritten preProcessingMillis computeMillis postProcessingMillis writeMillis configuration"
	pathStepBytes  = 3 * valueBytes
	aNode, someIDs = fn.Node | fn.Integer, fn.Node | fn.Integer | fn.List
)

var searches = []*definition{
	pathSearch("shortestPath.dijkstra", "a cheapest path to each of some nodes", dijkstra),
	pathSearch("allShortestPaths.dijkstra", "a cheapest path to every node", func(*options) search {
		return func(v *view, source uint32, visit func(algorithm.Path) error) error {
			return algorithm.Dijkstra(v, v.graph, algorithm.DijkstraOptions{Source: source}, visit)
		}
	}),
	pathSearch("shortestPath.astar", "a cheapest path, guided by coordinates", aStar),
	pathSearch("shortestPath.yens", "the k cheapest paths", yen),
	{name: "bfs", description: "the nodes in breadth-first order", streamed: "sourceNode nodeIds path", written: searchColumns, product: fixedRelationships, lacks: []mode{modeWrite}, configure: breadthFirst},
	{
		name: "allShortestPaths", description: "the distances between all nodes", streamed: "sourceNodeId targetNodeId distance", weighted: true,
		lacks: []mode{modeStats, modeMutate, modeWrite}, configure: allDistances,
	},
}

// search finds paths from a source.
type search func(v *view, source uint32, visit func(algorithm.Path) error) error

func requiredNode(o *options, key string) value.Value {
	defer o.require(key)
	return o.get(key, aNode, value.Null)
}

func dijkstra(o *options) search {
	one := o.get("targetNode", aNode, value.Null)
	several := o.get("targetNodes", someIDs, value.Null)
	if one.IsNull() == (len(itemsOf(several)) == 0) {
		o.fail("%s needs either targetNode or targetNodes", o.of)
	}
	if !one.IsNull() {
		several = one
	}
	return func(v *view, source uint32, visit func(algorithm.Path) error) error {
		targets, err := v.nodesOf("the target", several)
		if err != nil || len(targets) == 0 {
			return err
		}
		return algorithm.Dijkstra(v, v.graph, algorithm.DijkstraOptions{Source: source, Targets: targets}, visit)
	}
}

func aStar(o *options) search {
	target := requiredNode(o, "targetNode")
	latitude := o.requiredName("latitudeProperty")
	longitude := o.requiredName("longitudeProperty")
	return func(v *view, source uint32, visit func(algorithm.Path) error) error {
		settings := algorithm.AStarOptions{Source: source}
		var errs [3]error
		settings.Target, errs[0] = v.node("targetNode", target)
		settings.Latitudes, errs[1] = v.floats(latitude)
		settings.Longitudes, errs[2] = v.floats(longitude)
		if err := cmp.Or(errs[:]...); err != nil {
			return err
		}
		return algorithm.AStar(v, v.graph, settings, visit)
	}
}

func yen(o *options) search {
	given := requiredNode(o, "targetNode")
	k := o.count("k", 1, 1)
	return func(v *view, source uint32, visit func(algorithm.Path) error) error {
		target, err := v.node("targetNode", given)
		if err != nil {
			return err
		}
		v.growth += float64(k) * pathBytes(v)
		return algorithm.Yen(v, v.graph, algorithm.YenOptions{Source: source, Target: target, K: k}, visit)
	}
}

func pathSearch(name, description string, configure func(*options) search) *definition {
	d := &definition{name: name, description: description, streamed: pathColumns, written: searchColumns, product: fixedRelationships, weighted: true}
	d.configure = func(c *fn.Context, o *options, m mode) func(*view) (*outcome, error) {
		given := requiredNode(o, "sourceNode")
		find := configure(o)
		rows := pathRows{ids: c.Yields(4), costs: c.Yields(5), path: c.Yields(6)}
		if m != modeStream {
			rows = pathRows{ids: m == modeWrite && o.flag("writeNodeIds"), costs: m == modeWrite && o.flag("writeCosts")}
		}
		return func(v *view) (*outcome, error) {
			source, err := v.node("sourceNode", given)
			rows.view = v
			if err != nil {
				return nil, err
			}
			v.growth = float64(len(v.ids)) * pairBytes
			if m != modeStream && (rows.ids || rows.costs) {
				v.growth += float64(len(v.ids)) * pathBytes(v)
			}
			each := func(visit func(algorithm.Path) error) error { return find(v, source, visit) }
			if m == modeStream {
				return &outcome{pairs: &pairs{stream: func(yield func([]value.Value) error) error { return rows.stream(each, yield) }}}, nil
			}
			return rows.collect(each)
		}
	}
	return d
}

// pathRows turns paths into rows or relationships. ids, costs and path say which of their lists are wanted.
type pathRows struct {
	*view
	ids, costs, path bool
	longest          int // of the paths that were charged
}

func (p *pathRows) stream(each func(func(algorithm.Path) error) error, yield func([]value.Value) error) error {
	row := make([]value.Value, 7)
	index := 0
	return each(func(path algorithm.Path) (err error) {
		last := len(path.Nodes) - 1
		if last > p.longest && (p.ids || p.costs || p.path) {
			if err := p.Reserve(int64(last-p.longest) * pathStepBytes); err != nil {
				return err
			}
			p.longest = last
		}
		row[0] = integer(index)
		row[1] = p.id(path.Nodes[0])
		row[2] = p.id(path.Nodes[last])
		row[3] = value.Float(path.Costs[last])
		index++
		if p.ids {
			row[4] = listOf(path.Nodes, p.id)
		}
		if p.costs {
			row[5] = listOf(path.Costs, value.Float)
		}
		if p.path {
			if row[6], err = p.storedPath(path); err != nil {
				return err
			}
			if row[6].IsNull() && !p.ids {
				return errNoPath
			}
		}
		return cmp.Or(p.Step(4*last), yield(row))
	})
}

var errNoPath = invalid("the column path is not supported where the database has no relationship for a step: use gds.util.asNodes(nodeIds)")

// collect returns a relationship from the source to the target of each path.
func (p *pathRows) collect(each func(func(algorithm.Path) error) error) (*outcome, error) {
	var found []pair
	err := each(func(path algorithm.Path) error {
		last := len(path.Nodes) - 1
		one := pair{source: path.Nodes[0], target: path.Nodes[last], weight: path.Costs[last]}
		if p.ids || p.costs {
			if err := p.Reserve(512 + int64(last)*pathStepBytes); err != nil {
				return err
			}
			one.more = map[string]value.Value{}
		}
		if p.ids {
			one.more["nodeIds"] = listOf(path.Nodes, p.id)
		}
		if p.costs {
			one.more["costs"] = listOf(path.Costs, value.Float)
		}
		return grow(p.runner, &found, one)
	})
	return &outcome{pairs: &pairs{count: len(found), at: func(i uint32) pair { return found[i] }, key: "totalCost"}}, err
}

// storedPath returns a path over relationships of the database, or null if a step has none.
func (v *view) storedPath(path algorithm.Path) (value.Value, error) {
	stored := &value.Path{Nodes: make([]value.NodeID, len(path.Nodes)), Relationships: make([]value.RelationshipID, len(path.Edges))}
	for i, u := range path.Nodes {
		stored.Nodes[i] = graph.NodeID(v.ids[u])
		if !v.exists(u) {
			return value.Null, nil
		}
	}
	for i, edge := range path.Edges {
		id, found, err := v.storedStep(stored.Nodes[i], stored.Nodes[i+1], edge)
		stored.Relationships[i] = id
		if !found || err != nil {
			return value.Null, err
		}
	}
	return value.PathOf(stored), nil
}

// storedStep finds the relationship of a projected type that an edge most likely is: one with its weight, and then with its direction.
func (v *view) storedStep(from, to graph.NodeID, edge uint32) (best graph.RelationshipID, found bool, err error) {
	near := from
	far := to
	bestScore := 0
	if v.Graph.Degree(to, graph.Both, nil) < v.Graph.Degree(from, graph.Both, nil) {
		near, far = to, from
	}
	for e := v.Graph.Expand(near, graph.Both, nil); e.Next() && err == nil; err = v.Step(2) {
		for i := 0; i < len(v.types) && e.Other() == far; i++ {
			s, score := v.types[i], 1
			if s.storedType != "" && s.storedType != v.Graph.TypeName(e.Type()) {
				continue
			}
			if e.Outgoing() == (near == from) {
				score++
			}
			if at := slices.Index(s.keys, v.weight); at >= 0 {
				key, known := v.Graph.PropertyKey(s.storedKeys[at])
				if weight, ok := v.Graph.RelationshipProperty(e.Relationship(), key).Number(); known && ok && weight == v.graph.Weights[edge] {
					score += 2
				}
			}
			if score > bestScore {
				best = e.Relationship()
				bestScore = score
			}
		}
	}
	return best, bestScore > 0, err
}

func breadthFirst(c *fn.Context, o *options, m mode) func(*view) (*outcome, error) {
	source := requiredNode(o, "sourceNode")
	targets := o.get("targetNodes", someIDs, value.List(nil))
	settings := algorithm.BFSOptions{MaxDepth: int(o.integer("maxDepth", -1, -1, math.MaxInt))}
	if m == modeStream && c.Yields(2) && !c.Yields(1) {
		o.keep(errNoPath)
	}
	return func(v *view) (_ *outcome, err error) {
		if settings.Source, err = v.node("sourceNode", source); err != nil {
			return nil, err
		}
		if settings.Targets, err = v.nodesOf("targetNodes", targets); err != nil {
			return nil, err
		}
		result, err := algorithm.BFS(v, v.graph, settings)
		nodes := result.Nodes
		return &outcome{pairs: &pairs{
			count: len(nodes) - 1, at: func(i uint32) pair { return pair{source: nodes[i], target: nodes[i+1]} },
			stream: func(yield func([]value.Value) error) error {
				if err := v.Reserve(int64(len(nodes)) * valueBytes); err != nil {
					return err
				}
				return yield([]value.Value{v.id(settings.Source), listOf(nodes, v.id), value.Null})
			},
		}}, err
	}
}

// allDistances has a row from each node to itself only with weights, as GDS does.
func allDistances(*fn.Context, *options, mode) func(*view) (*outcome, error) {
	return func(v *view) (*outcome, error) {
		return &outcome{pairs: &pairs{stream: func(yield func([]value.Value) error) error {
			var row [3]value.Value
			return algorithm.AllDistances(v, v.graph, func(source, target uint32, cost float64) error {
				if source == target && v.weight == "" {
					return nil
				}
				row = [...]value.Value{v.id(source), v.id(target), value.Float(cost)}
				return yield(row[:])
			})
		}}}, nil
	}
}
