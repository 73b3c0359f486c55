package ledger

import (
	"slices"
	"time"

	"github.com/hivellm/nexus/tenancy"
)

const (
	// A recall lasts shortestRecall and the time in which the whole bucket fills, since the pool lacks half of the rate
	// afterwards; at most longestRecall. It is renewed after half of shortestRecall.
	shortestRecall, longestRecall = int64(5 * time.Second), int64(5 * time.Minute)
	// recallAgain is the shortest time between two recalls of a tenant's tokens from a node.
	recallAgain = int64(time.Second)
	// recallExpected is how long requests wait for the answer to a recall.
	recallExpected = int64(100 * time.Millisecond)
)

// holders is what a leader knows of the nodes that may use local tokens and hold standby units.
type holders struct {
	// enabled means that the cluster's feature level allows both.
	enabled bool
	// changed is when a node last began to use local tokens, or the nodes changed.
	changed int64
	list    []*holder
}

// holder is one node.
type holder struct {
	node        string
	incarnation uint64
	// until is when its right to use local tokens has certainly ended.
	until int64
	// standby means that it accepts units that it has not asked for.
	standby bool
	// tokens and units are the tenants whose recall is not sent yet.
	tokens []TokenRecall
	units  []uint64
	// calling means that a recall is in flight, failed that the last one got no answer.
	calling, failed bool
}

// of returns a node's entry, creating it if necessary.
func (h *holders) of(node string) *holder {
	for _, one := range h.list {
		if one.node == node {
			return one
		}
	}
	h.list = append(h.list, &holder{node: node})
	return h.list[len(h.list)-1]
}

// recall is the state of one tenant's local tokens on one node.
type recall struct {
	node NodeNumber
	// asked is when they were last recalled; pending means that the answer is missing.
	asked   int64
	pending bool
	// The process incarnation has answered a recall that was sent at sent and lasts until until.
	incarnation uint64
	sent, until int64
}

// EnableStandby lets nodes use local tokens and keep standby units from now on. Call it as soon as the cluster's feature
// level allows that, and in a later term before anything else.
func (p *Planner) EnableStandby(now int64) {
	if !p.holders.enabled {
		p.holders.enabled, p.holders.changed = true, now
	}
}

// LocalRequest is a node's request for the right to use local tokens.
type LocalRequest struct {
	Incarnation uint64
	// Applied is the tick that the node has followed.
	Applied uint64
	// Standby means that the node accepts units that it has not asked for.
	Standby bool
}

// RenewLocal reports whether a node may use local tokens for LeaseDuration, counted from when it sent the request. It must
// have a floor, so that all nodes divide by a number that includes it, and have seen the latest shares.
func (p *Planner) RenewLocal(cluster *Cluster, node string, r LocalRequest, now int64) bool {
	n, known := cluster.NodeByID(node)
	if !p.holders.enabled || !p.Lends(now) || !known || n.Departed || n.Incarnation != r.Incarnation || n.FlooredSeq == 0 || r.Applied < max(p.shared, n.FlooredSeq) {
		return false
	}
	h := p.holders.of(node)
	if h.incarnation != r.Incarnation || now >= h.until {
		p.holders.changed = now
	}
	h.incarnation, h.until, h.standby = r.Incarnation, now+int64(LeaseWait), r.Standby
	return true
}

// mayUseLocal reports whether a node may be using local tokens, by leave of this lender or an earlier one.
func (p *Planner) mayUseLocal(n Node, now int64) bool {
	return n.FlooredSeq != 0 && now < max(p.holders.of(n.ID).until, p.consents.since+int64(LeaseWait))
}

// localPart returns the most that a node's local tokens take of a bucket. A node that has not heard of a new one still
// divides by the number before.
func (p *Planner) localPart(c *Cluster, bucket Rate) Rate {
	if !p.holders.enabled {
		return Rate{}
	}
	return localRate(bucket, c.Size()).max(localRate(bucket, c.Size()-c.newcomers()))
}

// recalledUntil returns until when the lender has a node's local tokens of a tenant; 0 if it does not have them. A later
// process knows nothing of a recall, and after a gap in lending another leader may have admitted one.
func (p *Planner) recalledUntil(x *tenantDemand, n Node) int64 {
	i := slices.IndexFunc(x.recalls, func(r recall) bool { return r.node == n.Number })
	if i < 0 || x.recalls[i].incarnation < max(1, p.holders.of(n.ID).incarnation) || x.recalls[i].sent < p.consents.since {
		return 0
	}
	return x.recalls[i].until
}

// localReserve is the part of a bucket that is in the nodes' local tokens.
type localReserve struct {
	Rate
	// grows is when the first recall ends.
	grows int64
}

func (p *Planner) localReserve(c *Cluster, x *tenantDemand, bucket Rate, now int64) localReserve {
	reserve, part := localReserve{grows: forever}, p.localPart(c, bucket)
	if part == (Rate{}) {
		return reserve
	}
	for _, n := range c.Nodes {
		switch until := p.recalledUntil(x, n); {
		case !p.mayUseLocal(n, now):
		case now < until:
			reserve.grows = min(reserve.grows, until)
		default:
			reserve.Rate = reserve.plus(part)
		}
	}
	return reserve
}

