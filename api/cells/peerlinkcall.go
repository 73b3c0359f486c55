package cells

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/vmihailenco/msgpack/v5"

	"github.com/hivellm/nexus/raft/peer"
	"github.com/hivellm/nexus/tenancy"
)

const (
	// maxMessageBytes bounds the request and the answer of a call, and maxJoinBytes the request of a stranger.
	maxMessageBytes, maxJoinBytes = 1 << 30, 64 << 10
	// joinTimeout bounds the whole visit of a stranger.
	joinTimeout = 5 * time.Second
)

// LinkHandler serves the calls of other cells. Its answer is passed on as it is.
type LinkHandler func(ctx context.Context, from tenancy.CellID, method string, request []byte) []byte

// JoinHandler serves a cluster that wants to join. Its certificate is not verified.
type JoinHandler func(ctx context.Context, from peer.Foreigner, request []byte) []byte

// calls is the client and the server of calls.
type calls struct {
	link    *Link
	client  *http.Transport
	server  *http.Server
	running sync.WaitGroup
	ctx     context.Context // ends with close
	cancel  context.CancelFunc

	mu   sync.RWMutex // held shared by each call that is served
	join JoinHandler  // guarded by mu
}

func newCalls(l *Link) *calls {
	c := &calls{link: l, client: l.Transport(Calls)}
	c.ctx, c.cancel = context.WithCancel(context.Background())
	return c
}

// Serve begins to serve calls. It may be called once.
func (l *Link) Serve(handle LinkHandler, join JoinHandler) {
	c, listener := l.calls, l.Listener(Calls)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.join = join
	c.server = &http.Server{
		ConnContext: WithCell, ReadHeaderTimeout: idleTimeout, IdleTimeout: 2 * idleTimeout, ErrorLog: slog.NewLogLogger(slog.DiscardHandler, slog.LevelDebug),
		Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			c.mu.RLock()
			defer c.mu.RUnlock()
			request, err := io.ReadAll(io.LimitReader(r.Body, maxMessageBytes))
			if err != nil || c.ctx.Err() != nil {
				panic(http.ErrAbortHandler)
			}
			ctx, cancel := context.WithCancel(r.Context())
			defer cancel()
			defer context.AfterFunc(c.ctx, cancel)()
			_, _ = w.Write(handle(ctx, CellOf(ctx), strings.TrimPrefix(r.URL.Path, "/"), request)) // the caller notices a loss
		}),
	}
	c.running.Go(func() { _ = c.server.Serve(listener) }) // it ends with close
}

func (c *calls) close() {
	c.cancel()
	if c.server != nil {
		_ = c.server.Close()
	}
	c.running.Wait()
	c.client.CloseIdleConnections()
	c.mu.Lock()
	defer c.mu.Unlock()
	c.join = nil
}

// Call sends a request to any node of a cell, and returns the answer. After an error other than ErrUnreachable it may have run.
func (l *Link) Call(ctx context.Context, to tenancy.CellID, method string, request []byte) ([]byte, error) {
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://"+Host(to)+"/"+method, bytes.NewReader(request))
	if err != nil {
		return nil, err
	}
	response, err := l.calls.client.RoundTrip(r)
	if err != nil {
		if errors.Is(ctx.Err(), context.DeadlineExceeded) {
			l.calls.client.CloseIdleConnections() // others may lead to the same silent node
		}
		return nil, err
	}
	defer response.Body.Close()
	return io.ReadAll(io.LimitReader(response.Body, maxMessageBytes))
}

// Join sends a request to a home that does not know this cluster, and returns the answer.
func (l *Link) Join(ctx context.Context, home *tenancy.Cell, request []byte) (answer []byte, err error) {
	conn, err := l.dial(ctx, home, joining)
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	if err = conn.SetDeadline(time.Now().Add(2 * joinTimeout)); err == nil {
		err = msgpack.NewEncoder(conn).EncodeBytes(request)
	}
	if err == nil {
		answer, err = msgpack.NewDecoder(conn).DecodeBytes()
	}
	if err != nil {
		return nil, fmt.Errorf("ask the home: %w", err)
	}
	return answer, nil
}

func (c *calls) serveJoin(conn *linkConn) {
	c.mu.RLock()
	defer c.mu.RUnlock()
	if c.join == nil {
		return
	}
	if _, err := conn.Write([]byte{byte(joining)}); err != nil {
		return
	}
	in := msgpack.NewDecoder(conn)
	size, err := in.DecodeBytesLen()
	if err != nil || size < 0 || size > maxJoinBytes {
		return
	}
	request := make([]byte, size)
	if in.ReadFull(request) != nil || conn.SetDeadline(time.Now().Add(joinTimeout)) != nil {
		return
	}
	ctx, cancel := context.WithTimeout(c.ctx, joinTimeout)
	defer cancel()
	_ = msgpack.NewEncoder(conn).EncodeBytes(c.join(ctx, conn.foreigner, request)) // the stranger asks again
}
