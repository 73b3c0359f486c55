package graph

import (
	"slices"
	"time"
)

// Frozen is the immutable result of a draft: its changes, and the version that they have led to.
type Frozen struct {
	Changes Changes
	// ApplyTime is how long the operations have taken.
	ApplyTime time.Duration

	base     *Graph
	version  *Graph // nil if a replay of the changes on base may give another one
	suspects suspects
	cost     indexCost
	bytes    int
	guarded  bool // see replayFrom
	// due is what guards count in the draft.
	guards ruleGuards
	due    map[string]int
}

// IndexWorkBytes estimates the index entries that the changes have added or removed. A small change to a long text has many.
func (f *Frozen) IndexWorkBytes() uint64 { return f.cost.changed }

// Freeze returns the draft's result, for another draft's Continue. The draft must not hand out parts.
func (d *Draft) Freeze() *Frozen {
	m := d.m
	f := &Frozen{Changes: d.Changes(), base: d.origin, suspects: m.suspects, cost: m.cost, bytes: d.Bytes(), guarded: d.rebases && m.g.reads == nil}
	f.suspects.list = slices.Clone(f.suspects.list)
	f.cost.reserver = nil
	f.guards, f.due = d.guards, d.guards.countDue(d)
	version := *d.Graph()
	f.ApplyTime = d.ApplyTime()
	if d.mixed || len(m.incomplete.nodes)+len(m.incomplete.relationships) > 0 || version.meta.SchemaVersion != d.origin.meta.SchemaVersion {
		return f
	}
	if d.namesAdjusted {
		if d.usesNewName() {
			return f
		}
		version.names = d.origin.names
	}
	version.reads, f.version = nil, &version
	return f
}

// usesNewName reports whether an operation may refer to a name that has no id in the base, or another one.
func (d *Draft) usesNewName() bool {
	for kind := range nameKinds {
		for _, name := range d.table.strings {
			if id, known := d.m.g.names[kind].id(name); known {
				if was, existed := d.origin.names[kind].id(name); !existed || was != id {
					return true
				}
			}
		}
	}
	return false
}

// Continue has the effect of Replay with the changes of a frozen draft, whose limits must not allow more kinds of operations than
// this one's. If both have the same base and the changes fit into one part, it adopts the version instead of building it again.
func (d *Draft) Continue(f *Frozen) error {
	if !d.canAdopt(f) {
		if err := replayFrom(d, f.base, f.Changes, f.guarded); err != nil {
			return err
		}
		return f.guards.check(d, f.due)
	}
	m, g := d.m, *f.version
	g.token = max(g.token, m.g.token) + 1
	g.meta.Stamp = m.g.meta.Stamp
	g.namesUsed = false
	*m.g = g
	d.frozen = nil
	d.begun = nil
	m.touched.nodes.reset(g.meta.NextNode)
	m.touched.relationships.reset(g.meta.NextRelationship)
	m.suspects = suspects{f.suspects.complete, slices.Clip(f.suspects.list)}
	m.cost.added = f.cost.added
	m.cost.changed = f.cost.changed
	m.watch.elapsed = f.ApplyTime
	for _, s := range f.Changes.Strings {
		d.table.ref(s)
	}
	d.ops = append(d.ops, f.Changes.Ops...)
	d.count = f.Changes.Count
	return nil
}

func (d *Draft) canAdopt(f *Frozen) bool {
	if f.version == nil || d.begun != f.base || d.m.g.reads != nil || d.m.locking.locker != nil {
		return false
	}
	operations := d.limits.MaxOperations
	bytes := min(d.limits.MaxBytes, d.limits.MaxOperationBytes)
	if exceeds(f.ApplyTime, d.limits.MaxApplyTime) || d.parts != nil && exceeds(f.ApplyTime, d.parts.limits.MaxApplyTime) {
		return false
	}
	if d.parts != nil {
		operations = min(operations, d.parts.limits.MaxOperations)
		bytes = min(bytes, d.parts.limits.MaxBytes)
	}
	return f.Changes.Count <= operations && f.bytes <= bytes && f.cost.changed/indexWorkFactor < uint64(bytes) &&
		(d.limits.MaxIndexBytes == 0 || f.cost.added <= d.limits.MaxIndexBytes)
}
