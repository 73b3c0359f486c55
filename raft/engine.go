package raft

import (
	"fmt"

	hraft "github.com/hashicorp/raft"

	"github.com/hivellm/nexus/raft/disk"
)

// engine is one instance of the Raft library with its transport. A node runs one at a time; a rebuild replaces it.
type engine struct {
	raft    *hraft.Raft
	streams *streamLayer      // nil without a peer port
	network *orderedTransport // nil without a peer port
}

// raft returns the current instance.
func (n *Node) raft() *hraft.Raft { return n.engine.Load().raft }

// startEngine checks the data directory (R24) and starts an instance.
func (n *Node) startEngine() (*engine, error) {
	last, err := n.store.LastIndex()
	if err != nil {
		return nil, fmt.Errorf("read the raft log's last index: %w", err)
	}
	first, err := n.store.FirstIndex()
	if err != nil {
		return nil, fmt.Errorf("read the raft log's first index: %w", err)
	}
	if n.config.BeforeStart != nil {
		if err := n.config.BeforeStart(first, last, n.config.Snapshots); err != nil {
			return nil, err
		}
	}
	if err := n.refuseMissingEntries(); err != nil {
		return nil, err
	}
	if err := n.continueFromSnapshot(first, last); err != nil {
		return nil, err
	}
	cache := timedLog{disk.NewCache(n.store), n.latencies.sync}
	e := &engine{}
	var transport hraft.Transport
	if n.listener == nil {
		_, transport = hraft.NewInmemTransport(hraft.ServerAddress(n.config.NodeID))
	} else {
		transport = n.network(e)
	}
	err = n.store.Scan(func() error {
		e.raft, err = hraft.NewRaft(n.config.library(n.notify), watchedMachine{n.machine, &n.committedTo}, cache, promisedStore{n.store, n.promises}, n.snapshots, transport)
		return err
	})
	if err != nil {
		if e.network != nil {
			_ = e.network.Close() // the error of the start matters more
		}
		return nil, fmt.Errorf("start raft: %w", err)
	}
	if e.network != nil {
		e.network.instance.Store(e.raft)
	}
	return e, nil
}

// network creates the transport over the shared peer port.
func (n *Node) network(e *engine) hraft.Transport {
	e.streams = newStreamLayer(n)
	network := hraft.NewNetworkTransportWithConfig(&hraft.NetworkTransportConfig{
		ServerAddressProvider: serverAddresses{n},
		Logger:                libraryLogger(n.config.Logger),
		Stream:                e.streams,
		MaxPool:               3,
		MaxRPCsInFlight:       1, // pipelining can deadlock
		Timeout:               transportTimeout,
	})
	e.network = newOrderedTransport(recordingTransport{network, &n.replication})
	return e.network
}

// continueFromSnapshot makes the log count its growth from the newest snapshot. A log that the snapshot supersedes is
// deleted, as the library does after installing one unless a crash comes first.
func (n *Node) continueFromSnapshot(first, last uint64) error {
	list, err := n.config.Snapshots.List()
	if err != nil {
		return fmt.Errorf("list snapshots: %w", err)
	}
	if len(list) == 0 {
		n.store.Snapshotted(0)
		return nil
	}
	n.store.Snapshotted(list[0].Index)
	if superseded(n.store, last, list[0]) {
		return n.store.DeleteRange(first, last)
	}
	return nil
}

// superseded reports whether a log with a last index does not lead up to a snapshot: it ends before it, so that the next entry
// would leave a gap, or has an entry of another term in its place, so that its end was never committed.
func superseded(store *disk.Log, last uint64, snapshot *hraft.SnapshotMeta) bool {
	if last < snapshot.Index {
		return last != 0
	}
	entry, err := store.Entry(snapshot.Index) // not found if the log begins after it
	return err == nil && entry.Term != snapshot.Term
}

// stop closes the instance's connections first, because its goroutines may be blocked on them.
func (e *engine) stop() {
	future := e.raft.Shutdown()
	if e.network != nil {
		_ = e.network.Close() // the error only says that the layer was closed
		e.network.CloseStreams()
		_ = e.streams.Close()
	}
	_ = future.Error() // only waits: the error is always nil
}

// requestRebuild asks for a new instance because of a fault in this one.
func (n *Node) requestRebuild(reason string) {
	select {
	case n.rebuild <- reason:
	default: // already requested
	}
}

// rebuildEngine replaces the instance. It runs in the maintenance goroutine.
func (n *Node) rebuildEngine(reason string) {
	n.config.Logger.Warn("rebuilding the raft instance", "reason", reason)
	n.engine.Load().stop()
	fresh, err := n.startEngine()
	if err != nil {
		n.config.Fatal(fmt.Sprintf("raft instance could not be rebuilt: %v", err))
		return
	}
	n.engine.Store(fresh)
	n.transfers.forget()
	n.rebuilt.Add(1)
}
