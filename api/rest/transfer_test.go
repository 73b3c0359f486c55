package rest_test

import (
	"fmt"
	"io"
	"mime/multipart"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/cespare/xxhash/v2"

	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/transfer/export"
	"github.com/hivellm/nexus/api/transfer/record"
)

// TestTransfer asks a follower, which holds bodies of up to 512 KiB.
func TestTransfer(t *testing.T) {
	cluster := apitest.StartWith(t, 2, apitest.Options{MaxBodyBytes: 512 << 10, TimeoutFactor: apitest.SteadyFactor})
	follower := cluster.Follower(t)
	server := follower.HTTP
	for name, test := range map[string]func(*testing.T, *world){
		"EveryValue": testEveryValue, "Northwind": testNorthwind, "BadLines": testBadLines, "Scripts": testScripts,
		"BrokenStream": testBrokenStream, "Quota": testIngestQuota, "StoredNodes": testStoredNodes, "ExportedScript": testExportedScript,
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, cluster, server)
			w.want(w.do("PATCH", "/admin/tenants/"+w.tenantA, w.operator, `{"plan":"unlimited"}`), 200)
			test(t, w)
		})
	}
}

func (w *world) ingest(query, body string, headers ...string) *httptest.ResponseRecorder {
	w.t.Helper()
	return w.do("POST", "/ingest?"+query, w.keyA, body, headers...)
}

func (w *world) wantRows(query, rows string) {
	w.t.Helper()
	wantIn(w, w.cypher(w.keyA, query), `"rows":`+rows)
}

// roundTrips exports the default database in each format, and imports that into a new one. An edited script is run, and not read as data.
func (w *world) roundTrips() {
	files := map[string]string{}
	for _, format := range export.Formats {
		files[format.Name] = w.do("GET", "/export?format="+format.Name, w.keyA, "").Body.String()
	}
	files["edited"] = files["cypher"] + "// reviewed\n"
	for name, file := range files {
		w.want(w.do("POST", "/databases", w.keyA, `{"name":"`+name+`"}`), 201)
		w.want(w.ingest("database="+name, file), 200)
	}
	digests := map[string]string{}
	_, all := w.cluster.Leader(w.t).Machine.Digests()
	for _, d := range all {
		if d.Tenant.String() == w.tenantA {
			digests[d.Name] = d.Meta.Digest.String()
		}
	}
	for name := range files {
		if digests[name] == "" || digests[name] != digests["default"] {
			w.t.Errorf("%s: got\n%.3000s\nwant\n%.3000s", name, w.do("GET", "/export?database="+name, w.keyA, "").Body, w.do("GET", "/export", w.keyA, "").Body)
		}
		w.cypher(w.keyA, "DROP DATABASE `"+name+"`")
	}
}

