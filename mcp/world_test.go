package mcp_test

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"net/http"
	"strings"
	"testing"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"
	"go.uber.org/goleak"

	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/cmd/nexus/config"
	"github.com/hivellm/nexus/mcp/embedding"
)

func TestMain(m *testing.M) {
	goleak.VerifyTestMain(m)
}

// world is a one-node cluster with two tenants, served over HTTP with MCP.
type world struct {
	t                testing.TB
	cluster          *apitest.Cluster
	node             *apitest.Node
	url              string
	client           *http.Client
	operator         string
	tenantA, tenantB string // tenants' ids
	keyA, keyB       string
}

func newWorld(t testing.TB) *world {
	t.Helper()
	return newWorldWith(t, apitest.Options{})
}

func newWorldWith(t testing.TB, options apitest.Options) *world {
	t.Helper()
	options.MaxBodyBytes = 8 << 20
	cluster := apitest.StartWith(t, 1, options)
	return worldOf(t, cluster, cluster.Nodes[0])
}

func withEmbedders(services ...embedding.Service) apitest.Options {
	return apitest.Options{Settings: func(_ string, c *config.Config) { c.Embedders = services }}
}

// worldOf creates two tenants through a node of a cluster.
func worldOf(t testing.TB, cluster *apitest.Cluster, n *apitest.Node) *world {
	t.Helper()
	w := (&world{t: t, cluster: cluster, operator: cluster.OperatorKey, client: &http.Client{Transport: &http.Transport{}}}).at(n)
	t.Cleanup(w.client.CloseIdleConnections)
	w.tenantA, w.keyA = w.tenant("one")
	w.tenantB, w.keyB = w.tenant("two")
	return w
}

// at returns the same world through another node.
func (w *world) at(n *apitest.Node) *world {
	there := *w
	there.node, there.url = n, "http://"+n.HTTPAddress
	return &there
}

// do sends one HTTP request and returns status, body and headers.
func (w *world) do(method, path, key, body string, headers ...string) (int, string, http.Header) {
	w.t.Helper()
	request, err := http.NewRequest(method, w.url+path, strings.NewReader(body))
	if err != nil {
		w.t.Fatal(err)
	}
	if key != "" {
		request.Header.Set("Authorization", "Bearer "+key)
	}
	for i := 0; i < len(headers); i += 2 {
		if headers[i] == "Host" {
			request.Host = headers[i+1]
		}
		request.Header.Set(headers[i], headers[i+1])
	}
	response, err := w.client.Do(request)
	if err != nil {
		w.t.Fatal(err)
	}
	defer response.Body.Close()
	answer, err := io.ReadAll(response.Body)
	if err != nil {
		w.t.Fatal(err)
	}
	return response.StatusCode, string(answer), response.Header
}

// must sends a request, checks the status and decodes the response.
func (w *world) must(status int, method, path, key, body string) map[string]any {
	w.t.Helper()
	got, answer, _ := w.do(method, path, key, body)
	if got != status {
		w.t.Fatalf("%s %s: status %d %s, want %d", method, path, got, answer, status)
	}
	return decode(w.t, []byte(answer))
}

func decode(t testing.TB, text []byte) map[string]any {
	t.Helper()
	if len(text) == 0 {
		return nil
	}
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.UseNumber()
	var out map[string]any
	if err := decoder.Decode(&out); err != nil {
		t.Fatalf("want a JSON object, got %s: %v", text, err)
	}
	return out
}

func (w *world) tenant(name string) (id, key string) {
	w.t.Helper()
	id = w.must(201, "POST", "/admin/tenants", w.operator, `{"name":"`+name+`"}`)["id"].(string)
	return id, w.key(`"tenant_id":"` + id + `"`)
}

// key creates a key for an owner; with functions, it has only those.
func (w *world) key(owner string, functions ...string) string {
	w.t.Helper()
	list := ""
	if functions != nil {
		text, err := json.Marshal(functions)
		if err != nil {
			w.t.Fatal(err)
		}
		list = `,"allowed_functions":` + string(text)
	}
	return w.must(201, "POST", "/admin/keys", w.operator, `{`+owner+`,"name":"k"`+list+`}`)["key"].(string)
}

