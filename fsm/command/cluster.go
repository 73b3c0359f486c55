package command

import (
	"crypto/sha256"

	"github.com/hivellm/nexus/fsm/fields"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/tenancy"
)

// TermStart is the first command that a leader proposes in its term (R1).
type TermStart struct {
	Header
	NodeID string
}

func (*TermStart) kind() kind               { return kindTermStart }
func (c *TermStart) fields(f *fields.Codec) { fields.Text(f, &c.NodeID, MaxNodeID) }

// ClusterInit creates the cluster. It is applied once.
type ClusterInit struct {
	Header
	ClusterID string
	// Epoch counts recoveries from a backup. It is 0 in a new cluster.
	Epoch uint32
	// OperatorKey is the record of the first key. It holds only the key's hash.
	OperatorKey  tenancy.KeyRecord
	FeatureLevel uint32
	// MaxDatabaseBytes bounds the storage of every database (R21); 0 = the default of the feature level.
	MaxDatabaseBytes uint64
}

func (*ClusterInit) kind() kind { return kindClusterInit }

func (c *ClusterInit) fields(f *fields.Codec) {
	fields.Text(f, &c.ClusterID, MaxClusterID)
	f.Uint32(&c.Epoch)
	keyRecord(f, &c.OperatorKey)
	f.Uint32(&c.FeatureLevel)
	f.Uint(&c.MaxDatabaseBytes)
}

// SetDatabaseLimit changes how large each database may grow (R21). A database above the limit keeps its data.
type SetDatabaseLimit struct {
	Header
	// MaxBytes is in storage bytes, from 1 to tenancy.MaxLimit, which stands for no limit.
	MaxBytes uint64
}

func (*SetDatabaseLimit) kind() kind               { return kindSetDatabaseLimit }
func (c *SetDatabaseLimit) fields(f *fields.Codec) { f.Uint(&c.MaxBytes) }

// ExpectBackups notes whether the cluster should have scheduled backups, so that nodes without them complain.
type ExpectBackups struct {
	Header
	Expected bool
}

func (*ExpectBackups) kind() kind               { return kindExpectBackups }
func (c *ExpectBackups) fields(f *fields.Codec) { f.Bool(&c.Expected) }

// RaiseFeatureLevel allows the leader to propose commands that earlier releases cannot apply (R17).
type RaiseFeatureLevel struct {
	Header
	Level uint32
}

func (*RaiseFeatureLevel) kind() kind               { return kindRaiseFeatureLevel }
func (c *RaiseFeatureLevel) fields(f *fields.Codec) { f.Uint32(&c.Level) }

// DigestMark carries the leader's database digests. Every node compares them with its own at this log position (R18).
type DigestMark struct {
	Header
	// Digests has at most MaxMarkDigests elements.
	Digests []StampedDigest
}

// StampedDigest is the digest of a database's contents at the version with the given stamp.
type StampedDigest struct {
	Tenant   tenancy.ID
	Database tenancy.DatabaseID
	Stamp    graph.VersionID
	Digest   graph.Digest
}

func (*DigestMark) kind() kind { return kindDigestMark }

func (c *DigestMark) fields(f *fields.Codec) {
	fields.List(f, &c.Digests, MaxMarkDigests, func(f *fields.Codec, d *StampedDigest) {
		place(f, &d.Tenant, &d.Database)
		Stamp(f, &d.Stamp)
		f.Fixed(d.Digest[:])
	})
}

// SetClock moves the replicated clock (log time) forwards or backwards. Operators use it to correct the clock (R29).
type SetClock struct {
	Header
	NowMs int64
}

func (*SetClock) kind() kind               { return kindSetClock }
func (c *SetClock) fields(f *fields.Codec) { f.Int(&c.NowMs) }

// RemoveMember permanently removes a node (R32). Its id can never be used for a member again.
type RemoveMember struct {
	Header
	NodeID string
}

func (*RemoveMember) kind() kind               { return kindRemoveMember }
func (c *RemoveMember) fields(f *fields.Codec) { fields.Text(f, &c.NodeID, MaxNodeID) }

// MarkMember marks a node as draining, or removes the mark. It is refused for a removed node.
type MarkMember struct {
	Header
	NodeID   string
	Draining bool
}

func (*MarkMember) kind() kind { return kindMarkMember }

func (c *MarkMember) fields(f *fields.Codec) {
	fields.Text(f, &c.NodeID, MaxNodeID)
	f.Bool(&c.Draining)
}

// AuditHash is a hash of an audit chain.
type AuditHash [sha256.Size]byte

// AuditHead identifies the last replicated record of a node's audit log. If the log on that node ends earlier, it has
// been truncated.
type AuditHead struct {
	NodeID string
	Seq    uint64
	Hash   AuditHash
	// NotedMs is the log time at which the head was recorded. A value in a command is ignored.
	NotedMs int64
}

// Fields encodes or decodes an audit head, except for NotedMs.
func (h *AuditHead) Fields(f *fields.Codec) {
	fields.Text(f, &h.NodeID, MaxNodeID)
	f.Uint(&h.Seq)
	f.Fixed(h.Hash[:])
}

// AuditHeads records the latest position of each node's audit log. A recorded position never moves backwards.
type AuditHeads struct {
	Header
	// Heads has at most one element per node, and at most MaxAuditHeads.
	Heads []AuditHead
}

func (*AuditHeads) kind() kind { return kindAuditHeads }

func (c *AuditHeads) fields(f *fields.Codec) {
	fields.List(f, &c.Heads, MaxAuditHeads, func(f *fields.Codec, h *AuditHead) { h.Fields(f) })
}

// ResumeExpiry ends the cluster's pause of expiry.
type ResumeExpiry struct{ Header }

func (*ResumeExpiry) kind() kind           { return kindResumeExpiry }
func (*ResumeExpiry) fields(*fields.Codec) {}
