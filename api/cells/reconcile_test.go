package cells

import (
	"testing"

	"github.com/hivellm/nexus/tenancy"
)

// The model of "Reconciling" in docs/specs/cells.md: one tenant, three cells, one backup and its restore. Moves are atomic here,
// but for the purge; TestResidence_Model has their steps. A restored home may serve before any cell has published, as if it knew of none.

type modelCopy struct {
	tenancy.Ownership
	writes                     uint8 // a bit for each
	written, unconfirmed, lost bool
}

type restoreModel struct {
	cells            [4]modelCopy
	saved            modelCopy
	at, savedAt      tenancy.Location
	savedCell        tenancy.CellID
	restored         bool
	granted          uint64
	moves, lastWrite uint8
	// owed has the writes that no disaster has destroyed, and that are in no backup.
	owed uint8
}

func (m *restoreModel) serves(id tenancy.CellID) bool {
	return m.cells[id].Phase.Serves() && !m.cells[id].unconfirmed
}

func (m *restoreModel) publish(id tenancy.CellID) {
	if c := m.cells[id]; c.Epoch > m.at.Epoch && c.Phase.Owns() {
		m.at = tenancy.Location{Cell: id, Epoch: c.Epoch}
	} else if c.Epoch > m.at.Epoch {
		m.at = tenancy.Location{Cell: c.Owner, Epoch: c.Epoch}
	}
}

func (m *restoreModel) purge(id tenancy.CellID) {
	if c := &m.cells[id]; !c.unconfirmed {
		c.Ownership, _ = c.After(tenancy.Step{Kind: tenancy.StepPurge, Epoch: c.Move})
	}
}

func (m *restoreModel) compare(id tenancy.CellID) {
	c := &m.cells[id]
	step := tenancy.Step{Epoch: m.at.Epoch, Cell: m.at.Cell}
	switch (copyState{Ownership: c.Ownership, self: id, restored: c.unconfirmed && !c.written}).correction(placement{At: m.at}) {
	case relocate:
		if step.Kind = tenancy.StepRelocate; step.Cell == id {
			step.Cell = 0
		}
	case purge:
		step = tenancy.Step{Kind: tenancy.StepPurge, Epoch: c.Move}
	case diverge:
		step.Kind = tenancy.StepDiverge
	}
	if c.Ownership, _ = c.After(step); !c.written {
		c.Ownership, _ = c.After(tenancy.Step{Kind: tenancy.StepDrop})
	}
	if c.unconfirmed = false; c.Phase == tenancy.PhaseGone {
		c.writes = 0
	}
	c.lost = c.Phase.Left() && m.at.Cell == id && c.Epoch < m.at.Epoch
}

func (m *restoreModel) move(from, to tenancy.CellID) {
	epoch := m.granted + 1
	if _, err := m.cells[to].After(tenancy.Step{Kind: tenancy.StepArrive, Epoch: epoch}); err != nil || m.cells[from].Epoch < m.at.Epoch {
		return
	}
	m.cells[to] = modelCopy{Ownership: tenancy.Ownership{Epoch: epoch, Move: epoch}, writes: m.cells[from].writes, written: true}
	m.cells[from] = modelCopy{Ownership: tenancy.Ownership{Phase: tenancy.PhaseDeparted, Epoch: epoch, Owner: to, Move: epoch}}
	m.granted, m.moves = epoch, m.moves+1
}

func (m restoreModel) successors() (next []restoreModel) {
	try := func(possible bool, event func(*restoreModel)) {
		if after := m; possible {
			event(&after)
			next = append(next, after)
		}
	}
	for id := tenancy.CellID(1); id <= 3; id++ {
		try(true, func(m *restoreModel) { m.publish(id) })
		try(true, func(m *restoreModel) { m.compare(id) })
		try(true, func(m *restoreModel) { m.purge(id) })
		try(m.serves(id) && m.lastWrite < 4, func(m *restoreModel) {
			m.lastWrite = max(1, 2*m.lastWrite)
			m.cells[id].writes, m.cells[id].written, m.owed = m.cells[id].writes|m.lastWrite, true, m.owed|m.lastWrite
		})
		for to := tenancy.CellID(1); to <= 3; to++ {
			try(m.serves(id) && !m.cells[to].unconfirmed && m.moves < 3, func(m *restoreModel) { m.move(id, to) })
		}
		try(m.savedCell == 0, func(m *restoreModel) { m.savedCell, m.saved, m.savedAt = id, m.cells[id], m.at })
		try(m.savedCell == id && !m.restored, func(m *restoreModel) {
			m.owed &^= m.cells[id].writes
			m.cells[id], m.restored = modelCopy{Ownership: m.saved.Ownership, writes: m.saved.writes, unconfirmed: true}, true
			if id == tenancy.HomeCell {
				m.at = m.savedAt
			}
		})
	}
	return next
}

func TestReconcile_Model(t *testing.T) {
	gone := modelCopy{Ownership: tenancy.Ownership{Phase: tenancy.PhaseGone}}
	start := restoreModel{cells: [4]modelCopy{gone, {}, gone, gone}}
	seen, diverged, lost := map[restoreModel]bool{start: true}, 0, 0
	for open := []restoreModel{start}; len(open) > 0; open = open[1:] {
		m := open[0]
		for _, next := range m.successors() {
			if !seen[next] {
				seen[next], open = true, append(open, next)
			}
		}
		for _, phase := range []func(tenancy.CellID){m.publish, m.purge, m.compare} {
			for id := tenancy.CellID(1); id <= 3; id++ {
				phase(id)
			}
		}
		for id, c := range open[0].cells {
			if !c.Phase.Owns() && m.cells[id].Phase.Owns() {
				t.Fatalf("cell %d serves a copy that it had passed on: %+v\nafter %+v", id, m, open[0])
			}
		}
		answering, kept := 0, uint8(0)
		for id, c := range m.cells {
			if kept |= c.writes; m.serves(tenancy.CellID(id)) || c.lost {
				answering++
			}
			if c.Phase == tenancy.PhaseDiverged {
				diverged++
			} else if c.lost {
				lost++
			}
		}
		if answering != 1 || m.owed&^kept != 0 {
			t.Fatalf("%d cells serve the tenant or have lost it, and the writes %b are gone: %+v\nafter %+v", answering, m.owed&^kept, m, open[0])
		}
	}
	if t.Logf("%d states", len(seen)); diverged == 0 || lost == 0 {
		t.Errorf("%d states end with a diverged copy and %d with a lost tenant, want some of each", diverged, lost)
	}
}
