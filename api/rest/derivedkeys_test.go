package rest_test

import (
	"strings"
	"testing"
	"time"

	"github.com/hivellm/nexus/api/rest"
	"github.com/hivellm/nexus/tenancy"
)

// derive derives a key. fields, unless empty, begins with a comma.
func (w *world) derive(parent, fields string) answer {
	w.t.Helper()
	return w.want(w.do("POST", "/keys/derived", parent, `{"name":"agent"`+fields+`}`), 201)
}

func testDerivedKeys(t *testing.T, w *world) {
	ends := time.Now().Add(time.Minute).UTC().Truncate(time.Second)
	parent := w.key(`{"tenant_id":"` + w.tenantA + `","name":"k","databases":["default","sales"],"expires_at":"` + ends.Format(time.RFC3339) +
		`","allowed_functions":["key.derive","cypher.read","stats.read","mcp.recall"]}`).text("key")
	child := w.derive(parent, "")
	if got, _ := time.Parse(time.RFC3339, child.text("expires_at")); !got.Equal(ends) || child.text("parent_key_id") != keyID(parent) {
		t.Errorf("got %s, want a key that ends with its parent at %s", child.raw, ends)
	}
	wantIn(w, child, `"databases":["default","sales"]`)
	w.cypher(child.text("key"), "RETURN 1")
	w.refused(w.do("POST", "/cypher", child.text("key"), `{"query":"CREATE ()"}`), 403, "FUNCTION_NOT_ALLOWED")
	w.refused(w.do("POST", "/keys/derived", child.text("key"), `{"name":"grandchild"}`), 403, "FUNCTION_NOT_ALLOWED")

	for fields, status := range map[string]int{
		`"allowed_functions":["cypher.write"]`: 403, `"databases":["hr"]`: 403,
		`"allowed_functions":["key.derive"]`: 400, `"allowed_functions":["key.write"]`: 400, `"allowed_functions":["nothing"]`: 400,
		`"scope":"ann","allowed_functions":["cypher.read"]`: 400,
		`"scope":""`: 400, `"scope":null`: 400, `"databases":[]`: 400, `"databases":null`: 400, `"databases":[""]`: 400, `"database":"sales"`: 400,
		`"lifetime_seconds":0`: 400, `"lifetime_seconds":7776001`: 400,
	} {
		if r := w.do("POST", "/keys/derived", parent, `{"name":"agent",`+fields+`}`); r.Code != status {
			t.Errorf("%s: got %d %s, want %d", fields, r.Code, r.Body, status)
		}
	}
	w.refused(w.do("POST", "/admin/keys", w.operator, `{"role":"operator","name":"k","databases":["sales"]}`), 400, "BAD_REQUEST")

	sibling, path := w.derive(w.keyA, ""), "/keys/derived/"+child.text("key_id")
	if list := w.want(w.do("GET", "/keys/derived", parent, ""), 200).raw; !strings.Contains(list, child.text("key_id")) || strings.Contains(list, sibling.text("key_id")) {
		t.Errorf("got %s, want only the key's own child", list)
	}
	for _, other := range []string{w.keyA, w.keyB} {
		w.refused(w.do("DELETE", path, other, ""), 404, "NOT_FOUND")
	}
	w.refused(w.do("DELETE", "/keys/derived/"+keyID(parent), parent, ""), 404, "NOT_FOUND")
	w.want(w.do("DELETE", path, parent, ""), 200)
	w.refused(w.do("GET", "/stats", child.text("key"), ""), 401, "INVALID_TOKEN")
	wantIn(w, w.want(w.do("GET", "/keys/derived", parent, ""), 200), `"keys":[]`)
}

