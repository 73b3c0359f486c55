package differential

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/hivellm/nexus/graph/cypher/plan"
	"github.com/hivellm/nexus/scripts/test/cluster"
	"github.com/hivellm/nexus/scripts/test/size"
)

// branching draws a pattern in which new nodes hang on known ones or on each other, with conditions, and returns all nodes.
func (g *generator) branching(nodes []string, more int) (text string, all []string) {
	var hops, conditions []string
	parent, first := g.of(nodes...), len(nodes)
	for range more {
		node := fmt.Sprint("n", len(nodes))
		types := g.of(":R", ":R", ":R", ":R|S", ":S|T", ":S", ":T", "", ":!S", ":R|None")
		hops = append(hops, "("+parent+")"+g.arrow("r"+node+types)+"("+node+g.of("", "", "", ":A", ":A|B")+")")
		if g.oneIn(4) {
			conditions = append(conditions, strings.ReplaceAll(g.of("#.x > 0", "#.id <> 1", "r#.x > 0", "#.id >= "+parent+".id",
				failing("6 / (#.id - 2) < 9", "6 / nullIf(#.id - 2, 0) < 9")), "#", node))
		}
		if nodes = append(nodes, node); g.oneIn(2) {
			parent = g.of(node, g.of(nodes...))
		}
	}
	for range g.IntN(3) {
		names := strings.NewReplacer("#", g.of(nodes[first:]...), "%", g.of(nodes...))
		link := "(#)" + g.arrow(g.of("", ":R", ":S|T", ":None")) + "(%)"
		conditions = append(conditions, names.Replace(g.of("# <> %", "% <> #", "NOT # = %", "id(#) <> id(%)", "elementId(#) <> elementId(%)", "id(#) <> elementId(%)",
			"# <> % AND NOT "+link, "# <> % AND NOT "+link, "# <> % AND NOT EXISTS { "+link+" }", "NOT "+link)))
	}
	text = strings.Join(hops, ", ")
	if conditions != nil {
		text += " WHERE " + strings.Join(conditions, " AND ")
	}
	return text, nodes
}

// countingQuery draws a query that reads little of its matches but their number.
func (g *generator) countingQuery() query {
	text, nodes := g.of("MATCH (n0)", "MATCH (n0:A)", "UNWIND [1, 2] AS k MATCH (n0)", "MATCH (n0) WITH n0 SKIP 0"), []string{"n0"}
	var pattern string
	for clause := 0; clause == 0 || len(nodes) < 5 && g.oneIn(3); clause++ {
		pattern, nodes = g.branching(nodes, max(1, 2+g.IntN(2)-2*clause))
		text += g.of(" MATCH ", " MATCH ", " OPTIONAL MATCH ", " WITH * OPTIONAL MATCH ") + pattern
	}
	if g.oneIn(5) {
		pattern, _ = g.branching([]string{"n0"}, 1+g.IntN(3))
		text = "MATCH (n0) RETURN n0.id, COUNT { " + g.of("", "", "OPTIONAL MATCH ") + pattern + " }"
	} else {
		text += strings.NewReplacer("#", g.of(nodes[1:]...), "%", g.of("n0", g.of(nodes...))).Replace(g.of(
			" RETURN count(*)", " RETURN count(*)", " RETURN %.x, count(*), count(#)", " RETURN count(#.y), count(r#)", " RETURN sum(%.id), avg(%.x), min(%.y), sum(%.id / 2.0)",
			" RETURN DISTINCT %.id", " RETURN count(DISTINCT %)", " RETURN size(collect(%.x)), count(*)",
			" WITH %, count(#) AS c OPTIONAL MATCH (%)-[:R]-(z) RETURN c, count(z), count(*)", " WITH DISTINCT % MATCH ()-[:R]-(%)-[:R]-() RETURN count(*)"))
	}
	return query{written: spelling(text, "$1"), plain: spelling(text, "$2"), total: spelling(text, "$3")}
}

