package gds

import (
	"errors"
	"math"
	"slices"

	"github.com/hivellm/nexus/graph/cypher/procedures/algorithm"
	"github.com/hivellm/nexus/graph/value"
)

// view is the part of a projection that a call has chosen. Its nodes have numbers of their own.
type view struct {
	*runner
	of *projection
	// ids has the ids of its nodes in ascending order, and nodes their numbers in the projection; that is nil if they are the same.
	ids    []uint64
	nodes  []uint32
	labels []string
	types  []*relationships
	// weight is the relationship property that graph has as weights, or "".
	weight string
	graph  *algorithm.Graph
	// estimating says that the algorithm is to stop at its first reservation. growth bounds the memory that it takes after that
	// for pairs, paths or levels.
	estimating bool
	growth     float64
}

// newView chooses the nodes with any of some labels, and some types. It has no graph yet.
func newView(r *runner, p *projection, labels, types []string) (*view, error) {
	v := &view{runner: r, of: p, ids: p.ids, types: p.relationships}
	if !slices.Contains(types, everything) {
		v.types = nil
		for _, name := range types {
			s, err := p.typed(name)
			if err != nil {
				return nil, err
			}
			v.types = append(v.types, s)
		}
	}
	if slices.Contains(labels, everything) {
		for _, l := range p.labels {
			v.labels = append(v.labels, l.name)
		}
		return v, nil
	}
	return v, v.chooseNodes(labels)
}

func (v *view) chooseNodes(labels []string) error {
	chosen, err := newBitSet(v.runner, len(v.ids))
	if err != nil {
		return err
	}
	for _, name := range labels {
		l, err := v.of.label(name)
		if err != nil {
			return err
		}
		for i, word := range l.members {
			chosen[i] |= word
		}
		if err := v.Step(len(chosen)); err != nil {
			return err
		}
	}
	v.labels = labels
	v.ids = nil
	v.nodes = []uint32{}
	return v.each(len(v.of.ids), 2, func(u uint32) (err error) {
		if chosen.has(u) {
			if err = grow(v.runner, &v.nodes, u); err == nil {
				err = grow(v.runner, &v.ids, v.of.ids[u])
			}
		}
		return err
	})
}

// outer returns the number that a node has in the projection.
func (v *view) outer(u uint32) uint32 {
	if v.nodes == nil {
		return u
	}
	return v.nodes[u]
}

// connect gives the view its graph. One type with all nodes needs no copy.
func (v *view) connect(weight string) error {
	v.weight = weight
	weights := make([][]float64, len(v.types))
	undirected := true
	for i, s := range v.types {
		undirected = undirected && s.graph.Undirected
		if weight == "" {
			continue
		}
		at := slices.Index(s.keys, weight)
		if at < 0 {
			return invalid("the relationships of the type %s have no property %q in the projection; they have %.1000v", s.name, weight, s.keys)
		}
		weights[i] = s.values[at]
	}
	if len(v.types) == 1 && len(v.ids) == len(v.of.ids) {
		v.graph = new(v.types[0].graph)
		v.graph.Weights = weights[0]
		return nil
	}
	edges, err := v.collectEdges(weights)
	if err != nil {
		return err
	}
	g, values, err := edges.rows(v.runner, len(v.ids), false)
	g.Undirected, v.graph = undirected, &g
	if err == nil && weight != "" {
		g.Weights = values[0]
	}
	return err
}

func (v *view) collectEdges(weights [][]float64) (*edgeList, error) {
	numbers, err := newNumbering(v.runner, v.ids)
	edges := &edgeList{}
	if v.weight != "" {
		edges.values = make([][]float64, 1)
	}
	for i := 0; i < len(v.types) && err == nil; i++ {
		g := &v.types[i].graph
		err = v.each(len(v.ids), 1, func(u uint32) (err error) {
			for at := g.Offsets[v.outer(u)]; at < g.Offsets[v.outer(u)+1] && err == nil; at++ {
				weight := 1.0
				if v.weight != "" {
					weight = weights[i][at]
				}
				if target, chosen := numbers.of(v.of.ids[g.Targets[at]]); chosen {
					err = edges.add(v.runner, u, target, weight)
				}
				if err == nil {
					err = v.Step(4)
				}
			}
			return err
		})
	}
	return edges, err
}

