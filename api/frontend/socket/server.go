package socket

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"sync"
	"time"
)

// Server gives each connection of a listener to a handler, in a goroutine of its own.
type Server struct {
	listener net.Listener
	handle   func(*Conn)
	logger   *slog.Logger
	context  context.Context // ends when connections are closed
	cancel   context.CancelFunc
	handlers sync.WaitGroup

	limits              Limits
	connections, memory *FairShare

	mu        sync.Mutex // guards all below
	stopping  bool
	open      map[*Conn]func() // with what asks it to end
	strangers strangers
}

// New returns a server with the default limits. A connection is closed when its handler returns.
func New(listener net.Listener, logger *slog.Logger, handle func(*Conn)) *Server {
	return NewWithLimits(listener, logger, Limits{}, handle)
}

// NewWithLimits is New with other limits.
func NewWithLimits(listener net.Listener, logger *slog.Logger, limits Limits, handle func(*Conn)) *Server {
	ctx, cancel := context.WithCancel(context.Background())
	limits = limits.withDefaults()
	connections := int64(limits.Connections)
	return &Server{
		listener: listener, handle: handle, logger: logger, context: ctx, cancel: cancel, limits: limits,
		connections: NewFairShare(connections, connections/4, 1), memory: NewFairShare(limits.KeptBytes, limits.KeptBytes/2, guaranteedBytes),
		open: map[*Conn]func(){}, strangers: strangers{byHost: map[string]int{}},
	}
}

// Serve accepts connections until Shutdown, after which it returns nil.
func (s *Server) Serve() error {
	for {
		conn, err := s.listener.Accept()
		var temporary net.Error
		switch {
		case err == nil:
			s.accept(conn)
		case errors.Is(err, net.ErrClosed):
			return nil
		case errors.As(err, &temporary): // too many open files, for example
			s.logger.Warn("a connection was not accepted", "listen", s.listener.Addr(), "error", err)
			time.Sleep(100 * time.Millisecond)
		default:
			return fmt.Errorf("serve %s: %w", s.listener.Addr(), err)
		}
	}
}

// accept serves a connection, unless there are too many.
func (s *Server) accept(conn net.Conn) {
	s.mu.Lock()
	defer s.mu.Unlock()
	hangUp := func() { _ = conn.Close() }
	most := s.limits.connections()
	s.connections.Resize(int64(most), int64(most)/4)
	if s.stopping || len(s.open) >= most {
		hangUp()
		return
	}
	c := &Conn{Conn: conn, server: s, late: time.AfterFunc(LoginTimeout, hangUp)}
	c.host, _, _ = net.SplitHostPort(conn.RemoteAddr().String())
	if evicted := s.strangers.add(c, min(maxStrangers, max(1, most/2))); evicted != nil {
		_ = evicted.Close()
	}
	s.open[c] = hangUp
	s.handlers.Go(func() {
		defer s.release(c)
		s.handle(c)
	})
}

func (s *Server) release(c *Conn) {
	_ = c.Close()
	c.late.Stop()
	c.idle.stop()
	c.owner.mu.Lock()
	c.owner.leave(s)
	c.owner.mu.Unlock()
	s.mu.Lock()
	defer s.mu.Unlock()
	s.strangers.remove(c)
	delete(s.open, c)
}

// Connections returns how many are open.
func (s *Server) Connections() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.open)
}

// Shutdown stops accepting connections, asks each to end and waits for them. When ctx ends, it closes them.
func (s *Server) Shutdown(ctx context.Context) error {
	err := s.listener.Close()
	if errors.Is(err, net.ErrClosed) { // it was stopped before
		err = nil
	}
	defer context.AfterFunc(ctx, s.closeAll)()
	s.mu.Lock()
	s.stopping = true
	for _, stop := range s.open {
		stop()
	}
	s.mu.Unlock()
	s.handlers.Wait()
	s.cancel()
	return err
}

// closeAll ends all connections, whatever they do.
func (s *Server) closeAll() {
	s.cancel()
	s.mu.Lock()
	defer s.mu.Unlock()
	for c := range s.open {
		_ = c.Close()
	}
}
