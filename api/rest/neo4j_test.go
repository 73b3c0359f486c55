package rest_test

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/http/httptest"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/audit"
	"github.com/hivellm/nexus/api/frontend/neostatus"
	"github.com/hivellm/nexus/api/rest"
	"github.com/hivellm/nexus/tenancy"
)

const (
	pathTx     = "/db/neo4j/tx"
	pathCommit = pathTx + "/commit"
	pathQuery  = "/db/neo4j/query/v2"
	mediaTyped = "application/vnd.neo4j.query"
)

// neo4jSample returns the sample of a route for testLaw5. A transaction belongs to the key that began it, so the key of the
// sample passes the gate and finds none.
func neo4jSample(path string) sample {
	filled := strings.NewReplacer(":name", "neo4j", ":id", "1").Replace(path)
	switch filled {
	case pathCommit:
		return sample{filled, statements("CREATE (:Person)"), 200, func(w *world, a answer) { wantIn(w, a, `"errors":[]`) }}
	case pathQuery:
		return sample{filled, statement("CREATE (:Person)"), 202, nil}
	case pathTx:
		return sample{filled, "", 201, nil}
	case pathQuery + "/tx":
		return sample{filled, "", 202, nil}
	}
	return sample{filled, "", 404, nil}
}

// neo4jRefusal returns the status and code that a caller gets. A statement is refused with Neo4j's status.
func neo4jRefusal(r rest.Route, c cell) (int, string) {
	status := c.status
	if r.Permission() == tenancy.PermissionByPlan && strings.Contains(c.name, "function") {
		status = map[string]int{"/db/:name/tx/commit": 200, "/db/:name/query/v2": 400}[r.Path()]
	}
	return status, neostatus.CodeOf(apierror.Code(c.code))
}

func statement(text string, members ...string) string {
	quoted, _ := json.Marshal(text)
	return "{" + strings.Join(append([]string{`"statement":` + string(quoted)}, members...), ",") + "}"
}

func statements(texts ...string) string {
	var list []string
	for _, text := range texts {
		list = append(list, statement(text))
	}
	return `{"statements":[` + strings.Join(list, ",") + `]}`
}

// neo4jWorld is a cluster of three, and a tenant on the plan pro. Its requests go to one node after another, a follower first.
type neo4jWorld struct {
	*world
	nodes []*world
	sent  int
}

func (w *neo4jWorld) send(method, path, body string, headers ...string) *httptest.ResponseRecorder {
	w.t.Helper()
	node := w.nodes[w.sent%len(w.nodes)]
	w.sent++
	return node.do(method, path, "", body, append([]string{"Authorization", basic(w.keyA)}, headers...)...)
}

// post sends a request, and checks its status and that its response has the parts.
func (w *neo4jWorld) post(path, body string, status int, parts ...string) answer {
	w.t.Helper()
	return w.has(w.send("POST", path, body), status, parts...)
}

func (w *neo4jWorld) has(r *httptest.ResponseRecorder, status int, parts ...string) answer {
	w.t.Helper()
	a := w.want(r, status)
	for _, part := range parts {
		wantIn(w.world, a, part)
	}
	return a
}

func (w *neo4jWorld) count(label string, want int) {
	w.t.Helper()
	w.post(pathQuery, statement("MATCH (n:"+label+") RETURN count(n)"), 202, fmt.Sprintf(`"values":[[%d]]`, want))
}

// useTenant continues with a new tenant.
func (w *neo4jWorld) useTenant(name, limits string) {
	w.t.Helper()
	w.tenantA = w.want(w.do("POST", "/admin/tenants", w.operator, `{"name":"`+name+`","plan":"pro","limits":{`+limits+`}}`), 201).text("id")
	w.keyA = w.newKey("")
}

func (w *neo4jWorld) newKey(more string) string {
	key := w.key(`{"tenant_id":"` + w.tenantA + `","name":"k"` + more + `}`).text("key")
	for _, n := range w.cluster.Nodes {
		apitest.Authenticate(w.t, n, key)
	}
	return key
}

func basic(key string) string {
	return "Basic " + base64.StdEncoding.EncodeToString([]byte("neo4j:"+key))
}