// idOf returns the id of a node, or an id itself.
func idOf(what string, v value.Value) (uint64, error) {
	switch id, whole := v.Whole(); {
	case v.Kind() == value.KindNode:
		return uint64(v.NodeID()), nil
	case whole && id >= 0:
		return uint64(id), nil
	}
	return 0, invalid("%s must be a node or its id, which is not negative; found %s", what, v.Kind())
}

// node returns the number of a node that an option names.
func (v *view) node(what string, given value.Value) (uint32, error) {
	id, err := idOf(what, given)
	at, found := slices.BinarySearch(v.ids, id)
	if err == nil && !found {
		err = invalid("%s: the projected graph has no node with the id %d", what, id)
	}
	return uint32(at), err
}

// nodesOf is node for a list of them, or a single one.
func (v *view) nodesOf(what string, given value.Value) ([]uint32, error) {
	items := itemsOf(given)
	nodes, err := allocate[uint32](v.runner, len(items))
	if err != nil {
		return nil, err
	}
	return nodes, v.each(len(items), recordUnits, func(i uint32) (err error) {
		nodes[i], err = v.node(what, items[i])
		return err
	})
}

func (v *view) id(u uint32) value.Value { return integer(v.ids[u]) }

// numbers returns a numeric property of each node, converted; nil for the name "".
func numbers[T any](v *view, name string, convert func(value.Value) T) ([]T, error) {
	if name == "" {
		return nil, nil
	}
	column, err := v.of.property(name)
	if err != nil {
		return nil, err
	}
	if column.typeName != typeInteger && column.typeName != typeFloat {
		return nil, invalid("the node property %q must be a number, found %s", name, column.typeName)
	}
	values, err := allocate[T](v.runner, len(v.ids))
	if err != nil {
		return nil, err
	}
	return values, v.each(len(values), 4, func(u uint32) error {
		values[u] = convert(column.at(v.outer(u)))
		return nil
	})
}

// floats has NaN where a node lacks the property.
func (v *view) floats(name string) ([]float64, error) {
	return numbers(v, name, func(x value.Value) float64 {
		if f, ok := x.Number(); ok {
			return f
		}
		return math.NaN()
	})
}

// integers has algorithm.NoSeed where a node lacks the property.
func (v *view) integers(name string) (values []int64, err error) {
	whole := true
	values, err = numbers(v, name, func(x value.Value) int64 {
		if x.IsNull() {
			return algorithm.NoSeed
		}
		n, ok := x.Whole()
		whole = whole && ok && n >= 0
		return n
	})
	if err == nil && !whole {
		err = invalid("the node property %q must have whole numbers that are not negative", name)
	}
	return values, err
}

// explain turns an algorithm's complaint about its data into one with the ids of the nodes.
func (v *view) explain(procedure string, err error) error {
	if w, ok := errors.AsType[*algorithm.WeightError](err); ok {
		return invalid("the property %q of a relationship from node %d to node %d is %v, and must be %s. One that a relationship lacks is NaN, unless the projection gives it a default",
			v.weight, v.ids[w.Source], v.ids[w.Target], w.Weight, w.Want)
	}
	if p, ok := errors.AsType[*algorithm.PropertyError](err); ok {
		return invalid("the %s of node %d is %v, and must be a finite number", p.Role, v.ids[p.Node], p.Value)
	}
	switch {
	case errors.Is(err, algorithm.ErrDirected):
		return invalid("%s needs undirected relationships: project them with orientation: 'UNDIRECTED', or with undirectedRelationshipTypes", procedure)
	case errors.Is(err, algorithm.ErrOverflow):
		return invalid("%s: %v", procedure, err)
	}
	return err
}
