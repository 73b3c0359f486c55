package rest

import (
	"net"
	"net/http"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/tenancy"
)

// limit is the number of connections of the tests' server. Two of them may be strangers'.
const limit = 8

type connectionSocket struct {
	net.Conn
	host   string
	closed bool
}

func (s *connectionSocket) RemoteAddr() net.Addr {
	return &net.TCPAddr{IP: net.ParseIP(s.host), Port: 1}
}

func (s *connectionSocket) Close() error {
	s.closed = true
	return nil
}

// server numbers its connections in the order in which they came.
type server struct {
	connectionTable
	t     *testing.T
	conns []*trackedConn
}

func (s *server) connect(host string) *trackedConn {
	time.Sleep(time.Second)
	c := trackedConnOf(s.Add(s.t.Context(), &connectionSocket{host: host}, limit))
	s.conns = append(s.conns, c)
	return c
}

func (s *server) logIn(tenant uint64, connections int) {
	for range connections {
		s.connect("192.0.2.1").UsedBy(tenancy.IDFromNumber(tenant), time.Now())
	}
}

func (s *server) wantClosed(want ...int) {
	s.t.Helper()
	var got []int
	for i, c := range s.conns {
		if c.socket.(*connectionSocket).closed {
			got = append(got, i)
		}
	}
	if !slices.Equal(got, want) {
		s.t.Errorf("the connections %v are closed, want %v", got, want)
	}
}

func TestTable_ATenantThatLeaksConnectionsLosesItsOwn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &server{t: t}
		s.logIn(1, 2)
		s.logIn(2, limit-2)
		s.wantClosed()
		s.conns[2].UsedBy(tenancy.IDFromNumber(2), time.Now())
		s.logIn(2, 1)
		s.logIn(1, 1)
		s.wantClosed(3, 4)
	})
}

func TestTable_StrangersDisplaceOnlyStrangers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &server{t: t}
		s.logIn(1, 4)
		s.connect("192.0.2.2")
		for range 3 {
			s.connect("192.0.2.3")
		}
		s.wantClosed(5, 6)
	})
}

func TestTable_ARequestEitherKeepsItsConnectionOrDoesNotRun(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &server{t: t}
		s.logIn(1, limit)
		if !s.conns[0].Keep() {
			t.Fatal("an open connection is not kept")
		}
		s.logIn(1, 1)
		s.wantClosed(1)
		if s.conns[1].UsedBy(tenancy.IDFromNumber(2), time.Now()); s.conns[1].Keep() {
			t.Error("a request may run on a closed connection")
		}
		s.Observe(s.conns[0].socket, http.StateIdle)
		s.logIn(1, 1)
		s.wantClosed(0, 1)

		for _, c := range s.conns {
			s.Observe(c.socket, http.StateClosed)
		}
		if len(s.all) != 0 || len(s.owners) != 0 || s.strangers != 0 {
			t.Errorf("%d connections, %d owners and %d strangers are left", len(s.all), len(s.owners), s.strangers)
		}
	})
}
