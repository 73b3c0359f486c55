package membership

import (
	"context"
	"fmt"
	"sync"

	"github.com/hivellm/nexus/raft/internal/engine"
	"github.com/hivellm/nexus/raft/logstore"
	"github.com/hivellm/nexus/raft/protocol"
	"github.com/hivellm/nexus/raft/survey"
)

// dataHolderKey is the prefix of the keys in raft.db that record which nodes held data.
const dataHolderKey = "nexus/seen/"

// DataHolders records which other nodes have held data. A voter that has lost its data directory no longer knows which entries it
// acknowledged or for whom it voted, and could contradict both if it returned under its old id. It is safe for concurrent use.
type DataHolders struct {
	config  Config
	life    *protocol.Lifetime
	store   *logstore.Log
	engine  *engine.Engine
	monitor *survey.Monitor

	mu    sync.Mutex
	known map[string]bool // guarded by mu; a cache of raft.db, with at most one entry per past or present member
}

// NewDataHolders returns the records in store. The caller must call Refresh periodically.
func NewDataHolders(config Config, life *protocol.Lifetime, store *logstore.Log, engine *engine.Engine, monitor *survey.Monitor) *DataHolders {
	return &DataHolders{config: config, life: life, store: store, engine: engine, monitor: monitor, known: map[string]bool{}}
}

// Has reports whether this node has recorded that the given node held data.
func (h *DataHolders) Has(nodeID string) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.known[nodeID] {
		return true
	}
	value, err := h.store.GetUint64([]byte(dataHolderKey + nodeID))
	if err != nil || value == 0 {
		return false // usually not found; an unreadable log fails elsewhere
	}
	h.known[nodeID] = true
	return true
}

// Record records in raft.db that a node holds data.
func (h *DataHolders) Record(nodeID string) error {
	if err := h.store.SetUint64([]byte(dataHolderKey+nodeID), 1); err != nil {
		return fmt.Errorf("record that node %s holds data: %w", nodeID, err)
	}
	h.mu.Lock() // only now, so that probes are answered while the disk stalls
	defer h.mu.Unlock()
	h.known[nodeID] = true
	return nil
}

// Refresh asks each member that is not recorded yet whether it has applied anything, and records those that have.
func (h *DataHolders) Refresh() {
	for _, server := range h.engine.Servers() {
		id := string(server.ID)
		if id == h.config.NodeID || h.Has(id) {
			continue
		}
		ctx, cancel := context.WithTimeout(h.life.Context(), survey.Timeout)
		status := h.monitor.Ask(ctx, id)
		cancel()
		if status == nil || status.Applied == 0 {
			continue
		}
		if err := h.Record(id); err != nil {
			h.config.Logger.Warn("could not record that a member holds data", "error", err.Error())
		}
	}
}
