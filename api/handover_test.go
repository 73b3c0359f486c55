package api_test

import (
	"fmt"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/cmd/nexus/config"
)

// startMixed starts three nodes, of which those in withHub have the hub at their start. It needs virtual time.
func startMixed(t *testing.T, withHub map[string]bool) (*apitest.Cluster, *apitest.Hub) {
	network := &apitest.Network{}
	hub := apitest.StartHubOn(t, network)
	return apitest.StartWith(t, 3, apitest.Options{Network: network, Control: hub.Settings(nil), Settings: func(node string, c *config.Config) {
		if !withHub[node] {
			c.HiveHub = config.HiveHub{}
		}
	}}), hub
}

func wantFinding(t *testing.T, c *apitest.Cluster, n *apitest.Node, want string) {
	t.Helper()
	found, err := n.Service.Health().Diagnose(t.Context(), c.Operator(t, n))
	var text strings.Builder
	for _, f := range found.Findings {
		fmt.Fprintf(&text, "%s %s: %s\n", f.Result, f.Check, f.Why)
	}
	if err != nil || !strings.Contains(text.String(), want) {
		t.Errorf("the doctor on %s lacks %q (%v):\n%s", n.Name, want, err, &text)
	}
}

func lead(t *testing.T, c *apitest.Cluster, n *apitest.Node) {
	t.Helper()
	leader := c.Leader(t)
	if err := leader.Service.TransferLeadership(t.Context(), c.Operator(t, leader), n.Raft.Self().ID); err != nil {
		t.Fatal(err)
	}
	apitest.WaitFor(t, n.Name+" to lead", func() bool { return n.Service.Ready().Leader })
}

// wantSteady checks that a node leads and keeps its term.
func wantSteady(t *testing.T, n *apitest.Node) {
	t.Helper()
	term := n.Machine.AppliedTerm()
	time.Sleep(12 * time.Second)
	if !n.Service.Ready().Leader || n.Machine.AppliedTerm() != term {
		t.Fatalf("%s does not keep leadership: term %d, then %d", n.Name, term, n.Machine.AppliedTerm())
	}
}

func TestWatchSettings_ALeaderWithoutTheHubHandsOver(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		withHub := map[string]bool{"n3": true}
		c, hub := startMixed(t, withHub)
		n1, n3 := c.Nodes[0], c.Nodes[2]
		user, token := hub.User("ann@example.org", "pro")
		_, key := hub.Key(token, "")
		apitest.Authenticate(t, n1, key)

		lead(t, c, n1)
		if from, err := n1.Service.InvitationSettings(t.Context(), c.Operator(t, n1)); err != nil || from.Name != "n3" || from.Settings.Values["hivehub.url"] == "" {
			t.Errorf("an invitation gets the settings of %q (%v), want those with the hub", from.Name, err)
		}
		hub.Change(user, `{"status":"suspended"}`)
		apitest.WaitFor(t, "the suspension", func() bool {
			row, _ := n1.Machine.Hub().User(user)
			return row.Status == "suspended"
		})
		wantSteady(t, n3)
		wantFinding(t, c, n1, "warning settings: hivehub.url is not set on n1, n2 but http://hub.test:80 on n3")
		if differing, missing := n3.Figure("nexus_settings_differing"), n1.Figure("nexus_hub_missing"); differing != 1 || missing != 1 {
			t.Errorf("nexus_settings_differing is %v and nexus_hub_missing %v, want 1 and 1", differing, missing)
		}

		n3.Ahead.Store(int64(time.Minute)) // it gives leadership away, and must not get it back
		time.Sleep(8 * time.Second)
		leader := c.Leader(t)
		wantSteady(t, leader)
		wantFinding(t, c, n3, "failure hub: the leader "+leader.Name+" has no hivehub.url, unlike n3")

		n3.Stop(t)
		withHub["n3"] = false
		n3.Ahead.Store(0)
		n3.Restart(t)
		wantSteady(t, leader)
		wantFinding(t, c, leader, "warning hub: this cluster had a hub")
	})
}

// Raft refuses entries during a transfer. A write queue that executed its jobs again without a pause would stop virtual time.
func TestTransferLeadership_WritesWaitForIt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := apitest.StartWith(t, 3, apitest.Options{Network: &apitest.Network{Delay: func() time.Duration { return 5 * time.Millisecond }}})
		n := c.Leader(t)
		var keys []string
		for i := range 20 {
			_, key := c.Tenant(t, fmt.Sprint("shop", i))
			keys = append(keys, key)
		}
		var writers sync.WaitGroup
		for i, key := range keys {
			writers.Go(func() {
				time.Sleep(time.Duration(i) * 3 * time.Millisecond)
				if got := n.Do("POST", "/cypher", key, `{"query":"CREATE ()"}`); got.Code != 200 {
					t.Errorf("write %d gets %d %s", i, got.Code, got.Body)
				}
			})
		}
		if err := n.Service.TransferLeadership(t.Context(), c.Operator(t, n), ""); err != nil {
			t.Error(err)
		}
		writers.Wait()
	})
}

func TestTransferLeadership_SaysWhyItCannot(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		alone := apitest.StartWith(t, 1, apitest.Options{Network: &apitest.Network{}})
		n := alone.Nodes[0]
		wantCode(t, "without another voter", n.Service.TransferLeadership(t.Context(), alone.Operator(t, n), ""), apierror.Conflict)

		c := apitest.StartWith(t, 3, apitest.Options{Network: &apitest.Network{}})
		n, dead := c.Leader(t), c.Follower(t)
		wantCode(t, "to a learner", n.Service.TransferLeadership(t.Context(), c.Operator(t, n), c.Ghost(t)), apierror.Conflict)
		c.Links.Isolate(dead.Name)
		time.Sleep(5 * time.Second)
		wantCode(t, "to a dead voter", n.Service.TransferLeadership(t.Context(), c.Operator(t, n), dead.Raft.Self().ID), apierror.NotReady)
	})
}
