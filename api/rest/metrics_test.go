package rest_test

import (
	"os"
	"regexp"
	"strings"
	"testing"
)

// testMetrics compares the metrics with docs/reference/metrics.md, and looks for tenants' data in them.
func testMetrics(t *testing.T, w *world) {
	w.cypher(w.keyA, "CREATE (:Canary {name: 'canary-in-a-value'}) RETURN 1 AS x")
	w.do("GET", "/canary-in-a-path", w.keyA, "")
	answer := w.do("GET", "/metrics", w.operator, "")
	text := answer.Body.String()
	if answer.Code != 200 || !strings.HasPrefix(answer.Header().Get("Content-Type"), "text/plain") {
		t.Fatalf("status %d, %s, want 200 and text/plain", answer.Code, answer.Header().Get("Content-Type"))
	}
	for _, want := range []string{
		`nexus_requests_total{class="2xx",function="cypher.write"}`, `nexus_requests_total{class="4xx",function="unknown path"}`,
		`nexus_request_seconds_bucket{function="cypher.write",le="0.01"}`, "nexus_raft_leading 1", "nexus_queries_started_total",
	} {
		if !strings.Contains(text, want) {
			t.Errorf("the metrics lack %s", want)
		}
	}
	for _, secret := range []string{"canary", w.nameA, keyID(w.keyA), secretOf(w.keyA), secretOf(w.operator), `"` + w.tenantA + `"`} {
		if strings.Contains(text, secret) {
			t.Errorf("the metrics contain %q", secret)
		}
	}
	document, err := os.ReadFile("../../docs/reference/metrics.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, found := range regexp.MustCompile(`(?m)^# TYPE (nexus_\S+)`).FindAllStringSubmatch(text, -1) {
		if !strings.Contains(string(document), found[1]) {
			t.Errorf("%s is not in docs/reference/metrics.md", found[1])
		}
	}
}
