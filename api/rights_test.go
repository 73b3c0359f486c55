package api_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/tenancy"
)

// hush is part of every name and value that the role member hides.
const hush = "hush"

const (
	memberRole = `CREATE ROLE member; DENY READ {hushPay} ON GRAPH * NODES Person TO member; GRANT MATCH {*} ON GRAPH * NODES Person TO member;
		GRANT MATCH {*} ON GRAPH * FOR (d:Doc) WHERE d.owner = auth.attribute('user') TO member;
		GRANT MATCH {w, text, e} ON GRAPH * RELATIONSHIPS KNOWS, WROTE TO member`
	memberIndexes = `CREATE INDEX owners FOR (d:Doc) ON (d.owner); CREATE FULLTEXT INDEX words FOR (d:Doc) ON EACH [d.text];
		CREATE VECTOR INDEX meaning FOR (d:Doc) ON d.e; CREATE FULLTEXT INDEX notes FOR ()-[r:WROTE]-() ON EACH [r.text];
		CREATE VECTOR INDEX senses FOR ()-[r:WROTE]-() ON r.e; CALL db.awaitIndexes()`
	shownToAnn = `CREATE (a:Person {name: 'Ann', lat: 1.0, lon: 1.0, latitude: 1.0, longitude: 1.0, _id: 'str:ann'}),
		(b:Person {name: 'Bob', lat: 2.0, lon: 3.0, latitude: 2.0, longitude: 3.0}), (a)-[:KNOWS {w: 9.0}]->(b),
		(a)-[:WROTE {text: 'budget notes', e: [0.0, 1.0]}]->(:Doc {owner: 'ann', text: 'a budget of many words', e: [0.0, 1.0]})`
	// hiddenFromAnn has better matches of every search, shorter paths and cycles.
	hiddenFromAnn = `MATCH (a:Person {name: 'Ann'}), (b:Person {name: 'Bob'}) SET a.hushPay = %[1]d, b.hushPay = 'hush%[1]d' WITH a, b UNWIND range(1, %[1]d) AS i
		CREATE (b)-[:WROTE {text: 'budget hush', e: [1.0, 0.0]}]->(:Doc {owner: 'hush', text: 'budget hush', e: [1.0, 0.0], _id: 'str:bobs' + i}),
		(a)-[:KNOWS {w: 1.0}]->(:Hush%[1]d {name: 'Ann hush', lat: 1.0, lon: 2.0})-[:KNOWS {w: 1.0}]->(b), (b)-[:HUSH%[1]d]->(a)`
	documents = "MATCH (d:Doc) RETURN d.owner ORDER BY d.owner"
)

// restricted is a tenant with the role member, and Ann's key.
type restricted struct {
	*testing.T
	node       *apitest.Node
	tenant     tenancy.ID
	owner, ann string
}

// newRestricted creates a tenant of which Ann sees the same, whatever the amount of hidden data.
func newRestricted(t *testing.T, c *apitest.Cluster, hidden int) restricted {
	account, key := c.Tenant(t, fmt.Sprint(t.Name(), hidden))
	r := restricted{T: t, node: c.Leader(t), tenant: account.ID, owner: key}
	r.run(memberIndexes, memberRole, shownToAnn, fmt.Sprintf(hiddenFromAnn, hidden))
	r.ann = r.derive(`"data_role": "member", "attributes": {"user": "ann"}`)
	for _, n := range c.Nodes {
		apitest.Authenticate(t, n, r.ann)
	}
	return r
}

// run runs scripts with the tenant's own key.
func (r restricted) run(scripts ...string) {
	r.Helper()
	for text := range strings.SplitSeq(strings.Join(scripts, ";"), ";") {
		must(r.T, r.node, r.owner, text)
	}
}

func (r restricted) derive(fields string) string {
	r.Helper()
	response := r.node.Do("POST", "/keys/derived", r.owner, `{"name": "reader", `+fields+`}`)
	if response.Code != http.StatusCreated {
		r.Fatalf("%s: got %d %s", fields, response.Code, response.Body)
	}
	return fromJSON[struct{ Key string }](response.Body.String()).Key
}

