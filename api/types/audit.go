package types

import "encoding/json"

// Audit is an audit record. Only operators get the hash chain (Seq, Prev, Hash), because its sequence numbers would show a
// tenant how active others are.
type Audit struct {
	Time       string  `json:"time" doc:"When the record was written."`
	Node       string  `json:"node" doc:"The node that wrote it."`
	TenantID   *string `json:"tenant_id" doc:"The caller's tenant; null if there is none."`
	KeyID      *string `json:"key_id" doc:"The caller's API key; null if there is none."`
	Function   string  `json:"function" doc:"The permission that the request needed, such as cypher.read, or the name of an event."`
	Outcome    string  `json:"outcome" doc:"ok, denied (by a credential, permission, status, rate or quota), or failed."`
	Code       string  `json:"code,omitempty" doc:"The error code of a request that did not succeed."`
	Object     string  `json:"object,omitempty" doc:"The id of what an administrative request changed."`
	Database   string  `json:"database,omitempty" doc:"The database that the request used."`
	Rows       *int64  `json:"rows,omitempty" doc:"The rows of the result. In a record that sums up refusals, their number."`
	DurationMs int64   `json:"duration_ms" doc:"How long the request took."`
	RequestID  *string `json:"request_id" doc:"The request's X-Request-Id."`
	TraceID    string  `json:"trace_id,omitempty" doc:"The trace id of the request's W3C traceparent, if it had a valid one."`
	Seq        uint64  `json:"seq,omitempty" doc:"The record's number in its node's log. Only operators get it."`
	Prev       string  `json:"prev,omitempty" doc:"The hash of that node's previous record. Only operators get it."`
	Hash       string  `json:"hash,omitempty" doc:"The SHA-256 of the record, with prev. Only operators get it."`

	Action     string        `json:"action,omitempty" doc:"What an administrative request asked for: its route's operationId, such as suspendTenant."`
	TenantName string        `json:"tenant_name,omitempty" doc:"The tenant's name: with an action the one that it had then, otherwise its latest."`
	Changes    []AuditChange `json:"changes,omitempty" doc:"The fields that the action changed."`
}

// AuditChange is a field that an administrative request, HiveHub or the cluster itself has changed.
type AuditChange struct {
	Object string          `json:"object" doc:"The kind and the id of what has the field, such as tenant t3."`
	Field  string          `json:"field" doc:"The field's name, such as status or limits.max_nodes."`
	Old    json.RawMessage `json:"old,omitempty" doc:"The value before. Absent if there was none; null is no limit, or all permissions."`
	New    json.RawMessage `json:"new,omitempty" doc:"The value afterwards. Absent if there is none."`
}

// AuditPage is the response to GET /audit and GET /admin/audit. Next is the cursor of the next page, and Missing names
// the nodes that did not respond.
type AuditPage struct {
	Records []Audit    `json:"records" doc:"The records of all nodes, the oldest first."`
	Next    string     `json:"next" doc:"The value of since for the next page."`
	More    bool       `json:"more" doc:"The log goes on after this page, which can be short or empty if a search found little."`
	Missing []string   `json:"missing" doc:"The nodes that did not answer. Their records come with a later page."`
	Gaps    []AuditGap `json:"gaps,omitempty" doc:"Records that are gone for good, whichever tenants they concerned."`
	Stale   bool       `json:"stale,omitempty" doc:"The node has lost its leader, and has checked the key against data that may be out of date."`
}

// AuditGap names records of a node that no page has. Reason is "displaced" or "lost". All of them are older than Before, which is nil
// if that is unknown.
type AuditGap struct {
	Node   string  `json:"node" doc:"The node, cell or restored cluster whose records are gone."`
	Reason string  `json:"reason" doc:"displaced if newer records took their space, or lost."`
	Before *string `json:"before" doc:"All those records are older than this time; null if that is unknown."`
}

// AuditHead is the latest record of a node's audit log that the cluster knows of.
type AuditHead struct {
	NodeID  string  `json:"node_id" doc:"The node whose log it is."`
	Seq     uint64  `json:"seq" doc:"The number of its latest record that the cluster knows of."`
	Hash    string  `json:"hash" doc:"That record's hash."`
	NotedAt *string `json:"noted_at" doc:"When the cluster stored this head."`
	Heir    string  `json:"heir,omitempty" doc:"The id of the member that holds the records of a node that has left."`
	Lost    bool    `json:"lost,omitempty" doc:"The node has left, and no member holds its records."`
}

// AuditHeadList is the response to GET /admin/audit/heads.
type AuditHeadList struct {
	Heads      []AuditHead `json:"heads" doc:"The latest known record of each node."`
	AdminSeq   uint64      `json:"admin_seq" doc:"The number of administrative commands in the replicated hash chain."`
	AdminChain string      `json:"admin_chain" doc:"The hash at the end of that chain, in hexadecimal."`
	At         *string     `json:"at" doc:"The time of this response."`
}
