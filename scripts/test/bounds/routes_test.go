package bounds

import (
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/hivellm/nexus/api/transfer/record"
	"github.com/hivellm/nexus/api/transfer/step"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/graph/cypher/parse"
	"github.com/hivellm/nexus/scripts/test/size"
)

// many returns an input that repeats an item within a body.
func many(name, before, item, between, after string) input {
	return input{name: name, body: func(bytes int) string { return repeated(bytes, before, item, between, after) }}
}

// atMost bounds the size of an input.
func (in input) atMost(most int) input {
	body := in.body
	in.body = func(bytes int) string { return body(min(bytes, most)) }
	return in
}

func (in input) at(path func(*rig) string) input {
	in.path = path
	return in
}

func (in input) with(headers ...string) input {
	in.headers = headers
	return in
}

func fixed(name, body string) input { return input{name: name, body: func(int) string { return body }} }

func url(path string) func(*rig) string { return func(*rig) string { return path } }

// statements returns the inputs of a route that runs a statement. open is its body up to the statement, and end what follows the parameters.
func statements(open, end string, path func(*rig) string) []input {
	list := []input{
		many("numbers", open+`"RETURN size($x)","parameters":{"x":[`, "1", ",", "]}"+end),
		many("maps", open+`"UNWIND $x AS row RETURN count(row.a)","parameters":{"x":[`, `{"a":#}`, ",", "]}"+end),
		many("escapes", open+`"RETURN 1","parameters":{"x":"`, `\u00e9`, "", `"}`+end),
		many("text", open+`"WITH 1 AS a RETURN size([`, "a", ",", `])"`+end).atMost(parse.MaxTextBytes),
		many("clauses", open+`"RETURN 1 AS a`, " UNION RETURN # AS a", "", `"`+end).atMost(parse.MaxTextBytes),
		many("columns", open+`"MATCH (n:None) RETURN count(*), `, "n.a#", ",", " ORDER BY "+strings.Repeat("n.a1, ", parse.MaxKeys-1)+`n.a2"`+end).atMost(parse.MaxTextBytes),
		many("symbols", open+`"WITH 1 AS a`, " WITH*,1 AS a#", "", ` RETURN a"`+end).atMost(15 << 10),
		many("a long name", open+`"EXPLAIN WITH 1 AS `+strings.Repeat("a", 16000), " WITH DISTINCT *", "", ` RETURN 1"`+end).atMost(256 << 10),
		many("a chain", open+`"EXPLAIN MATCH (:None)`, "--()", "", ` RETURN 1"`+end).atMost(3900),
		many("expressions", open+`"RETURN size([`, `'a' =~ '(\\\\pL{30}){30}#'`, ",", `])"`+end).atMost(12 << 10),
		many("labels", open+`"MATCH (n:A`, ":A#", "", `) RETURN n"`+end).atMost(parse.MaxTextBytes),
		many("subqueries", open+`"MATCH (n:None) RETURN size([`, "COUNT { (n)-->(m#) }", ",", `])"`+end).atMost(parse.MaxTextBytes),
		many("comparisons", open+`"WITH [x IN range(1, 50000) | x] AS l, [x IN range(1, 50000) | x] AS m RETURN size([`, "l=m", ",", `])"`+end).atMost(parse.MaxTextBytes),
		fixed("a long error", open+`"CALL apoc.util.validate(true, apoc.text.repeat('\\u0001', 15000000), [])"`+end),
		fixed("rows", open+`"MATCH (n:Item), (s:Series) RETURN n, s"`+end),
		fixed("endless", open+`"MATCH (a), (b), (c) RETURN sum(a.k + b.k + c.k)"`+end),
	}
	for i := range list {
		list[i].path = path
	}
	return list
}

