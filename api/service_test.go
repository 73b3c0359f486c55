package api_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/api/admin/tenants"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/scripts/test/leaks"
	"github.com/hivellm/nexus/tenancy"
)

func TestMain(m *testing.M) {
	leaks.Main(m)
}

// answer collects an answer as text.
type answer struct {
	columns []string
	rows    []string
	summary statement.Summary
}

func (a *answer) Columns(names []string) error {
	a.columns = names
	return nil
}

func (a *answer) Row(encoded []byte) error {
	a.rows = append(a.rows, string(encoded))
	return nil
}

func (a *answer) text() string { return strings.Join(a.rows, "") }

func ask(n *apitest.Node, key string, request statement.Request) (*answer, error) {
	principal, err := n.Service.Authenticate(key)
	if err != nil {
		return nil, err
	}
	return askAs(n, principal, request)
}

func askAs(n *apitest.Node, p tenancy.Principal, request statement.Request) (*answer, error) {
	request.Principal, request.Route, request.ArrivedMs = p, "POST /cypher", time.Now().UnixMilli()
	ctx, cancel := context.WithTimeout(context.Background(), apitest.Patience)
	defer cancel()
	out := &answer{}
	var err error
	out.summary, err = n.Service.Cypher(ctx, request, out)
	return out, err
}

// must runs a query with a valid key, and retries while the node cannot check keys.
func must(t *testing.T, n *apitest.Node, key, text string) *answer {
	t.Helper()
	out, err := askAs(n, apitest.Authenticate(t, n, key), statement.Request{Query: text})
	if err != nil {
		t.Fatalf("%s: %v", text, err)
	}
	return out
}

func code(err error) apierror.Code {
	if e, ok := errors.AsType[*apierror.Error](err); ok {
		return e.Code
	}
	return ""
}

func TestService_ThreeNodes(t *testing.T) {
	c := apitest.Start(t, 3)
	_, ann := c.Tenant(t, "ann")
	_, bob := c.Tenant(t, "bob")
	for _, n := range c.Nodes {
		apitest.Authenticate(t, n, bob)
	}
	t.Run("a write on any node is read strongly on any other", func(t *testing.T) {
		for i := range 30 {
			from, to := c.Nodes[i%3], c.Nodes[(i+1)%3]
			must(t, from, ann, fmt.Sprintf("CREATE (:Step {n: %d})", i))
			if got := must(t, to, ann, "MATCH (s:Step) RETURN count(s) AS n, max(s.n) AS m").text(); got != fmt.Sprintf("[%d,%d]", i+1, i) {
				t.Fatalf("after %d writes: another node reads %s", i+1, got)
			}
		}
	})
	t.Run("another tenant sees nothing of it", func(t *testing.T) {
		for _, n := range c.Nodes {
			if got := must(t, n, bob, "MATCH (n) RETURN count(n) AS n").text(); got != "[0]" {
				t.Errorf("the other tenant sees %s nodes, want 0", got)
			}
		}
	})
	t.Run("a bookmark works, but only for its tenant", func(t *testing.T) {
		made := must(t, c.Nodes[0], ann, "CREATE (:Mark)")
		for _, n := range c.Nodes {
			got, err := ask(n, ann, statement.Request{Query: "MATCH (m:Mark) RETURN count(m) AS n", Bookmark: made.summary.Bookmark})
			if err != nil || got.text() != "[1]" || got.summary.Consistency != statement.AtBookmark {
				t.Errorf("a read at the bookmark: got %v and error %v, want 1 node", got, err)
			}
			if _, err := ask(n, bob, statement.Request{Query: "RETURN 1 AS n", Bookmark: made.summary.Bookmark}); code(err) != apierror.BookmarkInvalid {
				t.Errorf("another tenant's bookmark: got %v, want BOOKMARK_INVALID", err)
			}
		}
	})
	t.Run("a key is replayed with its answer, on any node", func(t *testing.T) {
		request := statement.Request{Query: "CREATE (k:Keyed {x: $x}) RETURN k.x AS x", IdempotencyKey: "once", Parameters: value.NewMap([]string{"x"}, []value.Value{value.Int(7)})}
		for i := range 6 {
			got, err := ask(c.Nodes[i%3], ann, request)
			if err != nil || got.text() != "[7]" || got.summary.Replayed != (i > 0) {
				t.Fatalf("try %d: got %v and error %v, want 7, replayed after the first try", i, got, err)
			}
		}
		if got := must(t, c.Nodes[0], ann, "MATCH (k:Keyed) RETURN count(k) AS n").text(); got != "[1]" {
			t.Errorf("the write with a key was applied %s times, want once", got)
		}
		request.Query = "CREATE (:Other)"
		if _, err := ask(c.Nodes[1], ann, request); code(err) != apierror.IdempotencyMismatch {
			t.Errorf("the key with another query: got %v, want IDEMPOTENCY_MISMATCH", err)
		}
	})
	t.Run("errors keep their code over a hop", func(t *testing.T) {
		must(t, c.Nodes[0], ann, "CREATE CONSTRAINT one FOR (u:User) REQUIRE u.mail IS UNIQUE")
		for i, n := range c.Nodes {
			_, err := ask(n, ann, statement.Request{Query: "CREATE (:User {mail: 'a'})"})
			if want := apierror.ConstraintViolation; i > 0 && code(err) != want {
				t.Errorf("a duplicate value on node %d: got %v, want CONSTRAINT_VIOLATION", i, err)
			}
			if _, err := ask(n, ann, statement.Request{Query: "CREATE (:X) RETURN y"}); code(err) != apierror.QuerySemantic && code(err) != apierror.QuerySyntax {
				t.Errorf("an undefined variable: got %v, want QUERY_SEMANTIC or QUERY_SYNTAX", err)
			}
			if _, err := ask(n, ann, statement.Request{Query: "RETURN 1 AS n", Database: "nowhere"}); code(err) != apierror.NotFound {
				t.Errorf("a missing database: got %v, want NOT_FOUND", err)
			}
		}
	})
	t.Run("an index over what is there is built on every node", func(t *testing.T) {
		must(t, c.Nodes[0], ann, "UNWIND range(1, 2000) AS i CREATE (:Indexed {i: i})")
		must(t, c.Nodes[1], ann, "CREATE INDEX FOR (x:Indexed) ON (x.i)")
		for _, n := range c.Nodes {
			apitest.WaitFor(t, "the index used on "+n.Name, func() bool {
				out := must(t, n, ann, "PROFILE MATCH (x:Indexed) WHERE x.i > 1990 RETURN count(x) AS n")
				plan, err := json.Marshal(out.summary.Plan)
				return err == nil && out.text() == "[10]" && strings.Contains(string(plan), "Index")
			})
		}
	})
	t.Run("leadership moves under writers and nothing is lost or doubled", func(t *testing.T) { moveLeadership(t, c, ann) })
	t.Run("digests are equal at equal index", func(t *testing.T) { equalDigests(t, c) })
}

