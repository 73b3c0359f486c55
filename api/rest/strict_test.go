package rest_test

import (
	"encoding/json"
	"maps"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/rest"
	"github.com/hivellm/nexus/api/rest/openapi"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/tenancy"
)

// allInputs returns the URL parameters or the headers of all routes.
func allInputs(in string) []string {
	names := map[string]bool{}
	for _, r := range rest.Routes {
		for _, name := range r.Doc().Parameters(in) {
			names[name] = true
		}
	}
	return slices.Sorted(maps.Keys(names))
}

// with returns the probe with a URL parameter, in place of any that has its name.
func (p probe) with(name, value string) probe {
	path, query, _ := strings.Cut(p.path, "?")
	if p.path = path + "?" + name + "=" + value; query != "" && !strings.HasPrefix(query, name+"=") {
		p.path += "&" + query
	}
	return p
}

// allProbes is probes with the routes of MCP and of HiveHub.
func (w *world) allProbes() []probe {
	all := w.probes()
	for _, r := range rest.Routes {
		if r.Path() == pathAgents {
			all = append(all, probe{r, sample{path: pathAgents, body: toolCall("get_stats", `{}`)}, w.keyA})
		} else if r.Permission().Authenticator() != tenancy.ByKey {
			all = append(all, probe{r, sample{path: r.Path(), body: "{}"}, ""})
		}
	}
	return all
}

func toolCall(name, arguments string) string {
	return `{"jsonrpc":"2.0","id":1,"method":"tools/call","params":{"name":"` + name + `","arguments":` + arguments + `}}`
}

func (w *world) tool(path, name, arguments string, headers ...string) *httptest.ResponseRecorder {
	return w.do("POST", path, w.keyA, toolCall(name, arguments), append(headers, "Content-Type", "application/json", "Accept", "application/json")...)
}

// TestRoutes_IgnoreNothing sends every route each parameter and header of every other route, and its own without a value.
func TestRoutes_IgnoreNothing(t *testing.T) {
	t.Parallel()
	cluster, server := newServer(t)
	w := newWorld(t, cluster, server)
	probes := w.allProbes()
	if len(probes) != len(rest.Routes) {
		t.Fatalf("%d probes for %d routes", len(probes), len(rest.Routes))
	}
	before, sent := w.digests(), 0
	for _, p := range probes {
		refuses := func(name string, p probe, headers ...string) {
			sent++
			got := w.send(p, append(headersOf(p.route), headers...)...)
			text := strings.ToLower(strings.ReplaceAll(got.Body.String(), "_", "-"))
			if got.Code != 400 || !strings.Contains(text, strings.ToLower(strings.ReplaceAll(name, "_", "-"))) {
				t.Errorf("%s %s %q: got %d %.200s, want a 400 that names %s", p.route.Method(), p.path, headers, got.Code, got.Body, name)
			}
		}
		own, neo4j := p.route.Doc().Parameters(openapi.InQuery), strings.HasPrefix(p.path, pathNeo4j)
		for _, name := range allInputs(openapi.InQuery) {
			switch {
			case !slices.Contains(own, name):
				refuses(name, p.with(name, "true"))
				refuses(name, p.with(name, ""))
			case !slices.Contains([]string{"after", "since", "search", "dry_run", "merge", "null"}, name): // these have a meaning without a value
				refuses(name, p.with(name, ""))
			}
		}
		if !neo4j && p.key != "" {
			refuses("unheard_of", p.with("unheard_of", "1"))
		}
		for _, name := range allInputs(openapi.InHeader) {
			ofNeo4j := slices.Contains([]string{"Access-Mode", "Bookmarks", "Max-Execution-Time"}, name)
			if !slices.Contains(p.route.Doc().Parameters(openapi.InHeader), name) && !(neo4j && ofNeo4j) {
				refuses(name, p, name, "1")
				refuses(name, p, name, "")
			}
		}
		refuses(headerIdempotencyKey, p, headerIdempotencyKey, "")
		refuses(types.HeaderCell, p, types.HeaderCell, "")
		if !p.route.Doc().TakesBody() && !neo4j {
			p.body = `{"dry_run":true}`
			refuses("dry_run", p)
		}
	}
	if after := w.digests(); after != before {
		t.Errorf("refused requests have changed the databases from %s to %s", before, after)
	}
	t.Logf("%d requests to %d routes", sent, len(probes))
}

// takesAnyText lists the parameters of which no value makes a request fail. The tests of their subjects show their effects.
var takesAnyText = []string{"/ingest null", "/ingest label", "/ingest array_delimiter", "/admin/changes after"}

