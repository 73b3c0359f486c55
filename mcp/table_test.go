package mcp_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/mcp"
	"github.com/hivellm/nexus/tenancy"
)

// exercise is a realistic call of a tool: data to prepare, arguments, and checks of the result and its effect.
type exercise struct {
	prepare   string // Cypher
	arguments func(id func(name string) string) string
	contains  string // a part of the result
	query     string // Cypher that returns want after the call
	want      string
}

func fixed(text string) func(func(string) string) string {
	return func(func(string) string) string { return text }
}

// exercises must have an entry for every tool.
var exercises = map[string]exercise{
	"read_cypher":    {arguments: fixed(`{"query":"UNWIND [1,2,3] AS x WITH x WHERE x > $least RETURN x","parameters":{"least":1}}`), contains: `"rows":[[2],[3]]`},
	"write_cypher":   {arguments: fixed(`{"query":"CREATE (:W {x: $x})","parameters":{"x":9007199254740993}}`), contains: `"nodes_created":1`, query: "MATCH (w:W) RETURN w.x", want: "9007199254740993"},
	"execute_cypher": {arguments: fixed(`{"query":"CREATE (e:X {x: 5}) RETURN e.x"}`), contains: `"rows":[[5]]`, query: "MATCH (e:X) RETURN e.x", want: "5"},
	"get_schema":     {prepare: "CREATE (:S {a: 1})-[:GOES {since: 2}]->(:S2 {b: 'x'})", arguments: fixed(`{}`), contains: "\"pattern\":\"(:`S`)-[:`GOES`]->(:`S2`)\""},
	"explain_cypher": {arguments: fixed(`{"query":"CREATE (:Never)"}`), contains: `"operator":`, query: "MATCH (n:Never) RETURN count(n)", want: "0"},
	"get_stats":      {prepare: "CREATE (:Counted), (:Counted)", arguments: fixed(`{}`), contains: `{"name":"Counted","count":2}`},
	"create_node":    {arguments: fixed("{\"labels\":[\"A`b\",\"C\"],\"properties\":{\"x\":1,\"y\":[\"p\",\"q\"]}}"), contains: "\"labels\":[\"A`b\",\"C\"]", query: "MATCH (n:`A``b`:C {x: 1}) RETURN n.y[1]", want: "q"},
	"create_relationship": {
		prepare: "CREATE (:P {name: 'a'}), (:P {name: 'b'})",
		arguments: func(id func(string) string) string {
			return `{"from":` + id("a") + `,"to":` + id("b") + `,"type":"LIKES","properties":{"w":2}}`
		},
		contains: `"type":"LIKES"`, query: "MATCH (:P {name: 'a'})-[r:LIKES]->(:P {name: 'b'}) RETURN r.w", want: "2",
	},
	"update_node": {
		prepare: "CREATE (:U {name: 'a', gone: 1, kept: 2})",
		arguments: func(id func(string) string) string {
			return `{"id":` + id("a") + `,"set":{"x":3},"remove":["gone"],"add_labels":["U2"],"remove_labels":["U"]}`
		},
		contains: `"labels":["U2"]`, query: "MATCH (n:U2) RETURN n.kept + n.x + coalesce(n.gone, 100)", want: "105",
	},
	"delete_node": {
		prepare:   "CREATE (:D {name: 'a'})-[:R]->(:D {name: 'b'})",
		arguments: func(id func(string) string) string { return `{"id":` + id("a") + `,"detach":true}` },
		contains:  `"deleted":true`, query: "MATCH (n:D) RETURN count(n)", want: "1",
	},
	"find_nodes": {prepare: "CREATE (:F {x: 1, y: 'k'}), (:F {x: 2, y: 'k'}), (:F {x: 1, y: 'z'})", arguments: fixed(`{"labels":["F"],"properties":{"x":1,"y":"k"}}`), contains: `"count":1`},
	"get_neighbors": {
		prepare:   "CREATE (:N {name: 'a'})-[:R]->(:N {name: 'b'}), (:N {name: 'c'})",
		arguments: func(id func(string) string) string { return `{"id":` + id("a") + `,"direction":"out","types":["R"]}` },
		contains:  `"name":"b"`,
	},
	"find_path": {
		prepare: "CREATE (:T {name: 'a'})-[:R]->()-[:R]->()-[:R]->(:T {name: 'b'})",
		arguments: func(id func(string) string) string {
			return `{"from":` + id("a") + `,"to":` + id("b") + `,"types":["R"],"direction":"out"}`
		},
		contains: `"length":3`,
	},
	"upsert_graph": {
		prepare:   "CREATE (:Person {email: 'a', name: 'old', kept: 1})",
		arguments: fixed(`{"nodes":[{"label":"Person","key":{"email":"a"},"properties":{"name":"new"}},{"label":"City","key":{"name":"x","zip":7},"labels":["Place"]}],"relationships":[{"type":"LIVES_IN","from":{"label":"Person","key":{"email":"a"}},"to":{"label":"City","key":{"name":"x","zip":7}},"properties":{"since":1}},{"type":"LIVES_IN","from":{"label":"Person","key":{"email":"b"}},"to":{"label":"City","key":{"name":"x","zip":7}}}]}`),
		contains:  `"relationships":2`,
		query:     "MATCH (p:Person)-[r:LIVES_IN]->(c:City:Place) WITH p, r ORDER BY p.email RETURN count(p) + ' ' + collect(coalesce(p.name, '-'))[0] + ' ' + sum(p.kept)", want: "2 new 1",
	},
	"list_databases":      {arguments: fixed(`{}`), contains: `"name":"default"`},
	"create_entities":     {prepare: "CREATE (:Entity {name: 'there', entityType: 'old', observations: ['kept']})", arguments: fixed(`{"entities":[{"name":"Ada","entityType":"person","observations":["counts"]},{"name":"there","entityType":"new","observations":[]}]}`), contains: `[{"name":"Ada","entityType":"person","observations":["counts"]},`, query: "MATCH (n:Entity {name: 'there'}) RETURN n.entityType + n.observations[0]", want: "oldkept"},
	"create_relations":    {prepare: "CREATE (:Entity {name: 'a'})-[:knows]->(:Entity {name: 'b'})", arguments: fixed(`{"relations":[{"from":"a","to":"b","relationType":"knows"},{"from":"b","to":"a","relationType":"knows"},{"from":"a","to":"b","relationType":"works with"}]}`), contains: `{"from":"a","to":"b","relationType":"works with"}`, query: "MATCH (:Entity)-[r]->(:Entity) RETURN count(r)", want: "3"},
	"add_observations":    {prepare: "CREATE (:Entity {name: 'a', observations: ['x']})", arguments: fixed(`{"observations":[{"entityName":"a","contents":["x","y"]}]}`), contains: `[{"entityName":"a","addedObservations":["y"]}]`, query: "MATCH (n:Entity) RETURN size(n.observations)", want: "2"},
	"delete_entities":     {prepare: "CREATE (:Entity {name: 'a'})-[:r]->(:Entity {name: 'b'})", arguments: fixed(`{"entityNames":["a"],"unmarked":"memory"}`), contains: "deleted successfully", query: "MATCH (n:Entity) RETURN count(n)", want: "1"},
	"delete_observations": {prepare: "CREATE (:Entity {name: 'a', observations: ['x', 'y']})", arguments: fixed(`{"deletions":[{"entityName":"a","observations":["x"]}]}`), contains: "deleted successfully", query: "MATCH (n:Entity) RETURN n.observations[0]", want: "y"},
	"delete_relations":    {prepare: "CREATE (a:Entity {name: 'a'})-[:r]->(b:Entity {name: 'b'}), (a)-[:s]->(b), (b)-[:r]->(a)", arguments: fixed(`{"relations":[{"from":"a","to":"b","relationType":"r"}],"unmarked":"memory"}`), contains: "deleted successfully", query: "MATCH (:Entity)-[r]->(:Entity) RETURN count(r)", want: "2"},
	"read_graph":          {prepare: "CREATE (:Entity {name: 'a', entityType: 't', observations: ['o']})-[:r]->(:Entity {name: 'b'}), (:Other)", arguments: fixed(`{}`), contains: `"relations":[{"from":"a","to":"b","relationType":"r"}]`},
	"search_nodes":        {prepare: "CREATE (:Entity {name: 'a', entityType: 't', observations: ['has a NEEDLE']})-[:r]->(:Entity {name: 'b'})", arguments: fixed(`{"query":"needle"}`), contains: `{"entities":[{"name":"a","entityType":"t","observations":["has a NEEDLE"]}],"relations":[{"from":"a","to":"b","relationType":"r"}]}`},
	"open_nodes":          {prepare: "CREATE (:Entity {name: 'a', entityType: 't'})-[:r]->(:Entity {name: 'b'})", arguments: fixed(`{"names":["a","b"]}`), contains: `"relations":[{"from":"a","to":"b","relationType":"r"}]`},
	"remember":            {arguments: fixed(`{"entities":[{"name":"a","observations":["x"]}]}`), contains: `"facts_added":1`, query: "MATCH (f)-[:ABOUT]->({name: 'a'}) RETURN f.text", want: "x"},
	"recall":              {prepare: "CREATE (:Entity {name: 'a', observations: ['has needles']})", arguments: fixed(`{"query":"needle"}`), contains: `"fact":"has needles"`},
	"forget":              {prepare: "CREATE (:Entity {name: 'a'})", arguments: fixed(`{"entities":["a"],"unmarked":"memory"}`), contains: `"entities":1`, query: "MATCH (n) RETURN count(n)", want: "0"},
	"merge_entities":      {prepare: "CREATE (:Entity {name: 'a'}), (:Entity {name: 'b'})", arguments: fixed(`{"into":"a","names":["b"]}`), contains: `"entities":1`, query: "MATCH (n) RETURN n.aliases[0]", want: "b"},
	"connect":             {prepare: "CREATE (:Entity {name: 'a'})<-[:r]-(:Entity {name: 'b'})", arguments: fixed(`{"a":"a","b":"b"}`), contains: `[["b r a"]]`},
	"list_scopes":         {prepare: "CREATE (:ScopedEntity {name: 'a', memory_scope: 'ann'})", arguments: fixed(`{}`), contains: `{"scope":"ann","bytes":34,"entities":1,`},
	"limit_scopes":        {arguments: fixed(`{"max_facts":7}`), contains: `{"max_facts":7}`, query: "MATCH (n:MemoryLimits) RETURN n.max_facts", want: "7"},
	"cluster_status":      {arguments: fixed(`{}`), contains: `"role":"leader"`},
	"list_tenants":        {arguments: fixed(`{}`), contains: `"name":"two"`},
	"tenant_usage":        {arguments: func(id func(string) string) string { return `{"tenant_id":"` + id("") + `"}` }, contains: `"usage":{`},
}

