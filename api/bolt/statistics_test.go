package bolt_test

import (
	"encoding/json"
	"fmt"
	"log/slog"
	"maps"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/neo4j/neo4j-go-driver/v6/neo4j"

	"github.com/hivellm/nexus/api/admin/keys"
	"github.com/hivellm/nexus/api/admin/tenants"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/cmd/nexus/config"
	"github.com/hivellm/nexus/tenancy"
)

const retrieve = "CALL db.stats.retrieve('QUERIES') YIELD data WHERE NOT data.query CONTAINS 'db.stats' RETURN data"

type shapeData struct {
	Query, Shape, MissingIndex        string
	Failures, Rows, ProcessorTimeInUs int
	InvocationSummary                 struct {
		InvocationCount   int
		ExecutionTimeInUs struct{ Min, Max, Avg int }
	}
}

func (w *world) post(n *apitest.Node, path, key, query string) string {
	return n.Do("POST", path, key, fmt.Sprintf(`{"query":%q}`, query)).Body.String()
}

func (w *world) shapes(n *apitest.Node, key string) map[string]shapeData {
	w.t.Helper()
	var result struct{ Rows [][]shapeData }
	text := w.post(n, "/cypher", key, retrieve)
	if err := json.Unmarshal([]byte(text), &result); err != nil || result.Rows == nil || strings.Contains(text, "MARK") {
		w.t.Fatalf("got %s, %v", text, err)
	}
	shapes := map[string]shapeData{}
	for _, row := range result.Rows {
		shapes[row[0].Query] = row[0]
	}
	return shapes
}

func (w *world) ranking(n *apitest.Node) (top types.TopQueries) {
	w.t.Helper()
	r := n.Do("GET", "/admin/top/queries", w.cluster.OperatorKey, "")
	if err := json.Unmarshal(r.Body.Bytes(), &top); err != nil || r.Code != http.StatusOK || strings.Contains(r.Body.String(), "RETURN") {
		w.t.Fatalf("got %s, %v", r.Body, err)
	}
	return top
}

