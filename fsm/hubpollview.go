package fsm

import (
	"time"

	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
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

// ValidatedKey returns the copy of HiveHub's record of a key, by hivehub.ValidatedKeyID. The caller must not modify it.
func (h Hub) ValidatedKey(id string) (*hivehub.ValidatedKey, bool) {
	return h.now().hub.polls.keys.Get(id)
}

// ValidatedKeys returns all copies of HiveHub's records of keys. The caller must not modify them.
func (h Hub) ValidatedKeys() []*hivehub.ValidatedKey { return h.now().hub.polls.keys.Values() }

// Figures returns what HiveHub has shown and acknowledged of a user's usage; false if it was never read.
func (h Hub) Figures(userID string) (hivehub.Figures, bool) {
	user, ok := h.now().hub.users.Get(userID)
	if !ok || user.figures == nil {
		return hivehub.Figures{}, false
	}
	return *user.figures, true
}

// Awaiting returns the users whose last usage report HiveHub has acknowledged and not shown yet, in order.
func (h Hub) Awaiting() (userIDs []string) {
	h.now().hub.polls.awaiting.Scan(func(id string, _ *hubUser) bool {
		userIDs = append(userIDs, id)
		return true
	})
	return userIDs
}

// CameFromFeeds reports whether the last data from HiveHub came through the feeds of the extended contract.
func (h Hub) CameFromFeeds() bool {
	hub := &h.now().hub
	if hub.polls.contactMs == 0 {
		return hub.pulledMs != 0 || hub.cursors != hivehub.Cursors{}
	}
	return hub.pulledMs > hub.polls.contactMs
}

// HubKey returns the record of a key that HiveHub generated for a tenant, by the hub's id. The caller must not modify it.
func (r *Registry) HubKey(hubID string) (*tenancy.KeyRecord, bool) {
	if !r.ready {
		return nil, false
	}
	return r.hubKeys.Get(hubID)
}

// HubKeys returns the records of all keys that HiveHub generated for tenants. The caller must not modify them.
func (r *Registry) HubKeys() []*tenancy.KeyRecord {
	if !r.ready {
		return nil
	}
	return r.hubKeys.Values()
}
