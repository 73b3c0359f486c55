package rest

import (
	"encoding/hex"
	"fmt"
	"math"
	"net/http"
	"time"

	"github.com/hivellm/nexus/api/control"
	"github.com/hivellm/nexus/api/digest"
	"github.com/hivellm/nexus/api/health"
	"github.com/hivellm/nexus/api/members"
	"github.com/hivellm/nexus/api/rest/body"
	"github.com/hivellm/nexus/raft"
)

// memberRow is a node in the cluster's status.
type memberRow struct {
	ID            string `json:"id"`
	Name          string `json:"name"`
	HTTP          string `json:"http"`
	Peer          string `json:"peer"`
	State         string `json:"state"`
	Role          string `json:"role"`
	AppliedIndex  uint64 `json:"applied_index"`
	Behind        uint64 `json:"behind"`
	LastContactMs *int64 `json:"last_contact_ms"` // null: this node has never had contact with it
	Version       string `json:"version"`
	DiskFree      uint64 `json:"disk_free_bytes"`
	ResidentBytes uint64 `json:"resident_bytes"`
	FeatureLevel  uint32 `json:"feature_level"` // the highest that it supports; 0 while it does not respond

	Revision        string       `json:"revision,omitempty"`
	Stalled         bool         `json:"stalled"`
	Disk            string       `json:"disk,omitempty" enum:"ok,low,full"`
	DiskTotal       uint64       `json:"disk_total_bytes,omitempty"`
	ClockOffsetMs   int64        `json:"clock_offset_ms"`
	CertificateDays *int64       `json:"certificate_days_left,omitempty"`
	AuthorityDays   *int64       `json:"authority_days_left,omitempty"`
	Progress        *progressRow `json:"progress,omitempty"`
	Note            string       `json:"note,omitempty"`
}

// progressRow is how a member takes the log, as the leader sees it.
type progressRow struct {
	SilenceMs        int64  `json:"silence_ms"`
	EntriesPerSecond int64  `json:"entries_per_second"`
	BytesPerSecond   int64  `json:"snapshot_bytes_per_second"`
	LeftMs           *int64 `json:"left_ms"` // null: it does not gain on the leader
}

