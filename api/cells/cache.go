package cells

import (
	"sync"
	"time"

	"github.com/hivellm/nexus/tenancy"
)

// maxCached bounds each half of each map of a cache.
const maxCached = 1 << 17

// cache remembers what the home and other cells have said. Entries do not expire, so that they serve while the home is away.
type cache struct {
	mu        sync.Mutex // guards both maps
	tenants   halves[tenancy.Route, dated[tenancy.ID]]
	locations halves[tenancy.ID, dated[tenancy.Location]]
}

// dated is a value with the time at which the home was last asked about it.
type dated[T any] struct {
	value T
	asked time.Time
}

// halves is a bounded map that forgets what was not used while its newer half filled.
type halves[K comparable, V any] struct{ newer, older map[K]V }

func (h *halves[K, V]) get(key K) (v V, ok bool) {
	if v, ok = h.newer[key]; ok {
		return v, true
	}
	if v, ok = h.older[key]; ok {
		h.put(key, v)
	}
	return v, ok
}

func (h *halves[K, V]) put(key K, v V) {
	if h.newer == nil || len(h.newer) >= maxCached {
		h.newer, h.older = map[K]V{}, h.newer
	}
	h.newer[key] = v
}

func (h *halves[K, V]) delete(key K) {
	delete(h.newer, key)
	delete(h.older, key)
}

// get returns the location of a name. due is true once for each entry that is older than maxAge.
func (c *cache) get(name Name, maxAge time.Duration) (at tenancy.Location, due bool) {
	var route tenancy.Route
	if name.Tenant.IsZero() {
		route = name.route()
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if !name.Tenant.IsZero() {
		location, ok := c.locations.get(name.Tenant)
		due = ok && time.Since(location.asked) > maxAge
		if due {
			c.locations.put(name.Tenant, dated[tenancy.Location]{location.value, time.Now()})
		}
		return location.value, due
	}
	tenant, ok := c.tenants.get(route)
	due = ok && time.Since(tenant.asked) > maxAge
	if due {
		c.tenants.put(route, dated[tenancy.ID]{tenant.value, time.Now()})
	}
	location, _ := c.locations.get(tenant.value)
	return location.value, due
}

// put notes an answer about a name, the zero location for none, and returns the newest that is known.
func (c *cache) put(name Name, at tenancy.Location) tenancy.Location {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case at.Cell == 0 && name.Tenant.IsZero():
		c.tenants.delete(name.route())
		return at
	case at.Cell == 0:
		c.locations.delete(name.Tenant)
		return at
	case name.Tenant.IsZero():
		c.tenants.put(name.route(), dated[tenancy.ID]{at.Tenant, time.Now()})
	}
	if known, ok := c.locations.get(at.Tenant); ok && known.value.Epoch > at.Epoch {
		at = known.value
	}
	c.locations.put(at.Tenant, dated[tenancy.Location]{at, time.Now()})
	return at
}

// forget deletes a location that its own cell does not know, so that one with a lower epoch can take its place.
func (c *cache) forget(at tenancy.Location) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if known, _ := c.locations.get(at.Tenant); known.value == at {
		c.locations.delete(at.Tenant)
	}
}
