package meter

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/hivellm/nexus/tenancy"
	"github.com/hivellm/nexus/tenancy/ledger"
)

// renewRetry is the pause after a request for local tokens that was not granted.
const renewRetry = 100 * time.Millisecond

// Standby connects a meter with the lender, so that the node can keep local tokens and standby units of quiet tenants. With
// the zero value it keeps none.
type Standby struct {
	// Allowed reports whether the cluster's feature level allows them.
	Allowed func() bool
	// Renew asks the lender for the right to use local tokens ([Leader.RenewLocal]).
	Renew func(ctx context.Context, request ledger.LocalRequest) (granted bool, err error)
}

func (s Standby) allowed() bool { return s.Allowed != nil && s.Allowed() }

// local is this node's right to use local tokens.
type local struct {
	lease atomic.Pointer[ledger.LocalLease] // replaced under Meter.mu
	woken chan struct{}
}

// keepLocal renews the right to use local tokens until ctx ends.
func (m *Meter) keepLocal(ctx context.Context) {
	for {
		wait := ledger.LocalRenewEvery
		if m.config.Standby.allowed() && !m.renewLocal(ctx) {
			wait = renewRetry
		}
		if !pause(ctx, m.local.woken, wait) {
			return
		}
	}
}

func (m *Meter) renewLocal(ctx context.Context) bool {
	request := ledger.LocalRequest{Incarnation: m.header.incarnation, Applied: m.followedSeq.Load(), Standby: m.acceptsStandby()}
	ctx, cancel := context.WithTimeout(ctx, borrowTimeout)
	defer cancel()
	sent := m.now()
	if granted, err := m.config.Standby.Renew(ctx, request); err != nil || !granted {
		return false
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	lease := m.local.lease.Load().Renewed(sent, m.now())
	m.local.lease.Store(&lease)
	return true
}

// acceptsStandby reports whether this node may be granted units that it has not asked for. Such a grant would close the
// leases of earlier processes, so they must be settled. It also needs a file that is kept although it has no slot in use.
func (m *Meter) acceptsStandby() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.settled && !m.config.Draining() && m.file.markGranted() == nil
}

// restartLocal makes all local tokens count as used now. The caller holds mu.
func (m *Meter) restartLocal(now int64) {
	m.local.lease.Store(&ledger.LocalLease{SinceNs: now, EndsNs: m.local.lease.Load().EndsNs})
}

// takeLocal takes one of the tenant's local tokens.
func (t *Tenant) takeLocal(p *pace, now int64) bool {
	lease := t.meter.local.lease.Load()
	return now < lease.EndsNs && t.tokens.Take(p.local, lease.SinceNs, now)
}

// owe notes a request that this node has admitted without the lender. A count that is lost in a race only makes the lender
// more patient.
func (t *Tenant) owe(p *pace, now int64) {
	word := t.debt.Load()
	t.debt.CompareAndSwap(word, max(word, now)+p.intervalNs)
}

// takeDebt returns how long the whole bucket takes to regain what was admitted without the lender since the last call.
func (t *Tenant) takeDebt(now int64) int64 { return max(0, t.debt.Swap(0)-now) }

// Recall gives up what this node holds of some tenants, because another node needs it. It returns the local tokens in the
// answer, and the units in a report.
func (m *Meter) Recall(r ledger.Recall) ledger.RecallAnswer {
	m.mu.Lock()
	defer m.mu.Unlock()
	answer := ledger.RecallAnswer{Incarnation: m.header.incarnation, Tokens: make([]ledger.Returned, len(r.Tokens))}
	if m.closed {
		return answer
	}
	view, now, lease := m.config.View(), m.now(), m.local.lease.Load()
	for i, one := range r.Tokens {
		t, err := m.begin(tenancy.IDFromNumber(one.Tenant), view, now)
		if err != nil {
			continue
		}
		if m.follow(t, view, now); t.pace.Load().local.Tokens == 0 {
			continue // it may get some later, which this recall would not cover
		}
		micro := t.tokens.Recall(t.pace.Load().local, one.ForNs, lease.SinceNs, now)
		if now >= lease.EndsNs {
			micro = 0 // they are not this node's
		}
		debt := t.takeDebt(now)
		t.lenderBucket.Store(max(t.lenderBucket.Load(), now) + debt)
		answer.Tokens[i] = ledger.Returned{Suspended: true, Micro: micro, DebtNs: debt}
	}
	for _, number := range r.Units {
		if t := m.visit(tenancy.IDFromNumber(number), view, now); t != nil && !t.control.over {
			t.control.slot.Recall(ledger.Rooms(t.month.Load().rooms.Swap(0)))
			t.prompt.Store(true)
			m.ask(t)
		}
	}
	return answer
}
