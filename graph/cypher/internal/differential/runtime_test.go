package differential

import (
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"

	"github.com/hivellm/nexus/scripts/test/cluster"
	"github.com/hivellm/nexus/scripts/test/size"
)

// vectorIndexes gives most entities of a graph a vector. The indexes are small enough for exact answers.
var vectorIndexes = []string{
	"MATCH (n) SET n.v = CASE n.id % 11 WHEN 3 THEN 'none' WHEN 5 THEN [1, 2, 3] WHEN 7 THEN [0, 0] ELSE [n.id % 17 + 1, n.id % 5] END",
	"MATCH ()-[r]->() WHERE r.id < 1000 SET r.v = [r.id % 13 + 1, r.id % 7]",
	"CREATE VECTOR INDEX one FOR (n:A) ON n.v", "CREATE VECTOR INDEX two FOR (n:B|C) ON n.v", "CREATE VECTOR INDEX links FOR ()-[r:R|S]-() ON r.v",
}

// search draws a vector search with conditions.
func (g *generator) search() string {
	text := g.of("UNWIND [1, 2] AS ", "WITH 0 AS ") + g.declare(integer) + " CALL db.index.vector.query"
	arguments := g.of("1", "3", "20") + g.fill(", [@i + 1, @K]) YIELD score, ")
	if g.oneIn(4) {
		return text + "Relationships('links', " + arguments + "relationship AS " + g.declare(relationship) +
			g.fill(" WHERE @r.x = @i", " WHERE @r.x > @K AND @r.y = 1", " WHERE id(@r) IN $ids")
	}
	return text + "Nodes(" + g.of("'one', ", "'two', ", "toLower('ONE'), ") + arguments + "node AS " + g.declare(node) + " WHERE " +
		g.fill("@C", "@C AND @D", "@a.x = @i AND @C", "@a.y IN $ids", "id(@a) IN $ids", "@a:B", "(@a)--(:A {id: @I})", "(@a.id = @I OR @a.y = 2)") +
		g.of("", "", " AND score > 0.9", g.fill(" AND score < @a.x"))
}

// batch draws many rows for a MERGE. Their values repeat, and the clause or its neighbours may change what it merges by.
func (g *generator) batch() string {
	g.writes = true
	i, label := g.declare(integer), g.of(":A ", ":C ", ":New ", ":A:C ", ":New:A ", ":$($label) ")
	properties := func() string {
		return g.fill("{x: 1, y: @i % 13}", "{x: @i % 11, y: @i % 2}", "{y: @i / 2}", "{y: @i % 5}", "{y: 1, m: [@i % 7, 1.0 * (@i % 7)][@i % 2]}")
	}
	merge := func() string {
		text := " MERGE (" + g.declare(node) + label + properties() + ")"
		return text + strings.ReplaceAll(g.fill("", "-[:T]->(:New {y: @i % 3})", " ON CREATE SET #.y = #.y + 1", " ON MATCH SET #.y = @i + 1", " ON MATCH SET #.w = @i, #:C"),
			"#", g.scope[len(g.scope)-1].name)
	}
	rows := "UNWIND range(1, 30) AS " + i
	if g.oneIn(3) {
		return rows + merge()
	}
	body := g.inner(func() string {
		return merge() + g.fill("", " SET @a.y = @i % 4", " SET @a += {x: 1, y: @i % 6}", " REMOVE @a:A:New", " DETACH DELETE @a",
			" CREATE (@z {x: 1, y: @i % 9}) SET @z:A:C:New") + g.of("", merge())
	})
	return g.of("WITH 1 AS "+i+" FOREACH (j IN range(1, 30) |"+regexp.MustCompile(i+`\b`).ReplaceAllString(body, "j")+")", rows+" CALL (*) {"+body+" }",
		rows+" CALL (*) { CALL apoc.merge.node(['New', 'A'], "+properties()+", {}, {y: 3}) YIELD node WITH DISTINCT "+i+body+" }")
}

// TestChoicesOfTheRun_ChangeNoAnswer is TestRewrites_ChangeNoAnswer for prefilters, rival seeks and the hash table of a MERGE.
func TestChoicesOfTheRun_ChangeNoAnswer(t *testing.T) {
	r, first := newReport(t), firstSeed(t)
	for seed := first; seed < first+setting(t, "NEXUS_SMALL_GRAPHS", cluster.Size(size.Long(5, 20), 500)); seed++ {
		g := newGenerator(uint64(seed))
		nodes := g.fewNodes()
		if seed%5 == 4 {
			nodes = 400
		}
		d := load(t, append(g.graph(nodes), vectorIndexes...))
		for range 10 {
			for _, body := range []func() string{g.search, g.batch} {
				comparePlans(r, seed, d, g.nextWith(body), rand.New(rand.NewPCG(g.Uint64(), 0)))
			}
		}
	}
}