// inTransaction returns the path of a new transaction. It rolls back at the end of the test, so that the tenant can begin more.
func inTransaction(begin, body, suffix string) func(*rig) string {
	return func(r *rig) string {
		var begun struct {
			ID          string
			Transaction struct{ ID string }
		}
		location := r.must(http.MethodPost, begin, body, &begun).Get("Location")
		path := begin + "/" + begun.ID + begun.Transaction.ID
		if begun.ID+begun.Transaction.ID == "" {
			path = location[strings.Index(location, begin):]
		}
		r.t.Cleanup(func() { r.node.Do(http.MethodDelete, path, r.key, "") })
		return path + suffix
	}
}

// unread is the input of a route that takes no body, or a small one.
var unread = many("a body", `{"x":[`, "1", ",", "]}")

func bodiless(path string) []input {
	return []input{input{name: "plain"}.at(url(path)), unread.at(url(path))}
}

func migration(name, item string) input {
	return many(name, `{"dry_run":true,"baseline":null,"unordered":true,"scripts":[{"name":"1","text":"`, item, "", `"}]}`)
}

func importStep(bytes int) string {
	var builder step.Builder
	for range step.MaxRecords {
		builder.Add(&record.Record{Kind: record.Statement, Names: []string{repeated(min(bytes, step.MaxBytes)/step.MaxRecords-64, "RETURN ", "1", "+", "")}})
	}
	return string(builder.Data(nil))
}

// tablesBesideAWideOne returns a form in which each small table's key is looked for among the columns of the wide one.
func tablesBesideAWideOne(bytes int) string {
	var form strings.Builder
	add := func(name, content string) {
		form.WriteString("--B\r\nContent-Disposition: form-data; name=\"f\"; filename=\"" + name + ".csv\"\r\n\r\n" + content + "\r\n")
	}
	for i := range 250 {
		add(string([]byte{'t', 'a' + byte(i%26), 'a' + byte(i/26), 'x'}), "id,x\n1,2\n")
	}
	header := repeated(min(bytes, 1600<<10), "", strings.Repeat("k", 100)+"#", ",", "\n")
	add("wide", header+strings.Repeat("1,", strings.Count(header, ","))+"1\n")
	return form.String() + "--B--\r\n"
}

const (
	neo4jTx, neo4jQuery         = "/db/neo4j/tx", "/db/neo4j/query/v2"
	neo4jStatement, queryOpener = `{"statements":[{"statement":`, `{"statement":`
)

