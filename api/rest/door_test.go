package rest_test

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/rest"
	"github.com/hivellm/nexus/raft/peer"
)

// TestDoor runs its subtests against one real node; each gets two new tenants.
func TestDoor(t *testing.T) {
	cluster, server := newServer(t)
	for _, c := range []struct {
		name string
		test func(*testing.T, *world)
	}{
		{"Law5", testLaw5},
		{"OAuthIsOff", testOAuthIsOff},
		{"DerivedKeys", testDerivedKeys},
		{"KeyBoundToADatabase", testKeyBoundToADatabase},
		{"DescribedFields", testDescribedFields},
		{"Metrics", testMetrics},
		{"Canaries", testCanaries},
		{"Import", testImport},
		{"ImportOverQuota", testImportOverQuota},
		{"Door/OneOrderOfRefusals", testServerOneOrderOfRefusals},
		{"Door/HeadIsGetWithoutItsBody", testServerHeadIsGetWithoutItsBody},
		{"Door/AcceptsByteOrderMarks", testServerAcceptsByteOrderMarks},
		{"Door/Credentials", testServerCredentials},
		{"Door/RequestID", testServerRequestID},
		{"Door/BoundsRequestsInFlight", testServerBoundsRequestsInFlight},
		{"Cypher/FunctionsByPlan", testCypherFunctionsByPlan},
		{"Cypher/Answer", testCypherAnswer},
		{"Cypher/ErrorHasPosition", testCypherErrorHasPosition},
		{"Cypher/IdempotencyKey", testCypherIdempotencyKey},
		{"Cypher/NDJSON", testCypherNDJSON},
		{"Cypher/NDJSONErrorAfterTheFirstRow", testCypherNDJSONErrorAfterTheFirstRow},
		{"Cypher/StreamsLargeResults", testCypherStreamsLargeResults},
		{"Cypher/ErrorWhileStreamingBreaksTheConnection", testCypherErrorWhileStreamingBreaksTheConnection},
		{"Tx/Shapes", testTxShapes},
		{"Tx/Refusals", testTxRefusals},
		{"Tenants/SeeNothingOfEachOther", testTenantsSeeNothingOfEachOther},
		{"Quota/IsInTheError", testQuotaIsInTheError},
		{"Admin/InvalidRequests", testAdminInvalidRequests},
		{"Listen/OffLoopbackNeedsTLSOrAWord", testListenOffLoopbackNeedsTLSOrAWord},
		{"Listen/InvalidAddresses", testListenInvalidAddresses},
		{"Keys/InvalidRequests", testKeysInvalidRequests},
		{"Door/PanicIsHidden", testServerPanicIsHidden},
		{"Server/ServesAndShutsDown", testServerServesAndShutsDown},
		{"Server/SpeaksTLS", testServerSpeaksTLS},
		{"Limits/AreSentOnce", testLimitsAreSentOnce},
		{"Door/ErrorsReachClientsThatStillSend", testErrorsReachClientsThatStillSend},
	} {
		t.Run(c.name, func(t *testing.T) { c.test(t, newWorld(t, cluster, server)) })
	}
}

