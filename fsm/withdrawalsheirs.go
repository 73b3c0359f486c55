package fsm

import (
	"slices"

	"github.com/hivellm/nexus/tenancy"
)

// A tenant that is lost with a removed cell can get an heir: a tenant with another id that serves the same customer. HiveHub's users get
// one at their next request, and release 0.23.0 made one for each import. A restore to a moment before the removal brings back the first
// tenant, so it must treat what happened to the heir as if it had happened to that tenant.

// heirsOf returns the tenants that have taken a restored tenant's place in the later state, in the order of their ids.
func heirsOf(restored, later *roster, id tenancy.ID) []tenancy.ID {
	cell, known := later.cells.Cell(later.standing(id).Cell)
	if !known || cell.State != tenancy.CellRemoved || !restored.standing(id).Exists() {
		return nil
	}
	heirs := slices.Concat(later.successors(id), later.storedIDs(later.identity(id)))
	if routes := restored.placement(id).Routes; len(routes) > 0 {
		for _, route := range routes[1:] { // the first is the name, which a stranger may have taken
			holder := later.route(route)
			heirs = append(append(heirs, holder), later.successors(holder)...)
		}
	}
	slices.SortFunc(heirs, tenancy.ID.Compare)
	return slices.DeleteFunc(slices.Compact(heirs), func(other tenancy.ID) bool { return other.Compare(id) <= 0 })
}

// takeBackFromHeirs changes the later records so that a restored tenant has the suspensions of its last heir, and does not lose its name
// to an heir that the restore undoes.
func takeBackFromHeirs(restored, later *roster, records map[tenancy.ID]*tenancy.Record, id tenancy.ID) {
	heirs := slices.DeleteFunc(heirsOf(restored, later, id), func(heir tenancy.ID) bool { return records[heir] == nil })
	if len(heirs) == 0 {
		return
	}
	record := records[id]
	last := heirs[len(heirs)-1]
	for _, hold := range records[last].Holds() {
		record.Add(inheritHold(last, hold))
	}
	if later.standing(last).State == StateDeleted {
		record.Add(inheritHold(last, tenancy.Fact{Kind: tenancy.FactDeletion, AtMs: later.nowMs}))
	}
	for _, heir := range heirs {
		if !restored.standing(heir).Exists() {
			returnNames(records[heir], record)
		}
	}
}

// returnNames removes the names that an heir has inherited from its record, and makes them the restored tenant's again.
func returnNames(heir, restored *tenancy.Record) {
	restored.Facts = slices.Clone(restored.Facts)
	for i, fact := range restored.Facts {
		if inherited, had := heir.Named(fact.Name); had && fact.Kind == tenancy.FactName {
			restored.Facts[i].Ended = false
			heir.Facts = slices.DeleteFunc(slices.Clone(heir.Facts), func(other tenancy.Fact) bool { return other == inherited })
		}
	}
}