// TestStatistics_CountEachStatementOnce sends statements on every path by which they can run, through each node.
func TestStatistics_CountEachStatementOnce(t *testing.T) {
	t.Parallel()
	w := newWorldWith(t, 3, apitest.Options{TimeoutFactor: apitest.SteadyFactor})
	type counts struct{ calls, failures, rows int }
	sent := map[string]counts{}
	note := func(shape string, failures, rows int) string {
		sent[shape] = counts{sent[shape].calls + 1, sent[shape].failures + failures, sent[shape].rows + rows}
		return strings.ReplaceAll(shape, "?", fmt.Sprintf("'MARK%d'", sent[shape].calls)) + " // MARK"
	}
	const read, write = "RETURN ? AS a", "CREATE (n:A {v: ?}) RETURN id(n)"
	for _, n := range w.cluster.Nodes {
		driver := w.driver("bolt", n)
		for _, shape := range []string{read, write} {
			w.run(driver, note(shape, 0, 1))
			w.ask(driver, note(shape, 0, 1), map[string]any{"unused": "MARK"})
			w.post(n, "/cypher", w.key, note(shape, 0, 1))
			n.Do("POST", "/db/neo4j/tx/commit", w.key, fmt.Sprintf(`{"statements":[{"statement":%q}]}`, note(shape, 0, 1)))
			n.Do("POST", "/mcp", w.key, fmt.Sprintf(`{"jsonrpc":"2.0","id":1,"method":"tools/call","params":{"name":"execute_cypher","arguments":{"query":%q}}}`, note(shape, 0, 1)),
				"Content-Type", "application/json")
		}
		w.post(n, "/cypher", w.key, note("CREATE (n:A {v: ?}) RETURN toInteger(n.v) / size(n.v - n.v)", 1, 0))
		w.post(n, "/cypher", w.key, note("UNWIND [?] AS v CALL (v) { CREATE (:B) } IN TRANSACTIONS", 0, 0))
		session := driver.NewSession(w.context, neo4j.SessionConfig{})
		_, err := session.ExecuteWrite(w.context, func(tx neo4j.ManagedTransaction) (any, error) { // the leader repeats the first two
			for _, shape := range []string{read, read, write, read} {
				if result, err := tx.Run(w.context, note(shape, 0, 1), nil); err != nil {
					return nil, err
				} else if _, err := result.Collect(w.context); err != nil {
					return nil, err
				}
			}
			return nil, nil
		})
		if err != nil || session.Close(w.context) != nil {
			t.Fatal(err)
		}
		var begun types.Transaction
		if err := json.Unmarshal(n.Do("POST", "/tx", w.key, "{}").Body.Bytes(), &begun); err != nil {
			t.Fatal(err)
		}
		w.post(n, "/tx/"+begun.ID, w.key, note(write, 0, 1))
		w.post(n, "/tx/"+begun.ID, w.key, note("WITH [?] AS l RETURN date(l[size(l) - size(l)])", 1, 0))
		n.Do("DELETE", "/tx/"+begun.ID, w.key, "")
	}
	for _, n := range w.cluster.Nodes {
		got := map[string]counts{}
		for text, s := range w.shapes(n, w.key) {
			got[text] = counts{s.InvocationSummary.InvocationCount, s.Failures, s.Rows}
			if took := s.InvocationSummary.ExecutionTimeInUs; took.Min <= 0 || took.Min > took.Avg || took.Avg > took.Max || s.ProcessorTimeInUs <= 0 {
				t.Errorf("%s: got %+v", text, s)
			}
		}
		if !maps.Equal(got, sent) {
			t.Errorf("%s counts\n%v, but the clients have sent\n%v", n.Name, got, sent)
		}
	}
	follower := w.cluster.Follower(t)
	if text := w.post(follower, "/cypher", w.key, "CALL db.stats.clear('QUERIES')"); !strings.Contains(text, "true") || len(w.shapes(follower, w.key)) != 0 {
		t.Errorf("after %s there are %v", text, w.shapes(follower, w.key))
	}
	follower.Stop(t)
	if text := w.post(w.cluster.Leader(t), "/cypher", w.key, retrieve); !strings.Contains(text, "NODES_MISSING") {
		t.Errorf("without %s: got %s", follower.Name, text)
	}
}

