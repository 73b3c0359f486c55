package meter

import (
	"runtime"
	"sync/atomic"

	"github.com/hivellm/nexus/tenancy"
	"github.com/hivellm/nexus/tenancy/ledger"
)

// Tenant is one tenant's meter on this node, as the hot path uses it. It is safe for concurrent use.
type Tenant struct {
	// What a quiet tenant's request uses comes first, in two cache lines: it finds none of them in the cache.
	meter *Meter
	// epoch is that of the meter when the tenant last followed the machine.
	epoch atomic.Uint64
	pace  atomic.Pointer[pace]
	month atomic.Pointer[month]
	terms atomic.Pointer[Terms] // nil if there is no limit
	// limited is a set of limitsRequests and limitsWrites.
	limited atomic.Uint32
	// touched means that the tenant is among the regular ones that are due.
	touched atomic.Bool
	// lastNs is when the last request arrived, by the meter's clock; only kept if there is a limit.
	lastNs atomic.Int64
	// debt is a word of the whole bucket, from which only what this node admitted without telling the lender is taken.
	debt atomic.Int64
	// lenderBucket is the level of the tenant's whole bucket in the lender's last answer, as a word under pace.known.
	lenderBucket atomic.Int64
	// elsewhere* is what other nodes and processes have used of the period, according to the machine.
	elsewhereRequests, elsewhereWrites atomic.Uint64
	// billed means that a hub bills the tenant.
	billed bool
	tokens ledger.LocalTokens

	id      tenancy.ID
	advance advance
	// asking means that the tenant is among the urgent ones that are due, prompt that it need not wait for the usual gap.
	asking, prompt atomic.Bool
	// arrived counts requests that found no local token, starved those that the rate refused, dry* those that asked for units.
	arrived, starved       atomic.Uint64
	dryRequests, dryWrites atomic.Uint64
	// figuresBucket is the bucket of figuresRate.
	figuresBucket atomic.Int64
	// askedAgainNs is when mayAskAgain last returned true.
	askedAgainNs atomic.Int64
	// futileNs is until when waiting for other nodes' units is not expected to help.
	futileNs atomic.Int64
	// emptyNs is until when the lender's bucket admits nothing.
	emptyNs atomic.Int64

	waits waits
	queue queue
	// control belongs to the control path; guarded by Meter.mu.
	control control
}

// Bits of Tenant.limited.
const (
	limitsRequests uint32 = 1 << iota
	limitsWrites
)

// rate is a tenant's rate limit, as the hot path needs it. It is immutable.
type rate struct {
	limited bool
	local   ledger.Local
	// whole is the tenant's bucket. A request grows back in it in intervalNs; known describes it, to compute a Standing.
	intervalNs int64
	whole      ledger.Rate
	known      ledger.Allowance
}

// pace is an allowance and the word of its bucket.
type pace struct {
	*rate
	allowance ledger.Allowance
	word      atomic.Int64
	// mayGrow means that a refused request may wait, because the rate is more than this node's floor and the node has no
	// share.
	mayGrow bool
	// rested is the end of the suspension after which the word started empty.
	rested int64
}

// month is what is spent in one period: a slot of the file, and the granted units that are left.
type month struct {
	period   ledger.Period
	endsAtMs int64 // the period's end in Unix milliseconds, kept here because every answer contains it
	// users is the number of goroutines that are about to count. The slot is closed when it is zero.
	users atomic.Int64
	rooms atomic.Uint64
	// low is the rooms at which more units are requested in the background; for each kind, ledger.MaxRoom for never.
	low  atomic.Uint64
	slot *slot
}

func newMonth(period ledger.Period, s *slot) *month {
	m := &month{period: period, endsAtMs: period.EndsAtMs(), slot: s}
	m.low.Store(uint64(ledger.RoomsOf(never)))
	return m
}

// enter returns the current month, which stays open until leave.
func (t *Tenant) enter() *month {
	for {
		m := t.month.Load()
		m.users.Add(1)
		if t.month.Load() == m { // otherwise it was replaced, and awaitUsers may have read users already
			return m
		}
		m.users.Add(-1)
	}
}

func (m *month) leave() { m.users.Add(-1) }

// awaitUsers waits for the goroutines that are about to count. Each takes a few instructions.
func (m *month) awaitUsers() {
	for m.users.Load() != 0 {
		runtime.Gosched()
	}
}

// take takes one request from this node's part of the rate.
func (t *Tenant) take(now int64) (ledger.Verdict, *pace) {
	for {
		p := t.pace.Load()
		if rested := t.meter.restsNs.Load(); p.limited && p.rested != rested {
			if now < rested {
				return ledger.RateExceeded, p
			}
			t.meter.restoreFloor(t, p, rested)
			continue
		}
		word := p.word.Load()
		next, verdict := p.allowance.Admit(ledger.Bucket(word), now)
		switch verdict {
		case ledger.Admitted:
			if !p.limited || int64(next) == word || p.word.CompareAndSwap(word, int64(next)) {
				return verdict, p
			}
		case ledger.BucketReplaced:
			runtime.Gosched() // the new one is about to be stored
		case ledger.LeaseOver:
			t.meter.lapse(t, p)
		default:
			return verdict, p
		}
	}
}

// spend takes a request's units from what this node holds, and counts them.
func (t *Tenant) spend(write bool, now int64) ledger.Verdict {
	t.meter.due.charged.Add(1)
	m := t.enter()
	defer m.leave()
	limited := t.limited.Load()
	if limited == 0 {
		first := t.billed && m.slot.requests.Load() == 0
		m.slot.count(write, ledger.Units{})
		if t.touch(); first { // only an open lease keeps the book of a deleted tenant until it is billed
			t.meter.ask(t)
		}
		return ledger.Admitted
	}
	terms := ledger.Meter{Requests: limited&limitsRequests != 0, Writes: limited&limitsWrites != 0, EndsNs: t.meter.spendsUntil()}
	for {
		rooms := m.rooms.Load()
		next, drawn, verdict := terms.Spend(ledger.Rooms(rooms), write, now)
		switch {
		case verdict != ledger.Admitted:
			return verdict
		case uint64(next) == rooms || m.rooms.CompareAndSwap(rooms, uint64(next)):
			m.slot.count(write, drawn)
			t.touch()
			t.topUp(next.Units(), ledger.Rooms(m.low.Load()).Units(), drawn)
			return verdict
		}
	}
}

// Done holds what is known of a request only after it ran.
type Done struct {
	RowsOut, BytesIn, BytesOut uint64
	// ComputeUs is the computing time in microseconds.
	ComputeUs uint64
}

// Count adds a finished request to the current period.
func (t *Tenant) Count(d Done) {
	m := t.enter()
	defer m.leave()
	for _, one := range [...]struct {
		word *atomic.Uint64
		more uint64
	}{{&m.slot.rowsOut, d.RowsOut}, {&m.slot.bytesIn, d.BytesIn}, {&m.slot.bytesOut, d.BytesOut}, {&m.slot.computeUs, d.ComputeUs}} {
		if one.more != 0 {
			one.word.Add(one.more)
		}
	}
	t.touch()
}
