package socket

import (
	"context"
	"net"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/raft/tcp"
)

// Conn is an accepted connection.
type Conn struct {
	net.Conn
	server *Server
	late   *time.Timer // closes it without a login
	host   string      // of the client
	idle   idleTimer
	owner  owner
}

// ClientGone reports whether the client has closed the connection. It is for a session that does not read meanwhile. Any goroutine may call it.
func (c *Conn) ClientGone() bool { return c != nil && tcp.PeerClosed(c.Conn) }

// Context ends when the server no longer waits for its connections.
func (c *Conn) Context() context.Context { return c.server.context }

// LoggedIn says that the client has shown a valid key, and may stay.
func (c *Conn) LoggedIn() {
	c.late.Stop()
	c.server.mu.Lock()
	defer c.server.mu.Unlock()
	c.server.strangers.remove(c)
}

// LoggedOut gives the client LoginTimeout for another login.
func (c *Conn) LoggedOut() { c.late.Reset(LoginTimeout) }

// OnStop sets what Shutdown calls instead of closing the connection. It returns false if it is too late for that.
func (c *Conn) OnStop(stop func()) bool {
	c.server.mu.Lock()
	defer c.server.mu.Unlock()
	if c.server.stopping {
		return false
	}
	c.server.open[c] = stop
	return true
}

// Local reports whether the client is on this machine.
func (c *Conn) Local() bool {
	address, ok := c.RemoteAddr().(*net.TCPAddr)
	return ok && address.IP.IsLoopback()
}

// Damp delays the answer to a refused credential if there were too many invalid ones.
func (c *Conn) Damp(d *Damping, credential string, refused error) {
	if apierror.CodeOf(refused) == apierror.InvalidToken && d.Failed(time.Now(), c.host, credential) {
		d.Delay(c.Context())
	}
}
