package api_test

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/api/admin/keys"
	"github.com/hivellm/nexus/api/admin/restores"
	"github.com/hivellm/nexus/api/admin/tenants"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/query/bulk"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/api/query/transaction"
	"github.com/hivellm/nexus/api/txn/bookmark"
	"github.com/hivellm/nexus/tenancy"
)

// TestService_Refuses uses one cluster, since nothing that is refused here may change it.
func TestService_Refuses(t *testing.T) {
	t.Parallel()
	c := apitest.Start(t, 3)
	account, key := c.Tenant(t, "ann")
	for _, n := range c.Nodes {
		apitest.Authenticate(t, n, key)
	}
	must(t, c.Leader(t), key, "CREATE (:A)")
	before := digests(c.Leader(t))
	t.Run("callers without permissions, with every method", func(t *testing.T) { mayNothing(t, c, account) })
	t.Run("operations, alike on every node", func(t *testing.T) { sameWords(t, c, account) })
	t.Run("malformed calls of another node", func(t *testing.T) { peerGarbage(t, c) })
	if after := digests(c.Leader(t)); after != before {
		t.Errorf("refused requests changed the data from %s to %s", before, after)
	}
}

func digests(n *apitest.Node) string {
	_, list := n.Machine.Digests()
	return fmt.Sprint(list)
}

// ungranted lists methods without a function: they check, count, or return what every valid key may know. The last one
// exists only for tests.
var ungranted = []string{"Allow", "Rate", "Load", "Look", "Count", "Charge"}

// mayNothing calls every method of the service and its components that takes a principal, as nobody and with keys without
// functions. It finds methods that forget to check the permission (LAW 5).
func mayNothing(t *testing.T, c *apitest.Cluster, account tenancy.Account) {
	n := c.Follower(t)
	callers := map[string]tenancy.Principal{"nobody": {}}
	for name, spec := range map[string]keys.Spec{
		"a tenant's key": {Tenant: account.ID.String(), Name: "none"}, "an operator's key": {Operator: true, Name: "none"},
	} {
		made, err := n.Service.Components().Keys.Create(t.Context(), c.Operator(t, n), spec) // the zero set is the empty list
		if err != nil {
			t.Fatal(err)
		}
		callers[name] = apitest.Authenticate(t, n, made.Text)
	}
	refusesAll(t, reflect.ValueOf(n.Service), callers)
	for _, component := range reflect.ValueOf(n.Service.Components()).Fields() {
		refusesAll(t, component, callers)
	}
}

func refusesAll(t *testing.T, service reflect.Value, callers map[string]tenancy.Principal) {
	asked := 0
	for i := range service.NumMethod() {
		method := service.Type().Method(i)
		for name, p := range callers {
			arguments, takes := argumentsOf(t.Context(), service.Method(i).Type(), p)
			if !takes || slices.Contains(ungranted, method.Name) {
				continue
			}
			asked++
			results := service.Method(i).Call(arguments)
			err, _ := results[len(results)-1].Interface().(error)
			if code(err) != apierror.FunctionNotAllowed {
				t.Errorf("%s.%s as %s: got %v, want FUNCTION_NOT_ALLOWED", service.Type(), method.Name, name, err)
			}
		}
	}
	t.Logf("%s: %d calls", service.Type(), asked)
}

// argumentsOf returns arguments for a method: the principal, and otherwise small valid values. takes reports whether it
// takes a principal.
func argumentsOf(ctx context.Context, method reflect.Type, p tenancy.Principal) (arguments []reflect.Value, takes bool) {
	for in := range method.Ins() {
		switch in {
		case reflect.TypeFor[context.Context]():
			arguments = append(arguments, reflect.ValueOf(ctx))
		case reflect.TypeFor[tenancy.Principal]():
			arguments, takes = append(arguments, reflect.ValueOf(p)), true
		case reflect.TypeFor[bulk.Transfer]():
			arguments, takes = append(arguments, reflect.ValueOf(bulk.Transfer{Principal: p})), true
		case reflect.TypeFor[statement.Request]():
			arguments, takes = append(arguments, reflect.ValueOf(statement.Request{Principal: p, Query: "CREATE (:X)"})), true
		default:
			arguments = append(arguments, reflect.Zero(in))
		}
	}
	return arguments, takes
}

