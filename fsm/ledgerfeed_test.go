package fsm

import (
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

func TestLedgerChanges_NameTheTenantsThatChanged(t *testing.T) {
	r := newRig(t)
	a, b := r.limited("a", "", 1000), r.limited("b", "", 1000)
	if _, _, all := r.m.LedgerFeed().Changes(); !all {
		t.Error("after a start, any tenant may have changed")
	}
	for _, step := range []struct {
		what string
		do   func()
		want []tenancy.ID
	}{
		{"a tick", func() { r.spent(a, 10, 1) }, []tenancy.ID{a}},
		{"a write", func() { r.must(r.write(b, 0, create(1, 1))) }, nil},
		{"a deletion", func() { r.must(&command.DeleteTenant{Header: r.header(), Tenant: b}) }, []tenancy.ID{b}},
	} {
		step.do()
		state, got, all := r.m.LedgerFeed().Changes()
		if all || !slices.Equal(slices.Compact(got), step.want) || state.Cluster() != r.m.Ledger().Cluster() {
			t.Errorf("%s: got %v (all: %v), want %v", step.what, got, all, step.want)
		}
	}
	twin := openMachine(t, vfs.NewMem())
	defer twin.Close()
	twin.LedgerFeed().Changes()
	transfer(t, r.m, twin)
	if _, _, all := twin.LedgerFeed().Changes(); !all {
		t.Error("after a snapshot was installed, any tenant may have changed")
	}
}

func TestLedgerChanges_AreBounded(t *testing.T) {
	var c LedgerFeed
	for range 3 {
		c.record(make([]tenancy.ID, maxLedgerChanges/2), false, func() {})
	}
	if !c.all || len(c.tenants) != 0 {
		t.Errorf("%d changes wait (all: %v), want none, and all tenants to count as changed", len(c.tenants), c.all)
	}
}
