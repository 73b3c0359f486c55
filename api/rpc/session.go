package rpc

import (
	"bufio"
	"context"
	"errors"
	"os"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/hivellm/nexus/api/frontend/lifecycle"
	"github.com/hivellm/nexus/api/frontend/socket"
	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/api/txn/running"
	"github.com/hivellm/nexus/tenancy"
)

const (
	// maxCalls is how many requests of a connection run at once. Further ones are not read meanwhile.
	maxCalls = 64
	// The SDK sends calls that a program makes during its handshake ahead of AUTH. Up to maxEarlyBytes of them wait for it,
	// for earlyPatience. Each counts callBytes more than its size.
	maxEarlyBytes = 128 << 10
	callBytes     = 512
	earlyPatience = time.Second
	// lookEvery is how often a connection that is not read is checked for its client's end.
	lookEvery = 250 * time.Millisecond
)

// session is one client's connection.
type session struct {
	server   *Server
	conn     *socket.Conn
	id       string
	context  context.Context // ends when the client is gone
	cancel   context.CancelFunc
	grace    context.Context // of calls: it also ends with the grace period of a stop
	calls    errgroup.Group
	writing  sync.Mutex // held while a response is sent
	stopping atomic.Bool
	activity activity

	// The rest belongs to the goroutine of serve.
	reader     *bufio.Reader
	credential string
	loggedIn   bool       // a key has been valid
	tenant     tenancy.ID // of the last one
	database   string
	early      []*call
	earlyBytes int
}

func newSession(server *Server, conn *socket.Conn) *session {
	s := &session{
		server: server, conn: conn, reader: bufio.NewReader(conn),
		id: "rpc-" + strconv.FormatUint(server.last.Add(1), 10),
	}
	s.context, s.cancel = context.WithCancel(conn.Context())
	grace, release := server.config.Service.Pipeline().Stopping().WithGrace(s.context)
	s.grace = grace
	context.AfterFunc(s.context, release)
	s.calls.SetLimit(maxCalls)
	conn.StayWhile(s.mustStay)
	if conn.Local() && !server.config.OpenKey.IsZero() {
		s.credential = server.config.OpenKey.Reveal()
		_, _ = s.authenticate() // lifts the limits of a stranger; each request checks the key again
	}
	return s
}

// serve answers requests until the connection ends.
func (s *session) serve() (err error) {
	defer s.cancel()
	if !s.conn.OnStop(s.stop) {
		return nil
	}
	for err == nil && s.context.Err() == nil {
		err = s.next()
	}
	s.cancel()
	return errors.Join(err, s.calls.Wait())
}

// next waits for one request and starts it.
func (s *session) next() error {
	var deadline time.Time
	if len(s.early) > 0 {
		deadline = s.early[0].lifecycle.Started.Add(earlyPatience)
	}
	_ = s.conn.SetReadDeadline(deadline) // fails only if reading does
	if _, err := s.reader.Peek(1); errors.Is(err, os.ErrDeadlineExceeded) {
		s.startEarly()
		return nil
	} else if err != nil {
		return err
	}
	c, err := s.read()
	if err != nil {
		return err
	}
	c.verb = verbNamed(c.name)
	c.lifecycle = c.service.Pipeline().Begin(lifecycle.RPC, s.id+"."+strconv.FormatUint(uint64(c.id), 10))
	s.earlyBytes += len(c.body) + callBytes
	if s.credential == "" && c.verb.needsKey() && s.earlyBytes <= maxEarlyBytes {
		s.early = append(s.early, c)
		return nil
	}
	s.start(c)
	s.startEarly()
	return nil
}

func (s *session) startEarly() {
	for _, c := range s.early {
		s.start(c)
	}
	s.early = nil
}

// start checks the key, which may have been revoked since the last request, and runs a call: beside others if it can.
func (s *session) start(c *call) {
	c.database = s.database
	c.credential = s.credential
	if s.stopping.Load() {
		c.refuse(running.ErrStopping)
		return
	}
	c.routed = c.verb.needsKey() && c.err == nil && !s.tenant.IsZero() && c.service.Router().Active()
	if c.verb.needsKey() && !c.routed {
		if err := c.authenticate(); err != nil {
			c.err = err
		}
		c.routed = c.err == nil && c.lifecycle.Principal.IsZero()
	}
	if c.err != nil || !c.verb.needsKey() {
		c.run()
		return
	}
	s.busy()
	defer s.done()
	if s.stopping.Load() { // the stop may have found the connection idle, and closed it
		c.refuse(running.ErrStopping)
		return
	}
	if c.verb.changesSession {
		c.run()
		return
	}
	select {
	case s.server.workers <- struct{}{}:
		s.busy()
		work := func() error {
			defer s.done()
			defer func() { <-s.server.workers }()
			c.run()
			return nil
		}
		if !s.calls.TryGo(work) {
			s.withoutReading(func() { s.calls.Go(work) })
		}
	default:
		s.withoutReading(c.run)
	}
}

// withoutReading runs what keeps the session's goroutine from reading, and ends the session if its client leaves meanwhile.
func (s *session) withoutReading(wait func()) {
	ctx, stop := context.WithCancel(s.context)
	defer stop()
	go func() {
		for leader.Sleep(ctx, lookEvery) {
			if s.conn.ClientGone() {
				s.cancel()
			}
		}
	}()
	wait()
}

// authenticate checks the session's key. The principal is zero if its tenant is in another cell.
func (s *session) authenticate() (tenancy.Principal, error) {
	tenant, principal, err := s.server.checkKey(s.context, s.id, s.credential)
	if err != nil {
		s.conn.Damp(s.server.config.Damping, s.credential, err)
		return principal, err
	}
	if !s.loggedIn || s.tenant != tenant {
		if err := s.conn.LoggedInAs(tenant); err != nil {
			return tenancy.Principal{}, err
		}
		s.busy() // the idle timeout replaces that of the login
		s.done()
	}
	s.loggedIn = true
	s.tenant = tenant
	return principal, nil
}
