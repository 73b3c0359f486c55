package graph

import (
	"slices"
	"time"
)

// Part is a part of what a draft wrote: the changes from one version to the next.
type Part struct {
	Changes Changes
	// On is the version for which the changes were made, Built the resulting one.
	On, Built *Graph
	// ApplyTime is how long the operations have taken.
	ApplyTime time.Duration
}

// PartLimits bounds the number of operations in a part and their size. The index entries that they change are
// bounded by a multiple of that size. A single operation may be as large as DraftLimits allows.
type PartLimits struct {
	MaxOperations, MaxBytes int
	// MaxApplyTime ends a part whose operations have taken longer; 0 means no limit.
	MaxApplyTime time.Duration
}

// parts is the state of a draft that hands out its changes in parts.
type parts struct {
	limits PartLimits // of the current part
	stamp  func() VersionID
	take   func(Part) (next PartLimits, err error)
	on     *Graph
	taken  int  // operations
	failed bool // take has returned an error
}

// HandOut makes the draft hand out its changes in parts, so that it can write more than one command can hold. It must
// be called before anything is written. Whenever a part is full, the draft calls take with it and continues with the
// next stamp and with the limits that take returns. Changes that stay within the first limits are never handed out. If
// take fails, so does the current operation, and the draft must be dropped. Such a draft has no savepoints.
func (d *Draft) HandOut(first PartLimits, stamp func() VersionID, take func(Part) (next PartLimits, err error)) {
	d.parts = &parts{limits: first, stamp: stamp, take: take, on: d.begun}
}

// LastPart returns the changes that were not handed out yet.
func (d *Draft) LastPart() Part {
	return Part{Changes: d.Changes(), On: d.parts.on, Built: d.Graph(), ApplyTime: d.ApplyTime()}
}

// HandOutFailed reports whether an operation failed because a part could not be handed out, and not for a fault of its own.
func (d *Draft) HandOutFailed() bool { return d.parts != nil && d.parts.failed }

// partFull reports whether the operation that was just recorded belongs to the next part.
func (d *Draft) partFull() bool {
	if d.parts == nil || d.count == 0 {
		return false
	}
	limits := d.parts.limits
	return d.count >= limits.MaxOperations || d.Bytes() > limits.MaxBytes || d.m.cost.changed/indexWorkFactor > uint64(limits.MaxBytes) ||
		exceeds(d.ApplyTime(), limits.MaxApplyTime)
}

// nextPart hands out all operations but the current one, whose bytes begin at from and whose own strings begin at
// strings. It records the current operation again, as the first one of the next part.
func (d *Draft) nextPart(o *op, from, strings int) error {
	named := slices.Clone(d.table.strings)
	d.ops = d.ops[:from]
	d.table.truncate(strings)
	p := d.LastPart()
	next, err := d.parts.take(p)
	if err != nil {
		d.parts.failed = true
		return err
	}
	d.parts.on = p.Built
	d.parts.taken += d.count
	d.parts.limits = next
	d.base, d.m.g.meta.Stamp, d.frozen = p.Changes.Stamp, d.parts.stamp(), nil
	d.ops = d.ops[:0]
	d.count = 0
	d.m.cost.changed = 0
	d.m.watch.elapsed = 0
	d.table.truncate(0)
	for i, ref := range o.names {
		o.names[i] = d.table.ref(named[ref])
	}
	for i := range o.properties {
		o.properties[i].key = d.table.ref(named[o.properties[i].key])
	}
	d.ops = appendOp(d.ops, o)
	return nil
}
