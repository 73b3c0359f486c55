package oauth

import (
	"context"
	"encoding/base64"
	"errors"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-jose/go-jose/v4"
	"go.uber.org/goleak"

	"github.com/hivellm/nexus/scripts/test/oidctest"
	"github.com/hivellm/nexus/tenancy"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

var discarded = slog.New(slog.DiscardHandler)

func settingsOf(issuer string) Settings {
	return Settings{Issuer: issuer, Resource: oidctest.Resource, MetadataURL: "https://nexus.example" + MetadataPath, TenantClaim: "tenant"}
}

func start(t testing.TB, s Settings) *Verifier {
	t.Helper()
	v, err := NewVerifier(s, nil, discarded)
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() { v.Run(ctx) })
	t.Cleanup(func() { stop(); running.Wait() })
	return v
}

// usual returns the claims of a valid token, changed by pairs of a name and a value.
func usual(changes ...any) map[string]any {
	claims := map[string]any{"tenant": "t1", "scope": "openid nexus.read"}
	for pair := range slices.Chunk(changes, 2) {
		claims[pair[0].(string)] = pair[1]
	}
	return claims
}

func TestVerify_RefusesWithTheReason(t *testing.T) {
	t.Parallel()
	p := oidctest.Start(t, nil)
	v, now := start(t, settingsOf(p.URL)), time.Now().Unix()
	valid, other := strings.Split(p.Token(usual()), "."), strings.Split(p.Token(usual("tenant", "t2")), ".")
	if _, err := v.Verify(strings.Join(valid, ".")); err != nil {
		t.Fatal(err)
	}
	withHeader := func(header string) string {
		return base64.RawURLEncoding.EncodeToString([]byte(header)) + "." + valid[1] + "."
	}
	asked := p.Requests.Load()
	for name, c := range map[string]struct{ token, reason string }{
		"expired":              {p.Token(usual("exp", now)), "has expired"},
		"without an expiry":    {p.Token(usual("exp", nil)), "lacks the claim exp"},
		"expiry as text":       {p.Token(usual("exp", "never")), "malformed"},
		"early":                {p.Token(usual("nbf", now+600)), "not valid yet"},
		"foreign audience":     {p.Token(usual("aud", []string{"https://other.example/mcp", oidctest.ClientID})), "audience"},
		"a longer audience":    {p.Token(usual("aud", oidctest.Resource+"2")), "audience"},
		"audience in capitals": {p.Token(usual("aud", nil, "AUD", oidctest.Resource)), "audience"},
		"foreign issuer":       {p.Token(usual("iss", p.URL+"/other")), "issuer"},
		"without a subject":    {p.Token(usual("sub", nil)), "claim sub"},
		"without a tenant":     {p.Token(usual("tenant", nil)), "claim tenant"},
		"with two tenants":     {p.Token(usual("tenant", []string{"t1", "t2"})), "exactly one value"},
		"without permissions":  {p.Token(usual("scope", "openid backup key.write key.derive")), "grants no permission"},
		"a phrase as a role":   {p.Token(usual("scope", []string{"not nexus.write"})), "grants no permission"},
		"bound to a client":    {p.Token(usual("cnf", map[string]string{"jkt": "x"})), "DPoP"},
		"too long":             {p.Token(usual("groups", strings.Repeat("x", MaxTokenBytes))), "bytes"},
		"unsigned":             {withHeader(`{"alg":"none"}`), "must be signed"},
		"a shared secret":      {withHeader(`{"alg":"HS256"}`) + valid[2], "must be signed"},
		"signature cut off":    {valid[0] + "." + valid[1] + ".", "signature is wrong"},
		"other claims":         {valid[0] + "." + other[1] + "." + valid[2], "signature is wrong"},
		"encrypted":            {withHeader(`{"alg":"dir","enc":"A256GCM"}`) + "a.b.c", "encrypted"},
	} {
		if _, err := v.Verify(c.token); !IsToken(c.token) || err == nil || !strings.Contains(err.Error(), c.reason) {
			t.Errorf("%s: got %v, want %q", name, err, c.reason)
		}
	}
	if got := p.Requests.Load() - asked; got != 0 {
		t.Errorf("these tokens caused %d requests to the issuer", got)
	}
	if _, err := v.Verify(oidctest.Start(t, nil).Token(usual("iss", p.URL))); err != errUnknownKey {
		t.Errorf("signed by another provider: got %v", err)
	}
}

