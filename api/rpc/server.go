package rpc

import (
	"errors"
	"io"
	"log/slog"
	"net"
	"sync/atomic"

	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/api/frontend/socket"
	"github.com/hivellm/nexus/tenancy"
)

// maxWorkers is how many requests of all connections have a goroutine of their own. Beyond it, a connection answers one
// request after another.
const maxWorkers = 2048

// Config configures a Server. All fields but Limits, OpenKey and Damping are required.
type Config struct {
	Service  *api.Service
	Listener net.Listener
	// MaxMessageBytes bounds a request.
	MaxMessageBytes int64
	// OpenKey is the key of clients on this machine that bring none; zero = every client needs one.
	OpenKey tenancy.Secret
	Damping *socket.Damping
	Logger  *slog.Logger
	Limits  socket.Limits
}

// Server serves RPC. Serve returns after Shutdown.
type Server struct {
	*socket.Server
	config  Config
	workers chan struct{} // one element for each
	last    atomic.Uint64 // number of the last connection
}

// New returns a server for a listener.
func New(c Config) *Server {
	s := &Server{config: c, workers: make(chan struct{}, maxWorkers)}
	s.Server = socket.NewWithLimits(c.Listener, c.Logger, c.Limits, s.welcome)
	c.Service.Metrics().AddFigures(s.figures)
	c.Service.Router().HandleMessages(s.serveCell)
	return s
}

func (s *Server) welcome(conn *socket.Conn) {
	if err := newSession(s, conn).serve(); err != nil && !errors.Is(err, io.EOF) && !errors.Is(err, net.ErrClosed) {
		s.config.Logger.Debug("an RPC connection ended", "client", conn.RemoteAddr(), "error", err)
	}
}

func (s *Server) figures() []api.Figure {
	return []api.Figure{
		{Name: "nexus_rpc_connections", Help: "Open RPC connections.", Value: float64(s.Connections())},
	}
}
