package mcp_test

import (
	"encoding/json"
	"strings"
	"testing"
)

// The SDK rejects these requests before any handler sees them. They still get JSON-RPC errors.
func TestDoor_JSONRPCErrors(t *testing.T) {
	w := newWorld(t)
	stateless := []string{"Content-Type", "application/json", "Accept", "*/*", "Mcp-Protocol-Version", "2026-07-28", "Mcp-Method", "roots/list"}
	for _, c := range []struct {
		name, body string
		headers    []string
		status     int
		answer     string
	}{
		{"an unknown method", `{"jsonrpc":"2.0","id":5,"method":"roots/list","params":{}}`, agentHeaders, 200, `"code":-32601`},
		{"an unknown method with a string id", `{"jsonrpc":"2.0","id":"a\"b","method":"x"}`, agentHeaders, 200, `"id":"a\"b"`},
		{"an unknown method without a protocol version", `{"jsonrpc":"2.0","id":5,"method":"roots/list"}`, agentHeaders[:4], 200, `"code":-32601`},
		{"an unknown method with a progress token", `{"jsonrpc":"2.0","id":5,"method":"x","params":{"_meta":{"progressToken":1}}}`, agentHeaders, 200, `"code":-32601`},
		{"an unknown method in version 2026-07-28", `{"jsonrpc":"2.0","id":5,"method":"roots/list","params":{}}`, stateless, 404, `"code":-32601`},
		{"an unknown notification", `{"jsonrpc":"2.0","method":"notifications/x"}`, agentHeaders, 202, ""},
		{"a call without an id", `{"jsonrpc":"2.0","method":"tools/list"}`, agentHeaders, 400, `"code":-32600`},
		{"a call without parameters", `{"jsonrpc":"2.0","id":5,"method":"tools/call"}`, agentHeaders, 400, `"code":-32600`},
		{"another content type", `{"jsonrpc":"2.0","id":5,"method":"ping"}`, append([]string{"Content-Type", "text/plain"}, agentHeaders[2:]...), 415, `"id":5`},
		{"a charset", `{"jsonrpc":"2.0","id":5,"method":"ping"}`, append([]string{"Content-Type", "Application/JSON;charset=utf-8"}, agentHeaders[2:]...), 200, `"result"`},
		{"invalid JSON", `{"jsonrpc"`, agentHeaders, 400, `"code":-32700`},
	} {
		status, answer, header := w.do("POST", "/mcp", w.keyA, c.body, c.headers...)
		if status != c.status || !strings.Contains(answer, c.answer) || (answer == "") != (c.answer == "") {
			t.Errorf("%s: status %d %s, want %d and %q", c.name, status, answer, c.status, c.answer)
		}
		if answer != "" && (!json.Valid([]byte(answer)) || header.Get("Content-Type") != "application/json") {
			t.Errorf("%s: got %s %s, want valid JSON", c.name, header.Get("Content-Type"), answer)
		}
	}
}

// A response is an event stream only if the client accepts one and asked for progress notifications.
func TestDoor_ContentTypes(t *testing.T) {
	w := newWorld(t)
	for accept, stream := range map[string]string{
		"": "text/event-stream", "*/*": "text/event-stream", "application/json, text/event-stream": "text/event-stream", "text/html, image/gif, image/jpeg, *; q=.2, */*; q=.2": "text/event-stream",
		"application/json": "application/json", "application/json;q=0.9, text/plain": "application/json", "application/*": "application/json",
	} {
		for body, want := range map[string]string{
			`{"jsonrpc":"2.0","id":1,"method":"tools/call","params":{"name":"read_cypher","arguments":{"query":"RETURN 1"}}}`:                             "application/json",
			`{"jsonrpc":"2.0","id":1,"method":"tools/list"}`:                                                                                              "application/json",
			`{"jsonrpc":"2.0","id":1,"method":"tools/call","params":{"name":"read_cypher","arguments":{"query":"RETURN 1"},"_meta":{"progressToken":1}}}`: stream,
		} {
			headers := []string{"Content-Type", "application/json"}
			if accept != "" {
				headers = append(headers, "Accept", accept)
			}
			status, answer, header := w.do("POST", "/mcp", w.keyA, body, headers...)
			if status != 200 || header.Get("Content-Type") != want || !strings.Contains(answer, `"result"`) {
				t.Errorf("Accept %q, %s: status %d, %s %s, want 200, %s", accept, body, status, header.Get("Content-Type"), answer, want)
			}
		}
	}
	if status, answer, _ := w.do("POST", "/mcp", w.keyA, `{"jsonrpc":"2.0","id":1,"method":"ping"}`, "Content-Type", "application/json", "Accept", "text/html"); status != 400 || !strings.Contains(answer, "Accept must contain") {
		t.Errorf("Accept text/html: status %d %s, want 400", status, answer)
	}
}