func testEveryValue(t *testing.T, w *world) {
	for _, query := range []string{
		"CREATE INDEX gone FOR (n:V) ON (n.x)", "CREATE CONSTRAINT FOR (n:K) REQUIRE n.k IS NODE KEY", "DROP INDEX gone",
		"CREATE CONSTRAINT FOR ()-[r:R]-() REQUIRE r.v IS NOT NULL", "CREATE FULLTEXT INDEX `a;b` FOR (n:K) ON EACH [n.t]",
		"CREATE VECTOR INDEX FOR (n:K) ON (n.e) OPTIONS {indexConfig: {`vector.dimensions`: 2}}",
		`UNWIND [true, -1, -9223372036854775808, 1.0, -0.0, 1.234, 1e300, 5e-324, 0.0/0.0, -1.0/0.0, '', ' ', 'NULL', '007', '=1+1', "'=", '@x', ' a ', 'a;b',
			'"\\\r\n\t\u0001\uffff*/<&😀e\u0301', date('2024-01-02'), date({year: -5}), localtime('01:02:03.000000004'), time('01:02-03:30'),
			localdatetime('2024-01-02T03:04'), datetime('2024-10-27T02:30+01:00[Europe/Berlin]'), datetime('2024-01-02T03:04Z'),
			duration({months: -14, days: 3, seconds: -0.5}), point({x: 1, y: 2, z: 3}), point({latitude: 1.5, longitude: -2})] AS one
		UNWIND [one, [one], [one, one], [one, 'x']] AS v CREATE (g:Gone)-[:R {v: 1}]->(n:V {v: v})-[:R {v: v}]->(n)`,
		"CREATE (:K {k: [], e: vector([0.1, -2], 2, FLOAT32), i: vector([-1], 1, INT8)})-[:`=a b`]->(), (:`a;b`:`c:d`:` e` {`=x:ID`: 1, `a,\"b{`: 2, `_id`: 3, labels: 4})",
		"MATCH (g:Gone) DETACH DELETE g",
		"CREATE TEXT INDEX FOR (n:V) ON (n.v)", "CREATE POINT INDEX FOR (n:V) ON (n.v)", "CREATE LOOKUP INDEX FOR (n) ON EACH labels(n)",
		"CREATE CONSTRAINT FOR (n:K) REQUIRE n.t IS :: STRING",
	} {
		w.cypher(w.keyA, query)
	}
	// The larger export is a stream, whose checksum comes too late.
	for _, size := range []int{1, 300_000} {
		w.want(w.ingest("", `{"type":"node","properties":{"b":"+/8=","e":"","l":["AA==",1],"t":"`+strings.Repeat("*/", size)+`"},"types":{"b":"base64","e":"base64","l":["base64",null]}}`), 200)
		w.roundTrips()
	}
	if table := w.do("GET", "/export?format=csv", w.keyA, "").Body.String(); !strings.Contains(table, ",'=1+1") || strings.Contains(table, ",=") || strings.Contains(table, `,"=1+1;`) {
		t.Error("the table has a formula")
	}
}

func testExportedScript(_ *testing.T, w *world) {
	w.cypher(w.keyA, "CREATE (:A {k: 1})-[:R]->(:A {k: 2})")
	script := w.do("GET", "/export?format=cypher", w.keyA, "").Body.String()
	wantIn(w, w.want(w.ingest("dry_run", script), 200), `"nodes":2,"relationships":1,"statements":0`)

	edited := strings.Replace(script, "k: 2", "k: 1 + 2", 1)
	wantIn(w, w.want(w.ingest("", edited), 200), `"statements":5`)
	w.wantRows("MATCH (a:A) RETURN a.k ORDER BY a.k", "[[1],[1],[2],[3]]")
	body := edited[:len(edited)-len(record.ScriptEnd(0))]
	wantIn(w, w.refused(w.ingest("", body+record.ScriptEnd(xxhash.Sum64String(body))), 400, "BAD_REQUEST"), "delete the comment with the checksum")

	w.cypher(w.keyA, "MATCH (a:A {k: 1}) DETACH DELETE a")
	w.cypher(w.keyA, "CREATE CONSTRAINT FOR (a:A) REQUIRE a.k IS UNIQUE")
	wantIn(w, w.want(w.ingest("", script), 409), "line 5")
}

func testNorthwind(t *testing.T, w *world) {
	files, _ := filepath.Glob("../../../shared/data/northwind/*.csv")
	if len(files) == 0 {
		t.Skip("NOT CHECKED: ../shared/data/northwind is absent")
	}
	var body strings.Builder
	form := multipart.NewWriter(&body)
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		part, _ := form.CreateFormFile("f", filepath.Base(file))
		part.Write(text)
	}
	form.Close()
	wantIn(w, w.want(w.ingest("quotes=partial&decimal=point&link=employees.csv=reportsTo:REPORTS_TO:Employee", body.String(), "Content-Type", form.FormDataContentType()), 200), `"nodes":1104,"relationships":4079`)
	w.wantRows("MATCH (:Customer)<-[:HAS_CUSTOMER]-(:Order)-[d:ORDER_DETAILS]->(:Product) RETURN count(d), sum(d.quantity)", "[[2155,51317]]")
	w.wantRows("MATCH (o:Order {orderID: 10250}) RETURN o.shipAddress, o.shipCountry, o.orderDate.year", `[["Rua do Paço, 67","Brazil",1996]]`)
	w.roundTrips()
}

