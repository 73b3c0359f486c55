package fsm

import (
	"cmp"
	"errors"
	"math"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/fsm/internal/ordered"
	"github.com/hivellm/nexus/tenancy"
)

// derivedIndex finds the derived keys that have ended without visiting the others.
type derivedIndex struct {
	entries ordered.Set[derivedEntry]
	counts  map[tenancy.ID]int
}

// derivedEntry is ordered by its fields. endMs is the key's own end, whatever happens to its parent.
type derivedEntry struct {
	tenant uint64
	parent string
	endMs  int64
	id     string
}

func newDerivedIndex() derivedIndex {
	return derivedIndex{counts: map[tenancy.ID]int{}, entries: newIndex(func(a, b derivedEntry) int {
		return cmp.Or(cmp.Compare(a.tenant, b.tenant), cmp.Compare(a.parent, b.parent), cmp.Compare(a.endMs, b.endMs), cmp.Compare(a.id, b.id))
	})}
}

func derivedEntryOf(key *tenancy.KeyRecord) derivedEntry {
	end := cmp.Or(key.ExpiresAtMs, math.MaxInt64)
	if key.RevokedAtMs != 0 {
		end = min(end, key.GraceUntilMs)
	}
	return derivedEntry{key.Tenant.Number(), key.Narrowing.Parent, end, key.ID}
}

func (d derivedIndex) add(key *tenancy.KeyRecord) {
	if key.Narrowing.Parent != "" {
		d.entries.Set(derivedEntryOf(key))
		d.counts[key.Tenant]++
	}
}

func (d derivedIndex) remove(key *tenancy.KeyRecord) {
	if key.Narrowing.Parent == "" {
		return
	}
	d.entries.Delete(derivedEntryOf(key))
	d.counts[key.Tenant]--
	if d.counts[key.Tenant] == 0 {
		delete(d.counts, key.Tenant)
	}
}

// checkDerived checks the parent of a new derived key and its tenant's limit. It returns keys that have ended, which the new one
// displaces.
func (b *keyBatch) checkDerived(record *tenancy.KeyRecord) (ended []string, err error) {
	if record.Narrowing.Parent == "" {
		return nil, nil
	}
	ahead := record.CreatedAtMs - b.clock.notAhead(record.CreatedAtMs) // a jump was withdrawn while the command waited
	record.CreatedAtMs -= ahead
	record.ExpiresAtMs -= ahead
	parent, ok := b.state.keys.Get(record.Narrowing.Parent)
	t, living := b.tenants.find(record.Tenant)
	if !ok || !living || parent.Tenant != record.Tenant || parent.Narrowing.Parent != "" || !parent.Live(b.clock.nowMs) {
		return nil, ErrKeyUnknown
	}
	if narrowed, err := parent.Narrowing.Binding.Narrow(record.Narrowing.Binding); err != nil || narrowed != record.Narrowing.Binding {
		return nil, &command.InvalidError{Err: errors.New("the derived key reaches past its parent's binding")}
	}
	limit := Features(b.state.cluster.featureLevel).Limits(t.account.Plan, t.account.Limits).MaxDerivedKeys
	fits := func() bool { return limit.Allows(uint64(b.state.derived.counts[record.Tenant] - len(ended) + 1)) }
	b.state.visitEndedKeys(record.Tenant, func(id string) bool {
		ended = append(ended, id)
		return len(ended) < tenancy.MaxDerivedKeys || !fits() // later keys displace the others
	})
	if !fits() {
		return nil, ErrTooManyDerivedKeys
	}
	return ended, nil
}

// visitEndedKeys visits a tenant's derived keys that have ended by settled time, until visit returns false.
func (st *state) visitEndedKeys(tenant tenancy.ID, visit func(id string) bool) {
	from, latest := derivedEntry{tenant: tenant.Number()}, max(st.clock.logTimeMs, st.clock.settledSince(math.MaxInt64))
	for again := true; again; {
		again = false
		st.derived.entries.Ascend(from, func(e derivedEntry) bool {
			if e.tenant != from.tenant {
				return false
			}
			parent, known := st.keys.Get(e.parent)
			if known && parent.Live(latest) && e.endMs > latest { // the parent's remaining keys end later still
				from.parent = e.parent + "\x00"
				again = true
				return false
			}
			key, _ := st.keys.Get(e.id)
			now := st.clock.settledSince(key.CreatedAtMs)
			return known && parent.Live(now) && key.Live(now) || visit(e.id)
		})
	}
}

// routedByFamily reports whether the directory needs no news about a new key. Up to tenancy.MaxDerivedKeys each key has its
// own route instead, which homes of earlier releases need.
func (st *state) routedByFamily(key *tenancy.KeyRecord) (routed bool) {
	if key.Narrowing.Parent == "" || st.derived.counts[key.Tenant] <= tenancy.MaxDerivedKeys || st.cluster.featureLevel < command.LevelPlans {
		return false
	}
	family := tenancy.KeyFamily(key.ID)
	st.keys.Ascend(family, func(id string, other *tenancy.KeyRecord) bool {
		routed = tenancy.KeyFamily(id) == family && other.Narrowing.Parent == key.Narrowing.Parent
		return false
	})
	return routed
}

// keyRoutes returns the routes by which other cells find a tenant's keys.
func (r *Registry) keyRoutes(tenant tenancy.ID) (routes []tenancy.Route) {
	var derived []string
	for _, id := range valuesOf(r.tenantKeys, tenant.Number()) {
		if key, _ := r.keys.Get(id); key.Narrowing.Parent != "" {
			derived = append(derived, id)
		} else {
			routes = append(routes, tenancy.RouteOfKey(id))
		}
	}
	for i, id := range derived {
		if len(derived) <= tenancy.MaxDerivedKeys {
			routes = append(routes, tenancy.RouteOfKey(id))
		} else if family := tenancy.KeyFamily(id); i == 0 || family != tenancy.KeyFamily(derived[i-1]) {
			routes = append(routes, tenancy.RouteOfKey(family))
		}
	}
	return routes
}
