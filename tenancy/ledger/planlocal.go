package ledger

import (
	"slices"
	"time"

	"github.com/hivellm/nexus/tenancy"
)

const (
	// A recall of local tokens lasts shortestRecall plus the refill time of the tenant's bucket, at most longestRecall.
	// The refill time is added because the leader's pool loses half of the rate again when the recall ends. A recall
	// can be renewed after half of shortestRecall.
	shortestRecall, longestRecall = int64(5 * time.Second), int64(5 * time.Minute)
	// recallInterval is the minimum time between two recalls of a tenant's local tokens from the same node.
	recallInterval = int64(time.Second)
	// recallAnswerWait is how long client requests wait for a node to answer a recall of its local tokens.
	recallAnswerWait = int64(100 * time.Millisecond)
)

// holders is the leader's table of the nodes that may use local tokens and hold standby units.
type holders struct {
	// enabled means that the cluster's feature level allows local tokens and standby units.
	enabled bool
	// changed is when a node last started to use local tokens, or the membership last changed.
	changed int64
	list    []*holder
}

// holder is the leader's record of one node's local lease and of the recalls queued for that node.
type holder struct {
	node        string
	incarnation uint64
	// until is the time by which the node's lease on local tokens has certainly expired.
	until int64
	// standby means that the node accepts quota grants that it has not asked for.
	standby bool
	// tokens and units list the tenants whose local tokens or quota units are yet to be recalled from the node.
	tokens []TokenRecall
	units  []uint64
	// inFlight means that a recall was sent to the node and is not answered yet. failed means that the last recall got
	// no valid answer.
	inFlight, failed bool
}

// getOrCreate returns the record of a node, creating it if necessary.
func (h *holders) getOrCreate(node string) *holder {
	for _, one := range h.list {
		if one.node == node {
			return one
		}
	}
	h.list = append(h.list, &holder{node: node})
	return h.list[len(h.list)-1]
}

// recallState tracks the recall of one tenant's local tokens from one node.
type recallState struct {
	node NodeNumber
	// asked is when the tokens were last recalled. pending means that the node has not answered yet.
	asked   int64
	pending bool
	// The last recall that the node answered: the process that answered it, when it was sent and when it ends.
	incarnation uint64
	sent, until int64
}

// EnableStandby lets nodes use local tokens and keep standby units.
// Call it before any other method.
func (p *Planner) EnableStandby(now int64) {
	if !p.holders.enabled {
		p.holders.enabled = true
		p.holders.changed = now
	}
}

// LocalRequest asks the leader to grant or renew a node's lease on local tokens.
type LocalRequest struct {
	Incarnation uint64
	// Applied is the latest tick whose changes the node has put into effect.
	Applied uint64
	// Standby means that the node accepts quota grants that it has not asked for.
	Standby bool
}

// RenewLocal reports whether a node may use local tokens for LeaseDuration, counted from when it sent the request. The
// node must have applied the latest change of shares. It must also have its minimum share, which proves that the other
// nodes count it when they compute their own local tokens.
func (p *Planner) RenewLocal(cluster *Cluster, node string, r LocalRequest, now int64) bool {
	n, known := cluster.NodeByID(node)
	if !p.holders.enabled || !p.CanLend(now) || !known || n.Departed || n.Incarnation != r.Incarnation || n.FlooredSeq == 0 || r.Applied < max(p.lastShareSeq, n.FlooredSeq) {
		return false
	}
	h := p.holders.getOrCreate(node)
	if h.incarnation != r.Incarnation || now >= h.until {
		p.holders.changed = now
	}
	h.incarnation = r.Incarnation
	h.until = now + int64(LeaseWait)
	h.standby = r.Standby
	return true
}

// mayUseLocal reports whether a node may be using local tokens, under a lease from this leader or from an earlier one.
func (p *Planner) mayUseLocal(n Node, now int64) bool {
	return n.FlooredSeq != 0 && now < max(p.holders.getOrCreate(n.ID).until, p.consents.since+int64(LeaseWait))
}

// localPart returns the largest rate and burst that one node's local tokens can take from a tenant's bucket. It allows
// for nodes that have not learned of a new member yet and still divide by the old cluster size.
func (p *Planner) localPart(c *Cluster, bucket Rate) Rate {
	if !p.holders.enabled {
		return Rate{}
	}
	return localRate(bucket, c.Size()).max(localRate(bucket, c.Size()-c.joiningNodes()))
}

// recalledUntil returns when the recall of a tenant's local tokens from a node ends, or 0 if no recall is valid. A
// recall is void once the node restarts, because the new process does not know of it, and after a gap in lending,
// because another leader may have given a new process a lease.
func (p *Planner) recalledUntil(x *rateState, n Node) int64 {
	i := slices.IndexFunc(x.recalls, func(r recallState) bool { return r.node == n.Number })
	if i < 0 || x.recalls[i].incarnation < max(1, p.holders.getOrCreate(n.ID).incarnation) || x.recalls[i].sent < p.consents.since {
		return 0
	}
	return x.recalls[i].until
}

// localReserve is the part of a tenant's rate limit that is set aside for the nodes' local tokens.
type localReserve struct {
	Rate
	// nextRecallEnd is when the earliest active recall ends, at which time the reserve grows again.
	nextRecallEnd int64
}

func (p *Planner) localReserve(c *Cluster, x *rateState, bucket Rate, now int64) localReserve {
	reserve := localReserve{nextRecallEnd: forever}
	part := p.localPart(c, bucket)
	if part == (Rate{}) {
		return reserve
	}
	for _, n := range c.Nodes {
		switch until := p.recalledUntil(x, n); {
		case !p.mayUseLocal(n, now):
		case now < until:
			reserve.nextRecallEnd = min(reserve.nextRecallEnd, until)
		default:
			reserve.Rate = reserve.plus(part)
		}
	}
	return reserve
}