func (r restricted) want(key, text, want string) {
	r.Helper()
	if got := must(r.T, r.node, key, text).text(); got != want {
		r.Errorf("%s: got %s, want %s", text, got, want)
	}
}

// wantRefusal checks that a query gets 403 with some words.
func (r restricted) wantRefusal(key, text, words string) {
	r.Helper()
	if got := overHTTP(r.node, key, text); !strings.HasPrefix(got, "403") || !strings.Contains(got, words) {
		r.Errorf("%s: got %s, want 403 and %q", text, got, words)
	}
}

func fromJSON[T any](text string) T {
	v := new(T)
	return *succeeded(v, json.Unmarshal([]byte(text), v))
}

// said returns the status and the body of a response.
func said(n *apitest.Node, method, path, key, body string) string {
	response := n.Do(method, path, key, body, "Content-Type", "application/json")
	return fmt.Sprint(response.Code, " ", response.Body)
}

func overHTTP(n *apitest.Node, key, text string) string {
	return said(n, "POST", "/cypher", key, fmt.Sprintf(`{"query": %q}`, text))
}

// varying matches what differs between two tenants with the same data: times, bookmarks, the ids of databases and transactions, and
// the nodes that answer during an election.
var varying = regexp.MustCompile(`\\?"(bookmarks?|lastBookmarks|database_id|instance|\w*time_ms|uptime\w*|expires\w*|commit)\\?":(\[[^\]]*\]|\\?"[^"]*"|[\d.e-]+)|\d{4}-\d\d-\d\dT[\d:.]+Z|"node":"n\d","leader":("n\d"|null)`)

// failure matches the answer to a request that has failed. MCP answers GET and DELETE with 405.
var failure = regexp.MustCompile(`^([^24]|4[^0]|40[^5])|"errors":\[\{|"isError":true|"error":\{"code":-`)

// twins are two tenants that differ only in what Ann cannot see.
type twins struct {
	*testing.T
	cluster *apitest.Cluster
	a, b    restricted
}

// probe makes requests on a node with a key, and returns the last answer.
type probe func(n *apitest.Node, key string) string

// wantSame checks on the leader and on a follower that a probe succeeds for Ann, and that hidden data does not affect its answer.
func (w twins) wantSame(name string, send probe) {
	w.Helper()
	for _, n := range []*apitest.Node{w.cluster.Leader(w), w.cluster.Follower(w)} {
		a, b := varying.ReplaceAllString(send(n, w.a.ann), ""), varying.ReplaceAllString(send(n, w.b.ann), "")
		if a != b || strings.Contains(strings.ToLower(a), hush) {
			w.Errorf("%s on %s depends on hidden data:\n%.1500s\n%.1500s", name, n.Name, a, b)
		}
		if failure.MatchString(a) {
			w.Errorf("%s on %s has failed: %.500s", name, n.Name, a)
		}
	}
}

// wantRefused checks on the leader and on a follower that Ann's answer matches a pattern.
func (w twins) wantRefused(name, pattern string, send probe) {
	w.Helper()
	for _, n := range []*apitest.Node{w.cluster.Leader(w), w.cluster.Follower(w)} {
		if got := send(n, w.a.ann); !regexp.MustCompile(pattern).MatchString(got) {
			w.Errorf("%s on %s is neither refused nor has a probe in this test: %.300s", name, n.Name, got)
		}
	}
}

// TestRights_EveryWayToData takes routes, tools, procedures and listings from the server's own lists. Each is refused for a key with a
// data role, or has a probe that shows it to obey the law of docs/specs/views.md. Package rpc does the same for its verbs.
func TestRights_EveryWayToData(t *testing.T) {
	t.Parallel()
	c := apitest.Start(t, 3)
	a, b := newRestricted(t, c, 1), newRestricted(t, c, 7)
	if first, second := must(t, a.node, a.owner, "MATCH (n) RETURN n").text(), must(t, b.node, b.owner, "MATCH (n) RETURN n").text(); first == second || !strings.Contains(first, hush) {
		t.Fatalf("the tenants have no hidden data that differs: %s", first)
	}
	for name, test := range map[string]func(twins){"Routes": everyRoute, "Tools": everyTool, "Procedures": everyProcedure, "Statements": otherStatements} {
		t.Run(name, func(t *testing.T) { test(twins{t, c, a, b}) })
	}
}

