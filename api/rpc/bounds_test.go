package rpc_test

import (
	"fmt"
	"runtime"
	"strings"
	"testing"

	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/rpc"
)

// An answer stays in memory until its client has read it, so none may be larger than what the node counts for all requests.
func TestVerbs_ReserveTheirAnswers(t *testing.T) {
	const memoryBytes, names, nameBytes = 2 << 20, 300, 10_000
	cluster := apitest.StartWith(t, 1, apitest.Options{QueryMemoryBytes: memoryBytes})
	w := newWorld(t, cluster, cluster.Nodes[0])
	c := w.login(w.key)
	for i := range names {
		name := fmt.Sprint("n", i, strings.Repeat("x", nameBytes))
		c.ask("CYPHER", fmt.Sprintf(`"CREATE (:%s {%[1]s: 1})-[:%[1]s]->()"`, name), `"nodes_created":2`)
		c.ask("CYPHER", fmt.Sprintf(`"CREATE INDEX FOR (n:Unused) ON (n.%s)"`, name), `"indexes_added":1`)
	}
	refused := 0
	for _, s := range append(samples[:len(samples):len(samples)], sample{verb: "CYPHER", arguments: `"MATCH (n) RETURN n"`}) {
		c.send(s.verb, s.arguments)
		answer := c.receive()
		if len(answer) > memoryBytes {
			t.Errorf("%s answers with %d bytes", s.verb, len(answer))
		}
		if strings.HasPrefix(answer, "OVERLOADED") {
			refused++
		}
	}
	if refused < 5 {
		t.Errorf("%d answers were refused, want those with the names", refused)
	}
}

func TestConnection_EndsItsQueriesBehindUnreadRequests(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("SKIPPED: only Linux tells of a close behind unread data")
	}
	cluster := start(t, 1, nil)
	w := newWorld(t, cluster, cluster.Nodes[0])
	c := w.login(w.key)
	for range rpc.MaxCalls + 10 {
		c.send("CYPHER", `"CALL apoc.util.sleep(55000)"`)
	}
	apitest.WaitFor(t, "the queries to run", func() bool { return w.node.Figure("nexus_queries_running") == rpc.MaxCalls })
	if err := c.Close(); err != nil {
		t.Fatal(err)
	}
	apitest.WaitFor(t, "the queries to end", func() bool { return w.node.Figure("nexus_queries_running") == 0 })
}
