package gds

import (
	"errors"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/cypher/procedures/algorithm"
	"github.com/hivellm/nexus/graph/value"
)

const (
	// collectingNodeBytes is the memory for a node while the ids are collected, sorted and numbered.
	collectingNodeBytes = 4*8 + 8 + 4*maxSparseness
	// sampledNodes is how many nodes of a label tell the size of a property.
	sampledNodes = 1000
	// maxAssumed bounds the counts of a graph that does not exist.
	maxAssumed = 1 << 48
)

// estimateNative is gds.graph.project.estimate. It computes, from the counts of the database or the caller's, what the projection
// keeps and what making it takes. It assumes that both ends of every relationship are projected, and that none are parallel.
func estimateNative(c *fn.Context, args []value.Value, yield func([]value.Value) error) error {
	o := newOptions("gds.graph.project.estimate", args[2])
	assumedNodes := o.integer("nodeCount", -1, -1, maxAssumed)
	assumedEdges := o.integer("relationshipCount", -1, -1, maxAssumed)
	spec, err := readNativeSpec(c, args[0], args[1], o)
	if err != nil {
		return err
	}
	b := newNativeBuilder(newRunner(c, 1), spec)
	assumed := max(assumedNodes, assumedEdges) >= 0
	if err := b.checkNames(); err != nil && !assumed {
		return err
	}
	e := estimate{name: "graph projection", least: float64(b.p.Bytes())}
	columns := map[string]bool{}
	for _, l := range spec.labels {
		count := b.labelCount(l.stored)
		e.nodes = min(e.nodes+count, b.labelCount(everything))
		if assumed {
			e.nodes = max(assumedNodes, 0)
			count = max(assumedNodes, 0) / int64(len(spec.labels))
		}
		e.most += float64(count)*collectingNodeBytes + float64(1+len(l.properties))*specBytes
		for _, p := range l.properties {
			bytes, err := b.meanListBytes(l.stored, p)
			columns[p.name] = true
			e.least += float64(count) * bytes
			if err != nil {
				return err
			}
		}
	}
	nodes := float64(e.nodes)
	e.least += 8*nodes + float64(len(spec.labels))*(partBytes+nodes/8) + float64(len(columns))*(partBytes+nodes*float64(valueBytes))
	for _, t := range spec.types {
		count := b.typeCount(t.stored)
		if assumed {
			count = max(assumedEdges, 0) / int64(len(spec.types))
		}
		e.addType(t, count)
	}
	e.most += e.least
	return yield(e.row(c))
}

// addType adds what a type keeps to least, and what only making it takes to most.
func (e *estimate) addType(t partSpec, count int64) {
	if t.orientation == algorithm.OrientationUndirected {
		count *= 2
	}
	nodes := float64(e.nodes)
	edges := float64(count)
	properties := float64(len(t.properties))
	e.edges += count
	e.least += partBytes + 4*(nodes+edges) + properties*(partBytes+8*edges)
	e.most += (1+properties)*specBytes + min(properties, 1)*8*edges
	if t.merges {
		e.most += 4*nodes + 8*edges
	}
}

func (b *nativeBuilder) labelCount(stored string) int64 {
	if stored == everything {
		return int64(b.g.Meta().Nodes)
	}
	if l, known := b.g.Label(stored); known {
		return int64(b.g.LabelCount(l))
	}
	return 0
}

func (b *nativeBuilder) typeCount(stored string) int64 {
	if stored == everything {
		return int64(b.g.Meta().Relationships)
	}
	if t, known := b.g.Type(stored); known {
		return int64(b.g.TypeCount(t))
	}
	return 0
}

// meanListBytes returns the memory that a property's list takes for a node, from the first nodes of a label.
func (b *nativeBuilder) meanListBytes(label string, spec propertySpec) (float64, error) {
	key, known := b.g.PropertyKey(spec.stored)
	bytes := int64(0)
	reader := graph.NewNodeReader(b.g)
	seen := 0
	err := b.eachNode(label, func(id graph.NodeID) error {
		v := value.Null
		if known {
			v = reader.Property(id, key)
		}
		if v.IsNull() {
			v = spec.otherwise
		}
		switch v.Kind() {
		case value.KindList:
			bytes += v.Spread()
		case value.KindVector:
			bytes += int64(v.Vector().Len()+1) * valueBytes
		}
		seen++
		if seen == sampledNodes {
			return errEstimated
		}
		return b.Step(recordUnits + int(v.Spread()/valueBytes))
	})
	if errors.Is(err, errEstimated) {
		err = nil
	}
	return float64(bytes) / float64(max(seen, 1)), err
}
