package mcp_test

import (
	"encoding/json"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api/admin/tenants"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/mcp"
	"github.com/hivellm/nexus/tenancy"
)

func TestTools_NameADatabaseThatDoesNotExist(t *testing.T) {
	w := newWorld(t)
	for tool, e := range exercises {
		var arguments map[string]any
		ids := 0
		if err := json.Unmarshal([]byte(e.arguments(func(string) string { ids++; return strconv.Itoa(ids) })), &arguments); err != nil {
			t.Fatal(err)
		}
		if f, _ := tenancy.LookupTool(tool); f.Administrative() {
			continue
		}
		arguments["database"] = "absent"
		text, _ := json.Marshal(arguments)
		if got := w.call(w.keyA, tool, string(text)); !got.failed || !strings.Contains(strings.ToLower(got.text), "database") {
			t.Errorf("%s: got %s, want an error about the database", tool, got.raw)
		}
	}
	if got := w.call(w.keyA, "find_path", `{"from":998,"to":999}`); !strings.Contains(got.text, "Node 998 or node 999 does not exist") {
		t.Errorf("a path between absent nodes: got %s", got.raw)
	}
}

func TestResources_AreRefusedWhenTheMonthIsUsedUp(t *testing.T) {
	w := newWorld(t)
	_, key := w.cluster.TenantWith(t, tenants.Spec{Name: "spent", Limits: tenancy.Limits{RequestsPerMonth: tenancy.LimitOf(1)}})
	w.cypher(key, "RETURN 1")
	for _, uri := range []string{"nexus://schema", "nexus://stats"} {
		if _, answer := w.message(key, "resources/read", map[string]any{"uri": uri}); !strings.Contains(answer, `"code":-32602`) || !strings.Contains(answer, "requests_per_month") {
			t.Errorf("%s: got %s, want an error that names the quota", uri, answer)
		}
	}
}

func TestUpsertGraph_IndexesAKeyOfALargeCallAndBoundsItsGroups(t *testing.T) {
	w := newWorld(t)
	if got := w.works(w.keyA, "upsert_graph", `{"nodes":[`+repeated(0, 500, `{"label":"P","key":{"id":%d}}`)+`]}`); !strings.Contains(got.text, "created an index") {
		t.Errorf("got %s, want a note about the index", got.text)
	}
	if got := w.call(w.keyA, "upsert_graph", `{"nodes":[`+repeated(0, 51, `{"label":"L%d","key":{"id":1}}`)+`]}`); !strings.Contains(got.text, "split it") {
		t.Errorf("got %s, want the advice to split the call", got.text)
	}
	if got := firstCell(w.cypher(w.keyA, "MATCH (n) RETURN count(n)")); got != json.Number("500") {
		t.Errorf("got %v nodes, want those of the first call", got)
	}
}

func TestGetSchema_TruncatesALargeOne(t *testing.T) {
	w := newWorld(t)
	w.cypher(w.keyA, "WITH apoc.text.repeat('x', 200) AS x UNWIND range(1, 100) AS i CREATE (n:$(x + i)) FOREACH (k IN range(1, 20) | SET n[x + k] = 1)")
	if got := w.works(w.keyA, "get_schema", `{}`); got.structured["truncated"] != true || len(got.data) > mcp.MaxAnswerBytes {
		t.Errorf("got %d bytes, truncated = %v", len(got.data), got.structured["truncated"])
	}
}

func TestReadCypher_BoundsTheNamesOfColumns(t *testing.T) {
	w := newWorld(t)
	got := w.works(w.keyA, "read_cypher", `{"query":"RETURN '`+strings.Repeat(`\u007f`, 100_000)+`'"}`)
	if more, _ := got.structured["more"].(string); !strings.Contains(more, "with AS") || len(got.data) > mcp.MaxAnswerBytes {
		t.Errorf("got %d bytes, and more = %q", len(got.data), more)
	}
}

func TestTools_SayThatANodeWithoutAMajorityCannotAnswer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cluster := apitest.StartWith(t, 2, apitest.Options{Network: &apitest.Network{}, MaxStaleness: time.Hour})
		_, tenant := cluster.Tenant(t, "ann")
		n := cluster.Leader(t)
		cluster.Follower(t).Stop(t)
		time.Sleep(2 * time.Second)
		var calls sync.WaitGroup
		for tool, e := range exercises {
			key, ids := tenant, 0
			if f, _ := tenancy.LookupTool(tool); f.Administrative() {
				key = cluster.OperatorKey
			}
			arguments := e.arguments(func(string) string { ids++; return strconv.Itoa(ids) })
			body := `{"jsonrpc":"2.0","id":1,"method":"tools/call","params":{"name":"` + tool + `","arguments":` + arguments + `}}`
			calls.Go(func() {
				got := n.Do("POST", "/mcp", key, body, agentHeaders...).Body.String()
				if writes := e.query != ""; strings.Contains(got, "INTERNAL") || writes && !strings.Contains(got, `"isError":true`) {
					t.Errorf("%s: got %s", tool, got)
				}
			})
		}
		calls.Wait()
	})
}