const everything = "MATCH (n) OPTIONAL MATCH (n)-[r]->() RETURN n, r, COUNT { (n)--() } ORDER BY id(n), id(r)"

// routeProbes returns a probe for each route that serves a key with a data role, by method and path as in /openapi.json.
func routeProbes() map[string]probe {
	probes := map[string]probe{}
	plain := func(method, path, query, body string) {
		probes[method+" "+path] = func(n *apitest.Node, key string) string {
			return said(n, method, strings.Replace(path, "{name}", "neo4j", 1)+query, key, body)
		}
	}
	for _, path := range strings.Fields("/ /health /ready /openapi.json /mcp /stats /schema /schema/labels /schema/rel_types /schema/indexes") {
		plain("GET", path, "", "")
	}
	plain("GET", "/data/nodes/by-external-id", "?external_id=str:bobs5", "")
	plain("DELETE", "/mcp", "", "")
	plain("POST", "/mcp", "", toolCall("read_cypher", `{"query": "`+everything+`"}`))
	id := regexp.MustCompile(`(?:^201 |"transaction":)\{"id":"([^"]+)"|/tx/([^/"]+)/commit`)
	for _, api := range []struct{ alone, begin, body string }{
		{"/cypher", "/tx", `{"query": "` + everything + `"}`},
		{"/db/{name}/tx/commit", "/db/{name}/tx", `{"statements": [{"statement": "` + everything + `"}]}`},
		{"/db/{name}/query/v2", "/db/{name}/query/v2/tx", `{"statement": "` + everything + `"}`},
	} {
		last := api.body
		if api.begin == "/tx" {
			last = "{}" // its begin and its commit take no query
		}
		plain("POST", api.alone, "", api.body)
		within := func(method, rest, body string) probe {
			return func(n *apitest.Node, key string) string {
				begin := strings.Replace(api.begin, "{name}", "neo4j", 1)
				begun := said(n, "POST", begin, key, last)
				found := id.FindStringSubmatch(begun)
				if found == nil {
					return "no transaction: " + begun
				}
				own := found[1] + found[2]
				defer n.Do("DELETE", begin+"/"+own, key, "")
				return strings.ReplaceAll(said(n, method, begin+"/"+own+rest, key, body)+begun, own, "")
			}
		}
		probes["POST "+api.begin], probes["POST "+api.begin+"/{id}"] = within("POST", "", api.body), within("POST", "", api.body)
		probes["POST "+api.begin+"/{id}/commit"], probes["DELETE "+api.begin+"/{id}"] = within("POST", "/commit", last), within("DELETE", "", "")
	}
	return probes
}

func everyRoute(w twins) {
	reference := fromJSON[struct{ Paths map[string]map[string]any }](w.a.node.Do("GET", "/openapi.json", w.a.owner, "").Body.String())
	probes, parameter := routeProbes(), regexp.MustCompile(`\{\w+\}`)
	for path, operations := range reference.Paths {
		for method := range operations {
			method = strings.ToUpper(method)
			name := method + " " + path
			if send := probes[name]; send != nil {
				w.wantSame(name, send)
				delete(probes, name)
				continue
			}
			w.wantRefused(name, "^403 |^401 .*signature of the hub", func(n *apitest.Node, key string) string {
				return said(n, method, parameter.ReplaceAllString(path, "default"), key, "{}")
			})
		}
	}
	for name := range probes {
		w.Errorf("there is no route %s", name)
	}
}

func toolCall(name, arguments string) string {
	return fmt.Sprintf(`{"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": {"name": %q, "arguments": %s}}`, name, arguments)
}

