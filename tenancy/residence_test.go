package tenancy

import (
	"os"
	"testing"
)

// The model of docs/specs/cells.md. A message that was sent stays, so it can arrive at any later time, any number of times, or never:
// that covers partitions. A crash loses what a leader has not logged.

const (
	modelCells, modelWrites = 3, 2
	firstAttempt            = 2
)

type modelAttempt struct {
	from, to CellID
	// The messages: a call of the source with its argument, or an answer.
	arriveAt                     uint8 // the owner's epoch
	sealWith                     uint8 // the number of writes, plus one
	arrived, sealed              bool
	activate, activated, discard bool
}

type modelCell struct {
	phase         Phase
	epoch, move   uint8
	owner, target CellID
	// writes is how many the cell's copy has, and running the attempt that its leader works on.
	writes, running uint8
}

type model struct {
	cells    [modelCells + 1]modelCell
	attempts [firstAttempt + 4]modelAttempt // by epoch
	granted  uint8
	writes   uint8
}

func (m *model) residence(id CellID) Ownership {
	c := m.cells[id]
	return Ownership{Phase: c.phase, Epoch: uint64(c.epoch), Move: uint64(c.move), Owner: c.owner, Target: c.target}
}

func (m *model) step(id CellID, s Step) bool {
	r, err := m.residence(id).After(s)
	c := &m.cells[id]
	c.phase, c.epoch, c.move, c.owner, c.target = r.Phase, uint8(r.Epoch), uint8(r.Move), r.Owner, r.Target
	return err == nil
}

// ask has the target of an attempt get the source's verdict. A final one is sent like the source's own call.
func (m *model) ask(epoch uint8) {
	a := &m.attempts[epoch]
	if target := m.cells[a.to]; target.move == epoch && (target.phase == PhaseArriving || target.phase == PhaseSealed) {
		verdict := m.residence(a.from).VerdictOn(uint64(epoch))
		a.activate, a.discard = a.activate || verdict == VerdictDeparted, a.discard || verdict == VerdictRolledBack
	}
}

// successors calls next with each state that one event leads to.
func (m model) successors(lastAttempt uint8, next func(model)) {
	try := func(event func(*model)) {
		after := m
		if event(&after); after != m {
			next(after)
		}
	}
	for id := CellID(1); id <= modelCells; id++ {
		c := m.cells[id]
		try(func(m *model) { m.cells[id].running = 0 })
		try(func(m *model) { m.step(id, Step{Kind: StepLeave}) })
		if c.phase.Serves() && m.writes < modelWrites {
			try(func(m *model) { m.writes, m.cells[id].writes = m.writes+1, c.writes+1 })
		}
		for to := CellID(1); to <= modelCells && c.phase == PhaseLeaving && c.target == 0 && m.granted < lastAttempt; to++ {
			if to != id {
				try(func(m *model) { m.granted++; m.attempts[m.granted] = modelAttempt{from: id, to: to} })
			}
		}
	}
	for epoch := uint8(firstAttempt); epoch <= m.granted; epoch++ {
		for _, event := range attemptEvents {
			try(func(m *model) {
				a := &m.attempts[epoch]
				event(m, a, &m.cells[a.from], epoch, func(id CellID, kind StepKind) bool {
					return m.step(id, Step{Kind: kind, Epoch: uint64(epoch), OwnerEpoch: uint64(a.arriveAt), Cell: a.from + a.to - id})
				})
			})
		}
	}
}

type modelStep = func(CellID, StepKind) bool

