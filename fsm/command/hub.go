package command

import (
	"time"

	"github.com/hivellm/nexus/fsm/fields"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
)

// HubChange carries changes of users and keys that the leader fetched from HiveHub. Its rows are validated again when
// they are applied, so they may arrive late, twice or out of order.
type HubChange struct {
	Header
	Change hivehub.Change
	// Drops lists tenants whose users the hub reported as deleted at least RetentionMs of log time ago. Their data is
	// dropped. At most MaxHubDrops; a tenant that does not qualify is left alone.
	Drops       []tenancy.ID
	RetentionMs int64
	// Settings are those of the tenants that the command creates.
	Settings tenancy.Settings
}

// maxHubRows bounds the rows of each kind in one command. Proposers use fewer.
const maxHubRows = 2 * hivehub.MaxChangeRows

func (c *HubChange) kind() kind {
	return kindWithSettings(c.Settings, kindHubChange, kindHubChangeWithSettings)
}

func (c *HubChange) fields(f *fields.Codec) {
	fields.List(f, &c.Change.Users, maxHubRows, UserRow)
	fields.List(f, &c.Change.Keys, maxHubRows, keyRow)
	fields.Optional(f, &c.Change.UsersMove, cursorMove)
	fields.Optional(f, &c.Change.KeysMove, cursorMove)
	pulledAt(f, &c.Change.PulledAt)
	fields.List(f, &c.Change.Acks, maxHubRows, func(f *fields.Codec, ack *hivehub.UsageAck) {
		fields.Text(f, &ack.UserID, MaxTextBytes)
		fields.Text(f, &ack.Period, MaxTextBytes)
		f.Uint(&ack.Seq)
		f.Uint(&ack.Accepted)
	})
	fields.List(f, &c.Drops, MaxHubDrops, TenantNumber)
	f.Int(&c.RetentionMs)
	settingsField(f, &c.Settings)
}

// pulledAt encodes or decodes a time in Unix milliseconds; 0 means none.
func pulledAt(f *fields.Codec, at *time.Time) {
	var ms int64
	if !at.IsZero() {
		ms = at.UnixMilli()
	}
	f.Int(&ms)
	if f.Reading() {
		*at = time.Time{}
		if ms != 0 {
			*at = time.UnixMilli(ms)
		}
	}
}

// UserRow encodes or decodes a HiveHub user. Commands and the store use the same encoding.
func UserRow(f *fields.Codec, u *hivehub.UserRow) {
	fields.Text(f, &u.UserID, MaxTextBytes)
	fields.Text(f, &u.Status, MaxTextBytes)
	fields.Text(f, &u.Plan, MaxTextBytes)
	if n := f.Length(2, 2); !f.Failed() && n != 2 {
		f.Fail(fields.Malformed("%d sets of limits, not 2", n))
	}
	fields.Value(f, &u.Explicit)
	fields.Value(f, &u.Limits)
	f.Uint(&u.LimitVersion)
	fields.Text(f, &u.Period, MaxTextBytes)
	f.Int(&u.ResetsAtMs)
}

func keyRow(f *fields.Codec, k *hivehub.KeyRow) {
	fields.Text(f, &k.KeyID, MaxTextBytes)
	fields.Text(f, &k.UserID, MaxTextBytes)
	fields.Text(f, &k.Name, MaxTextBytes)
	fields.Text(f, &k.Kind, MaxTextBytes)
	f.Fixed(k.SecretSHA256[:])
	fields.Value(f, &k.Permissions)
	f.Int(&k.CreatedAtMs)
	f.Int(&k.ExpiresAtMs)
	f.Int(&k.RevokedAtMs)
}

func cursorMove(f *fields.Codec, move *hivehub.CursorMove) {
	fields.Text(f, &move.From, hivehub.MaxCursor)
	fields.Text(f, &move.To, hivehub.MaxCursor)
}
