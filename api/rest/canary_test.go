package rest_test

import (
	"encoding/json"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/audit"
)

// testCanaries puts unique words into everything that belongs to a tenant, and looks for them in the node's debug log,
// metrics, audit files and list of running queries, and in what another tenant can see.
func testCanaries(t *testing.T, _ *world) {
	log := &apitest.Logged{}
	logger := slog.New(slog.NewTextHandler(log, &slog.HandlerOptions{Level: slog.LevelDebug}))
	cluster := apitest.StartWith(t, 1, apitest.Options{Logger: logger})
	server := cluster.Nodes[0].HTTP
	w := newWorld(t, cluster, server)
	canaries := []string{"canaryvalue", "canaryliteral", "canarylabel", "canaryparameter", "canarykey", secretOf(w.keyA), secretOf(w.keyB), secretOf(w.operator)}
	var seen strings.Builder
	for _, query := range []string{
		`CREATE (:canarylabel {name: 'canaryvalue', canarykey: $p}) RETURN 1 AS x`,
		`MATCH (n) WHERE n.name = 'canaryliteral' RETURN n`,
		`MATCH (n) RETURN n.name + 1 / 0 + 'canaryliteral'`,
		`MATCH (n WHERE canaryliteral`,
		`UNWIND range(1, 10) AS i RETURN toInteger('canaryliteral') / 0`,
		`CREATE CONSTRAINT FOR (n:canarylabel) REQUIRE n.canarykey IS UNIQUE`,
		`CREATE (:canarylabel {canarykey: $p})`, `CREATE (:canarylabel {canarykey: $p})`,
	} {
		body, err := json.Marshal(map[string]any{"query": query, "parameters": map[string]any{"p": "canaryparameter"}})
		if err != nil {
			t.Fatal(err)
		}
		w.do("POST", "/cypher", w.keyA, string(body))
		w.do("POST", "/cypher?canaryliteral", withSecret(t, w.keyA), string(body))
		w.do("POST", "/cypher", w.keyA, `{"query": "canaryliteral`)
	}
	for _, path := range []string{"/schema", "/stats", "/databases", "/audit", "/cluster/stats/self"} {
		seen.WriteString(w.do("GET", path, w.keyB, "").Body.String())
	}
	for _, path := range []string{"/metrics", "/admin/audit?limit=1000", "/admin/queries", "/cluster/status", "/cluster/digest", "/admin/tenants", "/admin/keys"} {
		seen.WriteString(w.do("GET", path, w.operator, "").Body.String())
	}
	apitest.WaitFor(t, "the records written", func() bool {
		page, err := cluster.Nodes[0].Audit.Read(0, audit.Filter{}, audit.MaxPage)
		return err == nil && len(page.Entries) > 20 && cluster.Nodes[0].Audit.Waiting() == 0
	})
	files, err := filepath.Glob(filepath.Join(cluster.Nodes[0].AuditDir(), "*"))
	if err != nil || len(files) == 0 {
		t.Fatal("no audit files", err)
	}
	for _, file := range files {
		content, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		seen.Write(content)
	}
	for _, canary := range canaries {
		if strings.Contains(seen.String(), canary) {
			t.Errorf("%q is in a response to the operator or another tenant, or in the audit log", canary)
		}
		if text := log.String(); strings.Contains(text, canary) {
			at := strings.Index(text, canary)
			t.Errorf("%q is in the log: …%s…", canary, text[max(0, at-200):min(len(text), at+100)])
		}
	}
	if len(log.String()) == 0 {
		t.Error("the log is empty, so this test cannot fail")
	}
	t.Logf("%d canaries in %d bytes of log and %d bytes of responses and audit files", len(canaries), len(log.String()), seen.Len())
}
