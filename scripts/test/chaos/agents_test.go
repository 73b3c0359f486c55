//go:build system

package chaos

import (
	"bytes"
	"context"
	"fmt"
	"testing"
	"time"

	bench "github.com/hivellm/nexus/cmd/nexus/bench/load"
	"github.com/hivellm/nexus/scripts/test/cluster"
)

const (
	agentClients = 16
	agentPoints  = 1_000
	agentQuery   = "MATCH (p:Point {id: $id}) RETURN p.name"
)

// checkAgents sends a follower the same query over /cypher and as a tool call, alternating, and logs the medians.
func checkAgents(t *testing.T, c *cluster.Cluster) {
	ctx := cluster.Within(t, 2*time.Minute)
	key := tenant(t, ctx, c, "agents")
	leader, err := c.Leader(ctx)
	if err != nil {
		t.Fatal(err)
	}
	follower := c.Nodes[0]
	if follower == leader {
		follower = c.Nodes[1]
	}
	for _, text := range []string{"CREATE INDEX point_id FOR (p:Point) ON (p.id)", "UNWIND range(0, $last) AS i CREATE (:Point {id: $base + i, name: 'point'})"} {
		if _, err := runQuery(ctx, key.Client, leader, cluster.Query{Text: text, Parameters: map[string]any{"last": agentPoints - 1, "base": 1_000_000_000}}); err != nil {
			t.Fatal(err)
		}
	}
	query := fmt.Sprintf(`{"query":%q,"parameters":{"id":%s}}`, agentQuery, bench.Hole)
	call := `{"jsonrpc":"2.0","id":1,"method":"tools/call","params":{"name":"read_cypher","arguments":` + query + `}}`
	byQuery, byTool := &callType{path: "/cypher", body: query}, &callType{path: "/mcp", body: call}
	const rounds = 6 // the first one is the warm-up
	for round := range rounds {
		for _, a := range []*callType{byQuery, byTool} {
			if err := a.ask(ctx, follower, key.Key(), time.Duration(cluster.Size(50, 1000))*time.Millisecond, round > 0); err != nil {
				t.Fatal(err)
			}
		}
	}
	overhead := byTool.took.Quantile(0.5) - byQuery.took.Quantile(0.5)
	t.Logf("%d clients on a follower: %s; %s; p50 overhead %v", agentClients, byQuery, byTool, overhead)
}

// callType is one way to send the query, with its latencies.
type callType struct {
	path, body string
	took       bench.Histogram
}

func (a *callType) String() string {
	return fmt.Sprintf("%s %d times, p50 %v, p99 %v", a.path, a.took.Count(), a.took.Quantile(0.5), a.took.Quantile(0.99))
}

// ask has all clients send requests for the given time. The latencies are kept if counts is set.
func (a *callType) ask(ctx context.Context, n *cluster.Node, key string, span time.Duration, counts bool) error {
	endpoint := bench.Endpoint{Address: n.HTTP, Key: key}
	targets := make([]*bench.Target, agentClients)
	for i := range targets {
		conn, err := endpoint.DialHTTP()
		if err != nil {
			return err
		}
		defer conn.Close()
		targets[i] = &bench.Target{Conn: conn, Request: endpoint.Post(a.path, a.body)}
	}
	answer, err := targets[0].Conn.(*bench.HTTPConn).Body(targets[0].Request.Numbered(0))
	if err != nil {
		return err
	}
	if !bytes.Contains(answer, []byte(`"rows":[["point"]]`)) {
		return fmt.Errorf(`%s: got response %.300s, want the row ["point"]`, a.path, answer)
	}
	result, err := bench.Run(ctx, targets, &bench.Numbers{Modulo: agentPoints}, span)
	if err == nil && counts {
		a.took.Merge(&result.Latencies)
	}
	return err
}
