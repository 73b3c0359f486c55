package fsm

import (
	"slices"
	"sync"
	"time"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/fsm/fields"
	"github.com/hivellm/nexus/fsm/internal/ordered"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/store"
	"github.com/hivellm/nexus/tenancy"
)

// ClusterPause is the cause for which nothing expires in any database of a cluster. Its record contains the numbers.
type ClusterPause uint8

// The causes of a cluster's pause.
const (
	ClusterRuns ClusterPause = iota
	PausedByRestore
	PausedByTimeJump
)

// String describes the cause to a user.
func (p ClusterPause) String() string {
	if p == PausedByRestore {
		return "it was restored or recovered"
	}
	return "its time has jumped by more than a day"
}

// MaxUnpausedJump is the largest jump of settled time after which expiry goes on. Apply decides by it.
const MaxUnpausedJump = 24 * time.Hour

var expiryPauseSuffix = []byte("expiry")

func (c *clusterRecord) expiryFields(f *fields.Codec) { command.Small(f, &c.expiryPause) }

func (st *state) loadExpiryPause(sys store.System) error {
	return loadSystemRecords(sys, expiryPauseSuffix, 1, st.cluster.expiryFields)
}

func (b *batchContext) setExpiryPause(cause ClusterPause) {
	if !b.atLevel(command.LevelExpiry) {
		return
	}
	b.state.cluster.expiryPause = cause
	if cause == ClusterRuns {
		b.records.System().Delete(store.Cluster, expiryPauseSuffix)
	} else {
		b.records.System().Set(store.Cluster, expiryPauseSuffix, encodeSystemRecord(1, b.state.cluster.expiryFields))
	}
}

// pausesRules reports whether a pause keeps a rule in one of a tenant's live databases from running.
func (st *state) pausesRules(t *tenant) bool {
	return slices.ContainsFunc(t.databases, func(d *database) bool {
		e := d.current().meta.Expiry
		return e.Rules > 0 && t.setOf(d.Number) == nil && (e.Pause != graph.ExpiryRuns || st.cluster.expiryPause != ClusterRuns)
	})
}

// pauseAfterFork pauses a restored cluster, unless it has no rule whose data could be overdue.
func (b *batchContext) pauseAfterFork() {
	b.state.tenants.Scan(func(_ uint64, t *tenant) bool {
		found := slices.ContainsFunc(t.databases, func(d *database) bool { return d.current().meta.Expiry.Rules > 0 })
		if found {
			b.setExpiryPause(PausedByRestore)
		}
		return !found
	})
}

// leadMs returns how far settled time is ahead of elapsed time. Only a jump changes that by much.
func leadMs(t *clusterTime) int64 { return t.SettledMs - t.ElapsedMs }

// pauseAfterJump pauses expiry if settled time has just believed a large jump: the log cannot tell an outage from wrong clocks.
func (b *clockBatch) pauseAfterJump(leadBeforeMs int64) {
	if leadMs(&b.state.clock.time)-leadBeforeMs > MaxUnpausedJump.Milliseconds() {
		b.setExpiryPause(PausedByTimeJump)
	}
}

// Expiries knows, from their meta records, the databases that have expiry rules. It is safe for concurrent use.
type Expiries struct {
	machine *StateMachine

	mu      sync.Mutex      // acquired after apply; guards the next fields
	running map[place]int64 // their due times, or 0
	paused  map[place]bool
	byDue   ordered.Set[DueDatabase]
}

// DueDatabase is a database with the Unix time at which its next entity is due.
type DueDatabase struct {
	Place
	DueMs int64
}

func dueEarlier(a, b DueDatabase) bool {
	if a.DueMs != b.DueMs {
		return a.DueMs < b.DueMs
	}
	return a.Tenant.Compare(b.Tenant) < 0 || a.Tenant == b.Tenant && a.Database < b.Database
}

// Expiries returns the databases with expiry rules.
func (m *StateMachine) Expiries() *Expiries { return &m.expiries }

// reset lists the databases of a state that was just loaded. The caller holds apply.
func (x *Expiries) reset() {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.running = map[place]int64{}
	x.paused = map[place]bool{}
	x.byDue = ordered.NewSet(dueEarlier)
	x.machine.state.tenants.Scan(func(_ uint64, t *tenant) bool {
		for _, d := range t.databases {
			x.add(d.place, d.published.Load().meta.Expiry)
		}
		return true
	})
}

// note lists a database under its new state; the zero one takes it off. The caller holds apply.
func (x *Expiries) note(at place, now graph.Expiry) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if dueMs := x.running[at]; dueMs != 0 {
		x.byDue.Delete(DueDatabase{Place{at.tenant, at.database}, dueMs})
	}
	delete(x.running, at)
	delete(x.paused, at)
	x.add(at, now)
}

func (x *Expiries) add(at place, now graph.Expiry) {
	switch {
	case now.Rules == 0:
	case now.Pause != graph.ExpiryRuns:
		x.paused[at] = true
	default:
		x.running[at] = now.DueMs
		if now.DueMs != 0 {
			x.byDue.Set(DueDatabase{Place{at.tenant, at.database}, now.DueMs})
		}
	}
}

// ClusterPause returns why nothing expires in the cluster. Read it after the time that a deletion goes by.
func (x *Expiries) ClusterPause() ClusterPause { return x.machine.published.Load().cluster.expiryPause }

// Count returns how many databases have rules, also prepared and retained ones.
func (x *Expiries) Count() int {
	x.mu.Lock()
	defer x.mu.Unlock()
	return len(x.running) + len(x.paused)
}

// Due returns the databases with something due at a Unix time, the oldest first. It leaves out those that are paused or not live,
// and the databases of tenants that are suspended or not served here.
func (x *Expiries) Due(nowMs int64) (list []DueDatabase) {
	registry := x.machine.Registry()
	x.mu.Lock()
	defer x.mu.Unlock()
	if len(x.running) == 0 {
		return nil
	}
	x.byDue.Scan(func(d DueDatabase) bool {
		if d.DueMs <= nowMs && registry.inUse(place{d.Tenant, d.Database}) {
			list = append(list, d)
		}
		return d.DueMs <= nowMs
	})
	return list
}

// Paused returns, in any order, the databases whose own pause keeps their rules from running, with the same exceptions as Due.
func (x *Expiries) Paused() (list []Place) {
	registry := x.machine.Registry()
	x.mu.Lock()
	defer x.mu.Unlock()
	for at := range x.paused {
		if registry.inUse(at) {
			list = append(list, Place{at.tenant, at.database})
		}
	}
	return list
}

// inUse reports whether a database is live, and its tenant active and served by this cell.
func (r *Registry) inUse(at place) bool {
	t, ok := r.tenant(at.tenant)
	return ok && t.account.Status == tenancy.StatusActive && r.CheckOwned(at.tenant) == nil && t.byNumber(at.database) != nil && t.setOf(at.database) == nil
}
