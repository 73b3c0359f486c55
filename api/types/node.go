package types

// Identity is the response to GET /.
type Identity struct {
	Name    string `json:"name" doc:"Always nexus."`
	Version string `json:"version" doc:"The node's release."`
	Node    string `json:"node" doc:"The node's name."`
	Discovery
}

// Health is the response to GET /health.
type Health struct {
	Status  string `json:"status" doc:"Always ok: the process runs. GET /ready says whether it should get traffic."`
	Version string `json:"version" doc:"The node's release."`
	Node    string `json:"node" doc:"The node's name."`
	Stale   bool   `json:"stale,omitempty" doc:"The node has lost its leader, and has checked the key against data that may be out of date."`
}

// Readiness is the response to GET /ready. Only operators get AppliedIndex.
type Readiness struct {
	Ready        bool    `json:"ready" doc:"The node knows a leader, its data is at most 3 s old, and it is not being drained."`
	Leader       bool    `json:"leader" doc:"This node is the leader."`
	AppliedIndex *uint64 `json:"applied_index,omitempty" doc:"The last log entry that it has applied. Only operators get it."`
	Reason       string  `json:"reason,omitempty" doc:"Why it is not ready."`
	Stale        bool    `json:"stale,omitempty" doc:"The node has lost its leader, and has checked the key against data that may be out of date."`
}

// GET /cluster/debug?cpu_seconds=N profiles the node for up to MaxCPUProfileSeconds, and adds these files.
const (
	MaxCPUProfileSeconds = 20
	CPUProfileFile       = "cpu.pprof"
	MutexProfileFile     = "mutex.pprof"
	BlockProfileFile     = "block.pprof"
)

// Debug is the response to GET /cluster/debug: a node's diagnostic files, by name.
type Debug struct {
	ID    string            `json:"id" doc:"The member's id."`
	Name  string            `json:"name" doc:"The member's name."`
	Files map[string][]byte `json:"files" doc:"The contents of each file by its name, in base64."`
}

// Query is a running query.
type Query struct {
	ID          string  `json:"id" doc:"The id by which the query is shown or ended."`
	Node        string  `json:"node" doc:"The node that runs it."`
	TenantID    string  `json:"tenant_id" doc:"The tenant's id, such as t7."`
	KeyID       string  `json:"key_id" doc:"The API key that sent it."`
	Function    string  `json:"function" doc:"The permission that it needs, such as cypher.write."`
	Database    string  `json:"database" doc:"The database that it uses."`
	Fingerprint string  `json:"fingerprint" doc:"Equal for the same text of the same tenant. The text is never shown."`
	State       string  `json:"state" doc:"waiting, running or paused."`
	Forwarded   bool    `json:"forwarded" doc:"Another node has sent it here."`
	StartedAt   *string `json:"started_at" doc:"When it began."`
	ElapsedMs   int64   `json:"elapsed_ms" doc:"The time since then."`
	Rows        int64   `json:"rows" doc:"The rows that it has produced so far."`
	MemoryBytes int64   `json:"memory_bytes" doc:"The memory that it holds."`
	Changes     int64   `json:"changes" doc:"The changes that a large write has made, but not yet committed."`
}

// QueryList is the response to GET /admin/queries. Missing names the nodes that did not respond.
type QueryList struct {
	Queries []Query  `json:"queries" doc:"The queries of all nodes that answered."`
	Missing []string `json:"missing" doc:"The nodes that did not answer."`
}