func testServerOneOrderOfRefusals(t *testing.T, w *world) {
	none := w.key(`{"tenant_id":"` + w.tenantA + `","name":"none","allowed_functions":[]}`).text("key")
	huge := `{"query":"` + strings.Repeat("x", 3<<20) + `"}`
	w.refused(w.do("POST", "/nowhere", "", huge), 401, "AUTHENTICATION_REQUIRED")
	w.refused(w.do("GET", "/nowhere", w.keyA, ""), 404, "NOT_FOUND")
	w.refused(w.do("GET", "/nowhere", none, ""), 404, "NOT_FOUND") // any live key
	r := w.do("DELETE", "/cypher", none, "")
	w.refused(r, 405, "METHOD_NOT_ALLOWED")
	if r.Header().Get("Allow") != "POST" {
		t.Errorf("Allow is %q, want POST", r.Header().Get("Allow"))
	}
	w.refused(w.do("OPTIONS", "/cypher", "", ""), 401, "AUTHENTICATION_REQUIRED")
	w.refused(w.do("OPTIONS", "/cypher", w.keyA, ""), 405, "METHOD_NOT_ALLOWED")
	w.refused(w.do("OPTIONS", "/nowhere", w.keyA, ""), 404, "NOT_FOUND")
	w.refused(w.do("POST", "/databases", none, huge), 403, "FUNCTION_NOT_ALLOWED")
	w.refused(w.do("POST", "/cypher", w.keyA, huge), 413, "PAYLOAD_TOO_LARGE")
	w.refused(w.do("POST", "/cypher", w.keyA, `{"query":1}`), 400, "BAD_REQUEST")
	w.refused(w.do("POST", "/cypher", w.keyA, `{"query":"RETURN 1 AS x","consistency":"now"}`), 400, "BAD_REQUEST")
	w.refused(w.do("POST", "/cypher", w.keyA, `{"query":"RETURN 1 AS x","database":"none"}`), 404, "NOT_FOUND")
	w.refused(w.do("POST", "/cypher", w.keyA, `{"query":"CREATE (p:Person) RETURN 1 AS x","consistency":"local"}`), 400, "BAD_REQUEST")
	w.refused(w.do("POST", "/cypher", w.keyA, `{"query":"RETURN 1 AS x","bookmark":"nxb_zzz"}`), 400, "BOOKMARK_INVALID")
	w.refused(w.do("GET", "/stats", w.keyA, `{"x":1}`), 400, "BAD_REQUEST")
}

// testServerHeadIsGetWithoutItsBody uses a real connection, on which an unexpected body would be read as the next
// response.
func testServerHeadIsGetWithoutItsBody(t *testing.T, w *world) {
	server := httptest.NewServer(w.server.Handler())
	defer server.Close()
	ask := func(method, path, key string) *http.Response {
		request, err := http.NewRequest(method, server.URL+path, nil)
		if err != nil {
			t.Fatal(err)
		}
		request.Header.Set("Authorization", "Bearer "+key)
		response, err := server.Client().Do(request)
		if err != nil {
			t.Fatal(err)
		}
		defer response.Body.Close()
		body, err := io.ReadAll(response.Body)
		if err != nil || method == "HEAD" && len(body) > 0 {
			t.Errorf("%s %s: read a body of %d bytes, %v, want none", method, path, len(body), err)
		}
		return response
	}
	none := w.key(`{"tenant_id":"` + w.tenantA + `","name":"none","allowed_functions":[]}`).text("key")
	for _, c := range []struct{ path, key string }{
		{"/health", w.keyA}, {"/ready", w.keyA}, {"/schema", w.keyA}, {"/admin/tenants/" + w.tenantA, w.operator},
		{"/stats", none}, {"/health", "wrong"}, {"/nowhere", w.keyA}, {"/cypher", w.keyA},
	} {
		get, head := ask("GET", c.path, c.key), ask("HEAD", c.path, c.key)
		if head.StatusCode != get.StatusCode || head.ContentLength != get.ContentLength || head.Header.Get("Content-Type") != get.Header.Get("Content-Type") ||
			head.Header.Get("Allow") != get.Header.Get("Allow") || head.Header.Get(headerRequestID) == "" {
			t.Errorf("HEAD %s answers %d %v, want the status and headers of GET: %d %v", c.path, head.StatusCode, head.Header, get.StatusCode, get.Header)
		}
	}
	if allow := ask("DELETE", "/databases", w.keyA).Header.Get("Allow"); allow != "GET, HEAD, POST" {
		t.Errorf("Allow is %q, want GET, HEAD, POST", allow)
	}
}

func testServerAcceptsByteOrderMarks(t *testing.T, w *world) {
	const mark = "\ufeff"
	w.want(w.do("POST", "/cypher", w.keyA, mark+`{"query":"RETURN 1 AS x"}`), 200)
	w.want(w.do("POST", "/databases", w.keyA, mark+`{"name":"marked"}`), 201)
	w.want(w.do("GET", "/health", w.keyA, mark), 200)
	id := w.want(w.do("POST", "/tx", w.keyA, mark+`{}`), 201).text("id")
	w.want(w.do("POST", "/tx/"+id, w.keyA, mark+`{"query":"RETURN 1 AS x"}`), 200)
	w.want(w.do("POST", "/mcp", w.keyA, mark+`{"jsonrpc":"2.0","id":1,"method":"ping"}`, "Content-Type", "application/json", "Accept", "application/json, text/event-stream"), 200)
	wide := w.refused(w.do("POST", "/cypher", w.keyA, "{\x00}\x00"), 400, "BAD_REQUEST")
	declared := w.refused(w.do("POST", "/cypher", w.keyA, "{\"query\":\"RETURN '\xe9'\"}", "Content-Type", "application/json; charset=windows-1252"), 400, "BAD_REQUEST")
	if !strings.Contains(wide.text("detail"), "UTF-16") || !strings.Contains(declared.text("detail"), "line 1 is not UTF-8") {
		t.Errorf("want the causes in the details, got %s %s", wide.raw, declared.raw)
	}
}

