//go:build system

package upgrade

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hivellm/nexus/scripts/test/cluster"
)

// expected is an archive's want.json: the responses of the node that wrote it.
type expected struct {
	// Answers are the columns and the rows by tenant and "DATABASE QUERY".
	Answers []map[string][2]json.RawMessage `json:"answers"`
	// Digest has for each reading rows of tenant, database, digest and bytes.
	Digest [][][4]any `json:"digest"`
	// FourthKey is the key of the tenant t4, which archives have from 3b0cca88 on.
	FourthKey string `json:"fourth_key,omitempty"`
	// Key is the key of the only tenant of a recorded log archive.
	Key string `json:"key,omitempty"`
}

// formerReleases has the commit of each release, oldest first.
var formerReleases = []string{"a90bc24", "6e0b9c8", "c4860037", "85245b78", "3b0cca88", "cf3d58e7"}

// servedLevel is the feature level to which older data is raised when it opens, and restoredLevel that of a restored cluster.
const servedLevel, restoredLevel = 23, 24

// TestCompat opens what each earlier release has stored, and finds all data.
func TestCompat(t *testing.T) {
	for _, commit := range formerReleases {
		t.Run(commit, func(t *testing.T) {
			current := thisRelease(t)
			archive, there := cluster.Shared("compat", commit+".tar.gz")
			if !there {
				t.Skipf("SKIPPED: there is no %s, a data folder of an earlier release", archive)
			}
			if commit != formerReleases[0] { // the first release has no backups
				t.Run("backup and export", func(t *testing.T) { checkBackupAndExport(t, archive, current) })
			}
			t.Run("into another service", func(t *testing.T) { checkImportsElsewhere(t, archive, current, commit != formerReleases[0]) })
			alone, err := cluster.Alone(cluster.Within(t, 10*time.Minute))
			must(t, err)
			t.Cleanup(alone)
			if strings.HasPrefix(cluster.Neighbour, commit) {
				previous := release(t, cluster.Neighbour)
				t.Run("stopped and rolled back", func(t *testing.T) { checkFolder(t, archive, current, "stopped", previous) })
				t.Run("killed and rolled back", func(t *testing.T) { checkFolder(t, archive, current, "killed", previous) })
				return
			}
			t.Run("killed", func(t *testing.T) { checkFolder(t, archive, current, "killed", current) })
			t.Run("killed during the raise", func(t *testing.T) { checkKilledRaise(t, archive, current) })
			t.Run("with a dead member", func(t *testing.T) { checkDeadMember(t, archive, current) })
		})
	}
}

// checkFolder opens the folder of killed nodes and changes its data. After the nodes have ended, the next binary finds the changes.
func checkFolder(t *testing.T, archive, current, ending, next string) {
	ctx := cluster.Within(t, 3*time.Minute)
	dir, want := unpack(t, archive)
	d := develop(t, ctx, dir, current)
	checkServedLevel(t, ctx, d.Cluster)
	checkExpected(t, ctx, d, want)
	checkOnce(t, ctx, d, want)
	left := makeChanges(t, ctx, d, want)
	must(t, end(ctx, d, ending))
	d = develop(t, ctx, dir, next)
	left.check(t, ctx, d)
	must(t, end(ctx, d, "stopped"))
}

// checkServedLevel checks that opening old data has raised it, but has not finalized an upgrade from the previous release.
func checkServedLevel(t *testing.T, ctx context.Context, c *cluster.Cluster) {
	t.Helper()
	checkLevel(t, ctx, c, servedLevel)
}

func checkLevel(t *testing.T, ctx context.Context, c *cluster.Cluster, level int) {
	t.Helper()
	status, err := c.Status(ctx, c.Nodes[0])
	if err != nil || int(status.FeatureLevel) != level {
		t.Fatalf("got feature level %d and error %v, want level %d", status.FeatureLevel, err, level)
	}
}

