package rpc

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/tenancy"
)

// activity decides when an unused connection is closed.
type activity struct {
	// switchedBy is the credential of a connection that uses another database than its home database; nil for others.
	switchedBy atomic.Pointer[string]

	mu    sync.Mutex // guards all below, and orders the changes of the deadline
	calls int        // with a valid key, that have not been answered
	last  time.Time  // when one was last answered
}

// busy stops the idle timeout for a call with a valid key. done must follow.
func (s *session) busy() {
	a := &s.activity
	a.mu.Lock()
	defer a.mu.Unlock()
	a.calls++
	s.conn.CloseAt(time.Time{})
}

// done starts the idle timeout after the last call.
func (s *session) done() {
	a := &s.activity
	a.mu.Lock()
	defer a.mu.Unlock()
	a.calls--
	if a.calls == 0 {
		a.last = time.Now()
		s.closeWhenIdle()
	}
}

// stopLinger replaces the idle timeout while the server stops. An active client then gets a refusal that it may retry, instead of
// a lost connection, after which it cannot know whether its request has run.
const stopLinger = 500 * time.Millisecond

// stop makes the session refuse new requests, and end when the others have been answered. Any goroutine may call it.
func (s *session) stop() {
	a := &s.activity
	a.mu.Lock()
	defer a.mu.Unlock()
	s.stopping.Store(true)
	if a.calls == 0 {
		s.closeWhenIdle()
	}
}

// closeWhenIdle starts the timeout of a connection without calls. It needs activity.mu.
func (s *session) closeWhenIdle() {
	timeout := s.conn.IdleTimeout()
	if s.stopping.Load() {
		timeout = stopLinger
	}
	s.conn.CloseAt(s.activity.last.Add(timeout))
}

// use changes the session's database, "" for home. It is for the session's goroutine.
func (s *session) use(database, home string) {
	s.database = database
	if credential := s.credential; database != "" && tenancy.CanonicalDatabase(database) != home {
		s.activity.switchedBy.Store(&credential)
	} else {
		s.activity.switchedBy.Store(nil)
	}
}

// mustStay reports whether the connection stays open although it is idle: it has switched its database, and its key is still
// valid. The SDK would reconnect without notice, and write to the home database.
func (s *session) mustStay() bool {
	credential := s.activity.switchedBy.Load()
	if credential == nil || s.stopping.Load() {
		return false
	}
	_, _, err := s.server.checkKey(s.context, s.id, *credential)
	return apierror.CodeOf(err) != apierror.InvalidToken
}
