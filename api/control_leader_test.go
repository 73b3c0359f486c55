package api_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api/admission/control"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/raft/peer"
	"github.com/hivellm/nexus/tenancy"
)

// TestPlane_ThroughTheLeader: a follower asks the hub through the leader, and gets the same answers. The data of a deleted
// user is removed when its retention is over, even after a change of leader.
func TestPlane_ThroughTheLeader(t *testing.T) {
	t.Parallel()
	hub := apitest.StartHub(t)
	c := apitest.StartWith(t, 3, apitest.Options{Control: hub.Settings(func(s *control.Settings) { s.Poll, s.Retention = time.Hour, time.Millisecond })})
	leader, follower := c.Leader(t), c.Follower(t)
	apitest.WaitFor(t, "the first pull", func() bool { return !follower.Machine.Hub().LastPull().IsZero() })
	unknown, _, err := tenancy.NewKeySecret(tenancy.KeyLive, make([]byte, tenancy.KeyIDBytes), make([]byte, tenancy.KeySecretBytes))
	if err != nil {
		t.Fatal(err)
	}
	if got := codeOfQuery(t, follower, unknown.Reveal(), "RETURN 1"); got != apierror.InvalidToken {
		t.Errorf("a key that the hub does not know: got %q, want INVALID_TOKEN", got)
	}
	fresh := false
	for _, f := range follower.Service.Metrics().Figures() {
		fresh = fresh || f.Name == "nexus_hub_state" && f.Of == "fresh" && f.Value == 1
	}
	if !fresh {
		t.Error("nexus_hub_state does not show the state fresh")
	}

	user, token := hub.User("ann@example.org", "pro")
	_, key := hub.Key(token, "")
	event(t, follower, hub)
	if got := codeOfQuery(t, leader, key, "CREATE (n)"); got != "" {
		t.Fatalf("a write was refused: %q", got)
	}
	hub.Change(user, `{"status":"deleted"}`)
	event(t, follower, hub)
	if err := leader.Service.TransferLeadership(t.Context(), c.Operator(t, leader), ""); err != nil {
		t.Fatal(err)
	}
	apitest.WaitFor(t, "the data dropped", func() bool {
		dropped := 0.0
		for _, n := range c.Nodes {
			dropped += n.Figure("nexus_hub_tenants_dropped_total")
		}
		return dropped == 1 && len(follower.Machine.Hub().Overdue(0)) == 0
	})
}

// TestPlane_FailsWhatItCannotAsk: events and unknown keys are refused while the hub fails, and while the node is cut off.
// The hub then sends the event again, and afterwards both work.
func TestPlane_FailsWhatItCannotAsk(t *testing.T) { synctest.Test(t, testFailsWhatItCannotAsk) }

func testFailsWhatItCannotAsk(t *testing.T) {
	network := &apitest.Network{}
	hub := apitest.StartHubOn(t, network)
	c := apitest.StartWith(t, 3, apitest.Options{Network: network, Control: hub.Settings(func(s *control.Settings) { s.Poll = time.Hour })})
	leader, follower := c.Leader(t), c.Follower(t)
	apitest.WaitFor(t, "the first pull", func() bool { return !follower.Machine.Hub().LastPull().IsZero() })
	refused := func(while string) {
		t.Helper()
		_, token := hub.User(while+"@example.org", "pro")
		_, key := hub.Key(token, "")
		if _, err := follower.Service.Authenticate(key); err == nil {
			t.Errorf("%s: an unknown key was accepted", while)
		}
		if err := follower.Service.HubEvent(t.Context(), hub.Event()); err == nil {
			t.Errorf("%s: an event was accepted without a pull", while)
		}
	}
	again := func() {
		t.Helper()
		apitest.WaitFor(t, "events taken again", func() bool { return follower.Service.HubEvent(t.Context(), hub.Event()) == nil })
	}
	hub.Faults(`{"status":500}`)
	refused("failing")
	hub.Faults(`{}`)
	again()

	c.Links.Isolate(follower.Name)
	apitest.WaitFor(t, "no leader known", func() bool { _, known := follower.Raft.Leader(); return !known })
	refused("alone")
	c.Links.Heal(follower.Name)
	again()

	_, err := leader.Raft.Call(t.Context(), follower.Raft.Self().ID, "control.pull", nil)
	if peer.CodeOf(err) != "not_leading" && !follower.Service.Ready().Leader {
		t.Errorf("a pull by a follower for another node: got %v, want not_leading", err)
	}
}

// TestNew_RefusesSettingsThatCannotWork: the state would be stale before it stops being fresh.
func TestNew_RefusesSettingsThatCannotWork(t *testing.T) {
	t.Parallel()
	var settings control.Settings
	n := apitest.StartWith(t, 1, apitest.Options{Control: apitest.StartHub(t).Settings(func(s *control.Settings) { settings = *s })}).Nodes[0]
	settings.Windows = hivehub.Windows{Fresh: time.Hour, Stale: time.Minute}
	if _, err := control.New(control.Config{Settings: settings, Machine: n.Machine, Node: n.Raft}); !errors.Is(err, hivehub.ErrConfiguration) {
		t.Errorf("got %v, want ErrConfiguration", err)
	}
	settings.Windows = hivehub.Windows{}
	for want, published := range map[string]control.Published{"plan name": {Plan: "a/b"}, "the rate": {Rate: -1}, "no events": {}} {
		settings.Contract, settings.Published = hivehub.ContractPublished, published
		if _, err := control.New(control.Config{Settings: settings, Machine: n.Machine, Node: n.Raft}); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%+v: got %v, want %q", published, err, want)
		}
	}
}

// TestPlane_RefusesEventsWithoutASecret, because it cannot check their signatures.
func TestPlane_RefusesEventsWithoutASecret(t *testing.T) {
	t.Parallel()
	hub := apitest.StartHub(t)
	c := apitest.StartWith(t, 1, apitest.Options{Control: hub.Settings(func(s *control.Settings) { s.Verifier = nil })})
	var refused *apierror.Error
	if err := c.Nodes[0].Service.HubEvent(t.Context(), hub.Event()); !errors.As(err, &refused) || refused.Code != apierror.InvalidToken {
		t.Errorf("got %v, want INVALID_TOKEN", err)
	}
}

func TestParsePolicies_RefusesInvalidOnes(t *testing.T) {
	for _, items := range [][]string{{"sometimes"}, {"pro=sometimes"}, {""}} {
		if p, err := control.ParsePolicies(items); err == nil {
			t.Errorf("%q was parsed as %+v, want an error", items, p)
		}
	}
}
