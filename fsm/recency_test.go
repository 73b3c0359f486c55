package fsm

import (
	"fmt"
	"slices"
	"sync"
	"testing"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/fsm/internal/ordered"
	"github.com/hivellm/nexus/tenancy"
)

// tenants creates tenants in one entry. They are in memory, and were never used.
func (r *rig) tenants(count int) (ids []tenancy.ID) {
	commands := make([]command.Command, count)
	for i := range commands {
		commands[i] = &command.CreateTenant{Header: r.header(), Name: fmt.Sprint("t", len(r.log), "-", i), Plan: tenancy.PlanUnlimited, Limits: noLimits()}
	}
	for _, result := range r.apply(commands...) {
		ids = append(ids, result.Value.(*tenancy.Account).ID)
	}
	return ids
}

func TestRecency_EvictionVisitsOnlyTenantsInUse(t *testing.T) {
	r := newRig(t)
	ids := r.tenants(2000)
	for _, id := range ids {
		p := pin(t, r.m, id, 0)
		p.Release()
	}
	order := &r.m.residency.tenants
	r.m.Residency().ResidentTenants() // ranks these uses
	comparisons, ranked := 0, order.order
	order.order = ordered.NewSet(func(a, b *tenantMemory) bool { comparisons++; return usedEarlier(a, b) })
	ranked.Scan(func(home *tenantMemory) bool { order.order.Set(home); return true })
	comparisons = 0
	p := pin(t, r.m, ids[0], 0)
	p.Release()
	if number, _ := r.m.residency.oldest(); number != ids[1].Number() {
		t.Errorf("tenant %d is the oldest, want %d", number, ids[1].Number())
	}
	if comparisons > 60 {
		t.Errorf("%d comparisons after one use, want those of three lookups", comparisons)
	}
}

func TestResidentTenants_AreTheNewestAndNeedNoApplyLock(t *testing.T) {
	r := newRig(t)
	ids := r.tenants(3 * command.MaxResident)
	want := ids[100 : 100+command.MaxResident]
	var readers sync.WaitGroup
	for range 4 {
		readers.Go(func() {
			for _, id := range want {
				p, _ := r.m.residency.pinResident(place{id, 0})
				p.Release()
				r.m.Residency().ResidentTenants()
			}
		})
	}
	readers.Wait()
	r.m.apply.Lock()
	defer r.m.apply.Unlock()
	if got := r.m.Residency().ResidentTenants(); !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
