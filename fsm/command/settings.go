package command

import (
	"github.com/hivellm/nexus/fsm/fields"
	"github.com/hivellm/nexus/tenancy"
)

// The commands that create or change tenants have a second kind, which ends with the tenant's settings.

func kindWithSettings(s tenancy.Settings, without, with kind) kind {
	if s.IsZero() {
		return without
	}
	return with
}

// someSettings marks a command that is about to be decoded as one with settings.
func someSettings() tenancy.Settings { return tenancy.Settings{Cypher: new(tenancy.Cypher)} }

// settingsField encodes or decodes the setting cypher alone as a text, and others as an array of optional texts.
func settingsField(f *fields.Codec, s *tenancy.Settings) {
	if s.IsZero() {
		return
	}
	if !f.Array(s.Isolation != nil) {
		fields.Text(f, s.Cypher, maxWordBytes)
		return
	}
	const count = 2
	if f.Length(count, count) != count {
		f.Fail(fields.Malformed("too few settings"))
	}
	if f.Reading() {
		*s = tenancy.Settings{}
	}
	fields.Optional(f, &s.Cypher, func(f *fields.Codec, c *tenancy.Cypher) { fields.Text(f, c, maxWordBytes) })
	fields.Optional(f, &s.Isolation, func(f *fields.Codec, i *tenancy.Isolation) { fields.Text(f, i, maxWordBytes) })
	if s.Isolation == nil {
		f.Fail(fields.Malformed("an array of settings without isolation"))
	}
}

// hasAccountWithSettings reports whether a command has an account that earlier releases cannot decode.
func hasAccountWithSettings(c Command) bool {
	switch c := c.(type) {
	case *AdoptTenant:
		return c.Account.HasNewFields()
	case *UpdateTenant:
		return c.Account.HasNewFields()
	case *BeginArrival:
		return c.Account.HasNewFields()
	case *SealArrival:
		return c.Account.HasNewFields()
	}
	return false
}
