package ledger

import (
	"slices"

	"github.com/hivellm/nexus/tenancy"
)

// rigRecall is a recall, or the answer to it, that is in transit in the simulated network.
type rigRecall struct {
	from   *lending
	call   Recall
	sent   int64
	answer *RecallAnswer
}

// enableStandby raises the feature level to enable local tokens and standby units. A deposed leader does not learn of
// it.
func (w *world) enableStandby() {
	if w.standby = true; w.planner != nil {
		w.planner.EnableStandby(w.leader.now())
	}
}

func (n *rigNode) tokensOf(id tenancy.ID) *nodeTokens {
	if n.tokens[id] == nil {
		n.tokens[id] = &nodeTokens{}
	}
	return n.tokens[id]
}

// resize adapts the node's local tokens to the size that the state machine now prescribes.
func (p *nodeTokens) resize(h Holding, now int64) {
	if p.local != h.Local && (p.hadLocal || h.EverShared) {
		p.tokens.Resize(p.local, h.Local, now)
	}
	p.local, p.hadLocal = h.Local, p.hadLocal || h.Local != LocalSize{}
}

// syncNodeCount marks all local tokens as just used when a node has left the cluster.
func (n *rigNode) syncNodeCount(view *machineState, now int64) {
	if view.cluster.Size() < n.nodes {
		n.lease.SinceNs = now
	}
	n.nodes = view.cluster.Size()
}

// syncStandby creates trackers for the tenants for which the node was granted quota without asking.
func (n *rigNode) syncStandby(view *machineState, now int64) {
	n.syncNodeCount(view, now)
	for _, t := range n.world.tenants {
		if h, _ := HoldingOf(view, n.id, n.incarnation, t.id); h.Granted != (Units{}) {
			n.tracker(t, now)
		}
	}
}

// renewLocal lets every node that can reach the lending leader ask it for a lease on local tokens.
func (w *world) renewLocal(l *lending) {
	for _, n := range w.nodes {
		view := n.state()
		if n.dead || n.removed || !n.reaches(l.node) || view.cluster == nil {
			continue
		}
		self, _ := view.cluster.NodeByID(n.id)
		request := LocalRequest{Incarnation: n.incarnation, Applied: view.cluster.Seq, Standby: len(n.unsettledEntries(view, self)) == 0}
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

// advanceRecall moves the i-th in-flight recall one hop, to its node or back to the leader. If lost is set, the message
// is dropped.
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
	r.from.RecordRecall(r.from.node.state(), r.call, r.answer, r.sent, r.from.node.now())
}

func (n *rigNode) recall(call Recall) *RecallAnswer {
	answer, now := &RecallAnswer{Incarnation: n.incarnation}, n.now()
	for _, one := range call.Tokens {
		t := n.world.tenants[one.Tenant-1]
		n.tracker(t, now)
		p := n.tokensOf(t.id)
		returned := ReturnedTokens{Suspended: p.local.Tokens > 0}
		if returned.Suspended {
			if micro := p.tokens.Recall(p.local, one.ForNs, n.lease.SinceNs, now); now < n.lease.EndsNs {
				returned.Micro = micro
			}
		}
		answer.Tokens = append(answer.Tokens, returned)
	}
	for _, number := range call.Units {
		s := n.tracker(n.world.tenants[number-1], now)
		s.ReturnUnits(s.counters.Rooms)
		s.counters.Rooms = 0
	}
	return answer
}
