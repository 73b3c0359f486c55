package virtual

import (
	"fmt"
	"math/rand/v2"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/scripts/test/cluster"
	"github.com/hivellm/nexus/scripts/test/seed"
	"github.com/hivellm/nexus/scripts/test/size"
)

const (
	users = 6
	// clients send one request at a time, each about every 20 seconds.
	clients, askedEvery = 4, 20 * time.Second
	// timeoutFactor saves three of four heartbeats, which are half of the cost of an idle day. No leader fails here,
	// and entries still reach every node well within onceTold.
	timeoutFactor = 4
	// longestSpell is the longest time for which the hub is up or down; the mean is half of it.
	longestSpell = 10 * time.Minute
	// onceTold is how long after a pushed event a node may still respond as before.
	onceTold = time.Second
)

// user is a tenant as the hub knows it.
type user struct {
	id, token string

	mu      sync.Mutex
	keys    []string      // guarded by mu
	now     apierror.Code // guarded by mu: the expected code of a query
	before  apierror.Code // guarded by mu: the same before the last change
	told    time.Time     // guarded by mu: when a node accepted the event of that change; zero before
	charged uint64        // guarded by mu
}

// halfUp is a cluster whose hub is up half of the time.
type halfUp struct {
	t         *testing.T
	hub       *apitest.Hub
	cluster   *apitest.Cluster
	endpoints []*endpoint
	users     []*user
	random    *rand.Rand // of the hub's side

	mu           sync.Mutex
	asked, wrong int // guarded by mu
}

// TestHub_UpHalfOfTheTime runs a virtual day in which the hub is up half of the time at random. Changes at the hub
// apply, requests of known tenants get the same responses as if it were always up, and every admitted request is billed
// once.
func TestHub_UpHalfOfTheTime(t *testing.T) {
	length, random := time.Duration(cluster.Size(size.Long(6, 30), 24*60))*time.Minute, seed.Rand(t)
	synctest.Test(t, func(t *testing.T) {
		turn := time.Now().UTC().AddDate(0, 1, 0) // a bubble begins with a month; half of the time is in the next one
		time.Sleep(time.Until(turn.Add(-length / 2)))
		h := newHalfUp(t, random)
		done := make(chan struct{})
		var asking sync.WaitGroup
		for range clients {
			client := newRandom(random)
			asking.Go(func() { h.client(client, done) })
		}
		began, down := time.Now(), h.toggleHub(length)
		close(done)
		asking.Wait()

		share := 100 * float64(h.asked-h.wrong) / float64(h.asked)
		t.Logf("%v of virtual time, the hub down for %.1f %% of it: %.3f %% of %d requests with the same response as if it were up",
			time.Since(began).Round(time.Second), 100*float64(down)/float64(length), share, h.asked)
		if share < 99.9 {
			t.Errorf("%d of %d requests had another response than if the hub were up, want at most 0.1 %%", h.wrong, h.asked)
		}
		time.Sleep(5 * time.Minute)
		h.checkBills()
	})
}

func newHalfUp(t *testing.T, random *rand.Rand) *halfUp {
	network := &apitest.Network{}
	h := &halfUp{t: t, hub: apitest.StartHubOn(t, network), random: newRandom(random)}
	h.cluster = apitest.StartWith(t, 3, apitest.Options{Network: network, Control: h.hub.Settings(nil), TimeoutFactor: timeoutFactor})
	for _, n := range h.cluster.Nodes {
		h.endpoints = append(h.endpoints, newEndpoint(t, n))
	}
	for i := range users {
		u := &user{}
		u.id, u.token = h.hub.User(fmt.Sprintf("u%d@example.org", i), "pro")
		h.users = append(h.users, u)
		h.newKey(u)
	}
	return h
}

