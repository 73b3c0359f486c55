package virtual

import (
	"bytes"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api/admin/health"
	"github.com/hivellm/nexus/api/admin/tenants"
	"github.com/hivellm/nexus/api/admission/control"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/hivehub/devhub"
	"github.com/hivellm/nexus/scripts/test/cluster"
	"github.com/hivellm/nexus/scripts/test/size"
	"github.com/hivellm/nexus/tenancy"
)

const (
	serviceKey    = "service-key-of-tests"
	gatewaySecret = "a-secret-of-the-gateway-for-tests"
	// hubLatency is how long each call to the hub takes.
	hubLatency = 30 * time.Millisecond
	// usageRound is the time within which new usage is reported.
	usageRound = hivehub.DefaultUsageEvery + 2*hivehub.DefaultTimeout + 5*time.Second
)

// hubUser is a user on the free plan, with the hub's id of a key for the gateway.
type hubUser struct{ id, keyID string }

// publishedHub is a hub with the published contract, and what a test does to its users.
type publishedHub interface {
	http.Handler
	newUsers(t *testing.T, count int) []hubUser
	setMaxNodes(t *testing.T, u hubUser, nodes int)
	upgrade(t *testing.T, u hubUser)
	cancel(t *testing.T, u hubUser)
	reportedNodes(t *testing.T, u hubUser) int
	revoke(t *testing.T, keyID string)
	permit(t *testing.T, keyID string, permissions ...string)
	isActive(t *testing.T, keyID string) bool
}

// reduced reports whether tests run in their small size.
func reduced() bool { return !cluster.Full() && size.Long(true, false) }

// onBothHubs runs a test in virtual time against the development hub and against the mock; a reduced run only against the mock.
func onBothHubs(t *testing.T, test func(*testing.T, publishedHub)) {
	if !reduced() {
		t.Run("development hub", func(t *testing.T) { synctest.Test(t, func(t *testing.T) { test(t, newDevelopmentHub(t)) }) })
	}
	t.Run("mock", func(t *testing.T) { synctest.Test(t, func(t *testing.T) { test(t, newMockHub()) }) })
}

type developmentHub struct {
	*devhub.Hub
	emails int
}

