package hivehub

import (
	"fmt"
	"slices"

	"github.com/hivellm/nexus/tenancy"
)

// Permission is a permission of a key at the hub. Each permission of a tenant belongs to exactly one, and none implies another.
type Permission string

// The permissions of the SDK.
const (
	PermissionRead   Permission = "read"
	PermissionWrite  Permission = "write"
	PermissionDelete Permission = "delete"
	PermissionAdmin  Permission = "admin"
)

// Permissions returns all permissions of the SDK.
func Permissions() []Permission {
	return []Permission{PermissionRead, PermissionWrite, PermissionDelete, PermissionAdmin}
}

// ParsePermissions returns the permissions with these names, in the SDK's order.
func ParsePermissions(names []string) ([]Permission, error) {
	for _, name := range names {
		if !slices.Contains(Permissions(), Permission(name)) {
			return nil, fmt.Errorf("%q is not read, write, delete or admin", clip(name))
		}
	}
	return slices.DeleteFunc(Permissions(), func(p Permission) bool { return !slices.Contains(names, string(p)) }), nil
}

// permissionOf returns the permission at the hub that grants a permission of a tenant.
func permissionOf(f tenancy.Permission) Permission {
	switch f {
	case tenancy.PermissionDatabaseWrite, tenancy.PermissionMCPDeleteNode, tenancy.PermissionMCPDeleteEntities,
		tenancy.PermissionMCPDeleteObservations, tenancy.PermissionMCPDeleteRelations, tenancy.PermissionMCPForget:
		return PermissionDelete
	case tenancy.PermissionAuditRead, tenancy.PermissionKeyDerive, tenancy.PermissionMCPLimitScopes:
		return PermissionAdmin
	case tenancy.PermissionMCPExecuteCypher: // it writes if its query does
		return PermissionWrite
	}
	if f.Writes() {
		return PermissionWrite
	}
	return PermissionRead
}

// permissionSets has the result of Grants for each subset of the permissions, with a bit for each in the SDK's order.
var permissionSets = func() (sets [1 << 4]tenancy.PermissionSet) {
	for subset := range sets {
		var names []string
		for _, f := range tenancy.Permissions() {
			granted := subset&(1<<slices.Index(Permissions(), permissionOf(f))) != 0
			if granted && tenancy.EveryPermission().Allows(tenancy.RoleTenant, f) {
				names = append(names, f.Name())
			}
		}
		sets[subset], _ = tenancy.OnlyPermissions(names...) // the names are our own
	}
	sets[len(sets)-1] = tenancy.EveryPermission()
	return sets
}()

// Grants returns the permissions of a tenant that the key has. A permission that the SDK does not have grants nothing.
func (k *AccessKey) Grants() tenancy.PermissionSet {
	subset := 0
	for bit, permission := range Permissions() {
		if slices.Contains(k.Permissions, permission) {
			subset |= 1 << bit
		}
	}
	return permissionSets[subset]
}
