package bolt

import (
	"context"
	"errors"
	"fmt"
	"net"
	"runtime/debug"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/hivellm/nexus/api/cells"
	"github.com/hivellm/nexus/api/codec/packstream"
	"github.com/hivellm/nexus/api/frontend/lifecycle"
	"github.com/hivellm/nexus/api/frontend/socket"
	"github.com/hivellm/nexus/api/txn/running"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/tenancy"
)

// session is one client's connection after the handshake.
type session struct {
	// The fields of the last RUN and the last PULL.
	lastRun, lastPull packstream.Fields
	lastOptions       repeatedOptions

	server  *Server
	client  *socket.Conn
	conn    net.Conn // client, within TLS and WebSocket
	id      string
	version version
	in      *inbox
	out     *outbox
	scratch []byte // for one answer
	entries fields // of one answer

	stage      stage
	failed     bool // requests are ignored until a RESET
	context    context.Context
	wait       context.CancelFunc // ends context, which lives as long as the connection
	grace      context.Context    // of statements: it also ends with the grace period of a stop
	endGrace   func()
	patience   context.Context // of commits: it ends only late in a stop
	stopper    stopper
	utc        bool
	filter     notificationFilter // of HELLO
	credential string
	parsed     tenancy.Credential
	principal  tenancy.Principal // zero while there is an upstream
	tenant     tenancy.ID

	// sent is where another cell has found the tenant, if the session is for one of its clients. epoch is that of the last request.
	sent     tenancy.Location
	epoch    uint64
	pass     cells.Pass // of the request that runs
	upstream *upstream
	// reusable is that of the other cell's greeting, and released says that the connection outlives the session.
	reusable, released bool
	watchdog           ticker // checks the other cell's heartbeats during a transaction

	current lifecycle.Request // the RUN, BEGIN, COMMIT or ROUTE that is being handled; they never overlap
	// uncountedBytes is the memory of its message, unless a load counts that.
	uncountedBytes int64
	work           work
	look           *time.Timer // watches a long query
	looking        atomic.Bool // look is running
	tx             *explicitTx
	results        openResults
	usage          usage
}

// errGoodbye ends a session without a failure.
var errGoodbye = errors.New("the client sent GOODBYE")

// serve answers messages until the connection ends.
func (s *session) serve() (err error) {
	defer func() {
		if thrown := recover(); thrown != nil {
			s.server.config.Logger.Error("panic in a Bolt session", "panic", thrown, "stack", string(debug.Stack()))
			err = fmt.Errorf("panic: %v", thrown)
		}
	}()
	defer s.close()
	for {
		m, waiting := s.in.ready()
		if !waiting {
			if err := s.out.flush(); err != nil {
				return err
			}
			s.out.shrink()
			m = s.stopper.awaitRequest()
		}
		if m.err != nil {
			return m.err
		}
		s.client.CloseAt(time.Time{})
		err := s.answer(m)
		m.load.Release()
		s.settle()
		if err != nil {
			return errors.Join(err, s.out.flush())
		}
	}
}

// answer handles one message. An error ends the connection.
func (s *session) answer(m message) error {
	var err error
	switch tag := m.tag(); {
	case tag == tagGoodbye:
		return errGoodbye
	case tag == tagReset:
		if m.interrupts {
			s.work.resetDone()
		}
		s.resetUpstream(m)
		err = s.reset()
	case s.failed || s.work.interrupted():
		return s.ignore()
	case tag == tagPing && s.watchdog.tick != nil:
		return s.succeed(&fields{})
	case tag == tagLogoff && s.reusable:
		s.released = s.in.unused() // or else the next greeting would be read as a message
		return errGoodbye
	default:
		err = s.dispatch(m)
	}
	if moved, ok := errors.AsType[movedError](err); ok {
		return s.sendMoved(moved)
	}
	switch _, broken := errors.AsType[*brokenError](err); {
	case err == nil:
		return nil
	case broken, errors.Is(err, packstream.ErrMalformed):
		_ = s.fail(err) // the connection ends either way
		return err
	}
	return s.fail(err)
}

// brokenError ends the connection after the failure was sent.
type brokenError struct{ failure *failure }

// Error implements error.
func (e *brokenError) Error() string { return e.failure.Error() }

// Unwrap returns the failure.
func (e *brokenError) Unwrap() error { return e.failure }

func broken(code, format string, args ...any) error {
	return &brokenError{&failure{code, fmt.Sprintf(format, args...)}}
}

