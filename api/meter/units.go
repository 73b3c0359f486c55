package meter

import (
	"time"

	"github.com/hivellm/nexus/tenancy/ledger"
)

// never is a value of month.low that rooms do not reach by spending.
var never = ledger.Units{Requests: ledger.MaxRoom, Writes: ledger.MaxRoom}

// spendsUntil returns until when this node may spend its units: while the leader has renewed its lease, or its right to local
// tokens, which needs no entry in the log.
func (m *Meter) spendsUntil() int64 { return max(m.endsNs.Load(), m.local.lease.Load().EndsNs) }

// units adds granted units, and returns them when they are recalled or not needed. It reports whether the tenant holds units
// that it must return once it is idle.
func (m *Meter) units(t *Tenant, h ledger.Holding, now int64) (watch bool) {
	c, running := &t.control, t.month.Load()
	if grown := c.slot.Rooms(h); grown != (ledger.Units{}) {
		running.change(func(r ledger.Rooms) ledger.Rooms { return r.Add(grown) })
		m.markLow(running, h)
		defer t.waits.wake()
	}
	if h.Recalled && running.rooms.Load() != 0 {
		c.slot.Recall(ledger.Rooms(running.rooms.Swap(0)))
		m.ask(t)
	}
	use := ledger.Use{Rooms: ledger.Rooms(running.rooms.Load()), LastNs: t.lastNs.Load()}
	spare := func(r ledger.Rooms) ledger.Units {
		if m.shape.standby && !m.shape.draining {
			return h.Excess(r)
		}
		return r.Units()
	}
	use.Rooms = ledger.RoomsOf(spare(use.Rooms))
	if !c.slot.Holds(use) {
		return false
	}
	if !m.shape.draining && !c.slot.Idle(use, &m.clock, now) {
		return true
	}
	before := running.change(func(r ledger.Rooms) ledger.Rooms { return r - ledger.RoomsOf(spare(r)) })
	c.slot.GiveBack(ledger.RoomsOf(spare(before)))
	m.markLow(running, h)
	t.touch()
	return false
}

// change replaces the rooms and returns those before.
func (m *month) change(to func(ledger.Rooms) ledger.Rooms) ledger.Rooms {
	for {
		if old := ledger.Rooms(m.rooms.Load()); m.rooms.CompareAndSwap(uint64(old), uint64(to(old))) {
			return old
		}
	}
}

// markLow has more units requested when half of those that are here now are spent. The last units of a period are granted
// only to requests that wait for them.
func (m *Meter) markLow(running *month, h ledger.Holding) {
	low, held, standby := never, ledger.Rooms(running.rooms.Load()).Units(), ledger.Standby(h.Left, h.Nodes)
	if m.shape.standby && standby.Requests > 0 {
		low.Requests = held.Requests / 2
	}
	if m.shape.standby && standby.Writes > 0 {
		low.Writes = held.Writes / 2
	}
	running.low.Store(uint64(ledger.RoomsOf(low)))
}

// topUp asks for more units if a request has just drawn the rooms down to the low mark.
func (t *Tenant) topUp(rooms, low, drawn ledger.Units) {
	requests, writes := drawn.Requests != 0 && rooms.Requests == low.Requests, drawn.Writes != 0 && rooms.Writes == low.Writes
	if requests {
		t.dryRequests.Add(1)
	}
	if writes {
		t.dryWrites.Add(1)
	}
	if requests || writes {
		t.prompt.Store(true)
		t.meter.ask(t)
	}
}

// restock makes the tenant's next report ask for standby units of each kind of which this node has none.
func (m *Meter) restock(t *Tenant) {
	if !m.shape.standby || m.shape.draining {
		return
	}
	held, limited := ledger.Rooms(t.month.Load().rooms.Load()).Units(), t.limited.Load()
	if held.Requests == 0 && limited&limitsRequests != 0 {
		t.dryRequests.Add(1)
	}
	if held.Writes == 0 && limited&limitsWrites != 0 {
		t.dryWrites.Add(1)
	}
}

// demand returns the requests per second that this node expects, when it asks for units: those since it last asked, or
// those that wait. spent is the period's count. The caller holds mu.
func (t *Tenant) demand(spent uint64, now int64) uint64 {
	c := &t.control
	seconds := max(1, uint64((now-c.askedNs)/int64(time.Second)))
	perSecond := minus(spent, c.askedSpent) / seconds
	c.askedNs, c.askedSpent = now, spent
	return max(perSecond, uint64(max(0, t.waits.count.Load()-1)))
}