func TestNeo4j(t *testing.T) {
	cluster := apitest.Start(t, 3)
	leader := cluster.Leader(t)
	var servers []*rest.Server // the leader's is the last
	for _, n := range append(slices.DeleteFunc(slices.Clone(cluster.Nodes), func(n *apitest.Node) bool { return n == leader }), leader) {
		server := n.HTTP
		servers = append(servers, server)
	}
	for _, c := range []struct {
		name string
		test func(*testing.T, *neo4jWorld)
	}{
		{"Rows", testNeo4jRows}, {"Values", testNeo4jValues}, {"Summaries", testNeo4jSummaries}, {"Errors", testNeo4jErrors},
		{"Fields", testNeo4jFields}, {"SeveralStatements", testNeo4jSeveralStatements}, {"Transactions", testNeo4jTransactions},
		{"QueryTransactions", testNeo4jQueryTransactions}, {"Accounting", testNeo4jAccounting}, {"LargeResults", testNeo4jLargeResults},
		{"Locks", testNeo4jLocks}, {"Discovery", testNeo4jDiscovery}, {"NewLeader", testNeo4jNewLeader},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := &neo4jWorld{}
			for _, server := range servers {
				w.world = &world{t: t, cluster: cluster, server: server, operator: cluster.OperatorKey}
				w.nodes = append(w.nodes, w.world)
			}
			w.useTenant(c.name, `"requests_per_second":100000,"burst":100000`)
			c.test(t, w)
		})
	}
}

func testNeo4jRows(t *testing.T, w *neo4jWorld) {
	ids := w.post(pathQuery, statement("CREATE (a:A {x: 1})-[r:R {y: 2}]->(b:B) RETURN id(a), id(r), id(b)"), 202).fields["data"].(map[string]any)["values"].([]any)[0].([]any)
	fill := strings.NewReplacer("<a>", fmt.Sprint(ids[0]), "<r>", fmt.Sprint(ids[1]), "<b>", fmt.Sprint(ids[2]), "<db>", "http://example.com/db/neo4j").Replace
	const (
		match     = "MATCH p = (b:B)<-[r]-(a) "
		a, b      = `{"id":<a>,"elementId":"n:<a>","type":"node","deleted":false}`, `{"id":<b>,"elementId":"n:<b>","type":"node","deleted":false}`
		r         = `{"id":<r>,"elementId":"r:<r>","type":"relationship","deleted":false}`
		wholeRow  = `"graph":{"nodes":[{"id":"<a>","elementId":"n:<a>","labels":["A"],"properties":{"x":1}},{"id":"<b>","elementId":"n:<b>","labels":["B"],"properties":{}}],`
		wholeLink = `"relationships":[{"id":"<r>","elementId":"r:<r>","type":"R","startNode":"<a>","startNodeElementId":"n:<a>","endNode":"<b>","endNodeElementId":"n:<b>","properties":{"y":2}}]}`
	)
	w.post(pathQuery, statement(match+"RETURN p"), 202, fill(`"values":[[[{"elementId":"n:<b>","labels":["B"],"properties":{}},`+
		`{"elementId":"r:<r>","startNodeElementId":"n:<a>","endNodeElementId":"n:<b>","type":"R","properties":{"y":2}},{"elementId":"n:<a>"`))
	w.has(w.send("POST", pathQuery, statement(match+"RETURN p"), "Accept", mediaTyped), 202, fill(
		`[[{"$type":"Path","_value":[{"$type":"Node","_value":{"_element_id":"n:<b>","_labels":["B"],"_properties":{}}},{"$type":"Relationship","_value":`+
			`{"_element_id":"r:<r>","_start_node_element_id":"n:<a>","_end_node_element_id":"n:<b>","_type":"R","_properties":{"y":{"$type":"Integer","_value":"2"}}}},`))
	for _, c := range []struct{ query, contents, want string }{
		{"RETURN a, [], [r, {k: 3}], p", "", `"data":[{"row":[{"x":1},[],[{"y":2},{"k":3}],[{},{"y":2},{"x":1}]],"meta":[` + a + `,` + r + `,null,[` + b + `,` + r + `,` + a + `]]}]`},
		{"RETURN {k: [r, r]}", `"graph"`, `"data":[{` + wholeRow + wholeLink + `}]`},
		{"RETURN 1", `"graph","REST","row"`, `{"row":[1],"meta":[null],"rest":[1],"graph":{"nodes":[],"relationships":[]}}`},
		{`RETURN a, '\u0001'`, `"rest"`, `"metadata":{"id":<a>,"elementId":"n:<a>","labels":["A"]},"data":{"x":1}},"\u0001"]`},
		{"RETURN r", `"rest"`, `"type":"R"},"start":"<db>/node/<a>","end":"<db>/node/<b>","data":{"y":2}}`},
		{"RETURN p", `"rest"`, `"length":1,"nodes":["<db>/node/<b>","<db>/node/<a>"],"relationships":["<db>/relationship/<r>"],"directions":["<-"]}`},
		{"DELETE r, a RETURN r, a", `"row","graph","rest"`, `"row":[{},{}],"meta":[` + strings.ReplaceAll(r+","+a, "false", "true") + `]`},
	} {
		w.post(pathCommit, `{"statements":[`+statement(match+c.query, `"resultDataContents":[`+c.contents+`]`)+`]}`, 200, fill(c.want), `"errors":[]`)
	}
}