// handle parses a message and calls its handler.
func (s *session) handle(m message) error {
	if m.refused != nil {
		return m.refused
	}
	s.uncountedBytes = 0
	if m.load == nil && len(m.body) > readerBytes {
		s.uncountedBytes = messageCopies * int64(len(m.body))
	}
	reader := packstream.NewReader(m.body, counted(m.load))
	reader.NoVectors = s.version.major < 6
	tag, count, err := reader.Struct()
	if err != nil {
		return err
	}
	r, known := requests[tag]
	if !known || !s.version.atLeast(r.since.major, r.since.minor) {
		return broken(codeInvalid, "Bolt %d.%d has no message %#x", s.version.major, s.version.minor, tag)
	}
	if count != r.fields {
		return broken(codeInvalid, "%s has %d fields, not %d", r.name, r.fields, count)
	}
	if r.stages&s.stage == 0 {
		return broken(codeInvalid, "%s cannot be sent now", r.name)
	}
	defer m.load.Yield()
	if err := s.holdToDecode(m); err != nil {
		return err
	}
	fields, err := s.fieldsOf(tag).Read(reader, count)
	if err != nil {
		return err
	}
	m.load.Yield() // the query is scheduled separately
	return r.handle(s, fields)
}

// holdToDecode waits for the time slice in which a large message is decoded. The session's key must be valid before and meanwhile.
func (s *session) holdToDecode(m message) error {
	if m.load != nil && s.stage&(ready|inTx) != 0 {
		renew := recordingDenials(func(s *session, _ []value.Value) error { return s.renew() })
		if err := renew(s, nil); err != nil {
			return err
		}
		m.load.Identify(s.principal)
	}
	return m.load.HoldToDecode(m.body)
}

// fieldsOf returns what reads the fields of a request. Drivers repeat most of RUN and all of PULL.
func (s *session) fieldsOf(tag byte) *packstream.Fields {
	switch tag {
	case tagRun:
		return &s.lastRun
	case tagPull:
		return &s.lastPull
	}
	return new(packstream.Fields)
}

// decodedBytes is the memory of a decoded value, without its text.
const decodedBytes = 56

// counted returns what a reader calls now and then: it counts the memory of the decoded values.
func counted(load *running.Load) func() error {
	if load == nil { // a small message
		return nil
	}
	return func() error {
		if err := load.Grow(value.LookEvery * decodedBytes); err != nil {
			return err
		}
		return load.Pace()
	}
}

// message begins an answer in the scratch buffer.
func (s *session) message(tag byte, fields int) []byte {
	return packstream.AppendStruct(s.scratch[:0], tag, fields)
}

// send sends an answer that began with message.
func (s *session) send(message []byte) error {
	s.scratch = message
	if tenant, client := s.principal.Tenant(), s.conn; len(message) >= running.SlowWriteBytes && !tenant.IsZero() {
		var err error
		s.server.config.Service.Retain(tenant, func() { go client.Close() }).CountWhileSlow(len(message), func() { err = s.out.add(message) })
		return err
	}
	return s.out.add(message)
}

// fields begins the entries of an answer, in the place of those of the last one.
func (s *session) fields() *fields {
	s.entries = fields{bytes: s.entries.bytes[:0]}
	return &s.entries
}

func (s *session) succeed(f *fields) error { return s.send(f.appendTo(s.message(tagSuccess, 1))) }

func (s *session) ignore() error { return s.send(s.message(tagIgnored, 0)) }

// fail sends a failure; what follows is ignored until a RESET. A transaction does not survive it.
func (s *session) fail(err error) error {
	s.failed = true
	s.dropUpstream() // it knows nothing of this failure
	told := failureOf(s.explainExpiry(err))
	if s.tx != nil && s.tx.held.Committed() {
		told = told.afterCommit()
	}
	s.results.drop()
	s.endTx()
	return s.send(told.append(s.message(tagFailure, 1), s.version))
}

// reset is RESET: it forgets everything but the login.
func (s *session) reset() error {
	if s.stage == opened || s.stage == greeted {
		return broken(codeInvalid, "RESET cannot be sent before the login")
	}
	s.results.drop()
	s.endTx()
	s.failed, s.stage = false, ready
	return s.succeed(&fields{})
}

// close releases what the session holds.
func (s *session) close() {
	s.results.drop()
	s.endTx()
	s.watchdog.set(false)
	s.dropUpstream()
	s.leaveCell() // after a panic
	s.countTraffic()
	s.in.discard()
	s.endGrace()
	s.wait()
	s.look.Stop()
	if !s.released {
		_ = s.conn.Close()
	}
}

func (s *session) telemetry([]value.Value) error { return s.succeed(&fields{}) }

// newSession returns a session that has not begun.
func newSession(server *Server, client *socket.Conn, conn net.Conn, in *inbox, v version) *session {
	ctx, cancel := context.WithCancel(client.Context())
	s := &session{
		server: server, client: client, conn: conn, version: v, in: in, out: &outbox{conn: conn, last: time.Now()},
		stage: opened, context: ctx, wait: cancel, id: "bolt-" + strconv.FormatUint(server.last.Add(1), 10),
	}
	stages := server.config.Service.Pipeline().Stopping()
	s.grace, s.endGrace = stages.WithGrace(ctx)
	s.patience = stages.Patience()
	s.stopper.session = s
	in.interrupt = s.work.interrupt
	s.look = time.AfterFunc(time.Hour, s.lookAround)
	s.look.Stop()
	return s
}

// newLoad accounts for a message of the session's tenant.
func (s *session) newLoad() *running.Load {
	return s.server.config.Service.LoadOf(s.context, s.tenant)
}
