package api_test

import (
	"crypto/tls"
	"fmt"
	"net/http"
	"net/http/httptest"
	"path"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/api/admission/control"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
)

const (
	gatewaySecret = "a-secret-of-the-gateway-for-tests"
	hubUser       = "00000001-0000-4000-8000-000000000000"
	hubKey        = "hh_live_0123456789abcdef"
	hubKeyID      = "00000001-1111-4000-8000-000000000000"
)

// oneUserHub is a hub without a port, which generates one key. Besides one user, it knows another that shows that the route works.
type oneUserHub struct{ revoked, cancelled atomic.Bool }

func (h *oneUserHub) RoundTrip(r *http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	key := func(id string) string {
		return fmt.Sprintf(`{"id":%q,"access_key_id":%[1]q,"access_key":%q,"success":true,"service":"nexus","permissions":["read","write","delete","admin"],"active":%t}`,
			id, hubKey, !h.revoked.Load())
	}
	switch last := path.Base(r.URL.Path); {
	case h.cancelled.Load() && strings.Contains(r.URL.Path, hubUser):
		w.WriteHeader(http.StatusNotFound)
	case last == "database":
		fmt.Fprint(w, `{"quota":{"max_nodes":1000,"current_nodes":1000,"max_relationships":1000,"current_relationships":0,"storage_limit_mb":10,"storage_used_mb":0},
			"credits":{"available":0,"total":0,"used":0}}`)
	case last == "access-keys":
		fmt.Fprintf(w, `{"keys":[%s]}`, key(hubKeyID))
	case last == "generate":
		fmt.Fprint(w, key(hubKeyID))
	default:
		fmt.Fprint(w, key(last))
	}
	return w.Result(), nil
}

// addWitness adds the other user.
func addWitness(n *node) {
	succeeded(n.Service.AuthenticateGateway("00000002-0000-4000-8000-000000000000", ""))
}

func startPublished(t *testing.T, hub *oneUserHub, settings control.Published) *node {
	return startPublishedWith(t, hub, settings, nil)
}

func startPublishedWith(t *testing.T, hub *oneUserHub, settings control.Published, configure func(string, *api.Config)) *node {
	settings.Plan, settings.Rate = "pro", 100
	cluster := apitest.StartWith(t, 1, apitest.Options{Configure: configure, Control: &apitest.HubSettings{
		URL: "https://hub.test", ServiceKey: "k", GatewaySecret: gatewaySecret, Transport: hub, Published: &settings,
		Adjust: func(s *control.Settings) { s.Poll = 50 * time.Millisecond },
	}})
	n := nodeOf(cluster)
	user := succeeded(n.Service.AuthenticateGateway(hubUser, ""))
	if r := n.do("POST", "/admin/keys", cluster.OperatorKey, fmt.Sprintf(`{"name":"k","tenant_id":%q,"hub":true}`, user.Tenant())); r.Code != http.StatusCreated {
		t.Fatalf("a key of the hub: got %d %s", r.Code, r.Body)
	}
	return n
}

// withHeaders returns the node as a client reaches it that adds headers, given as names and values, to each request.
func (n node) withHeaders(secure bool, headers ...string) *node {
	inner := n.http
	n.http = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if secure {
			r.TLS = &tls.ConnectionState{}
		}
		for i := 0; i < len(headers); i += 2 {
			r.Header.Add(headers[i], headers[i+1])
		}
		inner.ServeHTTP(w, r)
	})
	return &n
}

func try(t *testing.T, f frontend, n *node, key string, s sampleStatement) error {
	send, err := f.connect(t, n, key)
	if err != nil {
		return err
	}
	return send(s)
}

