package bolt

import (
	"bufio"
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"io"
	"net"
	"slices"
	"time"

	"github.com/vmihailenco/msgpack/v5"

	"github.com/hivellm/nexus/api/cells"
	"github.com/hivellm/nexus/api/codec/packstream"
	"github.com/hivellm/nexus/api/frontend/socket"
	"github.com/hivellm/nexus/api/txn/running"
	"github.com/hivellm/nexus/tenancy"
)

const (
	// upstreamAhead is how many answers of the owner wait for the session.
	upstreamAhead = 8
	// An answer above largeAnswerBytes counts as its tenant's memory, and after such a row no further one is read ahead.
	largeAnswerBytes = 16 << 10
)

// upstream is a session's connection to the cell that owns its tenant. The state of the protocol is there.
type upstream struct {
	link
	at  tenancy.Location
	out *outbox
	// answers is closed when the connection ends, after err is set. closed ends its reader.
	answers chan []byte
	closed  chan struct{}
	err     error
	// memory accounts for a large answer. passed tells the reader that the client has got a large row.
	memory *running.Retained
	passed chan struct{}

	// reusable is that of the greeting's answer.
	reusable   bool
	inTx       bool
	first      firstQuery // of that transaction
	sent       time.Time  // of the last request
	heartbeats ticker
	results    int // that the client has not read to their end
	// ahead says that the client's next message, a PULL, has been sent with the RUN before it.
	ahead bool
}

// connect implements cells.Forward: it opens a session at another cell.
func (s *session) connect(to tenancy.Location, credential string) (moved tenancy.Location, err error) {
	service := s.server.config.Service
	g := &greeting{to, s.version.major, s.version.minor, s.utc, s.filter.severity, s.filter.disabled, credential, true, true}
	var answer greetingAnswer
	l, spare := s.server.spares.take(to.Cell)
	if spare {
		answer, err = l.greet(g)
	}
	if !spare || err != nil { // the owner may have closed it, and a greeting can be repeated
		conn, unreachable := service.CellLink().Dial(s.grace, to.Cell, cells.Bolt)
		if unreachable != nil {
			return moved, unreachable
		}
		l = link{to.Cell, conn, bufio.NewReaderSize(conn, readerBytes)}
		answer, err = l.greet(g)
	}
	switch {
	case err != nil:
		return moved, service.Router().Lost(to, false, err)
	case answer.Code != "":
		return moved, &failure{answer.Code, answer.Message}
	case answer.Moved.Cell != 0:
		return answer.Moved, nil
	}
	s.results.drop()
	s.countTraffic() // the owner counts from now on
	u := &upstream{link: l, at: to, reusable: answer.Reusable, out: &outbox{conn: l.conn}, answers: make(chan []byte, upstreamAhead), closed: make(chan struct{})}
	client := s.conn
	u.memory = service.Retain(to.Tenant, func() { go client.Close() })
	u.passed = make(chan struct{}, 1)
	if answer.Heartbeats {
		u.heartbeats.tick = func() { u.out.live(0) }
	}
	s.upstream = u
	s.principal = tenancy.Principal{}
	go u.read()
	return moved, nil
}

// link is a connection to another cell.
type link struct {
	cell   tenancy.CellID
	conn   net.Conn
	reader *bufio.Reader
}

// greet opens a session. It closes the connection unless that is ready.
func (l link) greet(g *greeting) (answer greetingAnswer, err error) {
	encoded, err := msgpack.Marshal(g)
	if err = errors.Join(err, l.conn.SetDeadline(time.Now().Add(receiveTimeout+socket.LoginTimeout))); err == nil {
		_, err = l.conn.Write(encoded)
	}
	if err == nil {
		err = msgpack.NewDecoder(l.reader).Decode(&answer)
	}
	if err = errors.Join(err, l.conn.SetDeadline(time.Time{})); err != nil || !answer.ready() {
		_ = l.conn.Close()
	}
	return answer, err
}

