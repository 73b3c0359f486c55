package rest_test

import (
	"context"
	"crypto/rand"
	"fmt"
	"hash/crc32"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/labstack/echo/v4"

	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/audit"
	"github.com/hivellm/nexus/api/rest"
	"github.com/hivellm/nexus/tenancy"
)

// sample is a valid request for a route: its path with parameters filled in, a body, the expected status, and a check
// of its effect.
type sample struct {
	path, body string
	status     int
	check      func(w *world, a answer)
}

// samples returns the sample of a route. Every route must have one.
func samples(w *world, method, path string) (sample, bool) {
	if strings.HasPrefix(path, pathNeo4j) {
		return neo4jSample(path), true
	}
	id := func(a answer) string { return a.text("id") }
	switch method + " " + path {
	case "POST /cypher":
		return sample{path, `{"query":"CREATE (p:Person) RETURN 1 AS x"}`, 200, func(w *world, a answer) { wantNumber(w, a.fields["stats"], "nodes_created", "1") }}, true
	case "POST /tx", "POST /tx/:id", "POST /tx/:id/commit", "DELETE /tx/:id":
		return txSample(w, method, path), true
	case "POST /data/nodes":
		return sample{path, `{"labels":["Zone"],"external_id":"str:a"}`, 200, func(w *world, a answer) { wantIn(w, a, "Node created") }}, true
	case "GET /data/nodes/by-external-id":
		return sample{path + "?external_id=str:a", "", 200, func(w *world, a answer) { wantIn(w, a, `"labels":["Zone"]`) }}, true
	case "POST /mcp":
		return sample{path, `{"jsonrpc":"2.0","id":1,"method":"tools/list"}`, 200, func(w *world, a answer) { wantIn(w, a, `"tools":[]`) }}, true
	case "GET /mcp", "DELETE /mcp":
		return sample{path, "", 405, func(w *world, a answer) { wantIn(w, a, "METHOD_NOT_ALLOWED") }}, true
	case "GET /databases":
		return sample{path, "", 200, func(w *world, a answer) { wantIn(w, a, `"default"`) }}, true
	case "POST /databases":
		return sample{path, `{"name":"made"}`, 201, func(w *world, _ answer) {
			wantIn(w, w.want(w.do("GET", "/databases", w.keyA, ""), 200), `"made"`)
		}}, true
	case "DELETE /databases/:name":
		return sample{"/databases/made", "", 204, func(w *world, _ answer) {
			if list := w.want(w.do("GET", "/databases", w.keyA, ""), 200); strings.Contains(list.raw, `"made"`) {
				w.t.Errorf("the deleted database is still listed: %s", list.raw)
			}
		}}, true
	case "GET /schema", "GET /schema/labels":
		return sample{path, "", 200, func(w *world, a answer) { wantIn(w, a, `"Person"`) }}, true
	case "POST /ingest":
		return sample{path, ":LABEL\nPerson\n", 200, func(w *world, a answer) { wantNumber(w, a.fields, "nodes", "1") }}, true
	case "POST /ingest/check":
		return sample{path + "?nodes=1", "", 200, func(_ *world, a answer) { a.text("identity") }}, true
	case "POST /ingest/steps":
		return sample{path, "\x01\x02\x04\x00", 200, func(w *world, a answer) { wantNumber(w, a.fields, "nodes", "1") }}, true
	case "GET /export":
		return sample{path + "?only=nodes", "", 200, func(w *world, a answer) { wantIn(w, a, `"labels":["Person"]`) }}, true
	case "POST /changes":
		w.cypher(w.keyA, "ALTER DATABASE neo4j SET OPTION txLogEnrichment 'FULL'")
		w.cypher(w.keyA, "CREATE (:Captured)")
		w.cypher(w.keyA, "MATCH (c:Captured) DELETE c")
		return sample{path, `{"after":"earliest"}`, 200, func(w *world, a answer) { wantIn(w, a, `"labels":["Captured"]`) }}, true
	case "GET /admin/changes":
		return sample{path, "", 200, func(w *world, a answer) { wantIn(w, a, `"databases":[`) }}, true
	case "GET /schema/rel_types":
		return sample{path, "", 200, func(w *world, a answer) { wantIn(w, a, `"relationship_types":[`) }}, true
	case "GET /schema/indexes":
		return sample{path, "", 200, func(w *world, a answer) { wantIn(w, a, `"indexes":[`) }}, true
	case "GET /stats":
		return sample{path, "", 200, func(w *world, a answer) { wantIn(w, a, `"labels":{"Person":`) }}, true
	case "GET /keys":
		return sample{path, "", 200, func(w *world, a answer) {
			wantIn(w, a, keyID(w.keyA))
			for _, hidden := range []string{secretOf(w.keyA), keyID(w.keyB), keyID(w.operator)} {
				if strings.Contains(a.raw, hidden) {
					w.t.Errorf("a tenant's list of keys shows %s", hidden)
				}
			}
		}}, true
	case "POST /keys/derived":
		return sample{path, `{"name":"agent"}`, 201, func(w *world, a answer) { w.refused(w.do("GET", path, a.text("key"), ""), 403, "FUNCTION_NOT_ALLOWED") }}, true
	case "GET /keys/derived":
		return sample{path, "", 200, func(w *world, a answer) { wantIn(w, a, `"keys":[]`) }}, true
	case "DELETE /keys/derived/:id": // of another key
		return sample{"/keys/derived/" + keyID(w.derive(w.keyA, "").text("key")), "", 404, func(w *world, a answer) { wantIn(w, a, "no such key") }}, true
	case "GET /cluster/stats/self":
		return sample{path, "", 200, func(w *world, a answer) { wantIn(w, a, `"tenant_id":"`+w.tenantA+`"`) }}, true
	case "GET /", "GET /health":
		return sample{path, "", 200, func(w *world, a answer) { wantIn(w, a, `"node":"n1"`) }}, true
	case "GET /openapi.json":
		return sample{path, "", 200, func(w *world, a answer) { wantIn(w, a, `"/tx/{id}/commit":{"post":`) }}, true
	case "GET /ready":
		return sample{path, "", 200, func(w *world, a answer) { wantIn(w, a, `"ready":true`) }}, true
	case "GET /cluster/status":
		return sample{path, "", 200, func(w *world, a answer) { wantIn(w, a, `"cluster_id":"`+w.cluster.ID+`"`) }}, true
	case "GET /cluster/doctor":
		return sample{path, "", 200, func(w *world, a answer) { wantIn(w, a, `"check":"quorum","result":"ok"`) }}, true
	case "GET /cluster/debug":
		return sample{path, "", 200, func(w *world, a answer) { wantIn(w, a, `"name":"n1"`) }}, true
	case "GET /cluster/members":
		return sample{path, "", 200, func(w *world, a answer) { wantIn(w, a, `"role":"leader"`) }}, true
	case "GET /cluster/digest":
		return sample{path, "", 200, func(w *world, a answer) { wantIn(w, a, `"tenant_id":"`+w.tenantA+`"`) }}, true
	case "GET /cluster/erasure", "POST /cluster/erasure":
		return sample{path, "", 200, func(w *world, a answer) { wantIn(w, a, `"erased_through":`) }}, true
	case "POST /cluster/expiry/resume":
		return sample{path, "", 200, func(w *world, a answer) { wantIn(w, a, `"was_paused":false`) }}, true
	case "POST /cluster/time":
		return sample{path, "", 200, func(w *world, a answer) { wantIn(w, a, `"previous":`) }}, true
	case "GET /cluster/limits":
		return sample{path, "", 200, func(w *world, a answer) { wantIn(w, a, `"max_database_bytes":`) }}, true
	case "PATCH /cluster/limits":
		return sample{path, `{"max_database_bytes":8589934592}`, 200, func(w *world, _ answer) {
			wantIn(w, w.want(w.do("GET", path, w.operator, ""), 200), `"max_database_bytes":8589934592`)
		}}, true
	case "POST /cluster/leader":
		return sample{path, `{"node":"n1"}`, 200, func(w *world, a answer) { wantIn(w, a, `"node":"n1"`) }}, true
	case "POST /cluster/upgrade": // one member is dead
		return sample{path, "", 409, func(w *world, a answer) { wantIn(w, a, "does not answer") }}, true
	case "GET /cluster/members/:id/drain", "POST /cluster/members/:id/drain", "DELETE /cluster/members/:id/drain", "DELETE /cluster/members/:id":
		return memberSample(w, method, path), true
	case "GET /admin/tenants", "GET /admin/tenants/:id":
		return sample{strings.ReplaceAll(path, ":id", w.tenantB), "", 200, func(w *world, a answer) { wantIn(w, a, `"name":"`+w.nameB+`"`) }}, true
	case "GET /admin/plans", "POST /admin/plans", "PATCH /admin/plans/:name", "DELETE /admin/plans/:name":
		return planSample(w, method), true
	case "POST /migrations":
		return sample{path, `{"scripts":[{"name":"first","text":"RETURN 1"}],"baseline":"first"}`, 200, func(w *world, _ answer) {
			wantIn(w, w.want(w.do("GET", path, w.keyA, ""), 200), `"name":"first"`)
		}}, true
	case "GET /migrations", "GET /admin/tenants/:id/migrations":
		return sample{strings.Replace(path, ":id", w.tenantB, 1), "", 200, func(w *world, a answer) { wantIn(w, a, `"scripts":[`) }}, true
	case "GET /admin/top/queries":
		return sample{path, "", 200, func(w *world, a answer) { wantIn(w, a, `"shapes":[`) }}, true
	case "GET /admin/top":
		return sample{path + "?limit=10000", "", 200, func(w *world, a answer) { wantIn(w, a, `"name":"`+w.nameB+`"`) }}, true
	case "GET /admin/tenants/:id/usage":
		return sample{"/admin/tenants/" + w.tenantB + "/usage", "", 200, func(w *world, a answer) { wantIn(w, a, `"tenant_id":"`+w.tenantB+`"`) }}, true
	case "GET /admin/tenants/:id/keys":
		return sample{"/admin/tenants/" + w.tenantB + "/keys", "", 200, func(w *world, a answer) { wantIn(w, a, keyID(w.keyB)) }}, true
	case "POST /admin/tenants":
		return sample{path, `{"name":"fresh","limits":{"max_nodes":5,"burst":null}}`, 201, func(w *world, a answer) {
			wantIn(w, w.want(w.do("GET", "/admin/tenants/"+id(a), w.operator, ""), 200), `"max_nodes":5`)
		}}, true
	case "PATCH /admin/tenants/:id":
		return sample{"/admin/tenants/" + w.tenantB, `{"limits":{"max_nodes":7}}`, 200, func(w *world, a answer) { wantIn(w, a, `"max_nodes":7`) }}, true
	case "DELETE /admin/tenants/:id":
		return sample{"/admin/tenants/" + w.spare(), "", 204, func(*world, answer) {}}, true
	case "POST /admin/tenants/:id/suspend":
		return sample{"/admin/tenants/" + w.tenantB + "/suspend", "", 200, func(w *world, _ answer) {
			w.refused(w.do("GET", "/health", w.keyB, ""), 403, "TENANT_SUSPENDED")
		}}, true
	case "POST /admin/tenants/:id/resume":
		return sample{"/admin/tenants/" + w.tenantB + "/resume", "", 200, func(w *world, _ answer) {
			w.want(w.do("GET", "/health", w.keyB, ""), 200)
		}}, true
	case "GET /admin/backup", "GET /admin/tenants/:id/export":
		return backupSample(w, path), true
	case "GET /admin/tenants/:id/restores", "POST /admin/tenants/:id/restores", "POST /admin/tenants/:id/restores/:restore/import",
		"POST /admin/tenants/:id/restores/:restore/swap", "DELETE /admin/tenants/:id/restores/:restore":
		return restoreSample(w, method, path), true
	case "POST /admin/imports", "POST /admin/tenants/:id/restores/:restore/admit":
		return tenantImportSample(w, path), true
	case "GET /admin/cells": // the cluster stays a single one; package scripts/test/virtual has cells
		return sample{path, "", 200, func(w *world, a answer) { wantIn(w, a, `"cells":[]`) }}, true
	case "GET /admin/moves":
		return sample{path, "", 200, func(w *world, a answer) { wantIn(w, a, `"moves":[]`) }}, true
	case "POST /admin/cells":
		return sample{path, `{"name":"home"}`, 409, func(w *world, a answer) { wantIn(w, a, "the first cell") }}, true
	case "POST /admin/tenants/:id/resolve":
		return sample{strings.Replace(path, ":id", w.tenantB, 1), `{"action":"discard"}`, 404, func(w *world, a answer) { wantIn(w, a, "not a cell") }}, true
	case "POST /cluster/cell":
		return sample{path, `{"token":"nxc_"}`, 400, func(w *world, a answer) { wantIn(w, a, "not a token") }}, true
	case "PATCH /admin/cells/:name", "POST /admin/tenants/:id/move":
		return sample{strings.NewReplacer(":id", w.tenantB, ":name", "east").Replace(path), "{}", 404, func(w *world, a answer) { wantIn(w, a, "not a cell") }}, true
	case "DELETE /admin/cells/:name", "DELETE /cluster/cell", "GET /admin/tenants/:id/move", "DELETE /admin/tenants/:id/move":
		return sample{strings.NewReplacer(":id", w.tenantB, ":name", "east").Replace(path), "", 404, func(w *world, a answer) { wantIn(w, a, "not a cell") }}, true
	case "GET /cluster/certificates":
		return sample{path, "", 200, func(w *world, a answer) { wantIn(w, a, "BEGIN CERTIFICATE") }}, true
	case "POST /cluster/certificates":
		body := `{"authority":"x","nodes":["` + w.cluster.Nodes[0].Raft.Self().ID + `"],"certificates":["x"]}`
		return sample{path, body, 200, func(w *world, a answer) { wantIn(w, a, `"refusal":"expected one certificate`) }}, true
	case "POST /cluster/invitations":
		body := `{"ticket_sha256":"` + strings.Repeat("A", 43) + `=","sealed":"AAAA"}`
		return sample{path, body, 201, func(w *world, a answer) { wantIn(w, a, w.cluster.Nodes[0].Raft.Self().Peer) }}, true
	case "GET /cluster/invitations/settings":
		return sample{path, "", 200, func(w *world, a answer) { wantIn(w, a, `"sealed"`) }}, true
	case "POST /admin/tenants/:id/import":
		return importSample(w), true
	case "GET /admin/keys", "GET /admin/keys/:id":
		return sample{strings.ReplaceAll(path, ":id", keyID(w.keyA)), "", 200, func(w *world, a answer) {
			wantIn(w, a, keyID(w.keyA))
			if strings.Contains(a.raw, secretOf(w.keyA)) {
				w.t.Error("a listing shows a secret")
			}
		}}, true
	case "POST /admin/keys":
		return sample{path, `{"tenant_id":"` + w.tenantA + `","name":"n","allowed_functions":["health.read"]}`, 201, func(w *world, a answer) {
			w.want(w.do("GET", "/health", a.text("key"), ""), 200)
			w.refused(w.do("GET", "/stats", a.text("key"), ""), 403, "FUNCTION_NOT_ALLOWED")
		}}, true
	case "POST /admin/keys/:id/revoke":
		victim := w.key(`{"tenant_id":"` + w.tenantA + `","name":"victim"}`).text("key")
		return sample{"/admin/keys/" + keyID(victim) + "/revoke", "", 200, func(w *world, _ answer) {
			w.refused(w.do("GET", "/health", victim, ""), 401, "INVALID_TOKEN")
		}}, true
	case "POST /admin/keys/:id/rotate":
		old := w.key(`{"tenant_id":"` + w.tenantA + `","name":"old"}`).text("key")
		return sample{"/admin/keys/" + keyID(old) + "/rotate", `{"grace_seconds":0}`, 201, func(w *world, a answer) {
			w.want(w.do("GET", "/health", a.text("key"), ""), 200)
			w.refused(w.do("GET", "/health", old, ""), 401, "INVALID_TOKEN")
		}}, true
	case "GET /audit":
		return sample{path, "", 200, func(w *world, a answer) {
			wantIn(w, a, `"tenant_id":"`+w.tenantA+`"`)
			if strings.Contains(a.raw, `"tenant_id":"`+w.tenantB+`"`) || strings.Contains(a.raw, `"hash"`) || strings.Contains(a.raw, `"tenant_id":null`) {
				w.t.Errorf("the tenant's audit log shows other tenants or the chain: %s", a.raw)
			}
		}}, true
	case "GET /admin/audit":
		return sample{path + "?limit=1000", "", 200, func(w *world, a answer) {
			wantIn(w, a, `"tenant_id":"`+w.tenantA+`"`)
			wantIn(w, a, `"function":"authenticate"`)
			wantIn(w, a, `"prev":"`)
		}}, true
	case "GET /admin/audit/heads":
		return sample{path, "", 200, func(w *world, a answer) { wantIn(w, a, `"admin_chain":"`) }}, true
	case "GET /metrics", "GET /metrics/tenants":
		return sample{path, "", 200, nil}, true
	case "GET /admin/queries", "GET /admin/queries/:id", "DELETE /admin/queries/:id":
		return querySample(w, method, path), true
	}
	return sample{}, false
}