func testServerCredentials(t *testing.T, w *world) {
	for name, c := range map[string]struct {
		headers []string
		status  int
	}{
		"X-API-Key":     {[]string{"X-API-Key", w.keyA}, 200},
		"bearer":        {[]string{"Authorization", "bearer " + w.keyA}, 200},
		"password":      {[]string{"Authorization", "Basic " + base64.StdEncoding.EncodeToString([]byte("ann:"+w.keyA))}, 200},
		"from a page":   {[]string{"Authorization", "Basic " + base64.StdEncoding.EncodeToString([]byte("ann:"+w.keyA)), "Origin", "null"}, 401},
		"basic":         {[]string{"Authorization", "Basic " + w.keyA}, 401},
		"empty bearer":  {[]string{"Authorization", "Bearer "}, 401},
		"two of a kind": {[]string{"Authorization", "Bearer " + w.keyA, "X-API-Key", w.keyA}, 401},
	} {
		r := w.do("GET", "/health", "", "", c.headers...)
		if r.Code != c.status {
			t.Errorf("%s: status %d %s, want %d", name, r.Code, r.Body, c.status)
		}
		if r.Code == 401 && (r.Header().Get("WWW-Authenticate") == "" || !strings.Contains(r.Body.String(), "INVALID_TOKEN")) {
			t.Errorf("%s: got %v %s, want WWW-Authenticate and INVALID_TOKEN", name, r.Header(), r.Body)
		}
	}
}

func testServerRequestID(t *testing.T, w *world) {
	if got := w.do("GET", "/health", w.keyA, "", headerRequestID, "mine-1").Header().Get(headerRequestID); got != "mine-1" {
		t.Errorf("the request id mine-1 became %q", got)
	}
	for _, odd := range []string{"a b", strings.Repeat("x", 65), "ö"} {
		if got := w.do("GET", "/health", w.keyA, "", headerRequestID, odd).Header().Get(headerRequestID); got == odd || got == "" {
			t.Errorf("the invalid request id %q became %q, want a new one", odd, got)
		}
	}
	a := w.refused(w.do("GET", "/nowhere", w.keyA, "", headerRequestID, "mine-2"), 404, "NOT_FOUND")
	if a.text("instance") != "urn:nexus:request:mine-2" {
		t.Errorf("instance is %s, want urn:nexus:request:mine-2", a.text("instance"))
	}
}

func testServerBoundsRequestsInFlight(t *testing.T, w *world) {
	for range rest.MaxInFlight {
		w.server.InFlight() <- struct{}{}
	}
	r := w.do("GET", "/health", w.keyA, "")
	w.refused(r, 503, "OVERLOADED")
	if r.Header().Get("Retry-After") == "" {
		t.Error("503 without Retry-After")
	}
	for range rest.MaxInFlight {
		<-w.server.InFlight()
	}
	principal, err := w.cluster.Nodes[0].Service.Authenticate(w.keyA)
	if err != nil {
		t.Fatal(err)
	}
	taken := int64(0)
	for w.server.TenantsInFlight().Take(principal.Tenant(), 1) {
		taken++
	}
	w.refused(w.do("GET", "/health", w.keyA, ""), 503, "OVERLOADED")
	w.want(w.do("GET", "/health", w.keyB, ""), 200)
	w.server.TenantsInFlight().Add(principal.Tenant(), -taken)
	w.want(w.do("GET", "/health", w.keyA, ""), 200)
}

