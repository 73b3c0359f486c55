package api_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/api/query/transaction"
)

// endless is a query that would run for minutes.
const endless = "UNWIND range(1, 100000) AS a UNWIND range(1, 100000) AS b WITH a, b WHERE a + b < 0"

// counted wraps it into a query that only reads.
const counted = " RETURN count(*) AS n"

// running is a query in progress.
type running struct {
	what string
	err  chan error
}

func run(n *apitest.Node, key, what string, request statement.Request) *running {
	r := &running{what: what, err: make(chan error, 1)}
	principal, err := n.Service.Authenticate(key)
	if err != nil {
		r.err <- err
		return r
	}
	request.Principal, request.Route, request.ArrivedMs = principal, "POST /cypher", time.Now().UnixMilli()
	go func() {
		ctx, cancel := context.WithTimeout(context.Background(), apitest.Patience)
		defer cancel()
		_, err := n.Service.Cypher(ctx, request, &answer{})
		r.err <- err
	}()
	return r
}

// TestDrop_EndsWhatRuns drops a database, then a tenant, while queries on them would run for minutes.
func TestDrop_EndsWhatRuns(t *testing.T) {
	c := apitest.Start(t, 3)
	account, key := c.Tenant(t, "ann")
	_, other := c.Tenant(t, "bob")
	leader, follower := c.Leader(t), c.Follower(t)
	for _, n := range c.Nodes {
		apitest.Authenticate(t, n, other)
	}
	if _, err := follower.Service.CreateDatabase(t.Context(), apitest.Authenticate(t, follower, key), "second", nil); err != nil {
		t.Fatal(err)
	}
	queries := func(database string) []*running {
		return []*running{
			run(follower, key, "a local read", statement.Request{Query: endless + counted, Database: database, Consistency: statement.Local}),
			run(leader, key, "a strong read", statement.Request{Query: endless + counted, Database: database}),
			run(follower, key, "a forwarded write", statement.Request{Query: endless + " CREATE (:Never)", Database: database}),
		}
	}
	cases := []struct {
		what, database string
		drop           func() error
	}{
		{"database", "second", func() error {
			return leader.Service.DropDatabase(t.Context(), apitest.Authenticate(t, leader, key), "second", nil)
		}},
		{"tenant", "", func() error {
			return leader.Service.Components().Tenants.Delete(t.Context(), c.Operator(t, leader), account.ID.String())
		}},
	}
	for _, one := range cases {
		survivor := run(follower, other, "another tenant's read", statement.Request{Query: endless + counted, Consistency: statement.Local})
		started := queries(one.database)
		listed(t, c, leader, len(started)+1)
		if err := one.drop(); err != nil {
			t.Fatal(err)
		}
		for _, r := range started {
			r.what += " in a dropped " + one.what
			stoppedWith(t, r, apierror.NotFound)
		}
		if err := leader.Service.Activity().Kill(t.Context(), c.Operator(t, leader), listed(t, c, leader, 1)[0].ID); err != nil {
			t.Fatal(err)
		}
		stoppedWith(t, survivor, apierror.QueryKilled)
	}
}

// A follower has admitted a request whose tenant is gone when it reaches the leader. The key is invalid, not out of date:
// the client must not be told to try another node.
func TestDrop_RefusesWhatIsOnItsWay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newScene(t)
		admitted := apitest.Authenticate(t, s.follower, s.key)
		defer s.follower.Gate.Hold()()
		if err := s.leader.Service.Components().Tenants.Delete(t.Context(), s.Operator(t, s.leader), admitted.Tenant().String()); err != nil {
			t.Fatal(err)
		}
		_, err := askAs(s.follower, admitted, statement.Request{Query: "CREATE (:Late)"})
		wantCode(t, "a write", err, apierror.InvalidToken)
		_, err = s.follower.Service.Transactions().Begin(t.Context(), admitted, transaction.TxSpec{})
		wantCode(t, "a transaction", err, apierror.InvalidToken)
	})
}

func TestDrop_ANodeThatIsBehindNamesTheDatabase(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newScene(t)
		must(t, s.follower, s.key, "CREATE DATABASE gone")
		release := s.follower.Gate.Hold()
		defer release()
		must(t, s.leader, s.key, "DROP DATABASE gone")
		read := run(s.follower, s.key, "a read", statement.Request{Query: "USE gone MATCH (n) RETURN n"})
		synctest.Wait()
		release()
		if err := <-read.err; !strings.Contains(fmt.Sprint(err), `The database "gone" does not exist`) {
			t.Errorf("got %v", err)
		}
	})
}