// headersOf returns the headers that a route requires; only MCP has any.
func headersOf(r rest.Route) []string {
	if r.Path() != pathAgents {
		return nil
	}
	return []string{"Content-Type", "application/json", "Accept", "application/json, text/event-stream"}
}

// querySample uses a long query that is listed, shown and killed.
func querySample(w *world, method, path string) sample {
	id := w.endless()
	switch method + " " + path {
	case "GET /admin/queries":
		return sample{path, "", 200, func(w *world, a answer) {
			wantIn(w, a, `"id":"`+id+`"`)
			if strings.Contains(a.raw, "UNWIND") {
				w.t.Errorf("the list shows the text of a query: %s", a.raw)
			}
		}}
	case "DELETE /admin/queries/:id":
		return sample{"/admin/queries/" + id, "", 204, func(w *world, _ answer) {
			apitest.WaitFor(w.t, "the killed query to end", func() bool { return w.do("GET", "/admin/queries/"+id, w.operator, "").Code == 404 })
		}}
	}
	return sample{"/admin/queries/" + id, "", 200, func(w *world, a answer) { wantIn(w, a, `"tenant_id":"`+w.tenantA+`"`) }}
}

// endless starts a query of tenant A that runs until it is killed or the test ends, and returns its id.
func (w *world) endless() (id string) {
	w.t.Helper()
	ctx, leave := context.WithCancel(context.Background())
	var client sync.WaitGroup
	client.Go(func() {
		body := `{"query":"UNWIND [600000] AS ms CALL apoc.util.sleep(ms) RETURN ms"}`
		request := httptest.NewRequestWithContext(ctx, "POST", "/cypher", strings.NewReader(body))
		request.Header.Set("X-API-Key", w.keyA)
		w.server.Handler().ServeHTTP(httptest.NewRecorder(), request)
	})
	w.t.Cleanup(func() {
		leave()
		client.Wait()
	})
	apitest.WaitFor(w.t, "the endless query to run", func() bool {
		list := w.want(w.do("GET", "/admin/queries", w.operator, ""), 200)
		for _, query := range list.fields["queries"].([]any) {
			query := query.(map[string]any)
			fingerprint, _ := query["fingerprint"].(string) // the preparation of a query is listed too, under another id and without one
			if fingerprint != "" && (query["state"] == "running" || query["state"] == "paused") {
				id, _ = query["id"].(string)
			}
		}
		return id != ""
	})
	return id
}

