package fsm

import (
	"sync/atomic"

	"github.com/hivellm/nexus/tenancy"
)

// usageCell holds the exact usage of one tenant, updated with every write.
type usageCell struct {
	// working is the usage in the running batch; guarded by the machine's apply lock.
	working tenancy.Usage
	shown   atomic.Pointer[tenancy.Usage]
}

func (c *usageCell) publish() {
	u := c.working
	c.shown.Store(&u)
}

func (c *usageCell) load() tenancy.Usage { return *c.shown.Load() }

// replaced returns a tenant's usage u after the usage of one of its databases changed from before to after.
func replaced(u, before, after tenancy.Usage) tenancy.Usage {
	u.Nodes = u.Nodes - before.Nodes + after.Nodes
	u.Relationships = u.Relationships - before.Relationships + after.Relationships
	u.Bytes = u.Bytes - before.Bytes + after.Bytes
	u.Databases = u.Databases - before.Databases + after.Databases
	return u
}
