package ledger

import (
	"slices"
)

// lending is a simulated leader that lends tokens: its planner and its term. A deposed, partitioned leader keeps
// lending to the nodes that it can reach for as long as enough of them consent.
type lending struct {
	*Planner
	node *rigNode
	// term is the Raft term, and process the incarnation of the node that won it.
	term, process uint64
	held          map[string]Lender
}

// nodeTokens holds a simulated node's tokens for one tenant: those lent in advance, and the local ones.
type nodeTokens struct {
	spent, ahead uint64
	ends         int64
	// tokens are the local tokens and local is their size. hadLocal means that this process has had local tokens
	// before.
	tokens   LocalTokens
	local    LocalSize
	hadLocal bool
}

// reaches reports whether two nodes can communicate. All nodes that are cut off form one partition and can reach each
// other.
func (n *rigNode) reaches(o *rigNode) bool {
	return n == o || !n.dead && !o.dead && !n.removed && !o.removed && n.cut == o.cut
}

func (l *lending) alive() bool { return !l.node.dead && l.node.incarnation == l.process }

// lead starts a term in which node n lends tokens. An earlier leader keeps lending for as long as it is partitioned.
func (w *world) lead(n *rigNode) {
	w.terms++
	// A node has only one planner at a time.
	w.lendings = slices.DeleteFunc(w.lendings, func(l *lending) bool { return l.node == n })
	l := &lending{Planner: w.planner, node: n, term: w.terms, process: n.incarnation, held: map[string]Lender{}}
	l.DeferShares(n.clock(w.now))
	w.lendings = append(w.lendings, l)
}

// renewConsents lets every node that believes itself the leader request consents, renew local leases and send its
// recalls.
func (w *world) renewConsents() {
	kept := w.lendings[:0]
	for _, l := range w.lendings {
		deposed := l.Planner != w.planner
		if l.alive() && !(deposed && !l.node.cut) {
			kept = append(kept, l)
		}
	}
	w.lendings = kept
	for _, l := range w.lendings {
		for range 2 { // a second round reaches nodes whose consent was held by a lender that has stopped
			w.askConsents(l)
		}
		w.renewLocal(l)
		w.sendRecalls(l)
	}
}

func (w *world) askConsents(l *lending) {
	now := l.node.clock(w.now)
	to := Lender{l.node.id, l.term}
	var members []string
	for _, n := range w.nodes {
		if !n.removed {
			members = append(members, n.id)
		}
	}
	for _, n := range w.nodes {
		if !l.node.reaches(n) || n.dead || n.removed {
			continue
		}
		former := l.held[n.id]
		if !l.HasConsent(former.Node, now) {
			former = Lender{}
		}
		reply := n.giveConsent(to, former)
		if l.held[n.id] = reply.To; !reply.Given {
			l.DeferShares(now)
			continue
		}
		l.RecordConsent(n.id, reply, now)
		l.UpdateLending(l.node.id, members, members, now)
	}
}

func (n *rigNode) giveConsent(to, former Lender) ConsentReply {
	if own := n.consent.Holder(); own.Node == n.id && n.leads() == nil {
		former = own
	}
	return n.consent.Give(to, former, n.now())
}

// leads returns the node's lending state if the node believes that it is the leader, and nil otherwise.
func (n *rigNode) leads() *lending {
	for _, l := range n.world.lendings {
		if l.node == n && l.alive() {
			return l
		}
	}
	return nil
}

// borrow tries to admit a request with a token lent by a leader. lent is false if the node reaches no leader that is
// lending.
func (n *rigNode) borrow(t *tenantLog) (admitted, lent bool) {
	p := n.tokensOf(t.id)
	if n.now() < p.ends && p.spent < p.ahead {
		p.spent++
		return true, true
	}
	for _, l := range n.world.lendings {
		if !l.alive() || !n.reaches(l.node) {
			continue
		}
		view := n.world.states[l.node.applied]
		loans, err := l.Lend(view, n.id, n.incarnation, []TokenRequest{{Tenant: t.id.Number(), Spent: p.spent, Waiting: 1}}, l.node.clock(n.world.now))
		if err != nil {
			continue
		}
		p.ahead, p.ends = loans[0].Ahead, n.now()+int64(LeaseDuration)
		n.world.lent += int(loans[0].Now)
		n.world.sendRecalls(l)
		return loans[0].Now == 1, true
	}
	return false, false
}