// memberSample uses a dead learner: a drain is started and cancelled, then the learner is removed.
func memberSample(w *world, method, path string) sample {
	id := w.cluster.Ghost(w.t)
	drain := "/cluster/members/" + id + "/drain"
	wantState := func(w *world, state string) {
		wantIn(w, w.want(w.do("GET", drain, w.operator, ""), 200), `"state":"`+state+`"`)
	}
	switch method + " " + path {
	case "POST /cluster/members/:id/drain":
		return sample{drain, "", 202, func(w *world, _ answer) { wantState(w, "draining") }}
	case "DELETE /cluster/members/:id/drain":
		w.want(w.do("POST", drain, w.operator, ""), 202)
		return sample{drain, "", 200, func(w *world, _ answer) { wantState(w, "none") }}
	case "DELETE /cluster/members/:id":
		return sample{"/cluster/members/" + id, "", 200, func(w *world, _ answer) {
			wantState(w, "removed")
			if list := w.want(w.do("GET", "/cluster/members", w.operator, ""), 200); strings.Contains(list.raw, id) {
				w.t.Errorf("the removed member is still listed: %s", list.raw)
			}
		}}
	}
	return sample{drain, "", 200, func(w *world, a answer) { wantIn(w, a, `"state":"none"`) }}
}

