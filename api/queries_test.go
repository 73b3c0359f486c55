package api_test

import (
	"errors"
	"runtime"
	"syscall"
	"testing"
	"time"

	"github.com/hivellm/nexus/api/admin/tenants"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/query/activity"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/api/query/transaction"
	"github.com/hivellm/nexus/scripts/test/size"
	"github.com/hivellm/nexus/tenancy"
)

// maxWorkAfterStop is the processor time that each of the test's processors may spend until a stopped query has ended.
const maxWorkAfterStop = time.Second

func processorTime(t *testing.T) time.Duration {
	var usage syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
		t.Fatal(err)
	}
	return time.Duration(usage.Utime.Nano())
}

// stoppedWith is endedWith for a query that was just stopped. It checks the work until its end, which a busy machine does not change.
func stoppedWith(t *testing.T, r *running, code apierror.Code) *apierror.Error {
	t.Helper()
	before := processorTime(t)
	refused := endedWith(t, r, code)
	if used := (processorTime(t) - before) / time.Duration(runtime.NumCPU()); used > maxWorkAfterStop && !size.RaceDetector {
		t.Errorf("%s ended only after %v of work on each processor", r.what, used)
	}
	return refused
}

// endedWith waits for the end of a query, and checks its error.
func endedWith(t *testing.T, r *running, code apierror.Code) *apierror.Error {
	t.Helper()
	var refused *apierror.Error
	select {
	case err := <-r.err:
		if !errors.As(err, &refused) || refused.Code != code {
			t.Errorf("%s ended with %v, want %s", r.what, err, code)
			return &apierror.Error{}
		}
	case <-time.After(apitest.Patience):
		t.Fatalf("%s is still running", r.what)
	}
	return refused
}

// listed waits until the given number of queries run on all nodes.
func listed(t *testing.T, c *apitest.Cluster, asked *apitest.Node, count int) (list []activity.RunningQuery) {
	t.Helper()
	operator := c.Operator(t, asked)
	apitest.WaitFor(t, "the queries listed", func() bool {
		var missing []string
		var err error
		if list, missing, err = asked.Service.Activity().List(t.Context(), operator); err != nil {
			t.Fatal(err)
		}
		running := 0
		for _, q := range list {
			if q.State != "waiting" && q.ElapsedMs > 0 {
				running++
			}
		}
		return len(missing) == 0 && running == count && len(list) == count
	})
	return list
}

// Every node lists each query in progress once, without its text, and can kill it.
func TestQueries_AreListedAndKilledFromAnyNode(t *testing.T) {
	c := apitest.Start(t, 3)
	account, key := c.Tenant(t, "ann")
	leader, follower := c.Leader(t), c.Follower(t)
	operator := c.Operator(t, follower)
	apitest.Authenticate(t, follower, key)
	queries := []*running{
		run(follower, key, "a local read", statement.Request{Query: endless + counted, Consistency: statement.Local}),
		run(leader, key, "a strong read", statement.Request{Query: endless + counted}),
		run(follower, key, "a forwarded write", statement.Request{Query: endless + " CREATE (:Never)"}),
	}
	list := listed(t, c, follower, len(queries))
	prints, forwarded := map[string]int{}, 0
	for _, q := range list {
		prints[q.Fingerprint]++
		if q.Forwarded {
			forwarded++
		}
		if q.Tenant != account.ID.String() || q.Database != "default" || q.KeyID == "" || q.Function == "" {
			t.Errorf("got %+v, want the tenant, key, function and database", q)
		}
	}
	if len(prints) != 2 || forwarded != 1 {
		t.Errorf("got fingerprints %v and %d forwarded queries, want 2 and 1", prints, forwarded)
	}
	if _, _, err := follower.Service.Activity().List(t.Context(), apitest.Authenticate(t, follower, key)); !isCode(err, apierror.FunctionNotAllowed) {
		t.Errorf("listing with a tenant's key: got %v, want FUNCTION_NOT_ALLOWED", err)
	}
	for _, q := range list {
		if err := follower.Service.Activity().Kill(t.Context(), operator, q.ID); err != nil {
			t.Errorf("kill %s: %v", q.ID, err)
		}
	}
	for _, r := range queries {
		stoppedWith(t, r, apierror.QueryKilled)
	}
	for _, id := range []string{list[0].ID, "x", "x.1", list[0].ID + "0"} {
		if err := follower.Service.Activity().Kill(t.Context(), operator, id); !isCode(err, apierror.NotFound) {
			t.Errorf("kill %s, which has ended: got %v, want NOT_FOUND", id, err)
		}
	}
	if list := listed(t, c, leader, 0); len(list) != 0 {
		t.Errorf("got %+v, want no queries", list)
	}
}