// TestTools_Walk calls every served tool with and without permission, and checks its effect.
func TestTools_Walk(t *testing.T) {
	w := newWorld(t)
	served := w.session(w.keyA, "2025-11-25")
	tools, err := served.ListTools(t.Context(), nil)
	if err != nil {
		t.Fatal(err)
	}
	operators, err := w.session(w.operator, "2025-11-25").ListTools(t.Context(), nil)
	if err != nil {
		t.Fatal(err)
	}
	all := slices.Concat(tools.Tools, operators.Tools)
	cells := 0
	for _, tool := range all {
		if needed, borrows := borrowedFunctions[tool.Name]; borrows {
			cells += w.walkCopy(tool.Name, needed)
			continue
		}
		permission, known := tenancy.LookupTool(tool.Name)
		if !known || tool.Annotations.ReadOnlyHint && permission.Writes() {
			t.Fatalf("%s: its hints or name contradict the functions in tenancy", tool.Name)
		}
		cells += w.walk(tool.Name, permission)
	}
	registered := len(borrowedFunctions)
	for _, f := range tenancy.Permissions() {
		if f.Tool() != "" {
			registered++
		}
	}
	if len(all) != registered || len(mcp.Table) != registered {
		t.Errorf("%d tools are served and %d are in the table, want the %d of tenancy", len(all), len(mcp.Table), registered)
	}
	t.Logf("%d tools, %d cells", len(all), cells)
}

