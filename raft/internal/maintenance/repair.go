package maintenance

import (
	"context"
	"encoding/binary"
	"fmt"
	"log/slog"
	"slices"
	"time"

	hraft "github.com/hashicorp/raft"

	"github.com/hivellm/nexus/raft/internal/engine"
	"github.com/hivellm/nexus/raft/logstore"
	"github.com/hivellm/nexus/raft/network"
	"github.com/hivellm/nexus/raft/peer"
	"github.com/hivellm/nexus/raft/protocol"
)

// This file replaces damaged entries of the local Raft log with intact copies from other nodes. By Raft's log matching
// property, an entry with the same index and term is identical on every node.
//
// Invariants: a copy is accepted only if its index and term match. A damaged entry is dropped only if both a snapshot and the state
// machine cover it; otherwise a node without a copy does not start. Fetching never waits for Raft's goroutines, which call it.

const (
	// repairTimeout bounds how long a node waits for an intact entry from others, which may be starting too.
	repairTimeout = 30 * time.Second
	// repairPause is the pause before nodes that did not answer are asked again.
	repairPause = 250 * time.Millisecond
	// entryTimeout bounds the request to one node, including its connection.
	entryTimeout = 5 * time.Second
)

// RepairerConfig holds the settings of a Repairer. The fields are documented in raft.Config.
type RepairerConfig struct {
	NodeID, DataDir string
	Peers, Join     []string
	Factor          protocol.Factor
	Snapshots       hraft.SnapshotStore
	Logger          *slog.Logger
}

// RepairerMachine reports how far the state machine has applied the log.
type RepairerMachine interface {
	Applied() uint64
}

// Repairer fetches and serves copies of log entries. It is safe for concurrent use.
type Repairer struct {
	config  RepairerConfig
	life    *protocol.Lifetime
	machine RepairerMachine
	store   *logstore.Log
	engine  *engine.Engine
	peers   *network.Network
}

// NewRepairer returns a repairer. The caller must register ServeEntry.
func NewRepairer(config RepairerConfig, life *protocol.Lifetime, machine RepairerMachine, store *logstore.Log, engine *engine.Engine, peers *network.Network) *Repairer {
	return &Repairer{config: config, life: life, machine: machine, store: store, engine: engine, peers: peers}
}

// RepairLog replaces the damaged entries that were found when the log was opened. It must run before Raft starts, which panics on
// such an entry. If there is no copy of an entry that a snapshot and the machine cover, the log is truncated up to it.
func (r *Repairer) RepairLog() error {
	var covered uint64
	if list, err := r.config.Snapshots.List(); err != nil {
		return fmt.Errorf("list snapshots: %w", err)
	} else if len(list) > 0 {
		covered = min(list[0].Index, r.machine.Applied())
	}
	var dropTo uint64
	for _, damage := range r.store.Damaged() {
		entry, err := r.Fetch(damage)
		switch {
		case err == nil:
			err = r.store.Replace(entry)
		case damage.Index <= covered:
			dropTo, err = damage.Index, nil
		}
		if err != nil {
			return err
		}
	}
	if dropTo == 0 {
		return nil
	}
	first, err := r.store.FirstIndex()
	if err != nil {
		return fmt.Errorf("read the raft log's first index: %w", err)
	}
	r.config.Logger.Warn("truncated the start of the raft log to drop a damaged entry that a snapshot covers", "index", dropTo)
	return r.store.DeleteRange(first, dropTo)
}

// Fetch returns an intact copy of a damaged entry from another node.
func (r *Repairer) Fetch(damage logstore.Damage) (*hraft.Log, error) {
	r.config.Logger.Warn("damaged entry in the raft log", "index", damage.Index, "term", damage.Term)
	noCopy := fmt.Errorf("entry %d of the raft log in %s is damaged and no other node has a copy: remove this node "+
		"(nexus cluster remove %s) and let a new node join (nexus cluster init --add)", damage.Index, r.config.DataDir, r.config.NodeID)
	addresses := r.candidates()
	if damage.Term == 0 || r.peers.Client() == nil || len(addresses) == 0 {
		return nil, noCopy
	}
	ctx, cancel := context.WithTimeout(r.life.Context(), r.config.Factor.Scale(repairTimeout))
	defer cancel()
	for {
		entry, silent := r.Ask(ctx, damage, addresses)
		if entry != nil {
			r.config.Logger.Info("replaced the damaged raft log entry", "index", damage.Index)
			return entry, nil
		}
		if len(silent) == 0 || !protocol.Sleep(ctx, repairPause) {
			return nil, noCopy
		}
		addresses = silent // the others have no copy
	}
}

// candidates lists the addresses of the nodes that may have a copy. Before Raft has started, they come from this node's settings,
// its log and its snapshots.
func (r *Repairer) candidates() []string {
	addresses := slices.Concat(r.config.Peers, r.config.Join)
	servers := r.engine.Servers()
	if !r.engine.Started() {
		servers = engine.StoredServers(r.store, r.config.Snapshots)
	}
	for _, server := range servers {
		address := string(server.Address)
		if now, known := r.peers.Address(string(server.ID)); known {
			address = now
		}
		addresses = append(addresses, address)
	}
	slices.Sort(addresses)
	return slices.DeleteFunc(slices.Compact(addresses), func(address string) bool { return address == r.peers.Advertise() || address == "" })
}

// Ask requests an entry from each address in turn. If none has it, silent lists those that gave no definite answer: a node that is
// starting does not serve the method yet.
func (r *Repairer) Ask(ctx context.Context, damage logstore.Damage, addresses []string) (entry *hraft.Log, silent []string) {
	request := binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(nil, damage.Index), damage.Term)
	for _, address := range addresses {
		asking, cancel := context.WithTimeout(ctx, entryTimeout)
		_, answer, err := r.peers.Client().CallAddress(asking, address, protocol.MethodEntry, request)
		cancel()
		found := new(hraft.Log)
		switch {
		case err == nil && logstore.Decode(answer, found) == nil && found.Index == damage.Index && found.Term == damage.Term:
			return found, nil
		case err != nil && peer.CodeOf(err) != protocol.CodeNoEntry:
			silent = append(silent, address)
		}
	}
	return nil, silent
}

// ServeEntry handles protocol.MethodEntry. It returns the requested entry if this node's log has it intact.
func (r *Repairer) ServeEntry(_ context.Context, _ string, request []byte) ([]byte, error) {
	if len(request) != 16 {
		return nil, peer.Refuse(protocol.CodeBadRequest, "a request for an entry must contain its index and term")
	}
	index := binary.BigEndian.Uint64(request)
	term := binary.BigEndian.Uint64(request[8:])
	entry, err := r.store.Entry(index)
	if err != nil || entry.Term != term {
		return nil, peer.Refuse(protocol.CodeNoEntry, "node %s has no intact entry %d of term %d", r.config.NodeID, index, term)
	}
	return logstore.Encode(entry)
}
