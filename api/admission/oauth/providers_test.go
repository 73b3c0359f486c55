package oauth

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/hivellm/nexus/scripts/test/oidctest"
)

func TestKeysURL_NeedsOnlyTheIssuerAndItsKeys(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		realm, found := strings.CutSuffix(r.URL.Path, "/.well-known/openid-configuration")
		scheme := "http"
		switch {
		case strings.HasSuffix(realm, "/failing") && !found:
			w.WriteHeader(http.StatusInternalServerError)
			return
		case !found:
			fmt.Fprint(w, "<html>")
			return
		case realm == "/foreign":
			realm = "/other"
		case realm == "/unsafe":
			scheme = "ftp"
		}
		fmt.Fprintf(w, `{"issuer": "http://%s%s", "jwks_uri": "%s://%[1]s/keys"}`, r.Host, realm, scheme)
	}))
	defer server.Close()
	found := server.URL + "/keys <nil>"
	for realm, want := range map[string]string{"": found, "/a/v2.0/": found, "/failing": found, "/foreign": "describes the issuer", "/unsafe": "must begin with https"} {
		if got := fmt.Sprintln(Settings{Issuer: server.URL + realm}.keysURL(t.Context(), newClient())); !strings.Contains(got, want) {
			t.Errorf("%q: got %s, want %s", realm, got, want)
		}
	}
}

func TestExplain_ReadsProvidersClaimsAsVerifyDoes(t *testing.T) {
	t.Parallel()
	p := oidctest.Start(t, nil)
	type object = map[string]any
	roles := object{"nexus.read": object{"7": "acme.example"}, "nexus.write": object{"8": "other.example"}}
	for name, c := range map[string]struct {
		tenantClaim, permissionsClaim string
		claims                        object
		want                          string // the tenant and the words, or the reason
	}{
		"the audience as a prefix":   {"tenant", "", usual("scope", oidctest.Resource+"/nexus.read"), "t1 [nexus.read]"},
		"the prefix of oauth.scopes": {"tenant", "", usual("scope", "graph/audit.read staging/nexus.write"), "t1 [audit.read]"},
		"another server's scope":     {"tenant", "", usual("scope", "staging/nexus.write"), "grants no permission"},
		"an organization":            {"org", "", usual("org", object{"acme": object{"id": "1"}}), "acme [nexus.read]"},
		"two organizations":          {"org", "", usual("org", object{"a": object{}, "b": object{}}), "exactly one value"},
		"an organization's fields":   {"org", "", usual("org", object{"name": "acme"}), "exactly one value"},
		"scopes and roles":           {"tenant", "scp, roles", usual("scp", "nexus.read", "roles", []string{"audit.read"}), "t1 [audit.read nexus.read]"},
		"an application's roles":     {"tenant", "scp,roles", usual("roles", []string{"nexus.write"}), "t1 [nexus.write]"},
		"roles by organization":      {zitadelOwner + "name", "roles", usual(zitadelOwner+"name", "Acme", zitadelOwner+"id", "7", "roles", roles), "Acme [nexus.read]"},
		"those in a list":            {"tenant", "roles", usual("tenant", "acme.example", zitadelOwner+"id", "8", "roles", []any{roles}), "acme.example [nexus.read]"},
		"an ID token":                {"tenant", "", usual("at_hash", "77QmUPtjPfzWtF2AnpK9RQ"), "an ID token"},
		"Zitadel's ID token":         {zitadelOwner + "id", "roles", usual(zitadelOwner+"id", "7", "roles", roles, "auth_time", 1), "an ID token"},
		"Keycloak's auth_time":       {"tenant", "", usual("auth_time", 1, "nonce", "n"), "t1 [nexus.read]"},
		"a group of Entra ID":        {"groups", "scp,roles", usual("tid", "same", "groups", []string{"0a1b"}, "scp", "nexus.read"), "0a1b [nexus.read]"},
		"a role that is off":         {"tenant", "roles", usual("roles", object{"nexus.write": false}), "grants no permission"},
		"expired":                    {"tenant", "", usual("exp", 1), "has expired"},
	} {
		s := settingsOf(p.URL)
		s.TenantClaim, s.PermissionsClaim, s.Scopes = c.tenantClaim, c.permissionsClaim, []string{"graph/nexus.read", "staging/photos"}
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			token := p.Token(c.claims)
			e := s.Explain(t.Context(), token)
			got := e.Reason
			if e.Valid {
				got = fmt.Sprintln(e.Tenant, e.Words)
			}
			if _, err := start(t, s).Verify(token); !strings.Contains(got, c.want) || e.Valid != (err == nil) || e.Valid != (len(e.Permissions) > 0) {
				t.Errorf("got %+v and from Verify %v, want %s", e, err, c.want)
			}
		})
	}
	if e := settingsOf(p.URL).Explain(t.Context(), oidctest.Start(t, nil).Token(usual("iss", p.URL))); e.Reason != errUnknownKey.Error() {
		t.Errorf("signed by another provider: got %+v", e)
	}
}

func TestVerify_AcceptsAtHashWithTheSetting(t *testing.T) {
	t.Parallel()
	p := oidctest.Start(t, nil)
	s := settingsOf(p.URL)
	if _, err := start(t, s).Verify(p.Token(usual("at_hash", "a"))); !strings.Contains(fmt.Sprint(err), "oauth.accept_at_hash") {
		t.Errorf("without the setting: got %v, want its name", err)
	}
	s.AcceptAtHash = true
	for claim, accepted := range map[string]bool{"at_hash": true, "c_hash": false} {
		if _, err := start(t, s).Verify(p.Token(usual(claim, "a"))); (err == nil) != accepted {
			t.Errorf("with the setting and %s: got %v", claim, err)
		}
	}
}

func TestScopesFor_AddsOneThatGrantsThePermission(t *testing.T) {
	s := Settings{Scopes: []string{"api://n/nexus.read", "openid"}}
	for permission, added := range map[string][]string{
		"cypher.read": nil, "key.write": nil, "": nil, "cypher.write": {"api://n/nexus.write"}, "database.write": {"api://n/database.write"},
	} {
		if got := ScopesFor(s, permission); !slices.Equal(got, slices.Concat(s.Scopes, added)) {
			t.Errorf("%q: got %v", permission, got)
		}
	}
}
