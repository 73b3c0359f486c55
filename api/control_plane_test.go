package api_test

import (
	"bytes"
	"errors"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api/admin/keys"
	"github.com/hivellm/nexus/api/admin/tenants"
	"github.com/hivellm/nexus/api/admission/control"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
)

// once is how much virtual time a change at the hub may take to reach every node after its event was answered.
const once = time.Second

// nowhere is a Sink that discards the answer.
type nowhere struct{}

func (nowhere) Columns([]string) error { return nil }

func (nowhere) Row([]byte) error { return nil }

// codeOfQuery returns the code with which a node refuses a key's query, "" for none.
func codeOfQuery(t *testing.T, n *apitest.Node, key, text string) apierror.Code {
	t.Helper()
	principal, err := n.Service.Authenticate(key)
	if err == nil {
		_, err = n.Service.Cypher(t.Context(), statement.Request{Principal: principal, Query: text, Route: "POST /cypher", ArrivedMs: time.Now().UnixMilli()}, nowhere{})
	}
	var refused *apierror.Error
	switch {
	case err == nil:
		return ""
	case errors.As(err, &refused):
		return refused.Code
	}
	t.Fatal(err)
	return ""
}

func event(t *testing.T, n *apitest.Node, hub *apitest.Hub) time.Time {
	t.Helper()
	if err := n.Service.HubEvent(t.Context(), hub.Event()); err != nil {
		t.Fatal(err)
	}
	return time.Now()
}

// soon waits until every node answers with the code, and checks the time since the event was answered.
func soon(t *testing.T, c *apitest.Cluster, since time.Time, key string, want apierror.Code) {
	t.Helper()
	for _, n := range c.Nodes {
		apitest.WaitFor(t, "code "+string(want), func() bool { return codeOfQuery(t, n, key, "MATCH (n) RETURN count(n)") == want })
	}
	took := time.Since(since)
	t.Logf("every node answers %q after %s", want, took)
	if took > once {
		t.Errorf("it took %s, want at most %s", took, once)
	}
}

// TestPlane_TheLifeOfAUser: a user is registered and gets a key with a list of functions, which works at once on a node that
// has not heard of it. Then the user is suspended, resumed and deleted, and the key revoked. Every node follows right after
// each event.
func TestPlane_TheLifeOfAUser(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		network := &apitest.Network{}
		hub := apitest.StartHubOn(t, network)
		c := apitest.StartWith(t, 3, apitest.Options{Network: network, Control: hub.Settings(func(s *control.Settings) { s.Poll = time.Hour })})
		follower := c.Follower(t)
		apitest.WaitFor(t, "the first pull", func() bool { return !follower.Machine.Hub().LastPull().IsZero() })

		user, token := hub.User("ann@example.org", "pro")
		keyID, key := hub.Key(token, `["cypher.read"]`)
		if _, err := follower.Service.Authenticate(key); err != nil {
			t.Fatalf("a new user's key was refused: %v", err)
		}
		soon(t, c, time.Now(), key, "")
		if got := codeOfQuery(t, follower, key, "CREATE (n)"); got != apierror.FunctionNotAllowed {
			t.Errorf("a write with a read-only key: got %q, want FUNCTION_NOT_ALLOWED", got)
		}
		account := c.Operator(t, follower)
		list, err := follower.Service.Components().Tenants.List(t.Context(), account)
		if err != nil || len(list) != 1 || list[0].UserID != user || list[0].Plan != "pro" {
			t.Fatalf("got tenants %+v and error %v, want one of user %s with plan pro", list, err, user)
		}

		hub.Change(user, `{"status":"suspended"}`)
		soon(t, c, event(t, follower, hub), key, apierror.TenantSuspended)
		hub.Change(user, `{"status":"active"}`)
		soon(t, c, event(t, c.Leader(t), hub), key, "")
		hub.Revoke(token, keyID)
		soon(t, c, event(t, follower, hub), key, apierror.InvalidToken)
		_, second := hub.Key(token, "")
		soon(t, c, event(t, follower, hub), second, "")
		hub.Change(user, `{"status":"deleted"}`)
		soon(t, c, event(t, follower, hub), second, apierror.InvalidToken)

		status, err := follower.Service.ControlStatus(t.Context(), c.Operator(t, follower))
		if err != nil || status.State != hivehub.StateFresh || status.Breaker != hivehub.BreakerClosed {
			t.Errorf("got status %+v and error %v, want a fresh state and a closed breaker", status, err)
		}
	})
}

