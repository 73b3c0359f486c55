package tenancy

import (
	"errors"
	"fmt"

	"github.com/hivellm/nexus/api/apierror"
)

// Errors of the gate. api/apierror maps them to codes.
var (
	// ErrAuthenticationRequired means that no credential was given.
	ErrAuthenticationRequired = apierror.Sentinel(apierror.AuthenticationRequired, "an API key is required")
	// ErrInvalidToken means that a credential is malformed, unknown, wrong, of another kind than its record, revoked or
	// expired. Callers are not told which.
	ErrInvalidToken = apierror.Sentinel(apierror.InvalidToken, "the API key is not valid")
	// ErrAuthStale means that this node has been without contact to the leader for too long to authorize.
	ErrAuthStale = apierror.Sentinel(apierror.AuthStale, "this node has lost contact with the leader, and its keys may be out of date")
	// ErrClusterNotReady means that the cluster has no registry yet: ClusterInit is not applied here.
	ErrClusterNotReady = apierror.Sentinel(apierror.NotReady, "the cluster is not initialized yet")
	// ErrTenantSuspended means that the principal's tenant is suspended.
	ErrTenantSuspended = apierror.Sentinel(apierror.TenantSuspended, "the tenant is suspended")
	// ErrControlPlaneExpired means that the last contact with the control plane is too long ago to allow the call.
	ErrControlPlaneExpired = apierror.Sentinel(apierror.ControlPlaneExpired, "the cluster has had no contact with HiveHub for too long")
	// ErrPermissionNotAllowed matches every [*PermissionNotAllowedError].
	ErrPermissionNotAllowed = errors.New("the API key does not have this permission")
)

// PermissionNotAllowedError names the permission that a key lacks. It matches ErrPermissionNotAllowed.
type PermissionNotAllowedError struct{ Permission Permission }

// Error implements error.
func (e *PermissionNotAllowedError) Error() string {
	return fmt.Sprintf("the API key does not have the permission %s", e.Permission)
}

// APIError implements apierror.Coded.
func (e *PermissionNotAllowedError) APIError() *apierror.Error {
	return &apierror.Error{Code: apierror.FunctionNotAllowed, Detail: apierror.Sentence(e.Error()), Function: e.Permission.Name()}
}

// Is matches ErrPermissionNotAllowed.
func (e *PermissionNotAllowedError) Is(target error) bool { return target == ErrPermissionNotAllowed }

// PermissionNameError means that a name in allowed_functions cannot be granted to the role.
type PermissionNameError struct {
	// Name is the given name, shortened if it is long.
	Name string
	Role Role
	// Known reports whether a permission of that name exists.
	Known bool
}

// Error implements error.
func (e *PermissionNameError) Error() string {
	if !e.Known {
		return fmt.Sprintf("allowed_functions: there is no permission %q", e.Name)
	}
	return fmt.Sprintf("allowed_functions: %q cannot be granted to a key with the role %s", e.Name, e.Role)
}

// APIError implements apierror.Coded.
func (e *PermissionNameError) APIError() *apierror.Error {
	return apierror.New(apierror.BadRequest, "%s", e.Error())
}
