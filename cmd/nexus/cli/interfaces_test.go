package cli

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/hivellm/nexus/cmd/nexus/client"
	"github.com/hivellm/nexus/tenancy"
)

// compareInterfaces runs the same queries over HTTP, on the command line and as an MCP tool, with the key and the node
// of the environment. The rows, the usage and the audit records must be equal except for time, node, function, ids and
// duration.
func compareInterfaces(ts *testscript.TestScript, _ bool, _ []string) {
	node, err := client.New(client.Options{Addresses: []string{ts.Getenv("NEXUS_ADDR")}, Key: tenancy.NewSecret(ts.Getenv("NEXUS_API_KEY"))})
	ts.Check(err)
	ctx, cancel := context.WithTimeout(context.Background(), awaitTimeout)
	defer cancel()
	d := interfaces{ts, node, ctx}
	d.awaitQuiet()
	for _, query := range []string{
		"MATCH (p:Person)-[r]->(t) RETURN p, r, t.name ORDER BY id(p), id(r)", "UNWIND range(1, 3) AS x RETURN x, [x, null, 'a'] AS l, x / 2.0 AS f",
		"CREATE (n:Thrice {x: 7}) RETURN n.x, labels(n)", "MATCH (n:Thrice) DELETE n", "RETURN $missing", "SHOW INDEXES",
	} {
		overHTTP, fromCommand, asTool := d.measure(query, d.overHTTP), d.measure(query, d.fromCommand), d.measure(query, d.asTool)
		for name, other := range map[string]queryEffect{"on the command line": fromCommand, "as a tool": asTool} {
			if !reflect.DeepEqual(overHTTP, other) {
				ts.Fatalf("%s\nover HTTP: %+v\n%s: %+v", query, overHTTP, name, other)
			}
		}
		ts.Logf("%s: %d requests, %d writes, %v", query, overHTTP.requests, overHTTP.writes, overHTTP.record)
	}
}

type interfaces struct {
	ts   *testscript.TestScript
	node *client.Client
	ctx  context.Context
}

// queryEffect is the result of a query with its usage and audit record.
type queryEffect struct {
	rows             any
	requests, writes uint64
	record           map[string]any
}

// measure runs a query through an interface and returns its effects.
func (d interfaces) measure(query string, ask func(string) any) (s queryEffect) {
	requests, writes := d.used()
	known := len(d.records())
	s.rows = ask(query)
	ticker := time.NewTicker(time.Millisecond)
	defer ticker.Stop()
	for len(d.records()) == known { // records are written asynchronously
		d.ts.Check(d.ctx.Err())
		<-ticker.C
	}
	s.record = d.records()[0]
	for _, own := range []string{"time", "node", "function", "request_id", "duration_ms"} {
		delete(s.record, own)
	}
	s.requests, s.writes = d.used()
	s.requests, s.writes = s.requests-requests, s.writes-writes
	return s
}

// awaitQuiet waits until this node has counted earlier requests to other nodes, which report their usage every second.
func (d interfaces) awaitQuiet() {
	const quiet = 2500 * time.Millisecond
	ticker := time.NewTicker(50 * time.Millisecond)
	defer ticker.Stop()
	last, _ := d.used()
	for since := time.Now(); time.Since(since) < quiet; <-ticker.C {
		d.ts.Check(d.ctx.Err())
		if now, _ := d.used(); now != last {
			last, since = now, time.Now()
		}
	}
}

func (d interfaces) used() (requests, writes uint64) {
	var own struct {
		Usage struct{ Requests, Writes uint64 }
	}
	d.ts.Check(d.node.Into(d.ctx, http.MethodGet, "/cluster/stats/self", nil, &own))
	return own.Usage.Requests, own.Usage.Writes
}

// records returns the audit records of the tenant's queries, newest first.
func (d interfaces) records() []map[string]any {
	var page struct{ Records []map[string]any }
	d.ts.Check(d.node.Into(d.ctx, http.MethodGet, "/audit?limit=1000", nil, &page))
	queries := []string{"cypher.read", "cypher.write", "schema.read", "mcp.execute_cypher"}
	page.Records = slices.DeleteFunc(page.Records, func(r map[string]any) bool { return !slices.Contains(queries, r["function"].(string)) })
	slices.SortStableFunc(page.Records, func(a, b map[string]any) int { return strings.Compare(b["time"].(string), a["time"].(string)) })
	return page.Records
}

// table is the part of a response that all interfaces share.
type table struct{ Columns, Rows any }

func (d interfaces) overHTTP(query string) any {
	var t table
	err := d.node.Into(d.ctx, http.MethodPost, "/cypher", map[string]string{"query": query}, &t)
	if _, ok := errors.AsType[*client.Problem](err); ok {
		return nil
	}
	d.ts.Check(err)
	return t
}

func (d interfaces) fromCommand(query string) any {
	if d.ts.Exec("nexus", "query", "-o", "json", query) != nil {
		return nil
	}
	var t table
	d.ts.Check(json.Unmarshal([]byte(d.ts.ReadFile("stdout")), &t))
	return t
}

func (d interfaces) asTool(query string) any {
	body, err := json.Marshal(map[string]any{"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": map[string]any{
		"name": "execute_cypher", "arguments": map[string]string{"query": query},
	}})
	d.ts.Check(err)
	answer, err := d.node.Do(d.ctx, http.MethodPost, "/mcp", client.Message{Body: body, Header: http.Header{"Accept": {"application/json, text/event-stream"}}})
	d.ts.Check(err)
	var a struct {
		Result struct {
			IsError           bool
			StructuredContent table
		}
	}
	d.ts.Check(json.Unmarshal(answer, &a))
	if a.Result.IsError {
		return nil
	}
	return a.Result.StructuredContent
}
