package fsm

import (
	"errors"
	"slices"
	"testing"
)

// TestDeprecated_StillDriveAMachine is a program with the names of 6e0b9c8.
func TestDeprecated_StillDriveAMachine(t *testing.T) {
	r := newRig(t)
	m, id := r.m, r.tenant("acme")
	for _, withdrawn := range []bool{false, true} {
		base := r.version(id)
		write, built := r.writeOn(base, id, 0, create(2, 0))
		run, err := m.Rehearse(write, base, built)
		if err := errors.Join(err, m.CheckRoom(id, 0, base, built), m.CheckWritable(id, 0)); err != nil || !m.Can(write) {
			t.Fatalf("the write is refused: %v", err)
		}
		watch := m.Watch
		if m.Offer(run); withdrawn {
			m.Withdraw(id, 0, built.Stamp())
			watch = m.WatchThrough
		}
		watched := watch(write.Request, r.term)
		r.must(write)
		if <-watched.Done(); watched.Outcome().Kind != OutcomeApplied || (r.version(id) == built) == withdrawn {
			t.Errorf("withdrawn = %t: got %+v, and the offer was installed = %t", withdrawn, watched.Outcome(), r.version(id) == built)
		}
	}
	if !m.Resident(id, 0) || m.ResidentBytes() == 0 || !slices.Contains(m.ResidentTenants(), id) || m.Budget() != m.Residency().Budget() {
		t.Errorf("got the tenants %v with %d of %d bytes in memory", m.ResidentTenants(), m.ResidentBytes(), m.Budget())
	}
	_, scrubbed := m.ScrubStep()
	err := errors.Join(scrubbed, m.ScrubAll(), m.Blind(), m.CheckSearch(), m.CheckTypedSchema(), m.BuildIndexes(noPause), m.Fold(noPause))
	if err != nil || !m.HasBoltRows() || !m.HasRPCRows() || len(m.Disagreements())+len(m.DrainingMembers())+len(m.RemovedMembers()) > 0 {
		t.Errorf("a sound machine of the newest level reports a fault: %v", err)
	}
	if m.LedgerNews() != m.LedgerFeed().Changed() || m.Wanted() != m.Residency().Wanted() || m.IndexWork() != m.Indexer().IndexWork() ||
		m.Damaged() != m.Integrity().Damaged() || m.FoldWork() != m.LayerMerger().Work() {
		t.Error("an old name gives another channel than the new one")
	}

	mark, _ := m.NextMark(r.header(), 0)
	r.must(mark)
	if _, voted := m.Votes(m.Applied()); !voted {
		t.Error("there are no votes for the mark")
	}
	if m.Judge(Judgement{Index: m.Applied(), ReadOnly: []Place{{Tenant: id}}}); m.CheckWritable(id, 0) == nil {
		t.Error("a database that was judged read-only takes writes")
	}
	open := m.Watch(r.header().Request, r.term)
	m.EndWatches()
	if <-open.Done(); open.Outcome().Kind == OutcomeApplied {
		t.Error("an ended watch reports a write that never was")
	}
}
