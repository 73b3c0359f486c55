package socket

import (
	"sync"

	"github.com/hivellm/nexus/tenancy"
)

// owner is the tenant that a connection counts for. Operators count as one tenant.
type owner struct {
	mu     sync.Mutex // guards all below
	known  bool
	tenant tenancy.ID
	bytes  int64 // that the connection keeps
}

// LoggedInAs is LoggedIn for a connection that counts for a tenant, until it ends or logs in for another one. It returns a
// *apierror.Error, and changes nothing, if the tenant has its share of connections.
func (c *Conn) LoggedInAs(tenant tenancy.ID) error {
	o, s := &c.owner, c.server
	o.mu.Lock()
	if !o.known || o.tenant != tenant {
		if !s.connections.Take(tenant, 1) {
			o.mu.Unlock()
			return tooManyConnections()
		}
		o.leave(s)
		o.known, o.tenant = true, tenant
		s.memory.Add(tenant, o.bytes)
	}
	o.mu.Unlock()
	c.LoggedIn()
	return nil
}

// leave returns what the connection has of its tenant's shares. It needs mu.
func (o *owner) leave(s *Server) {
	if o.known {
		s.connections.Add(o.tenant, -1)
		s.memory.Add(o.tenant, -o.bytes)
		o.known = false
	}
}

// Reserve counts memory that the connection is about to keep. It returns an *apierror.Error, and counts nothing, if the tenant's
// connections would keep more than their share; Reserve(0) only checks that. Before a login it always succeeds, since
// MaxLoginMessage is the bound then.
func (c *Conn) Reserve(bytes int64) error {
	o := &c.owner
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.known && !c.server.memory.Take(o.tenant, bytes) {
		return tooMuchMemory()
	}
	o.bytes += bytes
	return nil
}

// Keep counts memory that can no longer be refused, or releases memory if bytes is negative. The end of the connection
// releases all.
func (c *Conn) Keep(bytes int64) {
	if bytes == 0 {
		return
	}
	o := &c.owner
	o.mu.Lock()
	defer o.mu.Unlock()
	o.bytes += bytes
	if o.known {
		c.server.memory.Add(o.tenant, bytes)
	}
}

// KeptBytes returns the memory that connections have counted with Reserve and Keep.
func (s *Server) KeptBytes() int64 { return s.memory.Used() }
