package hivehub

import (
	"encoding/json"
	"time"

	"github.com/hivellm/nexus/tenancy"
)

// bytesPerMB is the size of a megabyte in the contract's _mb fields.
const bytesPerMB = 1_048_576

// Quota is the contract's quota object. A limit can be absent (the plan's applies), null (no limit) or a number. The
// used figures are only displayed.
type Quota struct {
	UserID string `json:"user_id,omitempty"`

	MaxNodes            tenancy.Limit `json:"max_nodes,omitzero"`
	MaxRelationships    tenancy.Limit `json:"max_relationships,omitzero"`
	MaxGraphStorageMB   tenancy.Limit `json:"max_graph_storage_mb,omitzero"`
	RequestsPerSecond   tenancy.Limit `json:"requests_per_second,omitzero"`
	Burst               tenancy.Limit `json:"burst,omitzero"`
	RequestsPerMonth    tenancy.Limit `json:"requests_per_month,omitzero"`
	WritesPerMonth      tenancy.Limit `json:"writes_per_month,omitzero"`
	MaxDatabases        tenancy.Limit `json:"max_databases,omitzero"`
	MaxQueryMs          tenancy.Limit `json:"max_query_ms,omitzero"`
	MaxResultRows       tenancy.Limit `json:"max_result_rows,omitzero"`
	MaxQueryMemoryBytes tenancy.Limit `json:"max_query_memory_bytes,omitzero"`

	NodesUsed         Figure `json:"nodes_used"`
	RelationshipsUsed Figure `json:"relationships_used"`
	StorageUsedMB     Figure `json:"storage_used_mb"`

	// LimitVersion only increases; 0 if the hub does not count versions.
	LimitVersion uint64 `json:"limit_version,omitempty"`
	// Plan is the plan's name, "" if the hub sent none.
	Plan   string                `json:"plan,omitempty"`
	Status tenancy.AccountStatus `json:"status,omitempty"`
	// Period is the current period, YYYY-MM, and ResetsAt its end. Both are optional.
	Period   string    `json:"period,omitempty"`
	ResetsAt time.Time `json:"resets_at,omitzero"`
}

// Limits returns the quota's limits. Absent ones stay absent, _mb fields become bytes, and numbers that would overflow
// become the maximum.
func (q *Quota) Limits() tenancy.Limits {
	return tenancy.Limits{
		Burst:               q.Burst,
		MaxDatabases:        q.MaxDatabases,
		MaxNodes:            q.MaxNodes,
		MaxQueryMemoryBytes: q.MaxQueryMemoryBytes,
		MaxQueryMs:          q.MaxQueryMs,
		MaxRelationships:    q.MaxRelationships,
		MaxResultRows:       q.MaxResultRows,
		MaxStorageBytes:     megabytes(q.MaxGraphStorageMB),
		RequestsPerMonth:    q.RequestsPerMonth,
		RequestsPerSecond:   q.RequestsPerSecond,
		WritesPerMonth:      q.WritesPerMonth,
	}
}

func megabytes(limit tenancy.Limit) tenancy.Limit {
	n, isNumber := limit.Number()
	switch {
	case !isNumber:
		return limit
	case n > tenancy.MaxLimit/bytesPerMB:
		return tenancy.LimitOf(tenancy.MaxLimit)
	}
	return tenancy.LimitOf(n * bytesPerMB)
}

// UserDatabases is a user's databases and quota.
type UserDatabases struct {
	UserID    string   `json:"user_id"`
	Quota     Quota    `json:"quota"`
	Databases []string `json:"databases,omitempty"`
}

// User is a row of the changed users. Its Plan and Status take precedence over those in the quota.
type User struct {
	UserID string                `json:"user_id"`
	Email  string                `json:"email,omitempty"`
	Plan   string                `json:"plan,omitempty"`
	Status tenancy.AccountStatus `json:"status,omitempty"`
	Quota  Quota                 `json:"quota"`
}

