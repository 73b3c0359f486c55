package types

// Identity is the response to GET /.
type Identity struct {
	Name    string `json:"name"`
	Version string `json:"version"`
	Node    string `json:"node"`
	Discovery
}

// Health is the response to GET /health.
type Health struct {
	Status  string `json:"status"`
	Version string `json:"version"`
	Node    string `json:"node"`
	Stale   bool   `json:"stale,omitempty"`
}

// Readiness is the response to GET /ready. Only operators get AppliedIndex.
type Readiness struct {
	Ready        bool    `json:"ready"`
	Leader       bool    `json:"leader"`
	AppliedIndex *uint64 `json:"applied_index,omitempty"`
	Reason       string  `json:"reason,omitempty"`
	Stale        bool    `json:"stale,omitempty"`
}

// GET /cluster/debug?cpu_seconds=N profiles the node for up to MaxCPUProfileSeconds, and adds CPUProfileFile to its files.
const (
	MaxCPUProfileSeconds = 20
	CPUProfileFile       = "cpu.pprof"
)

// Debug is the response to GET /cluster/debug: a node's diagnostic files, by name.
type Debug struct {
	ID    string            `json:"id"`
	Name  string            `json:"name"`
	Files map[string][]byte `json:"files"`
}

// Query is a running query.
type Query struct {
	ID          string  `json:"id"`
	Node        string  `json:"node"`
	TenantID    string  `json:"tenant_id"`
	KeyID       string  `json:"key_id"`
	Function    string  `json:"function"`
	Database    string  `json:"database"`
	Fingerprint string  `json:"fingerprint"`
	State       string  `json:"state"`
	Forwarded   bool    `json:"forwarded"`
	StartedAt   *string `json:"started_at"`
	ElapsedMs   int64   `json:"elapsed_ms"`
	Rows        int64   `json:"rows"`
	MemoryBytes int64   `json:"memory_bytes"`
	Changes     int64   `json:"changes"`
}

// QueryList is the response to GET /admin/queries. Missing names the nodes that did not respond.
type QueryList struct {
	Queries []Query  `json:"queries"`
	Missing []string `json:"missing"`
}
