package meter

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/hivellm/nexus/tenancy"
	"github.com/hivellm/nexus/tenancy/ledger"
)

// renewRetry is the pause before a node asks again for a lease on local tokens that it did not get.
const renewRetry = 100 * time.Millisecond

// StandbyConfig lets a node keep local tokens and standby quota units, with which it admits low-traffic tenants without
// contacting the leader. The zero value disables both.
type StandbyConfig struct {
	// Renew asks the leader to grant or renew this node's lease on local tokens ([Leader.RenewLocal]).
	Renew func(ctx context.Context, request ledger.LocalRequest) (granted bool, err error)
}

func (s StandbyConfig) allowed() bool { return s.Renew != nil }

// local holds this node's lease on local tokens, and the signal to renew it early.
type local struct {
	lease  atomic.Pointer[ledger.LocalLease] // read without a lock; replaced only under Meter.mu
	wakeup chan struct{}
}

// localLeaseLoop keeps renewing this node's lease on local tokens until ctx is done.
func (m *Meter) localLeaseLoop(ctx context.Context) {
	for {
		wait := ledger.LocalRenewInterval
		if m.config.Standby.allowed() && !m.renewLocal(ctx) {
			wait = renewRetry
		}
		if !pause(ctx, m.local.wakeup, wait) {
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

// acceptsStandby reports whether this node may be granted quota that it has not asked for. Such a grant supersedes the
// quota leases of earlier processes, so those must be settled first. The spending file must also be marked, so that the
// next process keeps it even if no slot is in use.
func (m *Meter) acceptsStandby() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.settled && !m.config.Draining() && m.file.markGranted() == nil
}

// restartLocal marks the local tokens of all tenants as just used. The caller holds mu.
func (m *Meter) restartLocal(now int64) {
	m.local.lease.Store(&ledger.LocalLease{SinceNs: now, EndsNs: m.local.lease.Load().EndsNs})
}

// takeLocal takes one of the tenant's local tokens, if the node's lease on them is valid and one is available.
func (t *Tenant) takeLocal(p *limiter, now int64) bool {
	lease := t.meter.local.lease.Load()
	return now < lease.EndsNs && t.tokens.Take(p.local, lease.SinceNs, now)
}

// addDebt records a request that this node admitted without asking the leader. An update lost in a race is harmless:
// the leader then only lets a request wait that it could have rejected.
func (t *Tenant) addDebt(p *limiter, now int64) {
	bucket := t.debt.Load()
	t.debt.CompareAndSwap(bucket, max(bucket, now)+p.intervalNs)
}

// takeDebt returns and resets the tenant's debt: the time that its bucket needs to refill the tokens of the requests
// that this node admitted without asking the leader.
func (t *Tenant) takeDebt(now int64) int64 { return max(0, t.debt.Swap(0)-now) }

// Recall gives back this node's local tokens and quota units of some tenants, because another node needs them. The
// tokens are returned in the answer, and the units in an immediate usage report.
func (m *Meter) Recall(r ledger.Recall) ledger.RecallAnswer {
	m.mu.Lock()
	defer m.mu.Unlock()
	answer := ledger.RecallAnswer{Incarnation: m.header.incarnation, Tokens: make([]ledger.ReturnedTokens, len(r.Tokens))}
	if m.closed {
		return answer
	}
	view := m.config.View()
	now := m.now()
	lease := m.local.lease.Load()
	for i, one := range r.Tokens {
		t, err := m.getOrAdd(tenancy.IDFromNumber(one.Tenant), view, now)
		if err != nil {
			continue
		}
		m.syncTenant(t, view, now)
		if t.limiter.Load().local.Tokens == 0 {
			continue // local tokens that the tenant gets later would not be covered by this recall
		}
		micro := t.tokens.Recall(t.limiter.Load().local, one.ForNs, lease.SinceNs, now)
		if now >= lease.EndsNs {
			micro = 0 // without a valid lease, the node has no tokens to return
		}
		debt := t.takeDebt(now)
		t.lenderBucket.Store(max(t.lenderBucket.Load(), now) + debt)
		answer.Tokens[i] = ledger.ReturnedTokens{Suspended: true, Micro: micro, DebtNs: debt}
	}
	for _, number := range r.Units {
		if t := m.visit(tenancy.IDFromNumber(number), view, now); t != nil && !t.control.deleted {
			t.control.tracker.ReturnUnits(ledger.Balance(t.month.Load().balance.Swap(0)))
			t.expedite.Store(true)
			m.reportNow(t)
		}
	}
	return answer
}
