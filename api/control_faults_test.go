package api_test

import (
	"testing"
	"time"

	"github.com/hivellm/nexus/api/admission/control"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
)

// TestPlane_ABadHubCostsKnownTenantsNothing: the hub is slow, fails, loses answers, and repeats or reorders them. Requests
// of known tenants continue, and in the end exactly the admitted requests are billed.
func TestPlane_ABadHubCostsKnownTenantsNothing(t *testing.T) {
	t.Parallel()
	hub := apitest.StartHub(t)
	c := apitest.StartWith(t, 3, apitest.Options{Control: hub.Settings(func(s *control.Settings) {
		s.Poll, s.UsageEvery = 50*time.Millisecond, 50*time.Millisecond
	})})
	user, token := hub.User("ann@example.org", "enterprise")
	_, key := hub.Key(token, "")
	for _, n := range c.Nodes {
		apitest.Authenticate(t, n, key)
	}
	var admitted uint64
	for _, faults := range []string{
		`{"latency_ms":100}`, `{"error_rate":0.5}`, `{"status":500}`, `{"drop":0.5}`, `{"duplicate":true}`, `{"reorder":true}`, `{"drop":true}`, `{}`,
	} {
		hub.Faults(faults)
		for range 10 {
			for _, n := range c.Nodes {
				if got := codeOfQuery(t, n, key, "CREATE (n)"); got == "" {
					admitted++
				} else if got != apierror.RateLimitExceeded {
					t.Errorf("with faults %s: got %q, want only RATE_LIMIT_EXCEEDED", faults, got)
				}
			}
		}
	}
	var billed uint64
	apitest.WaitFor(t, "the hub told of everything", func() bool {
		billed = hub.Billed(user)
		return billed >= admitted
	})
	if billed != admitted || admitted < 200 {
		t.Errorf("%d requests were admitted (want at least 200), but %d were billed", admitted, billed)
	}
}