func testBadLines(_ *testing.T, w *world) {
	w.cypher(w.keyA, "CREATE CONSTRAINT FOR (n:A) REQUIRE n.k IS NODE KEY")
	const table = ":ID,k:int,:START_ID,:END_ID\na,1,,\nb,1,,\nc,,,\nd,2,,\n,,a,b\n,,a,d\n"
	const options, wrong = "label=A&type=T&step_size=2", table + "e,x,,\n"
	wantIn(w, w.refused(w.ingest(options, wrong), 400, "BAD_REQUEST"), `"line":8,"column":2`)
	wantIn(w, w.want(w.ingest(options+"&dry_run", wrong), 200), `"bad_lines":1`)
	wantIn(w, w.refused(w.ingest(options, table), 409, "CONSTRAINT_VIOLATION"), `"line":3`)
	w.wantRows("MATCH (n) RETURN count(n)", "[[0]]")
	wantIn(w, w.want(w.ingest(options+"&on_error=skip", wrong), 200), `"nodes":2,"relationships":1,"statements":0,"steps":3,"replayed_steps":0,"bad_lines":4`)
	w.wantRows("MATCH (a)-->(b) RETURN a.k, b.k", "[[1,2]]")
}

func testScripts(_ *testing.T, w *world) {
	const script = ":begin\nCREATE (:A {u: randomUUID()});\n:commit\nCREATE INDEX FOR (n:A) ON (n.u);\nCALL db.awaitIndexes(300);\n" +
		"UNWIND [1, 0] AS d CREATE (:A {u: 1 / d});\nCREATE (:A {u: randomUUID()}); CREATE (:A {u: randomUUID()})"
	importer := w.key(`{"tenant_id":"` + w.tenantA + `","name":"k","allowed_functions":["data.import"]}`).text("key")
	w.refused(w.do("POST", "/ingest?on_error=skip", importer, script), 403, "FUNCTION_NOT_ALLOWED")
	wantIn(w, w.want(w.ingest("", script, headerIdempotencyKey, "k"), 400), `"committed_batches":2`)
	wantIn(w, w.want(w.ingest("on_error=skip", script, headerIdempotencyKey, "k"), 200), `"replayed_steps":2,"bad_lines":1,"errors":[{"line":6`)
	w.wantRows("MATCH (n) RETURN count(n), count(DISTINCT n.u)", "[[3,3]]")

	failing := ":begin\nMERGE (n:A {u: 7});\n" + strings.Repeat("CREATE (:Log);\n", 300) + "MERGE (n:A {u: 1 / 0});\n:commit\n"
	for _, options := range []string{"", "on_error=skip"} {
		w.want(w.ingest(options, failing), 400)
		w.want(w.ingest(options, ":begin\nCREATE (:A {u: 1 / 0});\n:commit\nMATCH (n) DETACH DELETE n;\n"), 400)
		w.want(w.ingest(options+"&format=cypher", "BEGIN TRANSACTION;\nMATCH (n) DETACH DELETE n;\nROLLBACK;\n"), 400)
		w.want(w.ingest(options, ":begin\nUNWIND [{_id: 1, properties: {}}] AS row\nCREATE (n:B{id: row._id}) SET n += row.properties;\n"+
			"UNWIND [{_id: 2, properties: {u: 1 / 0}}] AS row\nCREATE (n:B{id: row._id}) SET n += row.properties;\n:commit\n"), 400)
		w.wantRows("MATCH (n) RETURN count(n)", "[[3]]")
	}
}

