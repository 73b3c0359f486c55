package fsm

import (
	"errors"
	"fmt"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/tenancy"
)

// The errors with which Apply refuses a command, besides *tenancy.QuotaError and *graph.LimitError. They depend on the
// log and the store alone, so every node returns the same.
var (
	// ErrTenantUnknown says that the tenant does not exist, or no longer exists.
	ErrTenantUnknown = apierror.Sentinel(apierror.NotFound, "there is no such tenant")
	// ErrTenantSuspended says that the tenant is suspended and may not write.
	ErrTenantSuspended = tenancy.ErrTenantSuspended
	// ErrTenantExists says that an existing tenant has that name.
	ErrTenantExists = apierror.Sentinel(apierror.AlreadyExists, "a tenant with that name already exists")
	// ErrUserTaken says that the hub user already has a tenant.
	ErrUserTaken = apierror.Sentinel(apierror.AlreadyExists, "the user already has a tenant")
	// ErrDatabaseUnknown says that the tenant has no such database.
	ErrDatabaseUnknown = apierror.Sentinel(apierror.NotFound, "there is no such database")
	// ErrDatabaseExists says that the tenant already has a database with that name.
	ErrDatabaseExists = apierror.ConditionSentinel(apierror.AlreadyExists, apierror.NewCondition(apierror.ConditionDatabaseExists),
		"a database with that name already exists")
	// ErrDatabaseDefault says that the default database cannot be dropped.
	ErrDatabaseDefault = errors.New("the default database cannot be dropped")
	// ErrKeyUnknown says that there is no such key.
	ErrKeyUnknown = apierror.Sentinel(apierror.NotFound, "there is no such key")
	// ErrKeyExists says that a key with that id already exists.
	ErrKeyExists = apierror.Sentinel(apierror.AlreadyExists, "a key with that id already exists")
	// ErrTooManyDerivedKeys refuses a derived key beyond the limit.
	ErrTooManyDerivedKeys = apierror.Sentinel(apierror.Conflict, "the tenant has as many derived keys as max_derived_keys allows: revoke some, wait until they expire, or change the plan")
	// ErrClusterExists says that the cluster was already created, with another id.
	ErrClusterExists = errors.New("the cluster already exists")
	// ErrMemberRemoved says that the node was permanently removed from the cluster.
	ErrMemberRemoved = apierror.Sentinel(apierror.Conflict, "the node was removed from this cluster for good")
	// ErrIdempotencyMismatch says that a client's key was used for another request.
	ErrIdempotencyMismatch = apierror.Sentinel(apierror.IdempotencyMismatch, "the idempotency key was used for another request")
	// ErrIdempotencyFull says that the tenant has reached the limit of remembered idempotency keys.
	ErrIdempotencyFull = apierror.Define(errors.New("the tenant has too many remembered idempotency keys"), func(_, _ error) *apierror.Error {
		return apierror.New(apierror.Overloaded, "idempotency: this tenant has reached the maximum number of stored idempotency keys; try again in a few minutes")
	})
	// ErrIdempotencyExpired says that the request is so old that the record of its key may be gone. Whether an earlier
	// attempt was applied is unknown.
	ErrIdempotencyExpired = apierror.Sentinel(apierror.UnknownOutcome, "the request is too old: its idempotency key may already be forgotten")
)

// ErrMemoryFull says that a database could not be loaded, because tenants in use take all of memory.budget.
var ErrMemoryFull = apierror.Overload("memory", "memory.budget is taken by tenants that are in use")

// ErrLoadOvertaken says that large writes have made a follower begin the load of a database again and again.
var ErrLoadOvertaken = apierror.Overload("memory", "the database changes faster than this node can load it")

// errNoRoom says that one attempt to load a database found too little free memory. Pin waits and retries.
var errNoRoom = errors.New("not enough free memory")

// TooBigError says that a tenant is too large for this node's memory.budget: it cannot be loaded, or, with Growth, a
// write would make it too large. No data is lost, and a node with a larger budget can serve it.
type TooBigError struct {
	// SizeBytes is the least that the tenant would take in memory. For databases that are not in memory it is an
	// estimate.
	SizeBytes   uint64
	BudgetBytes uint64
	Growth      bool
}

// Error implements error.
func (e *TooBigError) Error() string {
	if e.Growth {
		return fmt.Sprintf("with this write the tenant would take %d bytes of memory; a tenant may grow to %d/8 of this node's memory.budget of %d bytes",
			e.SizeBytes, growthShare, e.BudgetBytes)
	}
	return fmt.Sprintf("the tenant takes at least %d bytes of memory, more than this node's memory.budget of %d bytes", e.SizeBytes, e.BudgetBytes)
}

// APIError implements apierror.Coded. Other nodes may have a larger budget, so both codes are retryable.
func (e *TooBigError) APIError() *apierror.Error {
	out := apierror.New(apierror.DatabaseUnavailable, "memory: %s", e.Error())
	out.Hint = "raise memory.budget on the node; stored data is not lost"
	if e.Growth {
		out.Code = apierror.Overloaded
		out.Hint = "delete data, or raise memory.budget on the nodes"
	}
	out.Quota = string(tenancy.QuotaResidentBytes)
	out.Limit = e.BudgetBytes
	out.Used = e.SizeBytes
	return out
}
