package tenancy

// Function is a permission: what a route, tool, call between nodes or query plan requires. Its field is unexported, so that
// only functions in the table exist. The zero value is no function and is never allowed.
type Function struct{ number uint8 }

// Authenticator is how a caller must authenticate to use a Function (R33). There are no other ways.
type Authenticator uint8

// The authenticators.
const (
	// ByNobody is the authenticator of the zero Function.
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

// Name returns the permission name, "" for the zero Function.
func (f Function) Name() string { return f.row().name }

// String returns the permission name.
func (f Function) String() string { return f.row().name }

// IsZero reports whether it is the zero Function.
func (f Function) IsZero() bool { return f.number == 0 }

// Authenticator returns how a caller must authenticate to use the function.
func (f Function) Authenticator() Authenticator { return f.row().authenticator }

// Administrative reports whether only operator keys can have the function.
func (f Function) Administrative() bool { return f.row().administrative }

// Charged reports whether a call of a route or tool with this function costs a request unit. A call whose function depends
// on the plan is always charged.
func (f Function) Charged() bool { return f.row().charged }

// Writes reports whether the function allows changes of a tenant's data or schema. mcp.execute_cypher does, depending on the
// plan.
func (f Function) Writes() bool { return f.row().writes }

// MayWrite is Writes, and also true for the functions that allow writes depending on the plan.
func (f Function) MayWrite() bool { return f.Writes() || f == FunctionMCPExecuteCypher }

// Erases reports whether the function is that of a tool which only removes from the agents' memory.
func (f Function) Erases() bool { return f.row().erases }

// Memory reports whether the function is that of a tool of the agents' memory, which stays within one scope.
func (f Function) Memory() bool { return f.row().memory }

// Tool returns the name of the function's MCP tool, "" if it has none.
func (f Function) Tool() string {
	if name := f.row().name; len(name) > len(toolPrefix) && name[:len(toolPrefix)] == toolPrefix {
		return name[len(toolPrefix):]
	}
	return ""
}

// Grantable reports whether the function may be listed in a key's allowed_functions.
func (f Function) Grantable() bool {
	return f.number > 0 && f.number <= lastListed && f.Authenticator() == ByKey
}

// Functions lists every function in the table's order: those of tenants, then those of operators, then those that keys
// cannot have. The markers ByPlan and AnyKey are not included. The caller owns the slice.
func Functions() []Function {
	list := make([]Function, 0, lastListed)
	for number := uint8(1); number <= lastListed; number++ {
		list = append(list, Function{number})
	}
	return list
}

// LookupFunction finds a function by its permission name.
func LookupFunction(name string) (Function, bool) {
	for number := uint8(1); number <= lastListed; number++ {
		if functionTable[number].name == name {
			return Function{number}, true
		}
	}
	return Function{}, false
}

// LookupTool finds the function of an MCP tool by the tool's name.
func LookupTool(tool string) (Function, bool) {
	for number := uint8(1); number <= lastListed; number++ {
		if f := (Function{number}); tool != "" && f.Tool() == tool {
			return f, true
		}
	}
	return Function{}, false
}

func (f Function) row() *functionRow {
	if int(f.number) >= len(functionTable) {
		return &functionTable[0]
	}
	return &functionTable[f.number]
}
