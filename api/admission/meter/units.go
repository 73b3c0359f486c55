package meter

import (
	"sync/atomic"
	"time"

	"github.com/hivellm/nexus/tenancy/ledger"
)

// noLowWater is a low-water mark that spending never reaches, so it disables background requests for quota.
var noLowWater = ledger.Units{Requests: ledger.MaxBalance, Writes: ledger.MaxBalance}

// spendsUntil returns the time until which this node may spend its quota: the later of the expiry of its node lease and
// of its lease on local tokens. The latter is renewed without a log entry.
func (m *Meter) spendsUntil() int64 { return max(m.endsNs.Load(), m.local.lease.Load().EndsNs) }

// syncUnits adds newly granted quota to a tenant's balance, and returns quota to the leader if it was recalled or is no
// longer needed. It reports whether the node still holds something that it must return once the tenant is idle.
func (m *Meter) syncUnits(t *Tenant, h ledger.Holding, now int64) (watch bool) {
	c, current := &t.control, t.month.Load()
	c.surrendered = c.surrendered && !h.Active
	if grown := c.tracker.NewlyGranted(h); grown != (ledger.Units{}) && c.surrendered { // it was planned before the fence
		c.tracker.ReturnUnits(ledger.BalanceOf(grown))
		t.markDirty()
	} else if grown != (ledger.Units{}) {
		current.updateBalance(func(r ledger.Balance) ledger.Balance { return r.Add(grown) })
		m.setLowWater(current, h)
		defer t.waiters.wake()
	}
	if h.Recall(ledger.Balance(current.balance.Load())) != 0 {
		before := current.updateBalance(func(r ledger.Balance) ledger.Balance { return r - h.Recall(r) })
		c.tracker.ReturnUnits(h.Recall(before))
		m.reportNow(t)
	}
	counters := ledger.Counters{Rooms: ledger.Balance(current.balance.Load()), LastNs: t.lastNs.Load()}
	spare := func(r ledger.Balance) ledger.Units {
		if m.global.standby && !m.global.draining {
			return h.Excess(r)
		}
		return r.Units()
	}
	counters.Rooms = ledger.BalanceOf(spare(counters.Rooms))
	if !c.tracker.Holds(counters) {
		return false
	}
	if !m.global.draining && !c.tracker.Idle(counters, &m.clock, now) {
		return true
	}
	before := current.updateBalance(func(r ledger.Balance) ledger.Balance { return r - ledger.BalanceOf(spare(r)) })
	c.tracker.Release(ledger.BalanceOf(spare(before)))
	m.setLowWater(current, h)
	t.markDirty()
	return false
}

// updateBalance atomically applies a function to the quota balance and returns the previous balance.
func (m *month) updateBalance(to func(ledger.Balance) ledger.Balance) ledger.Balance {
	for {
		if old := ledger.Balance(m.balance.Load()); m.balance.CompareAndSwap(uint64(old), uint64(to(old))) {
			return old
		}
	}
}

// setLowWater arranges for more quota to be requested when half of the current balance is spent. It does not when the
// tenant's quota is nearly used up, because the last units are granted only for requests that are waiting.
func (m *Meter) setLowWater(current *month, h ledger.Holding) {
	low := noLowWater
	held := ledger.Balance(current.balance.Load()).Units()
	standby := ledger.StandbyUnits(h.Left, h.Nodes)
	if m.global.standby && standby.Requests > 0 {
		low.Requests = held.Requests / 2
	}
	if m.global.standby && standby.Writes > 0 {
		low.Writes = held.Writes / 2
	}
	current.lowWater.Store(uint64(ledger.BalanceOf(low)))
}

// topUp asks the leader for more quota if a request has just brought the balance down to the low-water mark, or to half of it.
//
// A report of its own costs a log entry, about as much as a write, and on a small plan a grant covers only eight writes. So at
// the mark, the question joins the next regular report. Only a tenant that spends half of the rest before the grant has arrived
// is reported at once.
func (t *Tenant) topUp(balance, low, drawn ledger.Units) {
	if drawn.Requests != 0 && balance.Requests <= low.Requests {
		t.askAt(balance.Requests, low.Requests, &t.requestAsks)
	}
	if drawn.Writes != 0 && balance.Writes <= low.Writes {
		t.askAt(balance.Writes, low.Writes, &t.writeAsks)
	}
}

// askAt is topUp for one kind of unit.
func (t *Tenant) askAt(balance, low uint64, asks *atomic.Uint64) {
	if low == ledger.MaxBalance {
		return
	}
	switch balance {
	case (low + 1) / 2:
		asks.Add(1)
		t.expedite.Store(true)
		t.meter.reportNow(t)
	case low:
		asks.Add(1)
		t.markDirty()
	}
}

// requestStandby makes the tenant's next usage report ask for standby units of each limited kind of which this node has
// none.
func (m *Meter) requestStandby(t *Tenant) {
	if !m.global.standby || m.global.draining {
		return
	}
	held := ledger.Balance(t.month.Load().balance.Load()).Units()
	limited := t.limited.Load()
	if held.Requests == 0 && limited&limitsRequests != 0 {
		t.requestAsks.Add(1)
	}
	if held.Writes == 0 && limited&limitsWrites != 0 {
		t.writeAsks.Add(1)
	}
}

// demand estimates the tenant's requests per second on this node, for sizing a quota grant. It is the average since the
// last request for quota, or the number of waiting requests if that is higher. spent is the period's request count. The
// caller holds mu.
func (t *Tenant) demand(spent uint64, now int64) uint64 {
	c := &t.control
	seconds := max(1, uint64((now-c.askedNs)/int64(time.Second)))
	perSecond := minus(spent, c.askedSpent) / seconds
	c.askedNs = now
	c.askedSpent = spent
	return max(perSecond, uint64(max(0, t.waiters.count.Load()-1)))
}
