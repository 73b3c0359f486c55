package fsm

import (
	"bytes"
	"math"
	"slices"
	"time"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/fsm/fields"
	"github.com/hivellm/nexus/fsm/internal/ordered"
	"github.com/hivellm/nexus/graph/store"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
)

// HubOutcome lists what a HubChange changed. It is the same on every node.
type HubOutcome struct {
	// Tenants that were created, changed, retired or dropped; Keys lists ids.
	Tenants []tenancy.ID
	Keys    []string
	// Refused counts the rows from HiveHub that could not be applied. Their previous data is kept.
	Refused int
}

// hubState is the replicated copy of the data of HiveHub, the external control plane.
type hubState struct {
	cursors  hivehub.Cursors
	pulledMs int64 // start of the last full pull, in Unix milliseconds of the leader's clock; 0: never
	users    ordered.Map[string, *hubUser]
	// resets indexes active users by the end of their billing period. deleted indexes deleted users whose data is still
	// retained, by deletion time.
	resets, deleted ordered.Set[indexEntry[int64, string]]
	outbox          ordered.Set[outboxEntry]
	// closed lists the closed usage report series of each tenant and month, oldest first, by tenantMonth.key.
	closed ordered.Map[string, []closedSeries]
	polls  pollState
}

// hubUser is a HiveHub user and its tenant. It is immutable: an update replaces it.
type hubUser struct {
	row hivehub.UserRow
	// tenant is the user's tenant, or the zero ID if none was created or it was dropped.
	tenant tenancy.ID
	// deletedMs is the log time at which the hub reported the user as deleted, while the tenant still holds data;
	// otherwise 0.
	deletedMs int64
	// droppedPeriod is the billing period in which the user's tenant was dropped. No new tenant is created for the user
	// until the next period.
	droppedPeriod string
	// checkedMs is when the user's limits were last polled from HiveHub, or 0 if never. It is stored in a separate
	// record.
	checkedMs int64
	// figures is nil until the published contract has read the user's usage. It is stored in a separate record.
	figures *hivehub.Figures
}

func newHubState() hubState {
	return hubState{
		users: ordered.NewMap[string, *hubUser](), resets: newMultimap[int64, string](), deleted: newMultimap[int64, string](), outbox: newOutbox(),
		closed: ordered.NewMap[string, []closedSeries](), polls: newPollState(),
	}
}

// snapshot returns a copy-on-write snapshot that readers can use without a lock.
func (h hubState) snapshot() hubState {
	h.users = h.users.Copy()
	h.resets = h.resets.Copy()
	h.deleted = h.deleted.Copy()
	h.outbox = h.outbox.Copy()
	h.polls, h.closed = h.polls.snapshot(), h.closed.Copy()
	return h
}

// Hub reads the replicated HiveHub (control plane) state as of the last applied entry. It implements hivehub.Machine
// and is safe for concurrent use.
type Hub struct{ machine *StateMachine }

var _ hivehub.Machine = Hub{}

// Hub returns a reader of the replicated HiveHub state.
func (m *StateMachine) Hub() Hub { return Hub{m} }

func (h Hub) now() *published { return h.machine.published.Load() }

// Cursors implements hivehub.Machine.
func (h Hub) Cursors() hivehub.Cursors { return h.now().hub.cursors }

// LastPull implements hivehub.Machine. When HiveHub is polled (its published contract), it returns the time of the last
// response.
func (h Hub) LastPull() time.Time {
	hub := &h.now().hub
	if ms := max(hub.pulledMs, hub.polls.contactMs); ms != 0 {
		return time.UnixMilli(ms)
	}
	return time.Time{}
}

// User implements hivehub.Machine.
func (h Hub) User(id string) (hivehub.UserRow, bool) {
	user, ok := h.now().hub.users.Get(id)
	if !ok {
		return hivehub.UserRow{}, false
	}
	return user.row, true
}

// Key implements hivehub.Machine. For a key that was not issued to a HiveHub user, the row's UserID matches no HiveHub
// user.
func (h Hub) Key(id string) (hivehub.KeyRow, bool) {
	registry := h.now().registry
	record, ok := registry.keys.Get(id)
	if !ok {
		return hivehub.KeyRow{}, false
	}
	return keyRowOf(record, userOf(registry.tenants, record)), true
}

// PeriodsOver implements hivehub.Machine. Of the users whose periods end at the same time, it visits at most limit.
func (h Hub) PeriodsOver(now time.Time, after string, limit int) (ids []string) {
	resets := h.now().hub.resets
	for from, more := (indexEntry[int64, string]{math.MinInt64, after}), true; more; {
		most := len(ids) + limit
		more = false
		resets.Ascend(from, func(e indexEntry[int64, string]) bool {
			switch {
			case e.key > now.UnixMilli():
				return false
			case e.key != from.key: // continue with the next period end, again after the given user id
				from.key, more = e.key, true
			case len(ids) == most:
				from.key, more = e.key+1, true
			case e.value != after:
				ids = append(ids, e.value)
			}
			return !more
		})
	}
	slices.Sort(ids)
	return ids[:min(len(ids), limit)]
}

