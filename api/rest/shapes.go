package rest

import "github.com/hivellm/nexus/tenancy"

// The types of this file only describe, for /openapi.json, what is read with package body or written without reflection.
// Tests compare them with what the handlers accept and send.

// anyObject is a JSON object that another protocol defines.
type anyObject = map[string]any

type statementRequest struct {
	Query      string    `json:"query" doc:"One Cypher query."`
	Parameters anyObject `json:"parameters,omitempty" doc:"Values for $name."`
	Params     anyObject `json:"params,omitempty" doc:"Another name for parameters."`
	Database   string    `json:"database,omitempty"`
	TimeoutMs  int64     `json:"timeout_ms,omitempty" doc:"Time for the whole request; at most the tenant's max_query_ms."`
}

type cypherRequest struct {
	statementRequest
	Consistency    string `json:"consistency,omitempty" enum:"strong,bookmark,local" doc:"By default bookmark if one is given, else strong."`
	Bookmark       string `json:"bookmark,omitempty" doc:"The bookmark of an earlier result."`
	MaxStalenessMs int64  `json:"max_staleness_ms,omitempty" doc:"The greatest age that a local read accepts."`
}

type beginRequest struct {
	Database   string `json:"database,omitempty"`
	AccessMode string `json:"access_mode,omitempty" enum:"write,read"`
	Bookmark   string `json:"bookmark,omitempty"`
	TimeoutMs  int64  `json:"timeout_ms,omitempty" doc:"How long the transaction may wait for its next request."`
	Locks      bool   `json:"locks,omitempty" doc:"Whether its statements wait for other writers, instead of conflicting with them."`
}

type nodeRequest struct {
	Labels         []string  `json:"labels,omitempty"`
	Properties     anyObject `json:"properties,omitempty"`
	ExternalID     string    `json:"external_id,omitempty" doc:"Begins with uuid:, str:, bytes:, sha256:, sha512: or blake3:."`
	ConflictPolicy string    `json:"conflict_policy,omitempty" enum:"error,match,replace" doc:"What happens if a node has the external id."`
}

type databaseRequest struct {
	Name string `json:"name" doc:"A lower-case letter, then at most 62 lower-case letters, digits, _ or -."`
}

type leaderRequest struct {
	Node string `json:"node,omitempty" doc:"An id or a name; by default the cluster chooses."`
}

type tenantRequest struct {
	Name   string         `json:"name"`
	UserID string         `json:"user_id,omitempty"`
	Plan   string         `json:"plan,omitempty" doc:"free, pro, enterprise or, by default, unlimited."`
	Limits tenancy.Limits `json:"limits,omitzero" doc:"Those that are given replace the plan's."`
}

type tenantChange struct {
	Name   string         `json:"name,omitempty"`
	Plan   string         `json:"plan,omitempty"`
	Status string         `json:"status,omitempty" enum:"active,suspended"`
	Limits tenancy.Limits `json:"limits,omitzero"`
}

type keyRequest struct {
	Name             string   `json:"name"`
	Role             string   `json:"role,omitempty" enum:"tenant,operator"`
	TenantID         string   `json:"tenant_id,omitempty" doc:"Required for a tenant's key."`
	AllowedFunctions []string `json:"allowed_functions,omitempty" doc:"By default every function of the role."`
	ExpiresAt        string   `json:"expires_at,omitempty"`
}

type rotateRequest struct {
	GraceSeconds int64 `json:"grace_seconds,omitempty" doc:"How long the old key still works."`
}

// queryResult is written by jsonAnswer and appendSummary.
type queryResult struct {
	Columns         []string          `json:"columns"`
	Rows            [][]any           `json:"rows" doc:"A value for each column. Nodes, relationships, paths and points are objects; times are strings."`
	Stats           queryStats        `json:"stats"`
	Bookmark        string            `json:"bookmark,omitempty" doc:"Marks the state that the query saw or made. Absent in a transaction."`
	Node            string            `json:"node"`
	Leader          *string           `json:"leader"`
	Consistency     string            `json:"consistency,omitempty" enum:"strong,bookmark,local"`
	StalenessMs     int64             `json:"staleness_ms,omitempty" doc:"How old the data of a local read may be."`
	ExecutionTimeMs int64             `json:"execution_time_ms"`
	Notifications   []notificationRow `json:"notifications"`
	Plan            *planRow          `json:"plan,omitempty" doc:"Only for EXPLAIN and PROFILE."`
	Replayed        bool              `json:"replayed,omitempty" doc:"This is the result of an earlier request with the same Idempotency-Key."`
}

type notificationRow struct {
	Code        string `json:"code"`
	Severity    string `json:"severity"`
	Title       string `json:"title"`
	Description string `json:"description"`
}

// planRow is written by answer.AppendPlan.
type planRow struct {
	Operator      string    `json:"operator"`
	Details       string    `json:"details"`
	Identifiers   []string  `json:"identifiers"`
	EstimatedRows float64   `json:"estimated_rows"`
	Rows          uint64    `json:"rows,omitempty"`
	Hits          uint64    `json:"hits,omitempty"`
	TimeMs        float64   `json:"time_ms,omitempty"`
	Children      []planRow `json:"children"`
}
