package apitest

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/hivellm/nexus/raft/peer"
	"github.com/hivellm/nexus/raft/rafttest"
	"github.com/hivellm/nexus/raft/tcp"
)

// Network is a network in memory, for clusters in a testing/synctest bubble, whose clock stands still while a goroutine
// waits for a real socket. The zero value is an empty network; nil stands for loopback.
type Network struct {
	// Delay returns the latency of what is sent now; nil for none. Set it before the first Listen.
	Delay func() time.Duration

	gossip rafttest.GossipNetwork
	mu     sync.Mutex
	ports  map[string]*port // guarded by mu, by address
}

// address returns an address to listen on. On loopback, the system chooses the port.
func (n *Network) address(t testing.TB, port int) string {
	t.Helper()
	if n == nil {
		return rafttest.ReservePorts(t)
	}
	return fmt.Sprintf("127.0.0.1:%d", port)
}

func (n *Network) listen() peer.Open {
	if n == nil {
		return tcp.Listen
	}
	return n.Listen
}

func (n *Network) dial() peer.Dial {
	if n == nil {
		return (&net.Dialer{}).DialContext
	}
	return n.Dial
}

// transport returns an HTTP transport over the network; nil for the default one.
func (n *Network) transport() http.RoundTripper {
	if n == nil {
		return nil
	}
	return &http.Transport{DialContext: n.Dial}
}

// serve starts a server, whose client connects over the network.
func (n *Network) serve(t testing.TB, handler http.Handler) *httptest.Server {
	if n == nil {
		return httptest.NewServer(handler)
	}
	listener, err := n.Listen("", "hub.test:80")
	server := &httptest.Server{Listener: must(t, listener, err), Config: &http.Server{Handler: handler}}
	server.Start()
	server.Client().Transport = n.transport()
	return server
}

// Listen works like net.Listen.
func (n *Network) Listen(_, address string) (net.Listener, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.ports[address] != nil {
		return nil, fmt.Errorf("listen on %s: %w", address, syscall.EADDRINUSE)
	}
	if n.ports == nil {
		n.ports = map[string]*port{}
	}
	made := &port{network: n, at: place(address), coming: make(chan net.Conn), closed: make(chan struct{})}
	n.ports[address] = made
	return made, nil
}

// Dial works like net.Dialer.DialContext.
func (n *Network) Dial(ctx context.Context, _, address string) (net.Conn, error) {
	return n.connect(ctx, address, n.Delay)
}

// DialNearby is Dial for a client that is next to its node: the connection has no delay.
func (n *Network) DialNearby(ctx context.Context, _, address string) (net.Conn, error) {
	return n.connect(ctx, address, nil)
}

func (n *Network) connect(ctx context.Context, address string, delay func() time.Duration) (net.Conn, error) {
	n.mu.Lock()
	to := n.ports[address]
	n.mu.Unlock()
	if to == nil {
		return nil, fmt.Errorf("dial %s: %w", address, syscall.ECONNREFUSED)
	}
	there := newFlow(delay)
	back := newFlow(delay)
	select {
	case to.coming <- &end{in: there, out: back, here: to.at, other: "dialled"}:
		return &end{in: back, out: there, here: "dialled", other: to.at}, nil
	case <-to.closed:
		return nil, fmt.Errorf("dial %s: %w", address, syscall.ECONNREFUSED)
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}
}

// place is a net.Addr.
type place string

func (place) Network() string  { return "memory" }
func (p place) String() string { return string(p) }

// port is a net.Listener.
type port struct {
	network *Network
	at      place
	coming  chan net.Conn
	closed  chan struct{} // closed under the network's mu, when the port is removed
}

func (p *port) Accept() (net.Conn, error) {
	select {
	case c := <-p.coming:
		return c, nil
	case <-p.closed:
		return nil, net.ErrClosed
	}
}

func (p *port) Close() error {
	p.network.mu.Lock()
	defer p.network.mu.Unlock()
	if p.network.ports[string(p.at)] == p {
		delete(p.network.ports, string(p.at))
		close(p.closed)
	}
	return nil
}

func (p *port) Addr() net.Addr { return p.at }
