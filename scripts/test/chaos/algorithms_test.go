//go:build system

package chaos

import (
	"testing"
	"time"

	"github.com/hivellm/nexus/scripts/test/cluster"
)

// TestAlgorithms_BesideAQuietTenant runs an exact betweenness that would take minutes, and terminates it.
func TestAlgorithms_BesideAQuietTenant(t *testing.T) {
	c := cluster.New(t, cluster.Options{Nodes: 1})
	ctx, n := cluster.Within(t, 10*time.Minute), c.Nodes[0]
	quiet := tenant(t, ctx, c, "quiet")
	busy, err := c.TenantOn(ctx, "busy", "enterprise", nil)
	must(t, err)
	ask := func(k *cluster.Tenant, text string) *cluster.Answer {
		return cluster.Ask(t, ctx, k.Client, n, cluster.Query{Text: text})
	}
	ask(quiet, "CREATE (:Person {id: 7})")
	ask(busy, "UNWIND range(1, 500000) AS i RETURN gds.graph.project('g', i % 100003, i * i % 99991)")
	load := newPacedLoad(t)
	defer load.stop()
	load.addHTTP(ctx, "reads", quiet.Client, n, "MATCH (p:Person {id: 7}) RETURN p.id")
	load.addHTTP(ctx, "writes", quiet.Client, n, "CREATE (:Written)")
	load.take(ctx, 20)
	for range cluster.Size(1, 3) {
		alone, ended := load.take(ctx, cluster.Size(20, 1000)), make(chan error, 1)
		go func() {
			_, err := runQuery(ctx, busy.Client, n, cluster.Query{Text: "CALL gds.betweenness.stats('g')"})
			ended <- err
		}()
		const running = "SHOW TRANSACTIONS YIELD transactionId AS id, currentQuery WHERE currentQuery STARTS WITH 'CALL gds' "
		must(t, cluster.Until(ctx, "the algorithm", func() (bool, error) {
			count, err := ask(busy, running+"RETURN count(id)").Int()
			return count > 0, err
		}))
		load.take(ctx, 1)
		beside, began := load.take(ctx, cluster.Size(20, 1000)), time.Now()
		ask(busy, running+"TERMINATE TRANSACTIONS id YIELD message RETURN message")
		err, took := <-ended, time.Since(began)
		if t.Logf("ended %v after TERMINATE was sent: %v", took.Round(10*time.Microsecond), err); err == nil || cluster.Full() && took > 100*time.Millisecond {
			t.Error("the algorithm was not terminated within 100 ms")
		}
		for kind := range alone {
			a, b := quantile(alone[kind], 0.99), quantile(beside[kind], 0.99)
			t.Logf("p99 of the quiet tenant's %s: %v alone, %v beside it: %.2f times", kind, a, b, float64(b)/float64(a))
		}
	}
}