func TestVerify_FollowsTheRotationOfKeys(t *testing.T) {
	t.Parallel()
	p := oidctest.Start(t, nil)
	v, first := start(t, settingsOf(p.URL)), p.Token(usual())
	want := func(when, token string, refusal error) {
		t.Helper()
		if _, err := v.Verify(token); err != refusal {
			t.Errorf("%s: got the error %v, want %v", when, err, refusal)
		}
	}
	want("the first key", first, nil)
	p.AddKey(jose.ES256)
	want("a key that was just added", p.Token(usual()), nil)
	want("the first key beside it", first, nil)
	p.AddKey(jose.EdDSA)
	p.WithdrawOldKeys()
	want("a third key", p.Token(usual()), nil)
	want("a token that was accepted before its key was withdrawn", first, errUnknownKey)
}

func TestVerify_WhileTheIssuerIsDown(t *testing.T) {
	t.Parallel()
	p := oidctest.Start(t, nil)
	p.Down.Store(true)
	v := start(t, settingsOf(p.URL))
	want := func(when, subject string, refusal error) {
		t.Helper()
		if _, err := v.Verify(p.Token(usual("sub", subject))); err != refusal {
			t.Errorf("%s: got the error %v, want %v", when, err, refusal)
		}
	}
	want("down from the start", "ann", ErrIssuerDown)
	p.Down.Store(false)
	want("back", "ann", nil)
	p.Down.Store(true)
	want("down, with a known key", "ben", nil)
	p.AddKey(jose.PS256)
	want("down, with a new key", "ben", ErrIssuerDown)
	if status := v.IssuerStatus(); status.Keys != 1 || status.Error == "" {
		t.Errorf("got the status %+v", status)
	}
	p.Down.Store(false)
	want("back, with that key", "ben", nil)
}

type oneTenant struct{ tenancy.Directory }

func (oneTenant) Account(id tenancy.ID) (*tenancy.Account, bool) {
	return &tenancy.Account{ID: tenancy.IDFromNumber(1), Status: tenancy.StatusActive}, id.Number() == 1
}

// TestVerify_ReadsTheClaimsOfKnownProviders has claims in the shapes that those providers document.
func TestVerify_ReadsTheClaimsOfKnownProviders(t *testing.T) {
	t.Parallel()
	p := oidctest.Start(t, nil)
	type object = map[string]any
	for name, c := range map[string]struct {
		settings   Settings
		claims     object
		tenant     string
		has, lacks tenancy.Permission
		databases  []string
		scope      string
	}{
		"Keycloak": {
			Settings{TenantClaim: "organization", PermissionsClaim: "resource_access.nexus.roles"},
			object{"organization": []string{"acme"}, "resource_access": object{"nexus": object{"roles": []string{"uma_protection", "cypher.read"}}}, "aud": []string{"account", oidctest.Resource}},
			"acme", tenancy.PermissionCypherRead, tenancy.PermissionMCPReadCypher, nil, "",
		},
		"Auth0": {
			Settings{TenantClaim: "https://example.com/tenant.id", PermissionsClaim: "permissions", MemoryScopeClaim: "sub"},
			object{"https://example.com/tenant.id": 42, "permissions": []string{"nexus.write"}, "sub": "auth0|a?allow=cypher.read&scope=b"},
			"42", tenancy.PermissionMCPRemember, tenancy.PermissionCypherRead, nil, "auth0|a?allow=cypher.read&scope=b",
		},
		"Entra ID": {
			Settings{TenantClaim: "tid", PermissionsClaim: "scp", DatabasesClaim: "roles"},
			object{"tid": "9188040d", "scp": "nexus.read database.write", "roles": []string{"sales", "neo4j"}, "nbf": time.Now().Unix() + 30},
			"9188040d", tenancy.PermissionDatabaseWrite, tenancy.PermissionMCPExecuteCypher, []string{"sales", "default"}, "",
		},
	} {
		s := c.settings
		s.Issuer, s.Resource, s.MetadataURL, s.KeysURL = p.URL, oidctest.Resource, oidctest.Resource, p.URL+"/keys"
		v := start(t, s)
		grant, err := v.Verify(p.Token(c.claims))
		id, version := grant.KeyID(tenancy.IDFromNumber(1))
		principal, _ := Principal(oneTenant{}, id, version, grant.ExpiresAtMs-1)
		if b := principal.Binding(); err != nil || grant.Tenant != c.tenant || !principal.Allows(c.has) || principal.Allows(c.lacks) ||
			!slices.Equal(b.Databases(), c.databases) || b.Scope() != c.scope || strings.Contains(ShortKeyID(id), "?") {
			t.Errorf("%s: got %+v, %+v and error %v", name, grant, principal, err)
		}
		if _, err := Principal(oneTenant{}, id, version, grant.ExpiresAtMs); !errors.Is(err, tenancy.ErrInvalidToken) {
			t.Errorf("%s: at its expiry the key id gives %v", name, err)
		}
		for _, binds := range []string{s.DatabasesClaim, s.MemoryScopeClaim} {
			c.claims[binds] = nil
			if _, err := v.Verify(p.Token(c.claims)); binds != "" && err == nil {
				t.Errorf("%s: a token without the claim %s was accepted", name, binds)
			}
		}
	}
}