// sameWords: refusals of the leader keep their code when a follower forwards the request.
func sameWords(t *testing.T, c *apitest.Cluster, account tenancy.Account) {
	id, leader := account.ID.String(), c.Leader(t)
	ended, err := leader.Service.Components().Keys.Create(t.Context(), c.Operator(t, leader), keys.Spec{Tenant: id, Name: "ended", Test: true})
	if err != nil || ended.Record.Kind != tenancy.KeyTest {
		t.Fatalf("got key %+v and error %v, want a test key", ended.Record, err)
	}
	if _, err := leader.Service.Components().Keys.Revoke(t.Context(), c.Operator(t, leader), ended.Record.ID); err != nil {
		t.Fatal(err)
	}
	deleted, golden := tenancy.StatusDeleted, "golden"
	for _, n := range c.Nodes {
		s, op, ctx := n.Service, c.Operator(t, n), t.Context()
		second := func(_ any, err error) error { return err }
		for what, one := range map[string]struct {
			err  error
			want apierror.Code
		}{
			"a tenant's name":             {second(s.Components().Tenants.Create(ctx, op, tenants.Spec{Name: "\n"})), apierror.BadRequest},
			"a plan nobody knows":         {second(s.Components().Tenants.Create(ctx, op, tenants.Spec{Name: "x", Plan: golden})), apierror.BadRequest},
			"a name that is taken":        {second(s.Components().Tenants.Create(ctx, op, tenants.Spec{Name: "ann"})), apierror.AlreadyExists},
			"no tenant to show":           {second(s.Components().Tenants.Get(ctx, op, "t999")), apierror.NotFound},
			"no tenant's id":              {second(s.Components().Tenants.Get(ctx, op, "ann")), apierror.NotFound},
			"no tenant to change":         {second(s.Components().Tenants.Update(ctx, op, tenants.Change{ID: "t999"})), apierror.NotFound},
			"deleted by a change":         {second(s.Components().Tenants.Update(ctx, op, tenants.Change{ID: id, Status: &deleted})), apierror.BadRequest},
			"a change to no plan":         {second(s.Components().Tenants.Update(ctx, op, tenants.Change{ID: id, Plan: &golden})), apierror.BadRequest},
			"no tenant to delete":         {s.Components().Tenants.Delete(ctx, op, "t999"), apierror.NotFound},
			"no tenant's usage":           {second(s.Components().Tenants.Usage(ctx, op, "t999")), apierror.NotFound},
			"no tenant's usage as a tool": {second(s.Tools().ToolTenantUsage(ctx, op, "t999")), apierror.NotFound},
			"a key of no tenant":          {second(s.Components().Keys.Create(ctx, op, keys.Spec{Tenant: "t999", Name: "k"})), apierror.NotFound},
			"a key's name":                {second(s.Components().Keys.Create(ctx, op, keys.Spec{Tenant: id, Name: "\n"})), apierror.BadRequest},
			"no key to revoke":            {second(s.Components().Keys.Revoke(ctx, op, "0123456789abcdef")), apierror.NotFound},
			"no key to rotate":            {second(s.Components().Keys.Rotate(ctx, op, keys.Rotation{ID: "0123456789abcdef"})), apierror.NotFound},
			"an ended key to rotate":      {second(s.Components().Keys.Rotate(ctx, op, keys.Rotation{ID: ended.Record.ID})), apierror.Conflict},
			"leadership to nobody":        {s.TransferLeadership(ctx, op, "n9"), apierror.NotFound},
			"nobody to drain":             {second(s.DrainMember(ctx, op, "n9")), apierror.NotFound},
			"nobody's way out":            {second(s.DrainOf(ctx, op, "n9")), apierror.NotFound},
			"nobody to take back":         {second(s.UndrainMember(ctx, op, "n9")), apierror.NotFound},
			"nobody to remove":            {second(s.RemoveMember(ctx, op, "n9")), apierror.NotFound},
			"records, more than a page":   {second(s.AuditTrail().AuditAll(ctx, op, api.AuditQuery{Limit: -1})), apierror.BadRequest},
			"no query's id":               {s.Activity().Kill(ctx, op, "x"), apierror.NotFound},
			"an import into no database":  {second(s.Components().Restores.Import(ctx, op, restores.Import{Tenant: id, Database: "No!"})), apierror.BadRequest},
			"a piece for no database":     {second(s.Components().Restores.Import(ctx, op, restores.Import{Tenant: id, Database: "No!", Piece: &restores.ImportPiece{}})), apierror.BadRequest},
			"no query here":               {s.Activity().Kill(ctx, op, n.Raft.Self().ID+".99"), apierror.NotFound},
			"no query there":              {s.Activity().Kill(ctx, op, leader.Raft.Self().ID+".99"), apierror.NotFound},
			"no query to show":            {second(s.Activity().Get(ctx, op, "x.1")), apierror.NotFound},
		} {
			if got := code(one.err); got != one.want {
				t.Errorf("%s on %s: got %v, want %s", what, n.Name, one.err, one.want)
			}
		}
	}
}

