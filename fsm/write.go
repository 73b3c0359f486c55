package fsm

import (
	"errors"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/store"
	"github.com/hivellm/nexus/tenancy"
)

// writeBatch applies writes to graphs.
type writeBatch struct {
	*batchContext
	tenants     *tenantBatch
	databases   *databaseBatch
	parts       *partBatch
	quotas      *quotaBatch
	ledger      *ledgerBatch
	idempotency *idempotencyBatch
	offers      *Offers
	integrity   *Integrity
	coldSchemas *coldSchemas

	ahead      aheadWrites
	overwrites bool      // a write has done more than create
	deleted    Deletions // the entries that have left dead data
}

// apply applies a GraphWrite. It checks, in the order of R8: tenant, database, idempotency key, term and base
// version, quotas.
func (b *writeBatch) apply(c *command.GraphWrite) Result {
	t, d, err := b.databases.find(c.Tenant, c.Database)
	if err != nil {
		return Result{Err: err}
	}
	if t.isRetained(d.Number) { // a swap came first: the leader runs the write again, on the database that is live now
		b.offers.take(d.place, c.Changes.Stamp)
		return Result{Err: ErrConflict}
	}
	if c.Part != nil {
		return b.parts.apply(t, d, c)
	}
	if d.lost && c.Size == nil {
		return b.skipLost(d, c)
	}
	if c.Idempotency != nil {
		if answer := b.idempotency.check(t, c); answer != nil {
			return *answer
		}
	}
	if err := b.checkBase(c, d); err != nil {
		b.offers.take(d.place, c.Changes.Stamp)
		return Result{Err: err}
	}
	return b.write(t, d, c)
}

// checkBase returns ErrConflict unless a write was created in its entry's term and against the database's current
// version.
func (b *writeBatch) checkBase(c *command.GraphWrite, d *database) error {
	current := d.current().meta.Stamp
	switch {
	case c.Term != b.term:
		return ErrConflict
	case c.Changes.Base != current:
		return ErrConflict
	case !c.Changes.Stamp.After(current):
		return ErrConflict // stamps must strictly increase
	}
	return nil
}

// write computes the database's next version, checks quotas against its exact size, and adds its records to the batch.
func (b *writeBatch) write(t *tenant, d *database, c *command.GraphWrite) Result {
	b.parts.abort(d)
	now := d.current()
	if refused := b.checkStatedSize(t, d, c); refused != nil {
		return b.quotas.reject(t, c, refused)
	}
	made, err := b.evaluate(d, c, writeBase{now.meta, now.graph, b.databases.space(d)})
	if err != nil {
		return Result{Err: err}
	}
	next, refused := b.quotas.usageAfterWrite(t, d, c, made.meta)
	if refused != nil {
		return b.quotas.reject(t, c, refused)
	}
	b.install(d, c, made)
	b.tap(c, made.meta)
	return b.finish(t, c, made.meta, next)
}

// checkStatedSize checks quotas against the resulting size that the command states, so that no node computes a write
// that will be rejected. The decision is the same as with the computed size.
func (b *writeBatch) checkStatedSize(t *tenant, d *database, c *command.GraphWrite) error {
	if c.Size == nil {
		return nil
	}
	_, refused := b.quotas.usageAfterWrite(t, d, c, statedOutcome(d.current().meta, c).meta)
	if refused != nil {
		b.offers.take(d.place, c.Changes.Stamp)
	}
	return refused
}

// finish updates the tenant's usage after a successful write, stores the idempotency record if there is a key, and
// returns the result.
func (b *writeBatch) finish(t *tenant, c *command.GraphWrite, made graph.Meta, next tenancy.Usage) Result {
	shrinks := next.Bytes < t.usage.working.Bytes
	b.tenants.setUsage(t, next)
	if shrinks && made.Expiry.Rules > 0 { // expiry is no usage, so no tick of the ledger may follow
		b.ledger.resample(t)
	}
	if c.Idempotency != nil {
		b.idempotency.put(t, c, IdempotencyRecord{
			Hash: c.Idempotency.Hash, Index: b.entry, Stamp: made.Stamp, ArrivedMs: c.Idempotency.ArrivedMs,
			Stats: c.Stats, Rows: c.Rows, Refusal: c.Refusal,
		})
	}
	return Result{Stamp: made.Stamp, Stats: c.Stats, Rows: c.Rows, Usage: next}
}

