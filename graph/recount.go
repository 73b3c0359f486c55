package graph

import (
	"errors"
	"math"

	"github.com/hivellm/nexus/graph/internal/recordkey"
)

// Recount computes what the meta record of a stored database should contain. It reads some records at a time and keeps
// none in memory. Only one goroutine may use it, and its reader must show the same state throughout.
type Recount struct {
	reader Reader
	stored Meta
	m      *mutation
	kinds  []recordkey.Kind // the kinds left to read, the first one starting at from
	from   []byte
	fixed  bool // names and schema were counted
}

// errPause ends the scan of one step.
var errPause = errors.New("the step is complete")

// NewRecount starts a recount and reads meta, names and schema.
func NewRecount(r Reader) (*Recount, error) {
	stored, err := LoadMeta(r)
	if err != nil {
		return nil, err
	}
	g, _, err := loadCold(r, Meta{}, nil)
	if err != nil {
		return nil, err
	}
	return &Recount{reader: wholeRecords{r}, stored: stored, m: newMutation(g), kinds: []recordkey.Kind{recordkey.Node, recordkey.Relationship}}, nil
}

// Step reads roughly sizeBytes of records, at least one, and reports whether the recount is complete. An error is
// final: the records are unreadable.
func (c *Recount) Step(sizeBytes int) (done bool, err error) {
	for len(c.kinds) > 0 {
		err := c.reader.Scan(c.kinds[0], c.from, func(suffix, record []byte) error {
			if sizeBytes <= 0 {
				c.from = append(c.from[:0], suffix...)
				return errPause
			}
			sizeBytes -= len(suffix) + len(record)
			return c.count(suffix, record)
		})
		if errors.Is(err, errPause) {
			return false, nil
		}
		if err != nil {
			return false, err
		}
		c.kinds = c.kinds[1:]
		c.from = nil
	}
	if !c.fixed {
		c.m.countFixed()
		c.fixed = true
	}
	return true, nil
}

func (c *Recount) count(suffix, record []byte) error {
	id, err := recordkey.DecodeID(suffix)
	switch {
	case err != nil:
		return err
	case id >= maxID:
		return malformed("entity %d", id)
	}
	meta := &c.m.g.meta
	if c.kinds[0] == recordkey.Node {
		if err := checkNodeRecord(record, c.m.g); err != nil {
			return err
		}
		c.m.countNode(NodeID(id), record, nil)
		meta.NextNode = id + 1
		return nil
	}
	found, properties, err := decodeRelationshipRecord(record, c.m.g)
	if err != nil {
		return err
	}
	c.m.countRelationship(RelationshipID(id), found, properties, nil)
	meta.NextRelationship = id + 1
	return nil
}

// Check returns a *MismatchError if the stored meta record does not match the records. It may be called once the
// recount is complete.
func (c *Recount) Check() error { return compareMeta(c.stored, c.m.g.meta) }

// Meta returns what the meta record should contain: counts, size and digest are recomputed, the rest is as stored. It
// may be called once the recount is complete.
func (c *Recount) Meta() Meta {
	found, meta := c.m.g.meta, c.stored
	meta.Nodes = found.Nodes
	meta.Relationships = found.Relationships
	meta.Bytes = found.Bytes
	meta.Digest = found.Digest
	return meta
}

// RecountStore does a whole recount in one step.
func RecountStore(r Reader) (Meta, error) {
	c, err := NewRecount(r)
	if err != nil {
		return Meta{}, err
	}
	if _, err := c.Step(math.MaxInt); err != nil {
		return Meta{}, err
	}
	return c.Meta(), nil
}
