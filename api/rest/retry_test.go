package rest_test

import (
	"bytes"
	"fmt"
	"mime/multipart"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/rest"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

// returnSecrets lists the routes that refuse an Idempotency-Key.
var returnSecrets = []string{"POST /admin/keys", "POST /admin/keys/:id/rotate", "POST /keys/derived", "POST /admin/cells"}

// contents returns the digest of each database, and that of the administrative commands.
func (w *world) contents() string {
	chain := regexp.MustCompile(`"admin_chain":"\w+"`).FindString(w.want(w.do("GET", "/admin/audit/heads", w.operator, ""), 200).raw)
	if chain == "" {
		w.t.Fatal("the audit heads have no admin_chain")
	}
	return w.digests() + chain
}

// ofTheAttempt matches the members of a response that describe the attempt, and not its effect. Each bookmark is sealed anew.
var ofTheAttempt = regexp.MustCompile(`,?"(replayed|replayed_steps|execution_time_ms|instance|database_id)":("[^"]*"|\w+)|nxb_[\w-]+`)

// TestRoutes_WriteOnceUnderAKey sends every route its sample twice with one Idempotency-Key.
func TestRoutes_WriteOnceUnderAKey(t *testing.T) {
	t.Parallel()
	cluster, server := newServer(t)
	w := newWorld(t, cluster, server)
	routes := slices.Clone(rest.Routes)
	slices.SortFunc(routes, func(a, b rest.Route) int {
		return strings.Compare(orderOf(a.Method(), a.Path()), orderOf(b.Method(), b.Path()))
	})
	writes := 0
	for _, r := range routes {
		if r.Permission().Authenticator() != tenancy.ByKey {
			continue
		}
		name, key := r.Method()+" "+r.Path(), w.exactly(r)
		s, _ := samples(w, r.Method(), r.Path())
		send := func() *httptest.ResponseRecorder {
			return w.do(r.Method(), s.path, key, s.body, append(headersOf(r), headerIdempotencyKey, r.Method()+r.Path())...)
		}
		before, first := w.contents(), send()
		if slices.Contains(returnSecrets, name) {
			if first.Code != 400 || !strings.Contains(first.Body.String(), headerIdempotencyKey) || w.contents() != before {
				t.Errorf("%s: got %d %s, want a refusal of the header", name, first.Code, first.Body)
			}
			w.do(r.Method(), s.path, key, s.body)
			continue
		}
		if first.Code != s.status {
			t.Errorf("%s: got %d %s, want %d", name, first.Code, first.Body, s.status)
		}
		if r.Method() == "GET" {
			continue
		}
		writes++
		between, again := w.contents(), send()
		if again.Code != first.Code || ofTheAttempt.ReplaceAllString(again.Body.String(), "") != ofTheAttempt.ReplaceAllString(first.Body.String(), "") {
			t.Errorf("%s: got %d %s, and then %d %s", name, first.Code, first.Body, again.Code, again.Body)
		}
		if w.contents() != between {
			t.Errorf("%s: the repetition has written", name)
		}
	}
	t.Logf("%d routes were repeated", writes)
}

// TestKey_CoversEveryKindOfStatement sends each write through a follower, and repeats it at the leader.
func TestKey_CoversEveryKindOfStatement(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cluster := apitest.StartWith(t, 3, apitest.Options{Network: &apitest.Network{}})
		w := newWorld(t, cluster, cluster.Follower(t).HTTP)
		atLeader := *w
		atLeader.server = cluster.Leader(t).HTTP
		nodes := 0
		twice := func(path, body, want string, headers ...string) answer {
			t.Helper()
			nodes++
			headers = append(headers, headerIdempotencyKey, strings.Repeat("k", nodes))
			first, again := w.do("POST", path, w.keyA, body, headers...), atLeader.do("POST", path, w.keyA, body, headers...)
			if first.Code >= 300 || !strings.Contains(again.Body.String()+again.Header().Get("Idempotent-Replayed"), want) {
				t.Errorf("%s %s: got %d %.300s, and then %.300s, want %s", path, body, first.Code, first.Body, again.Body, want)
			}
			return w.want(again, first.Code)
		}
		form := func(content string) (body, mediaType string) {
			var out bytes.Buffer
			parts := multipart.NewWriter(&out)
			_ = parts.WriteField("request", `{"query":"LOAD CSV FROM 'file:///a' AS row CREATE ()"}`)
			_ = parts.WriteField("file:///a", content)
			_ = parts.Close()
			return out.String(), parts.FormDataContentType()
		}
		body, mediaType := form("a")
		stray := strings.Replace(body, `name="file:///a"`, `name="database"`, 1)
		wantIn(w, w.refused(w.do("POST", "/cypher", w.keyA, stray, "Content-Type", mediaType), 400, "BAD_REQUEST"), "not named by the URL")
		twice("/cypher", body, `"replayed":true`, "Content-Type", mediaType)
		body, mediaType = form("a")
		wantIn(w, w.want(w.do("POST", "/cypher", w.keyA, body, "Content-Type", mediaType, headerIdempotencyKey, "k"), 200), `"replayed":true`)
		body, mediaType = form("b")
		w.refused(w.do("POST", "/cypher", w.keyA, body, "Content-Type", mediaType, headerIdempotencyKey, "k"), 422, "IDEMPOTENCY_MISMATCH")

		twice("/cypher", `{"query":"CALL () { CREATE () } IN TRANSACTIONS RETURN 7"}`, `"rows":[[7]]`)
		twice("/cypher", `{"query":"CALL () { CREATE () } IN TRANSACTIONS RETURN range(1, 10000)"}`, "ROWS_NOT_KEPT")
		tx := w.begin("")
		twice(tx, `{"query":"CREATE ()"}`, `"replayed":true`)
		w.want(w.do("POST", tx+"/commit", w.keyA, ""), 200)
		twice(pathCommit, statements("CREATE ()", "RETURN 1"), "true")
		id := twice(pathQuery+"/tx", statement("CREATE ()"), "true").fields["transaction"].(map[string]any)["id"].(string)
		twice(pathQuery+"/tx/"+id, statement("CREATE ()"), "true")
		twice(pathQuery+"/tx/"+id+"/commit", statement("CREATE ()"), "true")
		wantIn(w, w.cypher(w.keyA, "MATCH (n) RETURN count(n)"), `"rows":[[8]]`)

		w.cypher(w.keyA, "CREATE DATABASE checkpoint")
		w.cypher(w.keyA, "CREATE OR REPLACE DATABASE neo4j AS COPY OF checkpoint")
		body, mediaType = form("a")
		w.refused(w.do("POST", "/cypher", w.keyA, body, "Content-Type", mediaType, headerIdempotencyKey, "k"), 422, "IDEMPOTENCY_MISMATCH")
	})
}

