package fsm

import (
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/tenancy"
)

// Result is the outcome of applying one command. It is the same on every node.
type Result struct {
	// Err is the reason why the command was rejected, or nil if it was applied.
	Err error
	// Index is the log index of the command's entry.
	Index uint64
	// Stamp identifies the database version that a GraphWrite produced. It is zero if the write was rejected.
	Stamp graph.VersionID
	// Stats and Rows are the encoded query statistics and result rows, copied from the GraphWrite command.
	Stats, Rows []byte
	// Usage is the tenant's storage usage after a GraphWrite.
	Usage tenancy.Usage
	// Value is the object that any other command created or changed, or nil. Each command documents its type.
	Value any
	// Replay is set if the write's idempotency key already had a record. The write was then not applied again.
	Replay *IdempotencyRecord
	// Changes has the administrative records that the command wrote, or is nil.
	Changes *Changes
}

// IdempotencyRecord is the stored outcome of a write that had an idempotency key. It must not be modified.
type IdempotencyRecord struct {
	// Hash is the hash of the request, used to detect reuse of the key for a different request.
	Hash [32]byte
	// Index is the log index at which the write was applied or rejected. A replayed response uses it as its bookmark.
	Index uint64
	// Stamp identifies the database version that the write produced. It is zero if the write was rejected.
	Stamp graph.VersionID
	// ArrivedMs is that of the request's command.IdempotencyKey.
	ArrivedMs int64
	// Stats, Rows and Refusal are the encoded statistics, result rows and query error from the command. Rows is nil if
	// it was too large to store.
	Stats, Rows, Refusal []byte
	// Err is the *tenancy.QuotaError that rejected the write, or nil.
	Err error
}

// ErrConflict says that the command was created in another Raft term, or against a database version that is no
// longer current. It had no effect and may be retried.
var ErrConflict = apierror.Sentinel(apierror.Conflict, "the command was created in another term or against an outdated database version")

// ErrDamaged says that this node cannot serve a database, because its records are corrupt or its digest differs
// from that of a majority of the voters. Other nodes serve the database while this copy is repaired (R18).
var ErrDamaged = apierror.Sentinel(apierror.DatabaseUnavailable, "this node's copy of the database is damaged and is being repaired from another node")
