package running

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/hivellm/nexus/tenancy"
)

// This file tracks the requests that commit more than once: statements with CALL { … } IN TRANSACTIONS, and imports that a
// node parses. Such a request cannot fail without an effect, so a move waits for its end.
//
// It knows nothing of cells or queries.

// BatchedWrites has the batched writes that run on a node. The zero value is ready for use. It is safe for concurrent use.
type BatchedWrites struct {
	mu      sync.Mutex // guards both maps, and the series
	running map[tenancy.ID]*series
	barred  map[tenancy.ID]time.Time // until when
}

// series is a tenant's writes since it last had none.
type series struct {
	began []time.Time // of those that run, the oldest first
	ended chan struct{}
}

// Begin notes a write, unless its tenant is barred. end must be called once when the write has ended.
func (w *BatchedWrites) Begin(id tenancy.ID) (end func(), ok bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	now := time.Now()
	if now.Before(w.barred[id]) {
		return nil, false
	}
	delete(w.barred, id)
	if w.running == nil {
		w.running = map[tenancy.ID]*series{}
	}
	s := w.running[id]
	if s == nil {
		s = &series{ended: make(chan struct{})}
		w.running[id] = s
	}
	s.began = append(s.began, now)
	return func() {
		w.mu.Lock()
		defer w.mu.Unlock()
		at := slices.IndexFunc(s.began, now.Equal)
		s.began = slices.Delete(s.began, at, at+1)
		if len(s.began) == 0 {
			delete(w.running, id)
			close(s.ended)
		}
	}, true
}

// Bar refuses a tenant's new writes for a time. 0 lifts the bar.
func (w *BatchedWrites) Bar(id tenancy.ID, d time.Duration) {
	w.mu.Lock()
	defer w.mu.Unlock()
	delete(w.barred, id)
	if d == 0 {
		return
	}
	if w.barred == nil {
		w.barred = map[tenancy.ID]time.Time{}
	}
	w.barred[id] = time.Now().Add(d)
}

// Await waits for a moment without writes of a tenant. If ctx ends first, it returns for how long the oldest has run.
func (w *BatchedWrites) Await(ctx context.Context, id tenancy.ID) (oldest time.Duration, busy bool) {
	w.mu.Lock()
	s := w.running[id]
	w.mu.Unlock()
	if s == nil {
		return 0, false
	}
	select {
	case <-s.ended:
	case <-ctx.Done():
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if len(s.began) == 0 {
		return 0, false
	}
	return time.Since(s.began[0]), true
}
