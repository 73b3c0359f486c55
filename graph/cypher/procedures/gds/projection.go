package gds

import (
	"slices"
	"strings"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/cypher/procedures/algorithm"
	"github.com/hivellm/nexus/graph/value"
)

// everything stands for all labels or types. A label or type that was projected as that is called unnamed.
const everything, unnamed = "*", "__ALL__"

// partBytes is the memory of a projection, or of one of its labels, types or properties, besides their arrays.
const partBytes = 256 + maxName

// projection is a graph in arrays. It never changes; the mode mutate makes another one, which shares its arrays.
type projection struct {
	// ids has the id of each node in ascending order. A node's number is its position here.
	ids           []uint64
	labels        []label
	properties    []property
	relationships []*relationships
	// configuration has the options that it was made with.
	configuration     value.Value
	created, modified value.Instant
	// origin is shared by a projection and those that were made from it.
	origin *byte
}

// label is a set of nodes.
type label struct {
	name       string
	members    bitSet
	properties []string
}

type property struct {
	name string
	column
}

// relationships is the edges of one type.
type relationships struct {
	name string
	// graph has no weights: values has each of the properties in keys, in the order of its edges.
	graph  algorithm.Graph
	keys   []string
	values [][]float64
	// storedType and storedKeys are the type and keys in the database. The type is "" if it may be any.
	storedType string
	storedKeys []string
}

// Bytes implements fn.Projection.
func (p *projection) Bytes() int64 {
	bytes := partBytes + bytesOf(p.ids) + p.configuration.Spread()
	for _, l := range p.labels {
		bytes += partBytes + bytesOf(l.members) + bytesOf(l.properties)
	}
	for _, one := range p.properties {
		bytes += partBytes + one.bytes
	}
	for _, s := range p.relationships {
		bytes += partBytes + bytesOf(s.graph.Offsets) + bytesOf(s.graph.Targets)
		for _, values := range s.values {
			bytes += partBytes + bytesOf(values)
		}
	}
	return bytes
}

// edges counts an undirected relationship twice, as GDS does.
func (p *projection) edges() (n int) {
	for _, s := range p.relationships {
		n += len(s.graph.Targets)
	}
	return n
}

func (p *projection) property(name string) (column, error) {
	return named("node property", p.properties, func(one property) string { return one.name }, name, func(one property) column { return one.column })
}

func (p *projection) label(name string) (label, error) {
	return named("label", p.labels, func(l label) string { return l.name }, name, func(l label) label { return l })
}

func (p *projection) typed(name string) (*relationships, error) {
	return named("relationship type", p.relationships, func(s *relationships) string { return s.name }, name, func(s *relationships) *relationships { return s })
}

// named finds a part of a projection, or says which there are.
func named[T, Part any](kind string, all []T, nameOf func(T) string, name string, part func(T) Part) (none Part, _ error) {
	var names []string
	for _, one := range all {
		if nameOf(one) == name {
			return part(one), nil
		}
		names = append(names, nameOf(one))
	}
	return none, invalid("the projection has no %s %q; it has [%.1000s]", kind, name, strings.Join(names, ", "))
}

// copyAt returns a projection to add to.
func (p *projection) copyAt(now value.Instant) *projection {
	next := *p
	next.labels = slices.Clone(p.labels)
	next.properties = slices.Clip(p.properties)
	next.relationships = slices.Clip(p.relationships)
	next.modified = now
	return &next
}

// projectionsOf returns the projections of a statement's database.
func projectionsOf(c *fn.Context) (fn.Projections, error) {
	if c.Projections == nil {
		return nil, invalid("projections cannot be used here: call gds in the statement itself, on a database with data")
	}
	return c.Projections, nil
}

// find returns the projection with a name.
func find(c *fn.Context, given value.Value) (*projection, error) {
	name, err := nameOf("graphName", given)
	if err != nil {
		return nil, err
	}
	all, err := projectionsOf(c)
	if err != nil {
		return nil, err
	}
	if p, ok := all.Use(name).(*projection); ok {
		return p, nil
	}
	return nil, missing(c, name, "A projection ends when it is not used for an hour, when its memory is needed, and when the leader changes: project it again")
}

// missing begins with the words that GDS's clients match.
func missing(c *fn.Context, name, advice string) error {
	return invalid("Graph with name `%s` does not exist on database `%s`. %s", name, database(c), advice)
}

// checkFree fails early if a name is taken.
func checkFree(c *fn.Context, name string) error {
	all, err := projectionsOf(c)
	if err == nil && all.Use(name) != nil {
		return taken(name)
	}
	return err
}

func taken(name string) error {
	return invalid("a graph %q already exists: drop it first with gds.graph.drop", name)
}

// add keeps a new projection.
func add(c *fn.Context, name string, p *projection) error {
	if err := c.Charge(int(p.configuration.Spread())); err != nil {
		return err
	}
	p.configuration = p.configuration.Detach()
	p.created = c.Clock.Statement
	p.modified = c.Clock.Statement
	p.origin = new(byte)
	return c.Projections.Update(name, func(current fn.Projection) (fn.Projection, error) {
		if current != nil {
			return nil, taken(name)
		}
		return p, nil
	})
}

// bitSet is a set of the numbers of nodes.
type bitSet []uint64

func (s bitSet) has(u uint32) bool { return int(u/64) < len(s) && s[u/64]>>(u%64)&1 != 0 }

func (s bitSet) add(u uint32) { s[u/64] |= 1 << (u % 64) }

func newBitSet(r *runner, nodes int) (bitSet, error) { return allocate[uint64](r, (nodes+63)/64) }

// numbering finds the numbers of nodes while a projection is built.
type numbering struct {
	ids []uint64
	// dense has a node's number plus one at its id less the first. It is nil if the ids lie far apart.
	dense []uint32
}

// maxSparseness is the most ids for each node for which a table is worth its memory.
const maxSparseness = 16

func newNumbering(r *runner, ids []uint64) (n numbering, err error) {
	n.ids = ids
	if len(ids) == 0 || ids[len(ids)-1]-ids[0] >= maxSparseness*uint64(len(ids)) {
		return n, nil
	}
	if n.dense, err = allocate[uint32](r, int(ids[len(ids)-1]-ids[0]+1)); err != nil {
		return n, err
	}
	return n, r.each(len(ids), 1, func(u uint32) error {
		n.dense[ids[u]-ids[0]] = u + 1
		return nil
	})
}

// keep stores the numbers of those ids that have one, moves their handles, if any, to the same places, and counts them.
func (n *numbering) keep(ids []uint64, numbers *[graph.MaxRun]uint32, handles *[graph.MaxRun]uint64) (kept int) {
	first, dense := n.ids[0], n.dense
	for i, id := range ids {
		var number uint32 // plus one
		if id-first < uint64(len(dense)) {
			number = dense[id-first]
		} else if u, ok := n.of(id); ok {
			number = u + 1
		}
		if number == 0 {
			continue
		}
		numbers[kept] = number - 1
		if handles != nil {
			handles[kept] = handles[i]
		}
		kept++
	}
	return kept
}

func (n *numbering) of(id uint64) (uint32, bool) {
	if n.dense == nil {
		at, found := slices.BinarySearch(n.ids, id)
		return uint32(at), found
	}
	if at := id - n.ids[0]; at < uint64(len(n.dense)) {
		return n.dense[at] - 1, n.dense[at] != 0
	}
	return 0, false
}
