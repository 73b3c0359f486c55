package membership

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/hivellm/nexus/raft/internal/engine"
	"github.com/hivellm/nexus/raft/logstore"
	"github.com/hivellm/nexus/raft/network"
	"github.com/hivellm/nexus/raft/peer"
	"github.com/hivellm/nexus/raft/protocol"
	"github.com/hivellm/nexus/tenancy"
)

// This file detects that a node runs on an outdated copy of its data directory, such as one restored from a disk
// snapshot. Such a node has lost votes and acknowledgements that other nodes rely on.
//
// generation.go defines the counter that each directory stores, and how two nodes compare their records of it. This code
// advances the counter while the log grows, and exchanges the records: before Raft starts, and periodically afterwards.
//
// Invariants: a node that is found to be outdated does not start, or stops through GreeterConfig.Fatal. A peer that does not answer
// delays a start by at most greetTimeout, and proves nothing.

const (
	// generationEvery is how often the generation advances while the log grows. Each advance costs every node a sync.
	generationEvery = 2 * time.Second
	// greetTimeout is how long a silent host delays a start.
	greetTimeout = time.Second
)

// GreeterConfig holds the settings of a Greeter. The fields are documented in raft.Config.
type GreeterConfig struct {
	NodeID, DataDir string
	Peers, Join     []string
	Factor          protocol.Factor
	Fatal           func(reason string)
	Logger          *slog.Logger
}

// GreeterMachine tells which nodes were removed, so that their records can be dropped.
type GreeterMachine interface {
	RemovedMember(nodeID string) bool
}

// Greeter exchanges generations with the other nodes.
type Greeter struct {
	config  GreeterConfig
	life    *protocol.Lifetime
	machine GreeterMachine
	store   *logstore.Log
	engine  *engine.Engine
	peers   *network.Network

	// Start sets these before any other goroutine can read them.
	generations *GenerationRegister
	hadState    bool // the data directory was not empty at the start
}

// NewGreeter returns a greeter. The caller must call Start and then, on a node with a peer port, run Run.
func NewGreeter(config GreeterConfig, life *protocol.Lifetime, machine GreeterMachine, store *logstore.Log, engine *engine.Engine, peers *network.Network) *Greeter {
	return &Greeter{config: config, life: life, machine: machine, store: store, engine: engine, peers: peers}
}

// Start registers protocol.MethodGreet and compares generations with every reachable node. It must be called before Raft starts,
// and returns an error if this node must not run. Nodes that start later make the same comparison with this one.
func (g *Greeter) Start(hadState bool) (err error) {
	if g.peers.Client() == nil {
		return nil
	}
	g.hadState = hadState
	stored, _ := g.store.Get([]byte(GenerationKey)) // usually not found; an unreadable log fails elsewhere
	if g.generations, err = openGenerationRegister(g.store, stored, g.config.NodeID, g.peers.Advertise()); err != nil {
		return g.directoryError(err)
	}
	g.peers.HandleCall(protocol.MethodGreet, tenancy.PermissionPeerBootstrap, g.serveGreeting)
	g.beginGeneration()
	addresses := slices.Concat(g.config.Peers, g.config.Join)
	for _, mark := range g.greeting().Seen {
		addresses = append(addresses, mark.Peer)
	}
	slices.Sort(addresses)
	addresses = slices.DeleteFunc(slices.Compact(addresses), func(address string) bool { return address == g.peers.Advertise() })
	return g.greetAll(addresses, func(ctx context.Context, address string, greeting []byte) (string, []byte, error) {
		return g.peers.Client().CallAddress(ctx, address, protocol.MethodGreet, greeting)
	})
}

// Run advances the generation whenever the log has grown, and announces it to the members, until the node stops.
func (g *Greeter) Run() {
	for stored := uint64(0); g.life.Pause(generationEvery); {
		if stored == g.store.Stored() {
			continue
		}
		stored = g.store.Stored()
		g.beginGeneration()
		others := slices.DeleteFunc(append(g.engine.Voters(), g.engine.Learners()...), func(id string) bool { return id == g.config.NodeID })
		err := g.greetAll(others, func(ctx context.Context, id string, greeting []byte) (string, []byte, error) {
			answer, err := g.peers.Client().Call(ctx, id, peer.Control, protocol.MethodGreet, greeting)
			return id, answer, err
		})
		if err != nil {
			g.config.Fatal(err.Error())
		}
	}
}

func (g *Greeter) beginGeneration() {
	if err := g.generations.Advance(g.machine.RemovedMember); err != nil {
		g.config.Logger.Warn("could not store the generation of the data directory", "error", err.Error())
	}
}

func (g *Greeter) greeting() Greeting {
	return g.generations.Greeting(!g.engine.Started(), g.store.Stored() > 0)
}

// greetAll exchanges greetings with all targets concurrently, and returns an error if this node must not run. Nodes that do not
// answer are ignored.
func (g *Greeter) greetAll(targets []string, call func(ctx context.Context, target string, greeting []byte) (string, []byte, error)) error {
	ctx, cancel := context.WithTimeout(g.life.Context(), g.config.Factor.Scale(greetTimeout))
	defer cancel()
	ours := g.greeting()
	encoded, err := json.Marshal(ours)
	if err != nil {
		return err
	}
	verdicts := make([]error, len(targets))
	var calls sync.WaitGroup
	for i, target := range targets {
		calls.Go(func() {
			var theirs Greeting
			id, answer, err := call(ctx, target, encoded)
			g.peers.ObserveError(err)
			if err == nil && json.Unmarshal(answer, &theirs) == nil {
				verdicts[i] = g.compare(ours, id, theirs)
			}
		})
	}
	calls.Wait()
	return cmp.Or(verdicts...)
}

// serveGreeting handles protocol.MethodGreet.
func (g *Greeter) serveGreeting(_ context.Context, from string, request []byte) ([]byte, error) {
	var theirs Greeting
	if err := json.Unmarshal(request, &theirs); err != nil {
		return nil, peer.Refuse(protocol.CodeBadRequest, "malformed greeting: %v", err)
	}
	ours := g.greeting()
	if err := g.compare(ours, from, theirs); err != nil {
		g.config.Fatal(err.Error())
	}
	return json.Marshal(ours)
}

// compare records another node's greeting, and returns an error if it shows that this node must not run.
func (g *Greeter) compare(ours Greeting, nodeID string, theirs Greeting) error {
	if !g.hadState { // discovery and the roster check a directory that was empty
		theirs.Seen = nil
	}
	err := g.generations.Meet(ours, nodeID, theirs)
	if errors.Is(err, ErrOlderCopy) || errors.Is(err, ErrLeftBehind) {
		return g.directoryError(err)
	}
	if err != nil {
		g.config.Logger.Warn("the generation of a node was not recorded", "node", nodeID, "reason", err.Error())
	}
	return nil
}

// directoryError tells the operator why the data directory cannot be used, and what to do.
func (g *Greeter) directoryError(why error) error {
	first := "if you have the newer data directory, restore it; otherwise"
	if errors.Is(why, ErrLeftBehind) {
		first = "save them (nexus backup create --data), then"
	}
	return fmt.Errorf("data directory %s %w; %s remove this node (nexus cluster remove %s) and let a new one join (nexus cluster invite); "+
		"without a majority, see nexus cluster recover", g.config.DataDir, why, first, g.config.NodeID)
}
