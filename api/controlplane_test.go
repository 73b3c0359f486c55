package api_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api/admin/tenants"
	"github.com/hivellm/nexus/api/admission/control"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
)

// TestControlPlane_AHubThatFails: keys of the hub's users are learned when they are used. After too long without contact,
// its users can read but not write, whatever function they use, nobody can create tenants, and the metrics show the reason.
func TestControlPlane_AHubThatFails(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		network := &apitest.Network{}
		hub := apitest.StartHubOn(t, network)
		c := apitest.StartWith(t, 1, apitest.Options{Network: network, Control: hub.Settings(func(s *control.Settings) {
			s.Poll, s.Windows = 20*time.Millisecond, hivehub.Windows{Fresh: 400 * time.Millisecond, Stale: 800 * time.Millisecond}
		})})
		n := c.Nodes[0]
		s, ctx, operator := n.Service, t.Context(), c.Operator(t, n)
		_, token := hub.User("ann@example.org", "pro")
		_, key := hub.Key(token, "")
		account := apitest.Authenticate(t, n, key).Tenant().String()
		eventually(t, n, key, "CREATE (:A)") // the first units of the month may take a while
		hub.Faults(`{"status":500}`)
		apitest.WaitFor(t, "the hub given up", func() bool { return figureOf(n, "nexus_hub_state", string(hivehub.StateExpired)) == 1 })

		const read, write = "MATCH (n) RETURN count(n) AS n", "CREATE (:A)"
		for what, one := range map[string]struct {
			request statement.Request
			want    apierror.Code
		}{
			"a read":                   {statement.Request{Query: read}, ""},
			"a write":                  {statement.Request{Query: write}, apierror.ControlPlaneExpired},
			"a tool's read":            {statement.Request{Query: read, Permission: tenancy.PermissionMCPReadCypher}, ""},
			"a write by a tool's read": {statement.Request{Query: write, Permission: tenancy.PermissionMCPReadCypher}, apierror.ControlPlaneExpired},
		} {
			_, err := ask(n, key, one.request)
			wantCode(t, what, err, one.want)
		}
		plan, second := "enterprise", func(_ any, err error) error { return err }
		wantCode(t, "a new tenant", second(s.Components().Tenants.Create(ctx, operator, tenants.Spec{Name: "bob"})), apierror.ControlPlaneExpired)
		wantCode(t, "a user's tenant", second(s.Components().Tenants.Create(ctx, operator, tenants.Spec{Name: "bob", UserID: "u"})), apierror.Conflict)
		wantCode(t, "another plan", second(s.Components().Tenants.Update(ctx, operator, tenants.Change{ID: account, Plan: &plan})), apierror.Conflict)
		wantCode(t, "an end of the tenant", s.Components().Tenants.Delete(ctx, operator, account), apierror.Conflict)
		if refused := n.Figure("nexus_hub_expired_refusals_total"); refused < 2 {
			t.Errorf("got %v refusals in the metrics, want at least 2", refused)
		}
		hub.Faults(`{}`)
		apitest.WaitFor(t, "writes again", func() bool { _, err := ask(n, key, statement.Request{Query: write}); return err == nil })
	})
}
