package rest_test

import (
	"encoding/base64"
	"maps"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/go-jose/go-jose/v4"
	"github.com/modelcontextprotocol/go-sdk/oauthex"

	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/rest"
	"github.com/hivellm/nexus/scripts/test/oidctest"
)

const metadataURL = "https://example.com/nexus.json"

func newOAuthWorld(t *testing.T) (*world, *oidctest.Provider) {
	provider := oidctest.Start(t, nil)
	cluster := apitest.StartWith(t, 1, apitest.Options{Configure: func(_ string, c *api.Config) {
		c.OAuth = &api.OAuthSettings{Issuer: provider.URL, Resource: oidctest.Resource, MetadataURL: metadataURL, TenantClaim: "tenant"}
	}})
	server := cluster.Nodes[0].HTTP
	return newWorld(t, cluster, server), provider
}

func TestOAuth_ChallengesLeadToTheIssuer(t *testing.T) {
	w, provider := newOAuthWorld(t)
	token := func(tenant, scope string) string {
		return provider.Token(map[string]any{"tenant": tenant, "scope": scope})
	}
	want := func(r *httptest.ResponseRecorder, status int, code, query string) {
		t.Helper()
		expected := map[string]string{"realm": "nexus", "resource_metadata": metadataURL + query, "scope": "nexus.read nexus.write nexus.memory", "error": code}
		maps.DeleteFunc(expected, func(_, value string) bool { return value == "" })
		got, err := oauthex.ParseWWWAuthenticate(r.Header().Values("WWW-Authenticate"))
		if r.Code != status || err != nil || len(got) != 1 || got[0].Scheme != "bearer" || !maps.Equal(got[0].Params, expected) {
			t.Errorf("got %d %s with %v and error %v, want %d with %v", r.Code, r.Body, got, err, status, expected)
		}
	}
	want(w.do("POST", "/mcp", "", ""), 401, "", "")
	want(w.do("POST", "/mcp?scope=a%20b", "", ""), 401, "", "?scope=a%20b")
	want(w.do("POST", `/mcp?a=",error="x`, "", ""), 401, "", "")
	want(w.do("GET", "/stats?database=a", "opaque", ""), 401, "invalid_token", "")
	want(w.do("POST", "/mcp", token("t999", "nexus.read"), ""), 401, "invalid_token", "")
	want(w.do("POST", "/mcp", token(w.tenantA, "openid"), ""), 403, "insufficient_scope", "")
	want(w.do("POST", "/cypher", token(w.tenantA, "nexus.read"), `{"query":"CREATE ()"}`), 403, "insufficient_scope", "")
	if r := w.do("GET", "/admin/keys", w.keyA, ""); r.Code != 403 || r.Header().Get("WWW-Authenticate") != "" {
		t.Errorf("a key without a permission: got %d with %v", r.Code, r.Header())
	}

	all := token(w.tenantA, "nexus.write key.derive key.write backup")
	for _, r := range rest.Routes {
		if r.Permission().Administrative() || strings.HasPrefix(r.Path(), "/keys/derived") {
			w.refused(w.do(r.Method(), r.Path(), all, ""), 403, "FUNCTION_NOT_ALLOWED")
		}
	}
	provider.Down.Store(true)
	w.cypher(all, "CREATE (:Mine)")
	wantIn(w, w.cypher(token(w.tenantB, "nexus.read"), "MATCH (n) RETURN count(n)"), `"rows":[[0]]`)
	w.want(w.do("POST", pathQuery, base64.StdEncoding.EncodeToString([]byte(all)), statement("RETURN 1")), 202) // as Neo4j's clients send it
	provider.AddKey(jose.ES256)
	w.refused(w.do("GET", "/stats", token(w.tenantA, "nexus.read"), ""), 503, "NOT_READY")
	w.cypher(w.keyA, "RETURN 1")
}

// testOAuthIsOff: a node without the settings takes a token for an invalid key, and names no issuer.
func testOAuthIsOff(t *testing.T, w *world) {
	r := w.do("POST", "/mcp", oidctest.Start(t, nil).Token(map[string]any{"tenant": w.tenantA, "scope": "nexus.read"}), "")
	if w.refused(r, 401, "INVALID_TOKEN"); r.Header().Get("WWW-Authenticate") != `Bearer realm="nexus"` {
		t.Errorf("got the challenge %q", r.Header().Get("WWW-Authenticate"))
	}
}
