package cli_test

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/hivellm/nexus/api/admin/tenants"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/cmd/nexus/cli"
	"github.com/hivellm/nexus/cmd/nexus/eachtenant"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/tenancy"
)

// migration leaves a counter of 11, unless a statement is lost or repeated.
const migration = `CREATE (:Counter {n: 1});
CREATE INDEX counters FOR (c:Counter) ON (c.n);
MATCH (c:Counter) SET c.n = c.n + 10 RETURN c.n;`

type world struct {
	*testing.T
	*apitest.Cluster
	address, keyFile string
	// intercept may serve a request itself.
	intercept atomic.Pointer[func(http.ResponseWriter, *http.Request, http.Handler)]
}

func newWorld(t *testing.T) *world { return newWorldOf(t, 1) }

func newWorldOf(t *testing.T, nodes int) *world {
	w := &world{T: t, Cluster: apitest.Start(t, nodes), keyFile: filepath.Join(t.TempDir(), "key")}
	node := w.Nodes[0].HTTP.Handler()
	server := httptest.NewServer(http.HandlerFunc(func(response http.ResponseWriter, r *http.Request) {
		if intercept := w.intercept.Load(); intercept != nil {
			(*intercept)(response, r, node)
		} else {
			node.ServeHTTP(response, r)
		}
	}))
	t.Cleanup(server.Close)
	if w.address = server.URL; os.WriteFile(w.keyFile, []byte(w.OperatorKey), 0o600) != nil {
		t.Fatal("the key was not written")
	}
	return w
}

type outcome struct {
	exit       int
	out, notes string
	reports    map[string]eachtenant.Report // by name
}

func (w *world) each(ctx context.Context, script string, flags ...string) outcome {
	return w.run(ctx, script, append([]string{"tenant", "each", "-"}, flags...)...)
}

func (w *world) place(tenant tenancy.ID) fsm.Place {
	database, _ := w.Nodes[0].Machine.Registry().Database(tenant, tenancy.DefaultDatabase)
	return fsm.Place{Tenant: tenant, Database: database.Number}
}

func (w *world) run(ctx context.Context, input string, arguments ...string) outcome {
	var out, notes bytes.Buffer
	exit := cli.Run(ctx, append(arguments, "--addr", w.address, "--key-file", w.keyFile), strings.NewReader(input), &out, &notes)
	o := outcome{exit, out.String(), notes.String(), map[string]eachtenant.Report{}}
	for line := range strings.Lines(o.out) {
		var r eachtenant.Report
		if err := json.Unmarshal([]byte(line), &r); err != nil {
			w.Errorf("%s: %v", line, err)
		}
		o.reports[r.Name] = r
	}
	return o
}

func (w *world) expect(key, query, rows string) {
	w.Helper()
	if got := w.Nodes[0].Do("POST", "/cypher", key, fmt.Sprintf(`{"query":%q}`, query)).Body.String(); !strings.Contains(got, `"rows":`+rows) {
		w.Errorf("%s: got %s, want %s", query, got, rows)
	}
}

func (w *world) expectMigrated(key string) {
	w.Helper()
	w.expect(key, "MATCH (n) RETURN labels(n), n.n", `[[["Counter"],11]]`)
}

func (w *world) tenant(name, isolation string) string {
	account, key := w.TenantWith(w, tenants.Spec{Name: name, Plan: "pro"})
	if r := w.Nodes[0].Do("PATCH", "/admin/tenants/"+account.ID.String(), w.OperatorKey, `{"isolation":"`+isolation+`"}`); r.Code != http.StatusOK {
		w.Fatal(r.Body)
	}
	return key
}

// TestOnce_SurvivesAKillAndALostAnswerAtEveryRequest lets the node serve a request whose answer never arrives.
func TestOnce_SurvivesAKillAndALostAnswerAtEveryRequest(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	for _, kills := range []bool{true, false} {
		for last, reached := int32(1), true; reached; last++ {
			name := fmt.Sprint("t-", kills, last)
			key := w.tenant(name, "serializable")
			ctx, kill := context.WithCancel(t.Context())
			var requests atomic.Int32
			w.intercept.Store(new(func(response http.ResponseWriter, r *http.Request, node http.Handler) {
				if r.Method == http.MethodGet || requests.Add(1) != last {
					node.ServeHTTP(response, r)
					return
				}
				if node.ServeHTTP(httptest.NewRecorder(), r); kills {
					kill()
				}
				panic(http.ErrAbortHandler)
			}))
			first := w.each(ctx, migration, "--once", "first", "--tenant", name)
			kill()
			w.intercept.Store(nil)
			if !kills && first.exit != 0 {
				t.Errorf("a lost answer to request %d: got %+v", last, first)
			}
			if second := w.each(t.Context(), migration, "--once", "first", "--tenant", name); second.exit != 0 {
				t.Errorf("after request %d: got %+v", last, second)
			}
			w.expectMigrated(key)
			if reached = requests.Load() >= last; !reached && last < 4 {
				t.Errorf("a migration took only %d requests", last)
			}
		}
	}
}

