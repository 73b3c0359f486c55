package fsm

import (
	"time"

	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
	"github.com/hivellm/nexus/tenancy/ledger"
)

// These methods of Hub serve the poller, which implements HiveHub's published contract.

// Tenant returns the tenant of a hub user; zero if the hub has not reported the user, or its tenant was dropped.
func (h Hub) Tenant(userID string) tenancy.ID {
	if user, ok := h.now().hub.users.Get(userID); ok {
		return user.tenant
	}
	return tenancy.ID{}
}

// CheckedAt returns when HiveHub last confirmed a user's limits, by a poll or a full pull. It returns the zero time if
// it never has.
func (h Hub) CheckedAt(userID string) time.Time {
	hub := &h.now().hub
	user, ok := hub.users.Get(userID)
	if !ok || max(user.checkedMs, hub.pulledMs) == 0 {
		return time.Time{}
	}
	return time.UnixMilli(max(user.checkedMs, hub.pulledMs))
}

// CheckedBefore returns up to limit users that have a tenant and whose limits were last confirmed before the given
// time, oldest first. The list starts after the entry after; pass the zero value to start at the beginning.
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

// CheckedLast returns up to limit users that have a tenant, starting with the one whose limits were confirmed most
// recently.
func (h Hub) CheckedLast(limit int) (ids []string) {
	h.now().hub.polls.checks.Reverse(func(e indexEntry[int64, string]) bool {
		ids = append(ids, e.value)
		return len(ids) < limit
	})
	return ids
}

// ValidatedKey returns an API key that HiveHub has validated, even if the validation has expired. The caller must not
// modify it.
func (h Hub) ValidatedKey(id string) (*hivehub.ValidatedKey, bool) {
	return h.now().hub.polls.keys.Get(id)
}

// Totals is like Outbox, but each report carries the totals of the whole month, including usage from before a restore.
// It is for a HiveHub that stores a single total per user.
func (h Hub) Totals(after hivehub.OutboxPlace, limit int) []hivehub.UsageReport {
	return h.outbox(after, limit, func(p *published, t *tenant, m *ledger.Month) hivehub.UsageReport {
		return usageReport(t, m.Period, p.cluster.billedAs(), m.Seq, m.Totals)
	})
}