// spare creates a tenant to delete.
func (w *world) spare() string {
	id, _ := w.tenant(fmt.Sprintf("spare%d", len(w.want(w.do("GET", "/admin/tenants", w.operator, ""), 200).raw)))
	return id
}

func wantIn(w *world, a answer, text string) {
	w.t.Helper()
	if !strings.Contains(a.raw, text) {
		w.t.Errorf("want %s in %s", text, a.raw)
	}
}

func wantNumber(w *world, in any, name, number string) {
	w.t.Helper()
	members, ok := in.(map[string]any)
	if !ok || fmt.Sprint(members[name]) != number {
		w.t.Errorf("want %s = %s in %v", name, number, in)
	}
}

func keyID(key string) string { return strings.Split(key, "_")[2] }

func secretOf(key string) string { return strings.Split(key, "_")[3][:tenancy.KeySecretLength] }

// cell is a kind of caller, and the error that it must get.
type cell struct {
	name, key string
	status    int
	code      string
}

func planSample(w *world, method string) sample {
	const plans = "/admin/plans"
	name := rand.Text()
	create, named := `{"name":"`+name+`"}`, func(w *world, a answer) { wantIn(w, a, name) }
	if method == "POST" {
		return sample{plans, create, 201, named}
	}
	w.want(w.do("POST", plans, w.operator, create), 201)
	switch method {
	case "PATCH":
		return sample{plans + "/" + name, `{"limits":{"burst":7}}`, 200, func(w *world, a answer) { wantIn(w, a, `"burst":7`) }}
	case "DELETE":
		return sample{plans + "/" + name, "", 204, func(w *world, _ answer) { w.want(w.do("DELETE", plans+"/"+name, w.operator, ""), 404) }}
	}
	return sample{plans, "", 200, named}
}