func (w *world) ownerA() string { return `"tenant_id":"` + w.tenantA + `"` }

func (w *world) cypher(key, query string) map[string]any {
	w.t.Helper()
	body, err := json.Marshal(map[string]string{"query": query})
	if err != nil {
		w.t.Fatal(err)
	}
	return w.must(200, "POST", "/cypher", key, string(body))
}

func (w *world) digests() string {
	w.t.Helper()
	text, err := json.Marshal(w.must(200, "GET", "/cluster/digest", w.operator, "")["databases"])
	if err != nil {
		w.t.Fatal(err)
	}
	return string(text)
}

// message sends a JSON-RPC request of version 2025-11-25 and returns the status and the response.
func (w *world) message(key, method string, params any) (int, string) {
	w.t.Helper()
	body, err := json.Marshal(map[string]any{"jsonrpc": "2.0", "id": 1, "method": method, "params": params})
	if err != nil {
		w.t.Fatal(err)
	}
	status, answer, _ := w.do("POST", "/mcp", key, string(body), agentHeaders...)
	return status, answer
}

var agentHeaders = []string{"Content-Type", "application/json", "Accept", "application/json, text/event-stream", "Mcp-Protocol-Version", "2025-11-25"}

// called is the result of a tool.
type called struct {
	raw, text  string
	failed     bool
	data       json.RawMessage // the structured content
	structured map[string]any
	protocol   string // the message of a JSON-RPC error
}

// call calls a tool.
func (w *world) call(key, tool, arguments string) called {
	w.t.Helper()
	status, answer := w.message(key, "tools/call", map[string]any{"name": tool, "arguments": json.RawMessage(arguments)})
	if status != 200 {
		w.t.Fatalf("%s: status %d %s, want 200", tool, status, answer)
	}
	var a struct {
		Result struct {
			Content           []struct{ Text string }
			IsError           bool
			StructuredContent json.RawMessage
		}
		Error *struct {
			Code    int
			Message string
		}
	}
	if err := json.Unmarshal([]byte(answer), &a); err != nil {
		w.t.Fatal(err)
	}
	c := called{raw: answer, failed: a.Result.IsError}
	if a.Error != nil {
		c.protocol = a.Error.Message
		return c
	}
	if len(a.Result.Content) > 0 {
		c.text = a.Result.Content[0].Text
	}
	if !c.failed {
		c.data = a.Result.StructuredContent
		c.structured = decode(w.t, c.data)
	}
	return c
}

// works calls a tool that must succeed.
func (w *world) works(key, tool, arguments string) called {
	w.t.Helper()
	c := w.call(key, tool, arguments)
	if c.failed || c.protocol != "" {
		w.t.Fatalf("%s %s failed: %s%s", tool, arguments, c.text, c.protocol)
	}
	return c
}

// session connects the SDK's client with a protocol version.
func (w *world) session(key, version string) *sdk.ClientSession {
	w.t.Helper()
	return w.sessionWith(key, version, nil)
}

func (w *world) sessionWith(key, version string, o *sdk.ClientOptions) *sdk.ClientSession {
	w.t.Helper()
	client := sdk.NewClient(&sdk.Implementation{Name: "test", Version: "1"}, o)
	transport := &sdk.StreamableClientTransport{
		Endpoint: w.url + "/mcp", HTTPClient: &http.Client{Transport: keyed{key, w.client.Transport}}, MaxRetries: -1,
	}
	session, err := client.Connect(context.Background(), transport, &sdk.ClientSessionOptions{ProtocolVersion: version})
	if err != nil {
		w.t.Fatalf("connect as %s: %v", version, err)
	}
	w.t.Cleanup(func() { _ = session.Close() })
	return session
}

type keyed struct {
	key  string
	next http.RoundTripper
}

func (k keyed) RoundTrip(r *http.Request) (*http.Response, error) {
	r = r.Clone(r.Context())
	r.Header.Set("Authorization", "Bearer "+k.key)
	return k.next.RoundTrip(r)
}