func TestGateway_WithoutProofReachesNoTenant(t *testing.T) {
	n := startPublished(t, &oneUserHub{}, control.Published{})
	const user, secret = hivehub.HeaderUserID, hivehub.HeaderGatewaySecret
	other, otherKey := n.cluster.Tenant(t, "other")
	tenant := n.Machine.Hub().Tenant(hubUser)
	proven := n.withHeaders(true, user, hubUser, secret, gatewaySecret)
	for _, f := range frontends[:2] {
		if err := try(t, f, proven, "any token", writing); err != nil {
			t.Fatalf("%s with the proof: %v", f.name, err)
		}
	}
	if unnamed := n.withHeaders(true, user, hubUser, secret, gatewaySecret, hivehub.HeaderAccessKeyID, ""); try(t, frontends[0], unnamed, "any token", writing) == nil {
		t.Error("an empty id of a key counted as no key")
	}
	refused := 0
	for name, sender := range map[string]*node{
		"no proof":         n.withHeaders(true, user, hubUser, hivehub.HeaderAccessKeyID, "k1"),
		"without TLS":      n.withHeaders(false, user, hubUser, secret, gatewaySecret, "X-Forwarded-Proto", "https"),
		"a wrong secret":   n.withHeaders(true, user, hubUser, secret, gatewaySecret+"x"),
		"an empty secret":  n.withHeaders(true, user, hubUser, secret, ""),
		"two secrets":      n.withHeaders(true, user, hubUser, secret, gatewaySecret, secret, "x"),
		"a service's name": n.withHeaders(true, user, hubUser, "X-Hivehub-Service", "nexus", hivehub.HeaderSignature, "00"),
	} {
		for _, f := range frontends[:2] {
			if refused++; try(t, f, sender, "any token", writing) == nil {
				t.Errorf("%s, %s: the request was served", f.name, name)
			}
			if err := try(t, f, sender, otherKey, writing); err != nil {
				t.Errorf("%s, %s: the headers kept a key from working: %v", f.name, name, err)
			}
		}
	}
	validated, _ := tenancy.ParseHubKey(hubKey)
	for _, f := range frontends { // Bolt and RPC have no headers, only a credential
		for _, credential := range []string{hubUser, gatewaySecret, control.GatewayKeyID(tenant, "k1"), validated.ID, hubKeyID} {
			if refused++; try(t, f, n, credential, writing) == nil {
				t.Errorf("%s accepts %q as a key", f.name, credential)
			}
		}
	}
	registry := n.Machine.Registry()
	if own, others := registry.Usage(tenant).Nodes, registry.Usage(other.ID).Nodes; own != 2 || others != 12 {
		t.Errorf("the user has %d nodes and the other tenant %d, want 2 and 12", own, others)
	}
	t.Logf("%d attempts without the proof", refused)
}

func TestGateway_HasOnlyThePermissionsThatTheOperatorSet(t *testing.T) {
	n := startPublished(t, &oneUserHub{}, control.Published{Allowed: succeeded(control.ParseAllowed([]string{"cypher.read", "writer=all"}))})
	gateway := func(headers ...string) *node {
		return n.withHeaders(true, append(headers, hivehub.HeaderGatewaySecret, gatewaySecret)...)
	}
	reader, writer := gateway(hivehub.HeaderUserID, hubUser), gateway(hivehub.HeaderUserID, hubUser, hivehub.HeaderAccessKeyID, "writer")
	log := &auditReader{log: n.Audit}
	log.next(t) // the creation of the hub's key
	if err := try(t, frontends[0], writer, "", writing); err != nil {
		t.Fatal(err)
	}
	if record := log.next(t); record.KeyID != "gateway:t1:writer" || record.TenantID != "t1" {
		t.Errorf("audited as %+v, want the access key id and the tenant", record)
	}
	for key, sender := range map[string]*node{"": reader, hubKey: n} {
		if reads, writes := try(t, frontends[0], sender, key, reading), try(t, frontends[0], sender, key, writing); reads != nil || writes == nil {
			t.Errorf("got %v for a read and %v for a write, want only the write refused", reads, writes)
		}
	}
	for _, path := range []string{"/admin/tenants", "/admin/keys", "/cluster/status", "/metrics"} {
		got := [...]int{
			writer.do("GET", path, n.cluster.OperatorKey, "").Code, gateway().do("GET", path, n.cluster.OperatorKey, "").Code, n.do("GET", path, hubKey, "").Code,
		}
		if want := [...]int{403, 401, 403}; got != want {
			t.Errorf("%s with the operator's key through the gateway, with and without a user, and with a key of the hub: got %v, want %v", path, got, want)
		}
	}
}

func TestHubKey_EndsOnOpenConnections(t *testing.T) {
	hub := &oneUserHub{}
	n := startPublished(t, hub, control.Published{})
	addWitness(n)
	var clients []sender
	for _, f := range frontends {
		clients = append(clients, succeeded(f.connect(t, n, hubKey)))
	}
	await := func(what string, served bool) {
		t.Helper()
		for i, send := range clients {
			apitest.WaitFor(t, frontends[i].name+" "+what, func() bool {
				err := send(reading)
				return served == (err == nil) && (served || !strings.Contains(strings.ToLower(err.Error()), "rate"))
			})
		}
	}
	await("serves the key", true)
	hub.cancelled.Store(true)
	await("refuses a cancelled user", false)
	hub.cancelled.Store(false)
	await("serves the user again", true)
	hub.revoked.Store(true)
	await("refuses the revoked key", false)
}
