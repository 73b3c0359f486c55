package types

// Audit is an audit record. Only operators get the hash chain (Seq, Prev, Hash), because its sequence numbers would show a
// tenant how active others are.
type Audit struct {
	Time       string  `json:"time"`
	Node       string  `json:"node"`
	TenantID   *string `json:"tenant_id"`
	KeyID      *string `json:"key_id"`
	Function   string  `json:"function"`
	Outcome    string  `json:"outcome"`
	Code       string  `json:"code,omitempty"`
	Object     string  `json:"object,omitempty"`
	Database   string  `json:"database,omitempty"`
	Rows       *int64  `json:"rows,omitempty"`
	DurationMs int64   `json:"duration_ms"`
	RequestID  *string `json:"request_id"`
	Seq        uint64  `json:"seq,omitempty"`
	Prev       string  `json:"prev,omitempty"`
	Hash       string  `json:"hash,omitempty"`
}

// AuditPage is the response to GET /audit and GET /admin/audit. Next is the cursor of the next page, and Missing names
// the nodes that did not respond.
type AuditPage struct {
	Records []Audit    `json:"records"`
	Next    string     `json:"next"`
	Missing []string   `json:"missing"`
	Gaps    []AuditGap `json:"gaps,omitempty"`
	Stale   bool       `json:"stale,omitempty"`
}

// AuditGap names records of a node that no page has. Reason is "displaced" or "lost". All of them are older than Before, which is nil
// if that is unknown.
type AuditGap struct {
	Node   string  `json:"node"`
	Reason string  `json:"reason"`
	Before *string `json:"before"`
}

// AuditHead is the latest record of a node's audit log that the cluster knows of.
type AuditHead struct {
	NodeID  string  `json:"node_id"`
	Seq     uint64  `json:"seq"`
	Hash    string  `json:"hash"`
	NotedAt *string `json:"noted_at"`
}

// AuditHeadList is the response to GET /admin/audit/heads.
type AuditHeadList struct {
	Heads      []AuditHead `json:"heads"`
	AdminSeq   uint64      `json:"admin_seq"`
	AdminChain string      `json:"admin_chain"`
	At         *string     `json:"at"`
}
