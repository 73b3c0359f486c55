package admission

import (
	"context"
	"math"
	"sync/atomic"
	"time"

	"github.com/hivellm/nexus/api/admission/meter"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/tenancy"
)

// Cost is what a request is charged, in units of the tenant's monthly quota (docs/HTTP.md).
type Cost struct{ Requests, Writes uint64 }

// Charge holds the cost of a request once it is known. It may be read while the request runs, since a streamed answer begins
// before the request has ended.
type Charge struct{ cost atomic.Pointer[Cost] }

// The possible costs other than zero.
var costOfReading, costOfWriting = Cost{Requests: 1}, Cost{Requests: 1, Writes: 1}

// Cost returns what was charged: zero before that, and for requests that are free.
func (c *Charge) Cost() Cost {
	if known := c.cost.Load(); known != nil {
		return *known
	}
	return Cost{}
}

// Traffic is the size of a request and its answer, as a frontend measures them.
type Traffic struct{ BytesIn, BytesOut uint64 }

// Rate admits a request under its tenant's rate, or refuses it with RATE_LIMIT_EXCEEDED. Either way it returns where the
// tenant stands on this node. Package lifecycle calls it once per request, after checking its permission.
// Errors are *apierror.Error.
func (g *Gate) Rate(ctx context.Context, p tenancy.Principal) (meter.QuotaStatus, error) {
	return g.rate(ctx, p, (*meter.Tenant).Admit)
}

// RateUsageQuery is Rate for a request for the tenant's own usage. A few such requests pass even when the rate is used up.
func (g *Gate) RateUsageQuery(ctx context.Context, p tenancy.Principal) (meter.QuotaStatus, error) {
	return g.rate(ctx, p, (*meter.Tenant).AdmitUsageQuery)
}

func (g *Gate) rate(ctx context.Context, p tenancy.Principal, admit func(*meter.Tenant, context.Context) error) (meter.QuotaStatus, error) {
	if p.Tenant().IsZero() {
		return meter.QuotaStatus{}, nil
	}
	t, err := g.config.Meter.Tenant(p.Tenant())
	if err != nil {
		return meter.QuotaStatus{}, g.Explain(err)
	}
	return g.standing(t, admit(t, ctx))
}

// standing returns where a tenant stands after a request was admitted, or refused with err.
func (g *Gate) standing(t *meter.Tenant, err error) (meter.QuotaStatus, error) {
	standing := t.QuotaStatus()
	if err != nil {
		return standing, addLimit(standing, g.Explain(err))
	}
	return standing, nil
}

// Charge spends the units of a request that is about to run: one request, and one write if it can write. The cost is stored
// in charged, which may be nil.
func (g *Gate) Charge(ctx context.Context, p tenancy.Principal, writes bool, charged *Charge) error {
	cost, err := g.spend(ctx, p, writes)
	if charged != nil {
		charged.cost.Store(cost)
	}
	return err
}

// ChargeEssential is Charge for a write that a tenant must be able to make when the month's writes are used up, such as an erasure. It
// then costs only a request.
func (g *Gate) ChargeEssential(ctx context.Context, p tenancy.Principal, charged *Charge) error {
	if g.Charge(ctx, p, true, charged) == nil {
		return nil
	}
	return g.Charge(ctx, p, false, charged)
}

// ChargeMore is Charge for a request that costs more than once. It adds to charged, which only one caller may do at a time.
func (g *Gate) ChargeMore(ctx context.Context, p tenancy.Principal, writes bool, charged *Charge) error {
	cost, err := g.spend(ctx, p, writes)
	if err == nil && charged != nil {
		before := charged.Cost()
		charged.cost.Store(&Cost{Requests: before.Requests + cost.Requests, Writes: before.Writes + cost.Writes})
	}
	return err
}

// spend returns what was charged, nil for nothing. Only tenants get here: operators have no permission that is charged.
func (g *Gate) spend(ctx context.Context, p tenancy.Principal, writes bool) (*Cost, error) {
	t, err := g.config.Meter.Tenant(p.Tenant())
	if err != nil {
		return nil, g.Explain(err)
	}
	if err := t.Spend(ctx, writes); err != nil {
		return nil, addLimit(t.QuotaStatus(), g.Explain(err))
	}
	if writes {
		return &costOfWriting, nil
	}
	return &costOfReading, nil
}

// addLimit adds the figures of the limit that refused a request, unless the error has them already.
func addLimit(standing meter.QuotaStatus, e *apierror.Error) *apierror.Error {
	if standing.Terms == nil || e.Code != apierror.RateLimitExceeded {
		return e
	}
	switch e.Quota {
	case meter.QuotaRate:
		e.Limit = standing.PerSecond
		e.Used = standing.PerSecond
		if next := time.Duration(standing.NextInNs); next != math.MaxInt64 {
			e.ResetsAtMs = leader.NowMs() + max(1, int64((next+time.Millisecond-1)/time.Millisecond))
			e.RetryAfterSeconds = max(1, int((next+time.Second-1)/time.Second))
		}
	case meter.QuotaRequests:
		limited := false
		if e.Limit, limited = standing.Requests.Number(); limited {
			e.Used = standing.UsedRequests
		} else {
			e.Quota = meter.QuotaWrites
			e.Used = standing.UsedWrites
			e.Limit, _ = standing.Writes.Number()
		}
		e.ResetsAtMs = standing.EndsAtMs
	}
	return e
}

// Count records the traffic of a request, whatever its outcome.
func (g *Gate) Count(p tenancy.Principal, traffic Traffic) {
	g.count(p.Tenant(), meter.RequestCost{BytesIn: traffic.BytesIn, BytesOut: traffic.BytesOut})
}

// CountWork records the rows that a query has returned, and the time for which it ran.
func (g *Gate) CountWork(p tenancy.Principal, rows uint64, ran time.Duration) {
	g.count(p.Tenant(), meter.RequestCost{RowsOut: rows, ComputeUs: uint64(ran.Microseconds())})
}

// CountTime records processor time that a tenant has used on this node.
func (g *Gate) CountTime(tenant tenancy.ID, ran time.Duration) {
	g.count(tenant, meter.RequestCost{ComputeUs: uint64(ran.Microseconds())})
}

func (g *Gate) count(tenant tenancy.ID, done meter.RequestCost) {
	if tenant.IsZero() || done == (meter.RequestCost{}) {
		return
	}
	if t, err := g.config.Meter.Tenant(tenant); err == nil { // otherwise the tenant is gone, and nobody is billed
		t.Count(done)
	}
}

// ChargeWrites charges several writes for a request that was admitted at any node. It charges none if this node knows that the
// month has too few left. Errors are *apierror.Error.
func (g *Gate) ChargeWrites(ctx context.Context, p tenancy.Principal, count uint64) error {
	t, err := g.config.Meter.Tenant(p.Tenant())
	if err == nil {
		err = t.QuotaStatus().CheckWrites(count)
	}
	if err != nil {
		return g.Explain(err)
	}
	for ; count > 0 && err == nil; count-- {
		_, err = g.spend(ctx, p, true)
	}
	return err
}

// AddWrites adds what ChargeWrites has charged at another node.
func (c *Charge) AddWrites(count uint64) {
	before := c.Cost()
	c.cost.Store(&Cost{Requests: before.Requests + count, Writes: before.Writes + count})
}
