package bolt

import (
	"bytes"
	"context"
	"errors"
	"sync"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/codec/packstream"
	"github.com/hivellm/nexus/api/txn/running"
)

// While its server stops, a session refuses RUN, BEGIN and ROUTE, and answers all else. Whenever it waits for its client, it rolls
// its transaction back, whose locks running statements may need. It ends once the client has read its results and has fallen silent.
//
// The reason is that a driver cannot tell what a lost connection has done to its write, while a refusal says that nothing has run.
// An example: a client has sent COMMIT when the node gets SIGTERM. The commit is applied and answered. The client's next BEGIN is
// refused with an error that drivers retry, at another node, and the connection is closed once it has been silent for stopLinger.

// stopLinger is how long a session outlasts its client's last request. An active client then gets a failure that it retries, instead
// of a lost connection, after which it cannot know whether its COMMIT or its statement has run.
const stopLinger = 500 * time.Millisecond

var errStopping = apierror.New(apierror.Draining, "%s", apierror.Sentence(running.ErrStopping.Error()))

// stopper takes a session through the stop of its server.
type stopper struct {
	session *session
	refused time.Time // when the session first refused a request

	mu      sync.Mutex
	waiting bool           // guarded by mu: the session waits for its client, so another goroutine may act for it
	acting  sync.WaitGroup // that goroutine; the session waits for it before it continues
}

// stop is called when the server begins to stop.
func (p *stopper) stop() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.waiting {
		p.waiting = false // Shutdown may be repeated
		p.acting.Go(p.windDown)
	}
}

func (p *stopper) stopping() bool { return p.session.server.stopping.Err() != nil }

// awaitRequest waits for the client between two requests.
func (p *stopper) awaitRequest() message {
	p.mu.Lock()
	stopping := p.stopping()
	p.waiting = !stopping
	p.mu.Unlock()
	if stopping {
		p.windDown()
	}
	m := p.session.in.next()
	p.mu.Lock()
	p.waiting = false
	p.mu.Unlock()
	p.acting.Wait()
	return m
}

// windDown rolls the transaction back, and decides when the connection is closed.
func (p *stopper) windDown() {
	s := p.session
	u := s.upstream
	if s.tx != nil && s.tx.held.Committed() || u != nil && u.first.mayCommit() {
		return // a driver would repeat its batches after a lost connection
	}
	s.endTx()                                                           // the stage stays, and COMMIT fails
	if len(s.results.all) > 0 || u != nil && u.results > 0 && !u.inTx { // a relay can only roll back by closing
		return
	}
	last := p.refused // a client that keeps trying does not prolong the stop
	if last.IsZero() {
		last = s.usage.lastActive
	}
	if time.Since(last) < stopLinger {
		s.client.CloseAt(last.Add(stopLinger))
		return
	}
	s.dropUpstream()
	s.failed = true // a request that has just been read must not run
	_ = s.conn.Close()
}

// refusal returns the failure for a request that would begin new work, or commit what windDown has rolled back.
func (p *stopper) refusal(tag byte) error {
	rolledBack := p.session.stage == inTx && p.session.tx == nil
	if !(tag == tagRun || tag == tagBegin || tag == tagRoute || tag == tagCommit && rolledBack) || !p.stopping() {
		return nil
	}
	if p.refused.IsZero() {
		p.refused = time.Now()
	}
	return errStopping
}

// whileLocksMayBeHeld bounds the wait of a running statement for its client. If the transaction may hold locks, it ends
// stopLinger after the server has begun to stop.
func (p *stopper) whileLocksMayBeHeld(ctx context.Context) (_ context.Context, release func()) {
	if !p.session.tx.mayHoldLocks() {
		return ctx, func() {}
	}
	ctx, cancel := context.WithCancelCause(ctx)
	unregister := context.AfterFunc(p.session.server.stopping, func() {
		time.AfterFunc(stopLinger, func() { cancel(running.ErrStopping) }) // harmless after release
	})
	return ctx, func() {
		unregister()
		cancel(nil)
	}
}

// finishLate gets the owner's answer to a relayed request after the grace period. It interrupts a statement with a RESET, since
// only the owner knows whether that has had an effect.
func (p *stopper) finishLate(tag byte) (last []byte, err error) {
	s, u := p.session, p.session.upstream
	if tag == tagBegin || tag == tagRoute {
		return nil, errStopping
	}
	interrupt := tag == tagRun // an interrupted PULL may belong to a write that was applied
	if interrupt && (u.out.add(packstream.AppendStruct(nil, tagReset, 0)) != nil || u.out.flush() != nil) {
		return nil, errUpstreamLost
	}
	last, err = u.receive(s.patience, s.out.add)
	switch {
	case errors.Is(err, context.Canceled):
		return nil, errUpstreamLost
	case err != nil || !interrupt:
		return last, err
	case last[1] == tagSuccess: // its rows are lost to the RESET
		return nil, errUpstreamLost
	case last[1] != tagFailure || bytes.Equal(last, errInterrupted.append(packstream.AppendStruct(nil, tagFailure, 1), s.version)):
		return nil, errStopping
	}
	return nil, errRelayInterrupted
}

var errRelayInterrupted = apierror.New(apierror.UnknownOutcome, "This node is stopping and has interrupted the statement, which may have had its effect")
