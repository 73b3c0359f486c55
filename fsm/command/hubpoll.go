package command

import (
	"github.com/hivellm/nexus/fsm/fields"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
)

// HubPoll carries the results of polling HiveHub's published API. Those results have no version numbers, so the one
// that is later in the log wins.
type HubPoll struct {
	Header
	Poll hivehub.Poll
	// Settings are those of the tenants that the command creates.
	Settings tenancy.Settings
}

func (c *HubPoll) kind() kind {
	return kindWithSettings(c.Settings, kindHubPoll, kindHubPollWithSettings)
}

func (c *HubPoll) fields(f *fields.Codec) {
	text := func(f *fields.Codec, s *string) { fields.Text(f, s, MaxTextBytes) }
	fields.List(f, &c.Poll.Users, maxHubRows, UserRow)
	fields.List(f, &c.Poll.Checks, maxHubRows, func(f *fields.Codec, check *hivehub.UserCheck) {
		text(f, &check.UserID)
		f.Int(&check.AtMs)
	})
	fields.List(f, &c.Poll.NewMonth, maxHubRows, text)
	fields.List(f, &c.Poll.Keys, maxHubRows, ValidatedKey)
	fields.List(f, &c.Poll.RejectedKeys, maxHubRows, text)
	f.Int(&c.Poll.ForgetKeysBeforeMs)
	f.Int(&c.Poll.ContactMs)
	settingsField(f, &c.Settings)
}

// ValidatedKey encodes or decodes an API key that HiveHub accepted. Commands and the store use the same encoding.
func ValidatedKey(f *fields.Codec, k *hivehub.ValidatedKey) {
	fields.Text(f, &k.ID, maxValidatedKeyID)
	f.Fixed(k.Hash[:])
	fields.Text(f, &k.UserID, MaxTextBytes)
	fields.Text(f, &k.HubID, MaxTextBytes)
	fields.Value(f, &k.Functions)
	f.Int(&k.ValidatedAtMs)
	f.Int(&k.ExpiresAtMs)
}

// maxValidatedKeyID bounds the id of a validated key, in bytes.
const maxValidatedKeyID = 128
