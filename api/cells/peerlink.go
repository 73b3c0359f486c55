package cells

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/raft/peer"
	"github.com/hivellm/nexus/tenancy"
)

// The code in peerlink*.go connects the nodes of different cells: mutual TLS on the peer port, between the authorities that the records
// of the cells name.
//
//	Link.Dial, Link.Listener   a connection for one [LinkPurpose]: the first byte names it, and one byte answers
//	Link.Call, Link.Serve      calls between cells, as HTTP (peerlinkcall.go)
//	Link.Join                  the one call of a cluster that is not yet a cell
//
// Invariants: a connection's cell is taken only from a verified certificate. An error that wraps [ErrUnreachable] means that no
// byte of a request was sent. Connections are bounded, and so is the time of one from a stranger. No connection outlasts a node
// that has stopped answering (peerlinkwatch.go).
//
// It knows nothing of tenants, or of what a call means.

// LinkPurpose is what a connection carries.
type LinkPurpose byte

// The purposes.
const (
	Calls LinkPurpose = 'C'
	// HTTP and Bolt carry the requests of clients.
	HTTP LinkPurpose = 'H'
	Bolt LinkPurpose = 'B'

	joining LinkPurpose = 'J'
)

const (
	// openTimeout bounds an attempt to connect to one node, and the exchange of the first bytes.
	openTimeout = 2 * time.Second
	// avoidFor is how long an address that failed is tried last.
	avoidFor = 10 * time.Second
	// maxAccepted bounds the connections from other cells, and maxIdle the unused ones to each of them.
	maxAccepted, maxIdle = 16_384, 256
	idleTimeout          = time.Minute
)

// ErrUnreachable says that no node of a cell accepted a connection.
var ErrUnreachable = errors.New("no node of the cell can be reached")

// LinkPort is the peer port of a node.
type LinkPort interface {
	ServeCells(peer.Cells)
	DialCell(ctx context.Context, address string, verify func(peer.Foreigner) error) (net.Conn, error)
}

// Link is a node's end of the connections between cells. It is safe for concurrent use.
type Link struct {
	port  LinkPort
	cells func() *fsm.Cells
	calls *calls
	// turn spreads connections over the nodes of a cell.
	turn atomic.Uint32

	mu         sync.Mutex // guards all below
	listeners  map[LinkPurpose]*listener
	accepted   map[*linkConn]struct{}
	failed     map[string]time.Time // by address
	remotes    map[remoteKey]*remote
	transports []*http.Transport
	closed     bool
}

// newLink returns a link, and serves the port. cells returns the newest records.
func newLink(port LinkPort, cells func() *fsm.Cells) *Link {
	l := &Link{port: port, cells: cells, listeners: map[LinkPurpose]*listener{}, accepted: map[*linkConn]struct{}{}, failed: map[string]time.Time{}}
	l.remotes = map[remoteKey]*remote{}
	l.calls = newCalls(l)
	port.ServeCells(l)
	return l
}

// Close closes the connections that other cells have opened, and waits for their calls.
func (l *Link) Close() {
	l.mu.Lock()
	l.closed = true
	l.mu.Unlock()
	l.closeAccepted(func(*linkConn) bool { return true })
	l.calls.close()
}

// CloseDistrusted closes the connections of nodes that the records no longer accept.
func (l *Link) CloseDistrusted() {
	l.closeAccepted(func(c *linkConn) bool {
		cell, known := l.cells().Cell(c.From)
		return c.From != 0 && (!known || !names(cell, c.foreigner))
	})
}

func (l *Link) closeAccepted(chosen func(*linkConn) bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for c := range l.accepted {
		if chosen(c) {
			delete(l.accepted, c)
			go c.Conn.Close() // TLS may wait for a peer that does not read
		}
	}
}

// linkConn is a connection that another cell has opened.
type linkConn struct {
	net.Conn
	// From is 0 for a cluster that wants to join.
	From      tenancy.CellID
	foreigner peer.Foreigner
	link      *Link
}

// Close implements net.Conn.
func (c *linkConn) Close() error {
	c.link.mu.Lock()
	delete(c.link.accepted, c)
	c.link.mu.Unlock()
	return c.Conn.Close()
}

// Open implements peer.Cells.
func (l *Link) Open() bool { return l.cells().Member() }

// Accept implements peer.Cells.
func (l *Link) Accept(conn net.Conn, from peer.Foreigner) {
	c := &linkConn{Conn: conn, foreigner: from, link: l}
	var purpose [1]byte
	_ = conn.SetDeadline(time.Now().Add(openTimeout)) // fails only if reading does
	_, err := io.ReadFull(conn, purpose[:])
	if err == nil && LinkPurpose(purpose[0]) == joining {
		l.calls.serveJoin(c)
	} else if err == nil && l.admit(c, LinkPurpose(purpose[0])) {
		return
	}
	_ = c.Close()
}

// admit passes a connection to its listener, if a cell has opened it.
func (l *Link) admit(c *linkConn, purpose LinkPurpose) bool {
	for _, cell := range l.cells().All() {
		if (cell.State != tenancy.CellRemoved || purpose == Calls) && verify(cell, c.foreigner) == nil { // a removed one may learn of that
			c.From = cell.ID
		}
	}
	l.mu.Lock()
	to := l.listeners[purpose]
	admitted := c.From != 0 && to != nil && !l.closed && len(l.accepted) < maxAccepted
	if admitted {
		l.accepted[c] = struct{}{}
	}
	l.mu.Unlock()
	if !admitted {
		return false
	}
	if _, err := c.Write([]byte{byte(purpose)}); err != nil || c.SetDeadline(time.Time{}) != nil {
		return false
	}
	select {
	case to.conns <- c:
		return true
	case <-to.done:
	case <-time.After(openTimeout):
	}
	return false
}

