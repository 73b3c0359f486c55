package memory

import (
	"crypto/rand"
	"maps"
	"slices"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
)

const (
	// labelLimits is that of a node with the limits of the scope in its propertyScope; with "", of every scope.
	labelLimits = "MemoryLimits"
	limitIndex  = "nexus_memory_limits"
	// propertyWrites, on the oldest entity of a scope with limits, changes with each write. So of two writes that were measured
	// against the same usage, one is planned again.
	propertyWrites = "memory_writes"
)

// Limits bound the Usage of a scope, by the names max_bytes, max_entities, max_facts and max_names.
type Limits map[string]int64

// byLimit returns the figures by the names of their limits.
func (u Usage) byLimit() Limits {
	return Limits{"max_bytes": u.Bytes, "max_entities": u.Entities, "max_facts": u.Facts, "max_names": u.Names}
}

// limits returns those of the view's scope: its own, or else those of every scope.
func (v *view) limits() Limits {
	limits := Limits{}
	for _, scope := range []string{"", v.scope} {
		for id := range v.withScope(labelLimits, scope) {
			for name := range (Usage{}).byLimit() {
				if most := v.property(id, name); most.Kind() == value.KindInt {
					limits[name] = most.Int()
				}
			}
		}
	}
	return limits
}

// SetLimits changes some limits of the memory's scope, or without one of every scope. With reset it first removes those that were
// set there. It returns the limits that apply then.
func (m Memory) SetLimits(limits Limits, reset bool) (effective Limits, err error) {
	set := Properties{}
	for name := range (Usage{}).byLimit() {
		if most, given := limits[name]; given {
			set[name] = value.Int(most)
		} else if reset {
			set[name] = value.Null
		}
	}
	if len(set) == 0 {
		return nil, apierror.New(apierror.BadRequest, "pass max_bytes, max_entities, max_facts, max_names or reset")
	}
	if err := m.Database.Run(createRange(limitIndex, labelLimits, propertyScope), nil); err != nil {
		return nil, err
	}
	const statement = "MERGE (n:" + labelLimits + " {" + propertyScope + ": $scope}) SET n += $set WITH n WHERE size(keys(n)) = 1 DELETE n"
	if err := m.Database.Run(statement, Properties{"scope": value.String(m.Scope), "set": set.value()}.value().Map()); err != nil {
		return nil, err
	}
	err = m.read(func(v *view) error {
		effective = v.limits()
		return nil
	})
	return effective, err
}

// enforceLimits refuses an update that raises a figure of its scope beyond the limit, and guards one that does not.
func (p *plan) enforceLimits(s update) error {
	if p.scope == "" || p.erases || len(s.steps) == 0 {
		return nil
	}
	limits := p.limits()
	if len(limits) == 0 {
		return nil
	}
	t := p.measure()
	before := t.byLimit()
	t.apply(p, s)
	for _, name := range slices.Sorted(maps.Keys(limits)) {
		if after := t.byLimit()[name]; after > max(limits[name], before[name]) {
			refused := apierror.New(apierror.StorageQuotaExceeded, "The scope's %s is %d, and this call would take it from %d to %d. Nothing was changed", name, limits[name], before[name], after)
			refused.Quota = "scope_" + name
			refused.Limit = uint64(limits[name])
			refused.Used = uint64(before[name])
			refused.Hint = "forget what is no longer needed, or have the limit raised with limit_scopes"
			return refused
		}
	}
	for _, id := range first(p.scopeNodes(labelEntity), 1) { // scopeGrew guards an empty scope
		s.check(scopeWritten, Properties{"id": idValue(id), "was": p.property(id, propertyWrites)}.value())
		s.do(setNode, Properties{"id": idValue(id), "set": Properties{propertyWrites: value.String(rand.Text())}.value()}.value())
	}
	return nil
}

// ScopeUsage is a scope with its size, and the limits that apply to it.
type ScopeUsage struct {
	Scope string `json:"scope"`
	Usage
	Limits Limits `json:"limits"`
}

// ScopeList is a page of a database's scopes, by name.
type ScopeList struct {
	Scopes []ScopeUsage `json:"scopes"`
	// Limits are those of every scope.
	Limits Limits `json:"limits"`
	Next   string `json:"next_cursor,omitempty"`
}

// maxListedSteps is the work after which a page of scopes ends early.
const maxListedSteps = 1 << 20

// Scopes lists the scopes that have entities, tombstones or limits of their own. The cursor is the name at which to begin.
func (m Memory) Scopes(paging Paging) (list ScopeList, err error) {
	err = m.read(func(v *view) error {
		list = ScopeList{Scopes: []ScopeUsage{}, Limits: v.limits()}
		names := slices.Concat(v.scopesFrom(labelScoped, paging), v.scopesFrom(labelLimits, paging), v.scopesFrom(labelTombstone, paging))
		slices.Sort(names)
		room, steps := paging.Budget, 0
		for i, name := range slices.Compact(names) {
			if i == paging.Limit || room < 0 || steps > maxListedSteps || !v.step() {
				list.Next = name
				break
			}
			own := newView(v.g.Graph, name, v.pace)
			list.Scopes = append(list.Scopes, ScopeUsage{name, own.measure().Usage, own.limits()})
			room = room - m.Size(list.Scopes[i])
			steps += own.steps
			v.fail(own.err)
		}
		return nil
	})
	return list, err
}

// scopesFrom returns the first scopes of a page that nodes with a label have, and one more.
func (v *view) scopesFrom(label string, paging Paging) (names []string) {
	from, index := max(paging.Cursor, "\x00"), v.rangeIndex(label, propertyScope)
	if index == nil {
		for id := range v.nodes(label) {
			name := v.text(id, propertyScope)
			if at, found := slices.BinarySearch(names, name); !found && name >= from {
				names = first(slices.Insert(names, at, name), paging.Limit+1)
			}
		}
		return names
	}
	for low := (graph.Bound{Value: value.String(from), Inclusive: true}); len(names) <= paging.Limit && v.step(); {
		cursor := index.Range(nil, &low, nil, false)
		id, found := cursor.Next()
		if !found {
			break
		}
		names, low = append(names, v.text(id, propertyScope)), graph.Bound{Value: v.property(id, propertyScope)}
	}
	return names
}
