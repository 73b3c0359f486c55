package simulation

import (
	"slices"
	"time"

	"github.com/hivellm/nexus/scripts/test/simulation/model"
)

// A home whose backup knows no other cell serves its outdated copies until the cells have joined. No write that it has acknowledged
// meanwhile may be deleted: the operator exports the copy, discards it, and imports the export beside the tenant.

// writeOutdatedCopies writes to the copies of tenants that have left the home. It returns the export that each must give.
func writeOutdatedCopies(s step, r restoration) (written []*backup) {
	if r.home.member || r.other != nil {
		return nil
	}
	home := r.home.cell
	for _, t := range r.home.active(s.world) {
		then, update := r.home.accounts[t], model.Update(1)
		if t.cell == home || t.user != "" || len(then.Possible) > 0 {
			continue
		}
		if request := statement(model.DefaultDatabase, update); s.call(home.hosts[0], then.Keys[0].Text, request.route, request.body).OK() {
			then.Content = then.Content.With(model.DefaultDatabase, update.Apply)
			file := s.path(s.unique("diverged") + ".nxb")
			createOutdatedKey(s, home, t)
			written = append(written, &backup{name: file, kind: "export", cell: home, source: []string{file}, accounts: map[*tenant]model.Account{t: then}})
		}
	}
	return written
}

// createOutdatedKey gives an outdated copy a key, which must reach the tenant after the joins.
func createOutdatedKey(s step, home *cell, t *tenant) {
	if t.works() && fewKeys(t) && s.flag("outdated_key") {
		name := s.unique("k")
		t.Keys = t.Keys.With(issuedKey(s.world, name, s.at(home.hosts...).as(home.ownKey).must("key", "create", "--name", name, "--tenant", t.argument())))
	}
}

// exportOutdatedCopies follows the joins.
func exportOutdatedCopies(s step, written []*backup) {
	for _, b := range written {
		for t := range b.accounts {
			s.eventually("fence", recoveryTime, func() string {
				if !slices.Contains(namedByDoctor(s.world, b.cell, divergedCopies), t.ID) {
					return "the home has written to its outdated copy of " + t.name + ", and does not keep that as diverged"
				}
				return ""
			})
			awaitCells(s.world)
			s.must("tenant", "export", "id:"+t.ID, b.source[0], "--cell", b.cell.name)
			s.must("cell", "discard", b.cell.name, "--yes", t.ID)
			time.Sleep(spreadTime)
		}
	}
}

func importOutdatedCopies(s step, exported []*backup) {
	for _, b := range exported {
		for t := range b.accounts {
			copyTenant(s, b, t, s.unique("copy"))
		}
	}
}