// unread lists calls whose request is empty, or arbitrary text like the address of a joining node.
var unread = []string{"member.join", "api.audit_flush", "api.audit_head", "api.examine", "api.queries", "api.settings", "api.work", "digest.sources", "member.status", "raft.read_index", "raft.term"}

// peerGarbage sends malformed requests to every call that a node serves. The node must answer with an error and keep
// running.
func peerGarbage(t *testing.T, c *apitest.Cluster) {
	leader, follower := c.Leader(t), c.Follower(t)
	for _, garbage := range [][]byte{nil, {0xc1}} {
		for _, m := range leader.Raft.Methods() {
			if m.Name == "leader.transfer" { // it would move leadership
				continue
			}
			ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
			_, _ = follower.Raft.Call(ctx, leader.Raft.Self().ID, m.Name, garbage) // refused, unless the call takes no request
			if stream, err := follower.Raft.Stream(ctx, leader.Raft.Self().ID, m.Name, garbage); err == nil {
				if _, err := stream.Receive(); err == nil && !slices.Contains(unread, m.Name) {
					t.Errorf("%s accepted %q", m.Name, garbage)
				}
				stream.Close()
			}
			cancel()
		}
	}
	if c.Leader(t) != leader {
		t.Error("leadership has moved")
	}
}

// TestCypher_HoldsARequestToItsBounds: values above a limit are capped with a notification, and contradictory requests are
// refused.
func TestCypher_HoldsARequestToItsBounds(t *testing.T) {
	t.Parallel()
	c := apitest.Start(t, 3)
	account, key := c.Tenant(t, "ann")
	leader, follower := c.Leader(t), c.Follower(t)
	for _, n := range c.Nodes {
		apitest.Authenticate(t, n, key)
	}
	const read, write = "RETURN 1 AS x", "CREATE (:A)"
	beforeRestore := c.Bookmark(t, account.ID, bookmark.Position{Epoch: leader.Machine.Epoch() + 1, Index: 1})
	for what, one := range map[string]struct {
		request statement.Request
		want    apierror.Code
	}{
		"a read of another epoch":  {statement.Request{Query: read, Bookmark: beforeRestore}, apierror.BookmarkInvalid},
		"a write of another epoch": {statement.Request{Query: write, Bookmark: beforeRestore}, apierror.BookmarkInvalid},
		"no such level":            {statement.Request{Query: read, Consistency: "now"}, apierror.BadRequest},
		"no bookmark":              {statement.Request{Query: read, Consistency: statement.AtBookmark}, apierror.BadRequest},
		"a write here alone":       {statement.Request{Query: write, Consistency: statement.Local}, apierror.BadRequest},
		"a write at no bookmark":   {statement.Request{Query: write, Bookmark: "nxb_x"}, apierror.BookmarkInvalid},
		"a long key":               {statement.Request{Query: write, IdempotencyKey: strings.Repeat("k", 256)}, apierror.BadRequest},
		"a key with a space":       {statement.Request{Query: write, IdempotencyKey: "a b"}, apierror.BadRequest},
		"younger than can be":      {statement.Request{Query: read, Consistency: statement.Local, MaxStaleness: 1}, apierror.Stale},
		"no database's name":       {statement.Request{Query: read, Database: "No!"}, apierror.BadRequest},
	} {
		if _, err := ask(follower, key, one.request); code(err) != one.want {
			t.Errorf("%s: got %v, want %s", what, err, one.want)
		}
	}
	if _, err := begin(c, key, 0, transaction.TxSpec{Bookmark: beforeRestore}); code(err) != apierror.BookmarkInvalid {
		t.Errorf("a bookmark of another epoch: got %v, want BOOKMARK_INVALID", err)
	}
	for _, request := range []statement.Request{{Query: read, Timeout: time.Hour}, {Query: read, Consistency: statement.Local, MaxStaleness: time.Hour}} {
		out, err := ask(follower, key, request)
		if err != nil || len(out.summary.Notifications) != 1 || out.summary.Notifications[0].Code != "LIMIT_CAPPED" {
			t.Errorf("%+v: got notifications %+v and error %v, want LIMIT_CAPPED", request, out.summary.Notifications, err)
		}
	}
	timeless := tenancy.Limits{MaxQueryMs: tenancy.NoLimit()}
	if _, err := leader.Service.Components().Tenants.Update(t.Context(), c.Operator(t, leader), tenants.Change{ID: account.ID.String(), Limits: &timeless}); err != nil {
		t.Fatal(err)
	}
	for _, n := range []*apitest.Node{leader, follower} { // without any deadline, locally or forwarded
		out := &answer{}
		summary, err := n.Service.Cypher(context.Background(), statement.Request{Principal: apitest.Authenticate(t, n, key), Query: write}, out)
		if err != nil || summary.Stats.NodesCreated != 1 {
			t.Errorf("a write without a time limit on %s: got %+v and error %v, want 1 node created", n.Name, summary, err)
		}
	}
	nothing := tenancy.Limits{MaxResultRows: tenancy.LimitOf(0)}
	if _, err := leader.Service.Components().Tenants.Update(t.Context(), c.Operator(t, leader), tenants.Change{ID: account.ID.String(), Limits: &nothing}); err != nil {
		t.Fatal(err)
	}
	var refused *apierror.Error
	if _, err := ask(leader, key, statement.Request{Query: read}); !errors.As(err, &refused) || refused.Code != apierror.QueryLimitExceeded || refused.Quota != "max_result_rows" {
		t.Errorf("a limit of 0 rows: got %v, want QUERY_LIMIT_EXCEEDED for max_result_rows", err)
	}
}