func progressRowOf(p *raft.Progress) *progressRow {
	if p == nil {
		return nil
	}
	row := &progressRow{SilenceMs: p.Silence.Milliseconds(), EntriesPerSecond: int64(p.EntriesPerSecond), BytesPerSecond: int64(p.BytesPerSecond)}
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

func memberRows(members []raft.Member) []memberRow {
	rows := make([]memberRow, 0, len(members))
	for _, m := range members {
		row := memberRow{
			ID: m.ID, Name: m.Name, HTTP: m.HTTP, Peer: m.Peer, State: m.State, Role: m.Role,
			AppliedIndex: m.AppliedIndex, Behind: m.Behind, Version: m.Version,
			DiskFree: m.DiskFree, ResidentBytes: m.ResidentBytes, FeatureLevel: m.Level,
			Revision: m.Revision, Stalled: m.Stalled, Disk: string(m.Disk), DiskTotal: m.DiskTotal, ClockOffsetMs: m.ClockOffset.Milliseconds(),
			CertificateDays: daysLeft(m.CertificateExpiry), AuthorityDays: daysLeft(m.AuthorityExpiry),
			Progress: progressRowOf(m.Progress), Note: health.Note(m),
		}
		if m.LastContact >= 0 {
			ms := m.LastContact.Milliseconds()
			row.LastContactMs = &ms
		}
		rows = append(rows, row)
	}
	return rows
}

// hubRow is the state of the connection to HiveHub.
type hubRow struct {
	State    string  `json:"state"`
	LastPull *string `json:"last_pull"`
	Outbox   int     `json:"outbox"`
	Breaker  *string `json:"breaker"` // null: the leader did not respond, or no HiveHub is configured
}

func hubRowOf(s control.Status) hubRow {
	row := hubRow{State: string(s.State), Outbox: s.Outbox, Breaker: orNull(string(s.Breaker))}
	if !s.LastPull.IsZero() {
		row.LastPull = timestamp(s.LastPull.UnixMilli())
	}
	return row
}

type clusterRow struct {
	Condition         string         `json:"condition" enum:"healthy,degraded,down"`
	Summary           string         `json:"summary"`
	Next              string         `json:"next,omitempty"`
	Stale             bool           `json:"stale"`
	ClusterID         string         `json:"cluster_id"`
	Leader            *string        `json:"leader"`
	Term              uint64         `json:"term"`
	CommitIndex       uint64         `json:"commit_index"`
	Quorum            bool           `json:"quorum"`
	FailuresTolerated int            `json:"failures_tolerated"`
	Nodes             []memberRow    `json:"nodes"`
	HiveHub           hubRow         `json:"hivehub"`
	FeatureLevel      uint32         `json:"feature_level"`
	PossibleLevel     uint32         `json:"possible_feature_level"` // what all members support; 0 while one does not respond
	Unreadable        unreadableRows `json:"unreadable_commands"`
}

func (s *Server) clusterStatus(c *call) error {
	if err := c.noBody(); err != nil {
		return err
	}
	status, err := s.service.ClusterStatus(c.context, c.principal)
	if err != nil {
		return err
	}
	hub, err := s.service.ControlStatus(c.context, c.principal)
	if err != nil {
		return err
	}
	features, words := s.service.FeaturesOf(status), health.Summarize(status)
	return c.answer(http.StatusOK, clusterRow{
		string(words.Condition), words.Text, words.Next, c.stale(),
		status.ClusterID, orNull(status.Leader), status.Term, status.CommitIndex, status.Quorum, status.FailuresTolerated,
		memberRows(status.Members), hubRowOf(hub), features.Level, features.Possible, unreadableRowsOf(features),
	})
}

// unreadableRows describes log entries that no node could read.
type unreadableRows struct {
	Count uint64          `json:"count"`
	Last  []unreadableRow `json:"last"`
}

type unreadableRow struct {
	Index    uint64 `json:"index"`
	Position uint32 `json:"position"`
	Kind     uint8  `json:"kind"`
	Whole    bool   `json:"whole_entry"`
	Skipped  bool   `json:"skipped"` // by an operator
}

func unreadableRowsOf(f members.Features) unreadableRows {
	rows := unreadableRows{Count: f.Unreadable, Last: make([]unreadableRow, 0, len(f.Last))}
	for _, u := range f.Last {
		rows.Last = append(rows.Last, unreadableRow(u))
	}
	return rows
}

type upgradeRow struct {
	FeatureLevel uint32 `json:"feature_level"`
}

// finalizeUpgrade is POST /cluster/upgrade: it raises the cluster's feature level to what all members support.
func (s *Server) finalizeUpgrade(c *call) error {
	if err := c.noBody(); err != nil {
		return err
	}
	level, err := s.service.FinalizeUpgrade(c.context, c.principal)
	if err != nil {
		return err
	}
	return c.answer(http.StatusOK, upgradeRow{level})
}

type memberList struct {
	Members []memberRow `json:"members"`
}

func (s *Server) clusterMembers(c *call) error {
	if err := c.noBody(); err != nil {
		return err
	}
	status, err := s.service.ClusterStatus(c.context, c.principal)
	if err != nil {
		return err
	}
	return c.answer(http.StatusOK, memberList{memberRows(status.Members)})
}

type digestRow struct {
	TenantID      string `json:"tenant_id"`
	Database      string `json:"database"`
	Version       string `json:"version"` // "<term>.<lane sequence>"
	Digest        string `json:"digest"`  // hexadecimal
	Nodes         uint64 `json:"nodes"`
	Relationships uint64 `json:"relationships"`
	Bytes         uint64 `json:"bytes"`
	// Damaged: this node does not serve the database. ReadOnly: no majority agrees on its content, so no node accepts
	// writes.
	Damaged  bool `json:"damaged"`
	ReadOnly bool `json:"read_only"`
}

// differenceRow is a database whose content on a node differed from the majority at the last comparison.
type differenceRow struct {
	Node       *string `json:"node"` // null: there was no majority
	TenantID   string  `json:"tenant_id"`
	DatabaseID uint32  `json:"database_number"`
	MarkIndex  uint64  `json:"mark_index"`
}

func differenceRows(list []digest.Difference) []differenceRow {
	rows := make([]differenceRow, 0, len(list))
	for _, d := range list {
		rows = append(rows, differenceRow{
			Node: orNull(d.Node), TenantID: d.Place.Tenant.String(), DatabaseID: uint32(d.Place.Database), MarkIndex: d.Index,
		})
	}
	return rows
}

type digestList struct {
	Node         string      `json:"node"`
	AppliedIndex uint64      `json:"applied_index"`
	Databases    []digestRow `json:"databases"`
	// Differences are from the last comparison that this node made as the leader.
	Differences []differenceRow `json:"differences"`
}

func (s *Server) clusterDigest(c *call) error {
	if err := c.noBody(); err != nil {
		return err
	}
	applied, list, err := s.service.ClusterDigest(c.context, c.principal)
	if err != nil {
		return err
	}
	differences, err := s.service.ClusterDifferences(c.principal)
	if err != nil {
		return err
	}
	rows := make([]digestRow, 0, len(list))
	for _, d := range list {
		rows = append(rows, digestRow{
			TenantID: d.Tenant.String(), Database: d.Name,
			Version: fmt.Sprintf("%d.%d", d.Meta.Stamp.Term, d.Meta.Stamp.Sequence),
			Digest:  hex.EncodeToString(d.Meta.Digest[:]),
			Nodes:   d.Meta.Nodes, Relationships: d.Meta.Relationships, Bytes: d.Meta.Bytes,
			Damaged: d.Damaged, ReadOnly: d.ReadOnly,
		})
	}
	return c.answer(http.StatusOK, digestList{s.nodeID, applied, rows, differenceRows(differences)})
}

type leaderRow struct {
	Node *string `json:"node"`
}

// transferLeadership is POST /cluster/leader {"node"?}. Without a node, the cluster chooses one.
func (s *Server) transferLeadership(c *call) error {
	var to string
	if err := c.optionalFields(func(o *body.Object) { to = o.Text("node") }); err != nil {
		return err
	}
	if err := s.service.TransferLeadership(c.context, c.principal, to); err != nil {
		return err
	}
	return c.answer(http.StatusOK, leaderRow{orNull(to)})
}