// checkBackupAndExport restores the folder's backup as a new cluster, and imports its export of the second tenant into that.
func checkBackupAndExport(t *testing.T, archive, current string) {
	dir, want := unpack(t, archive)
	c := cluster.New(t, cluster.Options{Nodes: 1, Binary: current, Restore: []string{filepath.Join(dir, "backup.nxb")}})
	ctx := cluster.Within(t, 3*time.Minute)
	checkLevel(t, ctx, c, restoredLevel)
	// The backup was made before the restore in place, whose replaced databases the folder has.
	want.Digest = [][][4]any{slices.DeleteFunc(want.Digest[0], func(row [4]any) bool { return strings.Contains(fmt.Sprint(row[1]), " (restore ") })}
	checkExpected(t, ctx, &cluster.Development{Cluster: c, Tenants: tenantsOf(t, c, dir)}, want)
	checkImport(t, ctx, c, current, want.Digest[0], "t2", "tenant", "import", filepath.Join(dir, "tenant.nxb"))
	ask(t, ctx, tenantsOf(t, c, dir)[1], c.Nodes[0], cluster.Query{Text: "RETURN 1"})
}

// checkImportsElsewhere imports the second tenant into a new cluster with each intent, from a node's directory and from the files.
func checkImportsElsewhere(t *testing.T, archive, current string, hasFiles bool) {
	dir, want := unpack(t, archive)
	c := cluster.New(t, cluster.Options{Nodes: 1, Binary: current})
	ctx, original := cluster.Within(t, 3*time.Minute), tenantsOf(t, c, dir)[1]
	sources := []string{"n1"}
	if hasFiles {
		sources = append(sources, "backup.nxb", "tenant.nxb")
	}
	for _, source := range sources {
		run := func(name string, flags ...string) {
			t.Helper()
			nexus(t, ctx, c, current, append([]string{"tenant", "import", filepath.Join(dir, source), "--tenant", "id:t2"}, flags...)...)
			checkDatabases(t, ctx, c, current, want.Digest[0], "t2", name)
			var self struct {
				ID string `json:"tenant_id"`
			}
			if original.Client.Call(ctx, "GET", c.Nodes[0], "/cluster/stats/self", nil, &self) == nil {
				t.Errorf("%s with %v: the original's key reaches tenant %q", source, flags, self.ID)
			}
		}
		run("copy", "--name", "copy")
		nexus(t, ctx, c, current, "tenant", "create", "empty", "--plan", "enterprise")
		run("empty", "--into", "empty", "--from-other-tenant")
		run("itself", "--same-tenant", "--name", "itself", "--new-keys") // no hub here could revoke the keys of a hub's user
		run("itself", "--replace")
		for _, name := range []string{"copy", "empty", "itself"} {
			nexus(t, ctx, c, current, "tenant", "delete", name, "--yes")
		}
	}
}

// tenantsOf returns the tenants that dev has created in a folder, as clients of a cluster.
func tenantsOf(t *testing.T, c *cluster.Cluster, dir string) (tenants []*cluster.Tenant) {
	t.Helper()
	var state struct {
		Tenants []struct{ ID, Name, Key string }
	}
	text, err := os.ReadFile(filepath.Join(dir, "dev.last.json"))
	must(t, err, json.Unmarshal(text, &state))
	for _, k := range state.Tenants {
		tenants = append(tenants, &cluster.Tenant{ID: k.ID, Name: k.Name, Client: c.Client(k.Key)})
	}
	return tenants
}

// checkImport runs a command that takes a tenant from a file: as a copy, for its data alone, and as the tenant itself after its deletion.
func checkImport(t *testing.T, ctx context.Context, c *cluster.Cluster, binary string, digests [][4]any, original string, command ...string) {
	t.Helper()
	run := func(flags ...string) {
		t.Helper()
		nexus(t, ctx, c, binary, slices.Concat(command, flags)...)
	}
	run("--name", "imported")
	checkDatabases(t, ctx, c, binary, digests, original, "imported")
	run("--replace")
	checkDatabases(t, ctx, c, binary, digests, original, "id:"+original)
	nexus(t, ctx, c, binary, "tenant", "delete", "id:"+original, "--yes")
	run("--same-tenant")
	checkDatabases(t, ctx, c, binary, digests, original, "id:"+original)
}

