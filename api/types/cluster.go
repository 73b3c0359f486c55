package types

// Cluster is the response to GET /cluster/status.
type Cluster struct {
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
	Nodes             []Member       `json:"nodes"`
	HiveHub           Hub            `json:"hivehub"`
	FeatureLevel      uint32         `json:"feature_level"`
	PossibleLevel     uint32         `json:"possible_feature_level"` // what all members support; 0 while one does not respond
	Unreadable        UnreadableRows `json:"unreadable_commands"`
	Backups           *Backups       `json:"backups,omitempty"` // nil without backup.target
	Cell              string         `json:"cell,omitempty"`    // "" in a single cluster
}

// Member is a node of the cluster.
type Member struct {
	ID            string `json:"id"`
	Name          string `json:"name"`
	HTTP          string `json:"http"`
	Peer          string `json:"peer"`
	State         string `json:"state"`
	Role          string `json:"role"`
	AppliedIndex  uint64 `json:"applied_index"`
	Behind        uint64 `json:"behind"`
	LastContactMs *int64 `json:"last_contact_ms"` // nil if the responding node has never had contact with it
	Version       string `json:"version"`
	DiskFree      uint64 `json:"disk_free_bytes"`
	ResidentBytes uint64 `json:"resident_bytes"`
	FeatureLevel  uint32 `json:"feature_level"` // the highest that it supports; 0 while it does not respond

	Revision        string    `json:"revision,omitempty"`
	Stalled         bool      `json:"stalled"`
	DiskStallMs     int64     `json:"disk_stall_ms,omitempty"`
	Disk            string    `json:"disk,omitempty" enum:"ok,low,full"`
	DiskTotal       uint64    `json:"disk_total_bytes,omitempty"`
	ClockOffsetMs   int64     `json:"clock_offset_ms"`
	CertificateDays *int64    `json:"certificate_days_left,omitempty"`
	AuthorityDays   *int64    `json:"authority_days_left,omitempty"`
	Progress        *Progress `json:"progress,omitempty"`
	Note            string    `json:"note,omitempty"`
}

// MemberList is the response to GET /cluster/members.
type MemberList struct {
	Members []Member `json:"members"`
}

// Progress is a member's replication progress as the leader measures it.
type Progress struct {
	SilenceMs        int64  `json:"silence_ms"`
	EntriesPerSecond int64  `json:"entries_per_second"`
	BytesPerSecond   int64  `json:"snapshot_bytes_per_second"`
	LeftMs           *int64 `json:"left_ms" doc:"The estimated time until the member has caught up; null if it is not catching up."`
	// MissingBytes is the disk space that the member lacks for the snapshot which it needs.
	MissingBytes uint64 `json:"disk_missing_bytes,omitempty"`

	// These are set while the leader keeps its log for the member.
	SnapshotBytes int64 `json:"snapshot_bytes,omitempty"`
	SentBytes     int64 `json:"snapshot_sent_bytes,omitempty"`
	LogBytes      int64 `json:"log_bytes,omitempty"`
	CaughtUpInMs  int64 `json:"caught_up_in_ms,omitempty"` // for snapshot and log; 0 if it does not gain on the writes
	SlowsWrites   bool  `json:"slows_writes,omitempty"`
}

// Hub is the state of the connection to HiveHub.
type Hub struct {
	State    string  `json:"state"`
	LastPull *string `json:"last_pull"`
	Outbox   int     `json:"outbox"`
	Breaker  *string `json:"breaker"` // null: the leader did not respond, or no HiveHub is configured
	// Problem is a mistake in the settings, with its remedy.
	Problem string `json:"problem,omitempty"`
}

// UnreadableRows counts the log entries that were skipped because no node could decode them, and lists the latest.
type UnreadableRows struct {
	Count uint64       `json:"count"`
	Last  []Unreadable `json:"last"`
}

// Unreadable is a skipped log entry, or a skipped command within one.
type Unreadable struct {
	Index    uint64 `json:"index"`
	Position uint32 `json:"position"`
	Kind     uint8  `json:"kind"`
	Whole    bool   `json:"whole_entry"`
	Skipped  bool   `json:"skipped"` // by an operator
}

// LeaderRequest is the body of POST /cluster/leader.
type LeaderRequest struct {
	Node string `json:"node,omitempty" doc:"An id or a name; by default the cluster chooses."`
}

// Leader is the response to POST /cluster/leader: the requested node, nil if the cluster chose.
type Leader struct {
	Node *string `json:"node"`
}

// Upgrade is the response to POST /cluster/upgrade.
type Upgrade struct {
	FeatureLevel uint32 `json:"feature_level"`
}

// ClusterLimits is the body of, and the response to, /cluster/limits.
type ClusterLimits struct {
	MaxDatabaseBytes Limit `json:"max_database_bytes" doc:"The storage bytes that one database may hold; null for no limit."`
}

// Drain is the progress of a member's removal.
type Drain struct {
	ID                string `json:"id"`
	Name              string `json:"name"`
	State             string `json:"state"` // "none", "draining", "removed"
	HeldBy            string `json:"held_by" doc:"What the drain waits for; empty for nothing."`
	Answers           bool   `json:"answers" doc:"Whether the member responds."`
	RequestsLeft      int64  `json:"requests_left"`
	TransactionsOpen  int64  `json:"transactions_open"`
	Voters            int    `json:"voters"` // that remain after all drains
	FailuresTolerated int    `json:"failures_tolerated"`
}

// DigestList is the response to GET /cluster/digest.
type DigestList struct {
	Node         string   `json:"node"`
	AppliedIndex uint64   `json:"applied_index"`
	Databases    []Digest `json:"databases"`
	// Differences are from the last comparison that this node made as the leader.
	Differences []Difference `json:"differences"`
}

// Digest is the hash of a database's contents on one node.
type Digest struct {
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

// Difference is a database whose contents on a node differed from the majority's at the last comparison.
type Difference struct {
	Node       *string `json:"node"` // null: there was no majority
	TenantID   string  `json:"tenant_id"`
	DatabaseID uint32  `json:"database_number"`
	MarkIndex  uint64  `json:"mark_index" doc:"The index of the log entry at which the nodes compared the database."`
}