func newDevelopmentHub(t *testing.T) *developmentHub {
	hub, err := devhub.Open(devhub.Options{Dir: t.TempDir(), ServiceKey: tenancy.NewSecret(serviceKey), Contract: hivehub.ContractPublished})
	check(t, err)
	t.Cleanup(func() { check(t, hub.Close()) })
	return &developmentHub{Hub: hub}
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func (h *developmentHub) call(t *testing.T, method, path, body string, into any) {
	t.Helper()
	request, got := httptest.NewRequest(method, path, strings.NewReader(body)), httptest.NewRecorder()
	request.Header.Set("Authorization", "Bearer "+serviceKey)
	request.Header.Set(hivehub.HeaderServiceKey, serviceKey)
	if h.ServeHTTP(got, request); got.Code > 299 {
		t.Fatalf("%s %s: %d %s", method, path, got.Code, got.Body)
	}
	check(t, json.Unmarshal(got.Body.Bytes(), into))
}

func (h *developmentHub) newUsers(t *testing.T, count int) (users []hubUser) {
	var emails []string
	for range count {
		h.emails++
		emails = append(emails, fmt.Sprintf(`"u%d@example.org"`, h.emails))
	}
	var made struct{ Users []map[string]string }
	h.call(t, "POST", "/dev/users", `{"plan":"free","emails":[`+strings.Join(emails, ",")+`]}`, &made)
	for _, u := range made.Users {
		users = append(users, hubUser{u["user_id"], u["key_id"]})
	}
	return users
}

func (h *developmentHub) setMaxNodes(t *testing.T, u hubUser, nodes int) {
	h.call(t, "PATCH", "/dev/users/"+u.id, fmt.Sprintf(`{"quota":{"max_nodes":%d}}`, nodes), new(any))
}

func (h *developmentHub) upgrade(t *testing.T, u hubUser) {
	h.call(t, "PATCH", "/dev/users/"+u.id, `{"plan":"pro"}`, new(any))
}

func (h *developmentHub) cancel(t *testing.T, u hubUser) {
	h.call(t, "PATCH", "/dev/users/"+u.id, `{"status":"suspended"}`, new(any))
}

func (h *developmentHub) reportedNodes(t *testing.T, u hubUser) (nodes int) {
	var usage struct{ Rows []hivehub.UsageReport }
	h.call(t, "GET", "/dev/usage?user_id="+u.id, "", &usage)
	for _, row := range usage.Rows {
		nodes = int(row.State.Nodes)
	}
	return nodes
}

func (h *developmentHub) revoke(t *testing.T, keyID string) {
	h.call(t, "DELETE", "/api/internal/access-keys/"+keyID, "", new(any))
}

func (h *developmentHub) permit(t *testing.T, keyID string, permissions ...string) {
	list, _ := json.Marshal(append([]string{}, permissions...))
	h.call(t, "PATCH", "/dev/keys/"+keyID, fmt.Sprintf(`{"permissions":%s}`, list), new(any))
}

func (h *developmentHub) isActive(t *testing.T, keyID string) bool {
	var key struct{ Active bool }
	h.call(t, "GET", "/api/internal/access-keys/"+keyID, "", &key)
	return key.Active
}

// Results of hubLine.fail besides a status.
const unreachable, responseLost, emptyListing = -1, -2, -3

// hubLine is the network between a cluster and its hub. It counts every call, and may fail them.
type hubLine struct {
	hub http.Handler
	// fail returns the status with which a call fails, unreachable, responseLost, or 0 to let it through.
	fail atomic.Pointer[func(*http.Request) int]

	mu    sync.Mutex
	times []time.Time    // guarded by mu
	calls map[string]int // guarded by mu; by the last part of the path
}

func (l *hubLine) RoundTrip(r *http.Request) (*http.Response, error) {
	l.mu.Lock()
	l.times = append(l.times, time.Now())
	l.calls[r.URL.Path[strings.LastIndexByte(r.URL.Path, '/')+1:]]++
	l.mu.Unlock()
	time.Sleep(hubLatency)
	got, status := httptest.NewRecorder(), 0
	if fail := l.fail.Load(); fail != nil {
		status = (*fail)(r)
	}
	switch served := r.Clone(r.Context()); {
	case status == unreachable:
		return nil, errors.New("connection refused")
	case status == emptyListing:
		got.Body.WriteString(`{"keys":[],"total":0}`)
	case status > 0:
		got.WriteHeader(status)
	default:
		if served.Body == nil {
			served.Body = http.NoBody
		}
		l.hub.ServeHTTP(got, served)
	}
	if status == responseLost {
		return nil, errors.New("connection reset")
	}
	return got.Result(), nil
}

func (l *hubLine) failWith(fail func(*http.Request) int) { l.fail.Store(&fail) }

func (l *hubLine) count(call string) int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.calls[call]
}

// load returns the number of all calls, and the most in any second, including its ends.
func (l *hubLine) load() (all, busiest int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	first := 0
	for i, at := range l.times {
		for at.Sub(l.times[first]) > time.Second {
			first++
		}
		busiest = max(busiest, i-first+1)
	}
	return len(l.times), busiest
}

// lockedLog collects the logs of all nodes.
type lockedLog struct {
	mu   sync.Mutex
	text bytes.Buffer // guarded by mu
}

func (l *lockedLog) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(p)
}

func (l *lockedLog) has(text string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return bytes.Contains(l.text.Bytes(), []byte(text))
}

// publishedCluster is a cluster with the default settings of the published contract, which it does not name, and a gateway.
type publishedCluster struct {
	*apitest.Cluster
	t    *testing.T
	line *hubLine
	log  lockedLog
}

func startPublished(t *testing.T, hub http.Handler, nodes int, change func(*control.Settings, *apitest.Options)) *publishedCluster {
	c := &publishedCluster{t: t, line: &hubLine{hub: hub, calls: map[string]int{}}}
	settings := control.Settings{}
	options := apitest.Options{Network: &apitest.Network{}, TimeoutFactor: timeoutFactor, Logger: slog.New(slog.NewTextHandler(&c.log, nil))}
	if change != nil {
		change(&settings, &options)
	}
	options.Control = &apitest.HubSettings{
		URL: "https://hub.test", ServiceKey: serviceKey, GatewaySecret: gatewaySecret, Transport: c.line, Published: &settings.Published,
		NoContract: true,
		Adjust:     func(s *control.Settings) { s.Windows = settings.Windows },
	}
	c.Cluster = apitest.StartWith(t, nodes, options)
	time.Sleep(time.Second) // the leader has heard from the hub
	return c
}

// caller is a user with one of the three ways in.
type caller struct {
	hubUser
	way int
	key string // unless it comes through the gateway
}

const (
	byGateway = iota
	byHubKey
	byOwnKey
)

var wayNames = []string{"gateway", "key of the hub", "key of Nexus"}

