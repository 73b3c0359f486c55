package virtual

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/api/admin/tenants"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/scripts/test/oidctest"
)

func (s *service) operatorKey(via *cell, functions ...string) (key types.Key) {
	s.t.Helper()
	request := map[string]any{"name": "colleague", "role": "operator"}
	if functions != nil {
		request["allowed_functions"] = functions
	}
	s.operate(via, http.MethodPost, "/admin/keys", request).into(s.t, &key)
	time.Sleep(2 * time.Second)
	return key
}

func (s *service) expectEverywhere(what string, key types.Key, code apierror.Code) {
	s.t.Helper()
	time.Sleep(3 * time.Second)
	for _, c := range s.cells {
		expect(s.t, what+" at "+c.name, c.send(0, key.Key, http.MethodGet, "/admin/keys", nil), code)
	}
}

func TestCells_AnOperatorKeyEndsEverywhere(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		west := s.addCell("west")
		s.says(east, "POST /admin/keys/"+home.Operator(t, home.Nodes[0]).KeyID()+"/revoke", "", `^409.*last operator key`)
		first, second, local := s.operatorKey(home), types.Key{}, s.operatorKey(east)
		s.operate(east, http.MethodPost, "/admin/keys/"+first.KeyID+"/rotate", map[string]int{"grace_seconds": 3600}).into(t, &second)
		s.expectEverywhere("the successor", second, "")
		s.expectEverywhere("a key in its grace period", first, "")
		s.says(west, "POST /admin/keys/"+first.KeyID+"/revoke", "", `^200`)
		s.expectEverywhere("a key that was revoked in its grace period", first, apierror.InvalidToken)

		earlier := home.copyOf(t)
		home.Links.Isolate(home.Nodes[0].Name)
		s.says(east, "POST /admin/keys/"+second.KeyID+"/rotate", "{}", `^503`)
		s.says(east, "POST /admin/keys/"+second.KeyID+"/revoke", "", `^200`)
		s.operate(east, http.MethodPost, "/admin/keys/"+local.KeyID+"/rotate", struct{}{}).into(t, &local)
		home.Links.Heal(home.Nodes[0].Name)
		s.expectEverywhere("a key that was revoked without the home", second, apierror.InvalidToken)
		expect(t, "the successor of a cell's own key", home.send(0, local.Key, http.MethodGet, "/admin/keys", nil), apierror.InvalidToken)
		home.recoverFrom(t, earlier)
		s.expectEverywhere("a revoked key in the home's earlier state", second, apierror.InvalidToken)
	})
}

func TestCells_AreAddedOnlyByWhoMayReadData(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		narrow := s.operatorKey(home, "cluster.read", "cluster.write", "tenant.write")
		expect(t, "add", east.send(0, narrow.Key, http.MethodPost, "/admin/cells", types.CellRequest{Name: "west"}), apierror.FunctionNotAllowed)
		expect(t, "join", east.send(0, narrow.Key, http.MethodPost, "/cluster/cell", types.CellToken{Token: "nxc_"}), apierror.FunctionNotAllowed)
		for _, more := range []string{"backup", "key.write"} {
			expect(t, more, east.send(0, s.operatorKey(home, "cluster.write", more).Key, http.MethodPost, "/admin/cells", types.CellRequest{Name: "west"}), "")
		}
	})
}

func TestCells_AskTheHubAboutNoUnknownKey(t *testing.T) {
	onBothHubs(t, func(t *testing.T, hub publishedHub) {
		c := startPublished(t, hub, 1, nil)
		c.AddCell(t, 1, "east")
		before, _ := c.line.load()
		for range 100 {
			c.want(c.Nodes[0], caller{key: "hh_live_" + strings.Repeat("a", 40), way: byHubKey}, "RETURN 1", apierror.InvalidToken)
		}
		if calls, _ := c.line.load(); calls > before+1 { // the new cell probes its contact
			t.Errorf("the hub was asked %d times", calls-before)
		}
	})
}

func TestCells_NeedTheSameOAuthSettings(t *testing.T) {
	provider, claim := oidctest.Start(t, nil), "tenant"
	home := apitest.StartWith(t, 1, apitest.Options{Configure: func(_ string, c *api.Config) {
		c.OAuth = &api.OAuthSettings{Issuer: provider.URL, Resource: oidctest.Resource, MetadataURL: oidctest.Resource, TenantClaim: claim}
	}})
	east := home.AddCell(t, 1, "east").Nodes[0]
	claim = "org"
	west := home.StartBeside(t, 1)
	token := home.Nodes[0].Do(http.MethodPost, "/admin/cells", home.OperatorKey, `{"name":"west"}`).Body.String()
	if got := west.Nodes[0].Do(http.MethodPost, "/cluster/cell", west.OperatorKey, token); !strings.Contains(got.Body.String(), "same [oauth] settings") {
		t.Errorf("a join gets %d %s", got.Code, got.Body)
	}
	east.Stop(t)
	east.Restart(t)
	apitest.WaitFor(t, "the doctor's warning", func() bool {
		return strings.Contains(home.Nodes[0].Do(http.MethodGet, "/cluster/doctor", home.OperatorKey, "").Body.String(), "[oauth] settings differ: east")
	})
}

// A creation is routed while another tenant still has the name. That tenant gives it up before the creation runs.
func TestCreate_TakesNoNameThatWasGivenUpSinceItsRouting(t *testing.T) {
	provider := oidctest.Start(t, nil)
	c := apitest.StartWith(t, 1, apitest.Options{Configure: func(_ string, c *api.Config) {
		c.OAuth = &api.OAuthSettings{Issuer: provider.URL, Resource: oidctest.Resource, MetadataURL: oidctest.Resource, TenantClaim: "tenant", TenantBy: "name"}
	}})
	admin, operator, spec := c.Nodes[0].Service.Components().Tenants, c.Operator(t, c.Nodes[0]), tenants.Spec{Name: "shop"}
	first := succeeded(admin.Create(t.Context(), operator, spec))
	_, _, err := admin.Place(t.Context(), operator, spec, "")
	check(t, err)
	check(t, admin.Delete(t.Context(), operator, first.ID.String()))
	if _, err := admin.Create(t.Context(), operator, spec); !strings.Contains(fmt.Sprint(err), "--reuse-name") {
		t.Errorf("got %v, want the refusal of a former name", err)
	}
}
