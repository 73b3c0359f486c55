package gds

import (
	"math"

	"github.com/hivellm/nexus/graph/cypher/procedures/algorithm"
)

// edgesInto calls emit with the sources of the edges into a node, some at a time, and with the handles by which their properties are
// found, if there are any.
type edgesInto func(target uint32, emit func(sources []uint32, handles []uint64)) error

// buildRows returns the edges by source, and their handles if they are wanted. Since it visits the targets in ascending order, the
// rows need no sorting. degree tells the length of a row; if it is nil, the edges are visited once more to count them.
func buildRows(r *runner, nodes int, into edgesInto, degree func(uint32) uint32, wantHandles bool) (g algorithm.Graph, handles []uint64, err error) {
	// While the rows are filled, next[u+1] is where the next edge of u goes. In the end that is where the row of u+1 begins.
	next, err := allocate[uint32](r, nodes+2)
	if err != nil {
		return g, nil, err
	}
	count := func(sources []uint32, _ []uint64) {
		for _, source := range sources {
			next[source+2]++
		}
	}
	err = r.each(nodes, 8, func(u uint32) error {
		if degree == nil {
			return into(u, count)
		}
		next[u+2] = degree(u)
		return nil
	})
	if err != nil {
		return g, nil, err
	}
	total := 0
	err = r.each(len(next), 1, func(u uint32) error {
		total += int(next[u])
		if total > math.MaxInt32 {
			return invalid("a type of a projection can have at most %d relationships", math.MaxInt32)
		}
		next[u] = uint32(total)
		return nil
	})
	if err == nil {
		g.Targets, err = allocate[uint32](r, total)
	}
	if err == nil && wantHandles {
		handles, err = allocate[uint64](r, total)
	}
	if err != nil {
		return g, nil, err
	}
	var target uint32
	place := func(sources []uint32, given []uint64) {
		free := next[1:]
		targets := g.Targets
		target := target
		for i, source := range sources {
			at := free[source]
			free[source], targets[at] = at+1, target
			if wantHandles {
				handles[at] = given[i]
			}
		}
	}
	g.Offsets = next[:nodes+1]
	return g, handles, r.each(nodes, 8, func(v uint32) error {
		target = v
		return into(v, place)
	})
}

// edgeList is edges in any order, with a value for each of some properties.
type edgeList struct {
	sources, targets []uint32
	values           [][]float64
}

// rows returns the edges by source, with their values.
func (l *edgeList) rows(r *runner, nodes int, undirected bool) (g algorithm.Graph, values [][]float64, err error) {
	// The ends at each node form a linked list. End 2i is the target of edge i, and end 2i+1 its source; 0 ends a list.
	first, err := allocate[uint32](r, nodes)
	if err != nil {
		return g, nil, err
	}
	if len(l.sources) >= math.MaxInt32 {
		return g, nil, invalid("a type of a projection can have at most %d relationships", math.MaxInt32)
	}
	next, err := allocate[uint32](r, 2*len(l.sources))
	if err != nil {
		return g, nil, err
	}
	err = r.each(len(l.sources), 2, func(back uint32) error {
		i := uint32(len(l.sources)) - 1 - back
		next[2*i], first[l.targets[i]] = first[l.targets[i]], 2*i+1
		if undirected {
			next[2*i+1], first[l.sources[i]] = first[l.sources[i]], 2*i+2
		}
		return nil
	})
	if err != nil {
		return g, nil, err
	}
	others := [2][]uint32{l.sources, l.targets}
	handle := make([]uint64, 1)
	g, handles, err := buildRows(r, nodes, func(v uint32, emit func([]uint32, []uint64)) (err error) {
		for at := first[v]; at != 0 && err == nil; at = next[at-1] {
			handle[0] = uint64(at-1) / 2
			emit(others[(at-1)%2][handle[0]:][:1], handle)
			err = r.Step(8)
		}
		return err
	}, nil, len(l.values) > 0)
	g.Undirected = undirected
	values = make([][]float64, len(l.values))
	for k := 0; k < len(values) && err == nil; k++ {
		if values[k], err = allocate[float64](r, len(handles)); err == nil {
			err = r.each(len(handles), 4, func(at uint32) error {
				values[k][at] = l.values[k][handles[at]]
				return nil
			})
		}
	}
	return g, values, err
}

// add appends an edge, with a value for each list in values.
func (l *edgeList) add(r *runner, source, target uint32, values ...float64) error {
	err := grow(r, &l.sources, source)
	if err == nil {
		err = grow(r, &l.targets, target)
	}
	for k := 0; k < len(l.values) && err == nil; k++ {
		err = grow(r, &l.values[k], values[k])
	}
	return err
}

// merged returns a graph with one edge for each run of parallel ones. The edges of run i were those from starts[i] up to starts[i+1].
func merged(r *runner, g algorithm.Graph) (single algorithm.Graph, starts []uint32, err error) {
	if single.Offsets, err = allocate[uint32](r, len(g.Offsets)); err != nil {
		return single, nil, err
	}
	if starts, err = allocate[uint32](r, len(g.Targets)+1); err != nil {
		return single, nil, err
	}
	starts = starts[:0]
	err = r.each(g.Nodes(), 1, func(u uint32) (err error) {
		for at := g.Offsets[u]; at < g.Offsets[u+1] && err == nil; at++ {
			if at == g.Offsets[u] || g.Targets[at] != g.Targets[at-1] {
				starts = append(starts, at)
			}
			err = r.Step(1)
		}
		single.Offsets[u+1] = uint32(len(starts))
		return err
	})
	if err == nil {
		single.Targets, err = allocate[uint32](r, len(starts))
	}
	if err != nil {
		return single, nil, err
	}
	return single, append(starts, uint32(len(g.Targets))), r.each(len(starts), 1, func(i uint32) error {
		single.Targets[i] = g.Targets[starts[i]]
		return nil
	})
}
