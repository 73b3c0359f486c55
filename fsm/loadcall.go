package fsm

import (
	"context"
	"sync"
)

// A load can take minutes, and can wait for locks that a snapshot's installation or another load holds. So it runs in a
// goroutine of its own, and each caller waits for it only as long as its context lasts. A load that all callers have left
// goes on, so that a later query finds the database in memory. Close waits for it through the handles lock.

// loadCalls are the calls of GraphCache.load in progress, at most one for each database.
type loadCalls struct {
	mu    sync.Mutex // guards calls and their users
	calls map[place]*loadCall
}

// loadCall is one call of GraphCache.load. All fields but users are written before done is closed.
type loadCall struct {
	done chan struct{}
	// users counts the waiting callers plus the loading goroutine. The last one to leave releases the pin.
	users  int
	pinned Pinned
	err    error
	// freed is closed once any memory or pin is released after the load began.
	freed <-chan struct{}
}

// joinLoad returns the call that loads a database, and starts it if there is none. leaveLoad must follow.
func (r *GraphCache) joinLoad(at place) *loadCall {
	r.loads.mu.Lock()
	defer r.loads.mu.Unlock()
	call := r.loads.calls[at]
	if call == nil {
		call = &loadCall{done: make(chan struct{}), users: 1}
		if r.loads.calls == nil {
			r.loads.calls = map[place]*loadCall{}
		}
		r.loads.calls[at] = call
		go r.runLoad(at, call)
	}
	call.users++
	return call
}

func (r *GraphCache) runLoad(at place, call *loadCall) {
	r.waiting.Add(1) // for callers that join later
	call.freed = r.freed.Next()
	call.pinned, call.err = r.load(at)
	r.loads.mu.Lock()
	delete(r.loads.calls, at)
	r.loads.mu.Unlock()
	r.waiting.Add(-1)
	r.leaveLoad(call)
	close(call.done)
}

func (r *GraphCache) leaveLoad(call *loadCall) {
	r.loads.mu.Lock()
	call.users--
	last := call.users == 0
	r.loads.mu.Unlock()
	if last {
		call.pinned.Release()
	}
}

// awaitLoad waits for one attempt to load a database, and pins it. If it returns neither a graph nor an error, the database
// has left memory again. With errNoRoom, freed is closed when another attempt may succeed.
func (r *GraphCache) awaitLoad(ctx context.Context, at place) (p Pinned, freed <-chan struct{}, err error) {
	call := r.joinLoad(at)
	defer r.leaveLoad(call)
	select {
	case <-call.done:
	case <-ctx.Done():
		return Pinned{}, nil, context.Cause(ctx)
	}
	if call.err == nil {
		p, _ = r.pinResident(at) // the loaded version may already be too old for this caller
	}
	return p, call.freed, call.err
}