func testCypherFunctionsByPlan(t *testing.T, w *world) {
	queries := map[string]string{
		"cypher.read":  "MATCH (n) RETURN count(n) AS n",
		"cypher.write": "CREATE (p:Person)",
		"schema.read":  "SHOW INDEXES",
		"schema.write": "CREATE INDEX people FOR (p:Person) ON (p.name)",
	}
	for granted := range queries {
		key := w.key(`{"tenant_id":"` + w.tenantA + `","name":"k","allowed_functions":["` + granted + `"]}`).text("key")
		for needed, query := range queries {
			r := w.do("POST", "/cypher", key, `{"query":"`+query+`"}`)
			if needed == granted {
				w.want(r, 200)
				continue
			}
			if a := w.refused(r, 403, "FUNCTION_NOT_ALLOWED"); a.text("function") != needed {
				t.Errorf("%s with a key for %s: the error names %s, want %s", query, granted, a.text("function"), needed)
			}
		}
	}
	var listing answer
	apitest.WaitFor(t, "the index to be built", func() bool {
		listing = w.want(w.do("GET", "/schema/indexes", w.keyA, ""), 200)
		return !strings.Contains(listing.raw, "POPULATING")
	})
	wantIn(w, listing, `"name":"people","state":"ONLINE","populationPercent":100,"type":"RANGE","entityType":"NODE","labelsOrTypes":["Person"],"properties":["name"],"owningConstraint":null`)
}

func testCypherAnswer(t *testing.T, w *world) {
	r := w.do("POST", "/cypher", w.keyA, `{"query":"UNWIND range(0, $n - 1) AS x RETURN x","params":{"n":2}}`)
	a := w.want(r, 200)
	if r.Header().Get("Content-Type") != "application/json" || !strings.HasPrefix(a.raw, `{"columns":["x"],"rows":[[0],[1]],"stats":{"nodes_created":0,`) {
		t.Errorf("got %s %s, want JSON with the rows [0] and [1]", r.Header().Get("Content-Type"), a.raw)
	}
	for _, member := range []string{"bookmark", "node", "leader", "consistency"} {
		if a.text(member) == "" {
			t.Errorf("no %s in %s", member, a.raw)
		}
	}
	if a.text("consistency") != "strong" || a.fields["notifications"] == nil || a.fields["execution_time_ms"] == nil || a.fields["replayed"] != nil {
		t.Errorf("got %s, want consistency strong, notifications, execution_time_ms and no replayed", a.raw)
	}
	wrote := w.cypher(w.keyA, "CREATE (p:Person) RETURN 1 AS x")
	read := w.want(w.do("POST", "/cypher", w.keyA, `{"query":"RETURN 1 AS x","bookmark":"`+wrote.text("bookmark")+`"}`), 200)
	if read.text("consistency") != "bookmark" {
		t.Errorf("got %s, want consistency bookmark", read.raw)
	}
	w.refused(w.do("POST", "/cypher", w.keyB, `{"query":"RETURN 1 AS x","bookmark":"`+wrote.text("bookmark")+`"}`), 400, "BOOKMARK_INVALID")
	local := w.want(w.do("POST", "/cypher", w.keyA, `{"query":"RETURN 1 AS x","consistency":"local"}`), 200)
	if local.text("consistency") != "local" || local.fields["staleness_ms"] == nil {
		t.Errorf("got %s, want consistency local and staleness_ms", local.raw)
	}
}

func testCypherErrorHasPosition(t *testing.T, w *world) {
	a := w.refused(w.do("POST", "/cypher", w.keyA, `{"query":"RETURN 1 AS"}`), 400, "QUERY_SYNTAX")
	position, ok := a.fields["position"].(map[string]any)
	if !ok || position["line"] == nil || position["column"] == nil || position["offset"] == nil {
		t.Errorf("no position in %s", a.raw)
	}
	inner, ok := a.fields["error"].(map[string]any)
	if !ok || inner["type"] != "SyntaxError" || inner["phase"] != "compile time" || inner["detail"] == "" {
		t.Errorf("got %s, want an error of type SyntaxError at compile time", a.raw)
	}
}

