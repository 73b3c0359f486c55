package health

import (
	"fmt"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/net/netutil"
)

// Bounds of the probes' address, which anybody may use.
const (
	probeTimeout     = 2 * time.Second
	maxProbes        = 256
	probeHeaderBytes = 4 << 10
)

// Probe answers balancers and supervisors with one word, over plain HTTP and without a key.
type Probe struct {
	server  *http.Server
	serving sync.WaitGroup
	ready   atomic.Pointer[func() bool]
	routes  *http.ServeMux
}

// ServeProbe serves on a listener until Close. The node is alive from now on, and unready until Follow.
func ServeProbe(listener net.Listener) *Probe {
	p := &Probe{routes: http.NewServeMux()}
	p.server = &http.Server{Handler: p, ReadTimeout: probeTimeout, WriteTimeout: probeTimeout, MaxHeaderBytes: probeHeaderBytes}
	p.server.SetKeepAlivesEnabled(false)
	p.serving.Go(func() { _ = p.server.Serve(netutil.LimitListener(listener, maxProbes)) }) // a broken listener fails the probes
	return p
}

// Follow sets what decides whether the node is ready.
func (p *Probe) Follow(ready func() bool) { p.ready.Store(&ready) }

// Handle serves a public document at a pattern of http.ServeMux.
func (p *Probe) Handle(pattern string, handler http.HandlerFunc) { p.routes.Handle(pattern, handler) }

// ServeHTTP implements http.Handler, for any method: some balancers send OPTIONS.
func (p *Probe) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if handler, pattern := p.routes.Handler(r); pattern != "" {
		handler.ServeHTTP(w, r)
		return
	}
	status, word := http.StatusNotFound, "unknown"
	switch r.URL.Path {
	case "/health":
		status, word = http.StatusOK, "alive"
	case "/", "/ready":
		status, word = http.StatusServiceUnavailable, "unready"
		if ready := p.ready.Load(); ready != nil && (*ready)() {
			status, word = http.StatusOK, "ready"
		}
	}
	w.Header().Set("Content-Type", "text/plain")
	w.Header().Set("Cache-Control", "no-store")
	w.WriteHeader(status)
	fmt.Fprintln(w, word)
}

// Close closes the listener and all connections.
func (p *Probe) Close() error {
	defer p.serving.Wait()
	return p.server.Close()
}