// TestPlane_UnknownKeysAreAskedForOnce: unknown keys get 401 in time, are remembered, and cause a bounded number of calls.
func TestPlane_UnknownKeysAreAskedForOnce(t *testing.T) {
	t.Parallel()
	hub := apitest.StartHub(t)
	c := apitest.StartWith(t, 1, apitest.Options{Control: hub.Settings(func(s *control.Settings) { s.Poll = time.Hour })})
	n := c.Nodes[0]
	_, token := hub.User("ann@example.org", "pro")
	_, known := hub.Key(token, "")
	if got := codeOfQuery(t, n, known, "RETURN 1"); got != "" {
		t.Fatalf("a new key was refused: %q", got)
	}
	wrong := strings.Replace(known, "nx_live_", "nx_test_", 1)
	for range 3 {
		for i := range byte(20) {
			key, _, err := tenancy.NewKeySecret(tenancy.KeyLive, bytes.Repeat([]byte{i}, tenancy.KeyIDBytes), make([]byte, tenancy.KeySecretBytes))
			if err != nil {
				t.Fatal(err)
			}
			if got := codeOfQuery(t, n, key.Reveal(), "RETURN 1"); got != apierror.InvalidToken {
				t.Fatalf("an unknown key: got %q, want INVALID_TOKEN", got)
			}
		}
		if got := codeOfQuery(t, n, wrong, "RETURN 1"); got != apierror.InvalidToken {
			t.Fatalf("a malformed key: got %q, want INVALID_TOKEN", got)
		}
	}
	asked, unknown := n.Figure("nexus_hub_learn_questions_total"), n.Figure("nexus_hub_keys_unknown_total")
	if asked < 2 || asked > 20 || unknown >= 20 {
		t.Errorf("60 unknown keys caused %v calls to the leader (want 2 to 20), and %v to the hub (want fewer than 20)", asked, unknown)
	}
}

// TestPlane_StaleThenExpired: while the hub fails, known tenants continue and new ones cannot be created; later only reads
// are allowed. When the hub is back, everything works again.
func TestPlane_StaleThenExpired(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		network := &apitest.Network{}
		hub := apitest.StartHubOn(t, network)
		policies, err := control.ParsePolicies([]string{"read", "enterprise=write", "free=refuse"})
		if err != nil {
			t.Fatal(err)
		}
		c := apitest.StartWith(t, 1, apitest.Options{Network: network, Control: hub.Settings(func(s *control.Settings) {
			s.Poll, s.Expired = 20*time.Millisecond, policies
			s.Windows = hivehub.Windows{Fresh: 400 * time.Millisecond, Stale: 800 * time.Millisecond}
		})})
		n := c.Nodes[0]
		keys, plans := map[string]string{}, []string{"free", "pro", "enterprise"}
		for _, plan := range plans {
			_, token := hub.User(plan+"@example.org", plan)
			_, keys[plan] = hub.Key(token, "")
			apitest.Authenticate(t, n, keys[plan])
		}
		if _, err := n.Service.Components().Tenants.Create(t.Context(), c.Operator(t, n), tenants.Spec{Name: "x", UserID: "u"}); err == nil {
			t.Error("a user's tenant was created through /admin")
		}
		state := func(want hivehub.State) {
			t.Helper()
			apitest.WaitFor(t, string(want), func() bool {
				got, err := n.Service.ControlStatus(t.Context(), c.Operator(t, n))
				return err == nil && got.State == want
			})
		}
		state(hivehub.StateFresh)
		apitest.WaitFor(t, "the plans known", func() bool { // a key may become known before its user's change of plan
			accounts, err := n.Service.Components().Tenants.List(t.Context(), c.Operator(t, n))
			return err == nil && !slices.ContainsFunc(plans, func(plan string) bool {
				return !slices.ContainsFunc(accounts, func(a tenancy.Account) bool { return a.Plan == plan })
			})
		})
		local, localKey := c.Tenant(t, "local")
		hub.Faults(`{"status":500}`)
		state(hivehub.StateStale)
		if _, err := n.Service.Components().Tenants.Create(t.Context(), c.Operator(t, n), tenants.Spec{Name: "late"}); err == nil {
			t.Error("a tenant was created while the hub was out of contact")
		}
		for _, key := range keys {
			if got := codeOfQuery(t, n, key, "CREATE (n)"); got != "" {
				t.Errorf("a write was refused while the state was stale: %q", got)
			}
		}
		state(hivehub.StateExpired)
		for _, one := range []struct {
			plan, query string
			want        apierror.Code
		}{
			{"pro", "MATCH (n) RETURN count(n)", ""}, {"pro", "CREATE (n)", apierror.ControlPlaneExpired}, {"pro", "CREATE INDEX FOR (n:A) ON (n.x)", apierror.ControlPlaneExpired},
			{"free", "MATCH (n) RETURN count(n)", apierror.ControlPlaneExpired}, {"enterprise", "CREATE (n)", ""},
		} {
			if got := codeOfQuery(t, n, keys[one.plan], one.query); got != one.want {
				t.Errorf("expired, plan %s, %s: got %q, want %q", one.plan, one.query, got, one.want)
			}
		}
		if got := codeOfQuery(t, n, localKey, "CREATE (n)"); got != "" {
			t.Errorf("tenant %s does not belong to the hub, but was refused with %q", local.ID, got)
		}
		hub.Faults(`{}`)
		apitest.WaitFor(t, "writes go on", func() bool { return codeOfQuery(t, n, keys["pro"], "CREATE (n)") == "" })
	})
}