// routeInputs has the inputs of each route that a tenant may use, by its id in /openapi.json.
var routeInputs = map[string][]input{
	"cypher": append(statements(`{"query":`, "}", nil),
		fixed("events", `{"query":"CALL db.cdc.earliest() YIELD id AS first CALL db.cdc.query(first) YIELD event RETURN count(event)"}`),
		fixed("shared selectors", `{"query":"WITH [i IN range(1, 100000) | 'points'] AS keys CALL db.cdc.earliest() YIELD id AS first `+
			`CALL db.cdc.query(first, [i IN range(1, 8) | {select: 'n', changesTo: keys}]) YIELD id RETURN count(*)"}`),
		fixed("decoded properties", `{"query":"MATCH (s:Series) RETURN size(keys(s))"}`),
		fixed("large events", `{"query":"MATCH (s:Series) SET s.seen = rand()"}`),
	),
	"beginTransaction":    {unread},
	"runStatement":        statements(`{"query":`, "}", inTransaction("/tx", "{}", "")),
	"commitTransaction":   {unread.at(inTransaction("/tx", "{}", "/commit"))},
	"rollbackTransaction": {unread.at(inTransaction("/tx", "{}", ""))},
	"neo4jRunStatements": append(statements(neo4jStatement, "}]}", url(neo4jTx+"/commit")),
		many("statements", `{"statements":[`, `{"statement":"RETURN #"}`, ",", "]}").at(url(neo4jTx+"/commit"))),
	"neo4jBegin":         statements(neo4jStatement, "}]}", url(neo4jTx))[:1],
	"neo4jContinue":      statements(neo4jStatement, "}]}", inTransaction(neo4jTx, "{}", ""))[:4],
	"neo4jCommit":        statements(neo4jStatement, "}]}", inTransaction(neo4jTx, "{}", "/commit"))[:1],
	"neo4jRollback":      {unread.at(inTransaction(neo4jTx, "{}", ""))},
	"neo4jQuery":         statements(queryOpener, "}", url(neo4jQuery)),
	"neo4jQueryBegin":    statements(queryOpener, "}", url(neo4jQuery+"/tx"))[:1],
	"neo4jQueryContinue": statements(queryOpener, "}", inTransaction(neo4jQuery+"/tx", "{}", ""))[:4],
	"neo4jQueryCommit":   statements(queryOpener, "}", inTransaction(neo4jQuery+"/tx", "{}", "/commit"))[:1],
	"neo4jQueryRollback": {unread.at(inTransaction(neo4jQuery+"/tx", "{}", ""))},
	"createNode": {
		many("labels", `{"labels":[`, `"L#"`, ",", "]}"),
		many("properties", `{"properties":{`, `"p#":1`, ",", "}}"),
	},
	"findNode": bodiless("/data/nodes/by-external-id?external_id=str:" + strings.Repeat("x", 200)),
	"mcp": { // its tools are in generated_test.go
		many("an unknown method", `{"jsonrpc":"2.0","id":1,"method":"none","params":{"x":[`, "1", ",", "]}}"),
		many("a ping", `{"jsonrpc":"2.0","id":1,"method":"ping","params":{"_meta":{`, `"k#":1`, ",", "}}}"),
		many("a long id", `{"jsonrpc":"2.0","method":"tools/list","id":"`, "x", "", `"}`),
	},
	"mcpStream":     bodiless("/mcp"),
	"mcpEndSession": bodiless("/mcp"),
	"ingest": {
		many("rows", "id:ID,:LABEL\n", "#,Item", "\n", "\n").at(url("/ingest?dry_run=true")).with("Content-Type", "text/csv"),
		many("columns", "", "c#", ",", "\n").at(url("/ingest?dry_run=true")).with("Content-Type", "text/csv"),
		many("statements", "", "RETURN #;", "", "").at(url("/ingest?dry_run=true&format=cypher")),
		many("symbols", "WITH 1 AS a", " WITH*,1 AS a#", "", " CREATE ();").atMost(15 << 10).at(url("/ingest?dry_run=true&format=cypher")),
		many("short rows", repeated(64<<10, "id:ID,", "c#", ",", "\n"), "#", "\n", "\n").at(url("/ingest?dry_run=true")).with("Content-Type", "text/csv"),
		many("defaults", repeated(256<<10, "<graphml>", `<key id="k#"><default>x</default></key>`, "", "<graph>"), `<node id="#"/>`, "", "</graph></graphml>").
			atMost(1 << 20).at(url("/ingest?dry_run=true&format=graphml")),
		input{name: "tables", body: tablesBesideAWideOne}.at(url("/ingest?dry_run=true")).with("Content-Type", "multipart/form-data; boundary=B"),
		many("bad tokens", "", "?", "", "").at(url("/ingest?dry_run=true&format=cypher")),
	},
	"checkImport":    bodiless("/ingest/check?nodes=1"),
	"importStep":     {input{name: "statements", body: importStep}.with("Content-Type", step.MediaType)},
	"exportDatabase": append(bodiless("/export"), input{name: "GraphML"}.at(url("/export?format=graphml"))),
	"readChanges": {
		{name: "readers", body: func(int) string { return `{"after":"earliest","limit":10000}` }, connections: 64},
		many("selectors", `{"after":"earliest","selectors":[`, `{"select":"n","changesTo":["points"]}`, ",", "]}").atMost(4096 * 37),
		many("labels", `{"after":"earliest","selectors":[{"select":"n","labels":[`, `"L#"`, ",", "]}]}"),
		many("waiting", `{"after":"now","wait_ms":300000,"selectors":[{"select":"e","txMetadata":{"x":[`, "1", ",", "]}}]}"),
	},
	"migrate": {
		migration("statements", "RETURN #;"), migration("semicolons", "a;"), migration("lines", `\n`), migration("bad tokens", "?"), migration("tokens", "1+"),
		many("scripts", `{"dry_run":true,"scripts":[`, `{"name":"#","text":"RETURN 1"}`, ",", "]}"),
	},
	"getMigrations":         bodiless("/migrations"),
	"listDatabases":         bodiless("/databases"),
	"createDatabase":        {many("a name", `{"copy_of":"neo4j","name":"`, "x", "", `"}`)},
	"dropDatabase":          bodiless("/databases/none"),
	"getSchema":             bodiless("/schema"),
	"listLabels":            bodiless("/schema/labels"),
	"listRelationshipTypes": bodiless("/schema/rel_types"),
	"listIndexes":           bodiless("/schema/indexes"),
	"getStats":              bodiless("/stats"),
	"getUsage":              bodiless("/cluster/stats/self"),
	"getIdentity":           bodiless("/"),
	"getHealth":             bodiless("/health"),
	"getReadiness":          bodiless("/ready"),
	"getOpenAPI":            bodiless("/openapi.json"),
	"listOwnKeys":           bodiless("/keys"),
	"deriveKey": {
		many("functions", `{"name":"login","allowed_functions":[`, `"f#"`, ",", "]}"),
		many("databases", `{"name":"login","databases":[`, `"d#"`, ",", "]}"),
	},
	"listDerivedKeys":  bodiless("/keys/derived"),
	"revokeDerivedKey": bodiless("/keys/derived/none"),
	"listAuditRecords": bodiless("/audit?limit=1000&since=2999-01-01T00:00:00Z"),
}