// TestCypher_AKeyKeepsItsRefusalAndLargeAnswers: a constraint violation stays the answer for its idempotency key on every
// node, even if the write would succeed by now (R10). An answer that is too large to keep is replayed without its rows.
func TestCypher_AKeyKeepsItsRefusalAndLargeAnswers(t *testing.T) {
	t.Parallel()
	c := apitest.Start(t, 3)
	_, key := c.Tenant(t, "ann")
	for _, n := range c.Nodes {
		apitest.Authenticate(t, n, key)
	}
	leader := c.Leader(t)
	must(t, leader, key, "CREATE CONSTRAINT one FOR (u:User) REQUIRE u.mail IS UNIQUE")
	must(t, leader, key, "CREATE (:User {mail: 'a'})")
	doubled := statement.Request{Query: "CREATE (:User {mail: 'a'})", IdempotencyKey: "doubled"}
	var first *apierror.Error
	if _, err := ask(leader, key, doubled); !errors.As(err, &first) || first.Code != apierror.ConstraintViolation {
		t.Fatalf("got %v, want CONSTRAINT_VIOLATION", err)
	}
	must(t, leader, key, "MATCH (u:User) DELETE u")
	for _, n := range c.Nodes {
		var again *apierror.Error
		if _, err := ask(n, key, doubled); !errors.As(err, &again) || again.Code != first.Code || again.Detail != first.Detail {
			t.Errorf("%s: got %v, want %v as at first", n.Name, err, first)
		}
	}
	long := statement.Request{Query: "UNWIND range(1, 5000) AS i CREATE (l:Long {i: i}) RETURN l.i AS i", IdempotencyKey: "long"}
	for i, n := range append([]*apitest.Node{leader}, c.Nodes...) {
		out, err := ask(n, key, long)
		if err != nil || out.summary.Replayed != (i > 0) || i == 0 && len(out.rows) == 0 || i > 0 && len(out.rows) > 0 {
			t.Fatalf("try %d: got %d rows, replayed %v, error %v; want rows only at first, and later a replay", i, len(out.rows), out.summary.Replayed, err)
		}
	}
	if got := must(t, leader, key, "MATCH (n) RETURN count(n)").text(); got != "[5000]" {
		t.Errorf("got %s nodes, want 5000", got)
	}
}
