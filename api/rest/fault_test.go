package rest_test

import (
	"errors"
	"net/http"
	"strings"
	"testing"

	"github.com/hivellm/nexus/api/rest"
	"github.com/hivellm/nexus/tenancy"
)

// testServerPanicIsHidden: the client learns only the request's id, and the node keeps running.
func testServerPanicIsHidden(t *testing.T, w *world) {
	thrown := any("canary of a panic")
	server, err := rest.New(rest.Config{Service: w.cluster.Nodes[0].Service, Agents: func(http.ResponseWriter, *http.Request, rest.Agent) error { panic(thrown) }})
	if err != nil {
		t.Fatal(err)
	}
	other := *w
	other.server = server
	if a := other.refused(other.do("POST", "/mcp", w.keyA, "{}"), 500, "INTERNAL"); strings.Contains(a.raw, "canary") {
		t.Errorf("the response shows the panic: %s", a.raw)
	}
	thrown = http.ErrAbortHandler // closes the connection on purpose, so it must be passed on
	func() {
		defer func() {
			if got := recover(); got != http.ErrAbortHandler {
				t.Errorf("the handler panicked with %v, want http.ErrAbortHandler", got)
			}
		}()
		other.do("POST", "/mcp", w.keyA, "{}")
	}()
	other.want(other.do("GET", "/health", w.keyA, ""), 200)
}

func testKeysInvalidRequests(t *testing.T, w *world) {
	id := w.key(`{"tenant_id":"` + w.tenantA + `","name":"k"}`).text("key_id")
	for _, c := range []struct {
		method, path, body string
		status             int
		code               string
	}{
		{"GET", "/admin/keys", `{"x":1}`, 400, "BAD_REQUEST"}, {"GET", "/admin/keys/" + id, `{"x":1}`, 400, "BAD_REQUEST"},
		{"POST", "/admin/keys/" + id + "/revoke", `{"x":1}`, 400, "BAD_REQUEST"}, {"POST", "/admin/keys/none/revoke", "", 404, "NOT_FOUND"},
		{"POST", "/admin/keys/" + id + "/rotate", `{"grace_seconds":"soon"}`, 400, "BAD_REQUEST"}, {"POST", "/admin/keys/none/rotate", `{"grace_seconds":1}`, 404, "NOT_FOUND"},
	} {
		w.refused(w.do(c.method, c.path, w.operator, c.body), c.status, c.code)
	}
	if a := w.want(w.do("GET", "/admin/keys/"+id, w.operator, ""), 200); strings.Contains(a.raw, "revoked_at\":\"") {
		t.Errorf("an invalid request revoked the key: %s", a.raw)
	}
}

// testListenInvalidAddresses: a port in use, and access without a key from other machines.
func testListenInvalidAddresses(t *testing.T, w *world) {
	service := w.cluster.Nodes[0].Service
	make := func(c rest.Config) *rest.Server {
		c.Service = service
		s, err := rest.New(c)
		if err != nil {
			t.Fatal(err)
		}
		return s
	}
	open := rest.Open{Key: tenancy.NewSecret(w.keyA), Everywhere: true}
	if err := make(rest.Config{Listen: "0.0.0.0:0", Insecure: true, Open: open}).Listen(); err == nil || errors.Is(err, rest.ErrInsecure) {
		t.Errorf("access without a key on all addresses: got %v, want an error other than ErrInsecure", err)
	}
	first := make(rest.Config{Listen: "127.0.0.1:0"})
	if first.Address() != "" {
		t.Errorf("the address before Listen is %s, want none", first.Address())
	}
	if err := first.Listen(); err != nil {
		t.Fatal(err)
	}
	if err := make(rest.Config{Listen: first.Address()}).Listen(); err == nil {
		t.Error("two servers listen on one port")
	}
	if err := first.Listener().Close(); err != nil {
		t.Fatal(err)
	}
	if err := first.Serve(); err == nil {
		t.Error("Serve succeeded with a closed listener")
	}
	alive := *w
	alive.server = make(rest.Config{Open: rest.Open{Key: open.Key}})
	alive.want(alive.do("GET", "/health", "", ""), 200)
	alive.refused(alive.do("GET", "/stats", "", ""), 401, "AUTHENTICATION_REQUIRED")
}
