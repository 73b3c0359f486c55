package fsm

import (
	"fmt"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

// checkQuota refuses growth beyond the tenant's limits, or of one database beyond the cluster's bound.
func (b *batch) checkQuota(t *tenant, used, next tenancy.Usage, bytes, nextBytes uint64) error {
	if refused := tenancy.CheckGrowth(t.account.Limits, used, next); refused != nil {
		return refused
	}
	limit := t.account.MaxDatabaseBytes.Or(tenancy.LimitOf(b.maxDatabaseBytes()))
	if refused := tenancy.CheckDatabaseGrowth(limit, bytes, nextBytes); refused != nil {
		return refused
	}
	return nil
}

func (b *batch) maxDatabaseBytes() uint64 {
	if b.state.cluster.maxDatabaseBytes == 0 {
		return DefaultMaxDatabaseBytes
	}
	return b.state.cluster.maxDatabaseBytes
}

// defaultDatabaseLimit is the limit of a database until an operator sets one. From LevelBounds on there is none: the tenant's
// quota and the memory budget bound a database.
func (b *batch) defaultDatabaseLimit() uint64 {
	if b.since(command.LevelBounds) {
		return tenancy.MaxLimit
	}
	return DefaultMaxDatabaseBytes
}

func (b *batch) setDatabaseLimit(c *SetDatabaseLimit) Result {
	if c.MaxBytes == 0 || c.MaxBytes > tenancy.MaxLimit {
		return Result{Err: &InvalidError{Err: fmt.Errorf("max_database_bytes must be from 1 to %d", tenancy.MaxLimit)}}
	}
	b.state.cluster.maxDatabaseBytes = c.MaxBytes
	b.clusterChanged = true
	return Result{}
}

// refuseByQuota answers a write that would grow beyond a limit, and remembers the answer under the client's key.
func (b *batch) refuseByQuota(t *tenant, c *GraphWrite, refused error) Result {
	if c.Idempotency != nil && !b.resumable(c) { // an import goes on once there is room
		b.keep(t, c, IdempotencyRecord{Hash: c.Idempotency.Hash, Index: b.entry, ArrivedMs: c.Idempotency.ArrivedMs, Err: refused})
	}
	return Result{Err: refused, Usage: t.usage.working}
}
