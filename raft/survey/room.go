package survey

import (
	"math"
	"sync"

	"github.com/hivellm/nexus/tenancy"
)

// claims counts the bytes that this leader has admitted, and that the last survey may not have seen on the disks yet.
type claims struct {
	mu              sync.Mutex // guards the next fields
	recent, earlier period     // since the last survey, and between that and the one before
}

type period struct {
	total    uint64
	small    uint64 // the part of total that is within each tenant's first smallClaimBytes
	byTenant map[tenancy.ID]uint64
}

func (c *claims) age() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.recent, c.earlier = period{}, c.recent
}

// add counts a claim. The caller holds mu.
func (c *claims) add(tenant tenancy.ID, sizeBytes uint64) {
	if c.recent.byTenant == nil {
		c.recent.byTenant = map[tenancy.ID]uint64{}
	}
	c.recent.total += sizeBytes
	c.recent.small += min(sizeBytes, less(smallClaimBytes, c.recent.byTenant[tenant]))
	c.recent.byTenant[tenant] += sizeBytes
}

// A busy tenant leaves sparedBytes of the room, or half of it. Of that, each tenant may claim smallClaimBytes.
const sparedBytes, smallClaimBytes = 32 << 20, 1 << 20

// left returns what a tenant may still claim of the room. The room has often shrunk by claims that still count, so small claims do not
// depend on the large ones. So a busy tenant cannot get the small writes of its neighbours refused, or end their streams. The caller holds mu.
func (c *claims) left(tenant tenancy.ID, room uint64) uint64 {
	own := c.recent.byTenant[tenant] + c.earlier.byTenant[tenant]
	share := less(room, c.recent.total+c.earlier.total-own)
	share -= min(share/2, sparedBytes)
	spared := less(min(room/2, sparedBytes), c.recent.small+c.earlier.small)
	return max(less(share, own), min(spared, less(smallClaimBytes, own)))
}

// less subtracts, and stops at zero.
func less(a, b uint64) uint64 { return a - min(a, b) }

// RoomBytes returns the largest size that ClaimRoom would accept now for a delete.
func (m *Monitor) RoomBytes(tenant tenancy.ID) uint64 {
	room, _ := m.measuredRoom()
	m.claims.mu.Lock()
	defer m.claims.mu.Unlock()
	return m.claims.left(tenant, room)
}

// ClaimRoom announces that a tenant will add so many bytes to every disk. It returns a *DiskError if that is more than its share of
// what a voter's disk can take.
//
// storedBytes is what the tenant has already, or 0 for a write that frees more than it adds. The tenant leaves half as much of the room
// untouched, up to sparedBytes and the size of the reserve. A share of the room alone would not do, since the tenant could take that share again and again.
func (m *Monitor) ClaimRoom(tenant tenancy.ID, sizeBytes, storedBytes uint64) error {
	room, node := m.measuredRoom()
	room = less(room, min(storedBytes/2, sparedBytes, m.reserveBytes()))
	c := &m.claims
	c.mu.Lock()
	defer c.mu.Unlock()
	if sizeBytes > c.left(tenant, room) {
		return &DiskError{Node: node}
	}
	c.add(tenant, sizeBytes)
	return nil
}

// ClaimRewrite is ClaimRoom for records that replace others, whose old copies take room until they are compacted. laterBytes must fit
// as well, and are not claimed yet. The claim fails only if the quorum depends on a voter without that room, so that one full disk
// stops no update.
func (m *Monitor) ClaimRewrite(tenant tenancy.ID, sizeBytes, laterBytes uint64) error {
	members := m.Last().Members
	own := m.ownDisk()
	c := &m.claims
	c.mu.Lock()
	defer c.mu.Unlock()
	voters := 0
	roomy := 0
	lacking := ""
	for i := range members {
		member, disk := &members[i], &members[i]
		if !member.Voter {
			continue
		}
		voters++
		if member.ID == m.config.NodeID {
			disk = &own
		}
		if measured := disk.DiskNeeded > 0 || disk.diskTight; measured && sizeBytes+laterBytes > c.left(tenant, m.roomOf(disk)) {
			lacking = member.Title()
		} else if member.Healthy() {
			roomy++
		}
	}
	if lacking != "" && roomy <= voters/2 {
		return &DiskError{Node: lacking, Rewrites: true}
	}
	c.add(tenant, sizeBytes)
	return nil
}

// ownDisk returns a member that has only the last measurement of this node's disk.
func (m *Monitor) ownDisk() Member {
	own := Member{Disk: m.config.Disk.State(), DiskNeeded: m.neededBytes(), diskTight: m.tight()}
	own.DiskFree, _ = m.config.Space()
	return own
}

// measuredRoom returns the least that a voter's disk can take, and the name of that voter.
func (m *Monitor) measuredRoom() (least uint64, node string) {
	own := m.ownDisk()
	least = m.roomOf(&own)
	node = m.config.Name
	members := m.Last().Members
	for i := range members {
		member := &members[i]
		if room := m.roomOf(member); room < least && member.Voter && member.ID != m.config.NodeID {
			least = room
			node = member.Title()
		}
	}
	return least, node
}

// roomOf returns what a disk can take before it becomes short, or if it is short, before it becomes tight (reserve.Reserve.Tight).
func (m *Monitor) roomOf(member *Member) uint64 {
	switch {
	case member.diskTight, member.DiskNeeded == 0 && member.Disk.Short():
		return 0
	case member.DiskNeeded == 0: // it is not watched, or did not answer
		return math.MaxInt64
	case !member.Disk.Short(): // a write that made it short would get the writes of all other tenants refused
		return less(member.DiskFree, member.DiskNeeded)
	}
	reserveBytes := min(member.DiskNeeded, m.reserveBytes()) // members do not report their reserve, which is at most what they need
	return member.DiskFree - min(member.DiskFree, member.DiskNeeded-reserveBytes/2)
}

// reserveBytes returns the size of this node's reserve, or the largest number if that is unknown.
func (m *Monitor) reserveBytes() uint64 {
	if disk, measured := m.config.Disk.(interface{ SizeBytes() uint64 }); measured {
		return disk.SizeBytes()
	}
	return math.MaxUint64
}
