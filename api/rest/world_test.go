package rest_test

import (
	"bytes"
	"encoding/json"
	"net/http/httptest"
	"strconv"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/rest"
)

func TestMain(m *testing.M) {
	goleak.VerifyTestMain(m)
}

// world is a one-node cluster with an HTTP server and two tenants.
type world struct {
	t                                          testing.TB
	cluster                                    *apitest.Cluster
	server                                     *rest.Server
	operator                                   string
	tenantA, tenantB, keyA, keyB, nameA, nameB string
	refusals                                   []string // request ids
}

// newServer starts a node, and returns its HTTP server.
func newServer(t *testing.T) (*apitest.Cluster, *rest.Server) {
	t.Helper()
	cluster := apitest.StartWith(t, 1, apitest.Options{MaxBodyBytes: 2 << 20})
	server := cluster.Nodes[0].HTTP
	server.SetDamping(nil) // tests send many invalid keys from one address
	return cluster, server
}

func newWorld(t *testing.T, cluster *apitest.Cluster, server *rest.Server) *world {
	t.Helper()
	w := &world{t: t, cluster: cluster, server: server, operator: cluster.OperatorKey}
	w.nameA, w.nameB = "one of "+t.Name(), "two of "+t.Name()
	w.tenantA, w.keyA = w.tenant(w.nameA)
	w.tenantB, w.keyB = w.tenant(w.nameB)
	return w
}

// tenant creates a tenant and a key over HTTP.
func (w *world) tenant(name string) (id, key string) {
	w.t.Helper()
	id = w.want(w.do("POST", "/admin/tenants", w.operator, `{"name":"`+name+`"}`), 201).text("id")
	return id, w.key(`{"tenant_id":"` + id + `","name":"k"}`).text("key")
}

func (w *world) key(body string) answer {
	w.t.Helper()
	return w.want(w.do("POST", "/admin/keys", w.operator, body), 201)
}

// do sends a request. Headers are given as pairs.
func (w *world) do(method, path, key, body string, headers ...string) *httptest.ResponseRecorder {
	w.t.Helper()
	request := apitest.Request(method, path, key, body, headers...)
	recorder := httptest.NewRecorder()
	w.server.Handler().ServeHTTP(recorder, request)
	if recorder.Header().Get(headerRequestID) == "" || recorder.Header().Get(headerNode) == "" {
		w.t.Errorf("%s %s: the response lacks %s or %s", method, path, headerRequestID, headerNode)
	}
	w.conforms(request, body, recorder)
	return recorder
}

// answer is a JSON response.
type answer struct {
	t      testing.TB
	fields map[string]any
	raw    string
}

func (a answer) text(name string) string {
	a.t.Helper()
	text, ok := a.fields[name].(string)
	if !ok {
		a.t.Fatalf("want a string %q in %s", name, a.raw)
	}
	return text
}

// want checks the status and parses the body.
func (w *world) want(r *httptest.ResponseRecorder, status int) answer {
	w.t.Helper()
	if r.Code != status {
		w.t.Fatalf("status %d %s, want %d", r.Code, r.Body, status)
	}
	a := answer{w.t, nil, r.Body.String()}
	if r.Body.Len() > 0 && r.Header().Get("Content-Type") != mediaBinary {
		decoder := json.NewDecoder(bytes.NewReader(r.Body.Bytes()))
		decoder.UseNumber()
		if err := decoder.Decode(&a.fields); err != nil {
			w.t.Fatalf("want a JSON object, got %s", r.Body)
		}
	}
	return a
}

// refused checks the status, code and format of an error response.
func (w *world) refused(r *httptest.ResponseRecorder, status int, code string) answer {
	w.t.Helper()
	a := w.want(r, status)
	if r.Header().Get("Content-Type") != "application/problem+json" || a.text("code") != code {
		w.t.Fatalf("got %s %s, want the problem %s", r.Header().Get("Content-Type"), a.raw, code)
	}
	for _, member := range []string{"type", "title", "detail", "instance"} {
		if a.text(member) == "" {
			w.t.Errorf("the problem lacks %q: %s", member, a.raw)
		}
	}
	if n, ok := a.fields["status"].(json.Number); !ok || n.String() != strconv.Itoa(status) {
		w.t.Errorf("the problem's status is %v, want that of the response, %d", a.fields["status"], status)
	}
	return a
}

// cypher runs a query that must succeed.
func (w *world) cypher(key, query string) answer {
	w.t.Helper()
	body, err := json.Marshal(map[string]string{"query": query})
	if err != nil {
		w.t.Fatal(err)
	}
	return w.want(w.do("POST", "/cypher", key, string(body)), 200)
}

// digests returns the digests of all databases on this node.
func (w *world) digests() string {
	w.t.Helper()
	a := w.want(w.do("GET", "/cluster/digest", w.operator, ""), 200)
	text, err := json.Marshal(a.fields["databases"])
	if err != nil {
		w.t.Fatal(err)
	}
	return string(text)
}

// past returns a time an hour ago.
func past() string { return time.Now().Add(-time.Hour).UTC().Format(time.RFC3339) }
