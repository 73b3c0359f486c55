package rest_test

import (
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/hivellm/nexus/api/apitest"
)

// BenchmarkServer_LocalRead measures a point read through the HTTP handler, without a network.
func BenchmarkServer_LocalRead(b *testing.B) {
	benchmarkCypher(b, `{"query":"RETURN $x AS x","params":{"x":1},"consistency":"local"}`)
}

// BenchmarkServer_Create measures a durable create on a single node with one client.
func BenchmarkServer_Create(b *testing.B) {
	benchmarkCypher(b, `{"query":"CREATE (p:Person) RETURN 1 AS x"}`)
}

func benchmarkCypher(b *testing.B, body string) {
	cluster := apitest.Start(b, 1)
	_, key := cluster.Tenant(b, "bench")
	server := cluster.Nodes[0].HTTP
	b.ReportAllocs()
	for b.Loop() {
		request := httptest.NewRequest("POST", "/cypher", strings.NewReader(body))
		request.Header.Set("Authorization", "Bearer "+key)
		recorder := httptest.NewRecorder()
		server.Handler().ServeHTTP(recorder, request)
		if recorder.Code != 200 {
			b.Fatalf("status %d %s, want 200", recorder.Code, recorder.Body)
		}
	}
}