// testLaw5 sends a request of every kind of caller to every route that echo serves, and compares with the table.
func testLaw5(t *testing.T, w *world) {
	w.cypher(w.keyA, "CREATE (p:Person {note: '"+privateText+"'}) RETURN 1 AS x")
	w.cypher(w.keyB, "CREATE (:Note {text: '"+privateText+"'})")
	served := w.server.Echo().Routes()
	slices.SortFunc(served, func(a, b *echo.Route) int {
		return strings.Compare(orderOf(a.Method, a.Path), orderOf(b.Method, b.Path))
	})
	checked := 0
	for _, r := range served {
		row, ok := listed(r)
		if !ok {
			t.Fatalf("%s %s is served but not in the table", r.Method, r.Path)
		}
		if row.Permission().Authenticator() == tenancy.ByHubSignature {
			checked += w.walkSigned(row)
			continue
		}
		checked += w.walk(row)
	}
	if len(served) != len(rest.Routes) {
		t.Errorf("%d routes are served, want the %d of the table", len(served), len(rest.Routes))
	}
	w.recorded()
	t.Logf("%d routes, %d cells, %d refusals in the audit log", len(served), checked, len(w.refusals))
}

// recorded waits until every refusal is in the audit log. Beyond a few of a kind, one record has their number.
func (w *world) recorded() {
	w.t.Helper()
	missing := map[string]bool{}
	for _, id := range w.refusals {
		missing[id] = true
	}
	combined := int64(0)
	from := uint64(0)
	apitest.WaitFor(w.t, "a record of every refusal", func() bool {
		page, err := w.cluster.Nodes[0].Audit.Read(from, audit.Filter{}, audit.MaxPage)
		if err != nil {
			w.t.Fatal(err)
		}
		from = page.Next
		for _, e := range page.Entries {
			if missing[e.RequestID] && e.Outcome != audit.Denied {
				w.t.Errorf("a refusal is recorded as %+v, want the outcome denied", e)
			}
			delete(missing, e.RequestID)
			if e.Object == "more of the same" {
				combined += e.Rows
			}
		}
		return int64(len(missing)) <= combined
	})
}