func TestFetchKeySet_NamesWhatIsWrong(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case "/page":
			_, _ = w.Write([]byte("<html>"))
		case "/large":
			_, _ = w.Write(make([]byte, maxDocumentBytes+1))
		case "/loop":
			http.Redirect(w, r, "/loop", http.StatusFound)
		case "/odd": // an unknown type, a shared secret, a key for encryption, a short RSA key, and a usable one
			const x = `"kty":"OKP","crv":"Ed25519","x":"11qYAYKxCrfVS_7TyWQHOg7hcvPapiMlrwIaaPcHURo"`
			_, _ = w.Write([]byte(`{"keys":[{"kty":"AKP"},{"kty":"oct","k":"AAAA"},{"use":"enc",` + x + `},{"kty":"RSA","n":"qqqq","e":"AQAB"},{` + x + `}]}`))
		default:
			http.NotFound(w, r)
		}
	}))
	defer server.Close()
	for path, want := range map[string]string{"/page": "not a JSON Web Key Set", "/large": "more than", "/loop": "too many redirects", "/none": "status 404"} {
		if _, err := (Settings{KeysURL: server.URL + path}).fetchKeySet(t.Context(), newClient()); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", path, err, want)
		}
	}
	if _, err := (Settings{Issuer: server.URL}).fetchKeySet(t.Context(), newClient()); err == nil || !strings.Contains(err.Error(), "oauth.jwks_url") {
		t.Errorf("an issuer without metadata: got %v", err)
	}
	if set, err := (Settings{KeysURL: server.URL + "/odd"}).fetchKeySet(t.Context(), newClient()); err != nil || len(set.keys) != 1 {
		t.Errorf("got %+v and error %v, want the one usable key", set, err)
	}
}

func BenchmarkVerify(b *testing.B) {
	p := oidctest.Start(b, nil)
	v, token := start(b, settingsOf(p.URL)), p.Token(usual("scope", "nexus.read nexus.write nexus.memory"))
	if _, err := v.Verify(token); err != nil { // waits for the keys
		b.Fatal(err)
	}
	for _, first := range []bool{false, true} {
		b.Run(map[bool]string{false: "again", true: "first"}[first], func(b *testing.B) {
			for b.Loop() {
				grant, err := v.Verify(token)
				id, version := grant.KeyID(tenancy.IDFromNumber(1))
				if _, refused := Principal(oneTenant{}, id, version, 0); err != nil || refused != nil {
					b.Fatal(err, refused)
				}
				if first {
					clear(v.issuer.current(time.Now()).verified)
				}
			}
		})
	}
}