// TestRoutes_ReadTheirParameters gives each route's own parameters, and the header that names a cell, a value that must make it fail.
func TestRoutes_ReadTheirParameters(t *testing.T) {
	t.Parallel()
	cluster, server := newServer(t)
	w := newWorld(t, cluster, server)
	for _, p := range w.allProbes() {
		if got := w.send(p, append(headersOf(p.route), types.HeaderCell, "east")...); got.Code < 400 {
			t.Errorf("%s %s ignores %s: %d", p.route.Method(), p.path, types.HeaderCell, got.Code)
		}
		for _, name := range p.route.Doc().Parameters(openapi.InQuery) {
			got := w.send(p.with(name, "no%00such"), headersOf(p.route)...)
			text := got.Body.String()
			failed := got.Code >= 400 || strings.Contains(text, `"isError":true`) || strings.Contains(text, `"error":`)
			foundNothing := strings.Contains(text, `"tenants":[]`) || strings.Contains(text, `"records":[]`)
			if !failed && !foundNothing && !slices.Contains(takesAnyText, p.route.Path()+" "+name) {
				t.Errorf("%s %s ignores %s: %d %.200s", p.route.Method(), p.path, name, got.Code, text)
			}
		}
	}
}

func TestDatabaseParameter_ChoosesTheDatabase(t *testing.T) {
	t.Parallel()
	cluster, server := newServer(t)
	w := newWorld(t, cluster, server)
	w.cypher(w.keyA, "CREATE DATABASE staging")
	const create = `{"query":"CREATE ()"}`
	w.refused(w.do("DELETE", "/databases/staging?database_id=99", w.keyA, ""), 409, "CONFLICT")
	w.want(w.do("POST", "/cypher", w.keyA, `{"query":"CALL apoc.cypher.run('CALL db.schema.visualization()', {})"}`), 400)
	w.want(w.do("POST", "/cypher?database=staging", w.keyA, create), 200)
	w.want(w.do("POST", "/cypher?database=staging", w.keyA, `{"query":"CREATE ()","database":"staging"}`), 200)
	tx := "/tx/" + w.want(w.do("POST", "/tx?database=staging", w.keyA, ""), 201).text("id")
	w.want(w.do("POST", tx+"?database=staging", w.keyA, create), 200)
	w.refused(w.do("POST", tx+"?database=neo4j", w.keyA, create), 400, "BAD_REQUEST")
	w.want(w.do("POST", tx+"/commit", w.keyA, ""), 200)
	w.want(w.do("POST", "/migrations?database=staging", w.keyA, `{"scripts":[{"name":"a","text":"RETURN 1"}],"baseline":"a"}`), 200)
	wantIn(w, w.want(w.do("GET", "/migrations?database=staging", w.keyA, ""), 200), `"name":"a"`)
	w.want(w.do("POST", "/db/staging/query/v2?database=staging&includeStats=true", w.keyA, `{"statement":"CREATE ()"}`), 202)
	w.want(w.tool("/mcp?database=staging", "create_node", `{}`), 200)

	for path, body := range map[string]string{
		"/cypher":     `{"query":"CREATE ()",`,
		"/tx":         `{`,
		"/changes":    `{"after":"earliest",`,
		"/migrations": `{"scripts":[{"name":"a","text":"CREATE ()"}],`,
	} {
		wantIn(w, w.refused(w.do("POST", path+"?database=staging", w.keyA, body+`"database":"neo4j"}`), 400, "BAD_REQUEST"), "also names")
		wantIn(w, w.refused(w.do("POST", path, w.keyA, body+`"database":""}`), 400, "BAD_REQUEST"), "is empty")
	}
	wantIn(w, w.want(w.do("POST", "/db/neo4j/query/v2?database=staging", w.keyA, `{"statement":"CREATE ()"}`), 400), "also names")
	wantIn(w, w.want(w.do("POST", "/db//query/v2", w.keyA, `{"statement":"CREATE ()"}`), 400), "is empty")
	wantIn(w, w.want(w.tool("/mcp?database=staging", "create_node", `{"database":"neo4j"}`), 200), "another one")
	wantIn(w, w.want(w.tool("/mcp?database=staging", "write_cypher", `{"query":"USE neo4j CREATE ()"}`), 200), "remove one of them")
	wantIn(w, w.refused(w.do("POST", "/cypher?database=staging", w.keyA, `{"query":"USE neo4j CREATE ()"}`), 400, "BAD_REQUEST"), "remove one of them")
	w.want(w.do("POST", "/cypher?database=staging", w.keyA, `{"query":"USE Staging RETURN 1"}`), 200)
	wantIn(w, w.want(w.do("POST", "/db/staging/query/v2?database=staging", w.keyA, `{"statement":"USE neo4j CREATE ()"}`), 400), "remove one of them")
	wantIn(w, w.want(w.do("POST", "/db/staging/tx/commit?database=staging", w.keyA, `{"statements":[{"statement":"USE neo4j CREATE ()"}]}`), 200), "remove one of them")
	for _, field := range []string{"db", "Database", "dry_run"} {
		wantIn(w, w.want(w.do("POST", "/db/neo4j/tx/commit", w.keyA, `{"statements":[{"statement":"CREATE ()"}],"`+field+`":"staging"}`), 200), "not part of this protocol")
	}
	for query, real := range map[string]bool{"MATCH (n) RETURN n": true, "CALL db.schema.visualization()": false, "CALL apoc.meta.graph()": false} {
		if _, has := w.want(w.do("POST", "/cypher?database=staging", w.keyA, `{"query":"`+query+`"}`), 200).fields["database_id"]; has != real {
			t.Errorf("%s: the result has a database_id: %t", query, has)
		}
	}
	wantIn(w, w.want(w.tool("/mcp", "create_node", `{"database":""}`), 200), "is empty")
	wantIn(w, w.want(w.tool("/mcp", "remember", `{"scope":"","entities":[{"name":"Ann"}]}`), 200), "is empty")
	wantIn(w, w.want(w.do("POST", "/cypher", w.keyA, "{\"query\":\"ALTER DATABASE `` SET OPTION txLogEnrichment 'FULL'\"}"), 400), "is empty")
	wantNumber(w, w.want(w.do("GET", "/stats?database=staging", w.keyA, ""), 200).fields, "node_count", "5")
	wantNumber(w, w.want(w.do("GET", "/stats", w.keyA, ""), 200).fields, "node_count", "0")
}

