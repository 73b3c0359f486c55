package simulation

import (
	"fmt"
	"maps"
	"os"
	"strconv"
	"time"

	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/hivehub/devhub"
	"github.com/hivellm/nexus/scripts/test/simulation/model"
	"github.com/hivellm/nexus/tenancy"
)

const (
	hubAddress, serviceKey, eventsSecret = "hub.test:80", "service-key-of-the-simulation", "events-secret-of-the-simulation"
	// hubPoll is hivehub.poll and hivehub.usage_every, and keyLifetime is hivehub.key_lifetime.
	hubPoll, keyLifetime = 2 * time.Second, time.Minute
)

// hub is the development hub. nil stands for a service without one.
type hub struct {
	w         *world
	server    *devhub.Hub
	contract  string
	published bool
	// retention is tenant.retention.
	retention time.Duration
}

func startHub(s step, contract string) *hub {
	h := &hub{w: s.world, contract: contract, published: contract == hivehub.ContractPublished}
	h.retention = choose(s, "retention", 168*time.Hour, 168*time.Hour, 20*time.Second)
	var err error
	h.server, err = devhub.Open(devhub.Options{Dir: s.path("hub"), ServiceKey: tenancy.NewSecret(serviceKey), Contract: contract})
	s.check(err)
	s.check(s.site.Serve(hubAddress, h.server))
	s.check(os.WriteFile(s.path("service.key"), []byte(serviceKey), 0o600))
	s.check(os.WriteFile(s.path("events.secret"), []byte(eventsSecret), 0o600))
	return h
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
		settings = map[string]string{"hivehub.validate_keys": "true", "hivehub.key_lifetime": keyLifetime.String(), "hivehub.report_usage": "true", "hivehub.plan": "pro"}
	}
	maps.Copy(settings, map[string]string{
		"hivehub.url": "http://" + hubAddress, "hivehub.contract": h.contract, "hivehub.service_key_file": h.w.path("service.key"),
		"hivehub.poll": hubPoll.String(), "hivehub.usage_every": hubPoll.String(),
	})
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

func createUser(s step) {
	s.need(s.hub != nil && len(s.tenants) < maxTenants)
	t := newTenant(s.name("u"))
	registration := credentialsOf(t)
	registration["full_name"] = t.name
	in := decode[hubSession](s.world, s.hub.call("", "POST /api/auth/register", registration))
	t.user, t.Keys, s.tenants = in.User.ID, model.Keys{s.hub.createKey(in, "first")}, append(s.tenants, t)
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
}

func disturbHub(s step) {
	s.need(s.hub != nil)
	s.hub.call(serviceKey, "POST /dev/faults", hubFaults[choose(s, "kind", "down", "slow", "erratic")])
	s.faults["hub"] = true
}