// checkDatabases demands that a tenant has the digests of the original's live databases.
func checkDatabases(t *testing.T, ctx context.Context, c *cluster.Cluster, binary string, digests [][4]any, original, tenant string) {
	t.Helper()
	var imported struct{ ID string }
	must(t, json.Unmarshal([]byte(nexus(t, ctx, c, binary, "tenant", "show", tenant)), &imported))
	now, err := c.Agree(ctx)
	must(t, err)
	databasesOf := func(rows [][4]any, tenant string) (lines []string) {
		for _, row := range rows {
			if line := fmt.Sprint(row[1], " ", row[2]); row[0] == tenant && !strings.Contains(line, " (restore ") {
				lines = append(lines, line)
			}
		}
		slices.Sort(lines)
		return lines
	}
	if got, want := databasesOf(rowsOf(now), imported.ID), databasesOf(digests, original); len(want) == 0 || !slices.Equal(got, want) {
		t.Errorf("the imported tenant has %v, want %v", got, want)
	}
}

func unpack(t *testing.T, archive string) (dir string, want expected) {
	t.Helper()
	file, err := os.Open(archive)
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	content, err := gzip.NewReader(file)
	if err != nil {
		t.Fatal(err)
	}
	dir = t.TempDir()
	if err := cluster.Unpack(content, dir); err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(filepath.Join(dir, "want.json"))
	if err != nil {
		t.Fatal(err)
	}
	if err := json.Unmarshal(text, &want); err != nil || len(want.Answers) == 0 || len(want.Digest) == 0 {
		t.Fatalf("want.json of %s: got %d tenants, %d digests, %v, want some of both", archive, len(want.Answers), len(want.Digest), err)
	}
	return dir, want
}

// develop starts a development cluster on a folder. It ends with the test; its log is shown if the test failed.
func develop(t *testing.T, ctx context.Context, dir, binary string) *cluster.Development {
	t.Helper()
	began := time.Now()
	d, err := cluster.Develop(ctx, dir, binary)
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("%s is ready after %v", filepath.Base(binary), time.Since(began).Round(time.Millisecond))
	t.Cleanup(func() {
		if t.Failed() {
			t.Log(d.Tail(20))
		}
		if err := d.End(context.WithoutCancel(ctx)); err != nil {
			t.Error(err)
		}
	})
	return d
}

func end(ctx context.Context, d *cluster.Development, how string) error {
	if how == "killed" {
		return d.Kill(ctx)
	}
	return d.End(ctx)
}

// splitQuestion returns the database and the query of a recorded question. The recordings list indexes in the order of their creation.
func splitQuestion(question string) (database, text string) {
	if database, text, _ = strings.Cut(question, " "); text == "SHOW INDEXES" {
		text = indexesInOrder
	}
	return database, text
}

// checkExpected runs every query of the archive on every node, and compares the digests.
func checkExpected(t *testing.T, ctx context.Context, d *cluster.Development, want expected) {
	t.Helper()
	for i, answers := range want.Answers {
		for question, answer := range answers {
			database, text := splitQuestion(question)
			for _, n := range d.Nodes {
				got := askBuilt(t, ctx, d.Tenants[i], n, cluster.Query{Text: text, Database: database})
				if !same(got.Columns, answer[0]) || !same(got.RawRows, answer[1]) {
					t.Errorf("%s, %s: %s: got\n%s%s, want\n%s%s", n.Name, d.Tenants[i].Name, question, got.Columns, got.RawRows, answer[0], answer[1])
				}
			}
		}
	}
	if want.FourthKey != "" {
		checkFourthTenant(t, ctx, d, want.FourthKey)
	}
	digest, err := d.Agree(ctx)
	if err != nil {
		t.Fatal(err)
	}
	got := digestLines(rowsOf(digest))
	for _, reading := range want.Digest {
		if want := digestLines(reading); !slices.Equal(got, want) {
			t.Errorf("digests: got\n%v, want\n%v", got, want)
		}
	}
}

