package peer

import (
	"context"
	"sync"
	"time"

	"golang.org/x/sync/semaphore"
)

const (
	// maxStreams bounds the exchanges in progress with one node in one class.
	maxStreams = 4096
	// maxRequestBytes bounds the total size of the requests of those exchanges, on either side.
	maxRequestBytes = 64 << 20
	// suspectAfter is how long a connection must have been silent after a request before a timeout makes it suspect.
	suspectAfter = 200 * time.Millisecond
	// maxRetired bounds the suspect connections of a link whose last exchanges are still in progress. At the bound the
	// current one is kept: closing another could lose the answer of an exchange that is merely slow.
	maxRetired = 16
)

// link holds the connection to one node in one class, which all exchanges share.
type link struct {
	streams chan struct{}       // one token per exchange in progress
	bytes   *semaphore.Weighted // total size of their requests

	mu      sync.Mutex
	current *conn    // guarded by mu: nil before the first
	attempt *attempt // guarded by mu: the dial in progress
	retired []*conn  // guarded by mu, oldest first
}

// attempt is one dial that all callers wait for.
type attempt struct {
	done chan struct{} // closed when the dial ends
	err  error         // written before done is closed; nil if only the dialling caller gave up
}

func newLink() *link {
	return &link{streams: make(chan struct{}, maxStreams), bytes: semaphore.NewWeighted(maxRequestBytes)}
}

// enter waits until an exchange with a request of this size may start.
func (l *link) enter(ctx context.Context, bytes int) error {
	select {
	case l.streams <- struct{}{}:
	case <-ctx.Done():
		return context.Cause(ctx)
	}
	if err := l.bytes.Acquire(ctx, int64(bytes)); err != nil {
		<-l.streams
		return context.Cause(ctx)
	}
	return nil
}

// exit ends what enter began.
func (l *link) exit(bytes int) {
	l.bytes.Release(int64(bytes))
	<-l.streams
}

// connection returns the link's live connection. If there is none, the first caller dials and the others wait for the
// result.
func (l *link) connection(ctx context.Context, dial func() (*conn, error)) (*conn, error) {
	for {
		l.mu.Lock()
		if l.current != nil && l.current.alive() {
			defer l.mu.Unlock()
			return l.current, nil
		}
		other := l.attempt
		if other == nil {
			own := &attempt{done: make(chan struct{})}
			l.attempt = own
			l.mu.Unlock()
			return l.settle(ctx, own, dial)
		}
		l.mu.Unlock()
		select {
		case <-other.done:
			if other.err != nil {
				return nil, other.err
			}
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		}
	}
}

// settle dials and publishes the result.
func (l *link) settle(ctx context.Context, own *attempt, dial func() (*conn, error)) (*conn, error) {
	fresh, err := dial()
	l.mu.Lock()
	defer l.mu.Unlock()
	l.attempt = nil
	if err == nil {
		l.current = fresh
	} else if ctx.Err() == nil {
		own.err = err // the others fail too; otherwise one of them dials next
	}
	close(own.done)
	return fresh, err
}

// doubt is called by a caller that gave up waiting. If the connection has been silent since a request, it may be
// broken, and the socket would not report that for minutes. New exchanges then use a new connection; those in progress
// stay.
func (l *link) doubt(connection *conn) {
	if connection.silence() < suspectAfter {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.current != connection {
		return
	}
	alive := l.retired[:0]
	for _, old := range l.retired {
		if !old.isClosed() {
			alive = append(alive, old)
		}
	}
	l.retired = alive
	if len(alive) == maxRetired {
		return
	}
	l.current = nil
	l.retired = append(alive, connection)
	connection.retire()
}
