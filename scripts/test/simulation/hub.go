package simulation

import (
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/hivehub/devhub"
	"github.com/hivellm/nexus/scripts/test/simulation/model"
	"github.com/hivellm/nexus/tenancy"
)

const (
	hubAddress, serviceKey, eventsSecret = "hub.test:80", "service-key-of-the-simulation", "events-secret-of-the-simulation"
	// hubPoll is hivehub.poll and hivehub.usage_every.
	hubPoll = 2 * time.Second
)

// hub is the development hub. nil stands for a service without one.
type hub struct {
	w         *world
	server    *devhub.Hub
	contract  string
	published bool
	// retention is tenant.retention.
	retention time.Duration
	// losesReports says that the hub counts usage reports, and that their responses are lost.
	losesReports atomic.Bool
}

func startHub(s step, contract string) *hub {
	h := &hub{w: s.world, contract: contract, published: contract == hivehub.ContractPublished}
	h.retention = choose(s, "retention", 168*time.Hour, 168*time.Hour, 20*time.Second)
	var err error
	h.server, err = devhub.Open(devhub.Options{Dir: s.path("hub"), ServiceKey: tenancy.NewSecret(serviceKey), Contract: contract})
	s.check(err)
	s.check(s.site.Serve(hubAddress, h))
	s.check(os.WriteFile(s.path("service.key"), []byte(serviceKey), 0o600))
	s.check(os.WriteFile(s.path("events.secret"), []byte(eventsSecret), 0o600))
	return h
}

// ServeHTTP passes a request on to the development hub. Setting its faults ends that of lost responses to reports.
func (h *hub) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if r.URL.Path == "/dev/faults" {
		h.losesReports.Store(false)
	}
	if r.Method == http.MethodPut && h.losesReports.Load() {
		h.server.ServeHTTP(httptest.NewRecorder(), r)
		panic(http.ErrAbortHandler)
	}
	h.server.ServeHTTP(w, r)
}

func (h *hub) close() error {
	if h == nil {
		return nil
	}
	return h.server.Close()
}

// settings returns those that connect a node.
func (h *hub) settings() map[string]string {
	if h == nil {
		return map[string]string{}
	}
	settings := map[string]string{"hivehub.events_secret_file": h.w.path("events.secret"), "tenant.retention": h.retention.String()}
	if h.published {
		settings = map[string]string{"hivehub.plan": "pro"}
	}
	maps.Copy(settings, map[string]string{
		"hivehub.url": "http://" + hubAddress, "hivehub.contract": h.contract, "hivehub.service_key_file": h.w.path("service.key"),
		"hivehub.poll": hubPoll.String(), "hivehub.usage_every": hubPoll.String(),
	})
	if h.published { // it is the default
		delete(settings, "hivehub.contract")
	}
	return settings
}

// call calls a route that the hub's faults do not affect.
func (h *hub) call(key, route string, body any) []byte {
	r := h.w.site.Call(hubAddress, key, route, body)
	if h.w.logf("hub> %s %v → %s", route, body, r); !r.OK() {
		h.w.fail("host", "the hub answers %s with %s", route, r)
	}
	return r.Body
}

type hubSession struct {
	User  struct{ ID string }
	Token string `json:"access_token"`
}

func credentialsOf(t *tenant) object {
	return object{"email": t.name + "@example.org", "password": "correct horse"}
}

func (h *hub) login(t *tenant) hubSession {
	return decode[hubSession](h.w, h.call("", "POST /api/auth/login", credentialsOf(t)))
}

func (h *hub) createKey(in hubSession, name string) model.Key {
	made := decode[object](h.w, h.call(in.Token, "POST /v1/access-keys", object{"name": name, "environment": "live"}))
	return model.Key{Name: name, ID: fmt.Sprint(made["key_id"]), Text: fmt.Sprint(made["access_key"]), FromHub: true}
}

