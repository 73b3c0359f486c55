package mcp

import (
	"errors"
	"net/url"
	"strings"

	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/tenancy"
)

var fieldScope = field{name: "scope", kind: kind{name: "string", min: 1, max: tenancy.MaxScopeBytes}, description: "A separate memory, such as a user's."}

// CheckScope returns an error for a text that cannot name a scope of the memory.
func CheckScope(scope string) error { return tenancy.CheckScope(scope) }

// scopeIn returns the scope in the query of a URL, "" for none. Whatever is malformed is an error, since the caller would otherwise
// get the default memory in place of a user's.
func scopeIn(rawQuery string) (string, error) {
	query, err := url.ParseQuery(rawQuery)
	switch scopes := query["scope"]; {
	case err != nil && strings.Contains(rawQuery, "scope"):
		return "", errors.New("the query of the URL is malformed: percent-encode the scope")
	case len(scopes) == 0:
		return "", nil
	case len(scopes) > 1:
		return "", errors.New("the URL names more than one scope")
	default:
		return scopes[0], CheckScope(scopes[0])
	}
}

// connectionScope returns the scope of a request: that of its credential, or else of its URL; "" for none.
func connectionScope(p tenancy.Principal, rawQuery string) (string, error) {
	named, err := scopeIn(rawQuery)
	switch bound := p.Binding().Scope(); {
	case err != nil || bound == "":
		return named, err
	case named != "" && named != bound:
		return "", errOtherScope
	default:
		return bound, nil
	}
}

var errOtherScope = refusal.New(refusal.FunctionNotAllowed, "The credential is bound to one scope of the memory: leave out scope")

// takesScope reports whether a tool belongs to the memory.
func (t *tool) takesScope() bool { return t.function.Memory() }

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
		return "", refusal.New(refusal.BadRequest, "%s", err)
	}
	if bound := c.Principal.Binding().Scope(); bound != "" && scope != bound {
		return "", errOtherScope
	}
	if c.scope != "" && scope != c.scope {
		return "", refusal.New(refusal.BadRequest, "This connection is bound to one scope: leave out scope")
	}
	return scope, nil
}