func testNeo4jValues(t *testing.T, w *neo4jWorld) {
	const point = `{"type":"Point","coordinates":[1.5,2.0],"crs":{"srid":4326,"name":"wgs-84","type":"link","properties":{"href":"https://spatialreference.org/ref/epsg/4326/ogcwkt/","type":"ogcwkt"}}}`
	// Without plain, the Query API has the typed value. Without expression, the transactional API is not asked.
	for _, c := range []struct{ typ, typed, plain, expression, row string }{
		{"Null", `null`, "", "null", `[null],"meta":[null]`},
		{"Boolean", `true`, "", "", ""},
		{"Integer", `"9007199254740993"`, `9007199254740993`, "", ""},
		{"Float", `"1.0"`, `1.0`, "", ""},
		{"Float", `"-Infinity"`, "", "0.0 / 0.0", `["NaN"]`},
		{"String", `"\"é"`, "", "", ""},
		{"Base64", `"A2+/gA=="`, "", "", ""},
		{"List", `[{"$type":"Map","_value":{"$type":{"$type":"Integer","_value":"1"}}}]`, `[{"$type":1}]`, "", ""},
		{"Date", `"2015-03-26"`, "", "date('2015-03-26')", `["2015-03-26"],"meta":[{"type":"date"}]`},
		{"Time", `"12:50:00+01:00"`, "", "time('12:50+01:00')", `["12:50+01:00"],"meta":[{"type":"time"}]`},
		{"LocalTime", `"12:50:00.5"`, "", "localtime('12:50:00.5')", `["12:50:00.500"]`},
		{"LocalDateTime", `"2015-07-04T19:32:20"`, "", "localdatetime('2015-07-04T19:32')", `["2015-07-04T19:32"]`},
		{"OffsetDateTime", `"2024-01-01T21:40:30.12-01:00"`, "", "", ""},
		{"ZonedDateTime", `"2015-11-21T21:40:32+01:00[Europe/Berlin]"`, `"2015-11-21T21:40:32+01:00"`, "", ""},
		{"Duration", `"P14DT16H12M"`, "", "duration('P1D')", `["P1D"],"meta":[{"type":"duration"}]`},
		{"Point", `"SRID=9157;POINT Z (1.0 2.5 3.0)"`, "", "point({longitude: 1.5, latitude: 2})", `[` + point + `],"meta":[{"type":"point"}]`},
		{"Vector", `{"coordinatesType":"FLOAT32","coordinates":["0.1","2.0"]}`, `[0.1,2.0]`, "", ""},
		{"Vector", `{"coordinatesType":"INT8","coordinates":["-1"]}`, `[-1]`, "", ""},
	} {
		typed := `{"$type":"` + c.typ + `","_value":` + c.typed + `}`
		body := statement("RETURN $v", `"parameters":{"v":`+typed+`}`)
		r := w.send("POST", pathQuery, body, "Content-Type", mediaTyped+"; charset=utf-8", "Accept", "*/*, "+mediaTyped+", application/json")
		if w.has(r, 202, `"values":[[`+typed+`]]`); r.Header().Get("Content-Type") != mediaTyped {
			t.Errorf("the content type is %q", r.Header().Get("Content-Type"))
		}
		if c.plain == "" {
			c.plain = c.typed
		}
		w.has(w.send("POST", pathQuery, body, "Content-Type", mediaTyped), 202, `"values":[[`+c.plain+`]]`)
		if c.expression != "" {
			w.post(pathCommit, statements("RETURN "+c.expression), 200, `"row":`+c.row)
		}
	}
	for _, wrong := range []string{
		`1`, `{"_value":1}`, `{"$type":"UUID","_value":"x"}`, `{"$type":"Node","_value":{}}`, `{"$type":"Integer","_value":"1.5"}`, `{"$type":"Boolean","_value":"true"}`,
		`{"$type":"Date","_value":"x"}`, `{"$type":"List","_value":[1]}`, `{"$type":"Point","_value":"SRID=7203;POINT (1 2 3)"}`, `{"$type":"Point","_value":"SRID=1;POINT (1 2)"}`,
		`{"$type":"Vector","_value":{"coordinatesType":"INT8","coordinates":["300"]}}`,
	} {
		w.has(w.send("POST", pathQuery, statement("RETURN $v", `"parameters":{"v":`+wrong+`}`), "Content-Type", mediaTyped), 400, "Request.Invalid", "typed value")
	}
}