func testCypherIdempotencyKey(t *testing.T, w *world) {
	const body = `{"query":"CREATE (p:Person) RETURN 1 AS x"}`
	first := w.want(w.do("POST", "/cypher", w.keyA, body, headerIdempotencyKey, "k1"), 200)
	again := w.want(w.do("POST", "/cypher", w.keyA, body, headerIdempotencyKey, "k1"), 200)
	if first.fields["replayed"] != nil || again.fields["replayed"] != true {
		t.Errorf("got %s, then %s, want only the second one replayed", first.raw, again.raw)
	}
	w.refused(w.do("POST", "/cypher", w.keyA, `{"query":"CREATE (p:Person) RETURN 2 AS x"}`, headerIdempotencyKey, "k1"), 422, "IDEMPOTENCY_MISMATCH")
	w.refused(w.do("POST", "/cypher", w.keyA, body, headerIdempotencyKey, ""), 400, "BAD_REQUEST")
	w.refused(w.do("POST", "/cypher", w.keyA, body, headerIdempotencyKey, "a b"), 400, "BAD_REQUEST")
	if stats := w.want(w.do("GET", "/stats", w.keyA, ""), 200); !strings.Contains(stats.raw, `"node_count":1,`) {
		t.Errorf("a retried create left %s, want one node", stats.raw)
	}
	w.want(w.do("POST", "/cypher", w.keyB, body, headerIdempotencyKey, "k1"), 200) // idempotency keys are separate for each tenant
}

func testCypherNDJSON(t *testing.T, w *world) {
	r := w.do("POST", "/cypher", w.keyA, `{"query":"UNWIND range(0, $n - 1) AS x RETURN x","params":{"n":20000}}`, "Accept", "application/x-ndjson")
	lines := strings.Split(strings.TrimSuffix(r.Body.String(), "\n"), "\n")
	if r.Code != 200 || r.Header().Get("Content-Type") != "application/x-ndjson" || len(lines) != 20002 {
		t.Fatalf("status %d, %s, %d lines, want 200, NDJSON and 20002 lines", r.Code, r.Header().Get("Content-Type"), len(lines))
	}
	if lines[0] != `{"columns":["x"]}` || lines[1] != `[0]` || lines[20000] != `[19999]` {
		t.Errorf("lines are %s, %s … %s, want the columns, [0] … [19999]", lines[0], lines[1], lines[20000])
	}
	var last struct {
		Summary map[string]any `json:"summary"`
	}
	if err := json.Unmarshal([]byte(lines[20001]), &last); err != nil || last.Summary["bookmark"] == nil || last.Summary["columns"] != nil {
		t.Errorf("the last line is %s, want a summary with a bookmark", lines[20001])
	}
	w.refused(w.do("POST", "/cypher", w.keyA, `{"query":"RETURN"}`, "Accept", "application/x-ndjson"), 400, "QUERY_SYNTAX")
}

func testCypherNDJSONErrorAfterTheFirstRow(t *testing.T, w *world) {
	r := w.do("POST", "/cypher", w.keyA, `{"query":"UNWIND [1, 0] AS x RETURN 1 / x AS y"}`, "Accept", "application/x-ndjson")
	lines := strings.Split(strings.TrimSuffix(r.Body.String(), "\n"), "\n")
	if r.Code != 200 || len(lines) != 3 || lines[1] != "[1]" || !strings.HasPrefix(lines[2], `{"error":{"type":"urn:nexus:problem:`) {
		t.Errorf("status %d %s, want 200 with the columns, the row [1] and an error", r.Code, r.Body)
	}
	w.want(w.do("POST", "/cypher", w.keyA, `{"query":"UNWIND [1, 0] AS x RETURN 1 / x AS y"}`), 400)
}

func testCypherStreamsLargeResults(t *testing.T, w *world) {
	long := strings.Repeat("x", 1<<20)
	r := w.do("POST", "/cypher", w.keyA, `{"query":"UNWIND range(0, $n - 1) AS x RETURN x, $s AS s","params":{"n":10,"s":"`+long+`"}}`)
	var whole struct {
		Rows     [][]any `json:"rows"`
		Bookmark string  `json:"bookmark"`
	}
	if err := json.Unmarshal(r.Body.Bytes(), &whole); err != nil || len(whole.Rows) != 10 || whole.Rows[9][1] != long || whole.Bookmark == "" {
		t.Errorf("got %d rows, %v, want 10 complete rows and a bookmark", len(whole.Rows), err)
	}
	if r.Header().Get("Content-Length") != "" {
		t.Errorf("a streamed response has Content-Length %s", r.Header().Get("Content-Length"))
	}
}

