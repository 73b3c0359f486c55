package mcp

import (
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/hivellm/nexus/api/refusal"
)

const maxScopeBytes = 200

var fieldScope = field{name: "scope", kind: kind{name: "string", min: 1, max: maxScopeBytes}, description: "A separate memory, such as a user's."}

// CheckScope returns an error for a text that cannot name a scope of the memory.
func CheckScope(scope string) error {
	if strings.TrimSpace(scope) == "" || len(scope) > maxScopeBytes || !utf8.ValidString(scope) {
		return fmt.Errorf("a scope must be a text of 1 to %d bytes that is not blank", maxScopeBytes)
	}
	return nil
}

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

// takesScope reports whether a tool belongs to the memory.
func (t *tool) takesScope() bool {
	return slices.ContainsFunc(t.fields, func(f field) bool { return f.name == fieldScope.name })
}

// outsideScope reports whether an item would read past the scope of the caller's URL.
func (c caller) outsideScope(what, name string) bool {
	if c.scope == "" {
		return false
	}
	t, found := lookup(name)
	return what != toolItem || !found || !t.takesScope()
}

// scopeOf returns the scope of a call: that of its URL, or else of its arguments.
func (c caller) scopeOf(t *tool, a arguments) (string, error) {
	if !t.takesScope() || !a.has(fieldScope.name) {
		return c.scope, nil
	}
	scope := a.text(fieldScope.name)
	if err := CheckScope(scope); err != nil {
		return "", refusal.New(refusal.BadRequest, "%s", err)
	}
	if c.scope != "" && scope != c.scope {
		return "", refusal.New(refusal.BadRequest, "This connection is bound to one scope: leave out scope")
	}
	return scope, nil
}