var attemptEvents = []func(m *model, a *modelAttempt, source *modelCell, epoch uint8, step modelStep){
	func(_ *model, a *modelAttempt, source *modelCell, epoch uint8, step modelStep) {
		if step(a.from, StepAttempt) {
			source.running, a.arriveAt = epoch, source.epoch
		}
	},
	func(m *model, a *modelAttempt, _ *modelCell, _ uint8, step modelStep) {
		if a.arriveAt != 0 && step(a.to, StepArrive) {
			m.cells[a.to].writes, a.arrived = 0, true
		}
	},
	func(_ *model, a *modelAttempt, source *modelCell, epoch uint8, step modelStep) {
		if source.running == epoch && a.arrived && step(a.from, StepFence) {
			a.sealWith = source.writes + 1
		}
	},
	func(m *model, a *modelAttempt, _ *modelCell, _ uint8, step modelStep) {
		if a.sealWith != 0 && step(a.to, StepSeal) {
			m.cells[a.to].writes, a.sealed = a.sealWith-1, true
		}
	},
	func(_ *model, a *modelAttempt, source *modelCell, epoch uint8, step modelStep) {
		if source.running == epoch && a.sealed && step(a.from, StepDepart) {
			source.running, a.activate = 0, true
		}
	},
	func(_ *model, a *modelAttempt, source *modelCell, _ uint8, step modelStep) {
		if source.target != 0 && step(a.from, StepRetry) { // the leader may not know that its next step is on its way
			a.discard = true
		}
	},
	func(_ *model, a *modelAttempt, _ *modelCell, _ uint8, step modelStep) {
		if step(a.from, StepGiveUp) { // an operator cancels the move, while the leader goes on with the attempt
			a.discard = true
		}
	},
	func(m *model, _ *modelAttempt, _ *modelCell, epoch uint8, _ modelStep) { m.ask(epoch) },
	func(m *model, a *modelAttempt, _ *modelCell, epoch uint8, step modelStep) {
		if a.activate && (m.cells[a.to].epoch >= epoch || step(a.to, StepActivate)) {
			a.activated = true
		}
	},
	func(_ *model, a *modelAttempt, _ *modelCell, _ uint8, step modelStep) {
		_ = a.discard && step(a.to, StepDiscard)
	},
	func(_ *model, a *modelAttempt, _ *modelCell, _ uint8, step modelStep) {
		_ = a.activated && step(a.from, StepPurge)
	},
}

// servers counts the cells that serve, and those of them that lack a write.
func (m *model) servers() (serving, behind int) {
	for _, c := range m.cells[1:] {
		if c.phase.Serves() {
			if serving++; c.writes != m.writes {
				behind++
			}
		}
	}
	return serving, behind
}

// recovered is the state after all leaders have changed and the network has healed, with no old message and no home.
func (m model) recovered() model {
	for id := CellID(1); id <= modelCells; id++ {
		m.step(id, Step{Kind: StepRetry, Epoch: uint64(m.cells[id].move)})
	}
	for epoch := uint8(firstAttempt); epoch <= m.granted; epoch++ {
		a := &m.attempts[epoch]
		a.activate, a.discard = false, false
		m.ask(epoch)
		_ = a.activate && m.step(a.to, Step{Kind: StepActivate, Epoch: uint64(epoch)}) || a.discard && m.step(a.to, Step{Kind: StepDiscard, Epoch: uint64(epoch)})
	}
	return m
}

// TestResidence_Model visits every state of a tenant among three cells, with three attempts to move it; four with NEXUS_FULL=1.
func TestResidence_Model(t *testing.T) {
	lastAttempt := uint8(firstAttempt + 2)
	if os.Getenv("NEXUS_FULL") == "1" {
		lastAttempt++
	}
	start := model{granted: 1, cells: [modelCells + 1]modelCell{1: {epoch: 1, move: 1}, 2: {phase: PhaseGone}, 3: {phase: PhaseGone}}}
	seen, open, returned := map[model]bool{start: true}, []model{start}, false
	for len(open) > 0 {
		m := open[len(open)-1]
		open = open[:len(open)-1]
		if serving, behind := m.servers(); serving > 1 || behind > 0 {
			t.Fatalf("%d cells serve, %d without all writes: %+v", serving, behind, m)
		}
		healed := m.recovered()
		if serving, behind := healed.servers(); serving != 1 || behind > 0 {
			t.Fatalf("%d cells serve for good, %d without all writes: %+v", serving, behind, m)
		}
		returned = returned || m.cells[1].phase == PhaseResident && m.cells[1].epoch == lastAttempt
		m.successors(lastAttempt, func(next model) {
			if !seen[next] {
				seen[next], open = true, append(open, next)
			}
		})
	}
	if t.Logf("%d states", len(seen)); !returned {
		t.Error("the tenant never came back to its first cell")
	}
}