// releaseTimeout bounds the wait for the end of a session at the owner.
const releaseTimeout = time.Second

// release ends the session at the owner, and reports whether the connection is free for another.
func (u *upstream) release(ctx context.Context) bool {
	if !u.reusable || u.inTx || u.ahead || u.out.add(packstream.AppendStruct(nil, tagLogoff, 0)) != nil || u.out.flush() != nil {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, releaseTimeout)
	defer cancel()
	last, err := u.receive(ctx, func([]byte) error { return errUpstreamLost })
	return err == nil && last[1] == tagReleased
}

// read passes on the owner's messages until the connection ends or is released.
func (u *upstream) read() {
	defer close(u.answers)
	defer u.memory.Set(0)
	for body, counted := []byte(nil), false; ; {
		var head [2]byte
		if _, u.err = io.ReadFull(u.reader, head[:]); u.err != nil {
			return
		}
		at := len(body)
		size := int(binary.BigEndian.Uint16(head[:]))
		if large := at+size > largeAnswerBytes; size > 0 && (large || counted) {
			reserved := 0
			counted = large
			if large {
				reserved = 2 * (at + size) // while it grows, its old copy is there too
			}
			if u.err = u.memory.Reserve(int64(reserved)); u.err != nil {
				return
			}
		}
		if size > 0 {
			body = slices.Grow(body, size)[:at+size]
			if _, u.err = io.ReadFull(u.reader, body[at:]); u.err != nil {
				return
			}
			continue
		}
		select {
		case u.answers <- body: // an empty one is a sign of life
			if len(body) >= 2 && body[1] == tagReleased {
				return
			}
		case <-u.closed:
			return
		}
		waits := len(body) > largeAnswerBytes && body[1] == tagRecord
		body = nil
		if waits {
			select {
			case <-u.passed:
			case <-u.closed:
				return
			}
		}
	}
}

// dropUpstream ends the session at the owner, with its query and its transaction.
func (s *session) dropUpstream() {
	if u := s.upstream; u != nil {
		s.upstream = nil
		s.countTraffic() // for nobody
		close(u.closed)
		_ = u.conn.SetDeadline(time.Now()) // so that TLS does not wait to say goodbye
		_ = u.conn.Close()
		u.heartbeats.set(false)
		for range u.answers {
		}
	}
}

// relay has the owner answer a message. again says that it has not run, and that the tenant's cell has to be found anew.
func (s *session) relay(m message) (again bool, err error) {
	u, tag := s.upstream, m.tag()
	if !u.ahead {
		if u.ended() || tag == tagCommit && u.confirmTx(s.patience) != nil {
			s.dropUpstream()
			if u.inTx || tag == tagPull || tag == tagDiscard {
				return false, s.lost(u, 0)
			}
			return true, nil
		}
		s.sendUpstream(m)
	} else {
		u.ahead = false
	}
	m.load.Yield()
	var last []byte
	err = s.during(func(ctx context.Context) (err error) {
		if tag == tagRun && !u.inTx { // a single statement is a transaction until it is answered
			u.heartbeats.set(true)
			defer u.heartbeats.set(false)
		}
		if tag == tagCommit {
			ctx = s.patience
		}
		if last, err = u.receive(ctx, s.out.add); err == running.ErrStopping || err != nil && tag == tagCommit && s.patience.Err() != nil {
			last, err = s.stopper.finishLate(tag)
		}
		return err
	})
	if err != nil {
		s.dropUpstream()
		if err == errUpstreamLost {
			err = s.lost(u, tag)
		}
		return false, err
	}
	return s.finishRelay(tag, last)
}

// ended reports whether the owner has closed an idle connection, or is gone. A statement that waits for its client to ask for
// rows sends signs of life meanwhile.
func (u *upstream) ended() bool {
	for {
		select {
		case body, open := <-u.answers:
			if !open || len(body) > 0 {
				return true
			}
		default:
			return false
		}
	}
}

