package running

import (
	"errors"
	"testing"

	"github.com/hivellm/nexus/tenancy"
)

// TestTable_OtherTenantsAreNotVisited enters idle tenants as nil, so that a single visit panics.
func TestTable_OtherTenantsAreNotVisited(t *testing.T) {
	table := NewTable(Config{Total: 1, MemoryBytes: 4 * smallRequest})
	for n := range uint64(100) {
		table.tenants[tenancy.IDFromNumber(1000+n)] = nil
	}
	running := begin(t, table, 1)
	var tickets []*ticket
	for _, n := range []uint64{5, 3, 4, 2} {
		wait, err := table.enter(&Query{spec: Spec{Tenant: tenantOf(t, n)}, table: table})
		if err != nil {
			t.Fatal(err)
		}
		tickets = append(tickets, wait)
	}
	running.End()
	for i, wait := range tickets {
		select {
		case <-wait.granted:
			table.abandonWait(wait)
		default:
			t.Fatalf("query %d has waited longest, but got no place", i)
		}
	}
	small, large := table.Load(t.Context(), Owner{Tenant: tenantOf(t, 1)}), table.Load(t.Context(), Owner{Tenant: tenantOf(t, 2)})
	if err := errors.Join(large.Grow(3*smallRequest), small.Grow(2*smallRequest)); err != nil {
		t.Errorf("within the tenants' shares: %v", err)
	}
	if err := large.Grow(1); !errors.Is(err, ErrMemory) {
		t.Errorf("above the tenant's share: got %v, want ErrMemory", err)
	}
	small.Release()
	large.Release()
	if table.holding != 0 || len(table.eligible) != 0 {
		t.Errorf("%d tenants hold memory and %d wait, want none", table.holding, len(table.eligible))
	}
}