// toggleHub lets the hub go up and down, with changes while it is up, and returns how long it was down.
func (h *halfUp) toggleHub(length time.Duration) (down time.Duration) {
	kinds := []string{`{"status":500}`, `{"drop":true}`, `{"latency_ms":10000}`, `{"status":401}`}
	longest := min(longestSpell, length/3)
	for end := time.Now().Add(length); time.Now().Before(end); {
		for spell := randomDuration(h.random, longest); spell > 0; {
			pause := min(spell, randomDuration(h.random, longest/2))
			time.Sleep(pause)
			spell -= pause
			h.changeUser(h.users[h.random.IntN(users)])
		}
		spell := min(time.Until(end), randomDuration(h.random, longest))
		h.hub.Faults(kinds[h.random.IntN(len(kinds))])
		time.Sleep(spell)
		h.hub.Faults(`{}`)
		down += max(spell, 0)
	}
	return down
}

// changeUser changes something about a user at the hub, which then notifies a node.
func (h *halfUp) changeUser(u *user) {
	u.mu.Lock()
	was := u.now
	u.mu.Unlock()
	switch {
	case was == apierror.TenantSuspended:
		h.change(u, `{"status":"active"}`, "")
	case was == apierror.QuotaExceeded:
		h.change(u, `{"quota":{"requests_per_month":null}}`, "")
	case h.random.IntN(3) == 0:
		h.change(u, `{"status":"suspended"}`, apierror.TenantSuspended)
	case h.random.IntN(2) == 0:
		h.change(u, `{"quota":{"requests_per_month":0}}`, apierror.QuotaExceeded)
	default:
		h.newKey(u)
	}
}

func (h *halfUp) change(u *user, patch string, answered apierror.Code) {
	u.mu.Lock()
	u.now, u.before, u.told = answered, u.now, time.Time{}
	u.mu.Unlock()
	h.hub.Change(u.id, patch)
	h.push()
	u.mu.Lock()
	defer u.mu.Unlock()
	u.told = time.Now()
}

func (h *halfUp) newKey(u *user) {
	_, key := h.hub.Key(u.token, "")
	h.push()
	time.Sleep(onceTold)
	u.mu.Lock()
	defer u.mu.Unlock()
	u.keys = append(u.keys, key)
}

// push sends an event to a node until it is accepted, as a hub does: after the hub has come back, the leader's circuit
// breaker prevents requests to it for up to five seconds.
func (h *halfUp) push() {
	n := h.cluster.Nodes[h.random.IntN(len(h.cluster.Nodes))]
	var err error
	for range 2 * hivehub.BreakerDelay / time.Second {
		if err = n.Service.HubEvent(h.t.Context(), h.hub.Event()); err == nil {
			return
		}
		time.Sleep(time.Second)
	}
	h.t.Errorf("the hub is up, but %s did not accept its event: %v", n.Name, err)
}

// client sends requests of any user to any node until done.
func (h *halfUp) client(random *rand.Rand, done <-chan struct{}) {
	queries := []string{"CREATE (:Visit {at: timestamp()})", "MATCH (v:Visit) RETURN count(v)", "RETURN 1"}
	for {
		select {
		case <-done:
			return
		case <-time.After(randomDuration(random, 2*askedEvery)):
		}
		u := h.users[random.IntN(users)]
		u.mu.Lock()
		key := u.keys[random.IntN(len(u.keys))]
		u.mu.Unlock()
		at := random.IntN(len(h.endpoints))
		got := h.endpoints[at].ask(h.t, key, map[string]any{"query": queries[random.IntN(len(queries))]})
		h.judge(u, got)
	}
}

func (h *halfUp) judge(u *user, got answer) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if got.charged {
		u.charged++
	}
	asIfUp := got.code == u.now || got.code == u.before && (u.told.IsZero() || time.Since(u.told) <= onceTold)
	h.mu.Lock()
	defer h.mu.Unlock()
	h.asked++
	if !asIfUp {
		h.wrong++
		h.t.Logf("%s: got code %q, want %q since %s", time.Now().Format(time.DateTime), got.code, u.now, u.told.Format(time.DateTime))
	}
}

// checkBills compares what the hub would bill with what was admitted.
func (h *halfUp) checkBills() {
	var billed, charged uint64
	for _, u := range h.users {
		b := h.hub.Billed(u.id)
		if b != u.charged {
			h.t.Errorf("user %s: %d requests billed, want %d as admitted", u.id, b, u.charged)
		}
		billed, charged = billed+b, charged+u.charged
	}
	h.t.Logf("%d requests admitted, %d billed", charged, billed)
}
