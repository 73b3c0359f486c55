package survey

import (
	"fmt"
	"math"

	"github.com/hivellm/nexus/api/apierror"
)

// DiskError rejects a write that adds data, because a voter is short of disk space (R28).
type DiskError struct {
	Node string
	// Rewrites is set if the write changes more existing data than the disk has room for.
	Rewrites bool
}

// Error implements error.
func (e *DiskError) Error() string {
	if e.Rewrites {
		return fmt.Sprintf("node %s is short of disk space to store the changed nodes and relationships again: change fewer at a time, or free space; reads and deletes still work", e.Node)
	}
	return fmt.Sprintf("node %s is short of disk space: writes that add data are rejected until space is freed; reads and deletes still work", e.Node)
}

// APIError implements apierror.Coded.
func (e *DiskError) APIError() *apierror.Error {
	return apierror.New(apierror.Overloaded, "disk: %s", e.Error())
}

// CheckDisks returns a *DiskError while this node, or a voter in the last survey, is short of disk space. A voter that does not
// answer does not block writes.
func (m *Monitor) CheckDisks() error {
	if m.config.Disk.State().Short() {
		return &DiskError{Node: m.config.Name}
	}
	members := m.Last().Members
	for i := range members {
		if member := &members[i]; member.Voter && member.Disk.Short() && member.ID != m.config.NodeID {
			return &DiskError{Node: member.Title()}
		}
	}
	return nil
}

func (m *Monitor) tight() bool {
	disk, measured := m.config.Disk.(interface{ Tight() bool })
	return measured && disk.Tight()
}

// neededBytes returns the free space below which this node's data must not grow; 0 if its disk is not watched.
func (m *Monitor) neededBytes() uint64 {
	if disk, measured := m.config.Disk.(interface{ NeededBytes() uint64 }); measured {
		return disk.NeededBytes()
	}
	return 0
}

// SlowestApplied returns the lowest applied index of the other healthy members in the last survey; the largest number for none.
func (m *Monitor) SlowestApplied() uint64 {
	lowest := uint64(math.MaxUint64)
	for _, member := range m.Last().Members {
		if member.ID != m.config.NodeID && member.Healthy() {
			lowest = min(lowest, member.AppliedIndex)
		}
	}
	return lowest
}
