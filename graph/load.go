package graph

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"math"
	"runtime"

	"golang.org/x/sync/errgroup"

	"github.com/hivellm/nexus/graph/internal/recordkey"
)

// maxLoadWorkers bounds the processors that one load takes from other work.
const maxLoadWorkers = 4

// recordsPerCompaction bounds the nearly empty pages of a load whose ids are sparse.
const recordsPerCompaction = 256

// Load builds a version from the records of a database. If counts, size or digest differ from the meta record, the error is a
// *MismatchError.
func Load(r Reader) (*Graph, error) { return LoadWithin(r, math.MaxUint64) }

// LoadWithin is Load with a memory limit. If the version exceeds it, the error is a *TooLargeError.
func LoadWithin(r Reader, maxMemoryBytes uint64) (*Graph, error) {
	g, meta, err := beginLoad(r)
	if err != nil {
		return nil, err
	}
	m := newMutation(g)
	bounded := boundedReader{Reader: wholeRecords{r}, g: g, maxBytes: maxMemoryBytes}
	if err := m.loadNodes(&bounded); err != nil {
		return nil, fmt.Errorf("load nodes: %w", err)
	}
	if err := m.loadRelationships(&bounded); err != nil {
		return nil, fmt.Errorf("load relationships: %w", err)
	}
	g.compactor().compact()
	if err := g.loader().derive(); err != nil {
		return nil, err
	}
	m.countFixed()
	g.loader().leaveSearches()
	g.schema.endLoad()
	if err := compareMeta(meta, g.meta); err != nil {
		return nil, err
	}
	if err := m.checkRequirements(); err != nil {
		return nil, err
	}
	g.meta = meta
	return g, nil
}

// beginLoad returns the stored figures, and a version with only names, schema and state, whose indexes all wait for their entries.
func beginLoad(r Reader) (*Graph, Meta, error) {
	meta, err := LoadMeta(r)
	g := Empty()
	if err == nil {
		err = g.loader().loadNames(r)
	}
	if err == nil {
		err = g.loader().loadSchema(r)
	}
	if err == nil {
		g.state, err = LoadState(r)
	}
	for _, x := range g.schema.indexes {
		x.progress = newProgress(0)
	}
	return g, meta, err
}

func (m *mutation) loadNodes(r Reader) error {
	return r.Scan(recordkey.Node, nil, func(suffix, record []byte) error {
		id, err := decodeEntityID(suffix, record)
		if err == nil {
			err = checkNodeRecord(record, m.g)
		}
		if err != nil {
			return err
		}
		node := nodeFields(record)
		m.noteIncompleteNode(NodeID(id), nil, node)
		m.deriveNode(NodeID(id), fields{}, node)
		m.g.putNode(NodeID(id), record)
		m.g.meta.Nodes++
		m.g.meta.NextNode = id + 1
		if m.g.meta.Nodes%recordsPerCompaction == 0 {
			m.g.compactor().compact()
		}
		return nil
	})
}

func (m *mutation) loadRelationships(r Reader) error {
	return r.Scan(recordkey.Relationship, nil, func(suffix, record []byte) error {
		id, err := decodeEntityID(suffix, record)
		if err != nil {
			return err
		}
		found, properties, err := decodeRelationshipRecord(record, m.g)
		if err != nil {
			return err
		}
		if last := uint64(max(found.Start, found.End)); last >= m.g.meta.NextNode { // buildEdges finds other missing nodes
			return &NotFoundError{What: "node", ID: last}
		}
		m.noteIncompleteRelationship(RelationshipID(id), found.Type, propertyFields(properties))
		m.putRelationship(RelationshipID(id), found, nil, properties, false, true)
		m.g.meta.Relationships++
		m.g.meta.NextRelationship = id + 1
		if m.g.meta.Relationships%recordsPerCompaction == 0 {
			m.g.compactor().compact()
		}
		return nil
	})
}

// decodeEntityID returns the id of a stored node or relationship, and checks its size.
func decodeEntityID(suffix, record []byte) (uint64, error) {
	id, err := recordkey.DecodeID(suffix)
	switch {
	case err != nil:
		return 0, err
	case id >= maxID:
		return 0, malformed("the id %d", id)
	}
	return id, checkRecordSize(len(record), maxStoredRecordBytes)
}

// loader fills a new version from stored records.
type loader struct{ *Graph }

func (g *Graph) loader() loader { return loader{g} }

