package expirer

import (
	"context"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/audit"
	"github.com/hivellm/nexus/api/cluster/operation"
	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/api/txn/writequeue"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/raft"
)

const (
	// lookEvery is how often the leader looks for databases that are due. So one whose data expires all the time gets a write that often.
	lookEvery = 10 * time.Second
	// maxWorking bounds the batches that have a turn at once.
	maxWorking = 2
)

// Config holds what an Expirer depends on. All fields are required.
type Config struct {
	Machine     *fsm.StateMachine
	Node        *raft.Node
	Leader      *leader.Leader
	Gate        *admission.Gate
	WriteQueues *writequeue.Set
	// InUse returns the numbers of the tenants that any member has served in the last minute.
	InUse func(context.Context) map[uint64]bool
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
	// used is the latest answer of InUse. The members are asked only while a cold database is due, or awaitsIdle is set by runIdle.
	used       atomic.Pointer[map[uint64]bool]
	awaitsIdle atomic.Bool

	mu     sync.Mutex
	active map[fsm.Place]bool // have a run, and so are in memory or being loaded; guarded by mu
}

// Lead serves the databases that are due, until ctx ends with the term.
func (e *Expirer) Lead(ctx context.Context, term uint64) {
	l := &leading{Expirer: e, term: term, turns: newTurns(), active: map[fsm.Place]bool{}}
	defer l.owned.Wait()
	l.owned.Go(func() {
		for leader.Sleep(ctx, lookEvery) {
			l.serveUsed(ctx)
		}
	})
	l.owned.Go(func() {
		for loaded := make(map[fsm.Place]time.Time); leader.Sleep(ctx, lookEvery); {
			l.serveIdle(ctx, loaded)
		}
	})
	for leader.Sleep(ctx, lookEvery) {
		for _, d := range l.due() {
			if l.resident(d.Place) {
				l.start(ctx, d.Place)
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

// start begins a run, unless the database has one. It closes ended when no run that it has begun is left.
func (l *leading) start(ctx context.Context, at fsm.Place) (ended chan struct{}) {
	ended = make(chan struct{})
	if l.setActive(at, true) {
		close(ended)
		return ended
	}
	l.owned.Go(func() {
		defer close(ended)
		l.run(ctx, at)
		l.setActive(at, false)
	})
	return ended
}

func (l *leading) setActive(at fsm.Place, active bool) (was bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	was = l.active[at]
	if active {
		l.active[at] = true
	} else {
		delete(l.active, at)
	}
	return was
}
