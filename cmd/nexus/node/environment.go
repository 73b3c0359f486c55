package node

import (
	"log/slog"
	"net/http"
	"os"
	"time"

	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/api/audit"
	"github.com/hivellm/nexus/api/bolt"
	"github.com/hivellm/nexus/api/rpc"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/mcp"
	"github.com/hivellm/nexus/raft"
	"github.com/hivellm/nexus/raft/files"
	"github.com/hivellm/nexus/raft/gossip"
	"github.com/hivellm/nexus/raft/peer"
	"github.com/hivellm/nexus/raft/tcp"
)

// Environment is what a node takes from its process and host. Tests hand in their own, to run many nodes in one process, in
// virtual time and under faults. A field is required unless its comment gives a default.
type Environment struct {
	// Listen opens all TCP ports but that of gossip.
	Listen peer.Open
	// Dial connects to other nodes and cells; nil for TCP.
	Dial peer.Dial
	// Gossip carries the gossip of one run of the node; nil for TCP and UDP.
	Gossip gossip.Transport
	// Hub carries the calls to HiveHub; nil for the default of package hivehub.
	Hub http.RoundTripper

	// Now is the wall clock for the log, the ledger, the expiry of keys, the time of a backup and the comparison of clocks.
	// Durations, schedules, audit records, the arrival of requests, OAuth and the polls of HiveHub use package time.
	Now func() time.Time

	// Files is the file system of the data directory, with a test's interceptors; the zero value is the host's.
	Files files.System
	// Store tunes the store; the zero value is the default.
	Store fsm.StoreOptions

	// Processors returns how many queries may compute at once.
	Processors func() int
	// MaxFiles returns how many files the process may open; nil or 0 for any number.
	MaxFiles func() uint64
	// LimitMemory is told the memory budget before any data is loaded.
	LimitMemory func(budgetBytes uint64, logger *slog.Logger)

	// Hangups delivers SIGHUP, on which the node does what Reloading says; nil for never.
	Hangups   <-chan os.Signal
	Reloading Reloading
	// Exit ends the process after a fatal error, which has been logged. It does not return.
	Exit func(code int)

	Overrides Overrides
}

// Overrides let tests change what no setting reaches, such as an interval. Each is called with what the node has assembled,
// just before it is used, and may be nil.
type Overrides struct {
	Audit   func(*audit.Config)
	Machine func(*fsm.Config)
	Raft    func(*raft.Config)
	// Applier wraps the state machine that Raft calls.
	Applier func(*fsm.StateMachine) raft.Machine
	Service func(*api.Config)
	Bolt    func(*bolt.Config)
	RPC     func(*rpc.Config)
	MCP     func(*mcp.Handler)
}

// overridden returns a configuration as an override leaves it.
func overridden[T any](config T, override func(*T)) T {
	if override != nil {
		override(&config)
	}
	return config
}

// processEnvironment is the environment of a node that has the process to itself.
func processEnvironment() Environment {
	return Environment{Listen: tcp.Listen, Now: time.Now, Processors: setProcs, MaxFiles: maxFiles, LimitMemory: limitMemory, Exit: os.Exit}
}
