package api_test

import (
	"encoding/base64"
	"strings"
	"testing"
	"time"

	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/api/admission/control"
	"github.com/hivellm/nexus/api/admission/oauth"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/audit"
	"github.com/hivellm/nexus/scripts/test/oidctest"
	"github.com/hivellm/nexus/tenancy"
)

// TestFrontends_TreatTokensAsKeys runs the rows of the matrix with an access token in place of the key, where one can stand
// for it, and adds rows of invalid tokens. Each group has a node of its own, whose settings bind its tokens.
func TestFrontends_TreatTokensAsKeys(t *testing.T) {
	provider := oidctest.Start(t, nil)
	unnamed := records{"authenticate", "authenticate", "authenticate", "authenticate"}
	invalid := []row{
		{"expired", expired, writing, audit.Denied, "INVALID_TOKEN", free, unnamed},
		{"unsigned", unsigned, writing, audit.Denied, "INVALID_TOKEN", free, unnamed},
		{"foreign audience", foreign, writing, audit.Denied, "INVALID_TOKEN", free, unnamed},
	}
	for name, group := range map[string]struct {
		settings api.OAuthSettings
		rows     []row
	}{
		"unbound":   {rows: rowsOf(permitted, otherwise, withoutRate, withoutMonthly, suspended)},
		"invalid":   {rows: invalid},
		"databases": {api.OAuthSettings{DatabasesClaim: "databases"}, rowsOf(inDatabase, elsewhere)},
		"scope":     {api.OAuthSettings{MemoryScopeClaim: "sub"}, rowsOf(inScope)},
	} {
		t.Run(name, func(t *testing.T) {
			s := group.settings
			s.Issuer, s.Resource, s.MetadataURL, s.TenantClaim = provider.URL, oidctest.Resource, oidctest.Resource, "tenant"
			n := nodeOf(apitest.StartWith(t, 1, apitest.Options{Configure: func(_ string, c *api.Config) { c.OAuth = &s }}))
			runMatrix(t, n, group.rows, withToken(provider))
		})
	}
}

// withToken is newAccount with a token in place of the key.
func withToken(provider *oidctest.Provider) func(*testing.T, *node, caller, tenancy.Permission) *account {
	return func(t *testing.T, n *node, c caller, permission tenancy.Permission) *account {
		a := newAccount(t, n, c, permission)
		a.key, a.keyID = tokenLike(provider, succeeded(n.Service.Authenticate(a.key)), c), "oauth:"+a.tenant+":"+oidctest.Subject
		return a
	}
}

// tokenLike returns a token with the rights of a key, and of a size that a user's groups can give it.
func tokenLike(provider *oidctest.Provider, key tenancy.Principal, c caller) string {
	scopes := []string{"openid", "mcp.recall"}
	for _, f := range tenancy.Permissions() {
		if key.Allows(f) || c == inScope {
			scopes = append(scopes, f.Name())
		}
	}
	claims := map[string]any{
		"tenant": key.Tenant().String(), "scope": strings.Join(scopes, " "), "databases": key.Binding().Databases(), "groups": strings.Repeat("group ", 1500),
	}
	switch c {
	case expired:
		claims["exp"] = time.Now().Unix() - 1
	case foreign:
		claims["aud"] = "https://other.example/mcp"
	case unsigned:
		return base64.RawURLEncoding.EncodeToString([]byte(`{"alg":"none"}`)) + "." + strings.Split(provider.Token(claims), ".")[1] + "."
	}
	return provider.Token(claims)
}

func TestToken_NamesAUserOfTheHub(t *testing.T) {
	provider, hub := oidctest.Start(t, nil), &oneUserHub{}
	n := startPublishedWith(t, hub, control.Published{}, func(_ string, c *api.Config) {
		c.OAuth = &api.OAuthSettings{Issuer: provider.URL, Resource: oidctest.Resource, MetadataURL: oidctest.Resource, TenantClaim: "sub", TenantBy: oauth.ByUser}
	})
	tenant := n.Machine.Hub().Tenant(hubUser)
	token := func(user string) string { return provider.Token(map[string]any{"sub": user, "scope": "nexus.read"}) }
	if got := apitest.Authenticate(t, n.Node, token(hubUser)).Tenant(); got != tenant {
		t.Errorf("got the tenant %s, want %s", got, tenant)
	}
	if _, err := n.Service.Authenticate(token(tenant.String())); apierror.CodeOf(err) != apierror.InvalidToken {
		t.Errorf("an unknown user: got %v", err)
	}
	addWitness(n)
	hub.cancelled.Store(true)
	apitest.WaitFor(t, "the hub's suspension", func() bool {
		_, err := n.Service.Authenticate(token(hubUser))
		return apierror.CodeOf(err) == apierror.TenantSuspended
	})
}
