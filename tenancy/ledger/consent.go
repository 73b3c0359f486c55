package ledger

import (
	"slices"
	"time"
)

// While the leader lends tokens ([Planner.Lend]), the nodes stop using their minimum shares, so that the leader
// controls a tenant's entire bucket. Each node agrees to this with a short-lived consent, which the leader keeps
// renewing. The leader needs the consent of a majority of voters, and a node consents to only one leader at a time. If
// the consent is not renewed, it expires and the node resumes using its minimum share.
const (
	// ConsentDuration is how long the leader may rely on a node's consent to lending, counted from when it sent the
	// request.
	ConsentDuration = 2 * time.Second
	// ConsentWait is how long a node is bound by its consent to lending, counted on its own clock from when it gave it.
	ConsentWait = ConsentDuration + ConsentDuration/10
	// ConsentRenewInterval is how often the leader renews the nodes' consent to lending.
	ConsentRenewInterval = ConsentDuration / 4
)

// Lender identifies a leader that lends rate tokens, by node id and Raft term.
type Lender struct {
	Node string
	Term uint64
}

// ConsentReply is a node's answer to a leader that asks for its consent to lend rate tokens.
type ConsentReply struct {
	// Given means that the node consents: it stops using its minimum shares and will consent to no other leader for
	// now. To is the leader that holds the consent, whether or not that is the one that asked.
	Given bool
	To    Lender
	// Fresh means that the node restarted so recently that its previous process may still be bound to another leader.
	Fresh bool
	// Again means that the node has consented to no other leader since it first consented to this one.
	Again bool
}

// Consent records which leader a node currently allows to lend rate tokens. It is not safe for concurrent use. Times
// are nanoseconds of the node's monotonic clock.
type Consent struct {
	holder     Lender
	ends       int64
	freshUntil int64
}

// NewConsent returns the consent state of a process that has just started.
func NewConsent(now int64) Consent { return Consent{freshUntil: now + int64(ConsentWait)} }

// Give gives the node's consent to the lender to, unless another lender still holds it. former is a lender that is
// known to have stopped lending, so a consent given to it no longer binds. A later term of the same node also replaces
// an earlier one.
func (r *Consent) Give(to, former Lender, now int64) ConsentReply {
	held := now < r.ends && r.holder != former && r.holder != to
	if held && (r.holder.Node != to.Node || r.holder.Term > to.Term) {
		return ConsentReply{To: r.holder}
	}
	again := r.holder == to
	r.holder = to
	r.ends = now + int64(ConsentWait)
	return ConsentReply{Given: true, To: to, Fresh: now < r.freshUntil, Again: again}
}

// Holder returns the lender that holds, or last held, the node's consent.
func (r *Consent) Holder() Lender { return r.holder }

// EndsNs returns when the consent expires and the node may use its minimum shares again.
func (r *Consent) EndsNs() int64 { return r.ends }

// consents is the leader's record of which nodes have consented to its lending rate tokens.
type consents struct {
	list []nodeConsent
	// until is when the leader must stop lending, or 0 if it may not lend. since is when its current uninterrupted
	// period of lending began.
	until, since int64
}

// nodeConsent is one node's consent to lending, valid without interruption from since to until. first is the time since
// which the node has consented to no other leader.
type nodeConsent struct {
	node                string
	fresh               bool
	since, until, first int64
}

func (w *consents) of(node string) nodeConsent {
	for _, one := range w.list {
		if one.node == node {
			return one
		}
	}
	return nodeConsent{}
}

// record stores a node's consent to lending. asked is when the request for it was sent.
func (w *consents) record(node string, reply ConsentReply, asked int64) {
	until := asked + int64(ConsentDuration)
	for i := range w.list {
		if one := &w.list[i]; one.node == node {
			if one.until < asked {
				one.since = asked
			}
			if !reply.Again {
				one.first = asked
			}
			one.fresh = reply.Fresh
			one.until = max(one.until, until)
			return
		}
	}
	w.list = append(w.list, nodeConsent{node, reply.Fresh, asked, until, asked})
}

// quorumUntil returns until when the recorded consents allow the leader self to lend. It needs its own consent, and
// that of either a majority of voters or all members. Consents from freshly restarted nodes count only towards all
// members, which is safe because any earlier lender is among those. Only consents first given before the time before
// are counted.
func (w *consents) quorumUntil(self string, voters, members []string, before int64) int64 {
	count := func(nodes []string, needed int, fresh bool) int64 {
		var ends []int64
		for _, node := range nodes {
			if one := w.of(node); one.until != 0 && one.first < before && (fresh || !one.fresh) {
				ends = append(ends, one.until)
			}
		}
		if needed == 0 || len(ends) < needed {
			return 0
		}
		slices.Sort(ends)
		return ends[len(ends)-needed]
	}
	return min(w.of(self).until, max(count(voters, len(voters)/2+1, false), count(members, len(members), true)))
}
