package raft

import (
	"errors"
	"fmt"
	"time"

	hraft "github.com/hashicorp/raft"

	"github.com/hivellm/nexus/raft/disk"
	"github.com/hivellm/nexus/raft/reserve"
)

const (
	// maintenanceEvery is the time between two rounds of maintenance.
	maintenanceEvery = time.Second
	// compactBytes and compactEntries trigger a snapshot (R26).
	compactBytes   = 64 << 20
	compactEntries = 8192
	// trailingBytes is roughly how much log is kept behind a snapshot, for followers that are slightly behind.
	trailingBytes = 64 << 20
	// minTrailing and maxTrailing bound the same as a number of entries.
	minTrailing = 128
	maxTrailing = 1 << 16
	// compactRetry is the pause after a failed snapshot.
	compactRetry = 10 * time.Second
	// reclaimEvery is the time between snapshots on a disk that is low; flushBytes is about the most that one writes.
	reclaimEvery = 15 * time.Second
	flushBytes   = 16 << 20
)

// maintenanceLoop compacts the log, rebuilds a stuck instance, promotes learners, closes the connections of removed
// members, gives leadership away if this node is unfit, and stops the node if its machine belongs to another cluster.
func (n *Node) maintenanceLoop() {
	every := time.NewTicker(maintenanceEvery)
	defer every.Stop()
	learners := &promotion{closeSince: map[string]time.Time{}}
	clocks := &clockWatch{}
	var notBefore time.Time
	reclaimed := time.Now()
	for {
		select {
		case reason := <-n.rebuild:
			n.rebuildEngine(reason)
			continue
		case <-every.C:
		case <-n.ctx.Done():
			return
		}
		n.checkCluster()
		n.recordDataHolders()
		n.checkRemovals()
		reclaimed = n.reclaim(reclaimed)
		if time.Now().After(notBefore) {
			if err := n.maintainLog(); err != nil {
				n.config.Logger.Warn("could not compact, move or convert the raft log", "error", err.Error())
				notBefore = time.Now().Add(compactRetry)
			}
		}
		learners.check(n)
		n.checkFitness(clocks)
	}
}

// checkCluster stops a node that has received the log of another cluster.
func (n *Node) checkCluster() {
	if id := n.machine.ClusterID(); id != "" && id != n.config.ClusterID {
		n.config.Fatal(fmt.Sprintf("the replicated log belongs to cluster %s, but this node's files are for cluster %s", id, n.config.ClusterID))
	}
}

// maintainLog compacts the log when that is due, and brings it into each newer format once the cluster allows that.
func (n *Node) maintainLog() (err error) {
	if n.compactionDue() {
		err = n.Compact()
	}
	if n.machine.AllowsSegments() {
		err = errors.Join(err, n.store.MoveToSegments())
	}
	if allows := n.config.AllowsStableConversion; allows != nil && n.store.InSegments() && allows() {
		err = errors.Join(err, n.store.ConvertStable())
	}
	return err
}

// reclaim asks for snapshots while the disk is low, and returns since when it waits for the next. Without growth none would be
// due, and the last snapshot and the log would keep all that is deleted meanwhile.
func (n *Node) reclaim(last time.Time) time.Time {
	if n.DiskState() != reserve.Low {
		return time.Now()
	}
	_, unflushed := n.store.Since()
	if free, _, err := disk.Space(n.config.DataDir); err != nil || free < min(unflushed, flushBytes) || time.Since(last) < reclaimEvery {
		return last
	}
	n.AskCompact()
	return time.Now()
}

func (n *Node) compactionDue() bool {
	entries, sizeBytes := n.store.Since()
	return entries >= compactEntries || sizeBytes >= compactBytes || n.compactAsked.Load()
}

// overdueFactor is by how much the log must have outgrown the size for a snapshot before that is a fault.
const overdueFactor = 4

// SinceSnapshot returns the size of the log after the last snapshot, and whether another should long have been taken.
func (n *Node) SinceSnapshot() (sizeBytes uint64, overdue bool) {
	entries, sizeBytes := n.store.Since()
	return sizeBytes, entries >= overdueFactor*compactEntries || sizeBytes >= overdueFactor*compactBytes
}

// Compact takes a snapshot now and deletes all but about 64 MiB of the log behind it.
func (n *Node) Compact() error {
	if err := n.adaptTrailing(); err != nil {
		return err
	}
	asked := n.compactAsked.Swap(false)
	err := n.await(n.raft().Snapshot())
	if err != nil && asked {
		n.compactAsked.Store(true)
	}
	switch {
	case errors.Is(err, hraft.ErrNothingNewToSnapshot):
		return nil
	case err != nil:
		return fmt.Errorf("snapshot: %w", err)
	}
	n.store.Snapshotted(n.compactedTo.Load())
	return nil
}

// AskCompact requests a snapshot soon, whatever the size of the log. Once the machine's store has been replaced, the
// existing snapshot is one of the old store.
func (n *Node) AskCompact() { n.compactAsked.Store(true) }

// adaptTrailing converts trailingBytes into a number of entries, using the mean size of those since the last snapshot.
func (n *Node) adaptTrailing() error {
	entries, sizeBytes := n.store.Since()
	if entries == 0 {
		return nil
	}
	settings := n.raft().ReloadableConfig()
	settings.TrailingLogs = trailingEntries(entries, sizeBytes)
	if n.DiskState().Short() {
		settings.TrailingLogs = maxAppendEntries
	}
	if err := n.raft().ReloadConfig(settings); err != nil {
		return fmt.Errorf("set trailing logs: %w", err)
	}
	return nil
}

func trailingEntries(entries, sizeBytes uint64) uint64 {
	mean := max(1, sizeBytes/max(1, entries))
	return min(max(trailingBytes/mean, minTrailing), maxTrailing)
}