func testNeo4jSummaries(t *testing.T, w *neo4jWorld) {
	w.post(pathCommit, `{"statements":[`+statement("CREATE (:A)-[r:R]->() DELETE r", `"includeStats":true`)+`]}`, 200,
		`{"results":[{"columns":[],"data":[],"stats":{"contains_updates":true,"nodes_created":2,`, `"relationship_deleted":1,`, `"errors":[],"lastBookmarks":["nxb_`)
	created := w.post(pathQuery, statement("CREATE (:A)", `"includeCounters":true`), 202, `{"data":{"fields":[],"values":[]},"counters":{"containsUpdates":true,"nodesCreated":1,`)
	bookmarks, _ := json.Marshal(created.fields["bookmarks"])
	w.post(pathQuery, statement("MATCH (n:A) RETURN count(n)", `"bookmarks":`+string(bookmarks), `"accessMode":"read"`), 202, `[[2]]`)
	w.has(w.send("POST", pathCommit, statements("MATCH (n:A) RETURN count(n)"), "Bookmarks", string(bookmarks), "Access-Mode", "READ"), 200, `"row":[2]`)
	w.post("/db/system/query/v2", statement("CREATE DATABASE other", `"includeCounters":true`), 202, `"containsSystemUpdates":true,"systemUpdates":1`)
	w.post("/db/Other/tx/commit", statements("MATCH (n) RETURN count(n)"), 200, `"row":[0]`)

	w.post(pathCommit, statements("EXPLAIN MATCH (n) RETURN n"), 200, `"data":[],"plan":{"root":{`, `"EstimatedRows":`, `"operatorType":`)
	w.post(pathQuery, statement("EXPLAIN MATCH (n) RETURN n"), 202, `"queryPlan":{"arguments":{`)
	w.has(w.send("POST", pathQuery, statement("PROFILE MATCH (n:A) RETURN 1"), "Accept", mediaTyped), 202, `"profiledQueryPlan":{`, `"Rows":{"$type":"Integer","_value":"2"}`, `"records":2`)

	const unknown, warning = "MATCH (n:Nope) RETURN n", `"notifications":[{"code":"Neo.ClientNotification.Statement.UnknownLabelWarning"`
	w.post(pathCommit, statements(unknown), 200, warning)
	for filter, shown := range map[string]bool{`"minimumSeverityLevel":"WARNING"`: true, `"minimumSeverityLevel":"OFF"`: false, `"disabledCategories":["UNRECOGNIZED"]`: false} {
		tx := w.beginQuery(`{"notificationsFilter":{` + filter + `}}`)
		if got := w.post(tx+"/commit", statement(unknown), 202).raw; strings.Contains(got, warning) != shown {
			t.Errorf("with %s: %s", filter, got)
		}
	}
}

