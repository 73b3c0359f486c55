package survey

import (
	"context"
	"sync"
	"time"

	hraft "github.com/hashicorp/raft"
	"github.com/vmihailenco/msgpack/v5"

	"github.com/hivellm/nexus/raft/protocol"
	"github.com/hivellm/nexus/raft/reserve"
	"github.com/hivellm/nexus/raft/retention"
)

// firstLevel is the feature level of a node that does not report one.
const firstLevel = 1

// Report is what a node reports about itself: the response of protocol.MethodStatus.
type Report struct {
	Name     string `msgpack:"name"`
	Peer     string `msgpack:"peer"`
	HTTP     string `msgpack:"http"`
	Version  string `msgpack:"version"`
	Applied  uint64 `msgpack:"applied"`
	Commit   uint64 `msgpack:"commit"`
	Last     uint64 `msgpack:"last"` // last index of its log
	DiskFree uint64 `msgpack:"disk_free"`
	Resident uint64 `msgpack:"resident"`
	ClockMs  int64  `msgpack:"clock_ms"` // Unix milliseconds at the time of the answer
	Level    uint32 `msgpack:"level"`    // absent means firstLevel
	Bolt     string `msgpack:"bolt"`

	Revision          string                        `msgpack:"revision"`
	Disk              reserve.State                 `msgpack:"disk"`
	DiskTotal         uint64                        `msgpack:"disk_total"`
	DiskNeeded        uint64                        `msgpack:"disk_needed,omitempty"`
	DiskTight         bool                          `msgpack:"disk_tight,omitempty"`
	DiskStall         time.Duration                 `msgpack:"disk_stall,omitempty"`
	Damaged           bool                          `msgpack:"damaged,omitempty"`
	CertificateExpiry time.Time                     `msgpack:"certificate_expiry,omitempty"`
	AuthorityExpiry   time.Time                     `msgpack:"authority_expiry,omitempty"`
	Term              uint64                        `msgpack:"term"`
	Followers         map[string]retention.Progress `msgpack:"followers"` // nil unless it leads

	clockOffset time.Duration // estimated by the node that asked
}

// AskAll asks the given servers for their reports concurrently. The report of a node that does not answer in time is nil.
func (m *Monitor) AskAll(ctx context.Context, servers []hraft.Server) []*Report {
	ctx, cancel := context.WithTimeout(ctx, Timeout)
	defer cancel()
	answers := make([]*Report, len(servers))
	var asking sync.WaitGroup
	for i, server := range servers {
		asking.Go(func() {
			answers[i] = m.Ask(ctx, string(server.ID))
		})
	}
	asking.Wait()
	return answers
}

// Ask returns the report of one node, or nil if it does not answer before ctx ends.
func (m *Monitor) Ask(ctx context.Context, nodeID string) *Report {
	if nodeID == m.config.NodeID {
		own := m.ownReport()
		return &own
	}
	asked := time.Now()
	answer, err := m.peers.Control(ctx, nodeID, protocol.MethodStatus, nil)
	if err != nil {
		return nil // shown as suspect or dead
	}
	var status Report
	if err := msgpack.Unmarshal(answer, &status); err != nil {
		return nil
	}
	if status.ClockMs != 0 { // assume that it read its clock halfway through the round trip
		status.clockOffset = time.UnixMilli(status.ClockMs).Sub(m.config.Clock().Add(-time.Since(asked) / 2))
	}
	return &status
}

// ServeStatus handles protocol.MethodStatus.
func (m *Monitor) ServeStatus(context.Context, string, []byte) ([]byte, error) {
	return msgpack.Marshal(m.ownReport())
}

// ownReport makes no call to the disk: it is needed most when that hangs.
func (m *Monitor) ownReport() Report {
	status := Report{Name: m.config.Name, Peer: m.peers.Advertise(), HTTP: m.config.HTTPAddress, Version: m.config.Version,
		Applied: m.machine.Applied(), Commit: m.engine.Raft().CommitIndex(),
		Last: m.engine.Raft().LastIndex(), ClockMs: m.config.Clock().UnixMilli(), Level: m.config.Level, Bolt: m.config.BoltAddress}
	status.Revision, status.Disk = m.config.Revision, m.config.Disk.State()
	status.DiskTight, status.DiskStall = m.tight(), m.engine.DiskStall()
	status.Term, status.Followers = m.engine.Raft().CurrentTerm(), m.followers()
	status.CertificateExpiry, status.AuthorityExpiry = m.config.TLS.Expiry()
	status.DiskFree, status.DiskTotal = m.config.Space()
	status.DiskNeeded = m.neededBytes()
	status.Damaged = m.config.Damaged != nil && m.config.Damaged()
	if m.config.ResidentBytes != nil {
		status.Resident = m.config.ResidentBytes()
	}
	return status
}

// followers returns the replication progress of the other members, or nil unless this node leads.
func (m *Monitor) followers() map[string]retention.Progress {
	term, elected := m.engine.Elected()
	if !elected {
		return nil
	}
	all := map[string]retention.Progress{}
	for _, server := range m.engine.Servers() {
		if id := string(server.ID); id != m.config.NodeID {
			if progress, ok := m.progress.Progress(term, id); ok {
				progress.Backlog = m.config.Holds.Status(id)
				all[id] = progress
			}
		}
	}
	return all
}

// CommonLevel returns the highest feature level that this node and all members that answer can apply.
func (m *Monitor) CommonLevel() uint32 {
	level := max(firstLevel, m.config.Level)
	for _, answer := range m.AskAll(m.life.Context(), m.engine.Servers()) {
		if answer != nil {
			level = min(level, max(firstLevel, answer.Level))
		}
	}
	return level
}