func testBrokenStream(_ *testing.T, w *world) {
	var text strings.Builder
	text.WriteString(":ID,:START_ID,:END_ID,k:int,pad:IGNORE\n")
	for i := range 1000 {
		fmt.Fprintf(&text, "n%d,,,%[1]d,%1000d\n,n%[1]d,n%[3]d,,\n", i, 0, i/2)
	}
	const options = "type=T&step_size=300"
	request := httptest.NewRequest("POST", "/ingest?"+options, io.MultiReader(strings.NewReader(text.String()[:900_000]), iotest.ErrReader(io.ErrUnexpectedEOF)))
	request.Header.Set(headerAPIKey, w.keyA)
	request.Header.Set(headerIdempotencyKey, "k")
	broken := httptest.NewRecorder()
	w.server.Handler().ServeHTTP(broken, request)
	wantIn(w, w.want(broken, 400), `"committed_batches":5`)
	w.refused(w.ingest("", ":ID\n1\n", headerIdempotencyKey, "k"), 422, "IDEMPOTENCY_MISMATCH")

	tx := "/tx/" + w.want(w.do("POST", "/tx", w.keyA, "{}"), 201).text("id") // it reserves ids
	w.want(w.do("POST", tx, w.keyA, `{"query":"CREATE ()"}`), 200)
	wantIn(w, w.want(w.ingest(options, text.String(), headerIdempotencyKey, "k"), 200), `"steps":7,"replayed_steps":5`)
	w.want(w.do("POST", tx+"/commit", w.keyA, ""), 200)
	wantIn(w, w.want(w.ingest(options, text.String(), headerIdempotencyKey, "k"), 200), `"steps":7,"replayed_steps":7`)
	w.wantRows("MATCH (a) OPTIONAL MATCH (a)-->(b {k: a.k / 2}) RETURN count(a), count(b)", "[[1001,1000]]")
}

func testIngestQuota(_ *testing.T, w *world) {
	w.want(w.do("PATCH", "/admin/tenants/"+w.tenantA, w.operator, `{"limits":{"max_nodes":2}}`), 200)
	w.refused(w.ingest("step_size=1", ":ID\n1\n2\n3\n"), 403, "STORAGE_QUOTA_EXCEEDED")
	w.wantRows("MATCH (n) RETURN count(n)", "[[0]]")
	script := strings.Repeat("CREATE ();", 3)
	wantIn(w, w.refused(w.ingest("step_size=1", script, headerIdempotencyKey, "k"), 403, "STORAGE_QUOTA_EXCEEDED"), `"committed_batches":2`)
	w.want(w.do("PATCH", "/admin/tenants/"+w.tenantA, w.operator, `{"limits":{"max_nodes":9}}`), 200)
	w.want(w.ingest("step_size=1", script, headerIdempotencyKey, "k"), 200)
	w.wantRows("MATCH (n) RETURN count(n)", "[[3]]")
}

func testStoredNodes(_ *testing.T, w *world) {
	w.cypher(w.keyA, "CREATE (:Person {personId: 1, mail: 'a'}), (:Person {personId: 2, mail: 'b'}), (:Person {mail: 'b'}), (:Person)")
	w.want(w.ingest("", ":START_ID(Person),:END_ID,:TYPE\n1,2,T\n"), 200)
	wantIn(w, w.want(w.ingest("type=U&from=x:Person&to=y:Person.mail&on_error=skip", "x,y\n2,a\n1,b\n"), 200), `"line":3,"column":2,"message":"several`)
	w.wantRows("MATCH (a)-[r]->(b) RETURN a.mail + type(r) + b.mail AS t ORDER BY t", `[["aTb"],["bUa"]]`)
	w.cypher(w.keyA, "CREATE (:Person {id: 2, personId: 3})")
	wantIn(w, w.want(w.ingest("", ":START_ID(Person),:END_ID,:TYPE\n1,3,T\n"), 400), "LABEL.KEY")
	wantIn(w, w.want(w.ingest("label=Ticket&merge=id&link=owner:OWNED_BY:Person.mail&column=owner:ignore&on_error=skip", "id,owner\n1,a\n"), 400), "is not stored")
	wantIn(w, w.want(w.ingest("label=Ticket&merge=id&link=owner:OWNED_BY:Person.mail&old_links=delete&on_error=skip", "id,owner\n1,nobody\n"), 400), "--old-links keep")
	wantIn(w, w.want(w.ingest("label=Blob&merge=k", "k:base64,n:int\nYQ==,\n"), 400), "--empty")
}