// listed returns the table's row of a route that echo serves.
func listed(served *echo.Route) (rest.Route, bool) {
	i := slices.IndexFunc(rest.Routes, func(row rest.Route) bool { return row.Method() == served.Method && row.Path() == served.Path })
	if i < 0 {
		return rest.Route{}, false
	}
	return rest.Routes[i], true
}

// walkSigned checks a route that HiveHub signs: no key gives access.
func (w *world) walkSigned(r rest.Route) (checked int) {
	w.t.Helper()
	for name, key := range map[string]string{"no key": "", "a tenant": w.keyA, "the operator": w.operator} {
		checked++
		recorder := w.do(r.Method(), r.Path(), key, `{"type":"user.suspended","id":"u"}`, "X-Hivehub-Signature", strings.Repeat("0", 64), "X-Hivehub-Timestamp", "1", "X-Hivehub-Nonce", strings.Repeat("n", 16))
		if recorder.Code != 401 || !strings.Contains(recorder.Body.String(), `"code":"INVALID_TOKEN"`) {
			w.t.Errorf("%s %s, %s: status %d %s, want 401 INVALID_TOKEN", r.Method(), r.Path(), name, recorder.Code, recorder.Body)
		}
	}
	return checked
}

func TestRoutes_EachHasAFunctionOfAKey(t *testing.T) {
	for _, r := range rest.Routes {
		if r.Permission().IsZero() || (r.Permission().Authenticator() != tenancy.ByKey && r.Permission().Authenticator() != tenancy.ByHubSignature) || !r.HasHandler() {
			t.Errorf("%s %s has no handler, or no function that a key or a signature can grant", r.Method(), r.Path())
		}
	}
	e := echo.New()
	if _, ok := listed(e.GET("/extra", echo.NotFoundHandler)); ok {
		t.Error("a route that is not in the table counts as listed, so testLaw5 cannot fail")
	}
}