// TestDatabaseID_GuardsAQuery asks a follower, which forwards the id with a write.
func TestDatabaseID_GuardsAQuery(t *testing.T) {
	t.Parallel()
	cluster := apitest.StartWith(t, 3, apitest.Options{})
	w := newWorld(t, cluster, cluster.Follower(t).HTTP)
	send := func(query, id string) *httptest.ResponseRecorder {
		body, _ := json.Marshal(types.CypherRequest{StatementRequest: types.StatementRequest{Query: query, Database: "shop"}, DatabaseID: id})
		return w.do("POST", "/cypher", w.keyA, string(body))
	}
	w.cypher(w.keyA, "CREATE DATABASE shop")
	for _, change := range [][]string{{"CREATE OR REPLACE DATABASE shop AS COPY OF neo4j"}, {"DROP DATABASE shop", "CREATE DATABASE shop"}} {
		id := w.want(send("RETURN 1", ""), 200).text("database_id")
		wantIn(w, w.want(w.do("GET", "/databases", w.keyA, ""), 200), `"id":"`+id+`"`)
		wantIn(w, w.want(send("CREATE ()", id), 200), `"database_id":"`+id+`"`)
		for _, command := range change {
			w.cypher(w.keyA, command)
		}
		w.want(send("CREATE (:New)", ""), 200)
		for _, query := range []string{"MATCH (n) DELETE n", "MATCH (n) CALL (n) { DELETE n } IN TRANSACTIONS", "MATCH (n) RETURN n"} {
			wantIn(w, w.refused(send(query, id), 409, "CONFLICT"), "does not have the id")
		}
		w.refused(send("DROP DATABASE shop", id), 400, "BAD_REQUEST")
		wantIn(w, w.want(send("MATCH (n:New) RETURN count(n)", ""), 200), `"rows":[[1]]`)
	}
}

// Taken as absent, these fields would give a key without an end, and a swap or a replacement without its condition.
func TestGuards_CannotBeEmpty(t *testing.T) {
	t.Parallel()
	cluster, server := newServer(t)
	w := newWorld(t, cluster, server)
	for _, c := range []struct{ path, key, body string }{
		{"/admin/keys", w.operator, `{"name":"k","role":"operator","expires_at":""}`},
		{"/admin/tenants/" + w.tenantA + "/restores/1/swap", w.operator, `{"if_digest":""}`},
		{"/databases", w.keyA, `{"name":"a","copy_of":"default","replace":""}`},
		{"/cypher", w.keyA, `{"query":"CREATE ()","database_id":""}`},
	} {
		wantIn(w, w.refused(w.do("POST", c.path, c.key, c.body), 400, "BAD_REQUEST"), "is empty")
	}
	wantIn(w, w.refused(w.do("PATCH", "/admin/tenants/"+w.tenantA, w.operator, `{"plan":""}`), 400, "BAD_REQUEST"), "is empty")
}
