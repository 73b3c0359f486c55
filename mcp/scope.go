package mcp

import (
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/tenancy"
)

var fieldScope = field{name: "scope", kind: kind{name: "string", min: 1, max: tenancy.MaxScopeBytes}, description: "A separate memory, such as a user's."}

// CheckScope returns an error for a text that cannot name a scope of the memory.
func CheckScope(scope string) error { return tenancy.CheckScope(scope) }

// connectionScope returns the scope of a request: that of its credential, or else of its URL; "" for none.
func connectionScope(p tenancy.Principal, named string) (string, error) {
	if err := CheckScope(named); err != nil && named != "" {
		return "", err
	}
	switch bound := p.Binding().Scope(); {
	case bound == "":
		return named, nil
	case named != "" && named != bound:
		return "", errOtherScope
	default:
		return bound, nil
	}
}

var errOtherScope = apierror.New(apierror.FunctionNotAllowed, "The credential is bound to one scope of the memory: leave out scope")

// takesScope reports whether a tool belongs to the memory.
func (t *tool) takesScope() bool { return t.permission.Memory() }

// outsideScope reports whether an item would read past the scope of the caller's credential or URL.
func (c caller) outsideScope(what, name string) bool {
	if c.scope == "" {
		return false
	}
	t, found := lookup(name)
	return what != toolItem || !found || !t.takesScope()
}

// scopeOf returns the scope of a call: that of its connection, or else of its arguments.
func (c caller) scopeOf(t *tool, a arguments) (string, error) {
	if !t.takesScope() || !a.has(fieldScope.name) {
		return c.scope, nil
	}
	scope := a.text(fieldScope.name)
	if err := CheckScope(scope); err != nil {
		return "", apierror.New(apierror.BadRequest, "%s", err)
	}
	if bound := c.Principal.Binding().Scope(); bound != "" && scope != bound {
		return "", errOtherScope
	}
	if c.scope != "" && scope != c.scope {
		return "", apierror.New(apierror.BadRequest, "This connection is bound to one scope: leave out scope")
	}
	return scope, nil
}
