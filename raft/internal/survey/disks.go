package survey

import "fmt"

// DiskError rejects a write that adds data, because a voter is short of disk space (R28).
type DiskError struct{ Node string }

// Error implements error.
func (e *DiskError) Error() string {
	return fmt.Sprintf("node %s is short of disk space: writes that add data are rejected until space is freed; reads and deletes still work", e.Node)
}

// CheckDisks returns a *DiskError while this node, or a voter in the last survey, is short of disk space. A voter that does not
// answer does not block writes.
func (m *Monitor) CheckDisks() error {
	if m.config.Disk.State().Short() {
		return &DiskError{m.config.Name}
	}
	members := m.Last().Members
	for i := range members {
		if member := &members[i]; member.Voter && member.Disk.Short() && member.ID != m.config.NodeID {
			return &DiskError{member.Title()}
		}
	}
	return nil
}
