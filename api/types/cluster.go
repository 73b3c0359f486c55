package types

// Cluster is the response to GET /cluster/status.
type Cluster struct {
	Condition         string         `json:"condition" enum:"healthy,degraded,down" doc:"A degraded cluster serves, but needs attention. One that is down takes no writes."`
	Summary           string         `json:"summary" doc:"The condition in a sentence."`
	Next              string         `json:"next,omitempty" doc:"What an operator should do about it."`
	Stale             bool           `json:"stale" doc:"The node has lost its leader, and has checked the key against data that may be out of date."`
	ClusterID         string         `json:"cluster_id" doc:"The cluster's id. A restored cluster has a new one."`
	Leader            *string        `json:"leader" doc:"The leader's id; null if there is none."`
	Term              uint64         `json:"term" doc:"Raft's current term."`
	CommitIndex       uint64         `json:"commit_index" doc:"The highest index of a committed log entry that a member reports."`
	Quorum            bool           `json:"quorum" doc:"Whether a majority of the voters is healthy."`
	FailuresTolerated int            `json:"failures_tolerated" doc:"How many more voters can fail before writes stop."`
	Nodes             []Member       `json:"nodes" doc:"The members."`
	HiveHub           Hub            `json:"hivehub" doc:"The state of the connection to HiveHub."`
	FeatureLevel      uint32         `json:"feature_level" doc:"The level whose features are enabled. POST /cluster/upgrade raises it."`
	PossibleLevel     uint32         `json:"possible_feature_level" doc:"The level that all members support; 0 while one does not answer."`
	Unreadable        UnreadableRows `json:"unreadable_commands" doc:"The log entries that were skipped."`
	Backups           *Backups       `json:"backups,omitempty" doc:"The state of scheduled backups. Absent without backup.target."`
	Cell              string         `json:"cell,omitempty" doc:"The name of this cell. Absent in a single cluster."`
}

// Member is a node of the cluster.
type Member struct {
	ID            string `json:"id" doc:"The member's id."`
	Name          string `json:"name" doc:"The member's name."`
	HTTP          string `json:"http" doc:"Its address for clients."`
	Peer          string `json:"peer" doc:"Its address for other nodes."`
	State         string `json:"state" doc:"alive, suspect or dead."`
	Role          string `json:"role" doc:"leader, voter, learner or draining."`
	AppliedIndex  uint64 `json:"applied_index" doc:"The last log entry that it has applied."`
	Behind        uint64 `json:"behind" doc:"The number of committed entries that it has yet to apply."`
	LastContactMs *int64 `json:"last_contact_ms" doc:"The time since the answering node heard from it; null if it never has."`
	Version       string `json:"version" doc:"Its release."`
	DiskFree      uint64 `json:"disk_free_bytes" doc:"The free space for its data directory."`
	ResidentBytes uint64 `json:"resident_bytes" doc:"The memory of the databases that it has loaded."`
	FeatureLevel  uint32 `json:"feature_level" doc:"The highest level that it supports; 0 while it does not answer."`

	Revision        string    `json:"revision,omitempty" doc:"The commit from which its binary was built."`
	Stalled         bool      `json:"stalled" doc:"It answers, but acknowledges no entries, or its disk hangs."`
	DiskStallMs     int64     `json:"disk_stall_ms,omitempty" doc:"How long a call to its disk has been hanging."`
	Disk            string    `json:"disk,omitempty" enum:"ok,low,full" doc:"Whether it has enough disk space. While a voter has not, writes that add data are refused."`
	DiskTotal       uint64    `json:"disk_total_bytes,omitempty" doc:"The size of that disk."`
	ClockOffsetMs   int64     `json:"clock_offset_ms" doc:"How far its clock is ahead of the answering node's."`
	CertificateDays *int64    `json:"certificate_days_left,omitempty" doc:"The days until its certificate expires."`
	AuthorityDays   *int64    `json:"authority_days_left,omitempty" doc:"The days until the certificate of the cluster's authority expires."`
	Progress        *Progress `json:"progress,omitempty" doc:"Its replication, as the leader measures it."`
	Note            string    `json:"note,omitempty" doc:"What is wrong with it or what it waits for, in words."`
}

// MemberList is the response to GET /cluster/members.
type MemberList struct {
	Members []Member `json:"members" doc:"The nodes of the cluster, learners included."`
}

// Progress is a member's replication progress as the leader measures it.
type Progress struct {
	SilenceMs        int64  `json:"silence_ms" doc:"The time since the member last acknowledged entries. Heartbeats do not count."`
	EntriesPerSecond int64  `json:"entries_per_second" doc:"How fast it applies log entries."`
	BytesPerSecond   int64  `json:"snapshot_bytes_per_second" doc:"How fast it receives a snapshot."`
	LeftMs           *int64 `json:"left_ms" doc:"The estimated time until the member has caught up; null if it is not catching up."`
	MissingBytes     uint64 `json:"disk_missing_bytes,omitempty" doc:"The disk space that it lacks for the snapshot which it needs."`

	SnapshotBytes int64 `json:"snapshot_bytes,omitempty" doc:"The size of its snapshot, while the leader keeps the log for it."`
	SentBytes     int64 `json:"snapshot_sent_bytes,omitempty" doc:"How much of that snapshot has been sent."`
	LogBytes      int64 `json:"log_bytes,omitempty" doc:"The log that the leader keeps for it, and that it has yet to get."`
	CaughtUpInMs  int64 `json:"caught_up_in_ms,omitempty" doc:"The estimated time for that snapshot and log. Absent while it does not gain on the writes."`
	SlowsWrites   bool  `json:"slows_writes,omitempty" doc:"The leader slows writes down so that the member can catch up."`
}