// change changes a user. Without faults, it waits until the service follows.
func (h *hub) change(t *tenant, change object) {
	h.call(serviceKey, "PATCH /dev/users/"+t.user, change)
	if t.announced = true; !h.w.disturbed() {
		awaitAccount(h.w, t)
	}
}

// billed returns the units for which the hub would bill a user of the extended contract.
func (h *hub) billed(t *tenant) (total model.Usage) {
	for _, row := range decode[struct{ Rows []hivehub.UsageReport }](h.w, h.call(serviceKey, "GET /dev/usage?user_id="+t.user, nil)).Rows {
		total = total.Plus(model.Usage{Requests: int(row.Totals.Requests), Writes: int(row.Totals.Writes)})
	}
	return total
}

// counted returns what the hub has added up for a user of the published contract.
func (h *hub) counted(t *tenant) (size hivehub.Size) {
	for _, row := range decode[struct{ Rows []hivehub.UsageReport }](h.w, h.call(serviceKey, "GET /dev/usage?user_id="+t.user, nil)).Rows {
		size = hivehub.SizeOf(row.State)
	}
	return size
}

// generatedKey creates a key for a user of the published contract: at the hub, once the feature level allows it.
func generatedKey(w *world, t *tenant, name string, readOnly bool) model.Key {
	arguments := []string{"key", "create", "--name", name, "--tenant", t.argument()}
	if w.level >= command.LevelHubSDK {
		arguments = append(arguments, "--hub")
	}
	if readOnly && w.level >= command.LevelHubSDK {
		arguments = append(arguments, "--permissions", "read")
	} else if readOnly {
		arguments = append(arguments, "--allow", "cypher.read")
	}
	key := issuedKey(w, name, w.must(arguments...))
	key.ReadOnly = readOnly
	return key
}

func createUser(s step) {
	s.need(s.hub != nil && len(s.tenants) < maxTenants)
	t := newTenant(s.name("u"))
	registration := credentialsOf(t)
	registration["full_name"] = t.name
	in := decode[hubSession](s.world, s.hub.call("", "POST /api/auth/register", registration))
	t.user = in.User.ID
	if s.hub.published { // that hub announces no user
		s.at().doneIf(apierror.ExitConflict).must("tenant", "create", t.user, "--user-id", t.user)
		locate(s.world, t, t.user)
		t.Keys = model.Keys{generatedKey(s.world, t, "first", false)}
	} else {
		t.Keys = model.Keys{s.hub.createKey(in, "first")}
	}
	s.tenants = append(s.tenants, t)
	s.hub.change(t, object{"plan": t.Plan.Name})
	populate(s, t)
}

func sendHubEvent(s step) {
	s.need(s.hub != nil && !s.hub.published)
	body, timestamp, nonce := []byte(`{"type":"quota.changed","id":"x"}`), strconv.FormatInt(time.Now().Unix(), 10), model.Text(s.Number, 26)
	signature := hivehub.SignEvent(tenancy.NewSecret(eventsSecret), timestamp, nonce, body)
	r := s.call(s.next(s.hosts()), "", "POST /hivehub/events", body, hivehub.HeaderSignature, signature, hivehub.HeaderTimestamp, timestamp, hivehub.HeaderNonce, nonce)
	if !r.OK() && !s.disturbed() {
		s.fail("progress", "an event of the hub gets %s", r)
	}
}

var hubFaults = map[string]object{
	"down": {"status": 503}, "slow": {"latency_ms": 4000}, "erratic": {"error_rate": 0.3, "drop": 0.3, "duplicate": 0.3, "reorder": 0.3},
	"loses-reports": {},
}

func disturbHub(s step) {
	s.need(s.hub != nil)
	kinds := []string{"down", "slow", "erratic"}
	if s.hub.published {
		kinds = append(kinds, "loses-reports")
	}
	kind := choose(s, "kind", kinds...)
	s.hub.call(serviceKey, "POST /dev/faults", hubFaults[kind])
	s.hub.losesReports.Store(kind == "loses-reports")
	s.faults["hub"] = true
}
