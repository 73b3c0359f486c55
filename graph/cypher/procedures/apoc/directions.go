package apoc

import (
	"cmp"
	"slices"
	"strings"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

// step is a kind of relationship to follow: a type, or any for "", in a direction.
type step struct {
	typ       string
	direction graph.Direction
}

// parseSteps reads a pattern such as "KNOWS|OWNS>|<LIKES". Only ">" or "<" stands for all types. An empty pattern stands
// for everything.
func parseSteps(pattern string) []step {
	if strings.TrimSpace(pattern) == "" {
		return []step{{direction: graph.Both}}
	}
	var steps []step
	for part := range strings.SplitSeq(strings.TrimRight(pattern, "|"), "|") {
		steps = append(steps, parseStep(part))
	}
	return steps
}

func parseStep(text string) step {
	s := step{direction: graph.Both}
	arrows := text
	if first, last := strings.IndexByte(text, '`'), strings.LastIndexByte(text, '`'); first < last {
		s.typ = text[first+1 : last]
		arrows = text[:first] + text[last:]
	} else {
		s.typ = strings.Trim(text, "<>: \t\n")
	}
	switch {
	case strings.Contains(arrows, "<"):
		s.direction = graph.Incoming
	case strings.Contains(arrows, ">"):
		s.direction = graph.Outgoing
	}
	return s
}

func (s step) String() string {
	return when(s.direction == graph.Incoming, "<", "") + s.typ + when(s.direction == graph.Outgoing, ">", "")
}

// follow is steps with the ids of their types.
type follow struct {
	direction graph.Direction
	types     []graph.Type
}

// follows groups steps by direction, so that a relationship that meets several of them is found once (unless it leads from
// a node to itself). Types that do not exist are left out.
func follows(g *graph.Graph, steps []step) []follow {
	types := map[graph.Direction][]graph.Type{}
	all := map[graph.Direction]bool{}
	for _, s := range steps {
		if s.typ == "" {
			all[s.direction] = true
		} else if t, ok := g.Type(s.typ); ok {
			types[s.direction] = append(types[s.direction], t)
		}
	}
	if all[graph.Both] || all[graph.Outgoing] && all[graph.Incoming] {
		return []follow{{direction: graph.Both}}
	}
	if len(all) > 0 { // one direction needs no types, so the others count for the other direction only
		types[graph.Outgoing] = append(types[graph.Outgoing], types[graph.Both]...)
		types[graph.Incoming] = append(types[graph.Incoming], types[graph.Both]...)
		delete(types, graph.Both)
	}
	var list []follow
	for _, d := range []graph.Direction{graph.Both, graph.Outgoing, graph.Incoming} {
		if all[d] {
			list = append(list, follow{direction: d})
			continue
		}
		slices.Sort(types[d])
		own := slices.DeleteFunc(slices.Compact(types[d]), func(t graph.Type) bool { return d != graph.Both && slices.Contains(types[graph.Both], t) })
		if len(own) > 0 {
			list = append(list, follow{d, own})
		}
	}
	return list
}

func nodeFunctions() []*fn.Function {
	node := need("node", fn.Node)
	types := or("types", fn.Text, value.String(""))
	ids := need("nodes", fn.Any)
	return []*fn.Function{
		reads(define("apoc.node.degree", "how many relationships the node has. `types` is a pattern such as `'KNOWS|OWNS>|<LIKES'`", fn.Integer, degree, node, types)),
		reads(define("apoc.node.degree.in", "how many relationships of a type reach the node", fn.Integer, directedDegree(graph.Incoming), node, types)),
		reads(define("apoc.node.degree.out", "how many relationships of a type leave the node", fn.Integer, directedDegree(graph.Outgoing), node, types)),
		reads(define("apoc.node.relationship.exists", "whether the node has a relationship of the pattern", fn.Boolean, relationshipExists, node, types)),
		reads(define("apoc.node.relationships.exist", "a map from each part of a pattern of types to whether the node has such a relationship", fn.Map, relationshipsExist, node, types)),
		reads(define("apoc.node.relationship.types", "the types of the node's relationships", fn.List, relationshipTypes, node, types)),
		reads(define("apoc.nodes.relationship.types", "the types of the relationships of several nodes: a list of maps of `node` and `types`", fn.List, eachNode("types", relationshipTypes), ids, types)),
		reads(define("apoc.nodes.relationships.exist", "`apoc.node.relationships.exist()` for several nodes: a list of maps of `node` and `exists`", fn.List, eachNode("exists", relationshipsExist), ids, types)),
		reads(define("apoc.nodes.connected", "whether the nodes are the same, or a relationship of the pattern connects them", fn.Boolean, connected,
			may("start", fn.Node), may("end", fn.Node), types)),
		reads(define("apoc.nodes.isDense", "whether the node has more than 50 relationships", fn.Boolean, isDense, node)),
	}
}

func degreeOf(g *graph.Graph, node graph.NodeID, list []follow) (count int64) {
	for _, f := range list {
		count += int64(g.Degree(node, f.direction, f.types))
	}
	return count
}

// eachDegree calls visit with the degree of a node for each part of a pattern.
func eachDegree(c *fn.Context, args []value.Value, visit func(s step, degree int64) error) error {
	if !exists(c, args[0]) {
		return fn.Deleted(args[0])
	}
	if err := c.Charge(grownBytes * strings.Count(args[1].Str(), "|")); err != nil {
		return err
	}
	for i, s := range parseSteps(args[1].Str()) {
		if err := cmp.Or(c.Poll(i), visit(s, degreeOf(c.Graph, args[0].NodeID(), follows(c.Graph, []step{s})))); err != nil {
			return err
		}
	}
	return nil
}

// degree counts a relationship once for each part of the pattern that it meets.
func degree(c *fn.Context, args []value.Value) (value.Value, error) {
	sum := int64(0)
	err := eachDegree(c, args, func(_ step, degree int64) error {
		sum += degree
		return nil
	})
	return value.Int(sum), err
}

// directedDegree returns the body of a function that takes one type, and no pattern.
func directedDegree(direction graph.Direction) fn.Body {
	return func(c *fn.Context, args []value.Value) (value.Value, error) {
		if !exists(c, args[0]) {
			return value.Null, fn.Deleted(args[0])
		}
		return value.Int(degreeOf(c.Graph, args[0].NodeID(), follows(c.Graph, []step{{args[1].Str(), direction}}))), nil
	}
}

func relationshipExists(c *fn.Context, args []value.Value) (value.Value, error) {
	count, err := degree(c, args)
	if err != nil {
		return value.Null, err
	}
	return value.Bool(count.Int() > 0), nil
}

func relationshipsExist(c *fn.Context, args []value.Value) (value.Value, error) {
	if args[1].Str() == "" {
		return value.Null, nil
	}
	out := entries{context: c}
	err := eachDegree(c, args, func(s step, degree int64) error { return out.set(s.String(), value.Bool(degree > 0)) })
	return out.value(), err
}

// eachRelationship calls visit for each relationship of a node that the steps allow.
func eachRelationship(c *fn.Context, node graph.NodeID, list []follow, visit func(e *graph.Expansion) error) error {
	for _, f := range list {
		e := c.Graph.Expand(node, f.direction, f.types)
		for step := 0; e.Next(); step++ {
			if err := c.Charge(0); err != nil {
				return err
			}
			if err := visit(&e); err != nil {
				return err
			}
		}
	}
	return nil
}

// relationshipTypes returns the types in the order of the pattern, once for each part that the node meets.
func relationshipTypes(c *fn.Context, args []value.Value) (value.Value, error) {
	out := items{context: c}
	err := eachDegree(c, args, func(s step, degree int64) error {
		names := []string{s.typ}
		if s.typ == "" && degree > 0 {
			names = c.TypeNames()
		}
		for _, name := range names {
			err := c.Charge(0)
			if t, ok := c.Graph.Type(name); ok && err == nil && c.Graph.Degree(args[0].NodeID(), s.direction, []graph.Type{t}) > 0 {
				err = out.add(value.String(name))
			}
			if err != nil {
				return err
			}
		}
		return nil
	})
	return out.value(), err
}

// eachNode returns the body of a function that calls another one for several nodes.
func eachNode(key string, one fn.Body) fn.Body {
	return func(c *fn.Context, args []value.Value) (value.Value, error) {
		out := items{context: c}
		err := eachEntity(value.KindNode)(c, args, func(row []value.Value) error {
			found, err := one(c, []value.Value{row[0], args[1]})
			if err != nil || found.IsNull() {
				return err
			}
			return out.add(record("node", row[0], key, found))
		})
		return out.value(), err
	}
}

func connected(c *fn.Context, args []value.Value) (value.Value, error) {
	from, to := args[0], args[1]
	if from.IsNull() || to.IsNull() {
		return value.Bool(false), nil
	}
	if from.NodeID() == to.NodeID() {
		return value.Bool(true), nil
	}
	if !exists(c, from) || !exists(c, to) {
		return value.Null, fn.Deleted(from)
	}
	found := false
	err := eachRelationship(c, from.NodeID(), follows(c.Graph, parseSteps(args[2].Str())), func(e *graph.Expansion) error {
		if e.Other() == to.NodeID() {
			found = true
			return errEnough{}
		}
		return nil
	})
	if err == (errEnough{}) {
		err = nil
	}
	return value.Bool(found), err
}

// dense is the number of relationships from which Neo4j stores those of a node in groups.
const dense = 50

func isDense(c *fn.Context, args []value.Value) (value.Value, error) {
	if !exists(c, args[0]) {
		return value.Null, fn.Deleted(args[0])
	}
	return value.Bool(c.Graph.Degree(args[0].NodeID(), graph.Both, nil) > dense), nil
}
