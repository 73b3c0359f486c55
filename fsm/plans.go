package fsm

import (
	"iter"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/fsm/fields"
	"github.com/hivellm/nexus/graph/store"
	"github.com/hivellm/nexus/tenancy"
)

// An account holds its effective limits, so a request never looks at its plan. Whenever an account is stored it takes the limits
// of the current table. After a change of the table, the leader has the others stored again, a few in each command.

var plansSuffix = []byte("plans")

const planTableFields = 2

func (st *state) planFields(f *fields.Codec) { command.PlanTable(f, &st.plans) }

func (st *state) loadPlans(sys store.System) error {
	return loadSystemRecords(sys, plansSuffix, planTableFields, st.planFields)
}

func (st *state) sharedPlans() *tenancy.PlanTable {
	if st.plans.Revision == 0 {
		return nil
	}
	return new(st.plans)
}

func (b *tenantBatch) setPlans(c *command.SetPlans) Result {
	if c.Base != b.state.plans.Revision {
		return Result{Err: ErrConflict}
	}
	if err := c.Table.Check(); err != nil {
		return Result{Err: &command.InvalidError{Err: err}}
	}
	b.state.plans = c.Table
	b.registryChanged = true
	b.records.System().Set(store.Cluster, plansSuffix, encodeSystemRecord(planTableFields, b.state.planFields))
	return Result{}
}

func (b *tenantBatch) applyPlans(c *command.ApplyPlans) Result {
	for _, id := range c.Tenants {
		if t, ok := b.state.tenants.Get(id.Number()); ok && t.behind(b.state.plans, b.state.cluster.featureLevel) {
			b.must(b.set(t.with(func(t *tenant) { t.account = new(*t.account) })))
		}
	}
	return Result{}
}

// behind reports whether the tenant's limits are not yet those of its plan and of the feature level.
func (t *tenant) behind(plans tenancy.PlanTable, level uint32) bool {
	return !t.dropped() && (plans.LimitsOf(t.account) != t.account.Limits || t.account.DefaultBurst != getsDefaultBurst(t.account, level))
}

func getsDefaultBurst(account *tenancy.Account, level uint32) bool {
	return level >= command.LevelHubLimits && account.Limits.LacksBurst()
}

// Plans returns the table of plans.
func (r *Registry) Plans() tenancy.PlanTable {
	if r.plans == nil {
		return tenancy.PlanTable{}
	}
	return *r.plans
}

// BehindPlans yields the tenants whose limits are not yet those of their plans. It visits all tenants.
func (r *Registry) BehindPlans() iter.Seq[tenancy.ID] {
	return func(yield func(tenancy.ID) bool) {
		r.tenants.Scan(func(_ uint64, t *tenant) bool { return !t.behind(r.Plans(), r.level) || yield(t.account.ID) })
	}
}

// TenantsByPlan counts the listed tenants by the names of their plans. It visits all tenants.
func (r *Registry) TenantsByPlan() map[string]int {
	counts := map[string]int{}
	r.tenants.Scan(func(_ uint64, t *tenant) bool {
		if t.listed() {
			counts[t.account.Plan]++
		}
		return true
	})
	return counts
}
