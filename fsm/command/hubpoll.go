package command

import (
	"github.com/hivellm/nexus/fsm/fields"
	"github.com/hivellm/nexus/hivehub"
)

// HubPoll is what the leader learned from the hub by the published contract. The hub's answers have no version, so the
// order of the log decides.
type HubPoll struct {
	Header
	Poll hivehub.Poll
}

func (*HubPoll) kind() kind { return kindHubPoll }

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
}

// ValidatedKey describes a key that the hub accepted, in commands and in the store.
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
