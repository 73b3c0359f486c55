package bulk

import (
	"encoding/binary"
	"maps"
	"slices"

	"github.com/hivellm/nexus/graph"
)

const (
	// maxSpanBytes bounds the spans of one kind in a step's idempotency record.
	maxSpanBytes = 6 << 10
	// maxLabelBytes bounds the names of the labels there.
	maxLabelBytes = 256
	// paceEvery is the number of ids that are looked up between two checkpoints.
	paceEvery = 4096
)

// footprint says what a step has left in its database. It is recorded with the receipt, so that a resumed import can tell whether
// that is still there. It relies on ids never being given twice.
type footprint struct {
	Entities [2]entityFootprint `json:"entities"` // by graph.EntityKind
	// Labels counts the step's nodes by label. Relabels is set if the step removed a label from any node.
	Labels   map[string]uint64 `json:"labels,omitempty"`
	Relabels bool              `json:"relabels,omitempty"`
	// Added and Dropped name indexes and constraints.
	Added   []string `json:"added,omitempty"`
	Dropped []string `json:"dropped,omitempty"`
}

// entityFootprint is about either nodes or relationships.
type entityFootprint struct {
	// Spans has the ids that the step created or merged, as pairs of varints: the distance from the end of the previous span, and
	// the length. Count of them existed after the step. Scattered is set instead if they exceed maxSpanBytes.
	Spans     []byte `json:"spans,omitempty"`
	Count     uint64 `json:"count,omitempty"`
	Scattered bool   `json:"scattered,omitempty"`
	// Deletes is set if the step deleted entities that were there before it.
	Deletes bool `json:"deletes,omitempty"`
	census
}

// census describes a whole database: it had Total entities of a kind, whose ids were below Next.
type census struct {
	Total uint64 `json:"total,omitempty"`
	Next  uint64 `json:"next,omitempty"`
}

func censusOf(g *graph.Graph, kind graph.EntityKind) census {
	meta := g.Meta()
	if kind == graph.NodeEntity {
		return census{meta.Nodes, meta.NextNode}
	}
	return census{meta.Relationships, meta.NextRelationship}
}

// span is the ids from its first number up to, but without, its second.
type span [2]uint64

// footprinter collects the ids of a step while it is written.
type footprinter struct {
	created, merged [2][]span // by graph.EntityKind
	relabels        bool
}

func extend(spans []span, from, to uint64) []span {
	if last := len(spans) - 1; last >= 0 && spans[last][0] <= from && from <= spans[last][1] {
		spans[last][1] = max(spans[last][1], to)
		return spans
	}
	return append(spans, span{from, to})
}

func (f *footprinter) create(kind graph.EntityKind, from, to uint64) {
	f.created[kind] = extend(f.created[kind], from, to)
}

func (f *footprinter) merge(kind graph.EntityKind, id uint64) {
	f.merged[kind] = extend(f.merged[kind], id, id+1)
}

// finish returns the footprint of the step that has led from one version to another.
func (f *footprinter) finish(before *graph.Graph, after *counter) *footprint {
	var made footprint
	for i := range made.Entities {
		kind := graph.EntityKind(i)
		e := &made.Entities[i]
		e.census, e.Spans = censusOf(after.graph, kind), encodeSpans(f.created[kind])
		e.Count = after.within(kind, e.Spans)
		e.Deletes = e.Total < censusOf(before, kind).Total+e.Count
		if f.merged[kind] != nil {
			e.Spans = encodeSpans(append(f.merged[kind], f.created[kind]...))
			e.Count = after.within(kind, e.Spans)
		}
		if len(e.Spans) > maxSpanBytes {
			e.Spans = nil
			e.Count = 0
			e.Scattered = true
		}
	}
	made.Labels = after.labelled(made.Entities[graph.NodeEntity].Spans)
	made.Relabels = f.relabels
	room := maxLabelBytes
	for _, label := range slices.Sorted(maps.Keys(made.Labels)) {
		room -= len(label)
		if room < 0 {
			delete(made.Labels, label)
		}
	}
	if before.Meta().SchemaVersion != after.graph.Meta().SchemaVersion {
		was := schemaNames(before)
		is := schemaNames(after.graph)
		made.Added, made.Dropped = without(is, was), without(was, is)
	}
	return &made
}

// encodeSpans sorts the spans, and encodes their union.
func encodeSpans(spans []span) (encoded []byte) {
	slices.SortFunc(spans, func(a, b span) int { return slices.Compare(a[:], b[:]) })
	var union []span
	for _, s := range spans {
		union = extend(union, s[0], s[1])
	}
	end := uint64(0)
	for _, s := range union {
		encoded = binary.AppendUvarint(binary.AppendUvarint(encoded, s[0]-end), s[1]-s[0])
		end = s[1]
	}
	return encoded
}

// schemaNames returns the names of the indexes and constraints, sorted.
func schemaNames(g *graph.Graph) (names []string) {
	for _, index := range g.Schema().Indexes() {
		names = append(names, index.Name)
	}
	for _, constraint := range g.Schema().Constraints() {
		names = append(names, constraint.Name)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

func without(names, sorted []string) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool {
		_, found := slices.BinarySearch(sorted, name)
		return found
	})
}

// counter counts the entities of a version. Once a checkpoint has failed, err is set and the counts mean nothing.
type counter struct {
	graph   *graph.Graph
	pace    func() error
	visited int
	err     error
}

func (c *counter) goesOn() bool {
	c.visited++
	if c.visited%paceEvery == 0 && c.err == nil {
		c.err = c.pace()
	}
	return c.err == nil
}

// ids visits the ids in encoded spans.
func (c *counter) ids(spans []byte, visit func(id uint64)) {
	next := func() uint64 {
		n, size := binary.Uvarint(spans)
		spans = spans[min(max(size, 1), len(spans)):]
		return n
	}
	for id := uint64(0); len(spans) > 0; {
		id += next()
		for end := id + next(); id < end && c.goesOn(); id++ {
			visit(id)
		}
	}
}

// within counts the entities in encoded spans.
func (c *counter) within(kind graph.EntityKind, spans []byte) (count uint64) {
	c.ids(spans, func(id uint64) {
		if c.has(kind, id) {
			count++
		}
	})
	return count
}

// labelled counts the nodes in encoded spans by their labels.
func (c *counter) labelled(spans []byte) map[string]uint64 {
	counts := map[string]uint64{}
	var labels []graph.Label
	c.ids(spans, func(id uint64) {
		if !c.has(graph.NodeEntity, id) {
			return
		}
		labels = c.graph.NodeLabels(graph.NodeID(id), labels[:0])
		for _, label := range labels {
			counts[c.graph.LabelName(label)]++
		}
	})
	return counts
}

func (c *counter) has(kind graph.EntityKind, id uint64) bool {
	if kind == graph.NodeEntity {
		return c.graph.HasNode(graph.NodeID(id))
	}
	_, found := c.graph.Relationship(graph.RelationshipID(id))
	return found
}

// keeps reports whether all entities of a census are still there.
func (c *counter) keeps(kind graph.EntityKind, was census) bool {
	if kind == graph.NodeEntity {
		nodes := c.graph.Nodes()
		return countBelow(c, nodes.Next, was.Next) >= was.Total
	}
	relationships := c.graph.Relationships()
	return countBelow(c, relationships.Next, was.Next) >= was.Total
}

func countBelow[ID ~uint64](c *counter, next func() (ID, bool), limit uint64) (count uint64) {
	for id, ok := next(); ok && c.goesOn(); id, ok = next() {
		if uint64(id) < limit {
			count++
		}
	}
	return count
}
