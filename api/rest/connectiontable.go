package rest

import (
	"context"
	"crypto/tls"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hivellm/nexus/tenancy"
)

// This file bounds the connections of an HTTP server. When there are too many, it closes one without a request in
// progress, of the tenant or the stranger who has the most. So a client that leaks connections loses its own.
//
// A connection counts for its client's address until a request on it is authenticated, and then for the tenant of the last one.

// strangersPart: connections without a key may be one in so many.
const strangersPart = 4

// The states of a trackedConn.
const (
	idle int32 = iota
	busy
	closed
)

// connectionTable holds the open connections. Its zero value is ready, and it is safe for concurrent use.
type connectionTable struct {
	byConn sync.Map // from net.Conn to *Conn

	mu        sync.Mutex // guards all below
	all       []*trackedConn
	owners    map[ownerID]*owner
	strangers int
}

// ownerID is a stranger's host, or else a tenant. Operators count as one tenant.
type ownerID struct {
	stranger bool
	host     string
	tenant   tenancy.ID
}

type owner struct {
	ownerID
	count int // guarded by connectionTable.mu
}

// trackedConn is an open connection. A nil one belongs to no table, and is never closed.
type trackedConn struct {
	table  *connectionTable
	socket net.Conn
	state  atomic.Int32
	usedAt atomic.Int64          // Unix nanoseconds
	owner  atomic.Pointer[owner] // replaced under connectionTable.mu; nil once it has left the table
	index  int                   // in connectionTable.all
}

type contextKey struct{}

// trackedConnOf returns the connection of a request's context.
func trackedConnOf(ctx context.Context) *trackedConn {
	c, _ := ctx.Value(contextKey{}).(*trackedConn)
	return c
}

// Add is http.Server.ConnContext for a server that may have at most so many connections.
func (t *connectionTable) Add(ctx context.Context, conn net.Conn, most int) context.Context {
	c := &trackedConn{table: t, socket: conn}
	if secured, ok := conn.(*tls.Conn); ok {
		c.socket = secured.NetConn() // closing that never waits for the client
	}
	c.usedAt.Store(time.Now().UnixNano())
	t.byConn.Store(conn, c)
	host, _, _ := net.SplitHostPort(conn.RemoteAddr().String())
	for _, evicted := range t.add(c, host, most) {
		_ = evicted.socket.Close() // its client may have closed it
	}
	return context.WithValue(ctx, contextKey{}, c)
}

func (t *connectionTable) add(c *trackedConn, host string, most int) (evicted []*trackedConn) {
	t.mu.Lock()
	defer t.mu.Unlock()
	c.index = len(t.all)
	t.all = append(t.all, c)
	t.own(c, ownerID{stranger: true, host: host})
	for {
		strangers := t.strangers > max(1, most/strangersPart)
		if !strangers && len(t.all) <= most {
			return evicted
		}
		victim := t.victim(strangers)
		if victim == nil {
			return evicted
		}
		if victim.state.CompareAndSwap(idle, closed) {
			t.remove(victim)
			evicted = append(evicted, victim)
		}
	}
}

// victim returns the idle connection that the owner with the most connections has used longest ago, or nil. It needs mu.
func (t *connectionTable) victim(ofStrangers bool) (victim *trackedConn) {
	var count int
	var usedAt int64
	for _, c := range t.all {
		o := c.owner.Load()
		if o.count < count || ofStrangers && !o.stranger || c.state.Load() != idle {
			continue
		}
		if at := c.usedAt.Load(); o.count > count || at < usedAt {
			victim = c
			count = o.count
			usedAt = at
		}
	}
	return victim
}

// own counts a connection that has no owner. It needs mu.
func (t *connectionTable) own(c *trackedConn, id ownerID) {
	o := t.owners[id]
	if o == nil {
		o = (&owner{ownerID: id})
		if t.owners == nil {
			t.owners = map[ownerID]*owner{}
		}
		t.owners[id] = o
	}
	o.count++
	if id.stranger {
		t.strangers++
	}
	c.owner.Store(o)
}

// disown undoes own, and reports whether the connection had an owner. It needs mu.
func (t *connectionTable) disown(c *trackedConn) bool {
	o := c.owner.Load()
	if o == nil {
		return false
	}
	o.count--
	if o.count == 0 {
		delete(t.owners, o.ownerID)
	}
	if o.stranger {
		t.strangers--
	}
	return true
}

// remove needs mu.
func (t *connectionTable) remove(c *trackedConn) {
	if !t.disown(c) {
		return
	}
	c.owner.Store(nil)
	last := len(t.all) - 1
	t.all[c.index], t.all[last].index = t.all[last], c.index
	t.all[last], t.all = nil, t.all[:last]
}

// Observe is http.Server.ConnState.
func (t *connectionTable) Observe(conn net.Conn, state http.ConnState) {
	switch state {
	case http.StateIdle:
		if c, ok := t.byConn.Load(conn); ok {
			c.(*trackedConn).Answered()
		}
	case http.StateClosed, http.StateHijacked:
		if c, ok := t.byConn.LoadAndDelete(conn); ok {
			t.mu.Lock()
			defer t.mu.Unlock()
			t.remove(c.(*trackedConn))
		}
	}
}

// UsedBy counts the connection for the tenant of a request that has arrived at a time.
func (c *trackedConn) UsedBy(tenant tenancy.ID, at time.Time) {
	if c == nil {
		return
	}
	c.usedAt.Store(at.UnixNano())
	if o := c.owner.Load(); o == nil || !o.stranger && o.tenant == tenant {
		return
	}
	c.table.mu.Lock()
	defer c.table.mu.Unlock()
	if c.table.disown(c) {
		c.table.own(c, ownerID{tenant: tenant})
	}
}

// Keep protects the connection until its requests have been answered. If it returns false, the connection has been closed, and the
// request must not run.
func (c *trackedConn) Keep() bool {
	return c == nil || c.state.CompareAndSwap(idle, busy) || c.state.Load() != closed
}

// Answered ends Keep.
func (c *trackedConn) Answered() {
	if c != nil {
		c.state.CompareAndSwap(busy, idle)
	}
}
