package ledger

import (
	"slices"

	"github.com/hivellm/nexus/tenancy"
)

// grantPlan collects the grants that one tick makes from a tenant's remaining monthly quota.
type grantPlan struct {
	cluster *Cluster
	account *tenancy.Account
	month   Month
	left    Units
	grants  []Grant
}

// grants adds quota grants to a tick for the tenants for which a node has asked for units. entries must be sorted by
// tenant.
func (p *Planner) grants(view View, tick *Tick, entries []reportedEntry, now int64) {
	asks := slices.DeleteFunc(slices.Clone(entries), func(e reportedEntry) bool {
		node, ok := view.Cluster().Node(e.node)
		return !e.AskRequests && !e.AskWrites || !ok || node.Incarnation != e.incarnation
	})
	var standby []Grant
	for len(asks) > 0 {
		n := 1
		for n < len(asks) && asks[n].Tenant == asks[0].Tenant {
			n++
		}
		if g, ok := newGrantPlan(view, asks[0].Tenant); ok {
			for _, e := range asks[:n] {
				p.grantAsked(&g, e, now)
			}
			asked := len(g.grants)
			p.grantStandby(&g, now)
			tick.Grants = append(tick.Grants, g.grants[:asked]...)
			standby = append(standby, g.grants[asked:]...)
		}
		asks = asks[n:]
	}
	tick.Grants = append(tick.Grants, standby[:min(len(standby), MaxTickItems-len(tick.Grants))]...)
}

// newGrantPlan starts planning a tenant's quota grants. It returns false if the tenant is inactive or has no record for
// the current period.
func newGrantPlan(view View, id tenancy.ID) (grantPlan, bool) {
	account, ok := view.Account(id)
	book := view.Book(id)
	if !ok || book == nil || account.Status != tenancy.StatusActive {
		return grantPlan{}, false
	}
	month, ok := book.Month(book.CurrentPeriod(view.Cluster(), account))
	return grantPlan{cluster: view.Cluster(), account: account, month: month, left: month.Left(account.Limits)}, ok
}

// held returns the unspent units that a node's process holds. It returns false if the process cannot receive a grant,
// because it has closed the period or because an earlier process's quota lease is not settled yet.
func (g *grantPlan) held(n Node) (Units, bool) {
	lease, found := g.month.Lease(n.Number)
	return lease.Outstanding(), !found || lease.Closed != (lease.Incarnation == n.Incarnation)
}

// give adds units to a node's grant, capped at the remaining quota. Kinds of units that have no limit are ignored.
func (g *grantPlan) give(n Node, units Units) {
	if g.account.Limits.RequestsPerMonth.None() {
		units.Requests = 0
	}
	if g.account.Limits.WritesPerMonth.None() {
		units.Writes = 0
	}
	units = units.min(g.left)
	if units == (Units{}) {
		return
	}
	g.left = g.left.minus(units)
	if grant := g.grant(n); grant != nil {
		grant.Units = grant.Units.plus(units)
		return
	}
	g.grants = append(g.grants, Grant{Tenant: g.account.ID, Node: n.Number, Incarnation: n.Incarnation, Period: g.month.Period, Units: units})
}

// grant returns the grant planned for a node in this tick, or nil if there is none.
func (g *grantPlan) grant(n Node) *Grant {
	if i := slices.IndexFunc(g.grants, func(o Grant) bool { return o.Node == n.Number }); i >= 0 {
		return &g.grants[i]
	}
	return nil
}

// grantAsked grants quota to a node that has asked for it. When standby units are enabled, the grant is capped by the
// node's demand, and if no quota is left, the units held by other nodes are recalled.
func (p *Planner) grantAsked(g *grantPlan, e reportedEntry, now int64) {
	n, _ := g.cluster.Node(e.node)
	have, open := g.held(n)
	if !open || g.grant(n) != nil {
		return
	}
	standby := StandbyUnits(g.left, g.cluster.Size())
	one := func(asked bool, limit tenancy.Limit, left, have, standby uint64) uint64 {
		number, limited := limit.Number()
		if !asked || !limited {
			return 0
		}
		slice := min(grantSize(left, number, g.cluster.Size()), MaxBalance/2)
		if p.holders.enabled {
			slice = min(slice, max(1, standby, min(e.Demand, MaxBalance)*grantSeconds))
		}
		if have >= 2*slice {
			return 0
		}
		return slice
	}
	lacks := Units{}
	if e.AskRequests && g.left.Requests+have.Requests == 0 {
		lacks.Requests = 1
	}
	if e.AskWrites && g.left.Writes+have.Writes == 0 {
		lacks.Writes = 1
	}
	p.recallUnits(g, n, lacks, now)
	g.give(n, Units{
		one(e.AskRequests, g.account.Limits.RequestsPerMonth, g.left.Requests, have.Requests, standby.Requests),
		one(e.AskWrites, g.account.Limits.WritesPerMonth, g.left.Writes, have.Writes, standby.Writes),
	})
}

// recallUnits queues a recall of a tenant's quota units for every other node that holds units of a kind that the asking
// node needs.
func (p *Planner) recallUnits(g *grantPlan, asking Node, lacks Units, now int64) {
	if !p.holders.enabled {
		return
	}
	for _, lease := range g.month.Leases {
		n, ok := g.cluster.Node(lease.Node)
		if !ok || n.Number == asking.Number || lease.Outstanding().min(lacks) == (Units{}) {
			continue
		}
		if h := p.holders.getOrCreate(n.ID); len(h.units) < maxRateStates {
			h.units = append(h.units, g.account.ID.Number())
			p.recallsUntil = now + int64(TickInterval)
		}
	}
}

// grantStandby grants a small reserve of quota (standby units) to each node that accepts it, for each kind of unit of
// which the node has none.
func (p *Planner) grantStandby(g *grantPlan, now int64) {
	if !p.holders.enabled {
		return
	}
	standby := StandbyUnits(g.left, g.cluster.Size())
	for _, n := range g.cluster.Nodes {
		have, open := g.held(n)
		if h := p.holders.getOrCreate(n.ID); !open || n.Departed || !h.standby || h.incarnation != n.Incarnation || now >= h.until {
			continue
		}
		if grant := g.grant(n); grant != nil {
			have = have.plus(grant.Units)
		}
		units := standby
		if have.Requests > 0 {
			units.Requests = 0
		}
		if have.Writes > 0 {
			units.Writes = 0
		}
		g.give(n, units)
	}
}
