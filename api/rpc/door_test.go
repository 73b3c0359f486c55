package rpc_test

import (
	"context"
	"io"
	"net"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/hivellm/nexus/api/admin/tenants"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/audit"
	"github.com/hivellm/nexus/api/frontend/socket"
	"github.com/hivellm/nexus/api/rpc"
	"github.com/hivellm/nexus/tenancy"
)

// Everything is asked of a follower. scripts/test/clients runs the SDK itself.
func TestDoor(t *testing.T) {
	cluster := start(t, 3, nil)
	for name, test := range map[string]func(*testing.T, *world){
		"Matrix": testMatrix, "Values": testValues, "Databases": testDatabases, "ExternalIDs": testExternalIDs,
		"Login": testLogin, "BadRequests": testBadRequests, "LongQueries": testLongQueries, "Quotas": testQuotas,
	} {
		t.Run(name, func(t *testing.T) { test(t, newWorld(t, cluster, cluster.Follower(t))) })
	}
}

type sample struct{ verb, permission, arguments, answer string }

// samples has a request for each verb that needs a key, in an order in which each succeeds only once.
var samples = []sample{
	{"PING", "health.read", ``, `"PONG"`},
	{"HEALTH", "health.read", ``, `"status":"ok"`},
	{"CYPHER", "cypher.write", `"CREATE (:A {x: $x})-[:R]->()", {"x": 1}`, `"nodes_created":2`},
	{"CYPHER", "cypher.read", `"MATCH (a:A) RETURN a.x", null`, `"rows":[[1]]`},
	{"CYPHER", "schema.write", `"CREATE INDEX i FOR (a:A) ON (a.x)"`, `"indexes_added":1`},
	{"LABELS", "schema.read", ``, `["A"]`},
	{"REL_TYPES", "schema.read", ``, `["R"]`},
	{"PROPERTY_KEYS", "schema.read", ``, `["x"]`},
	{"INDEXES", "schema.read", ``, `{"label":"A","name":"i","properties":["x"],"type":"RANGE"}`},
	{"NODE_CREATE_EXT", "cypher.write", `"{\"external_id\":\"str:a\"}"`, `Node created`},
	{"NODE_GET_BY_EXT_ID", "cypher.read", `"str:a"`, `"properties":{"_id":"str:a"}`},
	{"STATS", "stats.read", ``, `"node_count":3`},
	{"DB_CREATE", "database.write", `"more"`, `"success":true`},
	{"DB_LIST", "database.read", ``, `"name":"more"`},
	{"DB_USE", "database.read", `"more"`, `"success":true`},
	{"DB_CURRENT", "", ``, `"default"`},
	{"DB_DROP", "database.write", `"more"`, `"success":true`},
}

func TestVerbs_EachHasASampleAndIsInTheManual(t *testing.T) {
	manual := string(must(os.ReadFile("../../docs/reference/rpc.md")))
	for name, v := range rpc.Verbs {
		if open := name == "HELLO" || name == "AUTH" || name == "QUIT"; open == v.NeedsKey() || !open && !slices.ContainsFunc(samples, func(s sample) bool { return s.verb == name }) {
			t.Errorf("%s needs a function and a sample", name)
		}
		if !strings.Contains(manual, "`"+v.Usage(name)+"`") {
			t.Errorf("docs/reference/rpc.md lacks `%s`", v.Usage(name))
		}
	}
}

