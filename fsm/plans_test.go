package fsm

import (
	"slices"
	"testing"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

func TestPlans_ReachAccountsThatWereProposedBeforeAChange(t *testing.T) {
	r := newRig(t)
	before, gone, limits := r.tenant("before"), r.tenant("gone"), noLimits()
	limits.MaxNodes = tenancy.LimitOf(3)
	set := &command.SetPlans{Header: r.header(), Table: tenancy.PlanTable{Revision: 5, Stored: []tenancy.Plan{{Name: tenancy.PlanUnlimited, Limits: limits}}}}
	r.must(set)
	r.refuse(set, ErrConflict)
	after, behind := r.tenant("after"), slices.Collect(r.m.Registry().BehindPlans())
	if !slices.Equal(behind, []tenancy.ID{before, gone}) {
		t.Fatalf("got %v behind their plan, want the two older tenants", behind)
	}
	published, _ := r.m.Registry().Account(before)
	r.must(&command.DeleteTenant{Header: r.header(), Tenant: gone})
	for range 2 {
		r.must(&command.ApplyPlans{Header: r.header(), Tenants: behind})
	}
	for _, id := range []tenancy.ID{before, after} {
		if account, _ := r.m.Registry().Account(id); account.Limits != limits || account.LimitVersion != 2 {
			t.Errorf("got %+v, want the plan's limits in version 2", account)
		}
	}
	if published.Limits != noLimits() {
		t.Error("an account changed after it was published")
	}
	r.refuse(&command.ChangeTenant{Header: r.header(), Tenant: before, Reset: &command.LimitReset{Plan: command.PlanLimits{Name: "pro", Limits: limits}}}, ErrConflict)
}
