package cells

import (
	"sync"
	"time"

	"github.com/hivellm/nexus/tenancy"
)

// holdLife is how long a hold lasts unless the source's leader ends it, which it may be unable to do.
const holdLife = 3 * time.Second

// holds counts the requests of each tenant that run on this node, and keeps new ones back before the fence of a move. So the fence
// finds none that it would have to refuse. Nothing but that depends on a hold.
type holds struct{ shards [64]holdShard }

type holdShard struct {
	mu      sync.Mutex         // guards both maps
	running map[tenancy.ID]int // without zeros
	held    map[tenancy.ID]*hold
}

type hold struct {
	ended chan struct{}
	timer *time.Timer
}

func newHolds() *holds {
	h := &holds{}
	for i := range h.shards {
		h.shards[i].running = map[tenancy.ID]int{}
		h.shards[i].held = map[tenancy.ID]*hold{}
	}
	return h
}

func (h *holds) shard(id tenancy.ID) *holdShard { return &h.shards[id.Number()%uint64(len(h.shards))] }

// enter counts a request, or returns what is closed when the tenant's hold ends. An urgent request passes a hold.
func (h *holds) enter(id tenancy.ID, urgent bool) (wait <-chan struct{}) {
	s := h.shard(id)
	s.mu.Lock()
	defer s.mu.Unlock()
	if held := s.held[id]; held != nil && !urgent {
		return held.ended
	}
	s.running[id]++
	return nil
}

func (h *holds) leave(id tenancy.ID) {
	s := h.shard(id)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.running[id]--
	if s.running[id] == 0 {
		delete(s.running, id)
	}
}

// count returns the number of a tenant's requests that have entered and not left.
func (h *holds) count(id tenancy.ID) int {
	s := h.shard(id)
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.running[id]
}

// begin keeps a tenant's new requests back.
func (h *holds) begin(id tenancy.ID) {
	s := h.shard(id)
	s.mu.Lock()
	defer s.mu.Unlock()
	if held := s.held[id]; held != nil {
		held.timer.Reset(holdLife)
		return
	}
	s.held[id] = &hold{ended: make(chan struct{}), timer: time.AfterFunc(holdLife, func() { h.end(id) })}
}

func (h *holds) end(id tenancy.ID) {
	s := h.shard(id)
	s.mu.Lock()
	defer s.mu.Unlock()
	if held := s.held[id]; held != nil {
		held.timer.Stop()
		close(held.ended)
		delete(s.held, id)
	}
}
