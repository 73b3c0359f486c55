//go:build system

package chaos

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/hivellm/nexus/scripts/test/cluster"
)

// maxImporterBytes is the most memory that nexus import may take for nodes whose ids count up, and any number of relationships.
const maxImporterBytes = 128 << 20

// TestImport imports NEXUS_IMPORT_SIZE relationships between a fifth as many nodes. The client is killed after a third, and again,
// together with the leader, after two thirds. It logs the figures of this and of other imports.
func TestImport(t *testing.T) {
	cluster.NeedsLinux(t)
	size, err := strconv.Atoi(os.Getenv("NEXUS_IMPORT_SIZE"))
	if err != nil {
		t.Skip("NOT CHECKED: make import, or set NEXUS_IMPORT_SIZE to 250000 or more")
	}
	m := &importer{t: t, cluster: cluster.New(t, cluster.Options{}), ctx: cluster.Within(t, 30*time.Minute), dir: t.TempDir()}
	m.tenant, err = m.cluster.Tenant(m.ctx, "importer", nil)
	m.check(err)
	count := size / 5
	nodes := m.file("nodes.csv", ":ID,k:int,name,:LABEL", count, func(w io.Writer, i int) { fmt.Fprintf(w, "%d,%[1]d,person %[1]d,Person\n", i) })
	relationships := m.file("knows.csv", ":START_ID,:END_ID,i:int,:TYPE", size, func(w io.Writer, i int) { fmt.Fprintf(w, "%d,%d,%d,KNOWS\n", i%count, i*7919%count, i) })
	script := m.file("dump.cypher", "", count/10, func(w io.Writer, i int) { fmt.Fprintf(w, "CREATE (:Person {k: %d, name: 'person %[1]d'});\n", i) })

	m.check(m.cluster.CreateDatabase(m.ctx, m.tenant, "other"))
	m.run(fmt.Sprint(count, " nodes"), 0, "--database", "other", nodes)
	m.run(fmt.Sprint(count/10, " statements"), 0, "--database", "other", script)
	m.check(m.tenant.Call(m.ctx, "DELETE", m.cluster.Nodes[0], "/databases/other", nil, nil))

	m.run("the nodes and a third of the relationships", size/3, nodes, relationships)
	m.run("the second third", 2*size/3, nodes, relationships)
	leader, err := m.cluster.Leader(m.ctx)
	m.check(err)
	m.check(errors.Join(leader.Kill(), leader.Start(), m.cluster.Ready(m.ctx)))
	m.run("the rest", 0, "--resume", nodes, relationships)

	for query, want := range map[string]int{
		"MATCH (n) RETURN count(n)": count, "MATCH ()-[r]->() RETURN count(r)": size,
		fmt.Sprintf("MATCH (a)-[r]->(b) WHERE r.i = id(r) AND a.k = r.i %% %d AND b.k = r.i * 7919 %% %[1]d RETURN count(r)", count): size,
	} {
		if got := cluster.AskInt(t, m.ctx, m.tenant.Client, leader, cluster.Query{Text: query}); got != int64(want) {
			t.Errorf("%s: got %d, want %d", query, got, want)
		}
	}
	_, err = m.cluster.Agree(m.ctx)
	m.check(err)
}

type importer struct {
	t       *testing.T
	ctx     context.Context
	cluster *cluster.Cluster
	tenant  *cluster.Tenant
	dir     string
}

func (m *importer) check(err error) {
	m.t.Helper()
	if err != nil {
		m.t.Fatal(err)
	}
}

func (m *importer) file(name, header string, lines int, line func(io.Writer, int)) string {
	file, err := os.Create(filepath.Join(m.dir, name))
	m.check(err)
	w := bufio.NewWriter(file)
	fmt.Fprintln(w, header)
	for i := range lines {
		line(w, i)
	}
	m.check(errors.Join(w.Flush(), file.Close()))
	return file.Name()
}

// run runs nexus import to its end, or kills it once there are killAt relationships.
func (m *importer) run(what string, killAt int, arguments ...string) {
	binary, err := cluster.Build(m.ctx, cluster.Variant{})
	m.check(err)
	node, output, ended := m.cluster.Nodes[0], new(strings.Builder), make(chan error, 1)
	client := cluster.Child(binary, append([]string{"import", "--state-dir", m.dir, "--addr", node.HTTP}, arguments...)...)
	client.Env, client.Stderr = append(os.Environ(), "NEXUS_API_KEY="+m.tenant.Key()), output
	before, err := m.cluster.CPUTime()
	began := time.Now()
	m.check(errors.Join(err, client.Start()))
	go func() { ended <- client.Wait() }()
	var clientPeak, nodePeak uint64
	killed := false
	m.check(cluster.Until(m.ctx, what, func() (bool, error) {
		ofClient, _ := cluster.ResidentBytesOf(client.Process.Pid) // it may have ended
		ofNode, _ := node.ResidentBytes()
		clientPeak, nodePeak = max(clientPeak, ofClient), max(nodePeak, ofNode)
		if killAt > 0 && !killed && cluster.AskInt(m.t, m.ctx, m.tenant.Client, node, cluster.Query{Text: "MATCH ()-[r]->() RETURN count(r)"}) >= int64(killAt) {
			killed = client.Process.Kill() == nil
		}
		return len(ended) > 0, nil
	}))
	if err := <-ended; killed != (killAt > 0) || killed != (err != nil) || clientPeak > maxImporterBytes {
		m.t.Fatalf("%s: ended with %v, after %d MiB of memory\n%s", what, err, clientPeak>>20, output)
	}
	after, err := m.cluster.CPUTime()
	m.check(err)
	m.t.Logf("%s: %.2f s; CPU %.2f s of the client, %.2f s of all nodes; at most %d MiB in the client, %d MiB in a node", what, time.Since(began).Seconds(),
		(client.ProcessState.UserTime() + client.ProcessState.SystemTime()).Seconds(), (after - before).Seconds(), clientPeak>>20, nodePeak>>20)
}
