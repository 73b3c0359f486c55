package fsm

import (
	"slices"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/store"
)

// A write that no single command holds comes in parts. Each is applied when it comes, to what the parts before it have made,
// and its records are put where nobody looks for them (store.View); so the last one has nothing more to do than any other.
// Tenant, database, kept id, term and base are judged by the first part, and quotas by each, since what it takes up is taken
// up; a refusal is that of the whole. Until the last part is applied the database is as it was. The write ends without it
// when a term begins, when another write of the database is applied, or by GiveUpWrite.

// writePart applies a part.
func (b *batch) writePart(t *tenant, d *database, c *GraphWrite) Result {
	if c.Part.Number == 0 {
		if c.Idempotency != nil {
			if answer := b.lookUp(t, c); answer != nil {
				return *answer
			}
		}
		if err := b.checkBase(c, d); err != nil {
			b.machine.offers.take(d.place, c.Changes.Stamp)
			return Result{Err: err}
		}
		b.beginParts(d)
	}
	if d.layers == nil || d.layers.staged == nil || !d.layers.staged.awaits(c) {
		b.machine.offers.take(d.place, c.Changes.Stamp)
		return Result{Err: ErrConflict}
	}
	s := d.layers.staged
	if refused := b.checkStatedSize(t, d, c); refused != nil {
		b.giveUp(d)
		return b.refuseByQuota(t, c, refused)
	}
	made, err := b.make(d, c, b.stagedGround(d))
	if err != nil {
		b.giveUp(d)
		return Result{Err: err}
	}
	before := d.current().meta
	used := t.usage.working
	next := replaced(used, usageOf(before), usageOf(made.meta))
	if refused := b.checkQuota(t, used, next, before.Bytes, made.meta.Bytes); refused != nil {
		b.giveUp(d)
		return b.refuseByQuota(t, c, refused)
	}
	if made.out != nil {
		b.must(made.out.WriteTo(b.records.Space(d.place.tenant, d.place.database).Layer(s.layer, s.from)))
	}
	s.next, s.meta, s.graph = s.next+1, made.meta, nil
	if made.resident && made.out != nil {
		s.graph = made.out.Graph
		b.machine.accountStaged(d)
	}
	if !c.Part.Last {
		d.noteLayers(b.records.System())
		return Result{Stamp: made.meta.Stamp, Usage: used}
	}
	b.finishParts(d)
	return b.wrote(t, c, made.meta, next)
}

// awaits tells whether a command is the next part.
func (s *staged) awaits(c *GraphWrite) bool {
	return s.term == c.Term && s.next == c.Part.Number && (s.next == 0 || s.meta.Stamp == c.Changes.Base)
}

// beginParts opens a layer above the newest version.
func (b *batch) beginParts(d *database) {
	b.giveUp(d)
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

// stagedGround is what the parts so far have made.
func (b *batch) stagedGround(d *database) ground {
	s := d.layers.staged
	view := &store.View{Layers: append(slices.Clone(d.layers.over), s.layer)}
	return ground{meta: s.meta, graph: s.graph, records: b.records.Space(d.place.tenant, d.place.database).Seen(view)}
}

// finishParts makes what the parts have made the newest version: their layer is seen from now on.
func (b *batch) finishParts(d *database) {
	s := d.layers.staged
	d.layers.over, d.layers.staged = append(slices.Clone(d.layers.over), s.layer), nil
	graph.WriteMeta(b.space(d), s.meta)
	d.noteLayers(b.records.System())
	b.touch(d, &version{meta: s.meta, index: b.entry, graph: s.graph})
	if d.loading != nil {
		d.loading.overflow()
	}
	b.machine.wantFold()
}

// giveUp takes away what the parts of a write have made, where one is under way.
func (b *batch) giveUp(d *database) {
	if d.layers == nil || d.layers.staged == nil {
		return
	}
	s := d.layers.staged
	b.records.Space(d.place.tenant, d.place.database).Layer(s.layer, s.from).Drop()
	d.layers.staged = nil
	d.noteLayers(b.records.System())
	if s.graph != nil && d.loading == nil {
		b.machine.residency.account(d, d.published.Load().memoryBytes)
	}
}

// giveUpAll ends every write in parts: the term that would have finished them is over.
func (b *batch) giveUpAll() {
	for _, d := range slices.Clone(b.state.layered) {
		b.giveUp(d)
	}
	b.state.layered = slices.DeleteFunc(b.state.layered, func(d *database) bool { return d.layers == nil })
}

func (b *batch) giveUpWrite(c *GiveUpWrite) Result {
	_, d, err := b.find(c.Tenant, c.Database)
	if err == nil {
		b.giveUp(d)
	}
	return Result{Err: err}
}

// accountStaged counts what the version under way takes beside the one that is seen: they share what neither changed. It
// needs apply.
func (m *Machine) accountStaged(d *database) {
	if d.loading == nil && d.published.Load().graph != nil {
		m.residency.account(d, max(d.published.Load().memoryBytes, d.layers.staged.graph.MemoryBytes()))
	}
}
