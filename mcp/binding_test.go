package mcp_test

import (
	"strings"
	"testing"

	"github.com/hivellm/nexus/mcp"
)

func (w *world) derived(parent, fields string) string {
	w.t.Helper()
	return w.must(201, "POST", "/keys/derived", parent, `{"name":"agent",`+fields+`}`)["key"].(string)
}

func TestKeyBoundToAScope_ReadsNothingPastIt(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.must(200, "PATCH", "/admin/tenants/"+w.tenantA, w.cluster.OperatorKey, `{"plan":"free","limits":{"requests_per_second":null,"burst":null}}`)
	for _, scope := range []string{"", "ben"} {
		w.works(w.keyA, "remember", inScope(scope, `{"entities":[{"name":"Me","observations":["likes canary"]}],"relations":[{"from":"Me","relationType":"has","to":"Canary"}]}`))
	}
	key := w.derived(w.keyA, `"scope":"ann"`)
	w.works(key, "remember", `{"entities":[{"name":"Me","observations":["likes tea"]}]}`)
	for tool, arguments := range map[string]string{"recall": `{"query":"likes"}`, "read_graph": `{}`, "search_nodes": `{"query":"likes"}`, "open_nodes": `{"names":["Me"]}`} {
		got := w.works(key, tool, arguments).text
		if !strings.Contains(got, "tea") || strings.Contains(strings.ToLower(got), "canary") || got != w.works(w.keyA, tool, inScope("ann", arguments)).text {
			t.Errorf("%s: got %s, want the scope's memory alone", tool, got)
		}
		w.works(key, tool, inScope("ann", arguments))
		if other := w.call(key, tool, inScope("ben", arguments)); !other.failed || !strings.Contains(other.text, "FUNCTION_NOT_ALLOWED") {
			t.Errorf("%s in another scope: got %s", tool, other.raw)
		}
	}
	if status, got, _ := w.do("POST", "/mcp?scope=ben", key, `{"jsonrpc":"2.0","id":1,"method":"tools/list"}`, agentHeaders...); status != 403 {
		t.Errorf("another scope in the URL: got %d %s, want 403", status, got)
	}
	_, listed := w.message(key, "tools/list", struct{}{})
	for _, tool := range mcp.Table {
		name := tool.Name()
		if !tool.TakesScope() && (strings.Contains(listed, `"name":"`+name+`"`) || w.call(key, name, `{"query":"MATCH (n) RETURN n"}`).data != nil) {
			t.Errorf("%s is listed or works", name)
		}
	}
	for method, none := range map[string]string{"resources/list": `"resources":[]`, "resources/templates/list": `"resourceTemplates":[]`, "prompts/list": `"prompts":[]`} {
		if _, got := w.message(key, method, struct{}{}); !strings.Contains(got, none) {
			t.Errorf("%s: got %s, want none", method, got)
		}
	}
	w.works(key, "forget", `{"everything":true}`)
	for _, scope := range []string{"", "ben"} {
		if got := w.works(w.keyA, "read_graph", inScope(scope, `{}`)).text; !strings.Contains(got, "likes canary") {
			t.Errorf("the scope %q lost its memory: %s", scope, got)
		}
	}
}

func TestKeyBoundToADatabase_HasNoToolThatLeavesIt(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.cypher(w.keyA, "CREATE DATABASE sales")
	w.works(w.keyA, "remember", `{"entities":[{"name":"Canary","observations":["sings"]}]}`)
	key := w.derived(w.keyA, `"databases":["sales"]`)
	for tool, arguments := range map[string]string{
		"read_cypher": `{"query":"MATCH (n) RETURN n"}`, "explain_cypher": `{"query":"MATCH (n) RETURN n"}`, "write_cypher": `{"query":"CREATE (:Sale)"}`,
		"get_schema": `{}`, "get_stats": `{}`, "find_nodes": `{"labels":["Entity"]}`, "read_graph": `{}`, "recall": `{"query":"sings"}`,
		"remember": `{"entities":[{"name":"Shop"}]}`,
	} {
		if got := w.works(key, tool, arguments).text; strings.Contains(got, "Canary") {
			t.Errorf("%s shows another database: %s", tool, got)
		}
		named := strings.Replace(`{"database":"default",`+arguments[1:], ",}", "}", 1)
		if got := w.call(key, tool, named); !got.failed || !strings.Contains(got.text, "is bound to the database sales") {
			t.Errorf("%s in another database: got %s", tool, got.raw)
		}
	}
	if got := w.works(key, "list_databases", `{}`).text; strings.Contains(got, "default") || !strings.Contains(got, "sales") {
		t.Errorf("list_databases: got %s, want only sales", got)
	}
}