// moveLeadership writes through all nodes, with idempotency keys, while leadership moves.
func moveLeadership(t *testing.T, c *apitest.Cluster, key string) {
	const writers, each = 6, 40
	var group sync.WaitGroup
	for w := range writers {
		group.Go(func() {
			for i := range each {
				request := statement.Request{Query: fmt.Sprintf("CREATE (:Moved {w: %d, i: %d})", w, i), IdempotencyKey: fmt.Sprintf("m-%d-%d", w, i)}
				if err := untilAnswered(c, key, request, w+i); err != nil {
					t.Errorf("write %d of %d: %v", i, w, err)
				}
			}
		})
	}
	for range 4 {
		leader := c.Leader(t)
		if err := leader.Service.TransferLeadership(t.Context(), c.Operator(t, leader), ""); err != nil {
			t.Logf("transfer: %v", err)
		}
	}
	group.Wait()
	got := must(t, c.Nodes[0], key, "MATCH (m:Moved) RETURN count(m) AS n, count(DISTINCT m.w * 1000 + m.i) AS d").text()
	if want := fmt.Sprintf("[%d,%d]", writers*each, writers*each); got != want {
		t.Errorf("after the moves: got %s, want %s", got, want)
	}
}

// untilAnswered retries with the same key as long as the error allows it.
func untilAnswered(c *apitest.Cluster, key string, request statement.Request, first int) error {
	var err error
	for try := range 20 {
		if _, err = ask(c.Nodes[(first+try)%len(c.Nodes)], key, request); err == nil {
			return nil
		}
		if e := new(apierror.Error); !errors.As(err, &e) || e.RetryAfter() == 0 && e.Code != apierror.UnknownOutcome {
			return err
		}
	}
	return err
}

func equalDigests(t *testing.T, c *apitest.Cluster) {
	apitest.WaitFor(t, "equal digests at one index", func() bool {
		first, want := c.Nodes[0].Machine.Digests()
		for _, n := range c.Nodes[1:] {
			index, got := n.Machine.Digests()
			if index != first || fmt.Sprint(got) != fmt.Sprint(want) {
				return false
			}
		}
		return len(want) > 0
	})
}

