package apitest

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strconv"
	"testing"
	"time"

	"github.com/hivellm/nexus/api/admission/control"
	"github.com/hivellm/nexus/cmd/nexus/config"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/hivehub/devhub"
	"github.com/hivellm/nexus/tenancy"
)

const (
	hubServiceKey   = "service-key-of-tests"
	hubEventsSecret = "events-secret-of-tests"
)

// Hub is a development hub that runs until the test ends. It sends no events; Event makes one.
type Hub struct {
	t       testing.TB
	server  *httptest.Server
	network *Network
}

// StartHub starts a hub on loopback.
func StartHub(t testing.TB) *Hub {
	t.Helper()
	return StartHubOn(t, nil)
}

// StartHubOn starts a hub with the extended contract on a network.
func StartHubOn(t testing.TB, network *Network) *Hub {
	t.Helper()
	return StartHubWith(t, network, hivehub.ContractExtended)
}

// StartHubWith starts a hub with a contract on a network.
func StartHubWith(t testing.TB, network *Network, contract string) *Hub {
	t.Helper()
	hub, err := devhub.Open(devhub.Options{Dir: t.TempDir(), ServiceKey: tenancy.NewSecret(hubServiceKey), Contract: contract})
	if err != nil {
		t.Fatal(err)
	}
	h := &Hub{t: t, server: network.serve(t, hub), network: network}
	t.Cleanup(func() {
		h.Faults(`{}`)
		h.server.Close()
		if err := hub.Close(); err != nil {
			t.Error(err)
		}
	})
	return h
}

// Settings returns the settings of nodes that use this hub; adjust may be nil.
func (h *Hub) Settings(adjust func(*control.Settings)) *HubSettings {
	return &HubSettings{URL: h.server.URL, ServiceKey: hubServiceKey, EventsSecret: hubEventsSecret, Transport: h.network.transport(), Adjust: adjust}
}

// HubSettings connect nodes to a hub. Only URL and ServiceKey are required.
type HubSettings struct {
	URL, ServiceKey, EventsSecret, GatewaySecret string
	// Published selects the published contract; without it, the contract is the extended one. With NoContract, the settings name none.
	NoContract bool
	Published  *control.Published
	Transport  http.RoundTripper
	// Adjust changes what a node has made of its settings, without their bounds.
	Adjust func(*control.Settings)
}

// configure writes the secrets into a node's directory, and sets its section "hivehub".
func (s *HubSettings) configure(c *config.Config) (err error) {
	file := func(name, secret string) string {
		if secret == "" {
			return ""
		}
		path := filepath.Join(c.DataDir, name)
		err = errors.Join(err, os.WriteFile(path, []byte(secret), 0o600))
		return path
	}
	hub := &c.HiveHub
	hub.URL, hub.ServiceKeyFile = s.URL, file("service.key", s.ServiceKey)
	hub.EventsSecretFile, hub.Gateway.SecretFile = file("events.secret", s.EventsSecret), file("gateway.secret", s.GatewaySecret)
	hub.Contract = hivehub.ContractExtended
	if s.Published != nil {
		hub.Contract, hub.Published = hivehub.ContractPublished, *s.Published
	}
	if s.NoContract {
		hub.Contract = ""
	}
	return err
}

// User registers a user with a plan, and returns the user's id and token. That takes two requests, between which a node that
// polls would see the default plan. They bypass the network, so after synctest.Wait no node runs between them.
func (h *Hub) User(email, plan string) (id, token string) {
	h.t.Helper()
	var made struct {
		User struct {
			ID string `json:"id"`
		} `json:"user"`
		Token string `json:"access_token"`
	}
	h.send(h.inProcess, "POST", "/api/auth/register", "", `{"email":"`+email+`","password":"correct horse","full_name":"T"}`, &made)
	h.send(h.inProcess, "POST", "/api/subscriptions/upgrade", made.Token, `{"plan":"`+plan+`"}`, nil)
	return made.User.ID, made.Token
}

// Key creates a key for a user; functions is JSON, "" for absent.
func (h *Hub) Key(token, functions string) (id, text string) {
	h.t.Helper()
	if functions != "" {
		functions = `,"allowed_functions":` + functions
	}
	var made struct {
		ID   string `json:"key_id"`
		Text string `json:"access_key"`
	}
	h.call("POST", "/v1/access-keys", token, `{"name":"k","environment":"live"`+functions+`}`, &made)
	return made.ID, made.Text
}

// Revoke revokes a user's key.
func (h *Hub) Revoke(token, id string) {
	h.t.Helper()
	h.call("DELETE", "/v1/access-keys/"+id, token, "", nil)
}

// Change patches a user through the hub's development route.
func (h *Hub) Change(id, patch string) {
	h.t.Helper()
	h.call("PATCH", "/dev/users/"+id, hubServiceKey, patch, nil)
}

// Faults sets the faults that the hub simulates, as JSON.
func (h *Hub) Faults(faults string) {
	h.t.Helper()
	h.call("POST", "/dev/faults", hubServiceKey, faults, nil)
}

// Billed returns how many requests of a user were reported to the hub.
func (h *Hub) Billed(id string) (requests uint64) {
	h.t.Helper()
	for _, row := range h.Reports(id) {
		requests += row.Totals.Requests
	}
	return requests
}

// Reports returns the last report of each cluster about each month of a user.
func (h *Hub) Reports(id string) []hivehub.UsageReport {
	h.t.Helper()
	var usage struct {
		Rows []hivehub.UsageReport `json:"rows"`
	}
	h.call("GET", "/dev/usage?user_id="+id, hubServiceKey, "", &usage)
	return usage.Rows
}

// Event returns an event that is signed now.
func (h *Hub) Event() hivehub.SignedEvent {
	body := []byte(`{"type":"quota.changed","id":"x"}`)
	timestamp := strconv.FormatInt(time.Now().Unix(), 10)
	nonce := rand.Text()
	return hivehub.SignedEvent{
		Signature: hivehub.SignEvent(tenancy.NewSecret(hubEventsSecret), timestamp, nonce, body), Timestamp: timestamp, Nonce: nonce, Body: body,
	}
}

func (h *Hub) call(method, path, token, body string, into any) {
	h.t.Helper()
	h.send(h.server.Client().Do, method, path, token, body, into)
}

func (h *Hub) inProcess(request *http.Request) (*http.Response, error) {
	response := httptest.NewRecorder()
	h.server.Config.Handler.ServeHTTP(response, request)
	return response.Result(), nil
}

func (h *Hub) send(do func(*http.Request) (*http.Response, error), method, path, token, body string, into any) {
	h.t.Helper()
	request, err := http.NewRequestWithContext(context.Background(), method, h.server.URL+path, bytes.NewReader([]byte(body)))
	if err != nil {
		h.t.Fatal(err)
	}
	if token != "" {
		request.Header.Set("Authorization", "Bearer "+token)
	}
	answer, err := do(request)
	if err != nil {
		h.t.Fatal(err)
	}
	defer answer.Body.Close()
	if answer.StatusCode > 299 {
		h.t.Fatalf("the hub answers %s %s with %d", method, path, answer.StatusCode)
	}
	if into != nil {
		if err := json.NewDecoder(answer.Body).Decode(into); err != nil {
			h.t.Fatal(err)
		}
	}
}