// borrowedFunctions has the tools that need the permissions of their statements.
var borrowedFunctions = map[string][]string{
	"copy_database":    {"database.write", "data.export"},
	"replace_database": {"database.write", "data.export", "cypher.write", "schema.write"},
}

func (w *world) walkCopy(tool string, needed []string) (cells int) {
	w.t.Helper()
	arguments := `{"name":"by_` + tool + `","copy_of":"default"}`
	for i, lacking := range needed {
		key := w.key(w.ownerA(), slices.Delete(slices.Clone(needed), i, i+1)...)
		if _, list := w.message(key, "tools/list", map[string]any{}); w.call(key, tool, arguments).protocol == "" || strings.Contains(list, `"name":"`+tool+`"`) {
			w.t.Errorf("%s is served without %s", tool, lacking)
		}
	}
	w.cypher(w.keyA, "CREATE (:"+tool+")")
	if tool == "replace_database" {
		if w.call(w.keyA, tool, arguments); len(w.cypher(w.keyA, "SHOW DATABASE by_"+tool)["rows"].([]any)) > 0 {
			w.t.Error("a mistyped target is created")
		}
		w.cypher(w.keyA, "CREATE DATABASE by_"+tool)
	}
	w.works(w.key(w.ownerA(), needed...), tool, arguments)
	if got := fmt.Sprint(firstCell(w.cypher(w.keyA, "USE by_"+tool+" MATCH (n:"+tool+") RETURN count(n)"))); got != "1" {
		w.t.Errorf("%s: the copy has %s nodes, want 1", tool, got)
	}
	w.cypher(w.keyA, "DROP DATABASE by_"+tool)
	return len(needed) + 1
}