// recallTokens recalls a tenant's local tokens if its pool is being drained, and renews recalls while it is asked for more
// than they would serve. It reports whether tokens are expected back in a moment.
func (p *Planner) recallTokens(c *Cluster, x *tenantDemand, tenant uint64, bucket Rate, unserved bool, now int64) (expected bool) {
	part := p.localPart(c, bucket)
	if part == (Rate{}) {
		return false
	}
	size := x.size(now).Burst
	drained := unserved || size-min(size, x.pace.level(x.pool, now)/Micro) >= max(2, min(size/4, grown(bucket, drainGrace, 1)))
	lasts := min(shortestRecall+PaceOf(bucket).tolerance, longestRecall)
	busy := x.lent > uint64((now-x.recalledAt)/PaceOf(part).interval)
	asked := false
	for _, n := range c.Nodes {
		until := p.recalledUntil(x, n)
		if !p.mayUseLocal(n, now) || until-now > lasts-shortestRecall/2 || !drained && !(busy && now < until) {
			continue
		}
		r, h := x.recall(n.Number), p.holders.of(n.ID)
		if (r.asked == 0 || now-r.asked >= recallAgain) && len(h.tokens) < maxDemands {
			r.asked, r.pending, h.tokens, asked = now, true, append(h.tokens, TokenRecall{tenant, lasts}), true
		}
		expected = expected || r.pending && now >= until && now-r.asked < recallExpected && !h.failed
	}
	if asked {
		x.lent, x.recalledAt = 0, now
	}
	return expected
}

// recall returns the state of a node's tokens, creating it if necessary.
func (x *tenantDemand) recall(node NodeNumber) *recall {
	i := slices.IndexFunc(x.recalls, func(r recall) bool { return r.node == node })
	if i < 0 {
		i, x.recalls = len(x.recalls), append(x.recalls, recall{node: node})
	}
	return &x.recalls[i]
}

// Recall asks a node for what it holds of some tenants. Each list has at most MaxAsks items.
type Recall struct {
	Node string
	// Tokens are to be suspended and returned in the answer ([LocalTokens.Recall]).
	Tokens []TokenRecall
	// Units are the numbers of the tenants whose units are to be returned in a report, at once.
	Units []uint64
}

// TokenRecall recalls a tenant's local tokens.
type TokenRecall struct {
	// Tenant is the tenant's number.
	Tenant uint64
	// ForNs is how long the lender will use them, from when it sends the recall.
	ForNs int64
}

// RecallAnswer is a node's answer to a Recall.
type RecallAnswer struct {
	Incarnation uint64
	// Tokens has an item for each of Recall.Tokens.
	Tokens []Returned
}

// Returned is what a node returns of a tenant's local tokens.
type Returned struct {
	// Suspended is false if the node has no local tokens of the tenant yet.
	Suspended bool
	// Micro is the returned tokens in millionths.
	Micro uint64
	// DebtNs is as in Ask.
	DebtNs int64
}

// HasRecalls reports whether Recalls would return any.
func (p *Planner) HasRecalls() bool { return slices.ContainsFunc(p.holders.list, (*holder).due) }

func (h *holder) due() bool { return !h.calling && len(h.tokens)+len(h.units) > 0 }

// Recalls returns the recalls to send now, at most one in flight for each node. Recalled must follow for each.
func (p *Planner) Recalls() (due []Recall) {
	for _, h := range p.holders.list {
		if !h.due() {
			continue
		}
		tokens, units := min(len(h.tokens), MaxAsks), min(len(h.units), MaxAsks)
		due = append(due, Recall{Node: h.node, Tokens: h.tokens[:tokens:tokens], Units: h.units[:units:units]})
		h.calling, h.tokens, h.units = true, h.tokens[tokens:], h.units[units:]
	}
	return due
}

// Recalled records the answer to a recall that was sent at the given time; nil if there was none.
func (p *Planner) Recalled(view View, call Recall, answer *RecallAnswer, sent, now int64) {
	h := p.holders.of(call.Node)
	h.calling, h.failed = false, answer == nil || len(answer.Tokens) != len(call.Tokens)
	n, known := view.Cluster().NodeByID(call.Node)
	if h.failed || !known {
		return
	}
	for i, returned := range answer.Tokens {
		x, bucket := p.poolOf(view, tenancy.IDFromNumber(call.Tokens[i].Tenant), now)
		if x == nil {
			continue
		}
		r, before := x.recall(n.Number), x.local.Burst
		if r.pending = false; !returned.Suspended {
			continue
		}
		r.incarnation, r.sent, r.until = answer.Incarnation, sent, sent+call.Tokens[i].ForNs
		x.local = p.localReserve(view.Cluster(), x, bucket, now)
		x.resize(now)
		x.pool = x.pace.at(x.pace.level(x.pool, now)+min(returned.Micro, minus(before, x.local.Burst)*Micro), now)
		x.owe(PaceOf(bucket), returned.DebtNs, 0, now)
	}
}
