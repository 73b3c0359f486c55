package bolt

import (
	"context"
	"io"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hivellm/nexus/api/codec/packstream"
)

// A relay that loses power, freezes or is cut off does not close its connections, and its clients' transactions would keep their
// locks. So it sends empty chunks while a transaction is open or a RUN is unanswered, and the owner closes a connection that falls silent. Both sides
// agree on that in the greeting.

const (
	heartbeatInterval = time.Second
	// maxSilentIntervals is after how many the owner gives up. It counts intervals instead of measuring time, so that a pause of its
	// own is not taken for the relay's.
	maxSilentIntervals = 4
	// certainlyOpen is how long after an answered request was sent the owner has not given up, with a margin for the next one's way.
	certainlyOpen = maxSilentIntervals * heartbeatInterval / 2
	// pingTimeout bounds the wait for the answer to tagPing.
	pingTimeout = 5 * time.Second
)

// tagPing marks a relay's request that the owner answers with SUCCESS. It needs a greeting with Heartbeats.
const tagPing = 0x7B

// ticker calls a function every heartbeatInterval while it is on. It has no goroutine between the calls.
type ticker struct {
	tick func() // nil for a ticker that is never on

	mu    sync.Mutex // guards all below, and is held during tick
	on    bool
	timer *time.Timer
}

// set turns the ticker on or off. Once it is off, no call is in progress.
func (t *ticker) set(on bool) {
	if t.tick == nil {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.on == on {
		return
	}
	t.on = on
	switch {
	case !on:
		t.timer.Stop()
	case t.timer == nil:
		t.timer = time.AfterFunc(heartbeatInterval, t.fire)
	default:
		t.timer.Reset(heartbeatInterval)
	}
}

func (t *ticker) fire() {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.on {
		t.tick()
		t.timer.Reset(heartbeatInterval)
	}
}

// watchedReader tells another goroutine whether a read is waiting for bytes.
type watchedReader struct {
	io.Reader
	// steps counts the beginnings and the ends of reads, so it is odd during one.
	steps atomic.Uint64
}

// Read implements io.Reader.
func (r *watchedReader) Read(into []byte) (int, error) {
	r.steps.Add(1)
	defer r.steps.Add(1)
	return r.Reader.Read(into)
}

// closeWhenSilent returns the tick of a session's watchdog. Closing the connection ends the running statement and the transaction,
// as when the relay closes it.
func closeWhenSilent(in *inbox, from *watchedReader) (tick func()) {
	var last uint64
	var silent int
	return func() {
		steps := from.steps.Load()
		silent++
		if steps != last || steps%2 == 0 {
			last, silent = steps, 0
		}
		if silent < maxSilentIntervals {
			in.keepReading() // the session may be blocked, sending rows to a slow client
			return
		}
		_ = in.conn.SetDeadline(time.Now()) // so that TLS does not wait to say goodbye
		_ = in.conn.Close()
	}
}

// setInTx follows the owner's transaction. No heartbeat is sent after its end: on a released connection, that would be read as a
// greeting.
func (u *upstream) setInTx(open bool) {
	u.inTx = open
	if !open {
		u.first = firstQuery{}
	}
	u.heartbeats.set(open)
}

// confirmTx returns an error unless the owner still has the transaction. This node may have been frozen or cut off, and not have seen
// the owner close the connection. A COMMIT that it sent then would have an unknown outcome, which drivers do not retry.
func (u *upstream) confirmTx(ctx context.Context) error {
	if u.heartbeats.tick == nil || !u.inTx || time.Since(u.sent) < certainlyOpen {
		return nil
	}
	if u.out.add(packstream.AppendStruct(nil, tagPing, 0)) != nil || u.out.flush() != nil {
		return errUpstreamLost
	}
	ctx, cancel := context.WithTimeout(ctx, pingTimeout)
	defer cancel()
	last, err := u.receive(ctx, func([]byte) error { return errUpstreamLost })
	if err != nil || last[1] != tagSuccess {
		return errUpstreamLost
	}
	return nil
}
