package mcp

import (
	"slices"

	"github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/hivellm/nexus/tenancy"
)

// tool is a row of the table.
type tool struct {
	access
	title       string
	description string
	hints       hints
	fields      []field
	// answers describes the members of the result.
	answers []field
	// run implements the tool. Its errors become results, so that the language model can correct its call.
	run func(*work, arguments) (*result, error)
}

// access is a tool's name, and what a caller needs for it.
type access struct {
	called string
	// permission is the permission that the audit log records. more are further ones.
	permission tenancy.Permission
	more       []tenancy.Permission
}

// own is the access of a tool that has a permission of its own, which also names it.
func own(f tenancy.Permission) access { return access{called: f.Tool(), permission: f} }

// hints tell clients what a call may do, for example to ask the user first.
type hints struct {
	reads, destroys, idempotent bool
	// oneStatement says that the tool has its effect in one statement, which carries the request's Idempotency-Key. Clients do not see it.
	oneStatement bool
}

func (h hints) inOneStatement() hints {
	h.oneStatement = true
	return h
}

var (
	reading   = hints{reads: true, idempotent: true}
	adding    = hints{}
	merging   = hints{idempotent: true}
	changing  = hints{destroys: true}
	replacing = hints{destroys: true, idempotent: true}
	removing  = replacing
)

func (t *tool) name() string { return t.called }

// described returns the tool's public description, which has only constants.
func (t *tool) described() *mcp.Tool {
	closed := false
	return &mcp.Tool{
		Name: t.name(), Title: t.title, Description: t.description,
		InputSchema:  object(t.fields...).schema(),
		OutputSchema: openObject(t.answers...).schema(),
		Annotations: &mcp.ToolAnnotations{
			Title: t.title, ReadOnlyHint: t.hints.reads, DestructiveHint: &t.hints.destroys, IdempotentHint: t.hints.idempotent, OpenWorldHint: &closed,
		},
	}
}

// lookup returns a tool by name.
func lookup(name string) (*tool, bool) {
	i := slices.IndexFunc(table, func(t tool) bool { return t.name() == name })
	if i < 0 {
		return nil, false
	}
	return &table[i], true
}

// may reports whether a caller may see and call the tool.
func (t *tool) may(p tenancy.Principal) bool {
	return p.Allows(t.permission) && !slices.ContainsFunc(t.more, func(f tenancy.Permission) bool { return !p.Allows(f) })
}
