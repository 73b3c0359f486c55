package hivehub

import (
	"errors"
	"time"

	"github.com/hivellm/nexus/tenancy"
)

// FallbackPlan, the smallest plan, provides the limits that the hub leaves out if it names no plan or an unknown one. A
// missing limit must never mean "no limit".
const FallbackPlan = "free"

// Change is a log entry with the results of a pull, a key lookup or usage reports. Changes may be proposed by different
// leaders and arrive in any order: [UserRow.Supersedes] and [KeyRow.Follow] are checked again when a change is applied,
// and a cursor moves only from the position that its proposer saw.
type Change struct {
	Users []UserRow
	Keys  []KeyRow
	// UsersMove and KeysMove move a cursor; nil leaves it.
	UsersMove, KeysMove *CursorMove
	// PulledAt is the start of a pull that has completed; zero if none has.
	PulledAt time.Time
	// Acks are the usage reports that the hub has accepted.
	Acks []UsageAck
}

// CursorMove moves a cursor if it is still at From.
type CursorMove struct{ From, To Cursor }

// Cursors are the machine's positions in the hub's lists of changes.
type Cursors struct{ Users, Keys Cursor }

// UsageAck says that the hub accepted a report. Accepted is the highest seq that the hub has. If it is above Seq, the
// cluster has lost reports, for example by restoring a backup, and the next seq must be higher than Accepted.
type UsageAck struct {
	UserID, Period string
	Seq, Accepted  uint64
}

// UserRow is the replicated record of a hub user. It is comparable.
type UserRow struct {
	UserID string
	Status tenancy.AccountStatus
	// Plan is the name that the hub sent; this program need not know it. It is never empty.
	Plan string
	// Explicit are the limits that the hub sent; Limits are the effective ones, with none absent.
	Explicit, Limits tenancy.Limits
	LimitVersion     uint64
	// Period is the current period, "" if the hub sent none. ResetsAtMs is its end in Unix milliseconds.
	Period     string
	ResetsAtMs int64
}

// rowOfQuota converts a checked quota.
func rowOfQuota(q *Quota) UserRow {
	row := UserRow{
		UserID: q.UserID, Status: q.Status, Plan: q.Plan, Explicit: q.Limits(), LimitVersion: q.LimitVersion,
		Period: q.Period, ResetsAtMs: max(0, unixMs(&q.ResetsAt)),
	}
	if row.Status == "" {
		row.Status = tenancy.StatusActive
	}
	if row.Plan == "" {
		row.Plan = FallbackPlan
	}
	plan, err := tenancy.LookupPlan(row.Plan)
	if err != nil {
		plan, _ = tenancy.LookupPlan(FallbackPlan)
	}
	// If even the smallest plan is unknown, missing limits allow nothing.
	row.Limits = row.Explicit.Over(plan.Limits).Over(tenancy.ZeroLimits())
	return row
}

// Supersedes reports whether the row replaces a known one. A higher limit_version does, a lower one never does. With
// equal versions only a later period does, or any difference if the hub does not count versions.
func (u UserRow) Supersedes(known UserRow) bool {
	switch {
	case u.LimitVersion != known.LimitVersion:
		return u.LimitVersion > known.LimitVersion
	case u.Period > known.Period:
		return true
	}
	return known.LimitVersion == 0 && u.keepPeriod(known) != known
}

// keepPeriod returns the row with the later of the two periods: periods only move forward.
func (u UserRow) keepPeriod(known UserRow) UserRow {
	if u.Period < known.Period {
		u.Period = known.Period
		u.ResetsAtMs = known.ResetsAtMs
	}
	return u
}

// Over returns the row that applies when this one arrives after known: this one if it supersedes known, with the later
// period, else known.
func (u UserRow) Over(known UserRow) UserRow {
	if !u.Supersedes(known) {
		return known
	}
	return u.keepPeriod(known)
}

// KeyRow is the replicated record of a hub key. Times are Unix milliseconds, 0 for never.
type KeyRow struct {
	KeyID, UserID, Name                   string
	Kind                                  tenancy.KeyKind
	SecretSHA256                          tenancy.SecretHash
	Permissions                           tenancy.PermissionSet `msgpack:"Functions"`
	CreatedAtMs, ExpiresAtMs, RevokedAtMs int64
}

// ErrKeyChangedHands says that a known key arrived with another user, secret or kind. The known record stays.
var ErrKeyChangedHands = errors.New("hivehub: the key id is known with another owner or secret")

// rowOfKey converts a checked key.
func rowOfKey(k *Key) KeyRow {
	permissions, _ := tenancy.PermissionSetOf(k.AllowedFunctions) // already checked; on an error, the set allows nothing
	return KeyRow{
		KeyID: k.KeyID, UserID: k.UserID, Name: k.Name, Kind: tenancy.KeyKind(k.Environment), SecretSHA256: k.SecretSHA256,
		Permissions: permissions, CreatedAtMs: unixMs(&k.CreatedAt), ExpiresAtMs: unixMs(k.ExpiresAt), RevokedAtMs: unixMs(k.RevokedAt),
	}
}

// Equal reports whether two rows are the same.
func (k KeyRow) Equal(other KeyRow) bool {
	return k.Permissions.Equal(other.Permissions) && k.KeyID == other.KeyID && k.UserID == other.UserID && k.Name == other.Name && k.Kind == other.Kind &&
		k.SecretSHA256 == other.SecretSHA256 && k.CreatedAtMs == other.CreatedAtMs && k.ExpiresAtMs == other.ExpiresAtMs &&
		k.RevokedAtMs == other.RevokedAtMs
}

// Follow returns the row that applies when this one arrives after known. A key never changes its owner, and stays
// revoked once it is.
func (k KeyRow) Follow(known KeyRow) (KeyRow, error) {
	if k.UserID != known.UserID || k.SecretSHA256 != known.SecretSHA256 || k.Kind != known.Kind {
		return known, ErrKeyChangedHands
	}
	if known.RevokedAtMs != 0 {
		k.RevokedAtMs = known.RevokedAtMs
	}
	return k, nil
}
