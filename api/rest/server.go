package rest

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/labstack/echo/v4"
	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/sync/errgroup"
	"golang.org/x/time/rate"

	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/api/cells"
	"github.com/hivellm/nexus/api/frontend/socket"
	"github.com/hivellm/nexus/raft/tcp"
	"github.com/hivellm/nexus/tenancy"
)

// Limits of a connection. Handlers with long responses set their own write deadlines.
const (
	readHeaderTimeout = 10 * time.Second
	readTimeout       = 60 * time.Second
	writeTimeout      = 90 * time.Second
	idleTimeout       = 2 * time.Minute
	maxHeaderBytes    = 32 << 10
	// DefaultMaxBodyBytes is the default of http.max_body_bytes.
	DefaultMaxBodyBytes = 16 << 20
)

// Config configures a Server.
type Config struct {
	Service *api.Service
	// Listen is host:port. An address other than loopback requires the TLS files or Insecure.
	Listen                  string
	TLSCertFile, TLSKeyFile string
	Insecure                bool
	// OpenPort opens the port at Listen; nil for TCP.
	OpenPort func(network, address string) (net.Listener, error)
	// Descriptors bounds the connections by what the process can open; nil for no such limit.
	Descriptors socket.Descriptors
	// MaxBodyBytes is the maximum size of a request body; 0 means DefaultMaxBodyBytes, which a tenant's plan may raise.
	MaxBodyBytes int64
	// Agents serves /mcp; without it, the path answers 404.
	Agents Agents
	// DebugFiles returns the files of /cluster/debug; nil for none.
	DebugFiles func() (map[string][]byte, error)
	// Open allows access without a key on a standalone node. By default every request needs a key.
	Open Open
	// Gateway recognizes HiveHub's gateway; nil for none, and then its headers have no effect.
	Gateway *Gateway
	// Damping is shared with other frontends; nil = one of its own.
	Damping *socket.Damping
	Logger  *slog.Logger
}

// Open configures access without a key: such requests are authenticated with Key.
type Open struct {
	Key tenancy.Secret
	// Everywhere applies Key to all paths instead of only / and /health.
	Everywhere bool
}

// credential returns the key for a request that has none, "" if it must bring one. Requests that a browser sends for a
// web page, or to a foreign host name that resolves to this machine (DNS rebinding), get none: otherwise any page could
// access the database.
func (o Open) credential(r *http.Request, path string) string {
	switch {
	case o.Key.IsZero():
		return ""
	case path == "/" || path == "/health":
		return o.Key.Reveal()
	case o.Everywhere && len(r.Header.Values("Origin")) == 0 && loopbackHost(r.Host):
		return o.Key.Reveal()
	}
	return ""
}

// loopbackHost reports whether a request's Host can only mean this machine.
func loopbackHost(host string) bool {
	return loopback(host) || loopback(net.JoinHostPort(strings.Trim(host, "[]"), "80"))
}

// Server serves HTTP. Call Listen, then Serve; Serve returns after Shutdown.
type Server struct {
	config            Config
	routes            []route
	reference         func() ([]byte, error) // /openapi.json, written once
	service           *api.Service
	logger            *slog.Logger
	nodeID            string
	nodeName          string
	version           string
	maxBodyBytes      int64
	registry          *prometheus.Registry
	connections       connectionTable
	operatorsInFlight slots
	unverified        slots
	inFlight          slots // of tenants
	waiting           waitingRequests
	tenantsInFlight   *socket.FairShare // divides those among the tenants
	damping           *socket.Damping   // nil in tests that send many invalid keys
	discardReads      *rate.Limiter
	echo              *echo.Echo
	http              *http.Server
	listener          net.Listener
	cells             *cells.Router
	fromCells         *http.Server
	toCells           *http.Transport
	rateHeaders       rateHeaders
	proxying          sync.Map                        // by tenancy.CellID, a *socket.FairShare of the requests forwarded there
	certificate       atomic.Pointer[tls.Certificate] // nil without TLS
}

// ErrInsecure says that an address other than loopback was configured without TLS and without Insecure.
var ErrInsecure = errors.New("refusing to serve HTTP without TLS")

