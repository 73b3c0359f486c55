package command

import (
	"slices"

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
	fields.Text(f, &k.ID, hivehub.MaxValidatedKeyID)
	f.Fixed(k.Hash[:])
	fields.Text(f, &k.UserID, MaxTextBytes)
	fields.Text(f, &k.HubID, MaxTextBytes)
	fields.Value(f, &k.Permissions)
	f.Int(&k.ValidatedAtMs)
	f.Int(&k.ExpiresAtMs)
}

// HubUpdate carries the results of polling HiveHub that a HubPoll has no fields for.
type HubUpdate struct {
	Header
	Update hivehub.Update
}

func (*HubUpdate) kind() kind { return kindHubUpdate }

func (c *HubUpdate) fields(f *fields.Codec) {
	fields.List(f, &c.Update.Keys, maxHubRows, func(f *fields.Codec, key *hivehub.KeyUpdate) {
		fields.Text(f, &key.KeyID, MaxTextBytes)
		fields.Value(f, &key.Permissions)
		f.Int(&key.ExpiresAtMs)
		f.Bool(&key.Revoked)
	})
	fields.List(f, &c.Update.Readings, maxHubRows, func(f *fields.Codec, reading *hivehub.Reading) {
		fields.Text(f, &reading.UserID, MaxTextBytes)
		HubSize(f, &reading.Shown)
		HubCredits(f, &reading.Credits)
	})
	fields.List(f, &c.Update.Reports, maxHubRows, func(f *fields.Codec, report *hivehub.UserReport) {
		fields.Text(f, &report.UserID, MaxTextBytes)
		HubReported(f, &report.Reported)
	})
}

// HubSize encodes or decodes what a user stores, as three fields. Commands and the store use the same encoding.
func HubSize(f *fields.Codec, size *hivehub.Size) {
	f.Uint(&size.Nodes)
	f.Uint(&size.Relationships)
	f.Uint(&size.StorageMB)
}

// HubReported encodes or decodes what was reported of a user, as fourteen fields. Commands and the store use the same encoding.
func HubReported(f *fields.Codec, reported *hivehub.Reported) {
	HubSize(f, &reported.Highest)
	HubSize(f, &reported.Last.Before)
	HubSize(f, &reported.Last.From)
	HubSize(f, &reported.Last.To)
	f.Bool(&reported.Last.Received)
	f.Bool(&reported.Last.Overdue)
}

// HubCredits encodes or decodes a user's credits, as three fields. Commands and the store use the same encoding.
func HubCredits(f *fields.Codec, credits *hivehub.Credits) {
	f.Uint(&credits.Available)
	f.Uint(&credits.Total)
	f.Uint(&credits.Used)
}

// hasHubKey reports whether a command stores a key that HiveHub generated.
func hasHubKey(c Command) bool {
	ofHub := func(key tenancy.KeyRecord) bool { return key.Narrowing.HubID != "" }
	switch c := c.(type) {
	case *CreateKey:
		return ofHub(c.Record)
	case *AddArrivingRecords:
		return slices.ContainsFunc(c.Keys, ofHub)
	}
	return false
}