// testMatrix sends every verb as every kind of caller, and finds each refusal in the audit log.
func testMatrix(t *testing.T, w *world) {
	service, victim := w.node.Service, w.keyWith(func(tenancy.Permission) bool { return true })
	other, otherKey := w.cluster.Tenant(t, "suspended")
	stranger, wrong, revoked, suspended, operator := w.dial(), w.login("nx_live_x"), w.login(victim.Text), w.login(otherKey), w.login(w.cluster.OperatorKey)
	must(service.Components().Keys.Revoke(t.Context(), w.operator, victim.Record.ID))
	must(service.Components().Tenants.Update(t.Context(), w.operator, tenants.Change{ID: other.ID.String(), Status: new(tenancy.StatusSuspended)}))
	unrecorded := map[string]string{} // functions by key
	for _, s := range samples {
		stranger.send(s.verb, s.arguments)
		wrong.ask(s.verb, s.arguments, "INVALID_TOKEN")
		revoked.ask(s.verb, s.arguments, "INVALID_TOKEN")
		suspended.ask(s.verb, s.arguments, "TENANT_SUSPENDED")
		if s.permission != "" {
			lacking := w.keyWith(func(f tenancy.Permission) bool { return f.Name() != s.permission })
			w.login(lacking.Text).ask(s.verb, s.arguments, "FUNCTION_NOT_ALLOWED")
			unrecorded[lacking.Record.ID] = s.permission
		}
		if s.permission != "" && s.permission != "health.read" {
			operator.ask(s.verb, s.arguments, "FUNCTION_NOT_ALLOWED")
		}
		w.login(w.keyWith(func(f tenancy.Permission) bool { return f.Name() == s.permission }).Text).ask(s.verb, s.arguments, s.answer)
	}
	for range samples {
		stranger.expect("AUTHENTICATION_REQUIRED")
	}
	operator.ask("DB_USE", `"default"`, "FUNCTION_NOT_ALLOWED")
	from := uint64(0)
	apitest.WaitFor(t, "a record of every missing function", func() bool {
		page := must(w.node.Audit.Read(from, audit.Filter{}, audit.MaxPage))
		from = page.Next
		for _, e := range page.Entries {
			if e.Outcome == audit.Denied && e.TenantID == w.tenant && e.Function == unrecorded[e.KeyID] {
				delete(unrecorded, e.KeyID)
			}
		}
		return len(unrecorded) == 0
	})
}

func testValues(_ *testing.T, w *world) {
	c, plain := w.login(w.key), `[null,false,-1,-9223372036854775808,1.0,"Null",{"Int":[]}]`
	c.ask("cypher", `"RETURN $v", {"v":`+plain+`}`, `"rows":[[`+plain+`]]`)
	c.ask("CYPHER", `"RETURN date('2026-01-31'), point({x: 1, y: 2})"`, `[["2026-01-31",{"srid":7203,"x":1.0,"y":2.0}]]`)
	c.ask("CYPHER", `"CREATE p = (:A {x: 1})-[:R]->() RETURN p"`, `{"nodes":[{"elementId":"n:0","id":0,"labels":["A"],"properties":{"x":1}},`+
		`{"elementId":"n:1","id":1,"labels":[],"properties":{}}],"relationships":[{"elementId":"r:0","endNodeId":1,"id":0,"properties":{},"startNodeId":0,"type":"R"}]}`)
	c.ask("CYPHER", `"UNWIND [1, 0] AS i RETURN 1 / i"`, "QUERY_SEMANTIC")
	c.ask("CYPHER", `"MATCH (n) RETRUN n"`, "(line 1, column 11); did you mean RETURN?")
	c.ask("CYPHER", `"EXPLAIN MATCH (a:A) RETURN a"`, "Scan")
}

func testDatabases(t *testing.T, w *world) {
	c := w.login(w.key)
	c.ask("DB_USE", `"shop"`, "NOT_FOUND")
	c.ask("DB_USE", `""`, "BAD_REQUEST")
	c.ask("DB_CREATE", `"shop"`, "true")
	c.send("DB_USE", `"shop"`)
	c.send("CYPHER", `"CREATE (), (), ()"`)
	c.expect("selected")
	c.expect("nodes_created")
	c.ask("DB_DROP", `"shop"`, "switch to another one first")
	c.ask("CYPHER", `"SHOW DATABASE $name", {"name": "shop"}`, `"/databases/shop"`)
	c.ask("CYPHER", `"SHOW DATABASE $name", {"name": "none"}`, `"rows":[]`)
	c.ask("CYPHER", `"SHOW DATABASE $name"`, "PARAMETER_MISSING")
	c.ask("STATS", ``, `"node_count":3`)
	w.login(w.key).ask("STATS", ``, `"node_count":0`)
	blind := w.keyWith(func(f tenancy.Permission) bool { return f != tenancy.PermissionDatabaseRead })
	w.login(blind.Text).ask("CYPHER", `"SHOW DATABASE $name", {"name": "shop"}`, `"constituents"]`)
	_, other := w.cluster.Tenant(t, "another")
	apitest.Authenticate(t, w.node, other)
	c.ask("AUTH", `"`+other+`"`, "OK")
	c.ask("DB_CURRENT", ``, "default")
	c.ask("DB_USE", `"shop"`, "NOT_FOUND")
}