// Hub is the state of the connection to HiveHub.
type Hub struct {
	State    string  `json:"state" doc:"off without a hub; fresh; stale while the last known limits apply; or expired, when hivehub.expired applies."`
	LastPull *string `json:"last_pull" doc:"When the hub's changes were last read completely."`
	Outbox   int     `json:"outbox" doc:"The number of usage reports that the hub has not accepted."`
	Breaker  *string `json:"breaker" doc:"The leader's circuit breaker: closed, open or half-open. null without a hub, or if the leader did not answer."`
	Problem  string  `json:"problem,omitempty" doc:"A mistake in the settings, with its remedy."`
}

// UnreadableRows counts the log entries that were skipped because no node could decode them, and lists the latest.
type UnreadableRows struct {
	Count uint64       `json:"count" doc:"How many entries or commands were ever skipped."`
	Last  []Unreadable `json:"last" doc:"The last 16 of them."`
}

// Unreadable is a skipped log entry, or a skipped command within one.
type Unreadable struct {
	Index    uint64 `json:"index" doc:"The index of the log entry."`
	Position uint32 `json:"position" doc:"The command's position within the entry."`
	Kind     uint8  `json:"kind" doc:"The number of the command's type."`
	Whole    bool   `json:"whole_entry" doc:"The whole entry was skipped, and not one command of it."`
	Skipped  bool   `json:"skipped" doc:"An operator has asked for it to be skipped."`
}

// LeaderRequest is the body of POST /cluster/leader.
type LeaderRequest struct {
	Node string `json:"node,omitempty" doc:"An id or a name; by default the cluster chooses."`
}

// Leader is the response to POST /cluster/leader: the requested node, nil if the cluster chose.
type Leader struct {
	Node *string `json:"node" doc:"The requested node; null if the cluster chose."`
}

// Upgrade is the response to POST /cluster/upgrade.
type Upgrade struct {
	FeatureLevel uint32 `json:"feature_level" doc:"The cluster's level afterwards."`
}

// ClusterLimits is the body of, and the response to, /cluster/limits.
type ClusterLimits struct {
	MaxDatabaseBytes Limit `json:"max_database_bytes" doc:"The storage bytes that one database may hold; null for no limit."`
}

// Drain is the progress of a member's removal.
type Drain struct {
	ID                string `json:"id" doc:"The member's id."`
	Name              string `json:"name" doc:"The member's name."`
	State             string `json:"state" doc:"none, draining or removed."`
	HeldBy            string `json:"held_by" doc:"What the drain waits for; empty for nothing."`
	Answers           bool   `json:"answers" doc:"Whether the member responds."`
	RequestsLeft      int64  `json:"requests_left" doc:"The requests that the member still runs."`
	TransactionsOpen  int64  `json:"transactions_open" doc:"The transactions that it still has open."`
	Voters            int    `json:"voters" doc:"The number of voters once all draining nodes have left."`
	FailuresTolerated int    `json:"failures_tolerated" doc:"How many of those can fail before writes stop."`
}

// DigestList is the response to GET /cluster/digest.
type DigestList struct {
	Node         string       `json:"node" doc:"The node whose copies these are."`
	AppliedIndex uint64       `json:"applied_index" doc:"The last log entry that it had applied."`
	Databases    []Digest     `json:"databases" doc:"The databases of all tenants."`
	Differences  []Difference `json:"differences" doc:"The result of the last comparison that this node made as the leader."`
}

// Digest is the hash of a database's contents on one node.
type Digest struct {
	TenantID      string `json:"tenant_id" doc:"The tenant's id, such as t7."`
	Database      string `json:"database" doc:"The database's name."`
	Version       string `json:"version" doc:"TERM.SEQUENCE of its last write. Equal versions must have equal digests."`
	Digest        string `json:"digest" doc:"The hash of the database's contents, in hexadecimal."`
	Nodes         uint64 `json:"nodes" doc:"The number of nodes."`
	Relationships uint64 `json:"relationships" doc:"The number of relationships."`
	Bytes         uint64 `json:"bytes" doc:"The size that counts against the storage quota."`
	Damaged       bool   `json:"damaged" doc:"This node does not serve the database."`
	ReadOnly      bool   `json:"read_only" doc:"No majority agrees on its contents, so no node accepts writes."`
}

// Difference is a database whose contents on a node differed from the majority's at the last comparison.
type Difference struct {
	Node       *string `json:"node" doc:"The node that differed from the majority; null if there was no majority."`
	TenantID   string  `json:"tenant_id" doc:"The tenant's id, such as t7."`
	DatabaseID uint32  `json:"database_number" doc:"The database's number within its tenant."`
	MarkIndex  uint64  `json:"mark_index" doc:"The index of the log entry at which the nodes compared the database."`
}
