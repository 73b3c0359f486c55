package fsm

import (
	"errors"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/store"
	"github.com/hivellm/nexus/tenancy"
)

// graphWrite applies a GraphWrite in the order of R8: tenant, database, kept id, term and base, quotas.
func (b *batch) graphWrite(c *GraphWrite) Result {
	t, d, err := b.find(c.Tenant, c.Database)
	if err != nil {
		return Result{Err: err}
	}
	if c.Part != nil {
		return b.writePart(t, d, c)
	}
	if d.lost && c.Size == nil {
		return b.passOver(d, c)
	}
	if c.Idempotency != nil {
		if answer := b.lookUp(t, c); answer != nil {
			return *answer
		}
	}
	if err := b.checkBase(c, d); err != nil {
		b.machine.offers.take(d.place, c.Changes.Stamp)
		return Result{Err: err}
	}
	return b.write(t, d, c)
}

// find finds a living tenant and its database.
func (b *batch) find(id tenancy.ID, number tenancy.DatabaseID) (*tenant, *database, error) {
	t, ok := b.state.tenants.Get(id.Number())
	switch {
	case !ok || t.account.Status == tenancy.StatusDeleted:
		return nil, nil, ErrTenantUnknown
	case t.account.Status == tenancy.StatusSuspended:
		return nil, nil, ErrTenantSuspended
	}
	d := t.numbered(number)
	if d == nil {
		return nil, nil, ErrDatabaseUnknown
	}
	return t, d, nil
}

// checkBase refuses what was made in another term than its entry's, or on another version than the current one.
func (b *batch) checkBase(c *GraphWrite, d *database) error {
	current := d.current().meta.Stamp
	switch {
	case c.Term != b.term:
		return ErrConflict
	case c.Changes.Base != current:
		return ErrConflict
	case !after(c.Changes.Stamp, current):
		return ErrConflict // a stamp is never rewound and never used again
	}
	return nil
}

func after(a, b graph.Stamp) bool {
	return a.Term > b.Term || a.Term == b.Term && a.Sequence > b.Sequence
}

// write computes the next version, checks quotas on exact figures, and writes.
func (b *batch) write(t *tenant, d *database, c *GraphWrite) Result {
	b.giveUp(d)
	now := d.current()
	if refused := b.checkStatedSize(t, d, c); refused != nil {
		return b.refuseByQuota(t, c, refused)
	}
	made, err := b.make(d, c, ground{now.meta, now.graph, b.space(d)})
	if err != nil {
		return Result{Err: err}
	}
	before := d.current().meta
	used := t.usage.working
	next := replaced(used, usageOf(before), usageOf(made.meta))
	if refused := b.checkQuota(t, used, next, before.Bytes, made.meta.Bytes); refused != nil {
		return b.refuseByQuota(t, c, refused)
	}
	b.install(d, c, made)
	return b.wrote(t, c, made.meta, next)
}

// checkStatedSize refuses a write by the size that its command states, so that no node computes what a quota will refuse.
// The decision is the same as from the computed figures.
func (b *batch) checkStatedSize(t *tenant, d *database, c *GraphWrite) error {
	if c.Size == nil {
		return nil
	}
	before, used := d.current().meta, t.usage.working
	after := lostOutcome(before, c).meta
	refused := b.checkQuota(t, used, replaced(used, usageOf(before), usageOf(after)), before.Bytes, after.Bytes)
	if refused != nil {
		b.machine.offers.take(d.place, c.Changes.Stamp)
	}
	return refused
}

// wrote notes what a write left of its tenant's quotas, and its answer under the client's key.
func (b *batch) wrote(t *tenant, c *GraphWrite, made graph.Meta, next tenancy.Usage) Result {
	t.usage.working = next
	b.used = append(b.used, t.usage)
	if c.Idempotency != nil {
		b.keep(t, c, IdempotencyRecord{
			Hash: c.Idempotency.Hash, Index: b.entry, Stamp: made.Stamp, ArrivedMs: c.Idempotency.ArrivedMs,
			Stats: c.Stats, Rows: c.Rows, Refusal: c.Refusal,
		})
	}
	return Result{Stamp: made.Stamp, Stats: c.Stats, Rows: c.Rows, Usage: next}
}

// ground is what a write is applied to: figures, the version where it is in memory, and the records.
type ground struct {
	meta    graph.Meta
	graph   *graph.Graph
	records store.BatchSpace
}

// outcome is what a write makes of its database.
type outcome struct {
	meta graph.Meta
	// out has the records, nil where the database is lost here. resident says whether its version may be kept in memory.
	out      *graph.Output
	resident bool
}

// make finds out what a write makes. Of a database that is lost here that is what the command says it is: the tenant's other
// databases share its quotas.
func (b *batch) make(d *database, c *GraphWrite, on ground) (outcome, error) {
	if d.lost {
		return lostOutcome(on.meta, c), nil
	}
	out, resident, err := b.compute(d, c, on)
	var limit *graph.LimitError
	switch {
	case err == nil:
		return outcome{out.Meta, out, resident}, nil
	case errors.As(err, &limit):
		return outcome{}, limit
	case !b.lose(d, err):
		b.must(err)
	case c.Size == nil:
		return outcome{}, b.passOver(d, c).Err
	}
	return lostOutcome(on.meta, c), nil
}

// compute takes the rehearsed outcome where this node's lane left one, else applies the changes to the version in
// memory, or to the stored records of a cold database. resident says whether the outcome's version may be kept.
func (b *batch) compute(d *database, c *GraphWrite, on ground) (out *graph.Output, resident bool, err error) {
	if offer := b.machine.offers.take(d.place, c.Changes.Stamp); offer != nil {
		if offer.base == on.meta.Stamp {
			return offer.out, on.graph != nil, nil
		}
	}
	changes := c.Changes
	out, err = graph.Apply(graph.Input{
		Reader: on.records, Meta: on.meta, Graph: on.graph, Changes: changes, Unfinished: c.Part != nil,
	})
	return out, on.graph != nil, err
}

// install makes an outcome the database's newest version of the batch.
func (b *batch) install(d *database, c *GraphWrite, made outcome) {
	if made.out == nil {
		b.installLost(d, made.meta)
		return
	}
	b.must(made.out.WriteTo(b.space(d)))
	built := d.current().graph
	next := &version{meta: made.meta, index: b.entry}
	if made.resident {
		next.graph = made.out.Graph
	}
	if next.graph != nil && built != nil {
		next.graph = graph.CarryIndexes(built, next.graph)
	}
	b.touch(d, next)
	if d.loading != nil {
		d.loading.add(c.Changes)
	}
}

// touch makes a version the newest one of the batch.
func (b *batch) touch(d *database, next *version) {
	if d.pending == nil {
		b.touched = append(b.touched, d)
	}
	d.pending = next
}