func testExternalIDs(t *testing.T, w *world) {
	c, created := w.login(w.key), 0
	for range 2 * rpc.MaxCalls {
		c.send("NODE_CREATE_EXT", strconv.Quote(`{"labels":["a) DELETE n //"],"properties":{"x":1,"_id":"other"},"external_id":"bytes:AB"}`))
	}
	for range 2 * rpc.MaxCalls {
		if !strings.Contains(c.receive(), "already exists") {
			created++
		}
	}
	if created != 1 {
		t.Errorf("%d requests with one external id were not refused, want 1", created)
	}
	for _, step := range [][3]string{
		{`{"properties":{"y":2},"external_id":"bytes:ab","conflict_policy":"match"}`, `"node_id":0`, `"x":1`},
		{`{"properties":{"y":2},"external_id":"bytes:ab","conflict_policy":"merge"}`, `"error":"The conflict policy`, `"x":1`},
		{`{"properties":{"y":2},"external_id":"bytes:ab","conflict_policy":"replace"}`, `"node_id":0`, `"y":2`},
		{`{"external_id":"bytes:abc"}`, `"error":"An external id`, `"y":2`},
		{`{"external_id":""}`, `"error":"An external id`, `"y":2`},
		{`{"label":"A"}`, `BAD_REQUEST`, `"y":2`},
		{`{"labels":[1]}`, `QUERY_TYPE`, `"y":2`},
		{`{`, `BAD_REQUEST`, `"y":2`},
		{`{}`, `Node created`, `"y":2`},
	} {
		c.ask("NODE_CREATE_EXT", strconv.Quote(step[0]), step[1])
		c.ask("NODE_GET_BY_EXT_ID", `"bytes:Ab"`, `"labels":["a) DELETE n //"],"properties":{"_id":"bytes:ab",`+step[2]+`}`)
	}
	c.ask("NODE_GET_BY_EXT_ID", `"str:none"`, `"node":null`)
}

func testLogin(_ *testing.T, w *world) {
	c := w.dial()
	c.ask("HELLO", `2`, "only version 1")
	c.ask("HELLO", `1`, `{"proto":1,"server":"nexus"}`)
	must(c.Write(append(frame(7, "PING", ``), frame(0, "AUTH", `"anyone", "`+w.key+`"`)...)))
	c.expect("OK")
	c.expect("PONG")
	c.ask("AUTH", `""`, "INVALID_TOKEN")
	c.ask("PING", ``, "INVALID_TOKEN")
	c.ask("QUIT", ``, "OK")
	c.expect("closed")
}

func TestLogin_IsOptionalWithAnOpenKey(t *testing.T) {
	var openKey tenancy.Secret
	cluster := start(t, 1, func(c *rpc.Config) { c.OpenKey = openKey })
	w := newWorld(t, cluster, cluster.Nodes[0])
	openKey = tenancy.NewSecret(w.key)
	w.restart()
	w.dial().ask("PING", ``, "PONG")
	w.login("wrong").ask("PING", ``, "INVALID_TOKEN")
}