// callerOf prepares a way in. Without the gateway, the operator creates the tenant and the key.
func (c *publishedCluster) callerOf(u hubUser, way int) caller {
	c.t.Helper()
	if way == byGateway {
		return caller{hubUser: u, way: way}
	}
	n := c.Nodes[len(c.Nodes)-1]
	operator := c.Operator(c.t, n)
	account, err := n.Service.Components().Tenants.Create(c.t.Context(), operator, tenants.Spec{Name: "of " + u.id, UserID: u.id})
	check(c.t, err)
	return c.addKey(caller{hubUser: u, way: way}, fmt.Sprintf(`"tenant_id":%q,"hub":%t`, account.ID, way == byHubKey))
}

// addKey gives a caller a new key, which is created with these fields.
func (c *publishedCluster) addKey(who caller, fields string) caller {
	c.t.Helper()
	return c.withKey(who, c.admin("POST", "/admin/keys", `{"name":"k",`+fields+`}`, http.StatusCreated))
}

func (c *publishedCluster) withKey(who caller, response []byte) caller {
	c.t.Helper()
	var key types.Key
	check(c.t, json.Unmarshal(response, &key))
	who.key, who.keyID = key.Key, key.HubKeyID
	return who
}

// admin sends an operator's request to the last node, and returns the body of the response.
func (c *publishedCluster) admin(method, path, body string, want int) []byte {
	c.t.Helper()
	r := c.Nodes[len(c.Nodes)-1].Do(method, path, c.OperatorKey, body)
	if r.Code != want {
		c.t.Fatalf("%s %s %s: got %d %s, want %d", method, path, body, r.Code, r.Body, want)
	}
	return r.Body.Bytes()
}

// send makes a request over HTTP, and returns its code, "" for success.
func (c *publishedCluster) send(n *apitest.Node, who caller, path, body string) (apierror.Code, string) {
	request, got := httptest.NewRequestWithContext(c.t.Context(), http.MethodPost, path, strings.NewReader(body)), httptest.NewRecorder()
	if who.way == byGateway {
		request.TLS = &tls.ConnectionState{}
		request.Header.Set("X-Hivehub-Gateway-Secret", gatewaySecret)
		request.Header.Set("X-Hivehub-User-Id", who.id)
		if who.keyID != "" {
			request.Header.Set("X-Hivehub-Access-Key-Id", who.keyID)
		}
	} else {
		request.Header.Set("Authorization", "Bearer "+who.key)
	}
	n.HTTP.Handler().ServeHTTP(got, request)
	var problem struct{ Code apierror.Code }
	if got.Code > 299 && (json.Unmarshal(got.Body.Bytes(), &problem) != nil || problem.Code == "") {
		c.t.Errorf("got status %d with body %q, want a problem with a code", got.Code, got.Body)
	}
	return problem.Code, got.Body.String()
}

func (c *publishedCluster) query(n *apitest.Node, who caller, query string) apierror.Code {
	code, _ := c.send(n, who, "/cypher", fmt.Sprintf(`{"query":%q}`, query))
	return code
}

func (c *publishedCluster) want(n *apitest.Node, who caller, query string, want apierror.Code) {
	c.t.Helper()
	if code, body := c.send(n, who, "/cypher", fmt.Sprintf(`{"query":%q}`, query)); code != want {
		c.t.Fatalf("%s by %s on %s: got %q (%s), want %q", query, wayNames[who.way], n.Name, code, body, want)
	}
}

// refreshed lets the callers' limits become due, and has each make the request after which they are read again.
func (c *publishedCluster) refreshed(n *apitest.Node, callers ...caller) {
	time.Sleep(hivehub.DefaultUserPoll)
	for _, who := range callers {
		c.query(n, who, "RETURN 1")
	}
	time.Sleep(3 * time.Second)
}

func (c *publishedCluster) account(n *apitest.Node, u hubUser) tenancy.Account {
	c.t.Helper()
	account, ok := n.Machine.Registry().Account(n.Machine.Hub().Tenant(u.id))
	if !ok {
		c.t.Fatalf("user %s has no tenant", u.id)
	}
	return *account
}

// wantDoctor checks the finding about the hub.
func (c *publishedCluster) wantDoctor(result health.Result, text string) {
	c.t.Helper()
	n := c.Nodes[0]
	diagnosis, err := n.Service.Health().Diagnose(c.t.Context(), c.Operator(c.t, n))
	check(c.t, err)
	for _, f := range diagnosis.Findings {
		if f.Check == "hub" && (f.Result != result || !strings.Contains(f.Why, text)) {
			c.t.Errorf("doctor: got %s: %s; want %s with %q", f.Result, f.Why, result, text)
		}
	}
}
