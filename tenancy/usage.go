package tenancy

import (
	"fmt"

	"github.com/hivellm/nexus/api/apierror"
)

// Quota is the name of a limit in errors and answers.
type Quota string

// The quotas on stored data, which Apply enforces exactly.
const (
	QuotaNodes         Quota = "nodes"
	QuotaRelationships Quota = "relationships"
	QuotaStorageBytes  Quota = "storage_bytes"
	QuotaDatabases     Quota = "databases"
	// QuotaReplacedBytes bounds the databases that a tenant's copies have replaced, by its max_storage_bytes.
	QuotaReplacedBytes Quota = "replaced_bytes"
	// QuotaMemoryBytes bounds the memory of a tenant's data and indexes (MemoryAllowance). The leader enforces it, by its own sizes.
	QuotaMemoryBytes Quota = "memory_bytes"
	// QuotaResidentBytes is the cluster's max_database_bytes (R21), and in a node's answers its memory.budget.
	QuotaResidentBytes Quota = "resident_bytes"
)

// Usage is a tenant's usage, summed over its databases.
type Usage struct {
	Nodes         uint64 `json:"nodes" msgpack:"nodes"`
	Relationships uint64 `json:"relationships" msgpack:"relationships"`
	// Bytes is the storage size as defined in docs/specs/records.md.
	Bytes     uint64 `json:"storage_bytes" msgpack:"storage_bytes"`
	Databases uint64 `json:"databases" msgpack:"databases"`
}

// Plus returns the sum of two usages.
func (u Usage) Plus(other Usage) Usage {
	return Usage{
		Nodes:         u.Nodes + other.Nodes,
		Relationships: u.Relationships + other.Relationships,
		Bytes:         u.Bytes + other.Bytes,
		Databases:     u.Databases + other.Databases,
	}
}

// Beyond returns by how much each figure of a usage exceeds that of another, or 0.
func (u Usage) Beyond(other Usage) Usage {
	return Usage{
		Nodes:         u.Nodes - min(u.Nodes, other.Nodes),
		Relationships: u.Relationships - min(u.Relationships, other.Relationships),
		Bytes:         u.Bytes - min(u.Bytes, other.Bytes),
		Databases:     u.Databases - min(u.Databases, other.Databases),
	}
}

// QuotaError means that a change would exceed a limit. Nothing of the change was applied.
type QuotaError struct {
	Quota Quota
	// Limit is the maximum.
	Limit uint64
	// Used is the usage without the change.
	Used uint64
	// Wanted is the usage with the change.
	Wanted uint64
	// ExpiryPaused says that a pause keeps expiry rules of the tenant from making room. It is not stored.
	ExpiryPaused bool `msgpack:"-"`
}

// Error implements error.
func (e *QuotaError) Error() string {
	text := fmt.Sprintf("the quota %s would be exceeded: limit %d, used %d, with this change %d", e.Quota, e.Limit, e.Used, e.Wanted)
	if e.Quota == QuotaReplacedBytes {
		text += ". A replaced database is kept for a day, or until its name is dropped or replaced again"
	}
	if e.Quota == QuotaMemoryBytes {
		text += fmt.Sprintf(". Data and indexes may take %d times max_storage_bytes in memory: drop a full-text index, or delete data", memoryFactor)
	}
	if e.ExpiryPaused {
		text += ". Expiry is paused in a database of the tenant: CALL db.expiry.status() shows what is overdue"
	}
	return text
}

// APIError implements apierror.Coded.
func (e *QuotaError) APIError() *apierror.Error {
	out := &apierror.Error{Code: apierror.StorageQuotaExceeded, Detail: apierror.Sentence(e.Error()), Quota: string(e.Quota), Limit: e.Limit, Used: e.Used}
	if e.Quota == QuotaResidentBytes {
		out.Hint = "this is the cluster's limit for one database, whatever the plan: delete data, or ask the operator to raise max_database_bytes (nexus cluster limits)"
	}
	return out
}

// CheckGrowth returns an error if a change from before to after grows a usage beyond its limit. It checks databases, nodes,
// relationships and bytes in this order and returns the first error. A usage that does not grow is never refused. nil means
// allowed; compare with nil before converting the result to an error.
func CheckGrowth(limits Limits, before, after Usage) *QuotaError {
	if e := checkGrowth(QuotaDatabases, limits.MaxDatabases, before.Databases, after.Databases); e != nil {
		return e
	}
	if e := checkGrowth(QuotaNodes, limits.MaxNodes, before.Nodes, after.Nodes); e != nil {
		return e
	}
	if e := checkGrowth(QuotaRelationships, limits.MaxRelationships, before.Relationships, after.Relationships); e != nil {
		return e
	}
	return checkGrowth(QuotaStorageBytes, limits.MaxStorageBytes, before.Bytes, after.Bytes)
}

// CheckDatabaseGrowth returns an error, with QuotaResidentBytes, if one database grows beyond max_database_bytes. nil means
// allowed, as in CheckGrowth.
func CheckDatabaseGrowth(maxDatabaseBytes Limit, before, after uint64) *QuotaError {
	return checkGrowth(QuotaResidentBytes, maxDatabaseBytes, before, after)
}

// CheckReplacement returns an error if the replaced databases of a tenant would outgrow their allowance. others is the size of those
// under other names, and before and after are the sizes of the one under this name. A single one is always allowed, so that a tenant
// above its quota can go back to a smaller copy. nil means allowed, as in CheckGrowth.
func CheckReplacement(limits Limits, others, before, after uint64) *QuotaError {
	if others == 0 {
		return nil
	}
	return checkGrowth(QuotaReplacedBytes, limits.MaxStorageBytes, others+before, others+after)
}

const (
	// memoryFactor is above the ratio of memory to storage of real data, also if a full-text index has only words that occur once.
	memoryFactor = 6
	// leastMemoryBytes leaves a small quota room for the fixed costs of databases and indexes.
	leastMemoryBytes = 32 << 20
)

// MemoryAllowance returns the memory that a tenant's data and indexes may take on a node. The storage quota alone does not bound it,
// since a full-text index can take thirty times what it counts. A tenant that stores more than its quota, after a change of its plan
// or during a restore, keeps the room for that.
func MemoryAllowance(limits Limits, storedBytes uint64) uint64 {
	quota, limited := limits.MaxStorageBytes.Number()
	if !limited {
		return MaxLimit
	}
	return max(leastMemoryBytes, memoryFactor*min(max(quota, storedBytes), MaxLimit/memoryFactor))
}

func checkGrowth(quota Quota, limit Limit, before, after uint64) *QuotaError {
	if after <= before || limit.Allows(after) {
		return nil
	}
	number, _ := limit.Number()
	return &QuotaError{Quota: quota, Limit: number, Used: before, Wanted: after}
}