// derive makes the edges, the range indexes and the figures of a version whose pages are loaded, side by side. Each task reads
// the pages and writes only its own result.
func (g loader) derive() error {
	parts := g.usedParts()
	var tasks errgroup.Group
	tasks.SetLimit(min(runtime.GOMAXPROCS(0), maxLoadWorkers))
	var edges spine[edgePage]
	var edgesFailure error
	counts, failures := make([]Meta, len(parts)), make([]error, g.schema.len())
	start := func(task func()) {
		if len(parts) <= 1 { // less work than starting it
			task()
		} else {
			tasks.Go(func() error { task(); return nil })
		}
	}
	start(func() { edges, edgesFailure = g.buildEdges() })
	for i, x := range g.schema.indexes {
		if x.searched == nil {
			start(func() { failures[i] = g.buildEntries(x) })
		}
	}
	for i, part := range parts {
		start(func() { counts[i] = g.countPart(part, true) })
	}
	_ = tasks.Wait()
	g.edges = edges
	g.meta.Nodes = 0
	g.meta.Relationships = 0
	for _, part := range counts {
		g.meta.addCounts(part)
	}
	return cmp.Or(edgesFailure, cmp.Or(failures...))
}

func compareMeta(stored, computed Meta) error {
	for _, c := range []struct {
		what   string
		stored any
		found  any
	}{
		{"count of nodes", stored.Nodes, computed.Nodes},
		{"count of relationships", stored.Relationships, computed.Relationships},
		{"digest", stored.Digest, computed.Digest},
		{"size in bytes", stored.Bytes, computed.Bytes},
	} {
		if c.stored != c.found {
			return &MismatchError{Said: stored.Digest, Found: computed.Digest, What: c.what,
				Stored: fmt.Sprint(c.stored), Computed: fmt.Sprint(c.found)}
		}
	}
	if stored.NextNode < computed.NextNode || stored.NextRelationship < computed.NextRelationship {
		return &MismatchError{Said: stored.Digest, Found: computed.Digest, What: "next ids",
			Stored:   fmt.Sprint(stored.NextNode, stored.NextRelationship),
			Computed: fmt.Sprint(computed.NextNode, computed.NextRelationship)}
	}
	return nil
}

// loadNames reads the interned names.
func (g loader) loadNames(r Reader) error {
	for kind := range g.names {
		g.names[kind].ownFreed() // any may have been freed since a version that is still in memory
	}
	return r.Scan(recordkey.Name, nil, func(suffix, record []byte) error {
		if len(suffix) != nameSuffixBytes || suffix[0] >= byte(nameKinds) {
			return malformed("key of a name")
		}
		n := &g.names[suffix[0]]
		id := binary.BigEndian.Uint32(suffix[1:])
		name, err := decodeNameRecord(record)
		if err != nil {
			return err
		}
		if _, doubled := n.id(name); doubled || uint64(id) < n.end || id >= MaxNames {
			return malformed("name %d of kind %d", id, suffix[0])
		}
		n.set(uint64(id), name, g.token)
		return nil
	})
}

// loadSchema reads the constraints and the definitions of the indexes, whose entries are still missing.
func (g loader) loadSchema(r Reader) error {
	g.schema.token = g.token
	err := r.Scan(recordkey.Schema, nil, func(suffix, record []byte) error {
		id, err := recordkey.DecodeID(suffix)
		if err != nil {
			return err
		}
		index, constraint, err := decodeSchemaRecord(id, record)
		if err != nil {
			return err
		}
		if constraint != nil {
			return g.schemaChecker().appendConstraint(constraint)
		}
		return g.loadIndex(*index)
	})
	if err != nil {
		return err
	}
	g.schema.catalogLoaded()
	return nil
}

func (g loader) loadIndex(d IndexDefinition) error {
	x, known := g.Schema().indexOver(d)
	if !known {
		return malformed("index %d uses an unknown name", d.ID)
	}
	if x.searched != nil {
		x.progress = newProgress(0)
	}
	g.schema.push(x)
	return nil
}

// leaveSearches leaves the incomplete vector and full-text indexes of a loaded version to a build beside the log, which takes longer
// than loading the data. Those without data are complete.
func (g loader) leaveSearches() {
	for _, x := range g.schema.indexes {
		if x.searched == nil || x.whole() {
			continue
		}
		if n := g.Schema().coveredCount(x); n > 0 {
			x.progress = newProgress(n)
		} else {
			x.progress = nil
		}
	}
}
