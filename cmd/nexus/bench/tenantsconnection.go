package bench

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/hivellm/nexus/cmd/nexus/bench/load"
)

// answerTimeout is how long after the end of a round an answer is still waited for.
const answerTimeout = 5 * time.Minute

// connection sends one statement for any tenant of a group. The request is encoded once; each use overwrites its key and
// its number. One goroutine uses it at a time.
type connection struct {
	load.Conn
	request load.Request
	keyAt   int // offset of the key in the request
}

// connections are the clients of one workload.
type connections []*connection

// connect opens count connections, spread over the endpoints, for keys of a length.
func connect(endpoints []load.Endpoint, count, keyLength int, w TenantWorkload) (connections, error) {
	var all connections
	for i := range count {
		e := endpoints[i%len(endpoints)]
		e.Key = strings.Repeat("k", keyLength)
		e.Local = e.Local && !w.writes
		conn, err := e.DialHTTP()
		if err != nil {
			all.close()
			return nil, err
		}
		c := &connection{Conn: conn}
		all = append(all, c)
		if c.request, err = conn.Prepare(w.statement()); err != nil {
			all.close()
			return nil, err
		}
		const scheme = "Bearer "
		c.keyAt = bytes.Index(c.request.Numbered(0), []byte(scheme+e.Key)) + len(scheme)
	}
	return all, nil
}

// requestOf returns the request with a key and a number. It is valid until the next call.
func (c *connection) requestOf(key string, number uint64) []byte {
	text := c.request.Numbered(number)
	copy(text[c.keyAt:], key)
	return text
}

// each runs work for all connections at once. The first error, the end of the context or the time limit interrupts all
// of them. There is one deadline for each connection, as one for each request would cost a timer.
func (all connections) each(ctx context.Context, limit time.Duration, work func(ctx context.Context, index int, c *connection) error) error {
	group, running := errgroup.WithContext(ctx)
	for i, c := range all {
		group.Go(func() error {
			if err := c.SetDeadline(time.Now().Add(limit)); err != nil {
				return err
			}
			defer context.AfterFunc(running, func() { _ = c.SetDeadline(time.Now()) })()
			return work(running, i, c)
		})
	}
	err := group.Wait()
	return cmp.Or(context.Cause(ctx), err)
}

func (all connections) close() {
	for _, c := range all {
		_ = c.Close()
	}
}

// refusalOf returns the refusal in an error, or nil.
func refusalOf(err error) *load.Refusal {
	var refused *load.Refusal
	errors.As(err, &refused)
	return refused
}