func names(cell *tenancy.Cell, f peer.Foreigner) bool {
	return f.ClusterID == cell.ClusterID && !slices.Contains(cell.RemovedNodes, f.NodeID)
}

var errNotOfCell = errors.New("the node does not belong to the cell")

func verify(cell *tenancy.Cell, f peer.Foreigner) error {
	if !names(cell, f) {
		return errNotOfCell
	}
	return f.Verify(cell.Authority)
}

// Listener returns the connections for a purpose, as *Conn. Until it is called, and after its Close, they are refused.
func (l *Link) Listener(purpose LinkPurpose) net.Listener {
	to := &listener{link: l, purpose: purpose, conns: make(chan *linkConn), done: make(chan struct{})}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.listeners[purpose] = to
	return to
}

type listener struct {
	link    *Link
	purpose LinkPurpose
	conns   chan *linkConn
	done    chan struct{}
	closing sync.Once
}

// Accept implements net.Listener.
func (l *listener) Accept() (net.Conn, error) {
	select {
	case c := <-l.conns:
		return c, nil
	case <-l.done:
		return nil, net.ErrClosed
	}
}

// Close implements net.Listener.
func (l *listener) Close() error {
	l.link.mu.Lock()
	defer l.link.mu.Unlock()
	if l.link.listeners[l.purpose] == l {
		delete(l.link.listeners, l.purpose)
	}
	l.closing.Do(func() { close(l.done) }) // also if another listener has replaced this one
	return nil
}

// Addr implements net.Listener.
func (l *listener) Addr() net.Addr { return &net.TCPAddr{} }

// Dial connects to any node of a cell. Errors wrap ErrUnreachable.
func (l *Link) Dial(ctx context.Context, id tenancy.CellID, purpose LinkPurpose) (net.Conn, error) {
	cell, known := l.cells().Cell(id)
	if !known {
		return nil, fmt.Errorf("%w: this node has not heard of cell %d yet", ErrUnreachable, id)
	}
	return l.dial(ctx, cell, purpose)
}

func (l *Link) dial(ctx context.Context, cell *tenancy.Cell, purpose LinkPurpose) (conn net.Conn, err error) {
	err = errors.New("it has no address")
	for _, address := range l.inOrder(cell.Addresses) {
		conn, err = l.open(ctx, cell, address, purpose)
		if purpose != joining {
			conn = l.watch(cell.ID, address, conn)
		}
		if err == nil {
			return conn, nil
		} else if ctx.Err() != nil {
			break
		}
		l.avoid(address)
	}
	return nil, fmt.Errorf("%w: %s: %w", ErrUnreachable, cell.Name, err)
}

func (l *Link) open(ctx context.Context, cell *tenancy.Cell, address string, purpose LinkPurpose) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, openTimeout)
	defer cancel()
	conn, err := l.port.DialCell(ctx, address, func(f peer.Foreigner) error { return verify(cell, f) })
	if err != nil {
		return nil, err
	}
	deadline, _ := ctx.Deadline()
	first := []byte{byte(purpose)}
	if err = conn.SetDeadline(deadline); err == nil {
		_, err = conn.Write(first)
	}
	if err == nil {
		if _, err = io.ReadFull(conn, first); err != nil {
			err = fmt.Errorf("%s refused the connection: %w", address, err)
		}
	}
	if err = errors.Join(err, conn.SetDeadline(time.Time{})); err != nil {
		_ = conn.Close()
		return nil, err
	}
	return conn, nil
}

// inOrder rotates addresses, and puts those last that have failed lately.
func (l *Link) inOrder(addresses []string) []string {
	turn := int(l.turn.Add(1) % uint32(max(1, len(addresses))))
	var good, bad []string
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, address := range slices.Concat(addresses[turn:], addresses[:turn]) {
		if time.Since(l.failed[address]) < avoidFor {
			bad = append(bad, address)
		} else {
			delete(l.failed, address)
			good = append(good, address)
		}
	}
	return append(good, bad...)
}

func (l *Link) avoid(address string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.failed[address] = time.Now()
}

// Host returns the host in the URLs that a Transport sends to a cell.
func Host(id tenancy.CellID) string { return fmt.Sprint("cell-", id) }

// Transport returns an HTTP client's connections to other cells. Its owner must close the idle ones in the end.
func (l *Link) Transport(purpose LinkPurpose) *http.Transport {
	t := &http.Transport{
		MaxIdleConnsPerHost: maxIdle, IdleConnTimeout: idleTimeout, DisableCompression: true, ExpectContinueTimeout: time.Minute,
		DialContext: func(ctx context.Context, _, address string) (net.Conn, error) {
			var id tenancy.CellID
			if _, err := fmt.Sscanf(address, "cell-%d:", &id); err != nil {
				return nil, fmt.Errorf("%w: %q is no cell", ErrUnreachable, address)
			}
			return l.Dial(ctx, id, purpose)
		},
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.transports = append(l.transports, t)
	return t
}

type cellKey struct{}

// WithCell is the ConnContext of an HTTP server that serves a Listener.
func WithCell(ctx context.Context, conn net.Conn) context.Context {
	return context.WithValue(ctx, cellKey{}, conn.(*linkConn).From)
}

// CellOf returns the cell that has sent a request; 0 if a client has.
func CellOf(ctx context.Context) tenancy.CellID {
	id, _ := ctx.Value(cellKey{}).(tenancy.CellID)
	return id
}