// A stored response describes one database. It is repeated whatever happens to the others, and never for a successor of the same name.
func TestKey_IsRefusedOnceItsDatabaseIsGone(t *testing.T) {
	tool := func(name, arguments string) string {
		return `{"jsonrpc":"2.0","id":1,"method":"tools/call","params":{"name":"` + name + `","arguments":` + arguments + `}}`
	}
	writes := [][2]string{
		{"/migrations", `{"scripts":[{"name":"1","text":"CREATE ()"}]}`}, // first, since it needs an empty database
		{"/migrations", `{"scripts":[{"name":"1","text":"CREATE ()"}]}`}, // it finds nothing to do
		{"/cypher", `{"query":"CREATE ()"}`},
		{"/cypher", `{"query":"CALL () { CREATE () } IN TRANSACTIONS"}`},
		{"/data/nodes", `{"labels":["A"],"properties":{}}`},
		{"/db/shop/tx/commit", statements("CREATE ()")},
		{"/db/shop/tx/commit", statements("CREATE ()", "RETURN 1")},
		{"/mcp", tool("create_node", `{"labels":["A"]}`)},
		{"/mcp", tool("write_cypher", `{"query":"CREATE ()"}`)},
		{"/mcp", tool("upsert_graph", `{"nodes":[{"label":"A","key":{"a":1}}]}`)},
		{"/mcp", tool("remember", `{"entities":[{"name":"Ann","observations":["likes tea"]}]}`)},
	}
	synctest.Test(t, func(t *testing.T) {
		cluster := apitest.StartWith(t, 3, apitest.Options{Network: &apitest.Network{}})
		w := newWorld(t, cluster, cluster.Follower(t).HTTP)
		w.cypher(w.keyA, "CREATE DATABASE empty")
		w.cypher(w.keyA, "CREATE DATABASE shop")
		ends := [][]string{{"CREATE OR REPLACE DATABASE shop AS COPY OF empty"}, {"DROP DATABASE shop", "CREATE DATABASE shop"}}
		for round, end := range ends {
			sendAll := func(wantRefusal bool) {
				t.Helper()
				for i, write := range writes {
					response := w.do("POST", write[0]+"?database=shop", w.keyA, write[1], "Content-Type", "application/json", "Accept", "application/json",
						headerIdempotencyKey, fmt.Sprint(round, "-", i))
					if text := response.Body.String(); strings.Contains(text, "dropped, replaced or restored") != wantRefusal ||
						!wantRefusal && (response.Code != 200 || strings.Contains(text, `"isError":true`)) {
						t.Errorf("%v after %v, with a refusal %t: got %d %s", write, end, wantRefusal, response.Code, text)
					}
				}
			}
			sendAll(false)
			w.cypher(w.keyA, "CREATE OR REPLACE DATABASE other AS COPY OF empty")
			w.cypher(w.keyA, "DROP DATABASE other")
			sendAll(false)
			for _, command := range end {
				w.cypher(w.keyA, command)
			}
			sendAll(true)
		}
	})
}

