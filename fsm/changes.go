package fsm

import (
	"cmp"
	"maps"
	"slices"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/fsm/internal/ordered"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
)

// The result of a command lists the administrative records that it wrote, for the audit log. They are observed where the state
// stores them, so no command has to report its own. Nothing here is stored, or affects what Apply decides.

// observedMap remembers the former value of each key that is written.
type observedMap[K cmp.Ordered, V any] struct {
	ordered.Map[K, V]
	former map[K]*V // nil for a key that was absent
}

func (m *observedMap[K, V]) Set(key K, value V) (V, bool) {
	m.remember(key)
	return m.Map.Set(key, value)
}

func (m *observedMap[K, V]) Delete(key K) (V, bool) {
	m.remember(key)
	return m.Map.Delete(key)
}

func (m *observedMap[K, V]) remember(key K) {
	if m.former == nil {
		m.former = map[K]*V{}
	}
	if _, known := m.former[key]; !known {
		m.former[key] = m.find(key)
	}
}

func (m *observedMap[K, V]) find(key K) *V {
	if value, found := m.Get(key); found {
		return &value
	}
	return nil
}

// changesOf lists the written keys in order. view gives one side of a change, which is nil if the key is absent there.
func changesOf[K cmp.Ordered, V, T any](m *observedMap[K, V], view func(key K, side *V) *T) (list []Change[T]) {
	if m.former == nil {
		return nil
	}
	for _, key := range slices.Sorted(maps.Keys(m.former)) {
		before, after := m.former[key], m.find(key)
		if before != nil || after != nil {
			list = append(list, Change[T]{Before: view(key, before), After: view(key, after)})
		}
	}
	return list
}

// observer stands between one command and the state.
type observer struct {
	state    *state
	setsTime bool
	tenants  observedMap[uint64, *tenant]
	keys     observedMap[string, *tenancy.KeyRecord]
	members  observedMap[string, memberMark]
	copies   observedMap[string, *hivehub.ValidatedKey]
	plans    tenancy.PlanTable
	cells    []*tenancy.Cell
	cluster  ChangedCluster
}

// observe begins to observe a command. The caller must call finish before the state is published.
func (st *state) observe(c command.Command) *observer {
	o := &observer{state: st, plans: st.plans, cells: st.cells.All()}
	_, o.setsTime = c.(*command.SetClock)
	o.cluster = o.settings()
	o.tenants.Map, st.tenants = st.tenants, &o.tenants
	o.keys.Map, st.keys = st.keys, &o.keys
	o.members.Map, st.members = st.members, &o.members
	o.copies.Map, st.hub.polls.keys = st.hub.polls.keys, &o.copies
	return o
}

// finish adds the changes to the command's result.
func (o *observer) finish(r *Result) {
	st := o.state
	st.tenants = o.tenants.Map
	st.keys = o.keys.Map
	st.members = o.members.Map
	st.hub.polls.keys = o.copies.Map
	changes := Changes{
		Tenants: changesOf(&o.tenants, viewTenant),
		Keys:    append(changesOf(&o.keys, viewKey), o.gatewayKeys()...),
		Members: changesOf(&o.members, viewMember),
		Cells:   pairChanged(o.cells, st.cells.All(), func(c *tenancy.Cell) tenancy.CellID { return c.ID }),
	}
	if o.plans.Revision != st.plans.Revision {
		changes.Plans = pairChanged(planRecords(o.plans), planRecords(st.plans), func(p *tenancy.Plan) string { return p.Name })
	}
	if now := o.settings(); now != o.cluster {
		changes.Cluster = []Change[ChangedCluster]{{Before: new(o.cluster), After: new(now)}}
	}
	if len(changes.Tenants)+len(changes.Keys)+len(changes.Members)+len(changes.Cells)+len(changes.Plans)+len(changes.Cluster) > 0 {
		r.Changes = new(changes)
	}
}

// gatewayKeys lists what HiveHub has changed of the keys that only its gateway names, in the form of key records. Such a key is
// created whenever the cluster begins to accept it, also again after a revocation. The departure of its tenant is no change.
func (o *observer) gatewayKeys() (list []Change[tenancy.KeyRecord]) {
	view := func(_ string, side **hivehub.ValidatedKey) *tenancy.KeyRecord {
		if side == nil {
			return nil
		}
		key := *side
		number, _ := o.state.users.Get(key.UserID)
		return &tenancy.KeyRecord{ID: key.HubID, Tenant: tenancy.IDFromNumber(number), AllowedFunctions: key.Permissions, ExpiresAtMs: key.ExpiresAtMs}
	}
	for _, c := range changesOf(&o.copies, view) {
		key := cmp.Or(c.Before, c.After)
		if key == nil || key.Tenant.IsZero() {
			continue
		}
		if _, stored := o.state.hubKeys.Get(key.ID); stored {
			continue
		}
		if c.After == nil && key.ExpiresAtMs != 0 && key.ExpiresAtMs <= o.state.clock.logTimeMs { // an earlier record has its expiry
			continue
		}
		if c.After == nil {
			c.After = new(c.Before.Revoked(o.state.clock.logTimeMs))
		}
		list = append(list, c)
	}
	return list
}

func (o *observer) settings() ChangedCluster {
	c := o.state.cluster
	settings := ChangedCluster{
		FeatureLevel: c.featureLevel, MaxDatabaseBytes: c.maxDatabaseBytes, ExpiryPaused: c.expiryPause != ClusterRuns, Service: o.state.cells.Service,
	}
	if o.setsTime {
		settings.TimeMs = o.state.clock.settledMs()
	}
	return settings
}

func viewTenant(_ uint64, side **tenant) *ChangedTenant {
	if side == nil {
		return nil
	}
	t := *side
	view := &ChangedTenant{Account: t.account, Residence: t.residenceOrZero(), Databases: map[string]tenancy.DatabaseID{}, Restores: map[uint32]bool{}}
	for _, d := range t.databases {
		if t.isLive(d) {
			view.Databases[d.Name] = d.Number
		}
	}
	for _, set := range t.sets() {
		if !set.Copy {
			view.Restores[set.ID] = set.Retained()
		}
	}
	return view
}

func viewKey(_ string, side **tenancy.KeyRecord) *tenancy.KeyRecord {
	if side == nil {
		return nil
	}
	return *side
}

// viewMember is never nil: a member without a mark exists too.
func viewMember(id string, side *memberMark) *ChangedMember {
	return &ChangedMember{ID: id, Draining: side != nil && *side == memberDraining, Removed: side != nil && *side == memberRemoved}
}

func planRecords(table tenancy.PlanTable) (list []*tenancy.Plan) {
	for _, plan := range table.All() {
		list = append(list, &plan)
	}
	return list
}

// pairChanged pairs the records of two short lists by their ids. It leaves out those that both lists share.
func pairChanged[T any, ID comparable](before, after []*T, id func(*T) ID) (list []Change[T]) {
	if slices.Equal(before, after) {
		return nil
	}
	find := func(records []*T, like *T) *T {
		if at := slices.IndexFunc(records, func(r *T) bool { return id(r) == id(like) }); at >= 0 {
			return records[at]
		}
		return nil
	}
	for _, old := range before {
		if now := find(after, old); now != old {
			list = append(list, Change[T]{Before: old, After: now})
		}
	}
	for _, now := range after {
		if find(before, now) == nil {
			list = append(list, Change[T]{After: now})
		}
	}
	return list
}
