package api_test

import (
	"errors"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

func TestDatabaseLimit_IsReplicatedAndLosesNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := apitest.StartWith(t, 3, apitest.Options{Network: &apitest.Network{}, Born: command.LevelOperations})
		_, key := c.Tenant(t, "ann")
		follower := c.Follower(t)
		operator := c.Operator(t, follower)
		set := func(limit tenancy.Limit) error {
			return follower.Service.SetDatabaseLimit(t.Context(), operator, limit)
		}
		wantEverywhere := func(err error, want tenancy.Limit) {
			t.Helper()
			if err != nil {
				t.Fatal(err)
			}
			for _, n := range c.Nodes {
				if got, err := n.Service.DatabaseLimit(t.Context(), c.Operator(t, n)); err != nil || got != want {
					t.Fatalf("got the limit %v and error %v, want %v", got, err, want)
				}
			}
		}

		wantEverywhere(nil, tenancy.NoLimit()) // the raise has lifted the limit of the first releases
		if err := set(tenancy.LimitOf(0)); code(err) != apierror.BadRequest {
			t.Errorf("a limit of 0: got %v, want BAD_REQUEST", err)
		}

		must(t, follower, key, "UNWIND range(1, 100) AS i CREATE (:P {i: i})")
		wantEverywhere(set(tenancy.LimitOf(100)), tenancy.LimitOf(100))
		_, err := ask(follower, key, statement.Request{Query: "CREATE (:P)"})
		var refused *apierror.Error
		if !errors.As(err, &refused) || refused.Code != apierror.StorageQuotaExceeded || refused.Quota != "resident_bytes" || !strings.Contains(refused.Hint, "max_database_bytes") {
			t.Errorf("growth above the limit: got %+v, want the quota resident_bytes and a hint", err)
		}
		must(t, follower, key, "MATCH (p:P {i: 1}) DELETE p")
		if got := must(t, follower, key, "MATCH (p:P) RETURN count(p) AS n").text(); got != "[99]" {
			t.Errorf("above the limit: got %s nodes, want 99", got)
		}
		wantEverywhere(set(tenancy.NoLimit()), tenancy.NoLimit())
		must(t, follower, key, "CREATE (:P)")
	})
}
