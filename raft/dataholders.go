package raft

import (
	"context"
	"fmt"
	"sync"

	hraft "github.com/hashicorp/raft"

	"github.com/hivellm/nexus/raft/peer"
)

// dataHolderKey is the prefix of the keys in raft.db that record which nodes held data.
const dataHolderKey = "nexus/seen/"

// dataHolders remembers which other nodes have held data. A voter that lost its data directory has forgotten which
// entries it acknowledged and for whom it voted. If it came back under its old id, it could undo both.
type dataHolders struct {
	mu    sync.Mutex
	known map[string]bool // guarded by mu; a cache of raft.db, with at most one entry per member that ever was
}

// heldData reports whether, as far as this node knows, a node has held data.
func (n *Node) heldData(nodeID string) bool {
	n.dataHolders.mu.Lock()
	defer n.dataHolders.mu.Unlock()
	if n.dataHolders.known[nodeID] {
		return true
	}
	value, err := n.store.GetUint64([]byte(dataHolderKey + nodeID))
	if err != nil || value == 0 {
		return false // usually not found; an unreadable log fails elsewhere
	}
	n.dataHolders.known[nodeID] = true
	return true
}

// recordHeldData records in raft.db that a node holds data.
func (n *Node) recordHeldData(nodeID string) error {
	n.dataHolders.mu.Lock()
	defer n.dataHolders.mu.Unlock()
	if err := n.store.SetUint64([]byte(dataHolderKey+nodeID), 1); err != nil {
		return fmt.Errorf("record that node %s holds data: %w", nodeID, err)
	}
	n.dataHolders.known[nodeID] = true
	return nil
}

// recordDataHolders records which members hold data. Once it knows that all do, it asks nobody.
func (n *Node) recordDataHolders() {
	for _, server := range n.servers() {
		id := string(server.ID)
		if id == n.config.NodeID || n.heldData(id) {
			continue
		}
		ctx, cancel := context.WithTimeout(n.ctx, statusTimeout)
		status := n.askStatus(ctx, id)
		cancel()
		if status == nil || status.Applied == 0 {
			continue
		}
		if err := n.recordHeldData(id); err != nil {
			n.config.Logger.Warn("could not record that a member holds data", "error", err.Error())
		}
	}
}

// refuseLostData returns an error if this node's data directory is empty but another node remembers that this node
// held data. It runs before the library starts.
func (n *Node) refuseLostData() error {
	addresses := append(append([]string(nil), n.config.Peers...), n.config.Join...)
	existing, err := hraft.HasExistingState(n.store, n.store, n.config.Snapshots)
	if err != nil {
		return fmt.Errorf("look for raft state: %w", err)
	}
	n.hadState = existing
	if existing || n.client == nil || len(addresses) == 0 {
		return nil
	}
	for _, found := range n.probeAll(addresses) {
		if peer.CodeOf(found.err) == peer.CodeRemoved {
			return fmt.Errorf("node %s: %w", n.config.NodeID, errRemoved)
		}
		if found.err == nil && found.answer.Seen {
			return fmt.Errorf("data directory %s is empty, but node %s remembers that node %s held data: "+
				"a node that lost its data must be removed (nexus cluster remove %s) and join again under a new id "+
				"(nexus cluster init --add)", n.config.DataDir, found.answer.Node, n.config.NodeID, n.config.NodeID)
		}
	}
	return nil
}
