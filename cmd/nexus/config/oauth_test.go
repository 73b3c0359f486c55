package config

import (
	"maps"
	"reflect"
	"strings"
	"testing"
)

func loadOAuth(t *testing.T, changes map[string]string) (*Config, error) {
	environment := map[string]string{
		"ISSUER": "https://id.example/realms/a", "RESOURCE": "https://nexus.example/mcp", "METADATA_URL": "https://example.com/nexus.json", "TENANT_CLAIM": "org",
	}
	maps.Copy(environment, changes)
	return Load(write(t, completeFile), func(name string) (string, bool) {
		value, ok := environment[strings.TrimPrefix(name, "NEXUS_OAUTH_")]
		return value, ok
	}, nil)
}

func TestOAuth_InvalidSettingsAreNamed(t *testing.T) {
	for _, c := range []struct{ name, value, want string }{
		{"ISSUER", "", "oauth.issuer is required"},
		{"TENANT_CLAIM", "", "oauth.tenant_claim is required"},
		{"ISSUER", "http://id.example", "must begin with https://"},
		{"JWKS_URL", "http://id.example/keys", "oauth.jwks_url"},
		{"RESOURCE", "nexus.example/mcp", "oauth.resource"},
		{"RESOURCE", "https://nexus.example/mcp?profile=memory", "without a query"},
		{"METADATA_URL", `https://example.com/a"b`, "oauth.metadata_url"},
		{"SCOPES", `a"b`, "oauth.scopes"},
		{"TENANT_BY", "email", "oauth.tenant_by"},
	} {
		if _, err := loadOAuth(t, map[string]string{c.name: c.value}); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s=%s: got %v, want %q", c.name, c.value, err, c.want)
		}
	}
	if off, err := Load(write(t, completeFile), noEnvironment, nil); err != nil || off.OAuthSettings() != nil {
		t.Errorf("OAuth is not off by default; error %v", err)
	}
}

func TestOAuth_InvitationsCarryTheSettings(t *testing.T) {
	c, err := loadOAuth(t, map[string]string{"SCOPES": "a,b", "TENANT_BY": "name", "MEMORY_SCOPE_CLAIM": "sub"})
	if err != nil {
		t.Fatal(err)
	}
	invited := defaults()
	for key, value := range c.SharedChanges() {
		if list, ok := value.([]string); ok {
			value = strings.Join(list, ",")
		}
		if s, _ := lookup(key); strings.HasPrefix(key, "oauth.") {
			err = s.set(invited, value.(string))
		}
	}
	if got, want := invited.OAuth.WithDefaults(), c.OAuth.WithDefaults(); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v and error %v, want %+v", got, err, want)
	}
}
