//go:build system

package scale

import (
	"context"
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hivellm/nexus/scripts/test/cluster"
)

const (
	largeBytes      = 3 << 30
	largeValueBytes = 1_000_000
	largeValues     = largeBytes/largeValueBytes + 1
	largeBudget     = 6 << 30
	// largeAllowance is what a process may take beyond its memory budget.
	largeAllowance = 512 << 20
)

// largeValue returns the value of a node. It is random, so that the store's files and the backup are above 2 GiB too.
func largeValue(id int) string {
	var seed [32]byte
	binary.BigEndian.PutUint64(seed[:], uint64(id))
	raw := make([]byte, base64.StdEncoding.DecodedLen(largeValueBytes))
	_, _ = rand.NewChaCha8(seed).Read(raw) // never fails
	return base64.StdEncoding.EncodeToString(raw)
}

// largeRun is a cluster with one large database.
type largeRun struct {
	*testing.T
	ctx    context.Context
	c      *cluster.Cluster
	client *cluster.Client
}

// TestLargeDatabase takes a database beyond 2³¹ bytes through everything that handles it as a whole, on the plan enterprise
// and without any change of a limit.
func TestLargeDatabase(t *testing.T) {
	cluster.NeedsLinux(t)
	c := start(t, cluster.Options{Nodes: 1, Spare: 1, Env: []string{fmt.Sprint("NEXUS_MEMORY_BUDGET=", largeBudget)}})
	r := &largeRun{T: t, ctx: cluster.Within(t, 55*time.Minute), c: c}
	r.client = adminTenants(t, r.ctx, c, "large-", "enterprise", 1)[0]
	r.step("write", r.write)
	r.step("restart and cold load", r.restart)
	r.step("read all values", func() { r.read(c.Nodes[0], 1) })
	r.step("lower the limit to 2 GiB", r.lowerLimit)
	backup := filepath.Join(t.TempDir(), "large.nxb")
	r.step("backup", func() { r.Log(r.nexus("backup", "create", backup)) })
	r.step("verify the backup", func() { r.verify(backup) })
	r.step("snapshot to a new node", r.addNode)
}

func (r *largeRun) check(err error) {
	r.Helper()
	if err != nil {
		r.Fatal(err)
	}
}

// step logs how long something takes, and checks the nodes' memory after it.
func (r *largeRun) step(what string, do func()) {
	began := time.Now()
	do()
	r.Logf("%s: %v", what, time.Since(began).Round(100*time.Millisecond))
	for _, n := range r.c.Nodes {
		resident, err := n.ResidentBytes()
		r.check(err)
		cpu, err := n.CPUTime()
		r.check(err)
		r.Logf("  %s: %d MiB resident, %v of processor time since its start", n.Name, resident>>20, cpu)
		if resident > largeBudget+largeAllowance {
			r.Errorf("%s is above its memory budget", n.Name)
		}
	}
}

func (r *largeRun) nexus(arguments ...string) string {
	out, err := r.c.Nexus(r.ctx, arguments...)
	r.check(err)
	return out
}

func (r *largeRun) ask(n *cluster.Node, text string, parameters map[string]any) [][]any {
	rows, err := cluster.Ask(r.T, r.ctx, r.client, n, cluster.Query{Text: text, Parameters: parameters}).Rows()
	r.check(err)
	return rows
}

func (r *largeRun) write() {
	for id := range largeValues {
		r.ask(r.c.Nodes[0], "CREATE (:Blob {id: $id, data: $data})", map[string]any{"id": id, "data": largeValue(id)})
	}
	database := r.database()
	r.Logf("%d nodes, %d storage bytes", database.Nodes, database.Bytes)
	if database.Bytes < largeBytes {
		r.Fatalf("the database has less than %d bytes", largeBytes)
	}
}

// database returns the figures of the database once all nodes agree on them.
func (r *largeRun) database() cluster.DatabaseDigest {
	digest, err := r.c.Agree(r.ctx)
	r.check(err)
	if len(digest.Databases) != 1 {
		r.Fatalf("got %d databases, want one", len(digest.Databases))
	}
	return digest.Databases[0]
}

func (r *largeRun) restart() {
	n := r.c.Nodes[0]
	r.check(n.Stop(r.ctx))
	r.check(n.Start())
	r.check(r.c.Ready(r.ctx))
	r.awaitLoad(n)
}

// awaitLoad asks until the node has the database in memory: on a busy machine the load may outlast a query's time limit.
func (r *largeRun) awaitLoad(n *cluster.Node) {
	r.check(cluster.Until(r.ctx, n.Name+" to load the database", func() (bool, error) {
		answer, _, err := r.client.Cypher(r.ctx, n, cluster.Query{Text: "MATCH (b:Blob) RETURN count(b.id)"})
		if err != nil {
			return false, err
		}
		if p := answer.Problem; p != nil && (p.Quota == "max_query_ms" || p.Code == "AUTH_STALE") {
			return false, nil
		}
		return true, answer.Err()
	}))
}

// read compares every step-th value, from the last one down.
func (r *largeRun) read(n *cluster.Node, step int) {
	for id := largeValues - 1; id >= 0; id -= step {
		rows := r.ask(n, "MATCH (b:Blob {id: $id}) RETURN b.data", map[string]any{"id": id})
		if len(rows) != 1 || rows[0][0] != largeValue(id) {
			r.Fatalf("%s: value %d is not what was written", n.Name, id)
		}
	}
}

// lowerLimit puts the database above the limit, where it stays for the later steps.
func (r *largeRun) lowerLimit() {
	r.nexus("cluster", "limits", "--max-database-bytes", "2GiB")
	answer, _, err := r.client.Cypher(r.ctx, r.c.Nodes[0], cluster.Query{Text: "CREATE (:More)"})
	r.check(err)
	if answer.Problem == nil || answer.Problem.Code != "STORAGE_QUOTA_EXCEEDED" || answer.Problem.Quota != "resident_bytes" {
		r.Fatalf("a write above the limit: got %+v, want the quota resident_bytes", answer.Problem)
	}
}

func (r *largeRun) verify(backup string) {
	out := r.nexus("backup", "verify", backup, "--work-dir", r.TempDir(), "-o", "json")
	var verified struct{ Databases []cluster.DatabaseDigest }
	r.check(json.NewDecoder(strings.NewReader(out[strings.Index(out, "{"):])).Decode(&verified)) // after a note
	if want := r.database(); len(verified.Databases) != 1 || verified.Databases[0].Digest != want.Digest || verified.Databases[0].Bytes != want.Bytes {
		r.Fatalf("the backup holds %+v, want %+v", verified.Databases, want)
	}
}

// addNode adds a node, which can only catch up by a snapshot: the log has been compacted.
func (r *largeRun) addNode() {
	n, err := r.c.Add(r.ctx)
	r.check(err)
	r.check(r.c.ReadyNode(r.ctx, n))
	r.database()
	r.awaitLoad(n)
	r.read(n, 100)
}