func testBadRequests(_ *testing.T, w *world) {
	long := func(n int) string { return `"` + strings.Repeat("x", n) + `"` }
	w.dial().ask("AUTH", long(socket.MaxLoginMessage), "PAYLOAD_TOO_LARGE")
	c := w.login(w.key)
	c.ask("CYPHER", long(maxMessage), "PAYLOAD_TOO_LARGE")
	c.ask("CYPHER", `"RETURN size($s)", {"s":`+long(600_000)+`}`, "[[600000]]")
	c.ask("KNN_SEARCH", ``, `"KNN_SEARCH" is not supported`)
	for _, arguments := range []string{``, `1`, `null`, `"RETURN 1", []`, `"RETURN 1", {}, 1`} {
		c.ask("CYPHER", arguments, "CYPHER query:Str [parameters:Map]")
	}
	for _, garbage := range []string{"GET / HTTP/1.1\r\n\r\n", "\x00\x00\x00\x00", "\x01\x00\x00\x00\x90"} {
		c := w.dial()
		must(io.WriteString(c, garbage))
		c.expect("closed")
	}
}

// A long query holds up no other request, and ends with its connection or its server.
func testLongQueries(t *testing.T, w *world) {
	running := func(want bool) func() bool {
		return func() bool {
			list, _, err := w.node.Service.Activity().List(t.Context(), w.operator)
			return err == nil && len(list) > 0 == want
		}
	}
	defer w.restart() // for the other tests
	over, cancel := context.WithCancel(t.Context())
	cancel()
	for _, end := range []func(*client) error{(*client).Close, func(*client) error { return w.node.RPC.Shutdown(over) }} {
		c := w.login(w.key)
		c.send("CYPHER", `"UNWIND range(1, 100000) AS a UNWIND range(1, 100000) AS b WITH a, b WHERE a + b < 0 RETURN count(*)"`)
		apitest.WaitFor(t, "the query to run", running(true))
		c.ask("PING", ``, "PONG")
		if err := end(c); err != nil {
			t.Fatal(err)
		}
		apitest.WaitFor(t, "the query to end", running(false))
	}
}

func testQuotas(t *testing.T, w *world) {
	for code, limits := range map[string]tenancy.Limits{
		"STORAGE_QUOTA_EXCEEDED": {MaxNodes: tenancy.LimitOf(1)},
		"QUERY_LIMIT_EXCEEDED":   {MaxResultRows: tenancy.LimitOf(1)},
		"QUOTA_EXCEEDED":         {WritesPerMonth: tenancy.LimitOf(0)},
		"RATE_LIMIT_EXCEEDED":    {RequestsPerSecond: tenancy.LimitOf(0), Burst: tenancy.LimitOf(0)},
	} {
		w.tenant = must(w.node.Service.Components().Tenants.Create(t.Context(), w.operator, tenants.Spec{Name: code, Limits: limits})).ID.String()
		w.login(w.keyWith(func(tenancy.Permission) bool { return true }).Text).ask("CYPHER", `"UNWIND [1, 2] AS i CREATE () RETURN i"`, code)
	}
}

// Whatever a client sends, it gets well-formed responses and no internal error, and its connection ends.
func FuzzSession(f *testing.F) {
	for _, s := range samples {
		f.Add(append(frame(1, s.verb, s.arguments), frame(2, "QUIT", ``)...))
	}
	cluster := start(f, 1, nil)
	shared := newWorld(f, cluster, cluster.Nodes[0])
	f.Fuzz(func(t *testing.T, sent []byte) {
		c := (&world{t: t, node: shared.node}).login(shared.key)
		_, _ = c.Write(sent) // the server may hang up before the end
		_ = c.Conn.(*net.TCPConn).CloseWrite()
		for got := ""; got != "closed"; got = c.receive() {
			if strings.HasPrefix(got, "INTERNAL") {
				t.Error(got)
			}
		}
	})
}

func TestCypher_TakesManyValuesThroughAFollower(t *testing.T) {
	cluster := start(t, 2, nil)
	w := newWorld(t, cluster, cluster.Follower(t))
	w.login(w.key).ask("CYPHER", `"CREATE (n {list: $l}) RETURN size(n.list)", {"l":[`+strings.Repeat("1,", 70_000)+`1]}`, "[[70001]]")
}