// New returns a Server that does not listen yet.
func New(c Config) (*Server, error) {
	if c.MaxBodyBytes <= 0 {
		c.MaxBodyBytes = DefaultMaxBodyBytes
	}
	if c.OpenPort == nil {
		c.OpenPort = tcp.Listen
	}
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}
	s := &Server{config: c, routes: routes, service: c.Service, logger: c.Logger, maxBodyBytes: c.MaxBodyBytes, damping: c.Damping}
	s.inFlight = make(slots, maxInFlight)
	s.operatorsInFlight = make(slots, maxOperatorsInFlight)
	s.unverified = make(slots, maxUnverified)
	s.tenantsInFlight = socket.NewFairShare(maxInFlight, maxInFlight*3/4, 1)
	s.discardReads = rate.NewLimiter(discardReadsPerSecond, discardReadsPerSecond/10)
	s.waiting.byTenant = map[tenancy.ID]int{}
	s.waiting.most.Store(maxWaiting)
	if s.damping == nil {
		s.damping = socket.NewDamping()
	}
	s.nodeID, s.nodeName, s.version = c.Service.Self()
	s.registry = newRegistry(c.Service)
	s.reference = sync.OnceValues(referenceOf(s.routes, s.version).JSON)
	s.echo = s.router()
	s.http, s.fromCells = s.newHTTPServer(s.Handler()), s.newHTTPServer(http.HandlerFunc(s.serveCells))
	s.http.ConnContext = s.accepted
	s.http.ConnState = s.connections.Observe
	s.cells = c.Service.Router()
	s.toCells = c.Service.CellLink().Transport(cells.HTTP)
	s.fromCells.ConnContext = cells.WithCell
	return s, nil
}

func (s *Server) newHTTPServer(handler http.Handler) *http.Server {
	return &http.Server{
		Handler:           handler,
		ReadHeaderTimeout: readHeaderTimeout,
		ReadTimeout:       readTimeout,
		WriteTimeout:      writeTimeout,
		IdleTimeout:       idleTimeout,
		MaxHeaderBytes:    maxHeaderBytes,
		ErrorLog:          slog.NewLogLogger(s.logger.Handler(), slog.LevelDebug),
	}
}

// router registers the routes of the table and no others.
func (s *Server) router() *echo.Echo {
	e := echo.New()
	e.HideBanner = true
	e.HidePort = true
	e.IPExtractor = echo.ExtractIPDirect()
	e.HTTPErrorHandler = func(err error, c echo.Context) { s.refuse(c, err) }
	e.Use(s.admit)
	for _, r := range s.routes {
		e.Add(r.method, r.path, s.serve(r))
	}
	return e
}

// Handler returns the server's handler, for tests.
func (s *Server) Handler() http.Handler { return serveHead(withoutFinalSlash(s.echo)) }

// Listen opens the port, so that a configuration error shows before the node joins a cluster.
func (s *Server) Listen() error {
	c := s.config
	secure := c.TLSCertFile != "" || c.TLSKeyFile != ""
	if c.Open.Everywhere && !loopback(c.Listen) {
		return fmt.Errorf("refusing to listen on %s: access without a key is allowed only on loopback; set auth.required = true", c.Listen)
	}
	if !secure && !c.Insecure && !loopback(c.Listen) {
		return fmt.Errorf("%w on %s: set http.tls_cert_file and http.tls_key_file, or http.insecure = true", ErrInsecure, c.Listen)
	}
	if err := s.LoadCertificate(); err != nil {
		return err
	}
	s.http.TLSConfig = s.TLSConfig()
	c.Gateway.askForCertificate(s.http.TLSConfig)
	listener, err := c.OpenPort("tcp", c.Listen)
	if err != nil {
		return fmt.Errorf("listen on http.listen: %w", err)
	}
	if !secure && !loopback(c.Listen) {
		s.logger.Warn("serving HTTP without TLS: keys and data are sent in plain text", "listen", c.Listen)
	}
	s.listener = listener
	return nil
}

// Address returns the listening address, "" before Listen.
func (s *Server) Address() string {
	if s.listener == nil {
		return ""
	}
	return s.listener.Addr().String()
}

// ServeCells begins to serve the requests that other cells forward, until Shutdown or the end of the listener that it returns.
// Serve calls it.
func (s *Server) ServeCells() net.Listener {
	listener := s.service.CellLink().Listener(cells.HTTP)
	go func() { _ = s.fromCells.Serve(listener) }() // it has no other errors
	return listener
}

// Serve serves requests until Shutdown, after which it returns nil.
func (s *Server) Serve() error {
	defer s.ServeCells().Close()
	var err error
	if s.http.TLSConfig != nil {
		err = s.http.ServeTLS(s.listener, "", "")
	} else {
		err = s.http.Serve(s.listener)
	}
	if errors.Is(err, http.ErrServerClosed) {
		return nil
	}
	return fmt.Errorf("serve http: %w", err)
}

// Shutdown stops accepting connections and waits for running requests. When ctx ends, it closes their connections.
func (s *Server) Shutdown(ctx context.Context) error {
	defer s.toCells.CloseIdleConnections()
	var servers errgroup.Group
	for _, server := range []*http.Server{s.http, s.fromCells} {
		servers.Go(func() error {
			if err := server.Shutdown(ctx); err != nil {
				return errors.Join(err, server.Close())
			}
			return nil
		})
	}
	return servers.Wait()
}

// loopback reports whether a host:port is reachable only from this machine.
func loopback(address string) bool {
	host, _, err := net.SplitHostPort(address)
	if err != nil {
		return false
	}
	if host == "localhost" {
		return true
	}
	ip := net.ParseIP(host)
	return ip != nil && ip.IsLoopback()
}