// writeBase is the state that a write is applied to: the metadata, the graph if it is in memory, and the stored records.
type writeBase struct {
	meta    graph.Meta
	graph   *graph.Graph
	records store.BatchSpace
}

// outcome is the computed result of a write, before it is added to the batch.
type outcome struct {
	meta graph.Meta
	// out holds the records to write, or is nil if the database is lost on this node. resident is set if the new
	// version may stay in memory.
	out      *graph.Output
	resident bool
}

// evaluate computes the result of a write. For a lost database it uses the size stated in the command, because the tenant's
// other databases share its quotas.
func (b *writeBatch) evaluate(d *database, c *command.GraphWrite, on writeBase) (outcome, error) {
	if d.lost {
		b.overwrites = true
		return statedOutcome(on.meta, c), nil
	}
	out, resident, err := b.compute(d, c, on)
	b.overwrites = b.overwrites || err != nil || !onlyCreates(c, on.meta, out.Meta)
	var limit *graph.LimitError
	switch {
	case err == nil:
		return outcome{out.Meta, out, resident}, nil
	case errors.As(err, &limit):
		return outcome{}, limit
	case !b.markLost(d, err):
		b.must(err)
	case c.Size == nil:
		return outcome{}, b.skipLost(d, c).Err
	}
	return statedOutcome(on.meta, c), nil
}

// compute returns the cached dry-run result of a write, or what was computed ahead. Otherwise it applies the changes to the
// in-memory version, or to the stored records of a cold database. resident reports whether the new version may stay in
// memory.
func (b *writeBatch) compute(d *database, c *command.GraphWrite, on writeBase) (out *graph.Output, resident bool, err error) {
	if offer := b.offers.take(d.place, c.Changes.Stamp); offer != nil {
		if offer.base == on.meta.Stamp {
			return offer.out, on.graph != nil, nil
		}
	}
	if out = b.ahead.current.resultOn(c, on); out != nil {
		return out, true, nil
	}
	changes := c.Changes
	out, err = graph.Apply(graph.Input{
		Reader: on.records, Meta: on.meta, Graph: on.graph, Changes: changes, Unfinished: c.Part != nil,
		Cold: b.coldSchemas.take(d.place), Pause: b.patience.renew(),
	})
	if err == nil {
		b.coldSchemas.put(d.place, out.Cold)
	}
	return out, on.graph != nil, err
}

// install adds a write's records to the batch and makes its result the database's pending version.
func (b *writeBatch) install(d *database, c *command.GraphWrite, made outcome) {
	if made.out == nil {
		b.installLost(d, made.meta)
		return
	}
	space := b.databases.space(d)
	b.store(made.out, &space, &space)
	built := d.current().graph
	next := &version{meta: made.meta, index: b.entry}
	if made.resident {
		next.graph = made.out.Graph
	}
	if next.graph != nil && built != nil {
		next.graph = graph.CarryIndexes(built, next.graph, b.patience.renew())
	}
	b.databases.setPending(d, next)
	b.databases.residency.cache.record(d.place, made.meta, c.Changes)
	if d.loading != nil {
		d.loading.add(c.Changes)
	}
}

// store writes the records of a result, in the format of the cluster's level. stored reads the records of the version before.
func (b *writeBatch) store(out *graph.Output, to graph.Writer, stored graph.Reader) {
	if b.atLevel(command.LevelLargeValues) {
		b.must(out.WriteSplitTo(to, stored))
	} else {
		b.must(out.WriteTo(to))
	}
}