func testNeo4jErrors(t *testing.T, w *neo4jWorld) {
	const lateError = "UNWIND [1, 0] AS x RETURN 1 / x"
	w.post(pathCommit, statements("RETUR"), 200, `{"results":[],"errors":[{"code":"Neo.ClientError.Statement.SyntaxError"`)
	w.post(pathCommit, statements(lateError), 200, `],"errors":[{"code":"Neo.ClientError.Statement.ArithmeticError"`)
	w.post(pathCommit, "", 200, `{"results":[],"errors":[]`)
	for _, wrong := range []string{"{", `{"statement":"RETURN 1"}`, `{"statements":[{}]}`, `{"statements":[1]}`, `{"statements":[` + statement("RETURN 1", `"resultDataContents":["x"]`) + `]}`} {
		w.post(pathCommit, wrong, 200, `{"results":[],"errors":[{"code":"Neo.ClientError.Request.InvalidFormat"`)
	}
	for _, c := range []struct{ header, value, code string }{
		{"Access-Mode", "READ", "AccessMode"}, {"Access-Mode", "x", "InvalidFormat"}, {"Bookmarks", "x", "InvalidFormat"},
		{"Bookmarks", `["x"]`, "InvalidBookmark"}, {"Max-Execution-Time", "x", "InvalidFormat"},
	} {
		w.has(w.send("POST", pathCommit, statements("CREATE (:A)"), c.header, c.value), 200, c.code)
	}
	const endless = "UNWIND range(1, 100000) AS a UNWIND range(1, 100000) AS b WITH a, b WHERE a + b < 0 RETURN count(*)"
	w.has(w.send("POST", pathCommit, statements(endless), "Max-Execution-Time", "5"), 200, neostatus.CodeTimedOut)
	w.has(w.send("POST", pathCommit, statements("CREATE (:A)"), "Accept", "application/vnd.neo4j.jolt-v2"), 406, "Jolt")
	w.has(w.send("POST", pathQuery, statement("CREATE (:A)"), "Accept", "application/jsonl"), 406, "JSON Lines")

	w.post(pathQuery, statement(lateError), 400, `{"errors":[{"code":"Neo.ClientError.Statement.ArithmeticError"`)
	w.post(pathQuery, statement("DROP INDEX nope"), 500, "IndexDropFailed")
	w.post(pathQuery, "{}", 400, "Request.Invalid")
	w.post(pathQuery, statement("CREATE (:A)", `"accessMode":"READ"`), 400, "AccessMode")
	w.post(pathQuery, statement("CREATE (:A)", `"impersonatedUser":"bob"`), 400, "Impersonation")
	w.post(pathQuery, statement("CREATE (:A)", `"txMetadata":{"k":"`+strings.Repeat("x", 3000)+`"}`), 400, "txMetadata")
	w.post(pathQuery+"/tx", `{"txType":"IMPLICIT"}`, 400, "txType")
	for path, body := range map[string]string{"tx/commit": "", "tx": "", "query/v2": statement("RETURN 1"), "query/v2/tx": ""} {
		w.post("/db/nope/"+path, body, 404, neostatus.CodeNoDatabase)
	}
	w.post("/db/data/transaction/commit", statements("CREATE (:A)"), 404, `{"errors":[{"code":"Neo.ClientError.Request.Invalid"`)
	w.count("A", 0)

	r := w.do("POST", pathQuery, "", statement("RETURN 1"))
	if w.has(r, 401, neostatus.CodeUnauthorized); !slices.Contains(r.Header().Values("WWW-Authenticate"), `Basic realm="nexus"`) {
		t.Errorf("no password is asked for: %v", r.Header())
	}
	w.want(w.do("POST", pathQuery, base64.StdEncoding.EncodeToString([]byte(w.keyA)), statement("RETURN 1")), 202)
}