// smallRoutes are those that run in the small size too.
var smallRoutes = []string{"readChanges", "migrate", "listAuditRecords"}

var pathParameter = regexp.MustCompile(`\{[a-z]+\}`)

// route is an operation of /openapi.json.
type route struct{ method, path string }

func (r *rig) routes() map[string]route {
	var described struct {
		Paths map[string]map[string]struct{ OperationID string }
	}
	r.must(http.MethodGet, "/openapi.json", "", &described)
	all := map[string]route{}
	for path, methods := range described.Paths {
		for method, operation := range methods {
			all[operation.OperationID] = route{strings.ToUpper(method), pathParameter.ReplaceAllString(path, "neo4j")}
		}
	}
	return all
}

// isClosed reports whether a route refuses tenants before it reads their input.
func (r *rig) isClosed(to route) bool {
	got := r.node.Do(to.method, to.path, r.key, "not JSON")
	return got.Code == http.StatusUnauthorized || got.Code == http.StatusNotFound && to.path == "/hivehub/events" ||
		strings.Contains(got.Body.String(), string(types.CodeFunctionNotAllowed))
}

func TestRoutes_StayWithinBounds(t *testing.T) {
	r := newRig(t)
	all := r.routes()
	for id := range routeInputs {
		if _, exists := all[id]; !exists {
			t.Errorf("there are inputs for %s, which is no route", id)
		}
	}
	for _, id := range slices.Sorted(maps.Keys(all)) {
		to := all[id]
		if closed := r.isClosed(to); closed != (len(routeInputs[id]) == 0) {
			t.Errorf("%s (%s %s) has %d inputs in routeInputs, and is closed to tenants: %t", id, to.method, to.path, len(routeInputs[id]), closed)
		}
		if !size.IsLong() && !slices.Contains(smallRoutes, id) {
			continue
		}
		for _, in := range routeInputs[id] {
			t.Run(id+"/"+in.name, func(t *testing.T) { r.attack(t, to.method, to.path, in) })
		}
	}
}
