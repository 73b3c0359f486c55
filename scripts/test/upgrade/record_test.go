//go:build system

package upgrade

import (
	"encoding/json"
	"errors"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/hivellm/nexus/scripts/test/cluster"
)

// recorded has what a recording writes into each database from a feature level on, and what it asks afterwards. Add a release's new
// formats before you record it. An archive is never rewritten.
var recorded = []struct {
	level             uint32
	writes, questions []string
}{
	{1, []string{
		"CREATE CONSTRAINT one FOR (p:P) REQUIRE p.id IS UNIQUE",
		"UNWIND range(1, 5000) AS i CREATE (:P {id: i, name: 'person ' + toString(i)})",
		"UNWIND range(1, 4999) AS i MATCH (p:P {id: i}), (q:P {id: i + 1}) CREATE (p)-[:K {w: i}]->(q)",
		"MATCH (p:P) WHERE p.id > 4900 DETACH DELETE p",
		"CREATE (:Value {i: 9223372036854775807, f: 0.1, b: true, s: 'é漢', l: [1, 2], d: date('2026-12-18'), du: duration('P1Y2DT3S')})",
	}, []string{
		"MATCH (n) RETURN labels(n) AS l, count(*) AS c ORDER BY l",
		"MATCH (v:Value) RETURN properties(v) AS p",
		"MATCH (:P {id: 4711})-[r:K]->(q) RETURN r.w, q.name",
	}},
	{7, []string{
		"UNWIND range(1, 60000) AS i CREATE (:Many)", // in parts
		"UNWIND range(1, 50) AS k CREATE (:Doc {k: k, v: [1.0, 2.0, k * 1.0], text: 'running ' + toString(k), long: [i IN range(1, 1000) | i / 7.0]})",
		"CREATE VECTOR INDEX near FOR (d:Doc) ON d.v",
		"CREATE FULLTEXT INDEX words FOR (d:Doc) ON EACH [d.text]",
	}, []string{
		"CALL db.index.vector.queryNodes('near', 1, [1.0, 2.0, 3.0]) YIELD node RETURN node.k, node.long[999]",
		"CALL db.index.fulltext.queryNodes('words', 'running') YIELD node RETURN count(node)",
	}},
	{23, []string{
		"CALL db.cdc.setMode('DIFF')",
		"CREATE CONSTRAINT typed FOR (s:S) REQUIRE s.seen IS :: ZONED DATETIME",
		"CREATE INDEX rule FOR (s:S) ON (s.seen) OPTIONS {indexConfig: {`expiry.after`: duration('P1D')}}",
		"CREATE (:S {seen: datetime('9000-01-01T00:00Z')})",
	}, []string{
		"CALL db.expiry.status() YIELD name, nextDue RETURN name, nextDue",
		"SHOW DATABASES YIELD name, options RETURN name, options ORDER BY name",
	}},
}

// TestRecordRelease is "make compat". It fills a cluster of the release, kills it, and packs its folder with its answers.
func TestRecordRelease(t *testing.T) {
	if os.Getenv("NEXUS_RECORD") == "" {
		t.Skip("SKIPPED: run make compat")
	}
	archive, exists := cluster.Shared("compat", cluster.NeighbourCommit()+".tar.gz")
	if exists {
		t.Fatalf("%s exists", archive)
	}
	ctx, dir := cluster.Within(t, buildLimit+5*time.Minute), t.TempDir()
	d := develop(t, ctx, dir, release(t, cluster.NeighbourCommit()))
	var status struct {
		Level uint32 `json:"feature_level"`
	}
	if err := d.Client(d.Operator).Call(ctx, http.MethodGet, d.Nodes[0], "/cluster/status", nil, &status); err != nil {
		t.Fatal(err)
	}
	var want expected
	for _, k := range d.Tenants {
		if err := d.CreateDatabase(ctx, k, "second"); err != nil {
			t.Fatal(err)
		}
		ask(t, ctx, k, d.Nodes[0], cluster.Query{Text: "CREATE (:Once)", Key: "compat-1"})
		answers := map[string][2]json.RawMessage{}
		for _, database := range []string{"default", "second"} {
			var questions []string
			for _, part := range recorded {
				if part.level > max(status.Level, 1) {
					break
				}
				for _, text := range part.writes {
					ask(t, ctx, k, d.Nodes[0], cluster.Query{Text: text, Database: database})
				}
				questions = append(questions, part.questions...)
			}
			for _, text := range questions {
				answer := ask(t, ctx, k, d.Nodes[0], cluster.Query{Text: text, Database: database})
				answers[database+" "+text] = [2]json.RawMessage{answer.Columns, answer.RawRows}
			}
		}
		want.Answers = append(want.Answers, answers)
	}
	digest, disagreed := d.Agree(ctx)
	want.Digest = [][][4]any{rowsOf(digest)}
	text, err := json.Marshal(want)
	err = errors.Join(disagreed, err, d.Kill(ctx), os.WriteFile(filepath.Join(dir, "want.json"), text, 0o600), os.MkdirAll(filepath.Dir(archive), 0o755))
	if err != nil {
		t.Fatal(err)
	}
	if out, err := exec.CommandContext(ctx, "tar", "-C", dir, "--exclude", "ballast", "-czf", archive, ".").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	t.Log("recorded", archive)
}