// testNeo4jFields is testDescribedFields for Neo4j's errors.
func testNeo4jFields(t *testing.T, w *neo4jWorld) {
	r := theReference(t)
	request := r.Paths["/db/{name}/query/v2"]["post"].RequestBody.Content["application/json"].Schema
	for name := range r.Components.Schemas[filepath.Base(request.Ref)].Properties {
		w.post(pathQuery+"/tx", `{"`+name+`":0.5}`, 400, name+`\" must be`)
	}
	for name := range r.Components.Schemas["Neo4jStatement"].Properties {
		sent, _ := json.Marshal(map[string]any{"statement": "RETURN 1", name: 0.5})
		w.post(pathCommit, `{"statements":[`+string(sent)+`]}`, 200, name+`\" must be`)
	}
	skipped := httptest.NewRequest("POST", pathCommit, strings.NewReader(`{"statements":[{"statement":"RETURN 1","other":1}],"more":1}`))
	skipped.SetBasicAuth("neo4j", w.keyA)
	got := httptest.NewRecorder()
	w.server.Handler().ServeHTTP(got, skipped) // not through do, since /openapi.json does not have such fields
	w.has(got, 200, `"errors":[]`)
}

func testNeo4jSeveralStatements(t *testing.T, w *neo4jWorld) {
	w.keyA = w.newKey(`,"allowed_functions":["cypher.read","cypher.write"]`)
	for i := range w.nodes {
		w.post(pathCommit, statements("MATCH (n:A) RETURN count(n) AS n", "CREATE (:A)", "MATCH (n:A) RETURN count(n) AS n"), 200,
			fmt.Sprintf(`{"columns":[],"data":[]},{"columns":["n"],"data":[{"row":[%d],"meta":[null]}]}],`, i+1), `"errors":[],"lastBookmarks":["nxb_`)
	}
	w.post(pathCommit, statements("CREATE (:B)", "RETURN 1 / 0", "CREATE (:B)"), 200, "ArithmeticError")
	w.count("B", 0)
	const batches = "UNWIND [1, 2] AS x CALL (x) { CREATE (:C) } IN TRANSACTIONS"
	w.post(pathCommit, statements(batches, "CREATE (:C)"), 200, `"errors":[]`)
	w.post(pathCommit, statements(batches, "CREATE (:C)", "RETURN 1 / 0"), 200, "those changes are not rolled back")
	w.post(pathCommit, statements("CREATE (:C)", batches), 200, "Request.Invalid")
	w.count("C", 5)
}

// beginTx begins a transaction of the transactional API, and returns its path.
func (w *neo4jWorld) beginTx(body string, headers ...string) string {
	w.t.Helper()
	r := w.send("POST", pathTx, body, headers...)
	location := r.Header().Get("Location")
	w.has(r, 201, `"commit":"`+location+`/commit"`)
	if _, err := strconv.ParseInt(strings.TrimPrefix(location, "http://example.com"+pathTx+"/"), 10, 32); err != nil {
		w.t.Fatalf("the location %q does not end with a number: %v", location, err)
	}
	return strings.TrimPrefix(location, "http://example.com")
}

func (w *neo4jWorld) beginQuery(body string) string {
	w.t.Helper()
	return pathQuery + "/tx/" + w.post(pathQuery+"/tx", body, 202).fields["transaction"].(map[string]any)["id"].(string)
}