func TestService_RevokedAndSuspended(t *testing.T) {
	c := apitest.Start(t, 1)
	node := c.Nodes[0]
	operator := c.Operator(t, node)
	account, key := c.Tenant(t, "ann")
	suspended, active := tenancy.StatusSuspended, tenancy.StatusActive
	if _, err := node.Service.Components().Tenants.Update(t.Context(), operator, tenants.Change{ID: account.ID.String(), Status: &suspended}); err != nil {
		t.Fatal(err)
	}
	if _, err := node.Service.Authenticate(key); code(err) != apierror.TenantSuspended {
		t.Errorf("a suspended tenant: got %v, want TENANT_SUSPENDED", err)
	}
	if _, err := node.Service.Components().Tenants.Update(t.Context(), operator, tenants.Change{ID: account.ID.String(), Status: &active}); err != nil {
		t.Fatal(err)
	}
	principal := apitest.Authenticate(t, node, key)
	if _, err := node.Service.Components().Keys.Revoke(t.Context(), operator, principal.KeyID()); err != nil {
		t.Fatal(err)
	}
	if _, err := node.Service.Authenticate(key); code(err) != apierror.InvalidToken {
		t.Errorf("a revoked key: got %v, want INVALID_TOKEN", err)
	}
	if _, err := node.Service.Components().Tenants.Create(t.Context(), principal, tenants.Spec{Name: "x"}); code(err) != apierror.FunctionNotAllowed {
		t.Errorf("creating a tenant with a tenant's key: got %v, want FUNCTION_NOT_ALLOWED", err)
	}
	s, ctx := node.Service, t.Context()
	second := func(_ any, err error) error { return err }
	for what, err := range map[string]error{ // of requests that were admitted before the key was revoked
		"databases": second(s.Databases(ctx, principal)), "schema": second(s.Schema(ctx, principal, "")), "usage": second(s.Components().Tenants.OwnUsage(ctx, principal)),
		"a tool's schema": second(s.Tools().ToolSchema(ctx, principal, "", nil)), "a tool's counts": second(s.Tools().ToolStats(ctx, principal, "", nil)),
		"a tool's databases": second(s.Tools().ToolDatabases(ctx, principal, nil)),
		"a read":             second(s.Cypher(ctx, statement.Request{Principal: principal, Query: "RETURN 1 AS x"}, &answer{})),
	} {
		wantCode(t, what+" for a key that ended meanwhile", err, apierror.InvalidToken)
	}
	if err := s.Components().Tenants.Delete(ctx, operator, account.ID.String()); err != nil {
		t.Fatal(err)
	}
	_, err := s.Cypher(ctx, statement.Request{Principal: principal, Query: "CREATE (:A)"}, &answer{})
	wantCode(t, "a write for a tenant that is gone", err, apierror.NotFound)
}

func TestService_StateQuotaIsExact(t *testing.T) {
	c := apitest.Start(t, 1)
	node := c.Nodes[0]
	account, key := c.Tenant(t, "ann")
	limits := tenancy.Limits{MaxNodes: tenancy.LimitOf(3)}
	if _, err := node.Service.Components().Tenants.Update(t.Context(), c.Operator(t, node), tenants.Change{ID: account.ID.String(), Limits: &limits}); err != nil {
		t.Fatal(err)
	}
	must(t, node, key, "UNWIND range(1, 3) AS i CREATE (:N)")
	_, err := ask(node, key, statement.Request{Query: "CREATE (:N)"})
	var e *apierror.Error
	if !errors.As(err, &e) || e.Code != apierror.StorageQuotaExceeded || e.Quota != "nodes" || e.Limit != 3 || e.Used != 3 {
		t.Fatalf("one node too many: got %+v, want STORAGE_QUOTA_EXCEEDED for nodes, 3 of 3", e)
	}
	must(t, node, key, "MATCH (n:N) WITH n LIMIT 1 DELETE n")
	must(t, node, key, "CREATE (:N)")
	if got := must(t, node, key, "MATCH (n) RETURN count(n) AS n").text(); got != "[3]" {
		t.Errorf("got %s nodes, want 3", got)
	}
}

// TestNew_FailsWithoutASpendingDirectory: a node that cannot count what its tenants spend must not start.
func TestNew_FailsWithoutASpendingDirectory(t *testing.T) {
	t.Parallel()
	n := apitest.Start(t, 1).Nodes[0]
	file := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(file, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if s, err := api.New(api.Config{Machine: n.Machine, Node: n.Raft, ClusterID: "c", Secret: []byte("s"), SpendingDir: file}); err == nil {
		s.Close()
		t.Error("the service started although its spending directory is a file")
	}
}
