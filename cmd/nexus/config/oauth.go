package config

import (
	"reflect"
	"strings"

	"github.com/hivellm/nexus/api"
)

// OAuthSettings returns the settings of OAuth, nil if it is off.
func (c *Config) OAuthSettings() *api.OAuthSettings {
	if c.OAuth.Issuer == "" {
		return nil
	}
	return &c.OAuth
}

func oauthScopes(c *Config, text string) error {
	c.OAuth.Scopes = append([]string{}, strings.Fields(strings.ReplaceAll(text, ",", " "))...) // an empty list is not the default
	return nil
}

func (c *Config) checkOAuth(where string) error {
	if reflect.ValueOf(c.OAuth).IsZero() {
		return nil
	}
	if err := c.OAuth.Check(); err != nil {
		return &Error{where, err.Error()}
	}
	if c.OAuth.TenantBy == "user" && c.HiveHub.URL == "" {
		return &Error{where, `oauth.tenant_by = "user" requires hivehub.url`}
	}
	return nil
}

// sharedOAuth returns what Shared adds while OAuth is on.
func (c *Config) sharedOAuth() map[string]any {
	o := c.OAuth.WithDefaults()
	values := map[string]any{
		"oauth.jwks_url": o.KeysURL, "oauth.resource": o.Resource, "oauth.audience": o.Audience, "oauth.metadata_url": o.MetadataURL,
		"oauth.scopes": append([]string{}, o.Scopes...), "oauth.tenant_claim": o.TenantClaim, "oauth.tenant_by": o.TenantBy,
		"oauth.permissions_claim": o.PermissionsClaim, "oauth.databases_claim": o.DatabasesClaim, "oauth.memory_scope_claim": o.MemoryScopeClaim,
	}
	if o.DataRoleClaim != "" { // earlier releases do not know the keys
		values["oauth.data_role_claim"], values["oauth.attribute_claims"] = o.DataRoleClaim, o.AttributeClaims
	}
	if o.AcceptAtHash { // earlier releases do not know the key
		values["oauth.accept_at_hash"] = true
	}
	return values
}