// testKeyBoundToADatabase sends each route's sample, and queries that name databases. Nothing may show or change another
// database than "sales", or tell one that exists from one that does not.
func testKeyBoundToADatabase(t *testing.T, w *world) {
	for _, name := range []string{"sales", "canarydb"} {
		w.want(w.do("POST", "/databases", w.keyA, `{"name":"`+name+`"}`), 201)
	}
	for _, name := range []string{"default", "canarydb"} {
		w.cypher(w.keyA, "USE `"+name+"` CREATE (:Canary {canary: 'canary'})-[:CANARY]->(:Canary)")
		w.cypher(w.keyA, "USE `"+name+"` CREATE INDEX canary FOR (c:Canary) ON (c.canary)")
	}
	key := w.derive(w.keyA, `,"databases":["sales"]`).text("key")
	open := w.begin("")
	w.want(w.do("POST", open, w.keyA, `{"query":"CREATE (:Canary)"}`), 200)
	for _, request := range [][3]string{{"POST", open, `{"query":"MATCH (n) RETURN n"}`}, {"POST", open + "/commit"}, {"DELETE", open}} {
		w.refused(w.do(request[0], request[1], key, request[2]), 404, "NOT_FOUND")
	}
	w.want(w.do("DELETE", open, w.keyA, ""), 204)

	for _, r := range rest.Routes {
		if r.Permission().Administrative() || r.Permission().Authenticator() != tenancy.ByKey {
			continue
		}
		s, _ := samples(w, r.Method(), r.Path())
		if got := w.do(r.Method(), s.path, key, s.body, headersOf(r)...).Body.String(); strings.Contains(strings.ToLower(got), "canary") {
			t.Errorf("%s %s shows another database: %s", r.Method(), r.Path(), got)
		}
	}
	for _, query := range []string{"MATCH (n) RETURN n", "SHOW DATABASES YIELD *", "SHOW INDEXES", "USE system SHOW DATABASES", "CALL db.labels()", "SHOW HOME DATABASE"} {
		if got := w.cypher(key, query).raw; strings.Contains(strings.ToLower(got), "canary") || strings.Contains(got, `"neo4j"`) {
			t.Errorf("%s shows another database: %s", query, got)
		}
	}
	wantIn(w, w.cypher(key, "SHOW HOME DATABASE YIELD name"), `"rows":[["sales"]]`)
	wantIn(w, w.want(w.do("GET", "/export", key, ""), 200), `"Person"`)
	for _, name := range []string{"default", "canarydb"} {
		wantIn(w, w.cypher(w.keyA, "USE `"+name+"` MATCH (n) RETURN count(n)"), `"rows":[[2]]`)
	}

	for _, name := range []string{"default", "neo4j", "canarydb", "absent"} {
		for _, request := range [][3]string{
			{"POST", "/cypher", `{"query":"RETURN 1","database":"@"}`},
			{"POST", "/cypher", "{\"query\":\"USE `@` RETURN 1\"}"},
			{"POST", "/cypher", "{\"query\":\"EXPLAIN USE `@` MATCH (n) RETURN n\",\"consistency\":\"local\"}"},
			{"POST", "/tx", `{"database":"@"}`},
			{"GET", "/schema?database=@"}, {"GET", "/schema/labels?database=@"}, {"GET", "/schema/rel_types?database=@"}, {"GET", "/schema/indexes?database=@"},
			{"GET", "/stats?database=@"}, {"GET", "/export?database=@"},
			{"POST", "/ingest?database=@", ":LABEL\nPerson\n"}, {"POST", "/ingest/check?database=@&nodes=1"}, {"POST", "/ingest/steps?database=@", "\x01\x02\x04\x00"},
			{"POST", "/db/@/tx/commit", statements("RETURN 1")}, {"POST", "/db/@/tx", statements("RETURN 1")}, {"POST", "/db/@/query/v2", statement("RETURN 1")},
		} {
			path, body := strings.ReplaceAll(request[1], "@", name), strings.ReplaceAll(request[2], "@", name)
			if got := w.do(request[0], path, key, body).Body.String(); !strings.Contains(got, "is bound to the database sales") {
				t.Errorf("%s %s %s: got %s, want the binding as the reason", request[0], path, body, got)
			}
		}
	}
	for _, name := range []string{"canarydb", "absent"} {
		w.refused(w.do("POST", "/databases", key, `{"name":"`+name+`"}`), 403, "FUNCTION_NOT_ALLOWED")
		w.refused(w.do("DELETE", "/databases/"+name, key, ""), 403, "FUNCTION_NOT_ALLOWED")
		for _, query := range []string{"CREATE DATABASE @ IF NOT EXISTS", "DROP DATABASE @ IF EXISTS"} {
			w.refused(w.do("POST", "/cypher", key, `{"query":"`+strings.ReplaceAll(query, "@", name)+`"}`), 403, "FUNCTION_NOT_ALLOWED")
		}
	}
	for _, path := range []string{"/audit", "/keys", "/cluster/stats/self"} {
		w.refused(w.do("GET", path, key, ""), 403, "FUNCTION_NOT_ALLOWED")
	}
}