// TestPlane_TheHubsTenantsAreNotAdmins: /admin can change only the name, suspension and keys of the hub's tenants.
func TestPlane_TheHubsTenantsAreNotAdmins(t *testing.T) {
	t.Parallel()
	hub := apitest.StartHub(t)
	c := apitest.StartWith(t, 1, apitest.Options{Control: hub.Settings(nil)})
	n := c.Nodes[0]
	user, token := hub.User("ann@example.org", "pro")
	keyID, key := hub.Key(token, "")
	apitest.Authenticate(t, n, key)
	operator := c.Operator(t, n)
	list, err := n.Service.Components().Tenants.List(t.Context(), operator)
	if err != nil || len(list) != 1 {
		t.Fatalf("got tenants %+v and error %v, want one", list, err)
	}
	id, plan, name := list[0].ID.String(), "free", "renamed"
	setStatus := func(status tenancy.AccountStatus) error {
		_, err := n.Service.Components().Tenants.Update(t.Context(), operator, tenants.Change{ID: id, Status: &status})
		return err
	}
	for what, do := range map[string]func() error{
		"plan": func() error {
			_, err := n.Service.Components().Tenants.Update(t.Context(), operator, tenants.Change{ID: id, Plan: &plan})
			return err
		},
		"limits": func() error {
			_, err := n.Service.Components().Tenants.Update(t.Context(), operator, tenants.Change{ID: id, Limits: &tenancy.Limits{}})
			return err
		},
		"delete": func() error { return n.Service.Components().Tenants.Delete(t.Context(), operator, id) },
	} {
		var refused *apierror.Error
		if err := do(); !errors.As(err, &refused) || refused.Code != apierror.Conflict {
			t.Errorf("%s: got %v, want CONFLICT", what, err)
		}
	}
	if _, err := n.Service.Components().Tenants.Update(t.Context(), operator, tenants.Change{ID: id, Name: &name}); err != nil {
		t.Errorf("renaming the tenant failed: %v", err)
	}
	made, err := n.Service.Components().Keys.Create(t.Context(), operator, keys.Spec{Tenant: id, Name: "k", Permissions: tenancy.EveryPermission()})
	if err != nil || codeOfQuery(t, n, made.Text, "RETURN 1") != "" {
		t.Errorf("a key created by the operator does not work: %v", err)
	}
	if err := setStatus(tenancy.StatusSuspended); err != nil {
		t.Errorf("suspending the tenant failed: %v", err)
	}
	hub.Change(user, `{"quota":{"max_nodes":77}}`)
	event(t, n, hub)
	if got := codeOfQuery(t, n, key, "RETURN 1"); got != apierror.TenantSuspended {
		t.Errorf("after a change of limits at the hub: got %q, want the tenant still suspended by the operator", got)
	}
	if err := setStatus(tenancy.StatusActive); err != nil {
		t.Errorf("resuming the tenant failed: %v", err)
	}
	hub.Change(user, `{"status":"suspended"}`)
	event(t, n, hub)
	if err := setStatus(tenancy.StatusActive); err == nil {
		t.Error("the operator could resume a tenant that the hub had suspended")
	}
	hub.Change(user, `{"status":"active"}`)
	event(t, n, hub)
	if _, err := n.Service.Components().Keys.Revoke(t.Context(), operator, keyID); err != nil {
		t.Errorf("revoking the key failed: %v", err)
	}
	if err := n.Service.HubEvent(t.Context(), hub.Event()); err != nil {
		t.Fatal(err)
	}
	if got := codeOfQuery(t, n, key, "RETURN 1"); got != apierror.InvalidToken {
		t.Errorf("after a pull: got %q for a revoked key, want INVALID_TOKEN", got)
	}
}

// TestPlane_ForgedEventsAskNobody: events with an invalid signature are refused without a call to the hub.
func TestPlane_ForgedEventsAskNobody(t *testing.T) {
	t.Parallel()
	hub := apitest.StartHub(t)
	c := apitest.StartWith(t, 1, apitest.Options{Control: hub.Settings(nil)})
	n := c.Nodes[0]
	good := hub.Event()
	if err := n.Service.HubEvent(t.Context(), good); err != nil {
		t.Fatal(err)
	}
	for name, change := range map[string]func(*hivehub.SignedEvent){
		"again": func(*hivehub.SignedEvent) {}, "unsigned": func(e *hivehub.SignedEvent) { e.Signature = "" },
		"another body": func(e *hivehub.SignedEvent) { *e = hub.Event(); e.Body = []byte(`{"type":"x"}`) },
	} {
		forged := good
		change(&forged)
		var refused *apierror.Error
		if err := n.Service.HubEvent(t.Context(), forged); !errors.As(err, &refused) || refused.Code != apierror.InvalidToken {
			t.Errorf("%s: got %v, want INVALID_TOKEN", name, err)
		}
	}
	if taken, refused := n.Figure("nexus_hub_events_total"), n.Figure("nexus_hub_events_refused_total"); taken != 1 || refused != 3 {
		t.Errorf("got %v accepted and %v refused events in the metrics, want 1 and 3", taken, refused)
	}
}
