package raft

import (
	"sync"
	"sync/atomic"

	hraft "github.com/hashicorp/raft"
)

// orderedTransport keeps heartbeats from changing the term beside the library's main goroutine.
//
// The library serves a heartbeat on its connection's goroutine, so that it does not wait behind an append. If it brings a new
// term, or ends a candidacy, that goroutine compares and stores the term without a lock, and Shutdown does not wait for it.
// Storing waits for the voter's promises and for the disk: meanwhile the main goroutine can enter a higher term, which the
// heartbeat then overwrites, or the store can be closed. So such a heartbeat goes to the main goroutine like any request.
type orderedTransport struct {
	recordingTransport
	instance atomic.Pointer[hraft.Raft] // nil while it starts
	requests chan hraft.RPC
	stopped  chan struct{}
	stopping sync.Once
	passing  sync.WaitGroup
	serving  sync.RWMutex // held shared while a heartbeat is served beside the main goroutine
}

func newOrderedTransport(inner recordingTransport) *orderedTransport {
	t := &orderedTransport{recordingTransport: inner, requests: make(chan hraft.RPC), stopped: make(chan struct{})}
	t.passing.Go(func() {
		for {
			select {
			case request := <-inner.Consumer():
				t.pass(request)
			case <-t.stopped:
				return
			}
		}
	})
	return t
}

// Consumer implements hraft.Transport.
func (t *orderedTransport) Consumer() <-chan hraft.RPC { return t.requests }

// pass hands a request to the main goroutine.
func (t *orderedTransport) pass(request hraft.RPC) {
	select {
	case t.requests <- request:
	case <-t.stopped:
	}
}

// SetHeartbeatHandler implements hraft.Transport.
func (t *orderedTransport) SetHeartbeatHandler(serve func(hraft.RPC)) {
	t.recordingTransport.SetHeartbeatHandler(func(heartbeat hraft.RPC) {
		if !t.keepsTerm(heartbeat) {
			t.pass(heartbeat)
			return
		}
		t.serving.RLock()
		defer t.serving.RUnlock()
		serve(heartbeat)
	})
}

// keepsTerm reports whether the library serves a heartbeat without storing a term.
func (t *orderedTransport) keepsTerm(heartbeat hraft.RPC) bool {
	instance := t.instance.Load()
	request, isAppend := heartbeat.Command.(*hraft.AppendEntriesRequest)
	return isAppend && instance != nil && instance.State() == hraft.Follower && request.Term <= instance.CurrentTerm()
}

// Close implements hraft.WithClose. It waits for the heartbeats being served; after Shutdown the library ignores new ones.
func (t *orderedTransport) Close() error {
	t.stopping.Do(func() { close(t.stopped) })
	t.passing.Wait()
	t.serving.Lock()
	defer t.serving.Unlock()
	return t.recordingTransport.Close()
}