func (w *world) walk(tool string, f tenancy.Permission) (cells int) {
	w.t.Helper()
	e, ok := exercises[tool]
	if !ok {
		w.t.Fatalf("%s has no exercise", tool)
	}
	owner, other := w.ownerA(), w.operator
	if f.Administrative() {
		owner, other = `"role":"operator"`, w.keyA
	}
	arguments := w.prepare(e)
	var others []string
	for _, o := range tenancy.Permissions() {
		if o != f && o.Grantable() && o.Administrative() == f.Administrative() {
			others = append(others, o.Name())
		}
	}
	before := w.digests()
	for who, key := range map[string]string{"no functions": w.key(owner, []string{}...), "all other functions": w.key(owner, others...), "the other role": other} {
		cells++
		refused, unknown := w.call(key, tool, arguments), w.call(key, "no_such_tool", arguments)
		if refused.protocol == "" || refused.raw != strings.ReplaceAll(unknown.raw, "no_such_tool", tool) {
			w.t.Errorf("%s, %s: got %s, want the same as for an unknown tool: %s", tool, who, refused.raw, unknown.raw)
		}
		if _, list := w.message(key, "tools/list", map[string]any{}); strings.Contains(list, `"name":"`+tool+`"`) {
			w.t.Errorf("%s is listed for a key with %s", tool, who)
		}
	}
	if w.digests() != before {
		w.t.Errorf("%s: a refused call changed data", tool)
	}
	only := w.key(owner, f.Name())
	if _, list := w.message(only, "tools/list", map[string]any{}); strings.Count(list, `"inputSchema"`) != 1 || !strings.Contains(list, `"name":"`+tool+`"`) {
		w.t.Errorf("%s: a key with only this function gets the list %s", tool, list)
	}
	done := w.works(only, tool, arguments)
	if !strings.Contains(done.text, e.contains) {
		w.t.Errorf("%s: got %s, want %s in it", tool, done.text, e.contains)
	}
	row, _ := mcp.Lookup(tool)
	if answered, err := value.FromJSON(done.data); err != nil {
		w.t.Errorf("%s: the result is not valid JSON: %v", tool, err)
	} else if err := row.CheckAnswer(answered); err != nil {
		w.t.Errorf("%s: the result does not match the output schema: %v", tool, err)
	}
	if e.query != "" {
		if got := fmt.Sprint(firstCell(w.cypher(w.keyA, e.query))); got != e.want {
			w.t.Errorf("%s: %s returns %s, want %s", tool, e.query, got, e.want)
		}
	}
	return cells + 1
}

func firstCell(answer map[string]any) any {
	rows := answer["rows"].([]any)
	if len(rows) == 0 {
		return nil
	}
	return rows[0].([]any)[0]
}

// prepare gives the default database the data of an exercise, and returns its arguments.
func (w *world) prepare(e exercise) string {
	w.cypher(w.keyA, "MATCH (n) DETACH DELETE n")
	if e.prepare != "" {
		w.cypher(w.keyA, e.prepare)
	}
	return e.arguments(func(name string) string {
		if name == "" {
			return w.tenantA
		}
		return fmt.Sprint(firstCell(w.cypher(w.keyA, "MATCH (n {name: '"+name+"'}) RETURN id(n)")))
	})
}

// TestTools_WriteOnceUnderAKey calls every tool that writes twice with one Idempotency-Key. In between, the data is put back, so that
// a second run would change it again.
func TestTools_WriteOnceUnderAKey(t *testing.T) {
	w := newWorld(t)
	tools, err := w.session(w.keyA, "2025-11-25").ListTools(t.Context(), nil)
	if err != nil {
		t.Fatal(err)
	}
	w.cypher(w.keyA, "CREATE DATABASE by_replace_database")
	bookmarks := regexp.MustCompile(`nxb_[\w-]+`) // each is sealed anew
	writers := slices.DeleteFunc(tools.Tools, func(tool *sdk.Tool) bool { return tool.Annotations.ReadOnlyHint })
	for _, tool := range writers {
		e, found := exercises[tool.Name]
		if !found {
			e.arguments = fixed(`{"name":"by_` + tool.Name + `","copy_of":"default"}`)
		}
		body := `{"jsonrpc":"2.0","id":1,"method":"tools/call","params":{"name":"` + tool.Name + `","arguments":` + w.prepare(e) + `}}`
		headers := slices.Concat(agentHeaders, []string{"Idempotency-Key", tool.Name})
		before := w.digests()
		_, first, _ := w.do("POST", "/mcp", w.keyA, body, headers...)
		if strings.Contains(first, `"isError":true`) || w.digests() == before {
			t.Errorf("%s has not written: %s", tool.Name, first)
		}
		w.prepare(e)
		before = w.digests()
		if _, again, _ := w.do("POST", "/mcp", w.keyA, body, headers...); bookmarks.ReplaceAllString(again, "") != bookmarks.ReplaceAllString(first, "") || w.digests() != before {
			t.Errorf("%s: got %s, and then %s. The repetition has written: %t", tool.Name, first, again, w.digests() != before)
		}
	}
	t.Logf("%d tools were repeated", len(writers))
}
