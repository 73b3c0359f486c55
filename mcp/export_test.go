package mcp

import (
	"time"

	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/tenancy"
)

// The tests that start a node are in package mcp_test, because the node imports this package.

const MaxAnswerBytes, MoreTooLarge = maxAnswerBytes, moreTooLarge

var Table, Lookup, UpTo = table, lookup, upTo[string]

func (t *tool) Name() string                    { return t.name() }
func (t *tool) TakesScope() bool                { return t.takesScope() }
func (t *tool) CheckAnswer(v value.Value) error { return openObject(t.answers...).check(t.name(), v) }

// Profiles returns the tools of each profile.
func Profiles() map[string][]string {
	tools := map[string][]string{}
	for _, p := range profiles {
		tools[p.name] = p.tools
	}
	return tools
}

func (d *Handler) SetProgressEvery(every time.Duration) { d.progressEvery = every }

func (d *Handler) PanicAtAuthorization(with any) {
	d.granted = func(tenancy.Principal, string, string) (tenancy.Permission, bool) { panic(with) }
}
