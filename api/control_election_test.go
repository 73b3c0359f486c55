package api_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/leader"
)

// TestPlane_AnEventWaitsForALeader, as long as any other request does.
func TestPlane_AnEventWaitsForALeader(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		network := &apitest.Network{}
		hub := apitest.StartHubOn(t, network)
		c := apitest.StartWith(t, 3, apitest.Options{Network: network, Control: hub.Settings(nil)})
		for _, n := range c.Nodes {
			n.Stop(t)
		}
		c.Nodes[0].Reopen()
		began := time.Now()
		err := c.Nodes[0].Service.HubEvent(t.Context(), hub.Event())
		if took := time.Since(began); err == nil || apierror.CodeOf(err) != apierror.NotReady || took > leader.Patience+time.Second {
			t.Errorf("without a majority: got %v after %v, want NOT_READY after about %v", err, took, leader.Patience)
		}

		c.Nodes[1].Reopen()
		c.Nodes[2].Reopen()
		answers := make(chan error)
		for _, n := range c.Nodes {
			go func() { answers <- n.Service.HubEvent(t.Context(), hub.Event()) }()
		}
		for range c.Nodes {
			if err := <-answers; err != nil {
				t.Errorf("an event right after the start: %v", err)
			}
		}
	})
}
