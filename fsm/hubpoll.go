package fsm

import (
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/fsm/fields"
	"github.com/hivellm/nexus/fsm/internal/ordered"
	"github.com/hivellm/nexus/graph/store"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
	"github.com/hivellm/nexus/tenancy/ledger"
)

const (
	// maxValidatedKeys bounds the validated keys; beyond it, those that were validated longest ago are removed.
	maxValidatedKeys = 250_000
	// maxKeysForgotten bounds the keys that one command removes for their age.
	maxKeysForgotten = 4_096
	// minKeyMemoryMs is the age in log time below which no key is removed for its age.
	minKeyMemoryMs = 7 * 24 * 60 * 60 * 1000
)

// Key suffixes of the records that polling HiveHub writes. Check records sort after user records, so users are loaded
// first.
const (
	hubContactSuffix = "c"
	hubKeyPrefix     = "k"
	hubCheckPrefix   = "v"
)

// pollState is the part of hubState that is filled by polling HiveHub (its published contract).
type pollState struct {
	contactMs int64 // when the hub last answered, in Unix milliseconds of the leader's clock; 0: never
	// checks indexes the users that have a tenant and are not deleted, by the time their limits were last polled.
	checks ordered.Set[indexEntry[int64, string]]
	// keys holds the API keys that HiveHub has validated, by id. keysByAge indexes their ids by validation time.
	keys      ordered.Map[string, *hivehub.ValidatedKey]
	keysByAge ordered.Set[indexEntry[int64, string]]
	// awaiting holds the users whose last usage report the hub has not shown yet, by id.
	awaiting ordered.Map[string, *hubUser]
}

func newPollState() pollState {
	return pollState{
		checks: newMultimap[int64, string](), keys: ordered.NewMap[string, *hivehub.ValidatedKey](), keysByAge: newMultimap[int64, string](),
		awaiting: ordered.NewMap[string, *hubUser](),
	}
}

// snapshot returns a copy-on-write snapshot that readers can use without a lock.
func (p pollState) snapshot() pollState {
	p.checks = p.checks.Copy()
	p.keys = p.keys.Copy()
	p.keysByAge = p.keysByAge.Copy()
	p.awaiting = p.awaiting.Copy()
	return p
}

// applyPoll applies the results of polling HiveHub. Users come first, because checks and keys may refer to a user in the
// same command.
func (b *hubBatch) applyPoll(c *command.HubPoll) Result {
	poll := &c.Poll
	out := &HubOutcome{}
	b.settings = c.Settings
	var changed []hivehub.UserRow
	for _, row := range poll.Users {
		changed = append(changed, b.applyPolledUser(row, out))
	}
	for _, id := range poll.NewMonth {
		if user, ok := b.state.hub.users.Get(id); ok {
			next := *user
			next.row = b.inCurrentMonth(user.row)
			b.setUser(&next)
			changed = append(changed, next.row)
		}
	}
	b.billing.apply(&hivehub.Change{Users: changed})
	for _, check := range poll.Checks {
		b.recordCheck(check)
	}
	for i := range poll.Keys {
		b.applyValidatedKey(poll.Keys[i], out)
	}
	for _, id := range poll.RejectedKeys {
		b.forgetKey(id)
	}
	b.forgetOldKeys(poll.ForgetKeysBeforeMs)
	if poll.ContactMs > 0 {
		b.setContact(b.clock.notAhead(poll.ContactMs))
	}
	return Result{Value: out}
}

func (b *hubBatch) setContact(ms int64) {
	b.state.hub.polls.contactMs = ms
	b.changed = true
	b.records.System().Set(store.Hub, []byte(hubContactSuffix), encodeTime(ms))
}

// applyPolledUser stores a polled user row and updates the user's tenant, whose limit version rises with each change of
// limits. The row is stored with version 0, so that any versioned row (from HiveHub's extended contract) supersedes it.
func (b *hubBatch) applyPolledUser(row hivehub.UserRow, out *HubOutcome) hivehub.UserRow {
	if !b.cells.hostsUser(row.UserID) {
		return row
	}
	var next hubUser
	if known, ok := b.state.hub.users.Get(row.UserID); ok {
		next = *known
	} else if b.atLevel(command.LevelHubSDK) {
		b.keepOverrides(row)
	}
	if row.Status == tenancy.StatusSuspended && next.row.Status != row.Status && b.cells.hubHasNoStatuses() && b.hasSuspendedTenant(row.UserID) {
		row.Status = tenancy.StatusActive // the suspension stays the operator's
		next.row.Status = row.Status
	}
	statusChanged := row.Status != next.row.Status
	row.LimitVersion = 0
	row.Period = next.row.Period
	next.row = b.inCurrentMonth(row)
	if hivehub.CheckUserID(row.UserID) != nil || !row.Status.Known() || b.syncTenant(&next, statusChanged, out) != nil {
		out.Refused++
		return row
	}
	b.setUser(&next)
	return next.row
}

// keepOverrides makes those limits of a tenant the operator's that it has had before its user was first read, and that the hub does not send.
func (b *hubBatch) keepOverrides(row hivehub.UserRow) {
	number, _ := b.tenantOfUser(row.UserID)
	t, ok := b.state.tenants.Get(number)
	if !ok || row.Status != tenancy.StatusActive {
		return
	}
	account := *t.account
	account.Operator.Limits, _ = account.Explicit.Without(row.Explicit.Names())
	if account != *t.account { // those are names of limits
		b.cells.must(b.tenants.set(t.with(func(t *tenant) { t.account = &account })))
	}
}

