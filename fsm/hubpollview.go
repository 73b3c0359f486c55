package fsm

import (
	"time"

	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
	"github.com/hivellm/nexus/tenancy/ledger"
)

// What the published contract reads of the state.

// Tenant returns the tenant of a hub user; zero if the hub has not reported the user, or its tenant was dropped.
func (h Hub) Tenant(userID string) tenancy.ID {
	if user, ok := h.now().hub.users.Get(userID); ok {
		return user.tenant
	}
	return tenancy.ID{}
}

// CheckedAt returns when the hub last confirmed a user's limits, by either contract; zero if it never has.
func (h Hub) CheckedAt(userID string) time.Time {
	hub := &h.now().hub
	user, ok := hub.users.Get(userID)
	if !ok || max(user.checkedMs, hub.pulledMs) == 0 {
		return time.Time{}
	}
	return time.UnixMilli(max(user.checkedMs, hub.pulledMs))
}

// CheckedBefore returns at most limit users with a tenant whose limits were last confirmed before a time: the oldest first,
// from after the given one. The zero value of after is the beginning.
func (h Hub) CheckedBefore(before time.Time, after hivehub.UserCheck, limit int) (list []hivehub.UserCheck) {
	hub := &h.now().hub
	if hub.pulledMs >= before.UnixMilli() {
		return nil
	}
	from := indexEntry[int64, string]{after.AtMs, after.UserID}
	hub.polls.checks.Ascend(from, func(e indexEntry[int64, string]) bool {
		if e.key >= before.UnixMilli() || len(list) >= limit {
			return false
		}
		if e != from {
			list = append(list, hivehub.UserCheck{UserID: e.value, AtMs: e.key})
		}
		return true
	})
	return list
}

// CheckedLast returns the at most limit users with a tenant whose limits were confirmed last, the newest first.
func (h Hub) CheckedLast(limit int) (ids []string) {
	h.now().hub.polls.checks.Reverse(func(e indexEntry[int64, string]) bool {
		ids = append(ids, e.value)
		return len(ids) < limit
	})
	return ids
}

// ValidatedKey returns a key that the hub has accepted, whether or not its lifetime is over. It must not be changed.
func (h Hub) ValidatedKey(id string) (*hivehub.ValidatedKey, bool) {
	return h.now().hub.polls.keys.Get(id)
}

// Totals is Outbox for a hub that keeps one figure for each user: a report has the whole month's totals, whatever restores
// the month has seen.
func (h Hub) Totals(after hivehub.OutboxPlace, limit int) []hivehub.UsageReport {
	return h.outbox(after, limit, func(p *published, t *tenant, m *ledger.Month) hivehub.UsageReport {
		return usageReport(t, m.Period, p.cluster.billedAs(), m.Seq, m.Totals)
	})
}
