package fsm

import (
	"context"
	"sync"
)

// A load can take minutes, and can wait for locks that a snapshot's installation or another load holds. So it runs in a
// goroutine of its own, and each caller waits for it only as long as its context lasts. A load that all callers have left
// goes on, so that a later query finds the database in memory. Close waits for it through the handles lock.

// loadCalls are the calls of Machine.load in progress, at most one for each database.
type loadCalls struct {
	mu    sync.Mutex // guards calls and their users
	calls map[place]*loadCall
}

// loadCall is one call of Machine.load. All fields but users are written before done is closed.
type loadCall struct {
	done chan struct{}
	// users counts the callers and the goroutine. The last one releases pinned.
	users  int
	pinned Pinned
	err    error
	// freed is closed when memory was released since the call began.
	freed <-chan struct{}
}

// joinLoad returns the call that loads a database, and starts it if there is none. leaveLoad must follow.
func (m *Machine) joinLoad(at place) *loadCall {
	m.loads.mu.Lock()
	defer m.loads.mu.Unlock()
	call := m.loads.calls[at]
	if call == nil {
		call = &loadCall{done: make(chan struct{}), users: 1}
		if m.loads.calls == nil {
			m.loads.calls = map[place]*loadCall{}
		}
		m.loads.calls[at] = call
		go m.runLoad(at, call)
	}
	call.users++
	return call
}

func (m *Machine) runLoad(at place, call *loadCall) {
	m.residency.waiting.Add(1) // for callers that join later
	call.freed = m.residency.freed.next()
	call.pinned, call.err = m.load(at)
	m.loads.mu.Lock()
	delete(m.loads.calls, at)
	m.loads.mu.Unlock()
	m.residency.waiting.Add(-1)
	m.leaveLoad(call)
	close(call.done)
}

func (m *Machine) leaveLoad(call *loadCall) {
	m.loads.mu.Lock()
	call.users--
	last := call.users == 0
	m.loads.mu.Unlock()
	if last {
		call.pinned.Release()
	}
}

// awaitLoad waits for one attempt to load a database, and pins it. If it returns neither a graph nor an error, the database
// has left memory again. With errNoRoom, freed is closed when another attempt may succeed.
func (m *Machine) awaitLoad(ctx context.Context, at place) (p Pinned, freed <-chan struct{}, err error) {
	call := m.joinLoad(at)
	defer m.leaveLoad(call)
	select {
	case <-call.done:
	case <-ctx.Done():
		return Pinned{}, nil, context.Cause(ctx)
	}
	if call.err == nil {
		p, _ = m.pinResident(at) // the call's own version may be older than this caller may see
	}
	return p, call.freed, call.err
}
