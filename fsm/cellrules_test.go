package fsm

import (
	"fmt"
	"slices"
	"testing"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

// becomeCell makes the machine one of two cells.
func (r *rig) becomeCell(self tenancy.CellID) *command.SetCells {
	return &command.SetCells{Header: r.header(), Membership: &command.Membership{Service: "service", Self: self}, Cells: []tenancy.Cell{
		{ID: tenancy.HomeCell, Name: "home", State: tenancy.CellOpen}, {ID: 2, Name: "east", State: tenancy.CellDraining},
	}}
}

func (r *rig) wantRefused(what string, c command.Command) {
	r.t.Helper()
	if result := r.apply(c)[0]; result.Err == nil {
		r.t.Errorf("%s was applied: %+v", what, result)
	}
}

func TestCells_OnlyTheHomeChangesTheDirectory(t *testing.T) {
	r := newRig(t)
	at := tenancy.Location{Tenant: r.tenant("acme"), Cell: tenancy.HomeCell, Epoch: 1}
	r.refuse(&command.PlaceTenants{Header: r.header()}, errNotHome)
	r.refuse(&command.PublishTenants{Header: r.header()}, errNotHome)
	r.refuse(&command.GrantMove{Header: r.header(), From: at, Target: 2}, errNotHome)
	r.wantRefused("news of cells in a single cluster", &command.SetCells{Header: r.header()})
	r.refuse(r.becomeCell(2), ErrNotEmpty)
	r.must(r.becomeCell(tenancy.HomeCell))
	r.wantRefused("a second membership", r.becomeCell(2))
}

func TestDirectory_PlacesANameOnceAndBoundsItsAliases(t *testing.T) {
	r := newRig(t)
	r.must(r.becomeCell(tenancy.HomeCell))
	place := func(name string, cell tenancy.CellID, id tenancy.ID) tenancy.Location {
		placement := command.NewPlacement{Cell: cell, Routes: []tenancy.Route{tenancy.RouteOfName(name)}, Tenant: id}
		return (*r.must(&command.PlaceTenants{Header: r.header(), Placements: []command.NewPlacement{placement}}).Value.(*[]tenancy.Location))[0]
	}
	at := place("shop", tenancy.HomeCell, tenancy.IDFromNumber(40))
	if again, draining := place("shop", 2, tenancy.ID{}), place("blog", 2, tenancy.ID{}); at.Tenant.Number() != 40 || again != at || draining.Cell != 0 {
		t.Errorf("got %+v, for the same name %+v, and in a draining cell %+v", at, again, draining)
	}
	r.refuse(&command.GrantMove{Header: r.header(), From: tenancy.Location{Tenant: at.Tenant, Cell: 2}, Target: tenancy.HomeCell}, ErrNotOwner)

	alias := func(i int) tenancy.Route { return tenancy.RouteOfName(fmt.Sprint("alias-", i)) }
	leads := func(i int) bool {
		id, err := r.m.Directory().Tenant(alias(i))
		return err == nil && id == at.Tenant
	}
	for i := range maxAliases + 1 {
		r.must(&command.PublishTenants{Header: r.header(), Aliases: slices.Repeat([]command.Alias{{Route: alias(i), Tenant: at.Tenant}}, 2)})
	}
	if leads(0) || !leads(1) || !leads(maxAliases) {
		t.Error("the newest aliases have not replaced exactly the oldest")
	}
	if r.must(&command.PublishTenants{Header: r.header(), Publications: []command.Publication{{Location: at, RevisionMs: 1}}}); leads(1) {
		t.Error("an alias outlives its tenant")
	}
}

func TestDirectory_RemembersNamesAndRevocations(t *testing.T) {
	r := newRig(t)
	r.must(r.becomeCell(tenancy.HomeCell))
	at, directory := tenancy.Location{Tenant: tenancy.IDFromNumber(7), Cell: 2, Epoch: 1}, r.m.Directory()
	lasting, expiring := tenancy.RouteOfKey("lasting"), tenancy.RouteOfKey("expiring")
	publish := func(revision int64, name string, revoked ...command.Revocation) {
		news := command.Publication{Location: at, RevisionMs: revision}
		if name != "" {
			news.Routes = []tenancy.Route{tenancy.RouteOfName(name)}
		}
		r.must(&command.PublishTenants{Header: r.header(), Publications: []command.Publication{news}, Facts: &command.Facts{Tenants: []command.TenantFacts{{Name: name, Revoked: revoked}}}})
	}
	want := func(when, name string, key tenancy.Route, revoked, final bool) {
		t.Helper()
		facts, _ := directory.Facts(at.Tenant)
		if isRevoked, isFinal, err := directory.Revocation(key); err != nil || facts.Name != name || isRevoked != revoked || isFinal != final {
			t.Errorf("%s: the name is %q, and the key revoked %v and final %v (%v)", when, facts.Name, isRevoked, isFinal, err)
		}
	}
	publish(5, "shop", command.Revocation{Key: lasting})
	want("after a rotation", "shop", lasting, true, false)
	publish(4, "older", command.Revocation{Key: lasting, Final: true})
	want("after an older publication", "shop", lasting, true, true)
	publish(6, "store", command.Revocation{Key: lasting}, command.Revocation{Key: expiring, Final: true, ExpiresAtMs: r.m.LogTimeMs() + 1000})
	want("after a newer one", "store", lasting, true, true)
	publish(7, "")
	want("after the deletion", "", expiring, true, true)
	r.must(&command.SetClock{Header: r.header(), NowMs: r.m.LogTimeMs() + 2000})
	publish(8, "")
	want("after the expiry", "", expiring, false, false)
	want("after the expiry", "", lasting, true, true)
	r.wantRefused("facts without their publication", &command.PublishTenants{Header: r.header(), Facts: &command.Facts{Tenants: make([]command.TenantFacts, 1)}})
}

func TestDirectory_RemembersANameThatAFullRecordHasForgotten(t *testing.T) {
	r := newRig(t)
	id := r.tenant("ann")
	for i := range tenancy.MaxFacts + 1 {
		account := r.m.Registry().Tenants()[0]
		account.Name = fmt.Sprint("renamed", i)
		r.must(&command.UpdateTenant{Header: r.header(), Account: account})
	}
	if last, err := r.m.Directory().LastUse("ann"); err != nil || last != (NameUse{Tenant: id}) {
		t.Errorf("the last use of the name is %+v (%v)", last, err)
	}
}
