package fsm

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/fsm/fields"
	"github.com/hivellm/nexus/graph/store"
	"github.com/hivellm/nexus/tenancy"
)

// History says where a cluster's last restore or recovery began. It is zero if there was none.
type History struct {
	// Root is the id that the cluster had before its first restore.
	Root string
	// Term is the Raft term of the fork. Writes since then have later ones.
	Term uint64
	// OutdatedTerm is the Term of the first fork if that was a restore, and otherwise 0. If a tenant has moved away, the move has carried
	// the writes up to that term. Later writes may have gone to an outdated copy, and a recovered disk may have writes that no move has seen.
	OutdatedTerm uint64
	// FirstTenant and FirstEpoch are above the tenant numbers and the epochs of moves that the lost history has given out.
	FirstTenant, FirstEpoch uint64
	// EarlierFirstTenants has the FirstTenant of the forks before, beginning with the latest.
	EarlierFirstTenants [earlierForks]uint64
	// RevisionMs is the Time.RevisionMs of the state from which a cell was restored; 0 if an earlier release has restored it.
	RevisionMs int64
}

// History returns where the cluster's last restore or recovery began.
func (m *StateMachine) History() History { return m.published.Load().cluster.history }

// earlierForks is how many forks before the last one a cluster remembers. It is part of the store's format.
const earlierForks = 15

// Precedes reports whether the first tenant was created before the fork, and the second one after it.
func (h History) Precedes(earlier, later tenancy.ID) bool {
	return earlier.Number() < h.FirstTenant && h.FirstTenant <= later.Number()
}

// precedesAtAnyFork is Precedes for all forks that the cluster remembers.
func (h History) precedesAtAnyFork(earlier, later tenancy.ID) bool {
	return h.Precedes(earlier, later) ||
		slices.ContainsFunc(h.EarlierFirstTenants[:], func(first uint64) bool { return History{FirstTenant: first}.Precedes(earlier, later) })
}

// skippedWithoutClock is how many tenant numbers a fork skips if the clock is behind them.
const skippedWithoutClock = 10_000

// firstTenantAfterFork returns the Unix time in milliseconds. Cells and tokens may still have the ids that a lost history has given out,
// also one that began with another restore. No cluster creates a tenant in every millisecond, so all of those ids are lower.
func firstTenantAfterFork(next uint64, nowMs int64) uint64 {
	if uint64(nowMs) > next {
		return uint64(nowMs)
	}
	return next + skippedWithoutClock
}

const forkFields = 4

// The revision and the earlier forks have records of their own, which earlier releases ignore.
var forkSuffix, forkRevisionSuffix, earlierForksSuffix = []byte("history"), []byte("history-revision"), []byte("history-earlier")

func (h *History) earlierFields(f *fields.Codec) {
	f.Uint(&h.OutdatedTerm)
	for i := range h.EarlierFirstTenants {
		f.Uint(&h.EarlierFirstTenants[i])
	}
}

func (h *History) revisionField(f *fields.Codec) { f.Int(&h.RevisionMs) }

func (h *History) fields(f *fields.Codec) {
	fields.Text(f, &h.Root, command.MaxClusterID)
	f.Uint(&h.Term)
	f.Uint(&h.FirstTenant)
	f.Uint(&h.FirstEpoch)
}

// beginHistory is the part of a fork that lets cells be reconciled with the cluster, also if it was not their home yet.
func (b *clusterBatch) beginHistory(nowMs int64, fromBackup bool) {
	clock, h := &b.state.clock, &b.state.cluster.history
	if nowMs > 0 && b.state.cells.Self <= tenancy.HomeCell {
		clock.nextTenant = firstTenantAfterFork(clock.nextTenant, nowMs)
	}
	if fromBackup && h.Term == 0 && b.state.cluster.epoch == 0 {
		h.OutdatedTerm = b.term
	}
	copy(h.EarlierFirstTenants[1:], h.EarlierFirstTenants[:])
	h.EarlierFirstTenants[0] = h.FirstTenant
	h.Root = cmp.Or(h.Root, b.state.cluster.id)
	h.Term = b.term
	h.FirstTenant = clock.nextTenant
	h.FirstEpoch = uint64(max(nowMs, clock.logTimeMs))
	b.records.System().Set(store.Cluster, forkSuffix, encodeSystemRecord(forkFields, h.fields))
	b.records.System().Set(store.Cluster, earlierForksSuffix, encodeSystemRecord(1+earlierForks, h.earlierFields))
}

