package mcp_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/audit"
	"github.com/hivellm/nexus/mcp"
)

// A result has the id of its call and must not be stored by caches, in protocol versions with and without sessions.
func TestDoor_ToolResults(t *testing.T) {
	w := newWorld(t)
	stateless := []string{"Content-Type", "application/json", "Accept", "*/*", "Mcp-Protocol-Version", "2026-07-28", "Mcp-Method", "tools/call"}
	const meta = `,"_meta":{"io.modelcontextprotocol/protocolVersion":"2026-07-28","io.modelcontextprotocol/clientCapabilities":{}}`
	for _, c := range []struct {
		id, tool, arguments string
		fails               bool
		data                string // a part of the structured content
	}{
		{"1", "list_databases", "", false, "default"},
		{`"é<>&\u2028\""`, "list_databases", `,"arguments":{}`, false, "default"},
		{"-7", "list_databases", `,"arguments":null`, false, "default"},
		{"2", "read_cypher", `,"arguments":{"query":"RETURN"}`, true, ""},
		{"3", "read_cypher", `,"arguments":{"quer":1}`, true, ""},
		{"4", "read_cypher", `,"arguments":{"query":"RETURN 1.0 AS f, $i AS i","parameters":{"i":9007199254740993}}`, false, "[[1.0,9007199254740993]]"},
		{"5", "get_stats", `,"arguments":[]`, true, ""},
	} {
		for version, headers := range map[string][]string{"": agentHeaders, meta: append(stateless, "Mcp-Name", c.tool)} {
			body := fmt.Sprintf(`{"jsonrpc":"2.0","id":%s,"method":"tools/call","params":{"name":%q%s%s}}`, c.id, c.tool, c.arguments, version)
			status, answer, header := w.do("POST", "/mcp", w.keyA, body, headers...)
			var got struct {
				ID     any
				Result struct {
					IsError           bool
					StructuredContent json.RawMessage
				}
			}
			var id any
			if status != 200 || json.Unmarshal([]byte(answer), &got) != nil || json.Unmarshal([]byte(c.id), &id) != nil ||
				got.ID != id || got.Result.IsError != c.fails || !strings.Contains(string(got.Result.StructuredContent), c.data) {
				t.Errorf("%s: status %d %s, want 200, its id, isError %v and %q", body, status, answer, c.fails, c.data)
			}
			if control := header.Get("Cache-Control"); control != "no-store" {
				t.Errorf("%s: Cache-Control is %q, want no-store", body, control)
			}
		}
	}
	const streamed = `{"jsonrpc":"2.0","id":1,"method":"tools/call","params":{"name":"list_databases","_meta":{"progressToken":1}}}`
	if _, _, header := w.do("POST", "/mcp", w.keyA, streamed, agentHeaders...); header.Get("Cache-Control") != "no-store, no-transform" {
		t.Errorf("Cache-Control of a stream is %q, want no-store, no-transform", header.Get("Cache-Control"))
	}
}

// The SDK's copies of a body count for the tenant: what just fits over /cypher does not fit as a tool call.
func TestDoor_ChargesTheMemoryOfALargeBody(t *testing.T) {
	cluster := apitest.StartWith(t, 1, apitest.Options{QueryMemoryBytes: 32 << 20})
	w := worldOf(t, cluster, cluster.Nodes[0])
	query := func(bytes int) string {
		return `{"query":"RETURN size($s) AS n","parameters":{"s":"` + strings.Repeat("x", bytes) + `"}}`
	}
	const small, large = 1 << 20, 6 << 20
	w.must(200, "POST", "/cypher", w.keyA, query(large))
	call := `{"jsonrpc":"2.0","id":1,"method":"tools/call","params":{"name":"read_cypher","arguments":` + query(large) + `}}`
	if status, answer, _ := w.do("POST", "/mcp", w.keyA, call, agentHeaders...); status != 503 || !strings.Contains(answer, "OVERLOADED") {
		t.Errorf("status %d %.300s, want 503 OVERLOADED", status, answer)
	}
	w.works(w.keyA, "read_cypher", query(small))
	apitest.WaitFor(t, "the memory to be released", func() bool { return cluster.Nodes[0].Figure("nexus_queries_memory_bytes") == 0 })
}

func TestDoor_AuditsAPanicAsAFailure(t *testing.T) {
	w := newWorldWith(t, apitest.Options{MCP: func(d *mcp.Handler) { d.PanicAtAuthorization("canary") }})
	_, answer, header := w.do("POST", "/mcp", w.keyA, `{"jsonrpc":"2.0","id":1,"method":"tools/call","params":{"name":"get_stats"}}`, agentHeaders...)
	if !strings.Contains(answer, `"code":-32603`) || strings.Contains(answer, "canary") {
		t.Errorf("got %s, want an internal error without details", answer)
	}
	apitest.WaitFor(t, "a record of the failure", func() bool {
		page, err := w.cluster.Nodes[0].Audit.Read(0, audit.Filter{}, audit.MaxPage)
		return err == nil && slices.ContainsFunc(page.Entries, func(e audit.Entry) bool {
			return e.RequestID == header.Get("X-Request-Id") && e.Outcome == audit.Failed && e.Code == "INTERNAL"
		})
	})
}
