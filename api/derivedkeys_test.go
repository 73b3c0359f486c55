package api_test

import (
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api/admin/keys"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/tenancy"
)

func boundTo(t *testing.T, databases ...string) tenancy.Binding {
	t.Helper()
	binding, err := tenancy.NewBinding(databases, "")
	if err != nil {
		t.Fatal(err)
	}
	return binding
}

func derive(t *testing.T, n *apitest.Node, parent string, spec keys.DerivedSpec) keys.Issued {
	t.Helper()
	spec.Name, spec.Permissions = "agent", tenancy.EveryPermission()
	made, err := n.Service.Components().Keys.Derive(t.Context(), apitest.Authenticate(t, n, parent), spec, nil)
	if err != nil {
		t.Fatal(err)
	}
	return made
}

// TestNarrowKeys_HoldOnEveryNode: the keys are made and used through a follower, which then restarts.
func TestNarrowKeys_HoldOnEveryNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := apitest.StartWith(t, 3, apitest.Options{Network: &apitest.Network{}})
		account, key := c.Tenant(t, "acme")
		follower, sales := c.Follower(t), boundTo(t, "sales")
		must(t, follower, key, "CREATE DATABASE sales")
		operator := c.Operator(t, follower)
		made, err := follower.Service.Components().Keys.Create(t.Context(), operator, keys.Spec{Tenant: account.ID.String(), Name: "k", Permissions: tenancy.EveryPermission(), Binding: sales})
		if err != nil {
			t.Fatal(err)
		}
		rotated, err := follower.Service.Components().Keys.Rotate(t.Context(), operator, keys.Rotation{ID: made.Record.ID, GraceMs: time.Hour.Milliseconds()})
		if err != nil {
			t.Fatal(err)
		}
		keys := []keys.Issued{made, rotated, derive(t, follower, key, keys.DerivedSpec{Binding: sales}), derive(t, follower, rotated.Text, keys.DerivedSpec{})}
		follower.Stop(t)
		follower.Restart(t)
		for i, narrow := range keys {
			if narrow.Record.Narrowing.Binding != sales {
				t.Errorf("key %d was shown with the binding %+v", i, narrow.Record.Narrowing.Binding)
			}
			for _, n := range c.Nodes {
				must(t, n, narrow.Text, "CREATE (:Sale)")
				if _, err := ask(n, narrow.Text, statement.Request{Query: "CREATE (:Sale)", Database: "default"}); code(err) != apierror.FunctionNotAllowed {
					t.Errorf("key %d on %s, in another database: got %v, want FUNCTION_NOT_ALLOWED", i, n.Name, err)
				}
			}
		}
		for text, want := range map[string]string{"MATCH (n) RETURN count(n)": "[0]", "USE sales MATCH (n) RETURN count(n)": "[12]"} {
			if got := must(t, follower, key, text).text(); got != want {
				t.Errorf("%s: got %s, want %s", text, got, want)
			}
		}
	})
}

// TestDerivedKey_WorksAtOnceOnEveryNode: its holder's first request may reach a follower before the log does.
func TestDerivedKey_WorksAtOnceOnEveryNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := apitest.StartWith(t, 3, apitest.Options{Network: &apitest.Network{}})
		_, key := c.Tenant(t, "acme")
		leader, follower := c.Leader(t), c.Follower(t)
		apitest.Authenticate(t, follower, key)
		release := sync.OnceFunc(follower.Gate.Hold())
		defer release()
		child := derive(t, leader, key, keys.DerivedSpec{})
		time.AfterFunc(100*time.Millisecond, release)
		if _, err := follower.Service.Authenticate(child.Text); err != nil {
			t.Errorf("a follower that is 100 ms behind: %v", err)
		}
	})
}

func TestDerivedKey_EndsWithItsTimeOrItsParent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := apitest.StartWith(t, 3, apitest.Options{Network: &apitest.Network{}})
		n := c.Follower(t)
		operator := c.Operator(t, n)
		works := func(when, key string, want bool) {
			t.Helper()
			time.Sleep(time.Second) // for the followers to apply
			synctest.Wait()
			for _, n := range c.Nodes {
				if _, err := n.Service.Authenticate(key); want && err != nil || !want && code(err) != apierror.InvalidToken {
					t.Errorf("%s, on %s: got the error %v, want the key to work: %t", when, n.Name, err, want)
				}
			}
		}
		for name, end := range map[string]func(parent tenancy.Principal, child keys.Issued) error{
			"it expired": func(tenancy.Principal, keys.Issued) error { time.Sleep(20 * time.Second); return nil },
			"its parent revoked it": func(parent tenancy.Principal, child keys.Issued) error {
				_, err := n.Service.Components().Keys.RevokeDerived(t.Context(), parent, child.Record.ID)
				return err
			},
			"its parent was revoked": func(parent tenancy.Principal, _ keys.Issued) error {
				_, err := n.Service.Components().Keys.Revoke(t.Context(), operator, parent.KeyID())
				return err
			},
			"its parent's grace is over": func(parent tenancy.Principal, child keys.Issued) error {
				_, err := n.Service.Components().Keys.Rotate(t.Context(), operator, keys.Rotation{ID: parent.KeyID(), GraceMs: 3000})
				works("in its parent's grace", child.Text, true)
				time.Sleep(2 * time.Second)
				return err
			},
		} {
			_, key := c.Tenant(t, name)
			child := derive(t, n, key, keys.DerivedSpec{Lifetime: 20 * time.Second})
			works("before "+name, child.Text, true)
			if err := end(apitest.Authenticate(t, n, key), child); err != nil {
				t.Fatal(err)
			}
			works("after "+name, child.Text, false)
		}
	})
}

// TestDerivedKey_ARunningQueryEndsWithIt: no change of the registry marks the moment at which a key expires.
func TestDerivedKey_ARunningQueryEndsWithIt(t *testing.T) {
	c := apitest.Start(t, 1)
	_, key := c.Tenant(t, "acme")
	child := derive(t, c.Nodes[0], key, keys.DerivedSpec{Lifetime: time.Second})
	const endless = "UNWIND range(1, 100000) AS a UNWIND range(1, 100000) AS b WITH a, b WHERE a + b < 0 RETURN count(*)"
	if _, err := ask(c.Nodes[0], child.Text, statement.Request{Query: endless}); code(err) != apierror.InvalidToken {
		t.Errorf("got %v, want INVALID_TOKEN", err)
	}
}
