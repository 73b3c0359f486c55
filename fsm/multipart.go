package fsm

import (
	"slices"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/store"
)

// A write must be atomic whatever its size, but one huge log entry would hold up every other tenant while it is sent and applied. So a
// large write is split into parts, between which other commands are applied. Each part goes on top of the previous ones, into a store
// layer that readers do not see (store.View). The last part only makes that layer visible, and so costs no more than the others.
//
// Invariants:
//   - The database is unchanged until the last part is applied. If any part is rejected, the whole write is.
//   - The first part checks the idempotency key, the term and the base version, and the last part checks the quotas. The others check
//     that the write could still end within the quotas, because staged data takes space too.
//   - A new term, another write to the database, or a GiveUpWrite command aborts the write. So no layer outlasts its leader.
//
// An example: a statement creates 60 000 nodes. The first part has 50 000, and readers still count none. Then the leader fails. The
// first entry of the next term discards the layer on every node, and the statement has had no effect.

// partBatch stages, commits and aborts multi-part writes.
type partBatch struct {
	*batchContext
	databases   *databaseBatch
	writes      *writeBatch
	quotas      *quotaBatch
	idempotency *idempotencyBatch
	offers      *Offers
	residency   *GraphCache
	merger      *LayerMerger
}

// apply applies one part of a multi-part write, and commits the write if the part is the last.
func (b *partBatch) apply(t *tenant, d *database, c *command.GraphWrite) Result {
	if c.Part.Number == 0 {
		if c.Idempotency != nil {
			if answer := b.idempotency.check(t, c); answer != nil {
				return *answer
			}
		}
		if err := b.writes.checkBase(c, d); err != nil {
			b.offers.take(d.place, c.Changes.Stamp)
			return Result{Err: err}
		}
		b.begin(d)
	}
	if d.layers == nil || d.layers.staged == nil || !d.layers.staged.expects(c) {
		b.offers.take(d.place, c.Changes.Stamp)
		return Result{Err: ErrConflict}
	}
	s := d.layers.staged
	if refused := b.writes.checkStatedSize(t, d, c); refused != nil {
		b.abort(d)
		return b.quotas.reject(t, c, refused)
	}
	base := b.stagedBase(d)
	made, err := b.writes.evaluate(d, c, base)
	if err != nil {
		b.abort(d)
		return Result{Err: err}
	}
	next, refused := b.quotas.usageAfterWrite(t, d, c, made.meta)
	if refused != nil {
		b.abort(d)
		return b.quotas.reject(t, c, refused)
	}
	if made.out != nil {
		b.writes.store(made.out, b.records.Space(d.place.tenant, d.place.database).Layer(s.layer, s.from), base.records)
	}
	s.next++
	s.meta = made.meta
	s.graph = nil
	if made.resident && made.out != nil {
		s.graph = made.out.Graph
		b.residency.accountStaged(d)
	}
	b.writes.tap(c, made.meta)
	if !c.Part.Last {
		d.storeLayers(b.records.System())
		return Result{Stamp: made.meta.Stamp, Usage: t.usage.working}
	}
	b.finish(d)
	return b.writes.finish(t, c, made.meta, next)
}

// expects reports whether a command is the next part of this staged write.
func (s *staged) expects(c *command.GraphWrite) bool {
	return s.term == c.Term && s.next == c.Part.Number && (s.next == 0 || s.meta.Stamp == c.Changes.Base)
}

// begin starts a multi-part write in a new store layer, and aborts any that is in progress on the database.
func (b *partBatch) begin(d *database) {
	b.abort(d)
	if d.layers == nil {
		d.layers = &layers{}
		b.state.layered = append(b.state.layered, d)
	}
	now := d.current()
	d.layers.last++
	d.layers.staged = &staged{
		term: b.term, layer: d.layers.last, meta: now.meta, graph: now.graph,
		from: store.FirstIDs{Nodes: now.meta.NextNode, Relationships: now.meta.NextRelationship},
	}
}

// stagedBase returns the state to which the next part of a multi-part write is applied.
func (b *partBatch) stagedBase(d *database) writeBase {
	s := d.layers.staged
	view := &store.View{Layers: append(slices.Clone(d.layers.over), s.layer)}
	return writeBase{meta: s.meta, graph: s.graph, records: b.records.Space(d.place.tenant, d.place.database).Seen(view)}
}

// finish commits a multi-part write: its layer becomes visible and its result becomes the database's newest
// version.
func (b *partBatch) finish(d *database) {
	s := d.layers.staged
	d.layers.over = append(slices.Clone(d.layers.over), s.layer)
	d.layers.staged = nil
	graph.WriteMeta(b.databases.space(d), s.meta)
	d.storeLayers(b.records.System())
	b.databases.setPending(d, &version{meta: s.meta, index: b.entry, graph: s.graph})
	if d.loading != nil {
		d.loading.overflow()
	}
	b.merger.signal()
}

// abort aborts the database's multi-part write, if one is in progress, and deletes its staged records.
func (b *partBatch) abort(d *database) {
	if d.layers == nil || d.layers.staged == nil {
		return
	}
	s := d.layers.staged
	b.records.Space(d.place.tenant, d.place.database).Layer(s.layer, s.from).Drop()
	if kept, staged := d.current().meta.Capture.End.Number, s.meta.Capture.End.Number; kept < staged {
		b.databases.space(d).DropEvents(kept, staged)
	}
	d.layers.staged = nil
	d.storeLayers(b.records.System())
	if s.graph != nil && d.loading == nil {
		b.residency.account(d, d.published.Load().memoryBytes)
	}
}

// abortAll aborts all multi-part writes. It is called when a term ends, because their remaining parts can no longer be
// applied.
func (b *partBatch) abortAll() {
	for _, d := range slices.Clone(b.state.layered) {
		b.abort(d)
	}
	b.state.layered = slices.DeleteFunc(b.state.layered, func(d *database) bool { return d.layers == nil })
}

func (b *partBatch) giveUp(c *command.GiveUpWrite) Result {
	_, d, err := b.databases.find(c.Tenant, c.Database)
	if err == nil {
		b.abort(d)
	}
	return Result{Err: err}
}

// accountStaged accounts for the memory of a multi-part write in progress. The staged and the published version share
// unchanged data, so the larger of the two counts. The caller holds apply.
func (r *GraphCache) accountStaged(d *database) {
	if d.loading == nil && d.published.Load().graph != nil {
		r.account(d, max(d.published.Load().memoryBytes, d.layers.staged.graph.MemoryBytes()))
	}
}
