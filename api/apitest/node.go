package apitest

import (
	"context"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/hivellm/nexus/cmd/nexus/node"
	"github.com/hivellm/nexus/cmd/nexus/provision"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/raft/reserve"
)

// Node is one node of a test cluster. Each start replaces its components; Service is nil while it is stopped.
type Node struct {
	node.Components
	// Name identifies the node in Links.
	Name string
	// Dir is the data directory, with nexus.toml.
	Dir string
	// The addresses of the frontends stay the same across restarts.
	HTTPAddress, BoltAddress, RPCAddress string
	// Gate delays the machine's applies.
	Gate *ApplyGate
	// Ahead is how many nanoseconds the node's wall clock is ahead of the process's.
	Ahead atomic.Int64
	// MemoryBudgetBytes is memory.budget, without its lower bound; 0 = the default. Change it between Stop and Restart.
	MemoryBudgetBytes uint64
	// Store configures the machine's store. Change it between Stop and Restart.
	Store fsm.StoreOptions
	// FreeBytes measures the disk in the place of SetDisk, unless it is nil. Change it between Stop and Restart.
	FreeBytes func() uint64

	t           testing.TB
	cluster     *Cluster
	spec        provision.NodeSpec
	peerAddress string
	freeBytes   atomic.Uint64
	hangups     chan os.Signal
	running     *node.Node
}

func newNode(t testing.TB, c *Cluster) *Node {
	t.Helper()
	spec := c.Links.addNode()
	address := func(offset int) string { return c.options.Network.address(t, spec.PeerPort+offset) }
	n := &Node{
		Name: spec.Name, Dir: filepath.Join(c.dir, spec.Name), Gate: &ApplyGate{}, Store: c.options.Store,
		HTTPAddress: address(-2), RPCAddress: address(-1), peerAddress: address(0), BoltAddress: address(2),
		t: t, cluster: c, spec: spec, hangups: make(chan os.Signal),
	}
	n.freeBytes.Store(freeBytes[reserve.OK])
	c.Links.own(n.Name, n.peerAddress, spec.Gossip())
	return n
}

// PeerAddress returns the address at which the other nodes reach this one.
func (n *Node) PeerAddress() string { return n.peerAddress }

// Restart starts a stopped node with its own files and waits until it is ready. Nobody may use the node meanwhile.
func (n *Node) Restart(t testing.TB) {
	t.Helper()
	n.Reopen()
	n.awaitReady(t)
}

// Reopen is Restart without the wait, for a node that needs others to become ready.
func (n *Node) Reopen() {
	n.t.Helper()
	settings, err := n.loadSettings()
	must(n.t, settings, err)
	// The errors are kept, to explain an exit.
	faults := &Logged{}
	logger := slog.New(slog.NewTextHandler(faults, &slog.HandlerOptions{Level: slog.LevelError}))
	if also := n.cluster.options.Logger; also != nil {
		logger = slog.New(slog.NewMultiHandler(logger.Handler(), also.Handler()))
	}
	running, err := node.Start(context.Background(), settings, node.Release{Version: "test"}, logger, n.environment(faults))
	n.running = must(n.t, running, err)
	n.Components = running.Components()
}

func (n *Node) awaitReady(t testing.TB) {
	t.Helper()
	WaitFor(t, n.Name+" ready", func() bool { return n.Service.Ready().Ready })
}

// Stop closes a node, which neither transfers leadership nor saves images. It does nothing if the node is stopped already.
func (n *Node) Stop(t testing.TB) {
	t.Helper()
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	n.stop(ctx, t)
}

// Terminate stops a node as SIGTERM does.
func (n *Node) Terminate(t testing.TB) {
	t.Helper()
	n.stop(context.Background(), t)
}

func (n *Node) stop(ctx context.Context, t testing.TB) {
	t.Helper()
	if n.Service == nil {
		return
	}
	if err := n.running.Stop(ctx); err != nil {
		t.Error(err)
	}
	n.Service = nil
}

// Hangup sends SIGHUP to a running node.
func (n *Node) Hangup() { n.hangups <- syscall.SIGHUP }

// MachineDir is the directory of the node's machine, for tests that damage the files of a stopped node.
func (n *Node) MachineDir() string { return filepath.Join(n.Dir, provision.FolderMachine) }

// AuditDir is the directory of the node's audit log.
func (n *Node) AuditDir() string { return filepath.Join(n.Dir, provision.FolderAudit) }

// Do calls the node's HTTP handler without a connection. Headers are given as names and values.
func (n *Node) Do(method, path, key, body string, headers ...string) *httptest.ResponseRecorder {
	response := httptest.NewRecorder()
	n.HTTP.Handler().ServeHTTP(response, Request(method, path, key, body, headers...))
	return response
}

// Request returns a request for a handler. Headers are given as names and values; key may be "".
func Request(method, path, key, body string, headers ...string) *http.Request {
	request := httptest.NewRequest(method, path, strings.NewReader(body))
	if key != "" {
		request.Header.Set("Authorization", "Bearer "+key)
	}
	for i := 0; i < len(headers); i += 2 {
		request.Header.Set(headers[i], headers[i+1])
	}
	return request
}

// Figure returns a number of the node as /metrics shows it, the first one of that name; -1 if there is none.
func (n *Node) Figure(name string) float64 {
	for _, f := range n.Service.Metrics().Figures() {
		if f.Name == name {
			return f.Value
		}
	}
	return -1
}
