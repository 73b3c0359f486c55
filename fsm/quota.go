package fsm

import (
	"fmt"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/tenancy"
)

// DefaultMaxDatabaseBytes is the default limit on a database's stored size in clusters below feature level
// command.LevelBounds (R21).
const DefaultMaxDatabaseBytes = 2 << 30

// quotaBatch enforces the limits on stored data.
type quotaBatch struct {
	*batchContext
	idempotency *idempotencyBatch
	cluster     *clusterBatch
}

// usageAfterWrite returns the tenant's usage once a write has given a database a size, and an error if it may not grow to that.
func (b *quotaBatch) usageAfterWrite(t *tenant, d *database, c *command.GraphWrite, after graph.Meta) (tenancy.Usage, error) {
	before := d.current().meta
	used := t.usage.working
	if set := t.setOf(d.Number); set != nil {
		return used, checkPreparedSize(set.member(d.Number), after.Bytes)
	}
	next := replaced(used, usageOf(before), usageOf(after))
	if c.Part != nil && !c.Part.Last && b.atLevel(command.LevelTenantBounds) {
		// Later parts may still delete all that the database had, as a rename of a property does.
		added := usageOf(after).Beyond(usageOf(before))
		if b.check(t, used, replaced(used, usageOf(before), added), before.Bytes, added.Bytes) == nil {
			return next, nil
		}
	}
	return next, b.check(t, used, next, before.Bytes, after.Bytes)
}

// check returns an error if a write would exceed the tenant's quotas or the size limit of one database.
func (b *quotaBatch) check(t *tenant, used, next tenancy.Usage, bytes, nextBytes uint64) error {
	if refused := tenancy.CheckGrowth(t.account.Limits, used, next); refused != nil {
		refused.ExpiryPaused = b.state.pausesRules(t)
		return refused
	}
	limit := t.account.MaxDatabaseBytes.Or(tenancy.LimitOf(b.maxDatabaseBytes()))
	if refused := tenancy.CheckDatabaseGrowth(limit, bytes, nextBytes); refused != nil {
		refused.ExpiryPaused = b.state.pausesRules(t)
		return refused
	}
	return nil
}

func (b *quotaBatch) maxDatabaseBytes() uint64 {
	if b.state.cluster.maxDatabaseBytes == 0 {
		return DefaultMaxDatabaseBytes
	}
	return b.state.cluster.maxDatabaseBytes
}

// defaultDatabaseLimit is the limit of a database until an operator sets one. From LevelBounds on there is none: the tenant's
// quota and the memory budget bound a database.
func (b *quotaBatch) defaultDatabaseLimit() uint64 {
	if b.atLevel(command.LevelBounds) {
		return tenancy.MaxLimit
	}
	return DefaultMaxDatabaseBytes
}

func (b *quotaBatch) setDatabaseLimit(c *command.SetDatabaseLimit) Result {
	if c.MaxBytes == 0 || c.MaxBytes > tenancy.MaxLimit {
		return Result{Err: &command.InvalidError{Err: fmt.Errorf("max_database_bytes must be from 1 to %d", tenancy.MaxLimit)}}
	}
	b.state.cluster.maxDatabaseBytes = c.MaxBytes
	b.cluster.changed = true
	return Result{}
}

// reject returns the result of a write that a quota rejected, and stores it under the write's idempotency key,
// if any.
func (b *quotaBatch) reject(t *tenant, c *command.GraphWrite, refused error) Result {
	if c.Idempotency != nil && !b.idempotency.resumable(c) { // an import step is not recorded, so that it can be retried later
		b.idempotency.put(t, c, IdempotencyRecord{Hash: c.Idempotency.Hash, Index: b.entry, ArrivedMs: c.Idempotency.ArrivedMs, Err: refused})
	}
	return Result{Err: refused, Usage: t.usage.working}
}
