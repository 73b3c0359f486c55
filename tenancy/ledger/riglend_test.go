package ledger

import (
	"slices"
)

// lending is a leader's planner and the term that it believes to lead. A leader that was deposed and cut off keeps lending
// to the nodes that it reaches, while it has enough consents.
type lending struct {
	*Planner
	node *rigNode
	// process is the leading incarnation of node.
	term, process uint64
	held          map[string]Lender
}

// purse is what a node was lent in advance for a tenant.
type purse struct {
	spent, ahead uint64
	ends         int64
	// The local tokens are kept here too. hadLocal means that their size was set in this process.
	tokens   LocalTokens
	local    Local
	hadLocal bool
}

// reaches reports whether two nodes can communicate. Nodes that are cut off reach each other.
func (n *rigNode) reaches(o *rigNode) bool {
	return n == o || !n.dead && !o.dead && !n.removed && !o.removed && n.cut == o.cut
}

func (l *lending) lives() bool { return !l.node.dead && l.node.incarnation == l.process }

// lead starts a term with lending. An earlier leader keeps lending while it is cut off.
func (w *world) lead(n *rigNode) {
	w.terms++
	w.lendings = slices.DeleteFunc(w.lendings, func(l *lending) bool { return l.node == n }) // a node has one planner
	l := &lending{Planner: w.planner, node: n, term: w.terms, process: n.incarnation, held: map[string]Lender{}}
	l.Hope(n.clock(w.now))
	w.lendings = append(w.lendings, l)
}

// words lets all current and future lenders ask for consent.
func (w *world) words() {
	kept := w.lendings[:0]
	for _, l := range w.lendings {
		deposed := l.Planner != w.planner
		if l.lives() && !(deposed && !l.node.cut) {
			kept = append(kept, l)
		}
	}
	w.lendings = kept
	for _, l := range w.lendings {
		for range 2 { // nodes that name a lender that has stopped are asked again
			w.ask(l)
		}
		w.renewLocal(l)
		w.sendRecalls(l)
	}
}

func (w *world) ask(l *lending) {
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
		over := l.held[n.id]
		if !l.Has(over.Node, now) {
			over = Lender{}
		}
		word := n.word(to, over)
		if l.held[n.id] = word.To; !word.Given {
			l.Hope(now)
			continue
		}
		l.Heard(n.id, word, now)
		l.Entrust(l.node.id, members, members, now)
	}
}

func (n *rigNode) word(to, over Lender) Word {
	if own := n.rest.To(); own.Node == n.id && n.leads() == nil {
		over = own
	}
	return n.rest.Give(to, over, n.now())
}

// leads returns the lending of a node that believes to lead.
func (n *rigNode) leads() *lending {
	for _, l := range n.world.lendings {
		if l.node == n && l.lives() {
			return l
		}
	}
	return nil
}

// borrow asks the lender to admit a request. lent is false if there is none.
func (n *rigNode) borrow(t *truth) (admitted, lent bool) {
	p := n.purse(t.id)
	if n.now() < p.ends && p.spent < p.ahead {
		p.spent++
		return true, true
	}
	for _, l := range n.world.lendings {
		if !l.lives() || !n.reaches(l.node) {
			continue
		}
		view := n.world.states[l.node.applied]
		loans, err := l.Lend(view, n.id, n.incarnation, []Ask{{Tenant: t.id.Number(), Spent: p.spent, Waiting: 1}}, l.node.clock(n.world.now))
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
