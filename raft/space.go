package raft

import "github.com/hivellm/nexus/raft/reserve"

// Disk reports the free space of the data directory's disk. *reserve.Reserve implements it.
type Disk interface {
	State() reserve.State
	// Await blocks until there is free space, and returns false if the node stops first.
	Await() bool
}

// spareDisk returns the room for log that is kept for readers, and whether the disk is short. A Disk that does not measure that room
// has none.
func (c Config) spareDisk() (spareBytes int64, short bool) {
	if disk, measured := c.Disk.(interface{ SpareBytes() int64 }); measured {
		spareBytes = disk.SpareBytes()
	}
	return spareBytes, c.Disk.State().Short()
}

// scarceDisk is reserve.Reserve.Scarce. A Disk without that method is scarce only while it is short.
func (c Config) scarceDisk() bool {
	if disk, measured := c.Disk.(interface{ Scarce() bool }); measured {
		return disk.Scarce()
	}
	return c.Disk.State().Short()
}

// DiskScarce reports whether this node should free the space of deleted data at once.
func (n *Node) DiskScarce() bool { return n.config.scarceDisk() }

// claimDisk is reserve.Reserve.Claim. A Disk without that method accepts every snapshot.
func (c Config) claimDisk(sizeBytes uint64) (missingBytes uint64) {
	if disk, measured := c.Disk.(interface{ Claim(uint64) uint64 }); measured {
		return disk.Claim(sizeBytes)
	}
	return 0
}

// roomMaker finds room for the snapshots that this node needs.
type roomMaker struct{ *Node }

// makeRoom answers a leader that asks for room for a snapshot. If only the old store is in the way, that is discarded. The snapshot
// holds everything that the store does, so nothing is lost while a majority keeps the data. Without one, the old store may be
// the only other copy, and the operator decides.
func (n roomMaker) makeRoom(sizeBytes uint64) (missingBytes uint64) {
	c := n.config
	missingBytes = c.claimDisk(sizeBytes)
	if missingBytes == 0 || c.DiscardStore == nil || !c.DiscardAlone && !n.othersHoldTheData() {
		return missingBytes
	}
	discarded, err := c.DiscardStore(missingBytes)
	if err != nil {
		c.Logger.Error("could not make room for a snapshot", "error", err)
	}
	if !discarded {
		return missingBytes
	}
	c.Logger.Warn("deleted this node's outdated store to make room for a snapshot", "missing_bytes", missingBytes)
	return c.claimDisk(sizeBytes)
}

// othersHoldTheData reports whether a majority of the voters, without this node, is healthy, undamaged, and has applied more than it.
func (n roomMaker) othersHoldTheData() bool {
	status := n.monitor.Status(n.life.Context())
	holders := 0
	for _, m := range status.Members {
		if m.Voter && m.ID != n.config.NodeID && m.Healthy() && !m.Damaged && m.AppliedIndex > n.machine.Applied() {
			holders++
		}
	}
	return holders >= status.Voters().Majority()
}

// SnapshotRoomBytes returns the size of the largest snapshot that this node could receive beside its store; false if that is unknown.
func (n *Node) SnapshotRoomBytes() (uint64, bool) {
	disk, measured := n.config.Disk.(interface{ SnapshotRoomBytes() (uint64, error) })
	if !measured {
		return 0, false
	}
	room, err := disk.SnapshotRoomBytes()
	return room, err == nil
}

// measuredDisk is reserve.Reserve.Measured, which makes no call. The sizes of a Disk without that method are 0.
func (c Config) measuredDisk() (freeBytes, totalBytes uint64) {
	if disk, measured := c.Disk.(interface{ Measured() (uint64, uint64) }); measured {
		return disk.Measured()
	}
	return 0, 0
}

// unwatchedDisk is the disk of a node without a reserve, as it was at the start.
type unwatchedDisk struct{ freeBytes, totalBytes uint64 }

func (d unwatchedDisk) Measured() (freeBytes, totalBytes uint64) { return d.freeBytes, d.totalBytes }

func (unwatchedDisk) State() reserve.State { return "" }

func (unwatchedDisk) Await() bool { return false }
