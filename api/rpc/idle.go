package rpc

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/tenancy"
)

// activity decides when an unused connection is closed.
type activity struct {
	// switchedBy is the credential of a connection that uses another database than its home database; nil for others.
	switchedBy atomic.Pointer[string]

	mu    sync.Mutex // guards calls, and orders the changes of the deadline
	calls int        // with a valid key, that have not been answered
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
	if a.calls--; a.calls == 0 {
		s.conn.CloseAt(time.Now().Add(s.conn.IdleTimeout()))
	}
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
	if credential == nil {
		return false
	}
	_, _, err := s.server.checkKey(s.context, s.id, *credential)
	return refusal.CodeOf(err) != refusal.InvalidToken
}