// checkFourthTenant checks its key, its settings, its embedding and its finished migration on every node.
func checkFourthTenant(t *testing.T, ctx context.Context, d *cluster.Development, key string) {
	t.Helper()
	fourth := &cluster.Tenant{ID: "t4", Name: "fourth", Client: d.Client(key)}
	query := cluster.Query{Text: "MATCH (z:Zebra), (m:__NexusMigration) RETURN z.embedding[..2], z.views IS NOT NULL, m.name, m.applied"}
	const want = `[[[0.25,0.5],true,"first",1]]`
	for _, n := range d.Nodes {
		if got := ask(t, ctx, fourth, n, query).RawRows; !same(got, json.RawMessage(want)) {
			t.Errorf("%s, %s: got %s, want %s", n.Name, fourth.Name, got, want)
		}
		var settings struct{ Cypher, Isolation string }
		err := d.Client(d.Operator).Call(ctx, "GET", n, "/admin/tenants/"+fourth.ID, nil, &settings)
		if err != nil || settings.Cypher != "neo4j" || settings.Isolation != "read-committed" {
			t.Errorf("%s, %s: got the settings %+v and error %v, want neo4j and read-committed", n.Name, fourth.Name, settings, err)
		}
	}
}

// replacedDataExpires is the day on which nodes delete the databases that a restore replaced in the archive of c4860037.
var replacedDataExpires = time.Date(2027, time.March, 29, 0, 0, 0, 0, time.UTC)

// digestLines returns the rows that have not expired, sorted: want.json orders databases by name, a node by number.
func digestLines(rows [][4]any) (lines []string) {
	for _, row := range rows {
		if line := fmt.Sprint(row); time.Now().Before(replacedDataExpires) || !strings.Contains(line, " (restore ") {
			lines = append(lines, line)
		}
	}
	slices.Sort(lines)
	return lines
}