// A query ends when its key, tenant or permission is gone (R20).
func TestQueries_EndWithTheRightToRun(t *testing.T) {
	c := apitest.Start(t, 1)
	n := c.Nodes[0]
	operator := c.Operator(t, n)
	for _, one := range []struct {
		name string
		take func(account tenancy.Account, key string) error
		code apierror.Code
	}{
		{"revoked", func(_ tenancy.Account, key string) error {
			parsed, err := tenancy.ParseKey(key)
			if err != nil {
				return err
			}
			_, err = n.Service.Components().Keys.Revoke(t.Context(), operator, parsed.ID)
			return err
		}, apierror.InvalidToken},
		{"suspended", func(a tenancy.Account, _ string) error {
			suspended := tenancy.StatusSuspended
			_, err := n.Service.Components().Tenants.Update(t.Context(), operator, tenants.Change{ID: a.ID.String(), Status: &suspended})
			return err
		}, apierror.TenantSuspended},
	} {
		account, key := c.Tenant(t, one.name)
		read := run(n, key, one.name+", a read", statement.Request{Query: endless + counted})
		write := run(n, key, one.name+", a write", statement.Request{Query: endless + " CREATE (:Never)"})
		listed(t, c, n, 2)
		if err := one.take(account, key); err != nil {
			t.Fatal(err)
		}
		stoppedWith(t, read, one.code)
		stoppedWith(t, write, one.code)
	}
}

// A tenant's running and waiting queries are bounded, and further ones are refused. Waiting queries can be killed, too.
func TestQueries_RefusesOneTooMany(t *testing.T) {
	t.Parallel()
	c := apitest.StartWith(t, 1, apitest.Options{QueriesAtOnce: 1, QueriesQueued: 1})
	n := c.Nodes[0]
	operator := c.Operator(t, n)
	_, key := c.Tenant(t, "ann")
	_, other := c.Tenant(t, "bob")
	under := map[string]*running{}
	for _, state := range []string{"running", "waiting"} {
		under[state] = run(n, key, "one "+state, statement.Request{Query: endless + counted})
		apitest.WaitFor(t, "one "+state, func() bool { return queryIn(t, n, operator, state) != "" })
	}
	_, err := ask(n, key, statement.Request{Query: "RETURN 1 AS x"})
	wantSaid(t, "one too many", err, apierror.Overloaded, "queries")
	must(t, n, other, "RETURN 1 AS x")
	for _, state := range []string{"waiting", "running"} {
		if err := n.Service.Activity().Kill(t.Context(), operator, queryIn(t, n, operator, state)); err != nil {
			t.Errorf("kill the one %s: %v", state, err)
		}
		stoppedWith(t, under[state], apierror.QueryKilled)
	}
	must(t, n, key, "RETURN 1 AS x")
}

// queryIn returns the id of a query in a state, "" if there is none.
func queryIn(t *testing.T, n *apitest.Node, operator tenancy.Principal, state string) string {
	t.Helper()
	list, _, err := n.Service.Activity().List(t.Context(), operator)
	if err != nil {
		t.Fatal(err)
	}
	for _, q := range list {
		if (q.State == "waiting") == (state == "waiting") {
			return q.ID
		}
	}
	return ""
}

