package differential

import (
	"fmt"
	"testing"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/viewtest"
	"github.com/hivellm/nexus/scripts/test/cluster"
	"github.com/hivellm/nexus/scripts/test/size"
)

var privileges = []string{
	"GRANT MATCH {*} ON GRAPH * NODES *", "GRANT MATCH {*} ON GRAPH * NODES A", "GRANT MATCH {id, x} ON GRAPH * NODES B, New",
	"GRANT MATCH {*} ON GRAPH * FOR (n:A) WHERE n.x = auth.attribute('one')", "GRANT MATCH {*} ON GRAPH * FOR (n) WHERE n.y IN auth.attribute('ids') AND n.x = 1",
	"GRANT MATCH {id, y, s} ON GRAPH * FOR (n:A|B) WHERE n.m IN [2, 'u']", "GRANT MATCH {*} ON GRAPH * FOR (n:A) WHERE n.m = auth.attribute('one')",
	"GRANT MATCH {*} ON GRAPH * RELATIONSHIPS *", "GRANT MATCH {*} ON GRAPH * RELATIONSHIPS R, T", "GRANT MATCH {id, x} ON GRAPH * RELATIONSHIPS S",
}

var denials = []string{
	"DENY TRAVERSE ON GRAPH * NODES C", "DENY TRAVERSE ON GRAPH * NODES B", "DENY TRAVERSE ON GRAPH * RELATIONSHIPS T",
	"DENY READ {x} ON GRAPH * NODES B", "DENY READ {y} ON GRAPH * NODES *", "DENY READ {y} ON GRAPH * RELATIONSHIPS R",
}

// hiddenWrites change only what every drawn role hides.
var hiddenWrites = []string{
	"MATCH (n) WITH n LIMIT 40 CREATE (n)-[:R {x: 1}]->(:Sealed:New:B:A {id: -1 - id(n), x: 1, y: 1, w: 1})-[:S]->(n)",
	"MATCH (n) WHERE id(n) % 2 = 0 SET n.secret = id(n)",
}

// role draws the statements that make the role member.
func (g *generator) role() []string {
	statements := []string{"CREATE ROLE member", "DENY TRAVERSE ON GRAPH * NODES Sealed TO member", "DENY READ {secret} ON GRAPH * NODES * TO member"}
	for _, privilege := range privileges {
		if g.oneIn(2) {
			statements = append(statements, privilege+" TO member")
		}
	}
	for _, denial := range denials {
		if g.oneIn(4) {
			statements = append(statements, denial+" TO member")
		}
	}
	return statements
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func unpaced(uint64) error { return nil }

// after returns the version that a statement leads to, or the same one if it fails.
func (d *database) after(text string) *graph.Graph {
	draft, most := d.draft(), smallBudget
	if _, err := cypher.Write(d.t.Context(), d.prepare(text), draft, cypher.Options{Parameters: parameterValues, Pacer: &most}, &table{}); err != nil {
		return d.graph
	}
	must(0, draft.FreeUnusedNames())
	return draft.Graph()
}

func (d *database) on(g *graph.Graph) *database {
	return &database{t: d.t, graph: g, checksum: d.checksum}
}

func TestViews_AnswerAsTheStrippedGraph(t *testing.T) {
	compared, first := 0, firstSeed(t)
	graphs := cluster.Size(size.Long(12, 300), 2000)
	for seed := first; seed < first+graphs; seed++ {
		compared += compareViews(t, seed, seed%12 == first%12)
	}
	if compared < 10*graphs {
		t.Errorf("only %d queries on %d graphs had rows", compared, graphs)
	}
}

// compareViews follows generated writes with a view, and returns how many of the reads between them had rows.
func compareViews(t *testing.T, seed int, large bool) (withRows int) {
	g := newGenerator(uint64(seed))
	nodes := 3 * g.fewNodes()
	if large {
		nodes = g.manyNodes()
	}
	d := load(t, append(g.graph(nodes), g.role()...))
	role := must(graph.RoleIn(graph.StateOf(d.graph), "member").Decode("member"))
	build := func(source *graph.Graph) *graph.View {
		return must(must(graph.NewView(source, role, unpaced)).WithAttributes(parameterValues, unpaced))
	}
	view := build(d.graph)
	var caughtUp, twin, fresh, besideOtherSecrets *database
	for range 80 {
		q := g.next()
		if caughtUp == nil || d.prepare(q.written).Writes() {
			d.graph = d.after(q.written)
			view = must(view.CatchUp(d.graph, unpaced))
			caughtUp, twin, fresh = d.on(view.Graph()), d.on(viewtest.Strip(d.graph, role, parameterValues)), d.on(build(d.graph).Graph())
			besideOtherSecrets = d.on(build(d.on(d.after(hiddenWrites[0])).after(hiddenWrites[1])).Graph())
			if digest := twin.graph.Meta().Digest; caughtUp.graph.Meta().Digest != digest || fresh.graph.Meta().Digest != digest {
				t.Fatalf("seed %d: after %s\nthe view differs from the stripped graph", seed, q.written)
			}
			continue
		}
		got, want := caughtUp.run(q.written, allRules, smallBudget), twin.run(q.written, allRules, smallBudget)
		if got.tooLarge || want.tooLarge {
			continue
		}
		if difference := q.differences(got, want); got.err == nil && want.err == nil && difference != "" {
			t.Errorf("seed %d: %s\ngives %s", seed, q.written, difference)
		}
		tooLarge := false
		// answer has the error, and the plan with its estimates and hits. A view takes its shared part first, so its rows may have another
		// order than the stripped graph's. Hidden data must not change that order.
		profile := func(on *database) (answer, withOrder string) {
			o := on.run("PROFILE "+q.written, allRules, 2*smallBudget)
			tooLarge = tooLarge || o.tooLarge
			return fmt.Sprint(o.err, o.notifications), fmt.Sprint(o.rows, o.err, o.notifications)
		}
		own, ownOrder := profile(fresh)
		stripped, _ := profile(twin)
		if _, otherOrder := profile(besideOtherSecrets); (own != stripped || ownOrder != otherOrder) && !tooLarge {
			t.Errorf("seed %d: %s\ngives %s\non the stripped graph %s\nand beside other hidden data %s", seed, q.written, ownOrder, stripped, otherOrder)
		}
		withRows += min(len(got.rows), 1)
	}
	return withRows
}
