//go:build system

package chaos

import (
	"context"
	"errors"
	"fmt"
	"math"
	"reflect"
	"testing"
	"time"

	"github.com/hivellm/nexus/scripts/test/cluster"
)

const searchWriters = 8

// TestSearch writes nodes with a vector and a text on one node of the cluster and finds each at once on another. Two tenants
// write the same, nearly: neither is in the other's answers or scores. In the end all nodes answer alike, one of them after it
// was killed.
func TestSearch(t *testing.T) {
	c := cluster.New(t, cluster.Options{})
	ctx := cluster.Within(t, 10*time.Minute)
	tenants := [...]*cluster.Tenant{tenant(t, ctx, c, "one"), tenant(t, ctx, c, "other")}
	for i, one := range tenants {
		for _, text := range []string{
			"CREATE VECTOR INDEX near FOR (f:Fact) ON f.v", "CREATE FULLTEXT INDEX words FOR (f:Fact) ON EACH [f.text]",
		} {
			askWithRetry(t, ctx, one.Client, c.Nodes[i], cluster.Query{Text: text})
		}
	}
	rounds := cluster.Size(25, 10_000/searchWriters)
	first := searchAnswers(t, ctx, c, tenants[0], c.Nodes[0])
	var alone []any
	for i, one := range tenants {
		err := parallel(ctx, searchWriters, func(ctx context.Context, writer int) error {
			for round := range rounds {
				if err := findAtOnce(ctx, c, one, i, writer*rounds+round); err != nil {
					return err
				}
			}
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
		if i == 0 {
			alone = searchAnswers(t, ctx, c, one, c.Nodes[0])
		}
	}
	if reflect.DeepEqual(first, alone) {
		t.Error("the answers did not change with what was written")
	}
	restarted := c.Nodes[len(c.Nodes)-1]
	if err := errors.Join(restarted.Kill(), restarted.Start()); err != nil {
		t.Fatal(err)
	}
	if err := c.Ready(ctx); err != nil {
		t.Fatal(err)
	}
	for _, n := range c.Nodes {
		if got := searchAnswers(t, ctx, c, tenants[0], n); !reflect.DeepEqual(got, alone) {
			t.Errorf("%s: got %v, want %v as before the other tenant wrote", n.Name, got, alone)
		}
	}
}

// findAtOnce creates a fact on one node and searches for it on the next. Those of the other tenant differ by a hair.
func findAtOnce(ctx context.Context, c *cluster.Cluster, one *cluster.Tenant, tenant, number int) error {
	writer, reader := c.Nodes[number%len(c.Nodes)], c.Nodes[(number+1)%len(c.Nodes)]
	angle := float64(number) + float64(tenant)*1e-6
	facts := map[string]any{"n": number, "v": []float64{math.Sin(angle), math.Cos(angle), math.Sin(3 * angle)}, "text": fmt.Sprintf("fact f%d of all", number)}
	if _, err := runQuery(ctx, one.Client, writer, cluster.Query{Text: "CREATE (:Fact {n: $n, v: $v, text: $text})", Parameters: facts}); err != nil {
		return err
	}
	for _, search := range []string{
		"CALL db.index.vector.queryNodes('near', 1, $v) YIELD node, score WHERE score > 0.9999999 AND node.v = $v RETURN node.n",
		"CALL db.index.fulltext.queryNodes('words', 'f' + $n) YIELD node RETURN node.n",
	} {
		answer, err := runQuery(ctx, one.Client, reader, cluster.Query{Text: search, Parameters: facts, Consistency: "strong"})
		if err != nil {
			return err
		}
		if found, err := answer.Int(); err != nil || found != int64(number) {
			return fmt.Errorf("%s did not find what %s wrote: %s: got %d (%v), want %d", reader.Name, writer.Name, search, found, err, number)
		}
	}
	return nil
}

// searchAnswers returns what a node answers to some searches, with scores.
func searchAnswers(t *testing.T, ctx context.Context, c *cluster.Cluster, one *cluster.Tenant, n *cluster.Node) (all []any) {
	t.Helper()
	for _, text := range []string{
		"CALL db.index.vector.queryNodes('near', 50, [0.5, 0.5, 0.1]) YIELD node, score RETURN node.n, score",
		"CALL db.index.fulltext.queryNodes('words', 'fact AND (f1* OR f7)') YIELD node, score RETURN node.n, score",
		"CALL nexus.search.nodes('near', [1, 0, 0.3], 'words', 'f3', 20) YIELD node, score, vectorScore, textScore RETURN node.n, score, vectorScore, textScore",
	} {
		rows, err := cluster.Ask(t, ctx, one.Client, n, cluster.Query{Text: text, Consistency: "strong"}).Rows()
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, rows)
	}
	return all
}