func TestOnce_AppliesOnceBesideOtherRuns(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	var keys []string
	for i := range 8 {
		keys = append(keys, w.tenant(fmt.Sprint("c", i), []string{"serializable", "read-committed"}[i%2]))
	}
	var runs sync.WaitGroup
	for range 3 {
		runs.Go(func() {
			if o := w.each(t.Context(), migration, "--once", "first"); o.exit != 0 {
				t.Errorf("got %+v", o)
			}
		})
	}
	runs.Wait()
	for _, key := range keys {
		w.expectMigrated(key)
	}
	if got := len(w.Nodes[0].Machine.Registry().Keys()); got != len(keys)+1 {
		t.Errorf("%d keys are left, want those of the tenants and the operator", got)
	}
}

func TestOnce_ContinuesACorrectedScriptAndRefusesAChangedOne(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	key := w.tenant("shop", "serializable")
	for _, step := range []struct{ script, flag, want string }{
		{migration, "--dry-run", `"pending","remaining":3`},
		{strings.Replace(migration, "+ 10", "/ 0", 1), "", `"line":3}`},
		{strings.Replace(migration, "n: 1", "n: 2", 1), "", "MIGRATION_CHANGED"},
		{migration, "--dry-run", `"pending","remaining":1`},
		{"\ufeff// a remark\r\n" + strings.ReplaceAll(migration, "\n", "\r\n"), "", `"done","remaining":0,"results":[{"line":4,"columns":["c.n"],"rows":[[11]]`},
		{migration, "", `"unchanged","remaining":0,"results":[]`},
		{migration + "CREATE (:More)", "", "MIGRATION_CHANGED"},
		{"CREATE (:Counter {n: 1})", "--dry-run", "MIGRATION_CHANGED"},
	} {
		o := w.each(t.Context(), step.script, strings.Fields("--once first "+step.flag)...)
		if !strings.Contains(o.out, step.want) || (o.exit != 0) != strings.Contains(o.out, `"failed"`) {
			t.Errorf("%s: got %+v, want %s", step.script, o, step.want)
		}
	}
	w.expectMigrated(key)
}

func TestEach_ReportsEveryTenantAndGoesOn(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	_, key := w.TenantWith(t, tenants.Spec{Name: "slow", Plan: "free", Limits: tenancy.Limits{RequestsPerSecond: tenancy.LimitOf(10), Burst: tenancy.LimitOf(1)}})
	w.TenantWith(t, tenants.Spec{Name: "full", Plan: "pro", Limits: tenancy.Limits{MaxNodes: tenancy.LimitOf(0)}})
	paused, _ := w.TenantWith(t, tenants.Spec{Name: "paused", Plan: "pro"})
	w.Nodes[0].Do("POST", "/admin/tenants/"+paused.ID.String()+"/suspend", w.OperatorKey, "")
	o := w.each(t.Context(), "CREATE (n:A {v: $v}) RETURN n.v, 1.0, [n][0].v;\nUNWIND [1, 2] AS i CALL () { CREATE (:A) } IN TRANSACTIONS OF 1 ROW", "--param", `v="<a>"`)
	if o.exit != 8 || !strings.Contains(o.out, `"rows":[["<a>",1.0,"<a>"]]`) || !strings.Contains(o.notes, "3 of 3 tenants, 1 done, 2 failed") ||
		o.reports["full"].Error.Code != "STORAGE_QUOTA_EXCEEDED" || o.reports["full"].Remaining != 2 || o.reports["paused"].Error.Code != "TENANT_SUSPENDED" {
		t.Errorf("got %+v", o)
	}
	if o := w.each(t.Context(), "MATCH (n:A) RETURN count(n)", "--plan", "free"); o.exit != 0 || len(o.reports) != 1 || !strings.Contains(o.out, "[[3]]") {
		t.Errorf("of one plan: got %+v", o)
	}
	apitest.WaitFor(t, "the tenant's audit log to show the key", func() bool {
		return strings.Contains(w.Nodes[0].Do("GET", "/audit", key, "").Body.String(), `"key.write"`)
	})
}

func TestEach_RefusesBeforeItTouchesATenant(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	key := w.tenant("shop", "serializable")
	for _, c := range []struct{ last, flags, want string }{
		{"RETUR 1", "", "line 2"}, {"RETURN $a", "", "--param"}, {":begin", "", "commands of the shell"}, {"RETURN '\xff'", "", "UTF-8"},
		{"USE other CREATE ()", "--once=a", "--database"},
		{"CALL () { CREATE () } IN TRANSACTIONS", "--once=a", "by itself"}, {"CREATE DATABASE b", "--once=a", "by itself"},
		{"CALL apoc.periodic.iterate('RETURN 1', 'CREATE ()', {})", "--once=a", "by itself"},
		{"", "--once=", "empty"}, {"", "--tenant=", "empty"}, {"", "--plan=", "empty"}, {"", "--tenant=shop,nobody", "nobody"}, {"", "--plan=gold", "gold"},
		{"", "--parallel=0", "--parallel"}, {"", "-o=yaml", "JSON"},
	} {
		if o := w.each(t.Context(), "CREATE ();\n"+c.last, strings.Fields(c.flags)...); o.exit == 0 || o.out != "" || !strings.Contains(o.notes, c.want) {
			t.Errorf("%s %s: got %+v, want %s", c.last, c.flags, o, c.want)
		}
	}
	w.expect(key, "MATCH (n) RETURN count(n)", "[[0]]")
}
