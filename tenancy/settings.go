package tenancy

import "cmp"

// Settings are values for the settings of a tenant. A nil field stands for the default in a new tenant,
// and for no change otherwise.
type Settings struct {
	Cypher    *Cypher    `msgpack:",omitempty"`
	Isolation *Isolation `msgpack:",omitempty"`
}

// IsZero reports whether no setting has a value.
func (s Settings) IsZero() bool { return s == Settings{} }

// Or returns the settings, with those of other where they have no value.
func (s Settings) Or(other Settings) Settings {
	return Settings{cmp.Or(s.Cypher, other.Cypher), cmp.Or(s.Isolation, other.Isolation)}
}

// WithoutDefaults returns the settings without the values that a new tenant has anyway.
func (s Settings) WithoutDefaults() Settings { return s.Apply(Account{}).Settings() }

// Apply returns the account with the settings.
func (s Settings) Apply(a Account) Account {
	a.Cypher = *cmp.Or(s.Cypher, &a.Cypher)
	a.Isolation = *cmp.Or(s.Isolation, &a.Isolation)
	return a
}

// Settings returns those of the account's settings that do not have their default.
func (a Account) Settings() (s Settings) {
	if a.Cypher != CypherNexus {
		s.Cypher = new(a.Cypher)
	}
	if a.Isolation != Serializable {
		s.Isolation = new(a.Isolation)
	}
	return s
}
