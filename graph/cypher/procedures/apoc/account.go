package apoc

import "github.com/hivellm/nexus/graph/cypher/fn"

// account is a context that remembers what it has charged, so that it can release it.
type account struct {
	fn.Context
	tab tab
}

// tab implements fn.Budget.
type tab struct {
	outer *fn.Context
	bytes int
}

func (t *tab) Charge(bytes int64) error {
	t.bytes += int(bytes)
	return t.outer.Charge(int(bytes))
}

func newAccount(c *fn.Context) *account {
	a := &account{Context: fn.Context{Graph: c.Graph, Before: c.Before}, tab: tab{outer: c}}
	a.Budget = &a.tab
	return a
}

func (a *account) release() error { return a.Charge(-a.tab.bytes) }

// briefly runs work that keeps nothing of what it charges for, and gives that back. The work must not run queries.
func briefly(c *fn.Context, work func() error) error {
	budget := c.Budget
	t := &tab{outer: &fn.Context{Budget: budget}}
	c.Budget = t
	err := work()
	c.Budget = budget
	if err != nil {
		return err
	}
	return c.Charge(-t.bytes)
}
