package socket

import (
	"errors"
	"io"
	"log/slog"
	"net"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/tenancy"
)

// fromHost is a connection with the address of a client.
type fromHost struct {
	net.Conn
	host string
}

func (c fromHost) RemoteAddr() net.Addr { return &net.TCPAddr{IP: net.ParseIP(c.host), Port: 1} }

// rig is a server without a listener, whose handlers wait until their connections are closed.
type rig struct {
	*Server
	accepted chan *Conn
}

func newRig(t *testing.T, limits Limits) *rig {
	r := &rig{accepted: make(chan *Conn)}
	r.Server = NewWithLimits(nil, slog.New(slog.DiscardHandler), limits, func(c *Conn) {
		r.accepted <- c
		_, _ = io.Copy(io.Discard, c)
	})
	t.Cleanup(func() {
		r.closeAll()
		r.handlers.Wait()
	})
	return r
}

func (r *rig) connect(host string) *Conn {
	end, _ := net.Pipe()
	r.accept(fromHost{end, host})
	return <-r.accepted
}

func closed(c *Conn) bool {
	synctest.Wait()
	return errors.Is(c.SetWriteDeadline(time.Time{}), io.ErrClosedPipe)
}

func TestServer_OneHostCannotKeepOthersFromLoggingIn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t, Limits{})
		early, first := r.connect("192.0.2.1"), r.connect("192.0.2.2")
		for range maxStrangers + 10 {
			r.connect("192.0.2.2")
		}
		late := r.connect("192.0.2.3")
		if closed(early) || closed(late) || !closed(first) || r.Connections() != maxStrangers {
			t.Errorf("closed: %v, %v and %v; %d are open", closed(early), closed(late), closed(first), r.Connections())
		}
		time.Sleep(LoginTimeout)
		if !closed(late) || r.Connections() != 0 || len(r.strangers.byHost) != 0 {
			t.Errorf("%d connections without a login have stayed", r.Connections())
		}
	})
}

func TestConn_CountsForTheTenantOfItsLastLogin(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t, Limits{Connections: 4, KeptBytes: 4 << 20})
		a, b := tenancy.IDFromNumber(1), tenancy.IDFromNumber(2)
		one, two := r.connect("192.0.2.1"), r.connect("192.0.2.1")
		for i, step := range []struct {
			err     error
			refused bool
		}{
			{one.LoggedInAs(a), false}, {one.LoggedInAs(a), false}, {two.LoggedInAs(a), true},
			{one.Reserve(2 << 20), false}, {one.Reserve(1), true},
			{one.LoggedInAs(b), false}, {one.Reserve(1), true}, {two.LoggedInAs(a), false}, {two.Reserve(1 << 20), false},
		} {
			if (step.err != nil) != step.refused {
				t.Errorf("step %d: got %v", i, step.err)
			}
		}
		r.closeAll()
		if synctest.Wait(); r.KeptBytes() != 0 || r.connections.Used() != 0 {
			t.Errorf("%d bytes and %d connections are still counted", r.KeptBytes(), r.connections.Used())
		}
	})
}

func TestConn_ClosesAtItsLastDeadline(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newRig(t, Limits{}).connect("192.0.2.1")
		c.LoggedIn()
		for _, step := range []struct{ timeout, wait time.Duration }{{time.Minute, time.Second}, {c.IdleTimeout(), time.Hour}, {0, 24 * time.Hour}, {time.Hour, 0}} {
			if c.CloseAt(time.Time{}); step.timeout > 0 {
				c.CloseAt(time.Now().Add(step.timeout))
			}
			if time.Sleep(step.wait); closed(c) {
				t.Fatalf("closed after %v of %v", step.wait, step.timeout)
			}
		}
		c.CloseAt(time.Now().Add(time.Minute))
		if time.Sleep(time.Minute); !closed(c) {
			t.Error("the connection is open after its deadline")
		}
	})
}

// scriptedListener returns a connection for each nil among its results.
type scriptedListener struct {
	net.Listener
	results []error
}

func (l *scriptedListener) Addr() net.Addr { return &net.TCPAddr{} }

func (l *scriptedListener) Accept() (net.Conn, error) {
	err := l.results[0]
	if l.results = l.results[1:]; err != nil {
		return nil, err
	}
	conn, _ := net.Pipe()
	return conn, nil
}

func TestServer_OutlastsALackOfFileDescriptors(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		broken, served, began := errors.New("broken"), false, time.Now()
		listener := &scriptedListener{results: []error{&net.OpError{Op: "accept", Err: syscall.EMFILE}, nil, broken}}
		s := New(listener, slog.New(slog.DiscardHandler), func(*Conn) { served = true })
		err := s.Serve()
		if s.handlers.Wait(); !served || time.Since(began) == 0 || !errors.Is(err, broken) {
			t.Errorf("served: %v, after a pause of %v; Serve returned %v", served, time.Since(began), err)
		}
	})
}