// Overdue returns up to MaxHubDrops tenants whose HiveHub user was deleted at least retention ago, measured in settled
// time.
func (h Hub) Overdue(retention time.Duration) (ids []tenancy.ID) {
	now := h.now()
	now.hub.deleted.Scan(func(p indexEntry[int64, string]) bool {
		user, _ := now.hub.users.Get(p.value)
		if !user.overdue(&now.clock, retention.Milliseconds()) {
			return false
		}
		if now.registry.CheckOwned(user.tenant) == nil { // a sealed copy waits for its source's verdict
			ids = append(ids, user.tenant)
		}
		return len(ids) < command.MaxHubDrops
	})
	return ids
}

// Knows reports whether a tenant belongs to a user of the hub. Then the control plane decides its plan, its limits and
// whether it exists.
func (h Hub) Knows(account *tenancy.Account) bool {
	_, ok := h.now().hub.users.Get(account.UserID)
	return ok && account.UserID != ""
}

// overdue reports whether the user is deleted and the retention period of its tenant's data has passed.
func (u *hubUser) overdue(clock *clockRecord, retentionMs int64) bool {
	return u.deletedMs != 0 && !u.tenant.IsZero() && clock.settledSince(u.deletedMs)-u.deletedMs >= retentionMs
}

// userOf returns the hub user that a key belongs to, or "".
func userOf(tenants ordered.Map[uint64, *tenant], record *tenancy.KeyRecord) string {
	if t, ok := tenants.Get(record.Tenant.Number()); ok {
		return t.account.UserID
	}
	return ""
}

// keyRowOf returns a key's record in the form that the hub sends.
func keyRowOf(record *tenancy.KeyRecord, userID string) hivehub.KeyRow {
	return hivehub.KeyRow{
		KeyID: record.ID, UserID: userID, Name: record.Name, Kind: record.Kind, SecretSHA256: record.SecretSHA256,
		Permissions: record.AllowedFunctions, CreatedAtMs: record.CreatedAtMs, ExpiresAtMs: record.ExpiresAtMs, RevokedAtMs: record.RevokedAtMs,
	}
}

// Suffixes of the hub's records: one general record, one for each user, and one for each closed series.
const (
	hubPulledSuffix = "p"
	hubUserPrefix   = "u"
	hubSeriesPrefix = "s"
)

// loadHub reads the hub's records. Accounts must already be loaded.
func (st *state) loadHub(sys store.System) error {
	return sys.Scan(store.Hub, nil, func(suffix, value []byte) error {
		switch {
		case string(suffix) == hubPulledSuffix:
			return st.hub.decodePulled(value)
		case string(suffix) == hubContactSuffix:
			return decodeTime(value, &st.hub.polls.contactMs)
		case bytes.HasPrefix(suffix, []byte(hubKeyPrefix)):
			return st.hub.loadValidatedKey(value)
		case bytes.HasPrefix(suffix, []byte(hubCheckPrefix)):
			return st.hub.loadCheck(string(suffix[len(hubCheckPrefix):]), value)
		case bytes.HasPrefix(suffix, []byte(hubFiguresPrefix)):
			return st.hub.loadFigures(string(suffix[len(hubFiguresPrefix):]), value)
		case bytes.HasPrefix(suffix, []byte(hubSeriesPrefix)):
			return st.hub.loadSeries(value)
		case len(suffix) > len(hubUserPrefix) && string(suffix[:len(hubUserPrefix)]) == hubUserPrefix:
			user, err := decodeHubUser(string(suffix[len(hubUserPrefix):]), value)
			if err != nil {
				return err
			}
			st.hub.putUser(user)
			return nil
		}
		return fields.Malformed("an unknown hub record %q", suffix)
	})
}

// pulledFields defines the encoding of the record that holds the sync cursors and the time of the last full pull.
func (h *hubState) pulledFields(f *fields.Codec) {
	fields.Text(f, &h.cursors.Users, hivehub.MaxCursor)
	fields.Text(f, &h.cursors.Keys, hivehub.MaxCursor)
	f.Int(&h.pulledMs)
}

func encodeHubPulled(h hubState) []byte { return encodeSystemRecord(3, h.pulledFields) }

func (h *hubState) decodePulled(raw []byte) error { return decodeSystemRecord(raw, 3, h.pulledFields) }

func (u *hubUser) fields(f *fields.Codec) {
	command.UserRow(f, &u.row)
	command.TenantNumber(f, &u.tenant)
	f.Int(&u.deletedMs)
	fields.Text(f, &u.droppedPeriod, command.MaxTextBytes)
}

// hubUserFields is the number of encoded fields of a hubUser: seven from HiveHub's row and three of our own.
const hubUserFields = 10

func encodeHubUser(u *hubUser) []byte { return encodeSystemRecord(hubUserFields, u.fields) }

func decodeHubUser(id string, raw []byte) (*hubUser, error) {
	u := &hubUser{}
	err := decodeSystemRecord(raw, hubUserFields, u.fields)
	if err == nil && u.row.UserID != id {
		err = fields.Malformed("the record of a hub user has the key of another")
	}
	return u, err
}
