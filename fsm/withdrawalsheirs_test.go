package fsm

import (
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

func TestFork_GivesATenantTheFateOfItsHeir(t *testing.T) {
	lost, heir := tenancy.IDFromNumber(100), tenancy.IDFromNumber(101)
	routes := []tenancy.Route{tenancy.RouteOfName("shop"), tenancy.RouteOfKey(numberedKey(1))}
	publish := func(id tenancy.ID, cell tenancy.CellID, revisionMs int64, routes []tenancy.Route) *command.PublishTenants {
		return &command.PublishTenants{
			Publications: []command.Publication{{Location: tenancy.Location{Tenant: id, Cell: cell, Epoch: 1}, RevisionMs: revisionMs, Routes: routes}},
			Facts:        &command.Facts{Tenants: []command.TenantFacts{{Name: "shop"}}},
		}
	}
	status := func(status tenancy.AccountStatus, revisionMs int64) *command.NoteStatuses {
		return &command.NoteStatuses{Statuses: []command.TenantStatus{{Tenant: heir, Status: status, Epoch: 1, RevisionMs: revisionMs, Chosen: true}}}
	}
	cells := func(east tenancy.CellState) []tenancy.Cell {
		return []tenancy.Cell{{ID: tenancy.HomeCell, Name: "home", State: tenancy.CellOpen}, {ID: 2, Name: "east", State: east}, {ID: 3, Name: "west", State: tenancy.CellOpen}}
	}
	for name, c := range map[string]struct {
		fate      []command.Command
		suspended bool
	}{
		"served":    {nil, false},
		"suspended": {[]command.Command{status(tenancy.StatusSuspended, 30)}, true},
		"resumed":   {[]command.Command{status(tenancy.StatusSuspended, 30), status(tenancy.StatusActive, 40)}, false},
		"deleted":   {[]command.Command{publish(heir, 3, 30, nil)}, true},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRigAt(t, vfs.NewMem(), command.LevelIdentities-1)
			membership := r.becomeCell(tenancy.HomeCell)
			membership.Cells = cells(tenancy.CellOpen)
			r.must(membership)
			r.must(r.next(publish(lost, 2, 10, routes)))
			later := r.future(t)
			later.must(later.next(&command.SetCells{Cells: cells(tenancy.CellRemoved)}))
			later.must(later.next(publish(heir, 3, 20, routes)))
			later.must(later.next(&command.NoteStatuses{Statuses: []command.TenantStatus{{Tenant: heir, Predecessor: lost}}}))
			for _, change := range c.fate {
				later.must(later.next(change))
			}
			r.restoreBefore(t, later)
			verdict, err := r.m.Directory().Verdict(lost)
			if err != nil {
				t.Fatal(err)
			}
			if last, _ := verdict.Name(); last.Name != "shop" || last.Ended {
				t.Errorf("the tenant's name is %+v", last)
			}
			if verdict.Held(tenancy.FactSuspension) != c.suspended {
				t.Errorf("the tenant has the holds %+v, want a suspension: %t", verdict.Holds(), c.suspended)
			}
		})
	}
}
