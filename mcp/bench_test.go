package mcp_test

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

// BenchmarkCall measures a small query without a network, as a tool call and over /cypher.
func BenchmarkCall(b *testing.B) {
	w := newWorld(b)
	handler := w.node.HTTP.Handler()
	const query = `{"query":"RETURN $x AS x","parameters":{"x":1}}`
	for path, body := range map[string]string{
		"/cypher": query, "/mcp": `{"jsonrpc":"2.0","id":1,"method":"tools/call","params":{"name":"read_cypher","arguments":` + query + `}}`,
	} {
		b.Run(path[1:], func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				r := httptest.NewRequest("POST", path, strings.NewReader(body))
				r.Header = http.Header{"Authorization": {"Bearer " + w.keyA}, "Content-Type": {"application/json"}, "Accept": {"*/*"}}
				answer := httptest.NewRecorder()
				handler.ServeHTTP(answer, r)
				if answer.Code != 200 || !strings.Contains(answer.Body.String(), `"rows":[[1]]`) {
					b.Fatalf("status %d %s, want 200 and the row [1]", answer.Code, answer.Body)
				}
			}
		})
	}
}
