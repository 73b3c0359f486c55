package tenancy

// Permission is what a route, tool, call between nodes or query plan requires. JSON names call it a function. Its field is unexported,
// so that only permissions in the table exist. The zero value is no permission and is never allowed.
type Permission struct{ number uint8 }

// Authenticator is how a caller must authenticate to use a Permission (R33). There are no other ways.
type Authenticator uint8

// The authenticators.
const (
	// ByNobody is the authenticator of the zero Permission.
	ByNobody Authenticator = iota
	// ByKey requires a key of a tenant or an operator.
	ByKey
	// ByPeerCertificate requires a certificate of this cluster's CA.
	ByPeerCertificate
	// ByJoinToken requires a join token.
	ByJoinToken
	// ByHubSignature requires the hub's signature over the body.
	ByHubSignature
)

// Name returns the permission name, "" for the zero Permission.
func (f Permission) Name() string { return f.row().name }

// String returns the permission name.
func (f Permission) String() string { return f.row().name }

// IsZero reports whether it is the zero Permission.
func (f Permission) IsZero() bool { return f.number == 0 }

// Authenticator returns how a caller must authenticate to use the permission.
func (f Permission) Authenticator() Authenticator { return f.row().authenticator }

// Administrative reports whether only operator keys can have the permission.
func (f Permission) Administrative() bool { return f.row().administrative }

// Charged reports whether a call of a route or tool with this permission costs a request unit. A call whose permission depends
// on the plan is always charged.
func (f Permission) Charged() bool { return f.row().charged }

// Writes reports whether the permission allows changes of a tenant's data or schema. mcp.execute_cypher does, depending on the
// plan.
func (f Permission) Writes() bool { return f.row().writes }

// MayWrite is Writes, and also true for the permissions that allow writes depending on the plan.
func (f Permission) MayWrite() bool { return f.Writes() || f == PermissionMCPExecuteCypher }

// Erases reports whether the permission is that of a tool which only removes from the agents' memory.
func (f Permission) Erases() bool { return f.row().erases }

// Memory reports whether the permission is that of a tool of the agents' memory, which stays within one scope.
func (f Permission) Memory() bool { return f.row().memory }

// Tool returns the name of the permission's MCP tool, "" if it has none.
func (f Permission) Tool() string {
	if name := f.row().name; len(name) > len(toolPrefix) && name[:len(toolPrefix)] == toolPrefix {
		return name[len(toolPrefix):]
	}
	return ""
}

// Grantable reports whether the permission may be listed in a key's allowed_functions.
func (f Permission) Grantable() bool {
	return f.number > 0 && f.number <= lastListed && f.Authenticator() == ByKey
}

// Permissions lists every permission in the table's order: those of tenants, then those of operators, then those that keys
// cannot have. The markers ByPlan and AnyKey are not included. The caller owns the slice.
func Permissions() []Permission {
	list := make([]Permission, 0, lastListed)
	for number := uint8(1); number <= lastListed; number++ {
		list = append(list, Permission{number})
	}
	return list
}

// LookupPermission finds a permission by its name.
func LookupPermission(name string) (Permission, bool) {
	for number := uint8(1); number <= lastListed; number++ {
		if permissionTable[number].name == name {
			return Permission{number}, true
		}
	}
	return Permission{}, false
}

// LookupTool finds the permission of an MCP tool by the tool's name.
func LookupTool(tool string) (Permission, bool) {
	for number := uint8(1); number <= lastListed; number++ {
		if f := (Permission{number}); tool != "" && f.Tool() == tool {
			return f, true
		}
	}
	return Permission{}, false
}

func (f Permission) row() *permissionRow {
	if int(f.number) >= len(permissionTable) {
		return &permissionTable[0]
	}
	return &permissionTable[f.number]
}
