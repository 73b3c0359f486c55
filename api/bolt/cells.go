package bolt

import (
	"bufio"
	"context"
	"errors"

	"github.com/vmihailenco/msgpack/v5"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/cells"
	"github.com/hivellm/nexus/api/codec/packstream"
	"github.com/hivellm/nexus/api/frontend/socket"
	"github.com/hivellm/nexus/tenancy"
)

// A session whose tenant is in another cell has a second session there, to which it relays its messages (upstream.go). Between
// two statements it follows the tenant, so the client's connection outlives a move.
//
// A connection between cells carries one session after another. When its client logs off, the owner ends the session, answers
// with tagReleased, and waits for the next greeting, which may be for another client (spare.go).

// greeting takes the place of the handshake, HELLO and LOGON between cells. It is answered with a greetingAnswer.
type greeting struct {
	Sent         tenancy.Location
	Major, Minor byte
	UTC          bool
	Severity     level
	Disabled     categories
	Credential   string
	// Reusable asks to keep the connection after LOGOFF.
	Reusable bool
	// Heartbeats offers them during transactions (heartbeat.go).
	Heartbeats bool
}

// greetingAnswer says that the session is ready, unless it has a location or a code.
type greetingAnswer struct {
	Moved         tenancy.Location
	Code, Message string
	// Reusable reports that the connection stays open after LOGOFF.
	Reusable bool
	// Heartbeats reports that the owner accepts the heartbeats that the greeting offers, and answers tagPing.
	Heartbeats bool
}

func (a greetingAnswer) ready() bool { return a.Moved.Cell == 0 && a.Code == "" }

// tagMoved is that of the answer to a request whose tenant has left. The rest of it is the new location in msgpack.
const tagMoved = 0x7D

// tagReleased is that of the answer to LOGOFF on a reusable connection.
const tagReleased = 0x7C

// errTxMoved is retried by drivers.
var errTxMoved = apierror.New(apierror.Conflict, "The tenant has moved to another cell, which ended the transaction without an effect; run it again")

// movedError ends the session of another cell, which sends the request on.
type movedError struct{ to tenancy.Location }

// Error implements error.
func (movedError) Error() string { return "the tenant has moved to another cell" }

// welcomeCell serves sessions for the clients of another cell, one at a time.
func (s *Server) welcomeCell(client *socket.Conn) {
	watched := &watchedReader{Reader: client}
	reader := bufio.NewReaderSize(watched, readerBytes)
	for s.serveGreeting(client, reader, watched) && client.OnStop(func() { _ = client.Close() }) {
		client.LoggedOut()
		if out := (&outbox{conn: client}); out.add(packstream.AppendStruct(nil, tagReleased, 0)) != nil || out.flush() != nil {
			return
		}
	}
}

// serveGreeting serves one session, and reports whether another may follow.
func (s *Server) serveGreeting(client *socket.Conn, reader *bufio.Reader, watched *watchedReader) bool {
	var g greeting
	if err := msgpack.NewDecoder(reader).Decode(&g); err != nil {
		return false
	}
	session := newSession(s, client, client, newInbox(client, client, reader, socket.MaxLoginMessage), version{g.Major, g.Minor})
	session.sent = g.Sent
	session.utc = g.UTC
	session.filter = notificationFilter{g.Severity, g.Disabled}
	session.reusable = g.Reusable
	if g.Heartbeats {
		session.watchdog.tick = closeWhenSilent(session.in, watched)
	}
	answer := greetingAnswer{Reusable: g.Reusable, Heartbeats: g.Heartbeats}
	err := session.loginWith(g.Credential)
	if moved, ok := errors.AsType[movedError](err); ok {
		answer.Moved = moved.to
	} else if err != nil {
		answer.Code, answer.Message = failureOf(err).code, failureOf(err).message
	} else if !spoken.has(session.version) {
		answer.Code = codeUnavailable
		answer.Message = "The tenant's cell does not speak this version of Bolt"
	}
	encoded, err := msgpack.Marshal(&answer)
	if err == nil {
		_, err = client.Write(encoded)
	}
	if err != nil || !answer.ready() {
		session.close()
		return false
	}
	session.settle()
	s.serve(session)
	client.Keep(-session.usage.keptBytes)
	return session.released
}

// enter finds the session's cell. If that is another one, the session has an upstream afterwards, or there is an error.
func (s *session) enter(request cells.Request, credential string) (cells.Pass, error) {
	request.Sent = s.sent
	pass, err := s.server.config.Service.Router().Route(s.grace, request, func(to tenancy.Location) (tenancy.Location, error) {
		if s.tx != nil {
			return tenancy.Location{}, errTxMoved
		}
		return s.connect(to, credential)
	})
	switch {
	case err != nil:
	case s.tx != nil && (pass.Elsewhere || pass.Epoch != s.tx.epoch):
		pass.Leave()
		err = errTxMoved
	case pass.Elsewhere && s.sent.Cell != 0:
		err = movedError{pass.Location}
	}
	return pass, err
}

// dispatch handles a message in the cell of the session's tenant.
func (s *session) dispatch(m message) error {
	tag := m.tag()
	if err := s.stopper.refusal(tag); err != nil {
		return err
	}
	if s.tenant.IsZero() || m.refused != nil || tag == tagLogoff || !s.server.config.Service.Router().Active() {
		err := s.handle(m)
		s.leaveCell()
		if err != errForwardAgain { // the cluster may have become a cell during a wait
			return err
		}
	}
	for {
		if s.upstream != nil {
			if again, err := s.relay(m); !again {
				return err
			}
		}
		if tag != tagRun && tag != tagBegin && tag != tagCommit && tag != tagRoute {
			return s.handle(m)
		}
		err := s.enterCell()
		if err == nil {
			err = s.handle(m)
			s.leaveCell()
		}
		if err != errForwardAgain {
			return err
		}
	}
}

// enterCell counts the session's request as running in this cell, until leaveCell. It returns errForwardAgain if the session has
// got an upstream instead.
func (s *session) enterCell() error {
	pass, err := s.enter(cells.Request{Name: cells.Name{Tenant: s.tenant}, Urgent: s.tx != nil}, s.credential)
	if err != nil {
		return err
	}
	if pass.Elsewhere {
		return errForwardAgain
	}
	s.pass, s.epoch = pass, pass.Epoch
	return nil
}

func (s *session) leaveCell() {
	s.pass.Leave()
	s.pass = cells.Pass{}
}

// leftCell reports whether an error sends a message to another cell, which then answers and records it.
func leftCell(err error) bool {
	_, moved := errors.AsType[movedError](err)
	return moved || err == errForwardAgain
}

// sendMoved tells the other cell where to send the request.
func (s *session) sendMoved(moved movedError) error {
	location, err := msgpack.Marshal(&moved.to)
	if err == nil {
		err = s.send(append(packstream.AppendStruct(nil, tagMoved, 0), location...))
	}
	return errors.Join(errGoodbye, err)
}

// Serve accepts connections, of clients and of other cells, until Shutdown, after which it returns nil.
func (s Server) Serve() error {
	served := make(chan error, 1)
	go func() { served <- s.fromCells.Serve() }()
	if err := s.Server.Serve(); err != nil {
		return err
	}
	return <-served
}

// Shutdown stops accepting connections, asks each to end and waits for them. When ctx ends, it closes them.
func (s Server) Shutdown(ctx context.Context) error {
	defer s.spares.close()
	s.beginStopping()
	stopped := make(chan error, 1)
	go func() { stopped <- s.fromCells.Shutdown(ctx) }()
	return errors.Join(s.Server.Shutdown(ctx), <-stopped)
}