// orderOf returns a sort key, so that a database is created before it is deleted, and a tenant suspended before it is
// resumed.
func orderOf(method, path string) string {
	late := map[string]string{"DELETE": "9", "GET": "5"}[method]
	if late == "" {
		late = "3"
	}
	if strings.HasSuffix(path, "/resume") {
		late = "4"
	}
	return late + path
}

const privateText = "only for its tenant"

var wayToData = regexp.MustCompile(privateText + `|nx_(live|test|op)_\w{40}|nxc_\w|PRIVATE KEY`)

// walk checks one route with every kind of caller.
func (w *world) walk(r rest.Route) (checked int) {
	w.t.Helper()
	s, ok := samples(w, r.Method(), r.Path())
	if !ok {
		w.t.Fatalf("%s %s has no sample", r.Method(), r.Path())
	}
	cells := w.cells(r)
	before := w.digests()
	for _, c := range cells {
		checked++
		recorder := w.do(r.Method(), s.path, c.key, s.body, headersOf(r)...)
		w.refusals = append(w.refusals, recorder.Header().Get(headerRequestID))
		if strings.HasPrefix(r.Path(), pathNeo4j) {
			c.status, c.code = neo4jRefusal(r, c)
		}
		if recorder.Code != c.status || !strings.Contains(recorder.Body.String(), `"code":"`+c.code+`"`) {
			w.t.Errorf("%s %s, %s: status %d %s, want %d %s", r.Method(), r.Path(), c.name, recorder.Code, recorder.Body, c.status, c.code)
		}
	}
	if after := w.digests(); after != before {
		w.t.Errorf("%s %s: a refused request changed data", r.Method(), r.Path())
	}
	allowed := w.do(r.Method(), s.path, w.exactly(r), s.body, headersOf(r)...)
	if allowed.Code != s.status {
		w.t.Errorf("%s %s with the right function: status %d %s, want %d", r.Method(), r.Path(), allowed.Code, allowed.Body, s.status)
		return checked + 1
	}
	// SECURITY.md: without backup and key.write, an operator gets no data, nor a key or token that leads to it.
	if f := permissionOf(r); f.Administrative() && f != tenancy.PermissionBackup && f != tenancy.PermissionKeyWrite {
		if found := wayToData.FindString(allowed.Body.String()); found != "" {
			w.t.Errorf("%s %s shows %q to a key with only %s", r.Method(), r.Path(), found, f.Name())
		}
	}
	if s.check != nil {
		s.check(w, w.want(allowed, s.status))
	}
	return checked + 1
}

