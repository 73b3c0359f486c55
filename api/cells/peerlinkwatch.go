package cells

import (
	"bufio"
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"os"
	"slices"
	"sync/atomic"
	"time"

	"github.com/hivellm/nexus/tenancy"
)

// A node that hangs keeps its connections open, and a long query is silent too. Only a probe tells them apart.

const (
	// A node is looked at every watchEvery, and probed if nothing has come from it for probeAfter.
	watchEvery, probeAfter = time.Second, 1500 * time.Millisecond
	// abandonAfter is how long probes fail before a node's connections are closed, with the requests on them.
	abandonAfter = 8 * time.Second
	// forgetAfter is how long probes fail before they end.
	forgetAfter = 10 * time.Minute
	// probeRequest is a call that no release knows, and that each answers at once.
	probeRequest = "POST /probe HTTP/1.1\r\nHost: cell\r\nContent-Length: 0\r\n\r\n"
)

// remote is a node of another cell. It is watched while there are connections to it, or it does not answer.
type remote struct {
	link    *Link
	cell    tenancy.CellID
	address string
	conns   map[*dialed]struct{} // guarded by link.mu
	// heard is when bytes last came from the node, as a time.Duration since born.
	born  time.Time
	heard atomic.Int64

	// Only the watching goroutine uses the connection for probes.
	prober  net.Conn
	answers *bufio.Reader
}

// dialed is a connection to a remote.
type dialed struct {
	net.Conn
	to *remote
}

// Read implements net.Conn.
func (c *dialed) Read(into []byte) (int, error) {
	n, err := c.Conn.Read(into)
	if n > 0 {
		c.to.hear()
	}
	return n, err
}

// Close implements net.Conn. It does not wait for a node that does not read.
func (c *dialed) Close() error {
	c.to.link.mu.Lock()
	delete(c.to.conns, c)
	c.to.link.mu.Unlock()
	return sever(c.Conn)
}

// sever closes a connection without the last message of TLS. All that cells send each other is framed.
func sever(conn net.Conn) error {
	if secured, ok := conn.(interface{ NetConn() net.Conn }); ok {
		conn = secured.NetConn()
	}
	return conn.Close()
}

func (r *remote) hear() { r.heard.Store(int64(time.Since(r.born))) }

func (r *remote) silence() time.Duration { return time.Since(r.born) - time.Duration(r.heard.Load()) }

// watch has a node watched, and returns the connection to use in place of conn. That is nil if the node has accepted none.
func (l *Link) watch(cell tenancy.CellID, address string, conn net.Conn) net.Conn {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed {
		return conn
	}
	key := remoteKey{cell, address}
	r := l.remotes[key]
	if r == nil {
		r = &remote{link: l, cell: cell, address: address, conns: map[*dialed]struct{}{}, born: time.Now()}
		l.remotes[key] = r
		r.heard.Store(-int64(probeAfter))
		l.calls.running.Go(func() { r.run(l.calls.ctx) })
	}
	if conn == nil {
		return nil
	}
	r.hear()
	c := &dialed{conn, r}
	r.conns[c] = struct{}{}
	return c
}

type remoteKey struct {
	cell    tenancy.CellID
	address string
}

func (r *remote) run(ctx context.Context) {
	defer r.closeProber()
	// Failures count from the first probe, not from the last bytes: this node may have been the one that hung.
	var failingSince time.Time
	for {
		select {
		case <-time.After(watchEvery):
		case <-ctx.Done():
			return
		}
		began := time.Now()
		switch {
		case r.silence() < probeAfter, r.probe(ctx) == nil, r.silence() < time.Since(began):
			failingSince = time.Time{}
		case failingSince.IsZero():
			failingSince = time.Now()
			r.link.avoid(r.address)
			r.link.closeIdle()
		default:
			r.link.avoid(r.address)
			if time.Since(failingSince) >= abandonAfter-openTimeout {
				r.abandon()
			}
		}
		if (failingSince.IsZero() || time.Since(failingSince) > forgetAfter) && r.retire() {
			return
		}
	}
}

// probe returns an error unless the node answers within openTimeout.
func (r *remote) probe(ctx context.Context) (err error) {
	if r.prober != nil {
		if err = r.exchange(ctx); err == nil {
			r.hear()
			return nil
		}
		r.closeProber()
		if errors.Is(err, os.ErrDeadlineExceeded) { // otherwise the node may only have closed an idle connection
			return err
		}
	}
	cell, known := r.link.cells().Cell(r.cell)
	if !known {
		return errNotOfCell
	}
	if r.prober, err = r.link.open(ctx, cell, r.address, Calls); err == nil {
		r.answers = bufio.NewReader(r.prober)
		r.hear()
	}
	return err
}

func (r *remote) exchange(ctx context.Context) error {
	conn := r.prober
	defer context.AfterFunc(ctx, func() { _ = sever(conn) })()
	_ = conn.SetDeadline(time.Now().Add(openTimeout)) // fails only if writing does
	if _, err := io.WriteString(conn, probeRequest); err != nil {
		return err
	}
	response, err := http.ReadResponse(r.answers, nil)
	if err != nil {
		return err
	}
	return response.Body.Close() // it reads the body
}

func (r *remote) closeProber() {
	if r.prober != nil {
		_ = sever(r.prober)
		r.prober = nil
	}
}

// abandon ends the requests that wait for the node.
func (r *remote) abandon() {
	r.link.mu.Lock()
	conns := r.conns
	r.conns = map[*dialed]struct{}{}
	r.link.mu.Unlock()
	for c := range conns {
		_ = sever(c.Conn)
	}
}

// retire ends the watch unless there are connections.
func (r *remote) retire() bool {
	r.link.mu.Lock()
	defer r.link.mu.Unlock()
	if len(r.conns) > 0 {
		return false
	}
	delete(r.link.remotes, remoteKey{r.cell, r.address})
	return true
}

// closeIdle makes new requests choose their nodes anew.
func (l *Link) closeIdle() {
	l.mu.Lock()
	transports := slices.Clone(l.transports)
	l.mu.Unlock()
	for _, t := range transports {
		t.CloseIdleConnections()
	}
}