// toolArguments has calls of the tools that serve a key with a data role.
var toolArguments = map[string][]string{
	"read_cypher":    {`{"query": "` + everything + `"}`, `{"query": "MATCH (n:Hash1)-[:HASH1]-(p:Person) RETURN p.hashPay"}`},
	"explain_cypher": {`{"query": "MATCH (d:Doc)<--(p) RETURN d"}`},
	"get_schema":     {`{}`},
	"get_stats":      {`{}`},
	"find_nodes":     {`{}`, `{"properties": {"_id": "str:bobs5"}}`},
	"get_neighbors":  {`{"id": 1}`},
	"find_path":      {`{"from": 1, "to": 2}`},
}

func everyTool(w twins) {
	message := func(body string) probe {
		return func(n *apitest.Node, key string) string { return said(n, "POST", "/mcp", key, body) }
	}
	names := map[string]bool{}
	for _, key := range []string{w.a.owner, w.cluster.OperatorKey} {
		list := w.a.node.Do("POST", "/mcp", key, `{"jsonrpc": "2.0", "id": 1, "method": "tools/list"}`, "Content-Type", "application/json")
		for _, tool := range fromJSON[struct {
			Result struct{ Tools []struct{ Name string } }
		}](list.Body.String()).Result.Tools {
			names[tool.Name] = true
		}
	}
	for _, f := range tenancy.Permissions() {
		if name, isTool := strings.CutPrefix(f.Name(), "mcp."); isTool {
			names[name] = true
		}
	}
	for name := range names {
		for _, arguments := range toolArguments[name] {
			w.wantSame(name, message(toolCall(name, arguments)))
		}
		if toolArguments[name] == nil {
			w.wantRefused(name, "(?i)unknown tool|FUNCTION_NOT_ALLOWED", message(toolCall(name, "{}")))
		}
	}
	for _, request := range []string{
		`"tools/list"`, `"resources/list"`, `"resources/read", "params": {"uri": "nexus://schema"}`, `"resources/read", "params": {"uri": "nexus://stats"}`,
		`"prompts/get", "params": {"name": "text_to_cypher"}`,
	} {
		w.wantSame(request, message(`{"jsonrpc": "2.0", "id": 1, "method": `+request+`}`))
	}
}

func otherStatements(w twins) {
	statement := func(text string) probe {
		return func(n *apitest.Node, key string) string { return overHTTP(n, key, text) }
	}
	for _, text := range []string{
		"SHOW INDEXES YIELD * RETURN name, state, populationPercent, options", "SHOW CONSTRAINTS", "SHOW FUNCTIONS", "SHOW PROCEDURES", "SHOW DATABASES", "SHOW SETTINGS",
		"SHOW SERVERS", "SHOW TRANSACTIONS YIELD currentQuery", "SHOW USER PRIVILEGES YIELD action", "SHOW CURRENT USER YIELD roles",
		"EXPLAIN MATCH (d:Doc)<--(p) RETURN d", "MATCH (n) WHERE id(n) = 9 RETURN n", "RETURN gds.util.asNode(1)",
	} {
		w.wantSame(text, statement(text))
	}
	w.a.run("CALL gds.graph.project('all', '*', '*')")
	for _, text := range []string{
		"CREATE ()", "MATCH (n) SET n.owner = 'ann'", "MERGE (:Doc {owner: 'x'})", "CALL () { CREATE () } IN TRANSACTIONS", "DROP INDEX owners", "CREATE ROLE mine",
		"GRANT MATCH {*} ON GRAPH * NODES * TO member", "SHOW ROLES", "SHOW ROLE member PRIVILEGES AS COMMANDS", "CREATE DATABASE mine AS COPY OF neo4j",
		"LOAD CSV FROM 'file:///a.csv' AS row RETURN row", "RETURN gds.graph.exists('all')", "RETURN gds.util.nodeProperty('all', 0, 'p')",
		"MATCH (a)-->(b) RETURN gds.graph.project('mine', a, b)", "CALL apoc.cypher.run('CALL gds.degree.stream(\"all\")', {})",
		"RETURN apoc.cypher.runFirstColumnSingle('CALL gds.graph.list()', {})",
	} {
		w.wantRefused(text, "^403 ", statement(text))
	}
}
