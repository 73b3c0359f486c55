package graph

import (
	"slices"
	"time"

	"github.com/hivellm/nexus/graph/value"
)

// Defaults of DraftLimits (R7).
const (
	DefaultMaxOperations = 50_000
	DefaultMaxBytes      = 4 << 20
)

// limitCommandBytes is the Limit of a *LimitError about DraftLimits.MaxBytes or MaxOperationBytes.
const limitCommandBytes = "command bytes"

// DraftLimits bounds what one draft may record. Zero means the default.
type DraftLimits struct {
	MaxOperations int
	MaxBytes      int // of operations and strings together
	// MaxOperationBytes bounds one operation; 0 means MaxBytes.
	MaxOperationBytes int
	// MaxIndexBytes bounds IndexBytes; 0 means no limit.
	MaxIndexBytes uint64
	// BoundIndexWork limits the index entries that the operations change to a multiple of MaxBytes, so that they are quick
	// to apply as one command.
	BoundIndexWork bool
	// MaxApplyTime bounds ApplyTime; 0 means no limit.
	MaxApplyTime time.Duration
}

// Draft is a private version on top of a base, with the operations that lead to it. Only one goroutine may use it, but
// the versions that it returns are ordinary immutable ones.
type Draft struct {
	m      *mutation
	base   VersionID
	limits DraftLimits
	frozen *Graph // the current version, or nil if something was written since
	origin *Graph // the base
	begun  *Graph // the base, until the first operation
	table  stringTable
	ops    []byte
	count  int
	blocks *idBlocks // source of ids; nil: the next unused ones
	parts  *parts    // nil if all changes are kept for Changes
	// namesAdjusted means that the ids of new names are not those that Apply would give (adjustNames).
	namesAdjusted bool
	rebases       bool // see AllowRebase
	// mixed means that the version was not made by the operations alone, and absorbed is the cost of that, in operations (Rebase).
	mixed    bool
	absorbed int
	written  *writtenIDs // nil unless the draft rebases without a read set
	guards   ruleGuards
	copied   bool // it has replayed a copy
	// counter is set while a Copy records an operation that is counted instead of applied.
	counter *entityCounter

	op      op      // scratch
	values  []byte  // scratch: the encoded properties of op
	offsets []int   // scratch: where they end
	order   []int32 // scratch of orderByKey
	buffers draftBuffers
}

// draftBuffers holds the scratch buffers of a small draft, to allocate them together with the draft.
type draftBuffers struct {
	strings    [6]string
	names      [4]uint32
	properties [4]opProperty
	offsets    [4]int
	ids        [nameKinds][6]idPlusOne
	values     [64]byte
	ops        [112]byte
}

// NewDraft returns a draft on top of a version. The result will have the given stamp.
func NewDraft(base *Graph, stamp VersionID, limits DraftLimits) *Draft {
	if limits.MaxOperations == 0 {
		limits.MaxOperations = DefaultMaxOperations
	}
	if limits.MaxBytes == 0 {
		limits.MaxBytes = DefaultMaxBytes
	}
	if limits.MaxOperationBytes == 0 {
		limits.MaxOperationBytes = limits.MaxBytes
	}
	g := *base
	g.token++
	g.meta.Stamp = stamp
	d := &Draft{m: newMutation(&g), base: base.meta.Stamp, limits: limits, origin: base, begun: base}
	d.m.decides = true
	d.m.suspects.complete = base.namesUsed
	d.m.watch = startStopwatch()
	r := &d.buffers
	d.table.strings = r.strings[:0]
	for kind := range d.table.ids {
		d.table.ids[kind] = r.ids[kind][:0]
	}
	d.op.names = r.names[:0]
	d.op.properties = r.properties[:0]
	d.offsets = r.offsets[:0]
	d.values = r.values[:0]
	d.ops = r.ops[:0]
	return d
}

// View returns the current version for reading. Before the first operation that is the base itself, with its stamp, at
// no cost; afterwards it is the same as Graph.
func (d *Draft) View() *Graph {
	if d.begun != nil && d.m.g.reads == nil {
		return d.begun
	}
	return d.Graph()
}

// OnLongWork sets a function that the draft calls regularly while it applies operations, or visits many entities to create an
// index. It can yield the processor to others, and its error ends the work. It returns the function that was set before.
func (d *Draft) OnLongWork(pause func() error) (before func() error) {
	before = d.m.pause
	d.m.pause = pause
	d.m.search.pacer.Pause = pause
	return before
}

