package differential

import (
	"fmt"
	"math"
	"slices"
	"strings"
)

var indexes = []string{
	"CREATE CONSTRAINT FOR (n:A) REQUIRE n.id IS UNIQUE", "CREATE INDEX FOR (n:B) ON (n.id)", "CREATE INDEX FOR (n:A) ON (n.x)",
	"CREATE INDEX FOR (n:A) ON (n.y)", "CREATE INDEX FOR (n:A) ON (n.m)", "CREATE INDEX FOR (n:A) ON (n.x, n.y)", "CREATE INDEX FOR (n:B) ON (n.x, n.y)",
	"CREATE INDEX FOR (n:A) ON (n.s)", "CREATE TEXT INDEX FOR (n:A) ON (n.s)", "CREATE POINT INDEX FOR (n:A) ON (n.at)",
	"CREATE INDEX FOR ()-[r:R]-() ON (r.x)", "CREATE CONSTRAINT FOR (n:B) REQUIRE n.id IS NOT NULL",
	"CREATE INDEX FOR ()-[r:S]-() ON (r.x)", "CREATE INDEX FOR ()-[r:R]-() ON (r.y)", "CREATE INDEX FOR (n:B) ON (n.x)", "CREATE INDEX FOR (n:A) ON (n.t)",
	"CREATE INDEX FOR (n:A) ON (n.e)",
}

func (g *generator) fewNodes() int  { return 3 + g.IntN(6) }
func (g *generator) manyNodes() int { return 1500 + g.IntN(1500) }

// skewed draws a number below n. In a large graph, low ones are much more frequent.
func (g *generator) skewed(n int) int {
	if !g.large() {
		return g.IntN(n)
	}
	return int(float64(n) * math.Pow(g.Float64(), 3))
}

func (g *generator) properties(id int) string {
	y := g.of("0", "1", "2", "null")
	if g.large() {
		y = fmt.Sprint(g.skewed(42))
	}
	return fmt.Sprintf("id: %d, x: %s, y: %s", id, g.of("0", "1", "1", "1", "2", "2", "null"), y)
}

// graph draws the statements that make a graph with loops, parallel relationships, absent properties, mixed types and some of the
// indexes. A large one also has hubs, a rare label, frequent values and, if its size is odd, mostly ids of deleted entities.
func (g *generator) graph(size int) (statements []string) {
	g.size = size
	var nodes, relationships []string
	for id := range size {
		labels := g.of("", "'A'", "'A'", "'A'", "'A'", "'B'", "'A', 'B'")
		if id%97 == 2 {
			labels = "'A', 'C'"
		}
		nodes = append(nodes, fmt.Sprintf("[[%s], {%s, t: %s, m: %s, s: 'P%d', d: %s, at: point({x: %d, y: %d}), e: '%s%d'}]", labels, g.properties(id), g.instant(),
			g.of("0", "1", "1.0", "2", "2.0", "'u'", "null"), id, g.of("'2024-05-01'", "'2024-05-02'", "'2024-05-01'", "'n/a'"), g.skewed(size), g.IntN(3),
			[...]string{"n:", "4:nexus:", "r:"}[id%3], id*id%size))
	}
	count := size + g.IntN(size+4)
	if g.large() {
		count = size * (3 + g.IntN(5))
	}
	for id := range count {
		typ, to := g.of("R", "R", "S", "T"), g.IntN(size)
		if typ != "R" {
			to = size - 1 - g.skewed(size)
		}
		relationships = append(relationships, fmt.Sprintf("[%d, '%s', %d, {%s}]", g.IntN(size), typ, to, g.properties(id)))
	}
	idsPerNode, idsPerRelationship := 1, 1
	if g.large() && size%2 == 1 {
		idsPerNode, idsPerRelationship = 4+size%17, 3
	}
	for rows := range slices.Chunk(nodes, 200) {
		statements = append(statements, fmt.Sprintf(`UNWIND [%s] AS row UNWIND range(1, %d) AS k
			CREATE (n:$(row[0])) SET n = CASE k WHEN 1 THEN row[1] ELSE {} END WITH n, k WHERE k > 1 DELETE n`, strings.Join(rows, ", "), idsPerNode))
	}
	for rows := range slices.Chunk(relationships, 200) {
		statements = append(statements, fmt.Sprintf(`UNWIND [%s] AS row MATCH (a) WHERE id(a) = %[2]d * row[0] MATCH (b) WHERE id(b) = %[2]d * row[2]
			UNWIND range(1, %d) AS k CREATE (a)-[r:$(row[1])]->(b) SET r = CASE k WHEN 1 THEN row[3] ELSE {} END WITH r, k WHERE k > 1 DELETE r`,
			strings.Join(rows, ", "), idsPerNode, idsPerRelationship))
	}
	for _, index := range indexes {
		if g.oneIn(2) {
			statements = append(statements, index)
		}
	}
	return statements
}

// checksum sums up all that a generated write can change, without the ids that the database has chosen.
const checksum = `
	MATCH (n) WITH n, (coalesce(n.id, -1) * 7919 + coalesce(n.x, 5) * 613 + coalesce(n.y, -3) * 89 + coalesce(n.w, -7) * 10007) % 1000003 AS h
	RETURN [n:A, n:B, n:C, n:New] AS kind, count(*) AS count, sum(h * h % 1000003) AS sum
	UNION ALL
	MATCH (a)-[r]->(b) WITH r, (coalesce(a.id, -1) * 7919 + coalesce(b.id, -1) * 613 + coalesce(r.id, -1) * 89 + coalesce(r.x, -7) * 10007) % 1000003 AS h
	RETURN type(r) AS kind, count(*) AS count, sum(h * h % 1000003) AS sum`
