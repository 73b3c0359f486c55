package ledger

import (
	"slices"

	"github.com/hivellm/nexus/tenancy"
)

// granting divides what is left of one tenant's current period.
type granting struct {
	cluster *Cluster
	account *tenancy.Account
	month   Month
	left    Units
	grants  []Grant
}

// grants decides on units for the tenants for which a node has asked. entries are ordered by tenant.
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
		if g, ok := grantingOf(view, asks[0].Tenant); ok {
			for _, e := range asks[:n] {
				p.grantAsked(&g, e, now)
			}
			asked := len(g.grants)
			p.grantStandby(&g, now)
			tick.Grants, standby = append(tick.Grants, g.grants[:asked]...), append(standby, g.grants[asked:]...)
		}
		asks = asks[n:]
	}
	tick.Grants = append(tick.Grants, standby[:min(len(standby), MaxTickItems-len(tick.Grants))]...)
}

// grantingOf returns false if the tenant may not be granted anything.
func grantingOf(view View, id tenancy.ID) (granting, bool) {
	account, ok := view.Account(id)
	book := view.Book(id)
	if !ok || book == nil || account.Status != tenancy.StatusActive {
		return granting{}, false
	}
	month, ok := book.Month(book.Running(view.Cluster(), account))
	return granting{cluster: view.Cluster(), account: account, month: month, left: month.Left(account.Limits)}, ok
}

// held returns what a node's process holds, and false if it cannot be granted anything: it has closed the period, or the
// lease of an earlier process must be settled first.
func (g *granting) held(n Node) (Units, bool) {
	lease, found := g.month.Lease(n.Number)
	return lease.Outstanding(), !found || lease.Closed != (lease.Incarnation == n.Incarnation)
}

// give adds units of the limited kinds to a node's grant.
func (g *granting) give(n Node, units Units) {
	if g.account.Limits.RequestsPerMonth.None() {
		units.Requests = 0
	}
	if g.account.Limits.WritesPerMonth.None() {
		units.Writes = 0
	}
	if units = units.min(g.left); units == (Units{}) {
		return
	}
	g.left = g.left.minus(units)
	if grant := g.grant(n); grant != nil {
		grant.Units = grant.Units.plus(units)
		return
	}
	g.grants = append(g.grants, Grant{Tenant: g.account.ID, Node: n.Number, Incarnation: n.Incarnation, Period: g.month.Period, Units: units})
}

// grant returns a node's grant, nil if it has none.
func (g *granting) grant(n Node) *Grant {
	if i := slices.IndexFunc(g.grants, func(o Grant) bool { return o.Node == n.Number }); i >= 0 {
		return &g.grants[i]
	}
	return nil
}

// grantAsked gives a slice to a node that has asked. With standby units, a slice is cut to the node's demand, and if nothing
// is left, the other nodes' units are recalled.
func (p *Planner) grantAsked(g *granting, e reportedEntry, now int64) {
	n, _ := g.cluster.Node(e.node)
	have, open := g.held(n)
	if !open || g.grant(n) != nil {
		return
	}
	standby := Standby(g.left, g.cluster.Size())
	one := func(asked bool, limit tenancy.Limit, left, have, standby uint64) uint64 {
		number, limited := limit.Number()
		if !asked || !limited {
			return 0
		}
		slice := min(Slice(left, number, g.cluster.Size()), MaxRoom/2)
		if p.holders.enabled {
			slice = min(slice, max(1, standby, min(e.Demand, MaxRoom)*standbyDemand))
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

// recallUnits recalls a tenant's units from the nodes that hold a kind that another one lacks.
func (p *Planner) recallUnits(g *granting, asking Node, lacks Units, now int64) {
	if !p.holders.enabled {
		return
	}
	for _, lease := range g.month.Leases {
		n, ok := g.cluster.Node(lease.Node)
		if !ok || n.Number == asking.Number || lease.Outstanding().min(lacks) == (Units{}) {
			continue
		}
		if h := p.holders.of(n.ID); len(h.units) < maxDemands {
			h.units, p.recallsUntil = append(h.units, g.account.ID.Number()), now+int64(TickEvery)
		}
	}
}

// grantStandby gives standby units to the nodes that accept them, of each kind of which they have none.
func (p *Planner) grantStandby(g *granting, now int64) {
	if !p.holders.enabled {
		return
	}
	standby := Standby(g.left, g.cluster.Size())
	for _, n := range g.cluster.Nodes {
		have, open := g.held(n)
		if h := p.holders.of(n.ID); !open || n.Departed || !h.standby || h.incarnation != n.Incarnation || now >= h.until {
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
