package ledger

import (
	"slices"

	"github.com/hivellm/nexus/tenancy"
)

// rigRecall is a recall on its way to a node, or its answer on the way back.
type rigRecall struct {
	from   *lending
	call   Recall
	sent   int64
	answer *RecallAnswer
}

// enableStandby raises the feature level. A leader that was deposed does not hear of it.
func (w *world) enableStandby() {
	if w.standby = true; w.planner != nil {
		w.planner.EnableStandby(w.leader.now())
	}
}

func (n *rigNode) purse(id tenancy.ID) *purse {
	if n.purses[id] == nil {
		n.purses[id] = &purse{}
	}
	return n.purses[id]
}

// resize follows the size of the local tokens.
func (p *purse) resize(h Holding, now int64) {
	if p.local != h.Local && (p.hadLocal || h.Shared) {
		p.tokens.Resize(p.local, h.Local, now)
	}
	p.local, p.hadLocal = h.Local, p.hadLocal || h.Local != Local{}
}

// followNodes restarts the local tokens when a node has left.
func (n *rigNode) followNodes(view *machineState, now int64) {
	if view.cluster.Size() < n.nodes {
		n.lease.SinceNs = now
	}
	n.nodes = view.cluster.Size()
}

// followStandby adds slots for the units that the node was granted without asking.
func (n *rigNode) followStandby(view *machineState, now int64) {
	n.followNodes(view, now)
	for _, t := range n.world.tenants {
		if h, _ := HoldingOf(view, n.id, n.incarnation, t.id); h.Granted != (Units{}) {
			n.slot(t, now)
		}
	}
}

// renewLocal lets the nodes that reach a lender ask it for the right to local tokens.
func (w *world) renewLocal(l *lending) {
	for _, n := range w.nodes {
		view := n.state()
		if n.dead || n.removed || !n.reaches(l.node) || view.cluster == nil {
			continue
		}
		self, _ := view.cluster.NodeByID(n.id)
		request := LocalRequest{Incarnation: n.incarnation, Applied: view.cluster.Seq, Standby: len(n.past(view, self)) == 0}
		if l.RenewLocal(l.node.state().cluster, n.id, request, l.node.now()) {
			n.lease = n.lease.Renewed(n.now(), n.now())
		}
	}
}

func (w *world) sendRecalls(l *lending) {
	for _, call := range l.Recalls() {
		w.recalls = append(w.recalls, &rigRecall{from: l, call: call, sent: l.node.now()})
	}
}

// advanceRecall delivers a recall or its answer, or loses it.
func (w *world) advanceRecall(i int, lost bool) {
	r := w.recalls[i]
	n := w.nodes[slices.IndexFunc(w.nodes, func(n *rigNode) bool { return n.id == r.call.Node })]
	if lost = lost || r.answer == nil && (n.dead || !n.reaches(r.from.node)); !lost && r.answer == nil {
		r.answer = n.recall(r.call)
		return
	}
	w.recalls = slices.Delete(w.recalls, i, i+1)
	if lost {
		r.answer = nil
	} else {
		w.recalled += len(r.call.Tokens)
	}
	r.from.Recalled(r.from.node.state(), r.call, r.answer, r.sent, r.from.node.now())
}

func (n *rigNode) recall(call Recall) *RecallAnswer {
	answer, now := &RecallAnswer{Incarnation: n.incarnation}, n.now()
	for _, one := range call.Tokens {
		t := n.world.tenants[one.Tenant-1]
		n.slot(t, now)
		p := n.purse(t.id)
		returned := Returned{Suspended: p.local.Tokens > 0}
		if returned.Suspended {
			if micro := p.tokens.Recall(p.local, one.ForNs, n.lease.SinceNs, now); now < n.lease.EndsNs {
				returned.Micro = micro
			}
		}
		answer.Tokens = append(answer.Tokens, returned)
	}
	for _, number := range call.Units {
		s := n.slot(n.world.tenants[number-1], now)
		s.Recall(s.use.Rooms)
		s.use.Rooms = 0
	}
	return answer
}
