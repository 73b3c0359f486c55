package console

import (
	"context"
	"crypto/rand"
	"embed"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/hivellm/nexus/cmd/nexus/client"
)

//go:embed dist
var files embed.FS

//go:embed dist/index.html
var page string

// policy is the content security policy. It ends with style-src, to which the page adds a nonce for the editor's styles.
const policy = "default-src 'none'; script-src 'self'; connect-src 'self'; img-src 'self'; font-src 'self'; " +
	"base-uri 'none'; form-action 'none'; frame-ancestors 'none'; style-src 'self'"

const headerTimeout = 10 * time.Second

// ErrNotLoopback is returned for an address that other machines could reach.
var ErrNotLoopback = errors.New("the console listens only on a loopback address, such as 127.0.0.1:15470")

// Options configure a console.
type Options struct {
	// Listen is a loopback host:port. With AnyPort, a free port is taken if that one cannot be used.
	Listen  string
	AnyPort bool
	Cluster *client.Client
	// Keys are available in every session.
	Keys []Key
	// Preview makes the page begin with a picture of the graph, which costs a query.
	Preview bool
	// NextLink receives a new link each time one has been used.
	NextLink func(link string)
}

// Server is a running console.
type Server struct {
	options  Options
	address  string
	sessions *sessions
	relay    *client.Relay
	http     *http.Server
	done     chan error
	imports  chan struct{} // has an element for each running import
}

// Start serves a console until Close.
func Start(ctx context.Context, o Options) (*Server, error) {
	host, _, err := net.SplitHostPort(o.Listen)
	if err != nil || !isLoopback(host) {
		return nil, ErrNotLoopback
	}
	listener, err := net.Listen("tcp", o.Listen)
	if err != nil && o.AnyPort {
		listener, err = net.Listen("tcp", net.JoinHostPort(host, "0"))
	}
	if err != nil {
		return nil, fmt.Errorf("start the console: %w", err)
	}
	s := &Server{
		options: o, address: listener.Addr().String(), sessions: newSessions(o.Keys),
		relay: &client.Relay{Client: o.Cluster}, done: make(chan error, 1), imports: make(chan struct{}, maxImports),
	}
	s.http = &http.Server{Handler: guard(s.routes()), ReadHeaderTimeout: headerTimeout, BaseContext: func(net.Listener) context.Context { return ctx }}
	go func() { s.done <- s.http.Serve(listener) }()
	return s, nil
}

// Link returns the link that opens the next session. Its secret is in the fragment, so fetching it does not use it up.
func (s *Server) Link() string { return "http://" + s.address + "/#ticket=" + s.sessions.nextTicket() }

// Close ends all sessions and their requests.
func (s *Server) Close() error {
	err := s.http.Close()
	for range maxImports { // waits until they have removed their files
		s.imports <- struct{}{}
		defer func() { <-s.imports }()
	}
	if served := <-s.done; !errors.Is(served, http.ErrServerClosed) {
		return fmt.Errorf("serve the console: %w", served)
	}
	return err
}

func (s *Server) routes() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /{$}", servePage)
	mux.Handle("GET /dist/{file}", http.FileServerFS(files))
	mux.HandleFunc("POST /session", s.openSession)
	mux.Handle("GET /session", s.inSession(s.showSession))
	mux.Handle("DELETE /session", s.inSession(s.endSession))
	mux.Handle("POST /session/keys", s.inSession(s.addKey))
	mux.Handle("DELETE /session/keys/{id}", s.inSession(s.removeKey))
	mux.Handle("POST /import", s.inSession(s.importFiles))
	mux.Handle("/api/", http.StripPrefix("/api", s.inSession(s.proxy)))
	return mux
}

// guard sets the security headers, and refuses requests of other sites, also of those whose name resolves to loopback.
func guard(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		h := w.Header()
		h.Set("Content-Security-Policy", policy)
		h.Set("X-Content-Type-Options", "nosniff")
		h.Set("Referrer-Policy", "no-referrer")
		h.Set("Cross-Origin-Opener-Policy", "same-origin")
		h.Set("Cross-Origin-Resource-Policy", "same-origin")
		h.Set("Cache-Control", "no-store")
		origin := r.Header.Get("Origin")
		if !isLoopback((&url.URL{Host: r.Host}).Hostname()) || origin != "" && origin != "http://"+r.Host {
			refuse(w, http.StatusForbidden, "FOREIGN_ORIGIN", "The console only accepts requests from its own page", "Open it by its loopback address.")
			return
		}
		next.ServeHTTP(w, r)
	})
}

func isLoopback(host string) bool { return host == "localhost" || net.ParseIP(host).IsLoopback() }

func servePage(w http.ResponseWriter, _ *http.Request) {
	nonce := rand.Text()
	w.Header().Set("Content-Security-Policy", policy+" 'nonce-"+nonce+"'")
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	_, _ = io.WriteString(w, strings.Replace(page, "{nonce}", nonce, 1)) // fails only if the browser has gone
}

func respond(w http.ResponseWriter, status int, body any) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(body) // fails only if the browser has gone
}

// refuse responds with an error in the form that the cluster uses.
func refuse(w http.ResponseWriter, status int, code, title, detail string) {
	respond(w, status, map[string]any{"status": status, "code": code, "title": title, "detail": detail})
}
