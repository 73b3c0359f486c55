package cli_test

import (
	"context"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/modelcontextprotocol/go-sdk/auth"
	"github.com/modelcontextprotocol/go-sdk/mcp"
	"github.com/modelcontextprotocol/go-sdk/oauthex"

	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/cmd/nexus/config"
	"github.com/hivellm/nexus/cmd/nexus/node"
	"github.com/hivellm/nexus/scripts/test/oidctest"
)

// runNode runs a node until the test ends. The result returns the URL of a listener by its name in the log.
func runNode(t *testing.T, c *config.Config) func(listener string) *url.URL {
	var log apitest.Logged
	ctx, stop := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() {
		ended <- node.Reloading{}.Run(ctx, c, node.Release{Version: "test"}, slog.New(slog.NewTextHandler(&log, nil)))
	}()
	t.Cleanup(func() {
		stop()
		if err := <-ended; err != nil || t.Failed() {
			t.Errorf("the node ended with %v; its log:\n%s", err, &log)
		}
	})
	apitest.WaitFor(t, "the node", func() bool { return log.Count("node started") > 0 })
	return func(listener string) *url.URL {
		return &url.URL{Scheme: "http", Host: regexp.MustCompile(" " + listener + `=(\S+)`).FindStringSubmatch(log.String())[1]}
	}
}

// serveBehindProxy runs a node with OAuth behind a proxy, as the manual describes it, and returns the URLs of the proxy and of
// the node's client port.
func serveBehindProxy(t *testing.T, issuer string) (public, direct string) {
	proxy := httptest.NewUnstartedServer(nil)
	t.Cleanup(proxy.Close)
	public = "http://" + proxy.Listener.Addr().String()
	c := config.Standalone(t.TempDir())
	c.HTTP.Listen, c.HealthListen, c.AuthRequired = "127.0.0.1:0", "127.0.0.1:0", true
	c.OAuth = api.OAuthSettings{Issuer: issuer, Resource: public + "/mcp", MetadataURL: public + api.OAuthMetadataPath + "/mcp", TenantClaim: "org", TenantBy: "name"}
	to := runNode(t, c)
	routes := http.NewServeMux()
	routes.Handle("/mcp", httputil.NewSingleHostReverseProxy(to("http")))
	routes.Handle(api.OAuthMetadataPath+"/", httputil.NewSingleHostReverseProxy(to("health")))
	proxy.Config.Handler = routes
	proxy.Start()
	return public, to("http").String()
}

// TestOAuth_TheSDKsClientFindsTheIssuerSignsInAndCallsATool: the client is told only the URL of /mcp and its own registration.
func TestOAuth_TheSDKsClientFindsTheIssuerSignsInAndCallsATool(t *testing.T) {
	provider := oidctest.Start(t, map[string]any{"org": node.StandaloneTenant})
	public, direct := serveBehindProxy(t, provider.URL)
	for query, version := range map[string]string{"": "2025-11-25", "?profile=memory&scope=user%2017": "2026-07-28"} {
		handler, err := auth.NewAuthorizationCodeHandler(&auth.AuthorizationCodeHandlerConfig{
			PreregisteredClient: &oauthex.ClientCredentials{ClientID: oidctest.ClientID}, RedirectURL: oidctest.Callback,
			AuthorizationCodeFetcher: func(_ context.Context, args *auth.AuthorizationArgs) (*auth.AuthorizationResult, error) {
				back, err := provider.Login(args.URL)
				return &auth.AuthorizationResult{Code: back.Get("code"), State: back.Get("state"), Iss: back.Get("iss")}, err
			},
		})
		if err != nil {
			t.Fatal(err)
		}
		transport := &mcp.StreamableClientTransport{Endpoint: public + "/mcp" + query, OAuthHandler: handler, MaxRetries: -1}
		session, err := mcp.NewClient(&mcp.Implementation{Name: "test", Version: "1"}, nil).Connect(t.Context(), transport, &mcp.ClientSessionOptions{ProtocolVersion: version})
		if err != nil {
			t.Fatalf("connect to /mcp%s: %v", query, err)
		}
		call := func(tool string, arguments map[string]any) string {
			result, err := session.CallTool(t.Context(), &mcp.CallToolParams{Name: tool, Arguments: arguments})
			if err != nil || result.IsError {
				t.Fatalf("%s: got %+v and error %v", tool, result, err)
			}
			return result.Content[0].(*mcp.TextContent).Text
		}
		call("remember", map[string]any{"entities": []any{map[string]any{"name": "Ann", "observations": []string{"likes " + version}}}})
		if got := call("recall", map[string]any{"query": "What does Ann like?"}); strings.Count(got, "likes 202") != 1 || !strings.Contains(got, version) {
			t.Errorf("/mcp%s: recall gave %s", query, got)
		}
		if err := session.Close(); err != nil {
			t.Error(err)
		}
	}

	for _, path := range []string{api.OAuthMetadataPath, api.OAuthMetadataPath + "/mcp", "/mcp"} {
		response, err := http.Get(direct + path)
		if err != nil || response.Body.Close() != nil || response.StatusCode != http.StatusUnauthorized {
			t.Errorf("%s on the client port: got %v and error %v, want 401", path, response, err)
		}
	}
}

func TestOAuth_AToolBeyondTheScopeGetsAChallenge(t *testing.T) {
	provider := oidctest.Start(t, nil)
	public, _ := serveBehindProxy(t, provider.URL)
	token := provider.Token(map[string]any{"org": node.StandaloneTenant, "scope": "nexus.read", "aud": public + "/mcp"})
	for tool, status := range map[string]int{"read_cypher": 200, "write_cypher": 403, "no_such_tool": 200} {
		for _, meta := range []string{`{}`, `{"progressToken":1}`} {
			body := `{"jsonrpc":"2.0","id":1,"method":"tools/call","params":{"name":"` + tool + `","arguments":{"query":"RETURN 1"},"_meta":` + meta + `}}`
			request, err := http.NewRequestWithContext(t.Context(), http.MethodPost, public+"/mcp", strings.NewReader(body))
			if err != nil {
				t.Fatal(err)
			}
			request.Host = "nexus.example"
			request.Header = http.Header{"Authorization": {"Bearer " + token}, "Content-Type": {"application/json"}, "Accept": {"application/json, text/event-stream"}}
			response, err := http.DefaultClient.Do(request)
			if err != nil || response.Body.Close() != nil || response.StatusCode != status ||
				strings.Contains(response.Header.Get("WWW-Authenticate"), "insufficient_scope") != (status == 403) {
				t.Errorf("%s with %s: got %v and error %v, want %d", tool, meta, response, err, status)
			}
		}
	}
}