func TestStatistics_BelongToOneDatabaseAndRankAcrossTenants(t *testing.T) {
	t.Parallel()
	logged := &apitest.Logged{}
	w := newWorldWith(t, 1, apitest.Options{
		Logger: slog.New(slog.NewTextHandler(logged, nil)), Settings: func(_ string, c *config.Config) { c.Log.SlowQuery = time.Nanosecond },
	})
	n := w.cluster.Nodes[0]
	big, bigKey := w.cluster.TenantWith(t, tenants.Spec{Name: "big", Plan: "pro"})
	const lookup = "MATCH (n:Order {number: ?}) RETURN n"
	w.post(n, "/cypher", bigKey, "UNWIND range(1, 20000) AS i CREATE (:Order {number: i})")
	for _, key := range []string{w.key, bigKey, bigKey} {
		n.Do("POST", "/cypher", key, `{"query":"MATCH (n:Order {number: 7}) RETURN n"}`, "X-Request-Id", "the-request")
	}
	own, other := w.shapes(n, w.key), w.shapes(n, bigKey)[lookup]
	if len(own) != 1 || own[lookup].Shape != other.Shape || own[lookup].MissingIndex != "" || own[lookup].InvocationSummary.InvocationCount != 1 ||
		!strings.Contains(other.MissingIndex, "(x:Order) ON (x.number)") {
		t.Errorf("the small tenant has %+v, and the big one %+v", own, other)
	}
	if got := logged.Count("slow query", "shape="+other.Shape, "request_id=the-request"); got != 3 {
		t.Errorf("the slow-query log has the shape %d times, want 3", got)
	}
	ranked := func() types.TopQuery {
		for _, one := range w.ranking(n).Shapes {
			if one.Shape == other.Shape {
				return one
			}
		}
		return types.TopQuery{}
	}
	if got := ranked(); got.Calls != 3 || got.Tenants != 2 || !got.MissingIndex {
		t.Errorf("the operator sees %+v", got)
	}
	w.post(n, "/cypher", bigKey, "CREATE DATABASE second")
	w.post(n, "/cypher", bigKey, "USE second RETURN 1")
	if text := w.post(n, "/cypher", bigKey, "USE second "+retrieve); strings.Contains(text, "Order") || !strings.Contains(text, "USE second RETURN ?") {
		t.Errorf("the second database has %s", text)
	}
	reader, err := tenancy.OnlyPermissions("cypher.read")
	if err != nil {
		t.Fatal(err)
	}
	narrow, err := n.Service.Components().Keys.Create(t.Context(), w.cluster.Operator(t, n), keys.Spec{Tenant: big.ID.String(), Name: "k", Permissions: reader})
	if err != nil {
		t.Fatal(err)
	}
	for query, want := range map[string]string{
		retrieve: "FUNCTION_NOT_ALLOWED", "CALL db.stats.clear('QUERIES')": "FUNCTION_NOT_ALLOWED", "CALL db.stats.status()": "collecting",
		"CALL db.stats.retrieve('TOKENS')": "only the section", "CALL db.stats.collect('QUERIES', {durationSeconds: 5})": "durationSeconds",
		"CALL db.stats.collect('QUERIES')": "ongoing", "CALL db.stats.stop('QUERIES')": "FUNCTION_NOT_ALLOWED",
	} {
		if text := w.post(n, "/cypher", narrow.Text, query); !strings.Contains(text, want) {
			t.Errorf("%s: got %s, want %s", query, text, want)
		}
	}
	n.Do("DELETE", "/admin/tenants/"+big.ID.String(), w.cluster.OperatorKey, "")
	if got := ranked(); got.Calls != 1 || got.Tenants != 1 || got.MissingIndex || got.CostliestTenant == big.ID.String() {
		t.Errorf("after the deletion, the operator sees %+v", got)
	}
	apitest.WaitFor(t, "the deleted tenant's texts to go", func() bool { return len(n.Service.Activity().Statistics().Of(big.ID, time.Now())) == 0 })
}

func TestStatistics_StopOnAllNodesButNotForTheOperator(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 3)
	leader, follower := w.cluster.Leader(t), w.cluster.Follower(t)
	call := func(n *apitest.Node, procedure, want string) {
		t.Helper()
		if text := w.post(n, "/cypher", w.key, "CALL db.stats."+procedure); !strings.Contains(text, want) {
			t.Errorf("%s: got %s, want %s", procedure, text, want)
		}
	}
	const counted = "RETURN ? AS counted"
	count := func(want int) {
		t.Helper()
		w.post(leader, "/cypher", w.key, "RETURN 1 AS counted")
		if got := w.shapes(follower, w.key)[counted].InvocationSummary.InvocationCount; int(got) != want {
			t.Errorf("got %d calls, want %d", got, want)
		}
	}
	count(1)
	call(follower, "stop('QUERIES')", `true,"Collection stopped."`)
	call(leader, "stop('QUERIES')", `true,"Collector is idle`)
	call(leader, "status()", "idle")
	call(leader, "stop('TOKENS')", "only the section")
	count(1)
	call(follower, "collect('QUERIES')", `true,"Collection started."`)
	call(leader, "status()", "collecting")
	count(2)
	shape := w.shapes(leader, w.key)[counted].Shape
	if !slices.ContainsFunc(w.ranking(leader).Shapes, func(q types.TopQuery) bool { return q.Shape == shape && q.Calls == 3 && q.Tenants == 1 }) {
		t.Errorf("the operator sees %+v, want three calls of %s", w.ranking(leader).Shapes, shape)
	}
}
