package tx

import (
	"fmt"

	"github.com/hivellm/nexus/api/txn/running"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/graph"
)

// Bounds of the estimated memory of open transactions. They never refuse a commit or a rollback.
const (
	// MaxTenantBytes is for all transactions of a tenant; a single one may take it all, as a large load does.
	MaxTenantBytes = 256 << 20
	// maxNodeBytes is for all transactions on a node.
	maxNodeBytes = 1 << 30
)

// ChargeTo makes transactions, and the old versions that they read, count as memory of the node's queries. replaced returns the
// bytes of a version that the applied one does not share. Call it before the first transaction.
func (t *Table) ChargeTo(queries *running.Table, replaced func(fsm.Place, *graph.Graph) uint64) {
	t.queries = queries
	t.replaced = replaced
}

// hold updates the memory of a transaction. It refuses growth beyond a bound: with a *LimitError for the tenant's,
// ErrNodeFull for the node's.
func (t *Table) hold(transaction *Transaction, bytes int) error {
	copies := transaction.copiedBytes()
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.open[transaction.id.Text] != transaction {
		return nil // it has ended and cannot be committed
	}
	mine := t.of(transaction.place.Tenant)
	more := bytes - transaction.held
	switch {
	case more > 0 && mine.bytes+more > MaxTenantBytes:
		return &LimitError{fmt.Sprintf("%d MiB of memory for all open transactions of its tenant", MaxTenantBytes>>20)}
	case more > 0 && (t.bytes+more > maxNodeBytes || transaction.memory.Reserve(int64(bytes+copies+transaction.pinned)) != nil):
		return ErrNodeFull
	}
	transaction.copies = copies
	t.count(mine, transaction, bytes)
	return nil
}

// note updates the memory of a transaction without checking the bounds.
func (t *Table) note(transaction *Transaction, bytes int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.open[transaction.id.Text] == transaction {
		t.count(t.of(transaction.place.Tenant), transaction, bytes)
	}
}

// count updates the totals. The caller holds mu.
func (t *Table) count(mine *holding, transaction *Transaction, bytes int) {
	mine.bytes += bytes - transaction.held
	t.bytes += bytes - transaction.held
	transaction.held = bytes
	transaction.memory.Set(int64(bytes + transaction.copies + transaction.pinned))
}
