package fsm

import (
	"cmp"
	"math"
	"slices"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/fsm/internal/ordered"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
)

// redate corrects the records that a wrong time has dated, after cluster time went back. In doubt, access ends earlier and data
// stays longer.
func (b *clockBatch) redate(back Rewind) {
	b.state.keys.Copy().Scan(func(_ string, key *tenancy.KeyRecord) bool {
		if next, changed := redatedKey(*key, back); changed {
			b.must(b.keys.set(new(next)))
		}
		return true
	})
	for _, number := range datedAfter(b.state.setExpiry, back.ToMs) {
		t, _ := b.state.tenants.Get(number)
		sets := slices.Clone(t.sets())
		for i := range sets {
			if sets[i].ExpiresAtMs == math.MaxInt64 { // an arrival's set never expires
				continue
			}
			ahead := max(0, sets[i].sinceMs()-back.ToMs)
			sets[i].ExpiresAtMs -= ahead
			if sets[i].Retained() {
				sets[i].AsOfMs -= ahead
			}
		}
		b.restores.put(t, sets, t.swaps())
	}
	b.hub.redate(back)
}

// redatedKey returns a key with what was left of its grace period or, if it is derived, of its lifetime.
func redatedKey(key tenancy.KeyRecord, back Rewind) (_ tenancy.KeyRecord, changed bool) {
	if key.Live(back.ToMs) && !key.Live(back.SettledMs) {
		return key.Revoked(back.ToMs), true
	}
	move := func(start, end *int64) {
		if *start >= back.SinceMs {
			by := max(back.FromMs, *start) - back.ToMs
			*start, *end, changed = max(1, *start-by), max(1, *end-by), true
		}
	}
	if key.GraceUntilMs != 0 {
		move(&key.RevokedAtMs, &key.GraceUntilMs)
	}
	if key.Narrowing.Parent != "" {
		move(&key.CreatedAtMs, &key.ExpiresAtMs)
	}
	key.AuthVersion++
	return key, changed
}

// redate restarts the retention of users who were deleted in the future, and lets HiveHub's answers keep their age.
func (b *hubBatch) redate(back Rewind) {
	hub := &b.state.hub
	moved := func(ms int64) int64 { return max(1, back.ToMs-max(0, back.FromMs-ms)) }
	for _, id := range datedAfter(hub.deleted, back.ToMs) {
		user, _ := hub.users.Get(id)
		next := *user
		next.deletedMs = back.ToMs
		b.setUser(&next)
	}
	for _, id := range datedAfter(hub.polls.checks, back.ToMs) {
		user, _ := hub.users.Get(id)
		b.recordCheck(hivehub.UserCheck{UserID: id, AtMs: moved(user.checkedMs)})
	}
	for _, id := range datedAfter(hub.polls.keysByAge, back.ToMs) {
		b.outdateValidation(id)
	}
	if hub.polls.contactMs > back.ToMs {
		b.setContact(moved(hub.polls.contactMs))
	}
	if hub.pulledMs > back.ToMs {
		hub.pulledMs = moved(hub.pulledMs)
		b.storeCursors()
	}
}

// outdateValidation makes HiveHub validate a key again before its next use. A request that is running finds a record whose
// lifetime is over, and is told to try again. Without the record it would be told that its key is invalid.
func (b *hubBatch) outdateValidation(id string) {
	if !b.atLevel(command.LevelOutdatedValidations) {
		b.forgetKey(id)
		return
	}
	key, _ := b.state.hub.polls.keys.Get(id)
	outdated := *key
	outdated.ValidatedAtMs = 1
	b.storeValidatedKey(outdated)
}

// datedAfter returns the values of an index by time that lie after a time.
func datedAfter[V cmp.Ordered](index ordered.Set[indexEntry[int64, V]], ms int64) (values []V) {
	index.Ascend(indexEntry[int64, V]{key: ms + 1}, func(e indexEntry[int64, V]) bool {
		values = append(values, e.value)
		return true
	})
	return values
}
