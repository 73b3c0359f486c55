package mcp

import (
	"slices"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/mcp/memory"
	"github.com/hivellm/nexus/tenancy"
)

const (
	listedScopes  = 100
	maxScopeLimit = 1 << 50
)

var scopeLimitFields = []field{
	{name: "max_bytes", kind: integer(0, maxScopeLimit), description: "Size of its data, without indexes."},
	{name: "max_entities", kind: integer(0, maxScopeLimit)},
	{name: "max_facts", kind: integer(0, maxScopeLimit)},
	{name: "max_names", kind: integer(0, maxScopeLimit), description: "Different types of relations and names of properties."},
}

// scopeTools are the rows of the table for managing scopes. They are no tools of the memory, so a caller that is bound to a scope
// does not have them.
var scopeTools = []tool{
	{
		own(tenancy.PermissionMCPListScopes), "List scopes", "List the scopes of the memory by name, with their sizes and limits.",
		reading, []field{
			{name: "cursor", kind: text, description: "The scope at which to begin, such as next_cursor of the page before."},
			{name: "limit", kind: integer(1, maxRows), description: "Most scopes; by default 100."},
			fieldDatabase, fieldBookmark,
		}, []field{
			{name: "scopes", kind: listOf(anyObject), required: true},
			{name: "limits", kind: anyObject, required: true, description: "Those of every scope."},
		}, listScopes,
	},
	{
		own(tenancy.PermissionMCPLimitScopes), "Limit scopes", "Bound the size of each scope of the memory. Limits that are left out stay as they are.",
		replacing, slices.Concat(scopeLimitFields, []field{
			{name: "only", kind: text, description: "The one scope that gets these limits, in place of those of every scope."},
			{name: "reset", kind: boolean, description: "First remove the limits that were set."},
			fieldDatabase,
		}), []field{{name: "limits", kind: anyObject, required: true, description: "Those that apply now."}}, limitScopes,
	},
}

func listScopes(w *work, a arguments) (*result, error) {
	list, err := w.memory(a).Scopes(memory.Paging{Cursor: a.text("cursor"), Limit: a.limit(listedScopes), Budget: maxAnswerBytes / 2})
	w.Report.Rows = int64(len(list.Scopes))
	return answered(list, err)
}

func limitScopes(w *work, a arguments) (*result, error) {
	m := w.memory(a)
	limits := memory.Limits{}
	m.Scope = a.text("only")
	if a.has("only") {
		if err := CheckScope(m.Scope); err != nil {
			return nil, apierror.New(apierror.BadRequest, "%s", err)
		}
	}
	for _, f := range scopeLimitFields {
		if a.has(f.name) {
			limits[f.name] = a.integer(f.name, 0)
		}
	}
	limits, err := m.SetLimits(limits, a.flag("reset"))
	return answered(map[string]memory.Limits{"limits": limits}, err)
}
