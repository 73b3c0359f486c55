package devhub

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"math/rand/v2"
	"net"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
)

const (
	// MinServiceKey is the minimum length of the service key, in bytes.
	MinServiceKey = 16

	maxRequests   = 256
	maxHeader     = 64 << 10
	headerTimeout = 5 * time.Second
	bodyTimeout   = 30 * time.Second
	answerTimeout = maxLatency + 30*time.Second
	idleTimeout   = 60 * time.Second
	stopTimeout   = 5 * time.Second
)

// Options configure a Hub.
type Options struct {
	// Dir is the hub's data directory. It is created if missing, and locked while the hub is open.
	Dir string
	// ServiceKey is the key that Nexus must send.
	ServiceKey tenancy.Secret
	// Contract is hivehub.ContractPublished or, also if it is "", the extended one. Only the former has a Gateway, and only the
	// latter pushes events.
	Contract string
	Gateway  Gateway
	// Push are the URLs that events are sent to: a node's address, or its events route.
	Push []string
	// EventsSecret signs events; required with Push.
	EventsSecret tenancy.Secret
	// Logger gets warnings and errors; it may be nil.
	Logger *slog.Logger
	// Now is the clock; nil means time.Now.
	Now func() time.Time
	// Chance returns numbers in [0, 1) that select faults; nil means random ones. Calls are never concurrent.
	Chance func() float64
}

// Hub is a running development hub. Safe for concurrent use.
type Hub struct {
	options  Options
	logger   *slog.Logger
	now      func() time.Time
	table    []route
	routes   http.Handler
	calls    *callCounts
	faults   *faultSwitch
	pusher   *pusher
	hashing  chan struct{} // one element for each password being hashed
	requests chan struct{} // one element for each request being served

	mu      sync.RWMutex
	state   *state   // guarded by mu
	journal *journal // append and rewrite guarded by mu
}

// Open opens or creates the hub in Options.Dir. Call Close when done.
func Open(options Options) (*Hub, error) {
	if key := options.ServiceKey.Reveal(); len(key) < MinServiceKey || !visible(key) {
		return nil, fmt.Errorf("the service key must be at least %d printable ASCII characters without spaces", MinServiceKey)
	}
	h := &Hub{
		options: options, logger: options.Logger, now: options.Now, state: newState(), table: routesOf(options.Contract),
		hashing: make(chan struct{}, maxHashing), requests: make(chan struct{}, maxRequests),
	}
	if !slices.Contains([]string{"", hivehub.ContractExtended, hivehub.ContractPublished}, options.Contract) || h.published() && len(options.Push) > 0 {
		return nil, errors.New(`the contract must be "extended" or "published", and only the former pushes events`)
	}
	h.calls = newCallCounts(h.table)
	gateway, err := h.newGateway()
	if err != nil {
		return nil, err
	}
	if h.logger == nil {
		h.logger = slog.New(slog.DiscardHandler)
	}
	if h.now == nil {
		h.now = time.Now
	}
	chance := options.Chance
	if chance == nil {
		chance = rand.Float64
	}
	h.faults = newFaultSwitch(chance, h.now)
	if h.pusher, err = newPusher(options.Push, options.EventsSecret, h.faults, h.now, h.logger); err != nil {
		return nil, err
	}
	journal, torn, err := openJournal(options.Dir, randomID("h"), h.applyLine)
	if err != nil {
		return nil, err
	}
	if torn > 0 {
		h.logger.Warn("removed an incomplete, unacknowledged change from the end of the hub's journal", "bytes", torn)
	}
	if err := h.storeContract(); err != nil {
		return nil, errors.Join(err, journal.close())
	}
	h.journal = journal
	h.routes = h.newRoutes(gateway)
	h.pusher.start()
	return h, nil
}

// Format never prints a secret, whatever the verb.
func (h *Hub) Format(state fmt.State, _ rune) { _, _ = state.Write([]byte("devhub.Hub")) }

