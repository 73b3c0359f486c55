package expirer

import (
	"context"
	"sync"
	"time"

	"github.com/hivellm/nexus/tenancy"
)

// turns limits how many batches are at work at once. Tenants take turns, and so do the databases of one. It is safe for concurrent use.
type turns struct {
	// working has a token for each turn. Those who wait for one are served in order.
	working chan struct{}

	mu      sync.Mutex
	tenants map[tenancy.ID]*tenantTurns // guarded by mu; those that have or await a turn
}

type tenantTurns struct {
	// first has a token while one of the tenant's databases has or awaits a token of working.
	first chan struct{}
	users int // guarded by turns.mu
}

func newTurns() *turns {
	return &turns{working: make(chan struct{}, maxWorking), tenants: map[tenancy.ID]*tenantTurns{}}
}

// turn is the right to begin a batch. It ends by itself if the batch has to wait for its tenant, and the batch goes on without it.
type turn struct {
	end   func() // may be called again
	timer *time.Timer
}

// take waits for a turn, which lasts for maxWriteQueueWait. It returns nil if ctx ends first.
func (s *turns) take(ctx context.Context, id tenancy.ID) *turn {
	own := s.count(id, 1)
	if !acquire(ctx, own.first) {
		s.count(id, -1)
		return nil
	}
	leave := func() {
		<-own.first
		s.count(id, -1)
	}
	if !acquire(ctx, s.working) {
		leave()
		return nil
	}
	end := sync.OnceFunc(func() {
		<-s.working
		leave()
	})
	return &turn{end: end, timer: time.AfterFunc(maxWriteQueueWait, end)}
}

func (s *turns) count(id tenancy.ID, more int) *tenantTurns {
	s.mu.Lock()
	defer s.mu.Unlock()
	own := s.tenants[id]
	if own == nil {
		own = &tenantTurns{first: make(chan struct{}, 1)}
		s.tenants[id] = own
	}
	own.users += more
	if own.users == 0 {
		delete(s.tenants, id)
	}
	return own
}

// extend lets the turn last for so long from now, unless it has ended.
func (t *turn) extend(by time.Duration) {
	if t.timer.Stop() {
		t.timer.Reset(by)
	}
}

func (t *turn) release() {
	t.timer.Stop()
	t.end()
}

// acquire puts a token into a channel, and returns false if ctx ends first.
func acquire(ctx context.Context, tokens chan<- struct{}) bool {
	select {
	case tokens <- struct{}{}:
		return true
	case <-ctx.Done():
		return false
	}
}
