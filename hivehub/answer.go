package hivehub

import (
	"cmp"
	"encoding/json"
	"strings"

	"github.com/hivellm/nexus/tenancy"
)

// The sources on HiveHub disagree on how it writes a quota. These types accept every form that one of them shows.

// lenientLimit is a limit that may also be -1, for no limit.
type lenientLimit struct{ limit tenancy.Limit }

// UnmarshalJSON implements json.Unmarshaler.
func (l *lenientLimit) UnmarshalJSON(data []byte) error {
	if string(data) == "-1" {
		l.limit = tenancy.NoLimit()
		return nil
	}
	return l.limit.UnmarshalJSON(data)
}

// flatQuota is a Quota whose limits are hidden by lenient ones.
type flatQuota struct {
	Quota
	Nodes         lenientLimit `json:"max_nodes"`
	Relationships lenientLimit `json:"max_relationships"`
	StorageMB     lenientLimit `json:"max_graph_storage_mb"`
	PerSecond     lenientLimit `json:"requests_per_second"`
	AtOnce        lenientLimit `json:"burst"`
	Requests      lenientLimit `json:"requests_per_month"`
	Writes        lenientLimit `json:"writes_per_month"`
	DatabaseCount lenientLimit `json:"max_databases"`
	QueryMs       lenientLimit `json:"max_query_ms"`
	ResultRows    lenientLimit `json:"max_result_rows"`
	QueryMemory   lenientLimit `json:"max_query_memory_bytes"`
}

// quotaAnswer is an object with a quota: in its own fields, wrapped in "quota", or both.
type quotaAnswer struct {
	flatQuota
	Wrapped   flatQuota       `json:"quota"`
	Email     string          `json:"email"`
	Databases json.RawMessage `json:"databases"` // its form is not published
}

// quota merges both places. The outer plan and status take precedence; for all else the wrapped quota does.
func (a *quotaAnswer) quota() Quota {
	outer, inner := &a.flatQuota, &a.Wrapped
	return Quota{
		UserID: cmp.Or(inner.UserID, outer.UserID),
		Plan:   canonicalPlan(cmp.Or(outer.Plan, inner.Plan)),
		Status: canonicalStatus(cmp.Or(outer.Status, inner.Status)),

		MaxNodes:            inner.Nodes.limit.Or(outer.Nodes.limit),
		MaxRelationships:    inner.Relationships.limit.Or(outer.Relationships.limit),
		MaxGraphStorageMB:   inner.StorageMB.limit.Or(outer.StorageMB.limit),
		RequestsPerSecond:   inner.PerSecond.limit.Or(outer.PerSecond.limit),
		Burst:               inner.AtOnce.limit.Or(outer.AtOnce.limit),
		RequestsPerMonth:    inner.Requests.limit.Or(outer.Requests.limit),
		WritesPerMonth:      inner.Writes.limit.Or(outer.Writes.limit),
		MaxDatabases:        inner.DatabaseCount.limit.Or(outer.DatabaseCount.limit),
		MaxQueryMs:          inner.QueryMs.limit.Or(outer.QueryMs.limit),
		MaxResultRows:       inner.ResultRows.limit.Or(outer.ResultRows.limit),
		MaxQueryMemoryBytes: inner.QueryMemory.limit.Or(outer.QueryMemory.limit),

		NodesUsed:         cmp.Or(inner.NodesUsed, outer.NodesUsed),
		RelationshipsUsed: cmp.Or(inner.RelationshipsUsed, outer.RelationshipsUsed),
		StorageUsedMB:     cmp.Or(inner.StorageUsedMB, outer.StorageUsedMB),
		LimitVersion:      cmp.Or(inner.LimitVersion, outer.LimitVersion),
		Period:            cmp.Or(inner.Period, outer.Period),
		ResetsAt:          cmp.Or(inner.ResetsAt, outer.ResetsAt),
	}
}

// otherUser returns an id in the answer that is not userID, or "".
func (a *quotaAnswer) otherUser(userID string) string {
	for _, id := range []string{a.UserID, a.Wrapped.UserID} {
		if id != "" && id != userID {
			return id
		}
	}
	return ""
}

// databaseNames returns the databases if they are a list of names, and otherwise none.
func (a *quotaAnswer) databaseNames() (names []string) {
	if json.Unmarshal(a.Databases, &names) != nil {
		return nil
	}
	return names
}

// decodeUser parses a row of the changed users.
func decodeUser(data []byte, into *User) error {
	var row quotaAnswer
	err := decodeJSON(data, &row)
	*into = User{UserID: row.UserID, Email: row.Email, Plan: canonicalPlan(row.Plan), Status: canonicalStatus(row.Status), Quota: row.quota()}
	return err
}

// canonicalPlan returns the name of a plan of this program in its own spelling, and other names as they are.
func canonicalPlan(name string) string {
	if plan, err := tenancy.LookupPlan(strings.ToLower(name)); err == nil {
		return plan.Name
	}
	return name
}

// canonicalStatus maps the states of a subscription to those of a tenant. None of them deletes data.
func canonicalStatus(status tenancy.AccountStatus) tenancy.AccountStatus {
	switch lower := tenancy.AccountStatus(strings.ToLower(string(status))); {
	case lower == "pending", lower == "cancelled", lower == "expired":
		return tenancy.StatusSuspended
	case lower.Known():
		return lower
	}
	return status
}

// empty reports whether a quota has neither a plan nor a limit.
func (q *Quota) empty() bool { return q.Plan == "" && q.Limits() == tenancy.Limits{} }

// errorMessage returns the text of an error response: {"error": text} or {"error": {"code", "message"}}.
func errorMessage(data []byte) string {
	var body struct {
		Error json.RawMessage `json:"error"`
	}
	if json.Unmarshal(data, &body) != nil {
		return ""
	}
	var text string
	if json.Unmarshal(body.Error, &text) == nil {
		return text
	}
	var nested struct {
		Code    any    `json:"code"`
		Message string `json:"message"`
	}
	if json.Unmarshal(body.Error, &nested) != nil {
		return ""
	}
	code, _ := nested.Code.(string)
	if code == "" || nested.Message == "" {
		return code + nested.Message
	}
	return code + ": " + nested.Message
}