// Key is a key as the hub sends it, with only the hash of its secret.
type Key struct {
	KeyID        string             `json:"key_id"`
	UserID       string             `json:"user_id"`
	Name         string             `json:"name"`
	SecretSHA256 tenancy.SecretHash `json:"secret_sha256"`
	// AllowedFunctions is nil if absent, which allows everything; an empty list allows nothing.
	AllowedFunctions *[]string    `json:"allowed_functions,omitempty"`
	Role             tenancy.Role `json:"role,omitempty"`
	Environment      string       `json:"environment"`
	CreatedAt        time.Time    `json:"created_at,omitzero"`
	ExpiresAt        *time.Time   `json:"expires_at,omitempty"`
	RevokedAt        *time.Time   `json:"revoked_at,omitempty"`
}

// Cursor is an opaque position in a list of changes, "" for the beginning.
type Cursor string

// usersPage and keysPage are pages of changes.
type usersPage struct {
	Users rawRows `json:"users"`
	Next  *Cursor `json:"next"`
}

type keysPage struct {
	Keys rawRows `json:"keys"`
	Next *Cursor `json:"next"`
}

// rawRows are parsed one by one, so that an invalid row does not affect the others. Nil means that the list was
// missing; a null list is empty.
type rawRows []json.RawMessage

// UnmarshalJSON implements json.Unmarshaler. It is also called for null.
func (r *rawRows) UnmarshalJSON(data []byte) error {
	var rows []json.RawMessage
	if err := json.Unmarshal(data, &rows); err != nil {
		return err
	}
	*r = append(rawRows{}, rows...)
	return nil
}

// Page is a page of changes: valid rows, errors of the invalid ones, and the next cursor.
type Page[Row any] struct {
	Rows    []Row
	Refused []RowError
	Next    Cursor
}

// RowError is the error of an invalid row. The other rows of its page are valid.
type RowError struct {
	// ID is the row's id if it could be read, shortened.
	ID  string
	Err error
}

// Error implements error.
func (e RowError) Error() string { return "row " + e.ID + ": " + e.Err.Error() }

// Unwrap returns the cause.
func (e RowError) Unwrap() error { return e.Err }

// UsageTotals are a user's cumulative totals of a period over the whole cluster, so that repeated or reordered reports
// are harmless.
type UsageTotals struct {
	Requests  uint64 `json:"requests"`
	Reads     uint64 `json:"reads"`
	Writes    uint64 `json:"writes"`
	RowsOut   uint64 `json:"rows_out"`
	BytesIn   uint64 `json:"bytes_in"`
	BytesOut  uint64 `json:"bytes_out"`
	ComputeMs uint64 `json:"compute_ms"`
}

// UsageReport is a user's usage in a period. Seq increases with every change of the totals.
type UsageReport struct {
	ClusterID string        `json:"cluster_id"`
	UserID    string        `json:"user_id"`
	Period    string        `json:"period"`
	Seq       uint64        `json:"seq"`
	Totals    UsageTotals   `json:"totals"`
	State     tenancy.Usage `json:"state"`
	// Final marks the last report under a cluster id that a restore or a recovery has replaced. It is not sent.
	Final bool `json:"-"`
}

// usageAccepted is the response to a report: the highest sequence number that the hub has.
type usageAccepted struct {
	AcceptedSeq *uint64 `json:"accepted_seq"`
	UserID      string  `json:"user_id,omitempty"`
}

// AuditCheckpoint is the signed head of a node's audit chain.
type AuditCheckpoint struct {
	ClusterID string `json:"cluster_id"`
	NodeID    string `json:"node_id"`
	Seq       uint64 `json:"seq"`
	Root      string `json:"root"`
	Signature string `json:"signature"`
}

// ErrorBody is the body of an error response.
type ErrorBody struct {
	Error   string `json:"error"`
	Details any    `json:"details,omitempty"`
}