func testNeo4jTransactions(t *testing.T, w *neo4jWorld) {
	const open = `/commit","transaction":{"expires":"`
	w.want(w.do("POST", "/databases", w.keyA, `{"name":"other"}`), 201)
	tx := w.beginTx(statements("CREATE (:A)"))
	w.post(tx, statements("CREATE (:A)", "MATCH (n:A) RETURN count(n)"), 200, `"row":[2]`, open)
	w.post(tx, statements(), 200, `{"results":[],"errors":[],`, open, ` GMT"}`)
	w.count("A", 0)
	w.has(w.do("DELETE", tx, w.newKey(""), ""), 404, neostatus.CodeNoTx)
	w.post(strings.Replace(tx, "neo4j", "other", 1), "", 404, neostatus.CodeNoTx)
	w.post(tx+"/commit", statements("CREATE (:A)"), 200, `"errors":[]`, `"lastBookmarks":["nxb_`)
	w.count("A", 3)
	for _, path := range []string{tx, tx + "/commit", pathTx + "/0", pathTx + "/x", pathTx + "/99999999999"} {
		w.post(path, "", 404, neostatus.CodeNoTx)
	}

	for _, end := range []struct{ method, body, want string }{
		{"DELETE", "", `{"results":[],"errors":[]}`}, {"POST", statements("RETURN 1 / 0"), "ArithmeticError"}, {"POST", statements("RETUR"), "SyntaxError"}, {"POST", "{", "InvalidFormat"},
	} {
		tx := w.beginTx(statements("CREATE (:B)"))
		if got := w.has(w.send(end.method, tx, end.body), 200, end.want); got.fields["transaction"] != nil {
			t.Errorf("the transaction is said to be open: %s", got.raw)
		}
		w.post(tx+"/commit", "", 404)
	}
	w.post(w.beginTx(statements("CREATE (:B)", "RETUR"))+"/commit", "", 404)
	w.post(w.beginTx("", "Access-Mode", "READ"), statements("CREATE (:B)"), 200, "AccessMode")
	w.has(w.send("POST", w.beginTx("")+"/commit", statements("CREATE (:B)"), "Access-Mode", "READ"), 200, "AccessMode")
	w.post(pathCommit, `{"accessMode":"READ","statements":[{"statement":"CREATE (:B)"}]}`, 200, "AccessMode")
	w.has(w.send("POST", pathQuery, statement("CREATE (:B)"), "Access-Mode", "READ"), 400, "AccessMode")
	w.post(pathCommit, statements("CALL apoc.periodic.iterate('RETURN 0 AS i', 'CREATE ({x: 1 / i})', {})", "CREATE (:B)"), 200, "were not run")
	w.count("B", 0)

	r := w.send("POST", pathTx, "", "Max-Execution-Time", "20")
	last := r.Body.String()
	apitest.WaitFor(t, "the client's limit to end the transaction", func() bool {
		if strings.Contains(last, open) {
			last = w.send("POST", r.Header().Get("Location"), "").Body.String()
		}
		return !strings.Contains(last, open)
	})
	if !strings.Contains(last, neostatus.CodeTimedOut) {
		t.Errorf("got %s, want a timeout", last)
	}
}

func testNeo4jQueryTransactions(t *testing.T, w *neo4jWorld) {
	tx := w.beginQuery(statement("CREATE (:A)", `"txMetadata":{"app":"x"}`))
	w.post(tx, "", 202, `{"transaction":{"id":"`+filepath.Base(tx)+`","expires":"20`)
	w.post(tx, "{", 400, "Request.Invalid")
	w.post(tx, statement("CALL tx.getMetaData()"), 202, `[[{"app":"x"}]]`, `"transaction":{`)
	w.count("A", 0)
	w.post(tx+"/commit", "", 202, `{"bookmarks":["nxb_`)
	w.count("A", 1)
	w.post(tx, "", 404, "Request.Invalid", "was not found")

	tx = w.beginQuery(statement("CREATE (:B)"))
	w.want(w.send("DELETE", tx, "{}"), 200)
	w.want(w.send("DELETE", tx, ""), 404)
	tx = w.beginQuery(statement("CREATE (:B)"))
	w.post(tx, statement("RETURN 1 / 0"), 400, "ArithmeticError")
	w.post(tx+"/commit", "", 404)
	w.count("B", 0)
}

func testNeo4jAccounting(t *testing.T, w *neo4jWorld) {
	r := w.do("POST", pathCommit, w.keyA, statements("CREATE (:A)", "RETURN 1", "RETURN 1 / 0"))
	if got := r.Header().Get(headerCost); got != "requests=3, writes=1" {
		t.Errorf("the cost is %q", got)
	}
	var records []string
	var from uint64
	apitest.WaitFor(t, "a record of each statement", func() bool {
		for _, n := range w.cluster.Nodes {
			if n.HTTP != w.server {
				continue
			}
			page, err := n.Audit.Read(from, audit.Filter{}, audit.MaxPage)
			if err != nil {
				t.Fatal(err)
			}
			from = page.Next
			for _, e := range page.Entries {
				if e.RequestID == r.Header().Get(headerRequestID) {
					records = append(records, fmt.Sprint(e.Function, " ", e.Outcome == audit.OK, " ", e.Rows))
				}
			}
		}
		return len(records) >= 3
	})
	if want := []string{"cypher.write true 0", "cypher.read true 1", "cypher.read false 0"}; !slices.Equal(records, want) {
		t.Errorf("audited %q, want %q", records, want)
	}

	w.useTenant("slow", `"requests_per_second":1,"burst":10`)
	w.has(w.do("POST", pathCommit, w.keyA, statements(slices.Repeat([]string{"RETURN 1"}, 1000)...)), 200, "RateLimitExceeded")
}