func testCypherErrorWhileStreamingBreaksTheConnection(t *testing.T, w *world) {
	long := strings.Repeat("x", 1<<20)
	recorder := httptest.NewRecorder()
	request := httptest.NewRequest("POST", "/cypher", strings.NewReader(
		`{"query":"UNWIND range(0, 20) AS x RETURN $s AS s, 1 / (15 - x) AS y","params":{"s":"`+long+`"}}`))
	request.Header.Set("X-API-Key", w.keyA)
	defer func() {
		if thrown := recover(); thrown != http.ErrAbortHandler {
			t.Errorf("the handler panicked with %v, want http.ErrAbortHandler", thrown)
		}
		if recorder.Body.Len() == 0 || json.Valid(recorder.Body.Bytes()) {
			t.Errorf("%d bytes were sent, want an incomplete JSON object", recorder.Body.Len())
		}
	}()
	w.server.Handler().ServeHTTP(recorder, request)
}

func testTenantsSeeNothingOfEachOther(t *testing.T, w *world) {
	w.want(w.do("POST", "/databases", w.keyA, `{"name":"mine"}`), 201)
	w.refused(w.do("POST", "/databases", w.keyA, `{"name":"mine"}`), 409, "ALREADY_EXISTS")
	w.refused(w.do("POST", "/databases", w.keyA, `{"name":"neo4j"}`), 409, "ALREADY_EXISTS")
	w.refused(w.do("DELETE", "/databases/default", w.keyA, ""), 400, "BAD_REQUEST")
	w.refused(w.do("DELETE", "/databases/mine", w.keyB, ""), 404, "NOT_FOUND")
	w.refused(w.do("GET", "/stats?database=mine", w.keyB, ""), 404, "NOT_FOUND")
	w.want(w.do("GET", "/stats?database=mine", w.keyA, ""), 200)
	w.refused(w.do("GET", "/stats?database=mine&database=x", w.keyA, ""), 400, "BAD_REQUEST")
	w.cypher(w.keyA, "CREATE (p:Person) RETURN 1 AS x")
	if stats := w.want(w.do("GET", "/stats", w.keyB, ""), 200); !strings.Contains(stats.raw, `"node_count":0,`) {
		t.Errorf("the other tenant sees %s, want no nodes", stats.raw)
	}
}

func testQuotaIsInTheError(t *testing.T, w *world) {
	w.want(w.do("PATCH", "/admin/tenants/"+w.tenantA, w.operator, `{"limits":{"max_nodes":1}}`), 200)
	w.cypher(w.keyA, "CREATE (p:Person) RETURN 1 AS x")
	a := w.refused(w.do("POST", "/cypher", w.keyA, `{"query":"CREATE (p:Person) RETURN 1 AS x"}`), 403, "STORAGE_QUOTA_EXCEEDED")
	wantIn(w, a, `"quota":"nodes","limit":1,"used":1`)
}

func testAdminInvalidRequests(t *testing.T, w *world) {
	for _, body := range []string{
		`{"name":"x"}`, `{"tenant_id":"t1","role":"operator","name":"x"}`, `{"tenant_id":"t1","role":"king","name":"x"}`,
		`{"tenant_id":"t1","name":"x","allowed_functions":["cluster.read"]}`, `{"tenant_id":"t1","name":"x","allowed_functions":["nope"]}`,
		`{"tenant_id":"t1","name":"x","expires_at":"tomorrow"}`, `{"tenant_id":"t1"}`,
	} {
		w.refused(w.do("POST", "/admin/keys", w.operator, body), 400, "BAD_REQUEST")
	}
	w.refused(w.do("POST", "/admin/keys", w.operator, `{"tenant_id":"t999","name":"x"}`), 404, "NOT_FOUND")
	w.refused(w.do("GET", "/admin/keys/none", w.operator, ""), 404, "NOT_FOUND")
	w.refused(w.do("GET", "/admin/tenants/t999", w.operator, ""), 404, "NOT_FOUND")
	w.refused(w.do("POST", "/admin/tenants", w.operator, `{"name":"`+w.nameA+`"}`), 409, "ALREADY_EXISTS")
	w.refused(w.do("POST", "/admin/tenants", w.operator, `{"name":"x","plan":"golden"}`), 400, "BAD_REQUEST")
	w.refused(w.do("POST", "/admin/tenants", w.operator, `{"name":"x","limits":{"max_nods":1}}`), 400, "BAD_REQUEST")
	w.refused(w.do("POST", "/cluster/leader", w.operator, `{"node":"nobody"}`), 404, "NOT_FOUND")
}

