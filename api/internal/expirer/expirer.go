package expirer

import (
	"context"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/audit"
	"github.com/hivellm/nexus/api/internal/sleep"
	"github.com/hivellm/nexus/api/lane"
	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/api/operation"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/raft"
	"github.com/hivellm/nexus/tenancy"
)

const (
	// lookEvery is how often the leader looks for databases that are due. So one whose data expires all the time gets a write that often.
	lookEvery = 10 * time.Second
	// coldEvery is how often a cold database may be loaded. With lookEvery, deletion begins within an hour.
	coldEvery = time.Hour - time.Minute
	// coldTurn is how long the next cold database waits for the run of one, and coldPatience how long for each of its batches.
	coldTurn, coldPatience = time.Minute, 3 * time.Second
	// maxWorking bounds the batches that have a turn at once.
	maxWorking = 2
)

// Config holds what an Expirer depends on. All fields are required.
type Config struct {
	Machine *fsm.Machine
	Node    *raft.Node
	Leader  *leader.Leader
	Gate    *admission.Gate
	Lanes   *lane.Lanes
	// Record appends to the audit log.
	Record func(audit.Record)
	Logger *slog.Logger
}

// Expirer carries out the expiry rules. It is safe for concurrent use.
type Expirer struct {
	config Config
	resume operation.Operation[struct{}, bool]
	// Deleted counts the nodes and relationships that this node has deleted as a leader.
	Deleted atomic.Uint64
}

// New returns an Expirer, which needs Register before it is used.
func New(c Config) *Expirer { return &Expirer{config: c} }

// leading is an Expirer in one term.
type leading struct {
	*Expirer
	term  uint64
	turns *turns
	owned sync.WaitGroup

	mu     sync.Mutex
	active map[fsm.Place]bool // have a run, and so are in memory or being loaded; guarded by mu
}

// Lead serves the databases that are due, until ctx ends with the term.
func (e *Expirer) Lead(ctx context.Context, term uint64) {
	l := &leading{Expirer: e, term: term, turns: newTurns(), active: map[fsm.Place]bool{}}
	defer l.owned.Wait()
	l.owned.Go(func() {
		loaded := map[fsm.Place]coldLoad{}
		for sleep.For(ctx, lookEvery) {
			l.serveCold(ctx, loaded)
		}
	})
	for sleep.For(ctx, lookEvery) {
		for _, d := range l.due() {
			if l.resident(d.Place) {
				l.start(ctx, d.Place, nil)
			}
		}
	}
}

func (l *leading) due() []fsm.DueDatabase {
	x := l.config.Machine.Expiries()
	if x.ClusterPause() != fsm.ClusterRuns {
		return nil
	}
	return x.Due(NowMs(l.config.Machine, l.config.Node))
}

func (l *leading) resident(at fsm.Place) bool {
	return l.config.Machine.Residency().Resident(at.Tenant, at.Database)
}

// coldLoad is when a cold database was loaded last, and how many requests its tenant had made by then.
type coldLoad struct {
	at       time.Time
	requests uint64
}

// requests returns how many requests of a tenant the nodes have reported in this month.
func (l *leading) requests(tenant tenancy.ID) uint64 {
	book := l.config.Machine.Ledger().Book(tenant)
	if book == nil {
		return 0
	}
	return book.Months[len(book.Months)-1].Totals.Requests
}

// serveCold loads the cold databases that are due, one after another, and starts their runs. One whose tenant is in use does not wait
// for coldEvery, since followers may serve it while the leader has evicted it.
func (l *leading) serveCold(ctx context.Context, loaded map[fsm.Place]coldLoad) {
	maps.DeleteFunc(loaded, func(at fsm.Place, last coldLoad) bool {
		return time.Since(last.at) >= coldEvery || l.requests(at.Tenant) != last.requests
	})
	slow := map[tenancy.ID]bool{} // their other databases wait for the next pass
	for _, d := range byTurns(l.due()) {
		if _, lately := loaded[d.Place]; lately || slow[d.Tenant] || l.resident(d.Place) || isMoving(l.config.Machine, d.Tenant) || ctx.Err() != nil {
			continue
		}
		loaded[d.Place] = coldLoad{time.Now(), l.requests(d.Tenant)}
		slow[d.Tenant] = !l.runCold(ctx, d.Place)
	}
}

// runCold starts the run of a cold database, and reports whether it has ended in its turn. Runs that took turns would evict each other's
// databases, so it waits while the run loads or deletes, but not while the run waits for the tenant's own writes or locks.
func (l *leading) runCold(ctx context.Context, at fsm.Place) bool {
	var batches atomic.Uint64
	ended := l.start(ctx, at, &batches)
	for range coldTurn / coldPatience {
		before, wasLoaded := batches.Load(), l.resident(at)
		select {
		case <-ended:
			return true
		case <-time.After(coldPatience):
		}
		if wasLoaded && batches.Load() == before {
			break
		}
	}
	return false
}

// byTurns orders databases so that each tenant's first one precedes any tenant's second one, and so on.
func byTurns(due []fsm.DueDatabase) []fsm.DueDatabase {
	counts, rounds := map[tenancy.ID]int{}, map[fsm.Place]int{}
	for _, d := range due {
		rounds[d.Place] = counts[d.Tenant]
		counts[d.Tenant]++
	}
	slices.SortStableFunc(due, func(a, b fsm.DueDatabase) int { return rounds[a.Place] - rounds[b.Place] })
	return due
}

// start begins a run, unless the database has one. It closes ended when no run that it has begun is left, and counts that run's
// batches unless batches is nil.
func (l *leading) start(ctx context.Context, at fsm.Place, batches *atomic.Uint64) (ended chan struct{}) {
	ended = make(chan struct{})
	if l.setActive(at, true) {
		close(ended)
		return ended
	}
	l.owned.Go(func() {
		defer close(ended)
		l.run(ctx, at, batches)
		l.setActive(at, false)
	})
	return ended
}

func (l *leading) setActive(at fsm.Place, active bool) (was bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if was = l.active[at]; active {
		l.active[at] = true
	} else {
		delete(l.active, at)
	}
	return was
}