func (st *state) loadHistory(sys store.System) error {
	h := &st.cluster.history
	err := loadSystemRecords(sys, forkSuffix, forkFields, h.fields)
	h.OutdatedTerm = h.Term // earlier releases did not tell a recovery from a restore
	return cmp.Or(err, loadSystemRecords(sys, forkRevisionSuffix, 1, h.revisionField), loadSystemRecords(sys, earlierForksSuffix, 1+earlierForks, h.earlierFields))
}

// WrittenAfter reports whether any database of a tenant was written, or has arrived, after a term.
func (r *Registry) WrittenAfter(id tenancy.ID, term uint64) bool {
	if t, ok := r.tenants.Get(id.Number()); ok && !t.dropped() {
		for _, d := range t.databases {
			if d.published.Load().meta.Stamp.Term > term {
				return true
			}
		}
	}
	return false
}

func (b *clusterBatch) fork(f Fork) {
	b.parts.abortAll()
	b.ledger.dropLeases()
	if cells, h := &b.state.cells, &b.state.cluster.history; cells.Member() && !cells.Unconfirmed { // otherwise its tenants still come from the restore before
		h.RevisionMs = max(b.state.clock.time.RevisionMs, b.state.clock.logTimeMs)
		b.records.System().Set(store.Cluster, forkRevisionSuffix, encodeSystemRecord(1, h.revisionField))
	}
	if f.Standalone && b.state.cells.Member() {
		b.cells.leaveService()
	}
	b.beginHistory(f.NowMs, f.ClusterID != b.state.cluster.id)
	b.pauseAfterFork()
	b.cells.unconfirm()
	// All nodes of the new history begin with this state, so it can be raised outside the log. That follows unconfirm, so that the
	// statuses of an old backup are dated by the backup, and precedes the series, which replaces any that the raise begins.
	b.raiseFeatureLevel(&command.RaiseFeatureLevel{Level: command.MinServedLevel})
	if b.state.cells.Member() || f.ClusterID != b.state.cluster.id { // only records repair a cell, and a restored cluster may be a home that lacks its cells
		b.raiseFeatureLevel(&command.RaiseFeatureLevel{Level: command.LevelIdentities})
	}
	series := f.ClusterID
	if series == b.state.cluster.id {
		series = seriesID(fmt.Sprint(series, " ", b.state.cluster.epoch, " ", b.entry, " ", f.Nonce))
	}
	b.billing.beginSeries(series)
	b.audit.noteLoss(f)
	if f.ClusterID != b.state.cluster.id {
		b.changeID(f.ClusterID)
	}
	b.state.cluster.epoch++
	b.changed = true
	for _, id := range b.committed.Members().DrainingMembers() {
		b.members.mark(&command.MarkMember{NodeID: id})
	}
	for _, id := range f.Lost {
		b.members.set(id, memberRemoved)
	}
	b.withdraw(&f.Withdrawn)
	if f.Operator != nil {
		b.must(b.keys.set(f.Operator))
	}
}

// changeID changes the cluster id, and deletes the old cluster's idempotency records.
func (b *clusterBatch) changeID(id string) {
	sys := b.records.System()
	b.state.cluster.origin = b.state.cluster.billedAs()
	sys.Set(store.Cluster, originSuffix, []byte(b.state.cluster.origin))
	b.noteFormerCluster(b.state.cluster.id)
	b.state.cluster.id = id
	sys.DropPrefix(store.IdempotencyRecords, nil)
	sys.DropPrefix(store.IdempotencyExpiry, nil)
	b.state.operatorRecords = idempotencyTotals{}
}