// Pause calls the function of OnLongWork, for long work that belongs to the draft's write but is done outside of the draft.
func (d *Draft) Pause() error {
	if d.m.pause == nil {
		return nil
	}
	return d.m.pause()
}

// Graph returns the current version. Later writes copy what they change, so the version stays as it is. The cost
// depends on what was written since the last call.
func (d *Draft) Graph() *Graph {
	if d.frozen == nil {
		d.m.settleAsStep()
		frozen := *d.m.g
		d.frozen = &frozen
		d.m.g.token++
	}
	return d.frozen
}

// Peek returns the version that the draft is writing, without freezing it, for look-ups between writes. Neither it nor
// any cursor or value from it may be used after the next write, and its Meta is not up to date.
func (d *Draft) Peek() *Graph {
	d.m.link()
	d.m.peeked = true
	return d.m.g
}

// Savepoint is a state of a draft to which it can return.
type Savepoint struct {
	graph      *Graph
	ops        int
	strings    int
	count      int
	incomplete incomplete
}

// Savepoint returns the current state. It costs as much as Graph.
func (d *Draft) Savepoint() Savepoint {
	return Savepoint{d.Graph(), len(d.ops), len(d.table.strings), d.count, d.m.incomplete.clone()}
}

// RollbackTo returns to a savepoint of this draft. Later savepoints become invalid; this one can be used again.
func (d *Draft) RollbackTo(s Savepoint) {
	token := max(d.m.g.token, s.graph.token) + 1
	*d.m.g = *s.graph
	d.m.g.token = token
	d.m.unlinked = d.m.unlinked[:0]
	d.m.touched.nodes.reset(s.graph.meta.NextNode)
	d.m.touched.relationships.reset(s.graph.meta.NextRelationship)
	d.frozen, d.m.incomplete = s.graph, s.incomplete.clone()
	d.ops = d.ops[:s.ops]
	d.count = s.count
	d.table.truncate(s.strings)
}

// Empty reports whether nothing was changed.
func (d *Draft) Empty() bool { return d.Operations() == 0 }

// Operations returns the number of recorded operations.
func (d *Draft) Operations() int {
	if d.parts != nil {
		return d.parts.taken + d.count
	}
	return d.count
}

// Bytes returns the size of the result of Changes, as counted for MaxBytes.
func (d *Draft) Bytes() int { return len(d.ops) + d.table.size }

// Changes returns a copy of the recorded changes.
func (d *Draft) Changes() Changes {
	return Changes{
		Base: d.base, Stamp: d.m.g.meta.Stamp, Strings: slices.Clone(d.table.strings),
		Ops: slices.Clone(d.ops), Count: d.count,
	}
}

// Check checks existence and key constraints, which apply at the end of a statement; uniqueness is checked by each
// write. A *MissingPropertyError names the first entity that lacks a property. The draft must then be rolled back or
// dropped.
func (d *Draft) Check() error {
	if err := checkNonePending(d.m.g); err != nil {
		return err
	}
	return d.m.checkRequirements()
}

// Replay applies the operations of other changes to this draft and checks all constraints. It is how a transaction is
// moved to a newer version. After an error the draft must be rolled back or dropped.
func (d *Draft) Replay(c Changes) error {
	r, err := readOps(c)
	if err != nil {
		return err
	}
	for {
		o, err := r.next()
		if err != nil {
			return err
		}
		if o == nil {
			return d.Check()
		}
		if err := d.replay(o, c.Strings); err != nil {
			return err
		}
	}
}

func (d *Draft) replay(o *op, strings []string) error {
	switch {
	case o.code == opFreeName: // what is unused depends on the version
		return nil
	case o.code == opRaiseIDs:
		return d.raiseIDs(o.start, o.end, o.id)
	case o.code == opSetExpiry:
		return setExpiry(d, o.id, int64(o.bytes))
	case o.defines():
		return d.redefine(o, strings)
	}
	for i, ref := range o.names {
		o.names[i] = d.table.ref(strings[ref])
	}
	for i := range o.properties {
		o.properties[i].key = d.table.ref(strings[o.properties[i].key])
	}
	_, err := d.run(o, len(d.table.strings))
	return err
}