// groupingQuery draws a query that mostly reads only labels, types and one property of a relationship.
func (g *generator) groupingQuery() query {
	labels := func() string { return g.of("", "", "", ":A", ":A:B", ":!A") }
	text, keys := "MATCH (a"+labels()+")", []string{"labels(a)", "labels(a)", "labels(a)[0]", "a:B", "size(labels(a))", g.of("1", "a.x", "a {.x}", "COUNT { (a)--() }")}
	if !g.oneIn(4) {
		text += g.arrow("r"+g.of("", "", ":R", ":T|R|None")) + "(b" + labels() + ")"
		keys = append(keys, "type(r)", "type(r)", "type(r)", "labels(b)", "labels(b)", "r.x", "r.x", "r.y", "r.none", "r:S", "labels(startNode(r))")
	}
	text += g.of("", "", "", " WHERE "+g.of(keys...)+g.of(" IS NOT NULL", " <> 1", " <> 'R'"))
	text += strings.NewReplacer("#", g.of(keys...), "%", g.of(keys...)).Replace(g.of(" RETURN # AS k, count(*)", " RETURN # AS k, % AS l, count(a) ORDER BY count(a)",
		" RETURN DISTINCT # AS k, % AS l", " RETURN count(DISTINCT #), count(%)", " UNWIND labels(a) AS l RETURN l, # AS k, count(*)",
		" WITH a, # AS k WHERE k IS NOT NULL RETURN k, count(a), max(labels(a))", " WITH a, # AS k RETURN k, count(DISTINCT a)", " WITH DISTINCT *, # AS k RETURN k, count(*)",
		" WITH DISTINCT # AS k MATCH (c)-[:R]-() RETURN k, count(*)", " WITH # AS k, count(*) AS c RETURN k, count(*), sum(c)"))
	return query{written: text, plain: text, total: text}
}

// TestCounts_ChangeNoAnswer is TestRewrites_ChangeNoAnswer for pairs of branches, counts in OPTIONAL MATCH and COUNT { }, and grouped scans.
func TestCounts_ChangeNoAnswer(t *testing.T) {
	r, first := newReport(t), firstSeed(t)
	for seed := first; seed < first+setting(t, "NEXUS_SMALL_GRAPHS", cluster.Size(size.Long(6, 100), 1000)); seed++ {
		g := newGenerator(uint64(seed))
		d := load(t, g.graph(g.fewNodes()))
		for i := range 50 {
			draw := g.countingQuery
			if i%5 == 0 {
				draw = g.groupingQuery
			}
			comparePlans(r, seed, d, draw(), rand.New(rand.NewPCG(g.Uint64(), 0)))
		}
	}
	for _, rewrite := range plan.Rewrites {
		if rewrite.Refinement != 0 && r.rules[rewrite.Name] == 0 {
			t.Errorf("the rule %s has changed no plan", rewrite.Name)
		}
	}
}

// pagingQuery draws a page that can lie beyond the number of the sorted nodes, whose rows a later clause may multiply.
func (g *generator) pagingQuery() query {
	text := "MATCH (n:A) WITH n ORDER BY n.id" + g.of("", " OPTIONAL MATCH (n)--()", " UNWIND [1, 2, 3] AS k") +
		fmt.Sprintf(" WITH n SKIP %d LIMIT 5 RETURN count(*)", 1<<g.IntN(14))
	return query{written: text, plain: text, total: text}
}

// TestCounts_AreRightBesideHubs reaches the runs and the dense tables with their real thresholds.
func TestCounts_AreRightBesideHubs(t *testing.T) {
	r, seed := newReport(t), firstSeed(t)
	g := newGenerator(uint64(seed))
	d := load(t, g.graph(g.manyNodes()))
	for i := range cluster.Size(size.Long(20, 260), 2000) {
		q := []func() query{g.countingQuery, g.countingQuery, g.groupingQuery, g.pagingQuery}[i%4]()
		if want := d.run(q.total, writtenOrder, 10*largeBudget); !want.tooLarge {
			got := d.run(q.total, allRules, slack*largeBudget)
			if r.count(d, q, got); got.tooLarge {
				r.compareHits(seed, d, q.total, got, want)
			} else if problem := d.check(q, got, want); problem != "" {
				r.fail(seed, d, q, got, problem)
			}
		}
	}
	r.requireFewCliffs()
}