// sendUpstream sends a message, and a PULL that has come with a RUN. receive notices if that fails.
func (s *session) sendUpstream(m message) {
	u := s.upstream
	u.sent = time.Now()
	_ = u.out.add(m.body)
	if m.tag() == tagRun {
		if u.inTx {
			u.first.note(m.body)
		}
		if next, waiting := s.in.ready(); waiting {
			u.ahead = next.tag() == tagPull && next.err == nil && next.refused == nil
			if u.ahead {
				_ = u.out.add(next.body)
			}
			s.in.giveBack(next)
		}
	}
	if u.out.flush() != nil {
		_ = u.conn.Close()
	}
	u.out.shrink()
}

// finishRelay follows the state of the owner's session by the last answer to a request, and passes that on.
func (s *session) finishRelay(tag byte, last []byte) (again bool, err error) {
	u := s.upstream
	switch last[1] {
	case tagMoved:
		s.dropUpstream()
		var to tenancy.Location
		if err := msgpack.Unmarshal(last[2:], &to); err != nil {
			return false, err
		}
		s.server.config.Service.Router().Redirected(to)
		return true, nil
	case tagSuccess:
		u.setInTx(tag == tagBegin || u.inTx && tag != tagCommit && tag != tagRollback)
		u.countResults(tag, last)
		s.usage.active = s.usage.active || tag != tagTelemetry
	default:
		s.failed, u.results = true, 0
		u.setInTx(false)
	}
	return false, s.out.add(last)
}

// hasMore is the answer to a request for rows that leaves others.
var hasMore = func() []byte {
	f := &fields{}
	f.bool("has_more", true)
	return f.appendTo(packstream.AppendStruct(nil, tagSuccess, 1))
}()

// countResults follows the owner's open results by a request that has succeeded.
func (u *upstream) countResults(tag byte, answer []byte) {
	switch tag {
	case tagRun:
		u.results++
	case tagPull, tagDiscard:
		if !bytes.Equal(answer, hasMore) {
			u.results--
		}
	case tagCommit, tagRollback:
		u.results = 0
	}
}

var errUpstreamLost = errors.New("the connection to the tenant's cell was lost")

// receive passes on the records of an answer, and returns the message that ends it.
func (u *upstream) receive(ctx context.Context, record func([]byte) error) ([]byte, error) {
	silence := time.NewTimer(receiveTimeout)
	defer silence.Stop()
	for {
		select {
		case body, open := <-u.answers:
			if !open {
				return nil, errUpstreamLost
			} else if len(body) >= 2 && body[1] != tagRecord {
				return body, nil
			} else if len(body) >= 2 {
				if err := record(body); err != nil {
					return nil, err
				}
				if len(body) > largeAnswerBytes {
					u.passed <- struct{}{}
				}
			}
			silence.Reset(receiveTimeout)
		case <-silence.C:
			return nil, errUpstreamLost
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		}
	}
}

// lost returns the failure for a request that the owner has not answered; tag is 0 if it was not sent.
func (s *session) lost(u *upstream, tag byte) error {
	mayHaveWritten := tag == tagCommit || !u.inTx && tag != tagBegin && tag != tagRoute || u.first.mayCommit()
	return s.server.config.Service.Router().Lost(u.at, mayHaveWritten, errors.Join(errUpstreamLost, u.err))
}

// resetUpstream passes a RESET on. A session in an unclear state is replaced by a new one.
func (s *session) resetUpstream(m message) {
	u := s.upstream
	if u == nil {
		return
	}
	pending := 1
	if u.ahead && s.failed { // its PULL is ignored there too
		pending++
	} else if u.ahead {
		s.dropUpstream()
		return
	}
	u.ahead, u.results = false, 0
	u.setInTx(false)
	for s.sendUpstream(m); pending > 0; pending-- {
		if last, err := u.receive(s.context, func([]byte) error { return errUpstreamLost }); err != nil || pending == 1 && last[1] != tagSuccess {
			s.dropUpstream()
			return
		}
	}
}
