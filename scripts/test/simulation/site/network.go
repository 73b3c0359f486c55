package site

import (
	"context"
	"fmt"
	"net"
	"net/netip"
	"syscall"
	"time"
)

// link is one end of a connection. owner is nil for a client; peer is nil at the end that accepted, and for other servers.
type link struct {
	net.Conn
	site        *Site
	owner, peer *Host

	held   []byte // guarded by site.mu: written while an end is frozen
	closed bool   // guarded by site.mu
}

func (k *link) frozen() bool {
	return k.owner != nil && k.owner.frozen || k.peer != nil && k.peer.frozen
}

// severed reports whether nothing gets from one host to another. Either may be nil. The caller holds site.mu.
func severed(from, to *Host) bool {
	return from != nil && !from.up || to != nil && !to.up || from != nil && to != nil && from.partition != to.partition
}

// Read implements net.Conn.
func (k *link) Read(into []byte) (int, error) {
	k.site.mu.Lock()
	closed := k.closed
	k.site.mu.Unlock()
	if closed {
		return 0, net.ErrClosed
	}
	return k.Conn.Read(into)
}

// Write implements net.Conn. It never blocks.
func (k *link) Write(data []byte) (int, error) {
	k.site.mu.Lock()
	defer k.site.mu.Unlock()
	switch {
	case k.closed:
		return 0, net.ErrClosed
	case severed(k.owner, k.peer):
		return 0, syscall.ECONNRESET
	case k.frozen():
		k.held = append(k.held, data...)
		return len(data), nil
	}
	return k.Conn.Write(data)
}

// Close implements net.Conn. While an end is frozen, the other one does not learn of it.
func (k *link) Close() error {
	k.site.mu.Lock()
	defer k.site.mu.Unlock()
	if k.closed = true; k.frozen() {
		return k.SetReadDeadline(time.Now())
	}
	k.release()
	return nil
}

// release delivers what was held. The caller holds site.mu.
func (k *link) release() {
	if len(k.held) > 0 {
		_, _ = k.Conn.Write(k.held) // the other end may be gone
		k.held = nil
	}
	if k.closed {
		_ = k.Conn.Close()
		delete(k.site.links, k)
	}
}

func (s *Site) closeLinks(chosen func(*link) bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for k := range s.links {
		if chosen(k) {
			k.held, k.closed = nil, true
			k.release()
		}
	}
}

// changeLinks changes the state of hosts, and applies it to their connections.
func (s *Site) changeLinks(change func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	change()
	for k := range s.links {
		if severed(k.owner, k.peer) {
			k.held, k.closed = nil, true
		} else if k.frozen() {
			continue
		}
		k.release()
	}
}

func (s *Site) track(connection net.Conn, owner, peer *Host) *link {
	s.mu.Lock()
	defer s.mu.Unlock()
	k := &link{Conn: connection, site: s, owner: owner, peer: peer, closed: severed(owner, peer)}
	s.links[k] = true
	k.release()
	return k
}

// route returns the host at an address, and whether connections and packets get there.
func (s *Site) route(from *Host, address string) (to *Host, connects, delivers bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if parsed, err := netip.ParseAddrPort(address); err == nil {
		to = s.hosts[(int(parsed.Port())-firstPort)/portsOfHost]
	}
	connects = !severed(from, to)
	return to, connects, connects && !(&link{owner: from, peer: to}).frozen()
}

func (s *Site) dial(ctx context.Context, from *Host, address string) (net.Conn, error) {
	to, connects, _ := s.route(from, address)
	if !connects {
		return nil, &net.OpError{Op: "dial", Net: "tcp", Err: fmt.Errorf("%s: %w", address, syscall.ECONNREFUSED)}
	}
	connection, err := s.network.Dial(ctx, "tcp", address)
	if err != nil {
		return nil, &net.OpError{Op: "dial", Net: "tcp", Err: err}
	}
	return s.track(connection, from, to), nil
}

type listener struct {
	net.Listener
	host *Host
}

// Accept implements net.Listener.
func (l listener) Accept() (net.Conn, error) {
	connection, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return l.host.site.track(connection, l.host, nil), nil
}

func (h *Host) listen(network, address string) (net.Listener, error) {
	opened, err := h.site.network.Listen(network, address)
	if err != nil {
		return nil, err
	}
	return listener{opened, h}, nil
}

func (h *Host) dial(ctx context.Context, _, address string) (net.Conn, error) {
	return h.site.dial(ctx, h, address)
}

// Partition lets the host reach only hosts with the same number. Clients and the servers of Site.Serve reach all.
func (h *Host) Partition(number int) { h.site.changeLinks(func() { h.partition = number }) }

// Freeze holds back all that is sent to or from the host, or delivers it. To others the host looks like a stopped process,
// although its goroutines run on.
func (h *Host) Freeze(frozen bool) { h.site.changeLinks(func() { h.frozen = frozen }) }

// Responds reports whether the node runs and is not frozen.
func (h *Host) Responds() bool {
	h.site.mu.Lock()
	defer h.site.mu.Unlock()
	return h.up && !h.frozen
}
