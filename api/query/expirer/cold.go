package expirer

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/tenancy"
)

// A database that is due and not in memory has to be loaded, which displaces others. If its tenant is in use on any node, its run starts
// at once and waits for nobody, like a query of that tenant. Only the databases of idle tenants wait for each other's runs, which would
// otherwise evict each other's databases.

const (
	// idleEvery is how often the database of an idle tenant may be loaded. With lookEvery, deletion begins within an hour.
	idleEvery = time.Hour - time.Minute
	// idleTurn bounds the wait for the run of an idle tenant's database.
	idleTurn = time.Minute
)

// cold returns the databases that are due and not in memory, so that each tenant's first one precedes any tenant's second one, and so on.
func (l *leading) cold() []fsm.DueDatabase {
	due := slices.DeleteFunc(l.due(), func(d fsm.DueDatabase) bool { return l.resident(d.Place) || isMoving(l.config.Machine, d.Tenant) })
	counts := map[tenancy.ID]int{}
	rounds := map[fsm.Place]int{}
	for _, d := range due {
		rounds[d.Place] = counts[d.Tenant]
		counts[d.Tenant]++
	}
	slices.SortStableFunc(due, func(a, b fsm.DueDatabase) int { return rounds[a.Place] - rounds[b.Place] })
	return due
}

// serveUsed starts the runs of the cold databases whose tenants are in use.
func (l *leading) serveUsed(ctx context.Context) {
	cold := l.cold()
	var used map[uint64]bool
	if len(cold) > 0 || l.awaitsIdle.Load() {
		used = l.config.InUse(ctx)
	}
	l.used.Store(&used)
	for _, d := range cold {
		if used[d.Tenant.Number()] {
			l.start(ctx, d.Place)
		}
	}
}

func (l *leading) isUsed(tenant tenancy.ID) bool {
	used := l.used.Load()
	return used != nil && (*used)[tenant.Number()]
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

// runIdle starts a run, and waits for it while its tenant is idle. It reports whether the run has ended.
func (l *leading) runIdle(ctx context.Context, at fsm.Place) bool {
	l.awaitsIdle.Store(true)
	defer l.awaitsIdle.Store(false)
	ended := l.start(ctx, at)
	for i := time.Duration(0); i < idleTurn && !l.isUsed(at.Tenant); i += time.Second {
		select {
		case <-ended:
			return true
		case <-time.After(time.Second):
		}
	}
	return false
}
