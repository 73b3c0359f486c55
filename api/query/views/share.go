package views

import (
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/tenancy"
)

// A tenant decides how many views it has, and each may be as large as its database. So the views of a database displace other tenants
// only up to a share of the memory. Beyond it they use what is free, displace each other, and are the first to go, also while they are built.
// They never take more than the tenant's quota allows its data.
//
// An example: the budget is 1 GiB and full, and a database of 40 MiB has 30 keys that each see all of it. Three views fit into the share
// of 128 MiB. The fourth evicts the first, and no neighbour is unloaded for it.

// A database's share is sourceShares times its own memory, and at least a budgetShare-th of the budget.
const sourceShares, budgetShare = 2, 8

func (c *Cache) shareOf(source *graph.Graph) uint64 {
	budget := c.machine.Residency().Budget()
	if budget == 0 {
		return tenancy.MaxLimit
	}
	return max(sourceShares*source.MemoryBytes(), budget/budgetShare)
}

// recount replaces accounted bytes of a database's views by others. The caller holds mu.
func (c *Cache) recount(d *database, before, after uint64) {
	c.machine.Residency().Views().Recount(before, after)
	c.count(d, before, after)
}

// count is recount for bytes that the machine knows of already.
func (c *Cache) count(d *database, before, after uint64) {
	d.bytes += after - before
	if d.bytes > d.shareBytes {
		c.beyondShare[d] = struct{}{}
	} else {
		delete(c.beyondShare, d)
	}
}

// reserve accounts for more memory of an entry's update.
func (c *Cache) reserve(e *entry, more uint64) error {
	memory := c.machine.Residency().Views()
	reserved, err := c.reserveBeyondShare(e, more)
	if err != nil {
		return err
	}
	if !reserved && !memory.Reserve(more) { // without mu, which evictOne takes
		return errNoRoom
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if e.place == nil {
		memory.Recount(more, 0)
		return errDropped
	}
	e.update.reserved += more
	c.count(e.database, 0, more)
	return nil
}

// reserveBeyondShare makes room among a database's own views, if it has had its share. It reports whether it has reserved the memory.
func (c *Cache) reserveBeyondShare(e *entry, more uint64) (bool, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	d := e.database
	most := uint64(tenancy.MaxLimit)
	if account, exists := c.machine.Registry().Account(d.place.Tenant); exists {
		most = tenancy.MemoryAllowance(account.Limits, e.latest.Meta().Bytes)
	}
	for {
		switch wanted := d.bytes + more; {
		case e.place == nil:
			return false, errDropped
		case wanted <= min(most, d.shareBytes):
			return false, nil
		case wanted <= most && c.machine.Residency().Views().ReserveFree(more):
			return true, nil
		case !c.dropOldest(func(other *entry) bool { return other.database == d && !other.busy() }):
			if wanted > most {
				return false, errBeyondQuota
			}
			return false, errNoRoom
		}
	}
}

// evictOne drops an entry, and reports whether there was one: of a database beyond its share, even if it is being built, and otherwise
// one that no update needs.
func (c *Cache) evictOne() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	isBeyond := func(e *entry) bool { return e.database.bytes > e.database.shareBytes }
	if len(c.beyondShare) > 0 && (c.dropOldest(func(e *entry) bool { return isBeyond(e) && !e.busy() }) || c.dropOldest(isBeyond)) {
		return true
	}
	return c.dropOldest(func(e *entry) bool { return !e.busy() })
}

// dropOldest drops the least recently used of the chosen entries, and reports whether there was one. The caller holds mu.
func (c *Cache) dropOldest(chosen func(*entry) bool) bool {
	for at := c.recent.Front(); at != nil; at = at.Next() {
		if e := at.Value.(*entry); chosen(e) {
			c.drop(e)
			return true
		}
	}
	return false
}