func (b *hubBatch) hasSuspendedTenant(userID string) bool {
	number, _ := b.tenantOfUser(userID)
	t, ok := b.state.tenants.Get(number)
	return ok && t.account.Status == tenancy.StatusSuspended
}

// takeOverSuspension makes a suspension by a 404 the operator's, so that the user's return does not end it.
func (b *hubBatch) takeOverSuspension(userID string) {
	if known, ok := b.state.hub.users.Get(userID); ok && known.row.Status == tenancy.StatusSuspended {
		user := *known
		user.row.Status = tenancy.StatusActive
		b.setUser(&user)
	}
}

// inCurrentMonth returns the row with its billing period set to the month of settled time, unless it already has a later
// period.
func (b *hubBatch) inCurrentMonth(row hivehub.UserRow) hivehub.UserRow {
	period := ledger.PeriodOf(b.state.clock.settledMs())
	if known, err := ledger.ParsePeriod(row.Period); err == nil {
		period = max(period, known)
	}
	row.Period, row.ResetsAtMs = period.String(), period.EndsAtMs()
	return row
}

func (b *hubBatch) recordCheck(check hivehub.UserCheck) {
	user, ok := b.state.hub.users.Get(check.UserID)
	if !ok || check.AtMs <= 0 {
		return
	}
	next := *user
	next.checkedMs = b.clock.notAhead(check.AtMs)
	b.records.System().Set(store.Hub, []byte(hubCheckPrefix+check.UserID), encodeTime(next.checkedMs))
	b.state.hub.putUser(&next)
	b.changed = true
}

func (b *hubBatch) applyValidatedKey(key hivehub.ValidatedKey, out *HubOutcome) {
	if _, ok := b.state.hub.users.Get(key.UserID); !ok || key.ID == "" {
		out.Refused++
		return
	}
	ended, _, err := readAnyRevocation(b.records.System().System, tenancy.RouteOfHubKey(key.HubID))
	b.must(err)
	if !ended || !b.atLevel(command.LevelIdentities) {
		key.ValidatedAtMs = b.clock.notAhead(key.ValidatedAtMs)
		b.storeValidatedKey(key)
	}
}

// endAtGateway keeps the gateway from naming a revoked key that HiveHub has generated. The hub may not have heard of the revocation,
// and the key's record, which decides while the cluster has it, may be lost.
func (b *hubBatch) endAtGateway(hubID string) {
	(&directoryBatch{b.batchContext}).addRevocation(command.Revocation{Key: tenancy.RouteOfHubKey(hubID), Final: true})
	var copies []string
	b.state.hub.polls.keys.Ascend(hivehub.ValidatedKeyID(hubID, ""), func(id string, key *hivehub.ValidatedKey) bool {
		if key.HubID == hubID {
			copies = append(copies, id)
		}
		return key.HubID == hubID
	})
	for _, id := range copies {
		b.forgetKey(id)
	}
}

func (b *hubBatch) storeValidatedKey(key hivehub.ValidatedKey) {
	b.records.System().Set(store.Hub, []byte(hubKeyPrefix+key.ID), encodeSystemRecord(validatedKeyFields, func(f *fields.Codec) { command.ValidatedKey(f, &key) }))
	b.state.hub.polls.putKey(&key)
	b.changed = true
}

func (p *pollState) putKey(key *hivehub.ValidatedKey) {
	if old, replaced := p.keys.Set(key.ID, key); replaced {
		p.keysByAge.Delete(indexEntry[int64, string]{old.ValidatedAtMs, old.ID})
	}
	p.keysByAge.Set(indexEntry[int64, string]{key.ValidatedAtMs, key.ID})
}

func (b *hubBatch) forgetKey(id string) {
	polls := &b.state.hub.polls
	if old, found := polls.keys.Delete(id); found {
		polls.keysByAge.Delete(indexEntry[int64, string]{old.ValidatedAtMs, id})
		b.records.System().Delete(store.Hub, []byte(hubKeyPrefix+id))
		b.changed = true
	}
}

func (b *hubBatch) forgetOldKeys(beforeMs int64) {
	polls := &b.state.hub.polls
	if b.atLevel(command.LevelOutdatedValidations) { // by a leader's clock that is far ahead, every key is old, even one of this command
		beforeMs = min(beforeMs, b.clock.nowMs-minKeyMemoryMs)
	}
	for range maxKeysForgotten {
		oldest, found := polls.keysByAge.Min()
		if !found || oldest.key >= beforeMs && polls.keys.Len() <= maxValidatedKeys {
			return
		}
		b.forgetKey(oldest.value)
	}
}

const validatedKeyFields = 7

func encodeTime(ms int64) []byte { return encodeSystemRecord(1, func(f *fields.Codec) { f.Int(&ms) }) }

func decodeTime(raw []byte, ms *int64) error {
	return decodeSystemRecord(raw, 1, func(f *fields.Codec) { f.Int(ms) })
}

func (h *hubState) loadValidatedKey(raw []byte) error {
	key := &hivehub.ValidatedKey{}
	if err := decodeSystemRecord(raw, validatedKeyFields, func(f *fields.Codec) { command.ValidatedKey(f, key) }); err != nil {
		return err
	}
	h.polls.putKey(key)
	return nil
}

// loadCheck decodes the time at which a user's limits were last polled. The users must already be loaded.
func (h *hubState) loadCheck(userID string, raw []byte) error {
	user, ok := h.users.Get(userID)
	if !ok {
		return fields.Malformed("a poll record for a hub user that does not exist")
	}
	next := *user
	if err := decodeTime(raw, &next.checkedMs); err != nil {
		return err
	}
	h.putUser(&next)
	return nil
}
