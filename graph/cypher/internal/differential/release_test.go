package differential

import (
	"cmp"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/hivellm/nexus/graph/cypher/plan"
	"github.com/hivellm/nexus/scripts/test/cluster"
)

// release is a tenant's graph in a node of an earlier release.
type release struct {
	t      *testing.T
	node   *cluster.Node
	client *cluster.Client
	// unindexed returns the same data without its schema.
	unindexed func() release
}

var definesSchema = regexp.MustCompile(`^CREATE (\w+ )?(INDEX|CONSTRAINT) `)

func loadRelease(t *testing.T, c *cluster.Cluster, name string, statements []string) release {
	tenant, err := c.Tenant(t.Context(), name, nil)
	if err != nil {
		t.Fatal(err)
	}
	for _, text := range append(statements, "CALL db.awaitIndexes(60)") {
		cluster.Ask(t, t.Context(), tenant.Client, c.Nodes[0], cluster.Query{Text: text})
	}
	unindexed := sync.OnceValue(func() release {
		return loadRelease(t, c, name+"-unindexed", slices.DeleteFunc(slices.Clone(statements), definesSchema.MatchString))
	})
	return release{t, c.Nodes[0], tenant.Client, unindexed}
}

// run runs a query. It rolls a write back.
func (r release) run(text string, writes bool) outcome {
	ctx, q := r.t.Context(), cluster.Query{Text: text, Parameters: parameters, TimeoutMs: 3000}
	if !writes {
		return r.outcome(r.client.Cypher(ctx, r.node, q))
	}
	tx, answer, err := r.client.Begin(ctx, r.node, cluster.TxSpec{})
	if tx == nil {
		r.t.Fatalf("begin: %v, %v", answer, err)
	}
	o := r.outcome(tx.Run(ctx, r.node, q))
	if o.err == nil && !strings.HasPrefix(text, "PROFILE") {
		o.checksum = r.outcome(tx.Run(ctx, r.node, cluster.Query{Text: checksum})).rows
	}
	if _, _, err := tx.Rollback(ctx, r.node); err != nil {
		r.t.Fatal(err)
	}
	return o
}

func (r release) outcome(answer *cluster.Answer, _ cluster.Outcome, err error) (o outcome) {
	if err != nil {
		r.t.Fatal(err)
	}
	if answer.Problem != nil {
		return outcome{err: answer.Err(), tooLarge: answer.Problem.Code == "QUERY_LIMIT_EXCEEDED"}
	}
	var body struct {
		Rows [][]json.RawMessage
		Plan *plan.Node
	}
	if err := json.Unmarshal(answer.Body, &body); err != nil {
		r.t.Fatal(err)
	}
	for _, row := range body.Rows {
		cells := make([]string, len(row))
		for i, cell := range row {
			cells[i] = string(cell)
		}
		o.rows = append(o.rows, cells)
	}
	o.hits = hitsOf(body.Plan)
	return o
}

// TestPreviousRelease_GivesTheSameAnswers compares with a binary that shares none of today's rewrites: results in small and in
// skewed graphs, and hits in the latter.
func TestPreviousRelease_GivesTheSameAnswers(t *testing.T) {
	if !cluster.Full() {
		t.Skip("it builds an earlier release: run make differential")
	}
	binary, err := cluster.BuildNeighbour(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	c := cluster.New(t, cluster.Options{Nodes: 1, Binary: binary})
	compare := func(name string, graphs, queries int, nodes func(*generator) int) {
		t.Run(name, func(t *testing.T) {
			r, first := newReport(t), firstSeed(t)
			for seed := first; seed < first+graphs; seed++ {
				g := newGenerator(uint64(seed))
				statements := g.graph(nodes(g))
				d, old := load(t, statements), loadRelease(t, c, fmt.Sprint(name, seed), statements)
				for range queries {
					old.compare(r, seed, d, g.next(), g.large())
				}
			}
			r.requireFewCliffs()
		})
	}
	compare("small", setting(t, "NEXUS_SMALL_GRAPHS", 750), 250, (*generator).fewNodes)
	compare("skewed", setting(t, "NEXUS_LARGE_GRAPHS", 40), 500, (*generator).manyNodes)
}

func (r release) compare(into *report, seed int, d *database, q query, large bool) {
	if d.run(q.total, writtenOrder, largeBudget).tooLarge {
		into.outcomes["too large"]++
		return
	}
	got, want := d.run(q.written, allRules, slack*largeBudget), r.run(q.written, q.writes)
	into.count(d, q, got)
	switch {
	case got.err != nil && want.err == nil && len(q.corrections) > 0 && r.run(q.plain, q.writes).err != nil:
		into.outcomes["corrected: "+slices.Min(q.corrections)]++
	case got.err != nil && want.err == nil && r.omitsThroughAnIndex(d, q):
		into.outcomes["errors that an index hid from the earlier release"]++
	case got.err != nil && want.err == nil:
		into.fail(seed, d, q, got, fmt.Sprintf("the error %q, which the earlier release does not", got.err))
	case got.err != nil:
	case want.err != nil || q.differences(got, want) != "":
		r.explain(into, seed, d, q, got, want)
	case large:
		into.compareHits(seed, d, q.written, d.run("PROFILE "+q.written, allRules, slack*largeBudget), r.run("PROFILE "+q.written, q.writes))
	}
}

// omitsThroughAnIndex reports whether the written order has an error, which the earlier release has too unless an index keeps the
// failing row from it. Each release may choose another index.
func (r release) omitsThroughAnIndex(d *database, q query) bool {
	scanned := r.unindexed().run(q.written, q.writes)
	return scanned.err != nil && !scanned.tooLarge && d.run(q.plain, plan.Basis{}, largeBudget).err != nil
}

// explain accepts a difference if it is an omitted error or a known correction, and the earlier release has today's result for
// the total spelling.
func (r release) explain(into *report, seed int, d *database, q query, got, want outcome) {
	total := r.run(q.total, q.writes)
	switch problem := q.differences(got, total); {
	case total.tooLarge:
		into.outcomes["too large for the earlier release"]++
	case total.err != nil:
		into.fail(seed, d, q, got, fmt.Sprintf("rows, and in the earlier release the error %q", total.err))
	case problem != "":
		into.fail(seed, d, q, got, problem)
	case want.err != nil && r.run(q.plain, q.writes).err != nil:
		into.outcomes["omitted errors"]++
	case len(q.corrections) > 0:
		into.outcomes["corrected: "+slices.Min(q.corrections)]++
	default:
		into.fail(seed, d, q, got, cmp.Or(q.differences(got, want), fmt.Sprint("no error, want ", want.err)))
	}
}