// A time limit is named in the same way at every frontend: the request's or the tenant's, on any node, for reads and writes, and
// in a transaction. A write that it ends during evaluation is not applied.
func TestLimits_AreNamedAtEveryDoor(t *testing.T) {
	c := apitest.Start(t, 3)
	leader, follower := c.Leader(t), c.Follower(t)
	operator := c.Operator(t, leader)
	nodes := []*apitest.Node{leader, follower}
	limited := func(name string, change func(*tenancy.Limits)) (key string) {
		account, key := c.Tenant(t, name)
		limits := account.Limits
		change(&limits)
		if _, err := leader.Service.Components().Tenants.Update(t.Context(), operator, tenants.Change{ID: account.ID.String(), Limits: &limits}); err != nil {
			t.Fatal(err)
		}
		for _, n := range nodes {
			apitest.WaitFor(t, "the limits known", func() bool {
				known, err := n.Service.Components().Tenants.Get(t.Context(), c.Operator(t, n), account.ID.String())
				return err == nil && known.Limits == limits
			})
		}
		return key
	}
	// Two tenants, so that a slow machine does not reach the limit of time before one of size.
	brief := limited("ann", func(l *tenancy.Limits) { l.MaxQueryMs = tenancy.LimitOf(400) })
	small := limited("bob", func(l *tenancy.Limits) {
		l.MaxResultRows, l.MaxQueryMemoryBytes = tenancy.LimitOf(50), tenancy.LimitOf(1<<20)
	})
	for _, n := range size.Some(nodes, 1) {
		for _, one := range []struct {
			key, what, query string
			timeout          time.Duration
			quota            string
			limit            uint64
		}{
			{brief, "a read", endless + counted, 0, "max_query_ms", 400},
			{brief, "a write", endless + " CREATE (:Never)", 0, "max_query_ms", 400},
			{brief, "a write with a time of its own", endless + " CREATE (:Never)", 200 * time.Millisecond, "timeout_ms", 200},
			{brief, "a read with a time of its own", endless + counted, 200 * time.Millisecond, "timeout_ms", 200},
			{small, "rows", "UNWIND range(1, 100) AS i RETURN i", 0, "max_result_rows", 50},
			{small, "rows of a write", "UNWIND range(1, 100) AS i CREATE (n:Never) RETURN i", 0, "max_result_rows", 50},
			{small, "memory", "WITH reduce(t = 'x', k IN range(1, 10) | t + t) AS t UNWIND range(1, 1000000) AS i RETURN size(collect(t + i)) AS n", 0, "max_query_memory_bytes", 1 << 20},
			{small, "memory of a write", "WITH reduce(t = 'x', k IN range(1, 10) | t + t) AS t UNWIND range(1, 1000000) AS i WITH collect(t + i) AS l CREATE (:Never {n: size(l)})", 0, "max_query_memory_bytes", 1 << 20},
		} {
			principal, request := apitest.Authenticate(t, n, one.key), statement.Request{Query: one.query, Timeout: one.timeout}
			refused := endedWith(t, run(n, one.key, one.what, request), apierror.QueryLimitExceeded)
			if refused.Quota != one.quota || refused.Limit != one.limit {
				t.Errorf("%s on %s: got %s %d (%s), want %s %d", one.what, n.Name, refused.Quota, refused.Limit, refused.Detail, one.quota, one.limit)
			}
			tx, err := n.Service.Transactions().Begin(t.Context(), principal, transaction.TxSpec{})
			if err != nil {
				t.Fatal(err)
			}
			request.Principal = principal
			_, err = n.Service.Transactions().Cypher(t.Context(), tx.ID, request, &answer{})
			if !errors.As(err, &refused) || refused.Code != apierror.QueryLimitExceeded || refused.Quota != one.quota || refused.Limit != one.limit {
				t.Errorf("%s in a transaction on %s: got %v, want %s", one.what, n.Name, err, one.quota)
			}
			if err := n.Service.Transactions().Rollback(t.Context(), principal, tx.ID); err != nil {
				t.Error(err)
			}
		}
	}
	for _, key := range []string{brief, small} {
		if got := must(t, leader, key, "MATCH (n:Never) RETURN count(n)").text(); got != "[0]" {
			t.Errorf("got %s nodes from writes that a limit ended, want 0", got)
		}
	}
}

// A follower without room for the database has the leader serve its reads. Their limit of time is named all the same.
func TestLimits_AreNamedWhenTheLeaderServesARead(t *testing.T) {
	c := apitest.Start(t, 3)
	_, key := c.Tenant(t, "ann")
	write(t, c.Leader(t), key, 6)
	follower := c.Follower(t)
	again(t, follower, 2<<20)
	if served := must(t, follower, key, countAll); served.summary.Node == follower.Name {
		t.Fatal("the follower serves the read itself")
	}
	for range size.Long(10, 40) {
		var refused *apierror.Error
		apitest.WaitFor(t, "a read that reaches the leader in time", func() bool {
			_, err := ask(follower, key, statement.Request{Query: endless + counted, Timeout: 25 * time.Millisecond})
			return errors.As(err, &refused) && refused.Code == apierror.QueryLimitExceeded
		})
		if refused.Quota != "timeout_ms" || refused.Limit != 25 {
			t.Errorf("got %q %d (%s), want timeout_ms 25", refused.Quota, refused.Limit, refused.Detail)
		}
	}
}

func isCode(err error, code apierror.Code) bool {
	var refused *apierror.Error
	return errors.As(err, &refused) && refused.Code == code
}
