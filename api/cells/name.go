package cells

import (
	"strings"

	"github.com/hivellm/nexus/api/admission/oauth"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/tenancy"
)

// Name is what names a tenant. One field is set; with none it names no tenant.
type Name struct {
	Tenant tenancy.ID `msgpack:",omitempty"`
	// Key is the id of a key, User that of a HiveHub user, and Account a tenant's name.
	Key     string `msgpack:",omitempty"`
	User    string `msgpack:",omitempty"`
	Account string `msgpack:",omitempty"`
}

// route returns the route of a name other than a tenant's id.
func (n Name) route() tenancy.Route {
	switch {
	case n.Key != "":
		return tenancy.RouteOfKey(n.Key)
	case n.User != "":
		return tenancy.RouteOfUser(n.User)
	}
	return tenancy.RouteOfName(n.Account)
}

// local returns the tenant of a name if this cell has, or had, its records; otherwise zero.
func (n Name) local(registry *fsm.Registry) tenancy.ID {
	switch {
	case n.Key != "":
		if record, ok := registry.Key(n.Key); ok {
			return record.Tenant
		}
	case n.User != "":
		return registry.TenantOfUser(n.User)
	case n.Account != "":
		if account, ok := registry.AccountNamed(n.Account); ok {
			return account.ID
		}
	default:
		if _, known := registry.Residence(n.Tenant); known {
			return n.Tenant
		}
	}
	return tenancy.ID{}
}

// The place of the id in a tenant's key (docs/specs/keys.md).
const keyIDFrom, keyIDTo = len("nx_live_"), len("nx_live_") + 16

// nameOfCredential returns what a credential says about its tenant. It proves nothing: the owner authenticates.
func (c *Config) nameOfCredential(registry *fsm.Registry, text string) Name {
	if len(text) > keyIDTo && strings.HasPrefix(text, "nx_") {
		if record, known := registry.Key(text[keyIDFrom:keyIDTo]); known && !record.Tenant.IsZero() { // the usual case, without parsing
			return Name{Tenant: record.Tenant}
		}
	}
	if key, own := tenancy.ParseCredential(text).Key(); own {
		if key.Kind == tenancy.KeyOperator {
			return Name{}
		}
		return Name{Key: key.ID}
	}
	if c.Tokens != nil && oauth.IsToken(text) {
		return c.nameOfToken(text)
	}
	if key, ok := tenancy.ParseHubKey(text); ok && c.Hub() != nil {
		if _, known := registry.Key(key.ID); known || c.Hub().Polls() {
			return Name{Key: key.ID}
		}
	}
	return Name{}
}

func (c *Config) nameOfToken(token string) (n Name) {
	grant, err := c.Tokens.Verify(token)
	if err != nil {
		return n // this cell refuses it
	}
	switch c.Tokens.Settings().TenantBy {
	case oauth.ByName:
		n.Account = grant.Tenant
	case oauth.ByUser:
		n.User = grant.Tenant
	default:
		n.Tenant, _ = tenancy.ParseID(grant.Tenant) // zero if it is none
	}
	return n
}
