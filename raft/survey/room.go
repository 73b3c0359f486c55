package survey

import (
	"math"
	"sync"
)

// claims counts the bytes that this leader has admitted, and that the last survey may not have seen on the disks yet.
type claims struct {
	mu              sync.Mutex // guards the next fields
	recent, earlier uint64     // since the last survey, and between that and the one before
}

func (c *claims) age() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.recent, c.earlier = 0, c.recent
}

// RoomBytes returns the largest size that ClaimRoom would accept now.
func (m *Monitor) RoomBytes() uint64 {
	room, _ := m.measuredRoom()
	m.claims.mu.Lock()
	defer m.claims.mu.Unlock()
	return room - min(room, m.claims.recent+m.claims.earlier)
}

// ClaimRoom announces that so many bytes will be added to every disk. It returns a *DiskError if a voter's disk would become tight.
func (m *Monitor) ClaimRoom(sizeBytes uint64) error {
	room, node := m.measuredRoom()
	m.claims.mu.Lock()
	defer m.claims.mu.Unlock()
	if m.claims.recent+m.claims.earlier+sizeBytes > room {
		return &DiskError{node}
	}
	m.claims.recent += sizeBytes
	return nil
}

// measuredRoom returns the least that a voter's disk can take before it is tight (reserve.Reserve.Tight), and the name of that voter.
func (m *Monitor) measuredRoom() (least uint64, node string) {
	own := Member{Disk: m.config.Disk.State(), DiskNeeded: m.neededBytes(), diskTight: m.tight()}
	own.DiskFree, _ = m.config.Space()
	least, node = m.roomOf(&own), m.config.Name
	members := m.Last().Members
	for i := range members {
		member := &members[i]
		if room := m.roomOf(member); room < least && member.Voter && member.ID != m.config.NodeID {
			least, node = room, member.Title()
		}
	}
	return least, node
}

func (m *Monitor) roomOf(member *Member) uint64 {
	switch {
	case member.diskTight, member.DiskNeeded == 0 && member.Disk.Short():
		return 0
	case member.DiskNeeded == 0: // it is not watched, or did not answer
		return math.MaxInt64
	}
	reserveBytes := member.DiskNeeded // members do not report their reserve, which is at most that
	if disk, measured := m.config.Disk.(interface{ SizeBytes() uint64 }); measured {
		reserveBytes = min(reserveBytes, disk.SizeBytes())
	}
	return member.DiskFree - min(member.DiskFree, member.DiskNeeded-reserveBytes/2)
}
