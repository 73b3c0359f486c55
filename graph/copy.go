package graph

import (
	"errors"
	"slices"
)

// Copy splits a version into changes that recreate it in an empty database with the same ids: first indexes and
// constraints, then nodes, then relationships, each in the order of their ids, and finally whatever makes later ids
// start above all that were ever used. The pieces depend only on the version and the limits, so an interrupted copy can be resumed by
// comparing digests. A Copy keeps what it has copied in memory. Only one goroutine may use it.
type Copy struct {
	source *Graph
	made   *Graph // the database after all pieces so far
	limits DraftLimits
	phases []copyPhase // the remaining phases
}

// copyPhase copies the next item of its kind, or returns false if there is none. After an error nothing was copied, and
// the next call tries the same item again.
type copyPhase func(*Draft) (bool, error)

// NewCopy returns a copy of a version. The limits apply to each piece.
func NewCopy(source *Graph, limits DraftLimits) *Copy {
	c := &Copy{source: source.Untracked(), made: Empty(), limits: limits}
	c.phases = []copyPhase{c.schema(), c.nodes(), c.relationships(), c.lastIDs()}
	return c
}

// Made returns the Meta of a database that has applied all pieces so far.
func (c *Copy) Made() Meta { return c.made.Meta() }

// Next returns the next piece, or one without operations when everything is copied. If an entity does not fit into a
// piece of its own, the error is a *LimitError.
func (c *Copy) Next() (Changes, error) {
	draft := NewDraft(c.made, Stamp{Term: 1, Sequence: c.made.Stamp().Sequence + 1}, c.limits)
	for len(c.phases) > 0 {
		more, err := c.phases[0](draft)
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

// schema copies indexes and constraints, with their ids, before there is any data. Ids in between belonged to dropped
// ones.
func (c *Copy) schema() copyPhase {
	owned := func(x IndexDefinition) bool { return x.OwningConstraint != "" }
	indexes, constraints := slices.DeleteFunc(c.source.Indexes(), owned), c.source.Constraints()
	return func(d *Draft) (bool, error) {
		next := d.m.g.meta.NextSchema
		switch {
		case len(indexes) > 0 && (len(constraints) == 0 || indexes[0].ID < constraints[0].ID):
			x := indexes[0]
			if next < x.ID {
				return true, skipSchemaIDs(d, x.ID, x)
			}
			if _, err := d.copyIndex(x); err != nil {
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
				return true, skipSchemaIDs(d, first, x.index())
			}
			if _, err := d.CreateConstraint(x); err != nil {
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
			return true, c.skipNodeIDs(d, uint64(id))
		}
		d.UseIDs(uint64(id), 0)
		if _, err := d.CreateNode(c.source.LabelStrings(id), c.source.NodeProperties(id)); err != nil {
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
			return true, c.skipRelationshipIDs(d, uint64(id))
		}
		r, _ := c.source.Relationship(id)
		d.UseIDs(0, uint64(id))
		if _, err := d.CreateRelationship(c.source.TypeName(r.Type), r.Start, r.End, c.source.RelationshipProperties(id)); err != nil {
			return true, err
		}
		id, ok = ids.Next()
		return true, nil
	}
}