// recallTokens recalls a tenant's local tokens from the nodes when the leader's pool runs low, and renews the recalls
// while the tenant's traffic exceeds what local tokens could serve. It reports whether recalled tokens are expected to
// arrive shortly.
func (p *Planner) recallTokens(c *Cluster, x *rateState, tenant uint64, bucket Rate, unserved bool, now int64) (expected bool) {
	part := p.localPart(c, bucket)
	if part == (Rate{}) {
		return false
	}
	size := x.size(now).Burst
	drained := unserved || size-min(size, x.pace.level(x.pool, now)/Micro) >= max(2, min(size/4, refillPerNode(bucket, drainGrace, 1)))
	lasts := min(shortestRecall+PaceOf(bucket).tolerance, longestRecall)
	busy := x.lent > uint64((now-x.recalledAt)/PaceOf(part).interval)
	asked := false
	for _, n := range c.Nodes {
		until := p.recalledUntil(x, n)
		if !p.mayUseLocal(n, now) || until-now > lasts-shortestRecall/2 || !drained && !(busy && now < until) {
			continue
		}
		r := x.recall(n.Number)
		h := p.holders.getOrCreate(n.ID)
		if (r.asked == 0 || now-r.asked >= recallInterval) && len(h.tokens) < maxRateStates {
			r.asked = now
			r.pending = true
			h.tokens = append(h.tokens, TokenRecall{tenant, lasts})
			asked = true
		}
		expected = expected || r.pending && now >= until && now-r.asked < recallAnswerWait && !h.failed
	}
	if asked {
		x.lent, x.recalledAt = 0, now
	}
	return expected
}

// recall returns the state of the recall of this tenant's local tokens from a node, creating it if necessary.
func (x *rateState) recall(node NodeNumber) *recallState {
	i := slices.IndexFunc(x.recalls, func(r recallState) bool { return r.node == node })
	if i < 0 {
		i = len(x.recalls)
		x.recalls = append(x.recalls, recallState{node: node})
	}
	return &x.recalls[i]
}

// Recall is the leader's request that a node give back its local tokens or quota units of some tenants. Each list has
// at most MaxTenantsPerCall items.
type Recall struct {
	Node string
	// Tokens lists the tenants whose local tokens the node must disable and return in its answer
	// ([LocalTokens.Recall]).
	Tokens []TokenRecall
	// Units lists, by number, the tenants whose quota units the node must return in an immediate usage report.
	Units []uint64
}

// TokenRecall asks a node to give back its local tokens of one tenant.
type TokenRecall struct {
	// Tenant is the tenant's id as a number.
	Tenant uint64
	// ForNs is how long the leader will use the recalled tokens, counted from when it sends the recall.
	ForNs int64
}

// RecallAnswer is a node's answer to a Recall.
type RecallAnswer struct {
	Incarnation uint64
	// Tokens has one item for each item of Recall.Tokens, in the same order.
	Tokens []ReturnedTokens
}

// ReturnedTokens is a node's answer to the recall of one tenant's local tokens.
type ReturnedTokens struct {
	// Suspended means that the node has disabled the tokens. It is false if the node has no local tokens for the tenant
	// yet.
	Suspended bool
	// Micro is the amount returned, in millionths of a token.
	Micro uint64
	// DebtNs measures the requests that the node has admitted locally, as in [TokenRequest].
	DebtNs int64
}

// HasRecalls reports whether any recall is ready to be sent to a node.
func (p *Planner) HasRecalls() bool { return slices.ContainsFunc(p.holders.list, (*holder).due) }

func (h *holder) due() bool { return !h.inFlight && len(h.tokens)+len(h.units) > 0 }

// Recalls returns the recalls to send now. At most one is in flight per node, so the caller must report the outcome of
// each with RecordRecall.
func (p *Planner) Recalls() (due []Recall) {
	for _, h := range p.holders.list {
		if !h.due() {
			continue
		}
		tokens := min(len(h.tokens), MaxTenantsPerCall)
		units := min(len(h.units), MaxTenantsPerCall)
		due = append(due, Recall{Node: h.node, Tokens: h.tokens[:tokens:tokens], Units: h.units[:units:units]})
		h.inFlight = true
		h.tokens = h.tokens[tokens:]
		h.units = h.units[units:]
	}
	return due
}

// RecordRecall records the outcome of a recall that was sent at the time sent, and adds the returned tokens to the
// leader's pools. answer is nil if the node did not answer.
func (p *Planner) RecordRecall(view View, call Recall, answer *RecallAnswer, sent, now int64) {
	h := p.holders.getOrCreate(call.Node)
	h.inFlight = false
	h.failed = answer == nil || len(answer.Tokens) != len(call.Tokens)
	n, known := view.Cluster().NodeByID(call.Node)
	if h.failed || !known {
		return
	}
	for i, returned := range answer.Tokens {
		x, bucket := p.poolOf(view, tenancy.IDFromNumber(call.Tokens[i].Tenant), now)
		if x == nil {
			continue
		}
		r := x.recall(n.Number)
		before := x.local.Burst
		r.pending = false
		if !returned.Suspended {
			continue
		}
		r.incarnation = answer.Incarnation
		r.sent = sent
		r.until = sent + call.Tokens[i].ForNs
		x.local = p.localReserve(view.Cluster(), x, bucket, now)
		x.resize(now)
		x.pool = x.pace.withLevel(x.pace.level(x.pool, now)+min(returned.Micro, minus(before, x.local.Burst)*Micro), now)
		x.chargeReference(PaceOf(bucket), returned.DebtNs, 0, now)
	}
}