func testNeo4jLargeResults(t *testing.T, w *neo4jWorld) {
	// More rows of 1 MiB than are buffered, and then an error.
	query, parameters := "UNWIND range(12, 0, -1) AS x RETURN $text, 1 / x", `"parameters":{"text":"`+strings.Repeat("x", 1<<20)+`"}`
	for path, body := range map[string]string{pathQuery: statement(query, parameters), pathCommit: `{"statements":[` + statement(query, parameters) + `]}`} {
		r := w.send("POST", path, body)
		end := r.Body.String()[max(0, r.Body.Len()-300):]
		if r.Code >= 300 || r.Body.Len() < 8<<20 || r.Header().Get("Content-Length") != "" || !regexp.MustCompile(`\]\}\]?,"errors":.*ArithmeticError.*"\}\]\}$`).MatchString(end) {
			t.Errorf("%s: status %d and %d bytes that end with %s, want a stream that ends with the error", path, r.Code, r.Body.Len(), end)
		}
	}
}

func testNeo4jDiscovery(t *testing.T, w *neo4jWorld) {
	found := w.has(w.send("GET", "/", "", "X-Forwarded-Host", "proxy:1", "X-Forwarded-Proto", "https"), 200,
		`"name":"nexus"`, `"transaction":"https://proxy:1/db/{databaseName}/tx"`, `"query":"https://proxy:1/db/{databaseName}/query/v2"`)
	w.post(pathQuery, statement("CALL dbms.components() YIELD versions, edition RETURN versions[0], edition"), 202,
		fmt.Sprintf("[%q,%q]", found.text("neo4j_version"), found.text("neo4j_edition")))
	w.has(w.send("GET", "/", "", "X-Forwarded-Host", `a"b`), 200, `"query":"http://example.com/db/`)
	if own := w.want(w.do("GET", "/", w.keyA, "", "Accept", "application/json"), 200); len(own.fields) != 3 {
		t.Errorf("other clients get %s", own.raw)
	}
	keyless, got := httptest.NewRequest("GET", "/", nil), httptest.NewRecorder()
	keyless.Header.Set("Accept", "application/json")
	w.server.Handler().ServeHTTP(got, keyless)
	if a := w.refused(got, 401, "AUTHENTICATION_REQUIRED"); a.text("query") != "http://example.com/db/{databaseName}/query/v2" || a.fields["bolt_direct"] != nil {
		t.Errorf("a client without a key gets %s", a.raw)
	}
}

func testNeo4jNewLeader(t *testing.T, w *neo4jWorld) {
	tx, old := w.beginTx(statements("CREATE (:A)")), w.cluster.Leader(t)
	w.want(w.do("POST", "/cluster/leader", w.operator, `{"node":"`+w.cluster.Follower(t).Raft.Self().Name+`"}`), 200)
	apitest.WaitFor(t, "another leader", func() bool { return w.cluster.Leader(t) != old })
	for range w.nodes {
		w.post(tx+"/commit", "", 404, neostatus.CodeNoTx)
	}
	w.post(w.beginTx(statements("CREATE (:A)"))+"/commit", "", 200, `"errors":[]`)
	w.count("A", 1)
}

// Neo4j would skip the field, and delete the data of the path's database.
func TestTransactional_RefusesADatabaseInItsBody(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cluster := apitest.StartWith(t, 1, apitest.Options{Network: &apitest.Network{}})
		w := newWorld(t, cluster, cluster.Nodes[0].HTTP)
		for _, body := range []string{
			`{"database":"staging","statements":[{"statement":"CREATE ()"}]}`, `{"statements":[{"statement":"CREATE ()","database":"staging"}]}`,
		} {
			wantIn(w, w.want(w.do("POST", pathCommit, w.keyA, body), 200), "the path names the database")
		}
		for _, query := range []string{"?db=staging", "?Database=staging", "?dryRun=true"} {
			w.want(w.do("POST", pathCommit+query, w.keyA, statements("CREATE ()")), 400)
		}
		wantIn(w, w.cypher(w.keyA, "MATCH (n) RETURN count(n)"), `"rows":[[0]]`)
	})
}