// run records and applies one operation. One that fails or changes nothing leaves no trace, unless the error is that of a
// pause in a search index: the operation is then complete, and the index behind. strings is the number of strings before the operation used any.
func (d *Draft) run(o *op, strings int) (changed int, err error) {
	if d.m.watch.settlingIsDue(d.m.g) {
		d.m.settleAsStep()
	}
	ops := len(d.ops)
	d.m.interned = d.m.interned[:0]
	d.ops = appendOp(withRoomFor(d.ops, o), o)
	if d.partFull() {
		if err := d.nextPart(o, ops, strings); err != nil {
			return 0, err
		}
		ops, strings = 0, 0
	}
	began, err := d.m.beginStep()
	if err == nil {
		err = d.checkIndexCost()
	}
	switch {
	case err != nil:
	case exceeds(d.ApplyTime(), d.limits.MaxApplyTime):
		err = &LimitError{Limit: LimitApplyTime, Max: uint64(d.limits.MaxApplyTime.Milliseconds()), Found: uint64(d.ApplyTime().Milliseconds())}
	case d.count >= d.limits.MaxOperations:
		err = &LimitError{Limit: "operations", Max: uint64(d.limits.MaxOperations), Found: uint64(d.count) + 1}
	case d.Bytes() > d.limits.MaxBytes:
		err = &LimitError{Limit: limitCommandBytes, Max: uint64(d.limits.MaxBytes), Found: uint64(d.Bytes())}
	case len(d.ops)-ops > d.limits.MaxOperationBytes:
		err = &LimitError{Limit: limitCommandBytes, Max: uint64(d.limits.MaxOperationBytes), Found: uint64(len(d.ops) - ops)}
	default:
		d.frozen = nil
		d.begun = nil
		d.m.g.namesUsed = false
		d.m.search.base = d.origin
		d.m.search.interrupted = nil
		if d.counter != nil {
			d.counter.count(&d.m.g.meta, o)
			changed = 1
		} else {
			changed, err = d.m.apply(&d.table, o)
		}
		d.m.endStep(began)
		d.m.watch.unhashedNames += len(o.names) + len(o.properties)
	}
	if err != nil || changed == 0 {
		d.ops = d.ops[:ops]
		if len(d.m.interned) > 0 {
			d.m.dropNames()
			d.table.truncate(strings)
		} else if len(d.table.strings) > strings {
			d.table.truncate(strings)
		}
		return 0, err
	}
	if d.rebases && d.m.g.reads == nil {
		d.written = d.written.with(o)
	}
	d.count++
	return changed, d.m.search.interrupted
}

// withRoomFor is doubled for the bytes of operations, up to the size of a command.
func withRoomFor(ops []byte, o *op) []byte {
	room := 256 + len(o.event)
	for _, p := range o.properties {
		room += len(p.value) + 3 // and its key
	}
	if n := len(ops); cap(ops)-n < room && n >= 256 && n < DefaultMaxBytes {
		return append(make([]byte, 0, n+max(n, room)), ops...)
	}
	return ops
}

// begin resets the scratch operation.
func (d *Draft) begin(code byte, id uint64) *op {
	o := &d.op
	*o = op{code: code, id: id, names: o.names[:0], properties: o.properties[:0]}
	d.values = d.values[:0]
	d.offsets = d.offsets[:0]
	return o
}

// nameLabels adds labels to the scratch operation.
func (d *Draft) nameLabels(labels []string) {
	for _, l := range labels {
		d.op.names = append(d.op.names, d.table.ref(l))
	}
}

// encodeProperties adds the properties that are not null to the scratch operation.
func (d *Draft) encodeProperties(props *value.Map) (err error) {
	for i := range props.Len() {
		key, v := props.At(i)
		if v.IsNull() {
			continue
		}
		if d.values, err = storable(d.values, key, v); err != nil {
			return err
		}
		if most := d.limits.MaxOperationBytes; len(d.values) > max(most, MaxRecordBytes) { // before a huge map is encoded whole
			return &LimitError{Limit: limitCommandBytes, Max: uint64(most), Found: uint64(len(d.values))}
		}
		d.offsets = append(d.offsets, len(d.values))
		d.op.properties = append(d.op.properties, opProperty{key: d.table.ref(key)})
	}
	d.attachValues()
	return nil
}

// attachValues gives the properties of the scratch operation their encoded values, once all are encoded.
func (d *Draft) attachValues() {
	from := 0
	for i, to := range d.offsets {
		d.op.properties[i].value = d.values[from:to:to]
		from = to
	}
}
