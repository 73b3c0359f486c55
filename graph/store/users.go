package store

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
)

var errClosed = errors.New("the store is closed")

// users tracks the long operations that Close ends and waits for, and the open snapshots. Safe for concurrent use.
type users struct {
	open    context.Context // ends when Close begins
	cancel  func()
	working sync.WaitGroup

	mu    sync.Mutex         // held to enter and to cancel
	views map[*Snapshot]bool // guarded by mu
}

func newUsers() *users {
	u := &users{views: map[*Snapshot]bool{}}
	u.open, u.cancel = context.WithCancel(context.Background())
	return u
}

// enter keeps the store open until done is called. The context ends when Close begins.
func (u *users) enter(ctx context.Context) (_ context.Context, done func(), err error) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.open.Err() != nil {
		return nil, nil, errClosed
	}
	u.working.Add(1)
	ctx, cancel := context.WithCancelCause(ctx)
	stop := context.AfterFunc(u.open, func() { cancel(errClosed) })
	return ctx, func() {
		stop()
		cancel(nil)
		u.working.Done()
	}, nil
}

func (u *users) close() {
	u.mu.Lock()
	u.cancel()
	u.mu.Unlock()
	u.working.Wait()
}

func (u *users) addView(view *Snapshot) {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.views[view] = true
}

func (u *users) removeView(view *Snapshot) {
	u.mu.Lock()
	defer u.mu.Unlock()
	delete(u.views, view)
}

func (u *users) openViews() []*Snapshot {
	u.mu.Lock()
	defer u.mu.Unlock()
	return slices.Collect(maps.Keys(u.views))
}

// awaitViews returns once the snapshots that are open now have been closed.
func (u *users) awaitViews(ctx context.Context) error {
	for _, view := range u.openViews() {
		for slices.Contains(u.openViews(), view) {
			if err := pause(ctx, purgePoll); err != nil {
				return err
			}
		}
	}
	return nil
}
