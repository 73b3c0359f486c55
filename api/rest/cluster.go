package rest

import (
	"encoding/hex"
	"fmt"
	"math"
	"net/http"
	"time"

	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/api/admin/health"
	"github.com/hivellm/nexus/api/admission/control"
	"github.com/hivellm/nexus/api/cells"
	"github.com/hivellm/nexus/api/cluster/digest"
	"github.com/hivellm/nexus/api/cluster/members"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/raft/retention"
	"github.com/hivellm/nexus/raft/survey"
)

// clusterHandlers serves the state and the settings of the cluster.
type clusterHandlers struct {
	service *api.Service
	router  *cells.Router
	nodeID  string
}

func (clusterHandlers) From(s *Server) clusterHandlers {
	return clusterHandlers{s.service, s.cells, s.nodeID}
}

func progressRowOf(p *retention.Progress) *types.Progress {
	if p == nil {
		return nil
	}
	row := &types.Progress{SilenceMs: p.Silence.Milliseconds(), EntriesPerSecond: int64(p.EntriesPerSecond), BytesPerSecond: int64(p.BytesPerSecond)}
	row.SnapshotBytes = p.Backlog.SnapshotBytes
	row.SentBytes = p.Backlog.SentBytes
	row.LogBytes = p.Backlog.LogBytes
	row.CaughtUpInMs = p.Backlog.Left.Milliseconds()
	row.SlowsWrites = p.Backlog.Slowing
	row.MissingBytes = p.MissingBytes
	if p.Left >= 0 {
		row.LeftMs = new(p.Left.Milliseconds())
	}
	return row
}

func daysLeft(expiry time.Time) *int64 {
	if expiry.IsZero() {
		return nil
	}
	return new(int64(math.Floor(health.DaysLeft(expiry))))
}

func memberRows(members []survey.Member) []types.Member {
	rows := make([]types.Member, 0, len(members))
	for _, m := range members {
		row := types.Member{
			ID: m.ID, Name: m.Name, HTTP: m.HTTP, Peer: m.Peer, State: m.State, Role: m.Role,
			AppliedIndex: m.AppliedIndex, Behind: m.Behind, Version: m.Version,
			DiskFree: m.DiskFree, ResidentBytes: m.ResidentBytes, FeatureLevel: m.Level,
			Revision: m.Revision, Stalled: m.Stalled, Disk: string(m.Disk), DiskTotal: m.DiskTotal, ClockOffsetMs: m.ClockOffset.Milliseconds(),
			CertificateDays: daysLeft(m.CertificateExpiry), AuthorityDays: daysLeft(m.AuthorityExpiry),
			Progress: progressRowOf(m.Progress), Note: health.Note(m), DiskStallMs: m.DiskStall.Milliseconds(),
		}
		if m.LastContact >= 0 {
			ms := m.LastContact.Milliseconds()
			row.LastContactMs = &ms
		}
		rows = append(rows, row)
	}
	return rows
}

func hubRowOf(s control.Status) types.Hub {
	row := types.Hub{State: string(s.State), Outbox: s.Outbox, Breaker: orNull(string(s.Breaker)), Problem: s.Problem}
	if !s.LastPull.IsZero() {
		row.LastPull = timestamp(s.LastPull.UnixMilli())
	}
	return row
}

func (h clusterHandlers) status(c *call) error {
	status, err := h.service.ClusterStatus(c.context, c.principal)
	if err != nil {
		return err
	}
	hub, err := h.service.ControlStatus(c.context, c.principal)
	if err != nil {
		return err
	}
	features := h.service.FeaturesOf(status)
	words := health.Summarize(status)
	return c.answer(http.StatusOK, types.Cluster{
		Condition: string(words.Condition), Summary: words.Text, Next: words.Next, Stale: c.stale(),
		ClusterID: status.ClusterID, Leader: orNull(status.Leader), Term: status.Term, CommitIndex: status.CommitIndex,
		Quorum: status.Quorum, FailuresTolerated: status.FailuresTolerated,
		Nodes: memberRows(status.Members), HiveHub: hubRowOf(hub),
		FeatureLevel: features.Level, PossibleLevel: features.Possible, Unreadable: unreadableRowsOf(features),
		Backups: h.service.Health().Backups(), Cell: cellName(h.router),
	})
}

func unreadableRowsOf(f members.Features) types.UnreadableRows {
	rows := types.UnreadableRows{Count: f.Unreadable, Last: make([]types.Unreadable, 0, len(f.Last))}
	for _, u := range f.Last {
		rows.Last = append(rows.Last, types.Unreadable(u))
	}
	return rows
}

