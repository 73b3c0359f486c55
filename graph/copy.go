package graph

import (
	"cmp"
	"errors"
	"math"
	"slices"
)

// Copy splits a version into changes that recreate it in an empty database with the same ids: first indexes and
// constraints, then nodes, then relationships, each in the order of their ids, then whatever makes later ids
// start above all that were ever used, and finally the state records. The pieces depend only on the version and the limits, so an interrupted copy can be resumed by
// comparing digests. Only one goroutine may use it.
type Copy struct {
	source *Graph
	// made has the Meta, schema and state of the database after all pieces so far. Of its entities it has only the wide ones.
	made     *Graph
	entities *entityCounter
	limits   DraftLimits
	pause    func() error
	phases   []copyPhase // the remaining phases
	// pending are the operations that complete a wide entity (copywide.go). They come before the next item of a phase.
	pending []copyWrite
	labels  *labelOrder
}

// copyWrite records one operation. After an error it has changed nothing.
type copyWrite func(*Draft) error

// copyPhase copies the next item of its kind, or returns false if there is none. After an error nothing was copied, and
// the next call tries the same item again.
type copyPhase func(*Draft) (bool, error)

// NewCopy returns a copy of a version. The limits apply to each piece, which Draft.ReplayCopy repeats at the target. pause is that of
// Draft.OnLongWork while a piece is made. After its error the copy must be dropped.
func NewCopy(source *Graph, limits DraftLimits, pause func() error) *Copy {
	limits.MaxBytes = cmp.Or(limits.MaxBytes, DefaultMaxBytes)
	c := &Copy{source: source.Untracked(), made: Empty(), limits: limits, pause: pause}
	c.labels = newLabelOrder(c.source)
	c.entities = newEntityCounter(c.source)
	c.phases = []copyPhase{c.schema(), c.nodes(), c.relationships(), c.lastIDs(), c.state()}
	if c.requiresTooMuch() { // no piece could create such a relationship under its constraints
		c.phases = []copyPhase{c.nodes(), c.relationships(), c.schema(), c.lastIDs(), c.state()}
	}
	return c
}

// Made returns the Meta of a database that has applied all pieces so far. Its size is an estimate, since names get other ids there.
func (c *Copy) Made() Meta { return c.made.Meta() }

// Next returns the next piece, or one without operations when everything is copied. If the values of an entity do not
// fit into half a piece, the error may be a *LimitError.
func (c *Copy) Next() (Changes, error) { return c.NextUpTo(math.MaxInt) }

// NextUpTo is Next for a piece that ends with the item that brings it to enoughBytes.
func (c *Copy) NextUpTo(enoughBytes int) (Changes, error) {
	draft := NewDraft(c.made, VersionID{Term: 1, Sequence: c.made.Stamp().Sequence + 1}, c.limits)
	draft.m.copies = true
	draft.OnLongWork(c.pause)
	for len(c.phases) > 0 && draft.Bytes() < enoughBytes {
		more, err := c.copyNext(draft)
		if full := (*LimitError)(nil); errors.As(err, &full) && !draft.Empty() {
			break
		}
		if err != nil {
			return Changes{}, err
		}
		if !more {
			c.phases = c.phases[1:]
		}
	}
	c.made = draft.Graph()
	return draft.Changes(), nil
}

func (c *Copy) copyNext(d *Draft) (more bool, err error) {
	if len(c.pending) == 0 {
		return c.phases[0](d)
	}
	if err = c.pending[0](d); err == nil {
		c.pending = c.pending[1:]
	}
	return true, err
}

// ReplayCopy is Replay for a piece of a Copy, or for a write that its source has accepted since. The limits on one entity's record
// and index entries were checked there, and would refuse some entities here: a copy gives names other ids, which may be longer,
// and creates an entity under indexes that came after it.
func (d *Draft) ReplayCopy(c Changes) error {
	d.m.copies = true
	d.copied = true
	defer func() { d.m.copies = false }()
	return d.Replay(c)
}

// schema copies indexes and constraints, with their ids. Ids in between belonged to dropped ones.
func (c *Copy) schema() copyPhase {
	owned := func(x IndexDefinition) bool { return x.OwningConstraint != "" }
	indexes := slices.DeleteFunc(c.source.Schema().Indexes(), owned)
	constraints := c.source.Schema().Constraints()
	return func(d *Draft) (bool, error) {
		next := d.m.g.meta.NextSchema
		switch {
		case len(indexes) > 0 && (len(constraints) == 0 || indexes[0].ID < constraints[0].ID):
			x := indexes[0]
			if next < x.ID {
				return true, d.raiseIDs(0, 0, x.ID)
			}
			if x.isRule() && d.m.g.meta.Expiry.Pause == ExpiryRuns {
				return true, SetExpiryPause(d, PausedByCopy)
			}
			create := func(d *Draft) error { _, err := d.copyIndex(x); return err }
			if err := c.writeSchema(d, x.Entity, x.LabelsOrTypes, create); err != nil {
				return true, err
			}
			indexes = indexes[1:]
		case len(constraints) > 0:
			x := constraints[0]
			first := x.ID
			if x.OwnedIndex != "" {
				first-- // its index was created before it
			}
			if next < first {
				return true, d.raiseIDs(0, 0, first)
			}
			create := func(d *Draft) error { _, err := d.CreateConstraint(x); return err }
			if err := c.writeSchema(d, x.Entity, []string{x.LabelOrType}, create); err != nil {
				return true, err
			}
			constraints = constraints[1:]
		default:
			return false, nil
		}
		return true, nil
	}
}

// nodes copies the nodes.
func (c *Copy) nodes() copyPhase {
	ids := c.source.Nodes()
	id, ok := ids.Next()
	return func(d *Draft) (bool, error) {
		switch {
		case !ok:
			return false, nil
		case uint64(id) > d.m.g.meta.NextNode+maxIDGap:
			return true, d.raiseIDs(uint64(id), 0, 0)
		}
		labels := LabelsInOrder(c.source, id)
		err := c.labels.write(d, labels, id, func(d *Draft) error { return c.entities.recordNode(d, id, labels) })
		if tooWide(d, err) {
			err = c.createWideNode(d, id)
		}
		if err != nil {
			return true, err
		}
		id, ok = ids.Next()
		return true, nil
	}
}

// relationships copies the relationships.
func (c *Copy) relationships() copyPhase {
	ids := c.source.Relationships()
	id, ok := ids.Next()
	return func(d *Draft) (bool, error) {
		switch {
		case !ok:
			return false, nil
		case uint64(id) > d.m.g.meta.NextRelationship+maxIDGap:
			return true, d.raiseIDs(0, uint64(id), 0)
		}
		r, _ := c.source.Relationship(id)
		err := c.entities.recordRelationship(d, id, r)
		if tooWide(d, err) {
			err = c.createWideRelationship(d, id, r)
		}
		if err != nil {
			return true, err
		}
		id, ok = ids.Next()
		return true, nil
	}
}