func testListenOffLoopbackNeedsTLSOrAWord(t *testing.T, w *world) {
	open := func(c rest.Config) error {
		c.Service = w.cluster.Nodes[0].Service
		s, err := rest.New(c)
		if err != nil {
			t.Fatal(err)
		}
		err = s.Listen()
		if err == nil {
			err = s.Listener().Close()
		}
		return err
	}
	if err := open(rest.Config{Listen: "0.0.0.0:0"}); !errors.Is(err, rest.ErrInsecure) {
		t.Errorf("listening on all addresses without TLS: got %v, want ErrInsecure", err)
	}
	for _, c := range []rest.Config{{Listen: "127.0.0.1:0"}, {Listen: "[::1]:0"}, {Listen: "0.0.0.0:0", Insecure: true}} {
		if err := open(c); err != nil && !strings.Contains(err.Error(), "::1") { // a machine without IPv6
			t.Errorf("listening on %s: %v", c.Listen, err)
		}
	}
	if err := open(rest.Config{Listen: "0.0.0.0:0", TLSCertFile: "none", TLSKeyFile: "none"}); err == nil {
		t.Error("listening with missing TLS files succeeded")
	}
}

func testServerServesAndShutsDown(t *testing.T, w *world) {
	serving(t, rest.Config{Service: w.cluster.Nodes[0].Service, Listen: "127.0.0.1:0"}, func(address string) {
		transport := &http.Transport{}
		defer transport.CloseIdleConnections()
		askOverHTTP(t, transport, "http://"+address, w.keyA)
	})
}

func testServerSpeaksTLS(t *testing.T, w *world) {
	certificate, key, roots := certified(t)
	serving(t, rest.Config{Service: w.cluster.Nodes[0].Service, Listen: "127.0.0.1:0", TLSCertFile: certificate, TLSKeyFile: key}, func(address string) {
		transport := &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}}
		defer transport.CloseIdleConnections()
		askOverHTTP(t, transport, "https://"+address, w.keyA)
	})
}

// certified creates the TLS files of a server on loopback, and the pool that its clients trust.
func certified(t *testing.T) (certificateFile, keyFile string, roots *x509.CertPool) {
	t.Helper()
	authority, err := peer.NewAuthority("c")
	if err != nil {
		t.Fatal(err)
	}
	certificate, key, err := authority.Issue("n", []string{"127.0.0.1"})
	if err != nil {
		t.Fatal(err)
	}
	certificateFile, keyFile = filepath.Join(t.TempDir(), "crt"), filepath.Join(t.TempDir(), "key")
	if err := errors.Join(os.WriteFile(certificateFile, certificate, 0o600), os.WriteFile(keyFile, key, 0o600)); err != nil {
		t.Fatal(err)
	}
	roots = x509.NewCertPool()
	roots.AppendCertsFromPEM(authority.CertificatePEM())
	return certificateFile, keyFile, roots
}

// serving runs a server while use runs.
func serving(t *testing.T, c rest.Config, use func(address string)) {
	t.Helper()
	s, err := rest.New(c)
	if err != nil {
		t.Fatal(err)
	}
	if err := s.Listen(); err != nil {
		t.Fatal(err)
	}
	done := make(chan error, 1)
	go func() { done <- s.Serve() }()
	use(s.Address())
	if err := s.Shutdown(t.Context()); err != nil {
		t.Errorf("Shutdown: %v", err)
	}
	if err := <-done; err != nil {
		t.Errorf("Serve: %v", err)
	}
}

func askOverHTTP(t *testing.T, transport *http.Transport, base, key string) {
	t.Helper()
	request, err := http.NewRequest("POST", base+"/cypher", bytes.NewReader([]byte(`{"query":"RETURN 1 AS x"}`)))
	if err != nil {
		t.Fatal(err)
	}
	request.Header.Set("X-API-Key", key)
	response, err := (&http.Client{Transport: transport}).Do(request)
	if err != nil {
		t.Fatal(err)
	}
	content, err := io.ReadAll(response.Body)
	if err := errors.Join(err, response.Body.Close()); err != nil || response.StatusCode != 200 || response.ContentLength != int64(len(content)) {
		t.Errorf("status %d, length %d, body %s, %v, want 200 with the body's length", response.StatusCode, response.ContentLength, content, err)
	}
}