// askBuilt repeats a query while it shows an index that is being built, as some are after their database was loaded.
func askBuilt(t *testing.T, ctx context.Context, k *cluster.Tenant, n *cluster.Node, q cluster.Query) (answer *cluster.Answer) {
	t.Helper()
	err := cluster.Until(ctx, "the indexes to be built", func() (bool, error) {
		answer = ask(t, ctx, k, n, q)
		return !bytes.Contains(answer.RawRows, []byte(`"POPULATING"`)), nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return answer
}

// same compares JSON regardless of spaces and escapes; numbers are compared as text.
func same(a, b json.RawMessage) bool { return canonical(a) == canonical(b) }

// shortTime is a time without seconds, as releases up to 6e0b9c8 write it if they are 0 (docs/decisions/queries.md).
var shortTime = regexp.MustCompile(`"((?:\d{4}-\d\d-\d\dT)?\d\d:\d\d)((?:Z|[+-]\d\d:\d\d)?(?:\[[^"]*\])?)"`)

func canonical(text json.RawMessage) string {
	text = shortTime.ReplaceAll(text, []byte(`"$1:00$2"`))
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.UseNumber()
	var value any
	if err := decoder.Decode(&value); err != nil {
		return "not JSON: " + string(text)
	}
	return fmt.Sprintf("%#v", value)
}

// checkOnce retries a write with its Idempotency-Key. Keys are kept for 20 minutes of log time: in a younger folder the
// write is replayed, in an older one it is applied again, and from then on replayed. In a younger folder it is refused where a restore
// has replaced its database.
func checkOnce(t *testing.T, ctx context.Context, d *cluster.Development, want expected) {
	t.Helper()
	for _, k := range d.Tenants {
		once := cluster.Query{Text: "CREATE (:Once)", Key: "compat-1"}
		restored := slices.ContainsFunc(want.Digest[0], func(row [4]any) bool {
			return row[0] == k.ID && strings.HasPrefix(fmt.Sprint(row[1]), "default (restore ")
		})
		first, err := askWithRetry(ctx, k, d.Nodes[0], once)
		made := count(t, ctx, k, d.Nodes[0])
		if restored && made == 1 && strings.Contains(fmt.Sprint(err), "IDEMPOTENCY_MISMATCH") {
			continue
		} else if err != nil {
			t.Fatal(err)
		}
		replayed := first.Replayed
		if !replayed && made != 2 || made > 2 {
			t.Errorf("%s: got %d nodes after a retry (replayed: %v), want 2, or 1 if replayed", k.Name, made, replayed)
		}
		for _, n := range d.Nodes {
			if !ask(t, ctx, k, n, once).Replayed {
				t.Errorf("%s, %s: a retry was applied again, want a replayed response", n.Name, k.Name)
			}
			if got := count(t, ctx, k, n); got != made {
				t.Errorf("%s, %s: got %d nodes, want %d", n.Name, k.Name, got, made)
			}
		}
	}
}

func count(t *testing.T, ctx context.Context, k *cluster.Tenant, n *cluster.Node) int64 {
	t.Helper()
	made, err := ask(t, ctx, k, n, cluster.Query{Text: "MATCH (o:Once) RETURN count(o)"}).Int()
	if err != nil {
		t.Fatal(err)
	}
	return made
}

// changes is what this release wrote into a folder.
type changes struct {
	want    expected
	written cluster.Query
	rows    []string // its result, by tenant
}

// makeChanges writes to every tenant, and records what the previous release must find.
func makeChanges(t *testing.T, ctx context.Context, d *cluster.Development, asked expected) changes {
	t.Helper()
	r := changes{want: expected{FourthKey: asked.FourthKey}, written: cluster.Query{Text: "MATCH (p:P) WHERE p.id < 50 SET p.seen = [1, 2.5] RETURN count(p), collect(p.id)[..3]", Key: "compat-2"}}
	for i, k := range d.Tenants {
		r.rows = append(r.rows, string(ask(t, ctx, k, d.Nodes[1], r.written).RawRows))
		answers := map[string][2]json.RawMessage{}
		for question := range asked.Answers[i] {
			database, text := splitQuestion(question)
			answer := askBuilt(t, ctx, k, d.Nodes[2], cluster.Query{Text: text, Database: database})
			answers[question] = [2]json.RawMessage{answer.Columns, answer.RawRows}
		}
		r.want.Answers = append(r.want.Answers, answers)
	}
	digest, err := d.Agree(ctx)
	if err != nil {
		t.Fatal(err)
	}
	r.want.Digest = [][][4]any{rowsOf(digest)}
	return r
}

// check checks all of it, including the replay of the write.
func (r changes) check(t *testing.T, ctx context.Context, d *cluster.Development) {
	t.Helper()
	checkExpected(t, ctx, d, r.want)
	for i, k := range d.Tenants {
		for _, n := range d.Nodes {
			if got := ask(t, ctx, k, n, r.written); !got.Replayed || string(got.RawRows) != r.rows[i] {
				t.Errorf("%s, %s: retry: got %s (replayed: %v), want %s, replayed", n.Name, k.Name, got.RawRows, got.Replayed, r.rows[i])
			}
		}
	}
}

func rowsOf(digest cluster.Digest) (rows [][4]any) {
	for _, one := range digest.Databases {
		rows = append(rows, [4]any{one.TenantID, one.Database, one.Digest, float64(one.Bytes)})
	}
	return rows
}
