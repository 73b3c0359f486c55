package network

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	hraft "github.com/hashicorp/raft"

	"github.com/hivellm/nexus/raft/peer"
	"github.com/hivellm/nexus/raft/protocol"
)

// streamLayer implements hraft.StreamLayer on the shared peer port. Closing it closes all of its connections.
type streamLayer struct {
	listener *peer.Listener
	client   *peer.Client
	address  advertised
	resolve  func(nodeID string) (string, bool)
	ctx      context.Context // ends when the layer is closed
	cancel   context.CancelFunc
	mu       sync.Mutex
	open     map[*stream]struct{} // guarded by mu
}

// advertised is the address that other nodes dial, as a net.Addr.
type advertised string

func (a advertised) Network() string { return "tcp" }

func (a advertised) String() string { return string(a) }

func newStreamLayer(c TransportConfig) *streamLayer {
	ctx, cancel := context.WithCancel(context.Background())
	return &streamLayer{listener: c.Listener, client: c.Client, address: advertised(c.Advertise), resolve: c.Resolve,
		ctx: ctx, cancel: cancel, open: map[*stream]struct{}{}}
}

// Accept implements net.Listener.
func (l *streamLayer) Accept() (net.Conn, error) {
	connection, err := l.listener.AcceptRaft(l.ctx.Done())
	if err != nil {
		return nil, err
	}
	return l.track(connection, true, "")
}

// Addr implements net.Listener.
func (l *streamLayer) Addr() net.Addr { return l.address }

// redialPause is the pause before a closed port is dialled again.
const redialPause = 100 * time.Millisecond

// Dial implements hraft.StreamLayer. The address comes from serverAddresses and has the form <node id>@<host:port>, so that the
// certificate can be checked against the intended node.
//
// A closed port is dialled again until the timeout, since the node may be starting. If Dial failed at once, Raft's backoff would
// grow to ten seconds, and a restarted node would wait that long for its first entry.
func (l *streamLayer) Dial(address hraft.ServerAddress, timeout time.Duration) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(l.ctx, timeout)
	defer cancel()
	node, target, _ := strings.Cut(string(address), "@")
	for {
		if target == "" {
			return nil, fmt.Errorf("no known address for raft server %q", address)
		}
		secured, _, err := l.client.DialTLS(ctx, target, node, peer.ProtocolRaft)
		if err == nil {
			return l.track(secured, false, node)
		}
		if !errors.Is(err, syscall.ECONNREFUSED) || !protocol.Sleep(ctx, redialPause) {
			return nil, err
		}
		if now, known := l.resolve(node); known {
			target = now // the node may come back at another address
		}
	}
}

// Close implements net.Listener.
func (l *streamLayer) Close() error {
	l.cancel()
	l.closeWhere(func(*stream) bool { return true })
	return nil
}

func (l *streamLayer) closeWhere(chosen func(*stream) bool) {
	l.mu.Lock()
	open := make([]*stream, 0, len(l.open))
	for connection := range l.open {
		if chosen(connection) {
			open = append(open, connection)
		}
	}
	l.mu.Unlock()
	for _, connection := range open {
		_ = connection.Close() // nothing to do about an error
	}
}

// track wraps a connection so that the layer can close it.
func (l *streamLayer) track(connection net.Conn, accepted bool, node string) (net.Conn, error) {
	wrapped := &stream{Conn: connection, layer: l, accepted: accepted, node: node}
	l.mu.Lock()
	defer l.mu.Unlock()
	select {
	case <-l.ctx.Done():
		_ = wrapped.closeSocket() // it was never used
		return nil, peer.ErrClosed
	default:
		l.open[wrapped] = struct{}{}
		return wrapped, nil
	}
}

// stream is one Raft connection. Close closes the socket directly, because a TLS close could block on a peer that does not read.
type stream struct {
	net.Conn
	layer    *streamLayer
	accepted bool
	node     string       // the other node's id if this node dialled; otherwise only the listener knows it
	deadline atomic.Int64 // Unix nanoseconds, set by the library for the exchange; 0: none
	wrote    atomic.Int64 // Unix nanoseconds of the last write
}

// IdleLimit is how long a stream may make no progress, on either side.
const IdleLimit = 10 * time.Second

// streamChunkBytes is the most that is written under one deadline.
const streamChunkBytes = 256 << 10

// SetDeadline implements net.Conn. Raft sets a deadline when an exchange begins: ten seconds for an append of any size, with which
// a slow link would resend the same 64 MiB forever, and hours for a snapshot (R23). Read and Write limit the time without progress
// instead.
func (s *stream) SetDeadline(at time.Time) error {
	s.deadline.Store(at.UnixNano())
	return s.Conn.SetDeadline(at)
}

// Write implements net.Conn. It fails if the peer accepts nothing for IdleLimit.
func (s *stream) Write(data []byte) (int, error) {
	written := 0
	for {
		chunk := data[written:min(len(data), written+streamChunkBytes)]
		if err := s.Conn.SetWriteDeadline(time.Now().Add(IdleLimit)); err != nil {
			return written, err
		}
		n, err := s.Conn.Write(chunk)
		written += n
		s.wrote.Store(time.Now().UnixNano())
		if err != nil || written == len(data) {
			return written, err
		}
	}
}

// Read implements net.Conn. It waits for a response until the library's deadline, and at least IdleLimit after
// the request was written. Between exchanges, and on accepted connections, there is no limit.
func (s *stream) Read(into []byte) (int, error) {
	if deadline := s.deadline.Load(); deadline != 0 && !s.accepted {
		limit := max(deadline, s.wrote.Load()+int64(IdleLimit))
		if err := s.Conn.SetReadDeadline(time.Unix(0, limit)); err != nil {
			return 0, err
		}
	}
	return s.Conn.Read(into)
}

// Close implements net.Conn.
func (s *stream) Close() error {
	s.layer.mu.Lock()
	delete(s.layer.open, s)
	s.layer.mu.Unlock()
	return s.closeSocket()
}

func (s *stream) closeSocket() error {
	if secured, isTLS := s.Conn.(*tls.Conn); isTLS {
		return secured.NetConn().Close()
	}
	return s.Conn.Close()
}
