package fsm

import (
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/fsm/fields"
	"github.com/hivellm/nexus/fsm/internal/ordered"
	"github.com/hivellm/nexus/graph/store"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy/ledger"
)

const (
	// maxValidatedKeys bounds the validated keys; beyond it, those that were validated longest ago are removed.
	maxValidatedKeys = 250_000
	// maxKeysForgotten bounds the keys that one command removes for their age.
	maxKeysForgotten = 4_096
)

// Suffixes of the records of the published contract. Checks sort after the users that they belong to.
const (
	hubContactSuffix = "c"
	hubKeyPrefix     = "k"
	hubCheckPrefix   = "v"
)

// pollState is the part of hubState that only the published contract fills.
type pollState struct {
	contactMs int64 // when the hub last answered, in Unix milliseconds of the leader's clock; 0: never
	// checks has the users that have a tenant and are not deleted, by checkedMs.
	checks ordered.Set[indexEntry[int64, string]]
	// keys has the validated keys by id, keysByAge their ids by the time of their validation.
	keys      ordered.Map[string, *hivehub.ValidatedKey]
	keysByAge ordered.Set[indexEntry[int64, string]]
}

func newPollState() pollState {
	return pollState{checks: newMultimap[int64, string](), keys: ordered.NewMap[string, *hivehub.ValidatedKey](), keysByAge: newMultimap[int64, string]()}
}

// copied returns a copy for readers.
func (p pollState) copied() pollState {
	p.checks, p.keys, p.keysByAge = p.checks.Copy(), p.keys.Copy(), p.keysByAge.Copy()
	return p
}

// hubPoll applies users first, since checks and keys may belong to a user of the same command.
func (b *batch) hubPoll(c *HubPoll) Result {
	poll, out := &c.Poll, &HubOutcome{}
	var changed []hivehub.UserRow
	for _, row := range poll.Users {
		changed = append(changed, b.polledUser(row, out))
	}
	for _, id := range poll.NewMonth {
		if user, ok := b.state.hub.users.Get(id); ok {
			next := *user
			next.row = b.inCurrentMonth(user.row)
			b.setHubUser(&next)
			changed = append(changed, next.row)
		}
	}
	b.hubLedger(&hivehub.Change{Users: changed})
	for _, check := range poll.Checks {
		b.checkedUser(check)
	}
	for i := range poll.Keys {
		b.validatedKey(poll.Keys[i], out)
	}
	for _, id := range poll.RejectedKeys {
		b.forgetKey(id)
	}
	b.forgetOldKeys(poll.ForgetKeysBeforeMs)
	if poll.ContactMs > 0 {
		b.state.hub.polls.contactMs, b.hubChanged = poll.ContactMs, true
		b.records.System().Set(store.Hub, []byte(hubContactSuffix), encodeTime(poll.ContactMs))
	}
	return Result{Value: out}
}

// polledUser replaces a user's row and updates the tenant, whose own version rises with each change of limits. The row has
// no version, so that any row of the extended contract supersedes it.
func (b *batch) polledUser(row hivehub.UserRow, out *HubOutcome) hivehub.UserRow {
	var next hubUser
	if known, ok := b.state.hub.users.Get(row.UserID); ok {
		next = *known
	}
	statusChanged := row.Status != next.row.Status
	row.LimitVersion, row.Period = 0, next.row.Period
	next.row = b.inCurrentMonth(row)
	if hivehub.CheckUserID(row.UserID) != nil || !row.Status.Known() || b.follow(&next, statusChanged, out) != nil {
		out.Refused++
		return row
	}
	b.setHubUser(&next)
	return next.row
}

// inCurrentMonth returns a row with the month of log time. Periods never go back.
func (b *batch) inCurrentMonth(row hivehub.UserRow) hivehub.UserRow {
	period := ledger.PeriodOf(b.state.clock.logTimeMs)
	if known, err := ledger.ParsePeriod(row.Period); err == nil {
		period = max(period, known)
	}
	row.Period, row.ResetsAtMs = period.String(), period.EndsAtMs()
	return row
}

func (b *batch) checkedUser(check hivehub.UserCheck) {
	user, ok := b.state.hub.users.Get(check.UserID)
	if !ok || check.AtMs <= 0 {
		return
	}
	next := *user
	next.checkedMs = check.AtMs
	b.records.System().Set(store.Hub, []byte(hubCheckPrefix+check.UserID), encodeTime(check.AtMs))
	b.state.hub.putUser(&next)
	b.hubChanged = true
}

func (b *batch) validatedKey(key hivehub.ValidatedKey, out *HubOutcome) {
	if _, ok := b.state.hub.users.Get(key.UserID); !ok || key.ID == "" {
		out.Refused++
		return
	}
	b.records.System().Set(store.Hub, []byte(hubKeyPrefix+key.ID), encodeRecord(validatedKeyFields, func(f *fields.Codec) { command.ValidatedKey(f, &key) }))
	b.state.hub.polls.putKey(&key)
	b.hubChanged = true
}

func (p *pollState) putKey(key *hivehub.ValidatedKey) {
	if old, replaced := p.keys.Set(key.ID, key); replaced {
		p.keysByAge.Delete(indexEntry[int64, string]{old.ValidatedAtMs, old.ID})
	}
	p.keysByAge.Set(indexEntry[int64, string]{key.ValidatedAtMs, key.ID})
}

func (b *batch) forgetKey(id string) {
	polls := &b.state.hub.polls
	if old, found := polls.keys.Delete(id); found {
		polls.keysByAge.Delete(indexEntry[int64, string]{old.ValidatedAtMs, id})
		b.records.System().Delete(store.Hub, []byte(hubKeyPrefix+id))
		b.hubChanged = true
	}
}

func (b *batch) forgetOldKeys(beforeMs int64) {
	polls := &b.state.hub.polls
	for range maxKeysForgotten {
		oldest, found := polls.keysByAge.Min()
		if !found || oldest.key >= beforeMs && polls.keys.Len() <= maxValidatedKeys {
			return
		}
		b.forgetKey(oldest.value)
	}
}

const validatedKeyFields = 7

func encodeTime(ms int64) []byte { return encodeRecord(1, func(f *fields.Codec) { f.Int(&ms) }) }

func decodeTime(raw []byte, ms *int64) error {
	return decodeRecord(raw, 1, func(f *fields.Codec) { f.Int(ms) })
}

func (h *hubState) loadValidatedKey(raw []byte) error {
	key := &hivehub.ValidatedKey{}
	if err := decodeRecord(raw, validatedKeyFields, func(f *fields.Codec) { command.ValidatedKey(f, key) }); err != nil {
		return err
	}
	h.polls.putKey(key)
	return nil
}

// loadCheck needs the users.
func (h *hubState) loadCheck(userID string, raw []byte) error {
	user, ok := h.users.Get(userID)
	if !ok {
		return malformed("the check of a hub user that does not exist")
	}
	next := *user
	if err := decodeTime(raw, &next.checkedMs); err != nil {
		return err
	}
	h.putUser(&next)
	return nil
}