func (h clusterHandlers) repairTime(c *call) error {
	done, err := h.service.RepairTime(c.context, c.principal)
	if err != nil {
		return err
	}
	return c.answer(http.StatusOK, done)
}

// finalizeUpgrade is POST /cluster/upgrade: it raises the cluster's feature level to what all members support.
func (h clusterHandlers) finalizeUpgrade(c *call) error {
	level, err := h.service.FinalizeUpgrade(c.context, c.principal)
	if err != nil {
		return err
	}
	return c.answer(http.StatusOK, types.Upgrade{FeatureLevel: level})
}

func (h clusterHandlers) members(c *call) error {
	status, err := h.service.ClusterStatus(c.context, c.principal)
	if err != nil {
		return err
	}
	return c.answer(http.StatusOK, types.MemberList{Members: memberRows(status.Members)})
}

func differenceRows(list []digest.Difference) []types.Difference {
	rows := make([]types.Difference, 0, len(list))
	for _, d := range list {
		rows = append(rows, types.Difference{
			Node: orNull(d.Node), TenantID: d.Place.Tenant.String(), DatabaseID: uint32(d.Place.Database), MarkIndex: d.Index,
		})
	}
	return rows
}

func (h clusterHandlers) digest(c *call) error {
	applied, list, err := h.service.ClusterDigest(c.context, c.principal)
	if err != nil {
		return err
	}
	differences, err := h.service.ClusterDifferences(c.principal)
	if err != nil {
		return err
	}
	rows := make([]types.Digest, 0, len(list))
	for _, d := range list {
		rows = append(rows, types.Digest{
			TenantID: d.Tenant.String(), Database: d.Name,
			Version: fmt.Sprintf("%d.%d", d.Meta.Stamp.Term, d.Meta.Stamp.Sequence),
			Digest:  hex.EncodeToString(d.Meta.Digest[:]),
			Nodes:   d.Meta.Nodes, Relationships: d.Meta.Relationships, Bytes: d.Meta.Bytes,
			Damaged: d.Damaged, ReadOnly: d.ReadOnly,
		})
	}
	return c.answer(http.StatusOK, types.DigestList{Node: h.nodeID, AppliedIndex: applied, Databases: rows, Differences: differenceRows(differences)})
}

// transferLeadership is POST /cluster/leader {"node"?}. Without a node, the cluster chooses one.
func (h clusterHandlers) transferLeadership(c *call) error {
	var request types.LeaderRequest
	if err := c.decodeOptional(&request); err != nil {
		return err
	}
	if err := h.service.TransferLeadership(c.context, c.principal, request.Node); err != nil {
		return err
	}
	return c.answer(http.StatusOK, types.Leader{Node: orNull(request.Node)})
}

// doctor is GET /cluster/doctor: all checks, on all nodes.
func (h clusterHandlers) doctor(c *call) error {
	diagnosis, err := h.service.Health().Diagnose(c.context, c.principal)
	if err != nil {
		return err
	}
	return c.answer(http.StatusOK, diagnosis)
}

func (h clusterHandlers) limits(c *call) error {
	limit, err := h.service.DatabaseLimit(c.context, c.principal)
	if err != nil {
		return err
	}
	return c.answer(http.StatusOK, types.ClusterLimits{MaxDatabaseBytes: limitToWire(limit)})
}

func (h clusterHandlers) changeLimits(c *call) error {
	var request types.ClusterLimits
	if err := c.decode(&request); err != nil {
		return err
	}
	limit := limitFromWire(request.MaxDatabaseBytes)
	if err := h.service.SetDatabaseLimit(c.context, c.principal, limit); err != nil {
		return err
	}
	return c.answer(http.StatusOK, types.ClusterLimits{MaxDatabaseBytes: limitToWire(limit)})
}

func (h clusterHandlers) erasure(c *call) error {
	state, err := h.service.Health().Erasure(c.context, c.principal)
	if err != nil {
		return err
	}
	return c.answer(http.StatusOK, state)
}

func (h clusterHandlers) erase(c *call) error {
	var request types.ErasureRequest
	if err := c.decodeOptional(&request); err != nil {
		return err
	}
	state, err := h.service.Health().Erase(c.context, c.principal, request.Index)
	if err != nil {
		return err
	}
	return c.answer(http.StatusOK, state)
}

func (h clusterHandlers) resumeExpiry(c *call) error {
	done, err := h.service.Expirer().Resume(c.context, c.principal)
	if err != nil {
		return err
	}
	return c.answer(http.StatusOK, done)
}