// cells lists the callers that a route must refuse.
func (w *world) cells(r rest.Route) []cell {
	needs := permissionOf(r)
	rights := w.rights(needs)
	revoked := w.key(rights.body(nil)).text("key")
	w.want(w.do("POST", "/admin/keys/"+keyID(revoked)+"/revoke", w.operator, ""), 200)
	suspendedID, suspended := w.tenant("suspended-" + strings.NewReplacer("/", "-", ":", "").Replace(strings.ToLower(r.Method())+r.Path()))
	w.want(w.do("POST", "/admin/tenants/"+suspendedID+"/suspend", w.operator, ""), 200)
	none, most := []string{}, w.allBut(needs)
	cells := []cell{
		{"no key", "", 401, "AUTHENTICATION_REQUIRED"},
		{"malformed", "nx_live_x", 401, "INVALID_TOKEN"},
		{"unknown", unknownKey(w.t, rights.kind), 401, "INVALID_TOKEN"},
		{"wrong secret", withSecret(w.t, w.keyA), 401, "INVALID_TOKEN"},
		{"changed kind", asKind(w.keyA, "test"), 401, "INVALID_TOKEN"},
		{"revoked", revoked, 401, "INVALID_TOKEN"},
		{"expired", w.key(strings.TrimSuffix(rights.body(nil), "}") + `,"expires_at":"` + past() + `"}`).text("key"), 401, "INVALID_TOKEN"},
		{"suspended tenant", suspended, 403, "TENANT_SUSPENDED"},
	}
	if needs == tenancy.PermissionAnyKey { // each MCP tool has its own function: see TestTools_Walk in mcp
		return cells
	}
	cells = append(cells, []cell{
		{"no function", w.key(rights.body(&none)).text("key"), 403, "FUNCTION_NOT_ALLOWED"},
		{"all other functions", w.key(rights.body(&most)).text("key"), 403, "FUNCTION_NOT_ALLOWED"},
	}...)
	if needs != tenancy.PermissionHealthRead && needs != tenancy.PermissionKeyDerive {
		cells = append(cells, cell{"a scope's functions", w.derive(w.keyA, `,"scope":"ann"`).text("key"), 403, "FUNCTION_NOT_ALLOWED"})
	}
	if addsCell(r) {
		cells = append(cells, cell{"no way to data", w.key(rights.body(&[]string{needs.Name()})).text("key"), 403, "FUNCTION_NOT_ALLOWED"})
	}
	if needs.Administrative() {
		cells = append(cells, cell{"a tenant", w.keyA, 403, "FUNCTION_NOT_ALLOWED"})
	} else if needs != tenancy.PermissionHealthRead {
		cells = append(cells, cell{"the operator", w.operator, 403, "FUNCTION_NOT_ALLOWED"})
	}
	return cells
}

// functionOf returns the function that a route's sample needs.
func permissionOf(r rest.Route) tenancy.Permission {
	if r.Permission() == tenancy.PermissionByPlan {
		return tenancy.PermissionCypherWrite
	}
	return r.Permission()
}

// rights describes the keys that can have a function: the JSON field of their owner, and their kind.
type rights struct{ owner, kind string }

func (w *world) rights(f tenancy.Permission) rights {
	if f.Administrative() {
		return rights{`"role":"operator"`, "op"}
	}
	return rights{`"tenant_id":"` + w.tenantA + `"`, "live"}
}

// body returns the body of POST /admin/keys; nil means that allowed_functions is absent.
func (r rights) body(functions *[]string) string {
	if functions == nil {
		return `{` + r.owner + `,"name":"k"}`
	}
	list := ""
	if len(*functions) > 0 {
		list = `"` + strings.Join(*functions, `","`) + `"`
	}
	return `{` + r.owner + `,"name":"k","allowed_functions":[` + list + `]}`
}

// allBut lists the other functions of the same role.
func (w *world) allBut(f tenancy.Permission) (names []string) {
	for _, other := range tenancy.Permissions() {
		if other != f && other.Grantable() && other.Administrative() == f.Administrative() {
			names = append(names, other.Name())
		}
	}
	return names
}

// exactly creates a key with only a route's function.
func (w *world) exactly(r rest.Route) string {
	f := permissionOf(r)
	only := []string{f.Name()}
	if f == tenancy.PermissionAnyKey {
		only = []string{}
	} else if addsCell(r) {
		only = append(only, "backup")
	}
	return w.key(w.rights(f).body(&only)).text("key")
}

func addsCell(r rest.Route) bool {
	return r.Method() == "POST" && (r.Path() == "/admin/cells" || r.Path() == "/cluster/cell")
}

func unknownKey(t testing.TB, kind string) string {
	t.Helper()
	key, _, err := tenancy.NewKeySecret(tenancy.KeyKind(kind), make([]byte, tenancy.KeyIDBytes), make([]byte, tenancy.KeySecretBytes))
	if err != nil {
		t.Fatal(err)
	}
	return key.Reveal()
}

// withSecret returns a key with the same id and another secret.
func withSecret(t testing.TB, key string) string {
	t.Helper()
	head := key[:strings.LastIndexByte(key, '_')+1]
	return signed(head + strings.Repeat("A", tenancy.KeySecretLength))
}

// asKind returns the same key with another kind.
func asKind(key, kind string) string {
	parts := strings.Split(key, "_")
	return signed("nx_" + kind + "_" + parts[2] + "_" + parts[3][:tenancy.KeySecretLength])
}

// signed appends the checksum: CRC-32 in base 62, six digits.
func signed(text string) string {
	const alphabet = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"
	sum := crc32.ChecksumIEEE([]byte(text))
	var digits [6]byte
	for i := range digits {
		digits[len(digits)-1-i] = alphabet[sum%62]
		sum /= 62
	}
	return text + string(digits[:])
}