func TestKey_OfAnOperator(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cluster := apitest.StartWith(t, 3, apitest.Options{Network: &apitest.Network{}})
		w := newWorld(t, cluster, cluster.Follower(t).HTTP)
		create := func(at *apitest.Node, name, key string) *httptest.ResponseRecorder {
			return at.Do("POST", "/admin/tenants", w.operator, `{"name":"`+name+`"}`, headerIdempotencyKey, key)
		}
		var answers [3]*httptest.ResponseRecorder
		var clients sync.WaitGroup
		for i, n := range cluster.Nodes {
			clients.Go(func() { answers[i] = create(n, "shop", "a") })
		}
		clients.Wait()
		for _, got := range answers {
			if id := w.want(got, 201).text("id"); id != w.want(answers[0], 201).text("id") {
				t.Errorf("concurrent attempts got %s and %s", answers[0].Body, got.Body)
			}
		}
		n := cluster.Nodes[0]
		w.refused(create(n, "blog", "a"), 422, "IDEMPOTENCY_MISMATCH")
		w.refused(create(n, "shop", "b"), 409, "ALREADY_EXISTS")
		w.want(create(n, "blog", "b"), 201) // a failure without effect has not used the key

		tenant := "/admin/tenants/" + w.tenantA
		w.want(w.do("POST", tenant+"/suspend", w.operator, "", headerIdempotencyKey, "c"), 200)
		w.want(w.do("POST", tenant+"/resume", w.operator, ""), 200)
		w.want(w.do("POST", tenant+"/suspend", w.operator, "", headerIdempotencyKey, "c"), 200)
		wantIn(w, w.want(w.do("GET", tenant, w.operator, ""), 200), `"status":"active"`)
	})
}

// Nodes of the previous release can neither apply the records of requests nor check a database's id.
func TestUpgrade_RefusesWhatEarlierNodesWouldIgnore(t *testing.T) {
	t.Parallel()
	cluster := apitest.StartWith(t, 1, apitest.Options{Born: command.LevelRequestRecords - 1})
	w := newWorld(t, cluster, cluster.Nodes[0].HTTP)
	if got := w.want(w.do("POST", "/cypher", w.keyA, `{"query":"CREATE ()"}`, headerIdempotencyKey, "a"), 200); got.fields["database_id"] != nil {
		t.Errorf("a result offers an id: %s", got.raw)
	}
	for _, send := range []func() *httptest.ResponseRecorder{
		func() *httptest.ResponseRecorder {
			return w.do("POST", "/cypher", w.keyA, `{"query":"CREATE ()","database_id":"0"}`)
		},
		func() *httptest.ResponseRecorder {
			return w.do("DELETE", "/admin/tenants/"+w.tenantB, w.operator, "", headerIdempotencyKey, "b")
		},
	} {
		if got := send(); got.Code < 400 || !strings.Contains(got.Body.String(), "feature level 24") {
			t.Errorf("got %d %s, want a refusal that names the level", got.Code, got.Body)
		}
	}
	w.want(w.do("POST", "/cluster/upgrade", w.operator, "", headerIdempotencyKey, "c"), 200)
	w.want(w.do("DELETE", "/admin/tenants/"+w.tenantB, w.operator, "", headerIdempotencyKey, "b"), 204)
}