// applyLine applies a line of the journal.
func (h *Hub) applyLine(line []byte) error {
	var c change
	if err := json.Unmarshal(line, &c); err != nil {
		return err
	}
	h.state.apply(&c)
	return nil
}

// Close stops sending events and closes the journal. All requests must have ended; [Hub.Serve] waits for them.
func (h *Hub) Close() error {
	h.pusher.stop()
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.journal.close()
}

// ServeHTTP implements http.Handler.
func (h *Hub) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	select {
	case h.requests <- struct{}{}:
		defer func() { <-h.requests }()
	default:
		writeJSON(w, http.StatusServiceUnavailable, hivehub.ErrorBody{Error: "too many concurrent requests"})
		return
	}
	h.routes.ServeHTTP(w, r)
}

// Serve serves a listener until the context ends, then waits up to five seconds for running requests. It closes the
// listener.
func (h *Hub) Serve(ctx context.Context, listener net.Listener) error {
	server := &http.Server{
		Handler: h, ReadHeaderTimeout: headerTimeout, ReadTimeout: bodyTimeout, WriteTimeout: answerTimeout,
		IdleTimeout: idleTimeout, MaxHeaderBytes: maxHeader, ErrorLog: slog.NewLogLogger(h.logger.Handler(), slog.LevelDebug),
	}
	ended := make(chan error, 1)
	go func() { ended <- server.Serve(listener) }()
	select {
	case err := <-ended:
		return fmt.Errorf("serve the hub: %w", err)
	case <-ctx.Done():
	}
	h.faults.clear() // simulated delays must not delay the shutdown
	stop, cancel := context.WithTimeout(context.Background(), stopTimeout)
	defer cancel()
	err := server.Shutdown(stop)
	if err != nil {
		err = errors.Join(fmt.Errorf("requests were cut off: %w", err), server.Close())
	}
	<-ended
	return err
}

// read calls view with the state locked for reading.
func (h *Hub) read(view func(s *state)) {
	h.mu.RLock()
	defer h.mu.RUnlock()
	view(h.state)
}

// write applies the change that build returns for the current state; nil means no change. When write returns nil, the
// change is durable.
func (h *Hub) write(build func(s *state) (*change, error)) error {
	number, err := h.appendChange(build)
	if err != nil || number == 0 {
		return err
	}
	if err := h.journal.sync(number); err != nil {
		h.logger.Error("cannot write the hub's journal: no more changes are accepted until a restart", "error", err)
		return err
	}
	return nil
}

func (h *Hub) appendChange(build func(s *state) (*change, error)) (uint64, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.journal.needsRewrite() {
		if err := h.journal.rewrite(h.state.writeLines); err != nil {
			return 0, fmt.Errorf("%w: %w", errJournal, err)
		}
	}
	c, err := build(h.state)
	if err != nil || c == nil {
		return 0, err
	}
	text, err := json.Marshal(c)
	if err != nil {
		return 0, fmt.Errorf("%w: %w", errJournal, err)
	}
	number, err := h.journal.append(text)
	if err != nil {
		return 0, err
	}
	h.state.apply(c)
	return number, nil
}

// writeJSON writes a JSON response.
func writeJSON(w http.ResponseWriter, status int, body any) {
	text, err := json.Marshal(body)
	if err != nil {
		status = http.StatusInternalServerError
		text = []byte(`{"error":"cannot encode the response"}`)
	}
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_, _ = w.Write(append(text, '\n')) // the client may have disconnected
}

// readBody reads a body of bounded size.
func readBody(r *http.Request) ([]byte, error) {
	data, err := io.ReadAll(io.LimitReader(r.Body, hivehub.MaxBody+1))
	if err != nil {
		return nil, refuse(http.StatusBadRequest, "the body cannot be read")
	}
	if len(data) > hivehub.MaxBody {
		return nil, refuse(http.StatusRequestEntityTooLarge, "the body is longer than %d bytes", hivehub.MaxBody)
	}
	return data, nil
}
