// Package site is what a service runs on in the simulation: hosts that run the shipped node, their disks and clocks, the network
// between them, and a terminal for the shipped commands. It opens no socket. Crash works only inside a synctest bubble.
//
// It knows nothing of tenants or cells, and judges nothing.
package site

import (
	"io"
	"log/slog"
	"maps"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/raft/rafttest"
)

// Site is a set of hosts on one network. It is safe for concurrent use.
type Site struct {
	network apitest.Network
	gossip  rafttest.GossipNetwork
	latency atomic.Int64
	log     slog.Handler
	servers []*http.Server
	// switching is held while a node starts or stops. Virtual time would stand still for a goroutine that waits for a mutex.
	switching chan struct{}

	mu    sync.Mutex
	hosts []*Host                 // guarded by mu
	links map[*link]bool          // guarded by mu
	seen  map[string]bool         // guarded by mu
	peaks map[string]hivehub.Size // guarded by mu; by user
}

// New returns a site without hosts. The logs of all nodes go to one writer.
func New(log io.Writer) *Site {
	s := &Site{log: slog.NewTextHandler(log, nil), switching: make(chan struct{}, 1), links: map[*link]bool{}, seen: map[string]bool{}}
	s.peaks = map[string]hivehub.Size{}
	s.network.Delay = func() time.Duration { return time.Duration(s.latency.Load()) }
	return s
}

// SetLatency sets how long data travels on a connection.
func (s *Site) SetLatency(latency time.Duration) { s.latency.Store(int64(latency)) }

// Serve serves HTTP at an address that all hosts reach, until Close. Call it before any host starts.
func (s *Site) Serve(address string, handler http.Handler) error {
	listener, err := s.network.Listen("tcp", address)
	if err != nil {
		return err
	}
	server := &http.Server{Handler: handler}
	s.servers = append(s.servers, server)
	go func() { _ = server.Serve(listener) }() // it has no error but Close
	return nil
}

// Close stops everything.
func (s *Site) Close() {
	for _, h := range s.hosts {
		h.Destroy()
	}
	for _, server := range s.servers {
		_ = server.Close()
	}
	s.closeLinks(func(*link) bool { return true })
}

// AwaitGoroutines waits for those that libraries leave behind after Close, as a bubble demands.
func (*Site) AwaitGoroutines() { time.Sleep(rafttest.GossipLinger + time.Minute) }

// Seen lists what has happened: "command KIND" for each kind that a node has applied, and "METHOD PATH" for each request other
// than a GET that has succeeded.
func (s *Site) Seen() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Sorted(maps.Keys(s.seen))
}

func (s *Site) see(event string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.seen[event] = true
}

func (s *Site) lock() (unlock func()) {
	s.switching <- struct{}{}
	return func() { <-s.switching }
}
