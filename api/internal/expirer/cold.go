package expirer

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/tenancy"
)

// A database that is due and not in memory has to be loaded, which displaces others. Those of tenants in use wait only for each other's
// loads, since followers may serve such a tenant while the leader has evicted it. Those of idle tenants wait for each other's runs,
// which would otherwise evict each other's databases. Nobody waits for a tenant's own requests: these end its place among the idle.

const (
	// idleEvery is how often the database of an idle tenant may be loaded. With lookEvery, deletion begins within an hour.
	idleEvery = time.Hour - time.Minute
	// coldTurn bounds the wait for one database's load or run.
	coldTurn = time.Minute
)

// cold returns the databases that are due and not in memory, so that each tenant's first one precedes any tenant's second one, and so on.
func (l *leading) cold() []fsm.DueDatabase {
	due := slices.DeleteFunc(l.due(), func(d fsm.DueDatabase) bool { return l.resident(d.Place) || isMoving(l.config.Machine, d.Tenant) })
	counts, rounds := map[tenancy.ID]int{}, map[fsm.Place]int{}
	for _, d := range due {
		rounds[d.Place] = counts[d.Tenant]
		counts[d.Tenant]++
	}
	slices.SortStableFunc(due, func(a, b fsm.DueDatabase) int { return rounds[a.Place] - rounds[b.Place] })
	return due
}

// requests returns how many requests of a tenant the nodes have reported in this month.
func (l *leading) requests(tenant tenancy.ID) uint64 {
	book := l.config.Machine.Ledger().Book(tenant)
	if book == nil {
		return 0
	}
	return book.Months[len(book.Months)-1].Totals.Requests
}

// serveUsed loads the cold databases of the tenants that have made a request since the last call, and starts their runs. It returns what the
// next call needs as before.
func (l *leading) serveUsed(ctx context.Context, before map[tenancy.ID]uint64) map[tenancy.ID]uint64 {
	now := map[tenancy.ID]uint64{}
	for _, d := range l.cold() {
		now[d.Tenant] = l.requests(d.Tenant)
		if earlier, seen := before[d.Tenant]; seen && earlier != now[d.Tenant] && ctx.Err() == nil {
			l.load(ctx, d.Place)
			l.start(ctx, d.Place)
		}
	}
	return now
}

// load brings a database into memory. If that fails, the run that follows reports it.
func (l *leading) load(ctx context.Context, at fsm.Place) {
	ctx, cancel := context.WithTimeout(ctx, coldTurn)
	defer cancel()
	defer l.config.Machine.Residency().KeepAge(at.Tenant)()
	if pinned, err := l.config.Machine.Pin(ctx, at.Tenant, at.Database); err == nil {
		pinned.Release()
	}
}

// serveIdle runs the cold databases that were not loaded within idleEvery, one after another.
func (l *leading) serveIdle(ctx context.Context, loaded map[fsm.Place]time.Time) {
	maps.DeleteFunc(loaded, func(_ fsm.Place, at time.Time) bool { return time.Since(at) >= idleEvery })
	slow := map[tenancy.ID]bool{} // their other databases wait for the next call
	for _, d := range l.cold() {
		if _, lately := loaded[d.Place]; lately || slow[d.Tenant] || l.resident(d.Place) || ctx.Err() != nil {
			continue
		}
		loaded[d.Place] = time.Now()
		slow[d.Tenant] = !l.runIdle(ctx, d.Place)
	}
}

// runIdle starts a run, and waits for it while its tenant makes no request. It reports whether the run has ended.
func (l *leading) runIdle(ctx context.Context, at fsm.Place) bool {
	requests, ended := l.requests(at.Tenant), l.start(ctx, at)
	for range coldTurn / time.Second {
		select {
		case <-ended:
			return true
		case <-time.After(time.Second):
		}
		if l.requests(at.Tenant) != requests {
			break
		}
	}
	return false
}
