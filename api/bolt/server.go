package bolt

import (
	"bufio"
	"context"
	"crypto/tls"
	"errors"
	"io"
	"log/slog"
	"net"
	"sync/atomic"

	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/cells"
	"github.com/hivellm/nexus/api/frontend/socket"
	"github.com/hivellm/nexus/tenancy"
)

// readerBytes is the size of a connection's buffer for reading.
const readerBytes = 8 << 10

// Config configures a Server. All fields but Limits, TLS, OpenKey and Damping are required.
type Config struct {
	Service *api.Service
	// Listener accepts the connections.
	Listener net.Listener
	// TLS is nil to serve without it.
	TLS *tls.Config
	// MaxMessageBytes bounds a message, and so a statement with its parameters.
	MaxMessageBytes int
	// OpenKey is the key of clients on this machine that bring none; zero = every client needs one.
	OpenKey tenancy.Secret
	Damping *socket.Damping
	Logger  *slog.Logger
	Limits  socket.Limits
}

// Server serves Bolt. Serve returns after Shutdown.
type Server struct {
	*socket.Server
	fromCells *socket.Server
	spares    *spares
	config    Config
	last      *atomic.Uint64 // number of the last connection
	*shutdown
}

// shutdown tells the sessions that their server stops.
type shutdown struct {
	stopping      context.Context // ends then
	beginStopping context.CancelFunc
}

// New returns a server for a listener.
func New(c Config) *Server {
	s := &Server{config: c, spares: new(spares), last: new(atomic.Uint64), shutdown: new(shutdown)}
	s.stopping, s.beginStopping = context.WithCancel(context.Background())
	s.Server = socket.NewWithLimits(c.Listener, c.Logger, c.Limits, s.welcome)
	s.fromCells = socket.NewWithLimits(c.Service.CellLink().Listener(cells.Bolt), c.Logger, c.Limits, s.welcomeCell)
	c.Service.Metrics().AddFigures(s.figures)
	return s
}

// welcome agrees on TLS, WebSocket and a version, then serves the session.
func (s *Server) welcome(client *socket.Conn) {
	conn := client.Conn
	if s.config.TLS != nil {
		conn = tls.Server(conn, s.config.TLS)
	}
	reader := bufio.NewReaderSize(conn, readerBytes)
	if head, err := reader.Peek(len(magic)); err == nil && string(head) == "GET " {
		s.overWebSocket(conn, reader, client)
		return
	}
	s.greet(conn, reader, client)
}

// greet serves a connection that begins with Bolt's handshake.
func (s *Server) greet(conn net.Conn, reader *bufio.Reader, client *socket.Conn) {
	v, err := spoken.handshake(reader, conn)
	if err != nil {
		s.config.Logger.Debug("no Bolt handshake", "client", conn.RemoteAddr(), "error", err)
		_ = conn.Close()
		return
	}
	s.serve(newSession(s, client, conn, newInbox(client, conn, reader, socket.MaxLoginMessage), v))
}

func (s *Server) serve(session *session) {
	if !session.client.OnStop(session.stopper.stop) {
		session.close()
		return
	}
	if err := session.serve(); err != nil && !errors.Is(err, errGoodbye) && !errors.Is(err, io.EOF) && !errors.Is(err, net.ErrClosed) {
		s.config.Logger.Debug("a Bolt connection ended", "connection", session.id, "client", session.conn.RemoteAddr(), "error", err)
	}
}

func (s *Server) figures() []api.Figure {
	return []api.Figure{
		{Name: "nexus_bolt_connections", Help: "Open Bolt connections.", Value: float64(s.Connections() + s.fromCells.Connections())},
		{Name: "nexus_bolt_kept_bytes", Help: "Memory that Bolt connections keep outside of running queries.", Value: float64(s.KeptBytes() + s.fromCells.KeptBytes())},
	}
}

// refusedBy returns the refusal within an error.
func refusedBy(err error) (*apierror.Error, bool) {
	return errors.AsType[*apierror.Error](err)
}
