package differential

import (
	"fmt"
	"testing"
)

// Tag 0 is on every article, tag 1 on a tenth, tags 2 and 3 on twelve, and tag 99 does not exist. Whichever end is popular, the
// hits follow the other one, the rows are those of the written order, and the basis repeats the plan.
func TestDegrees_TheRareEndDecidesTheCost(t *testing.T) {
	d := load(t, []string{
		"CREATE CONSTRAINT FOR (t:Tag) REQUIRE t.id IS UNIQUE", "CREATE INDEX FOR (t:Tag) ON (t.name)",
		"UNWIND range(0, 50) AS i CREATE (:Tag {id: i, name: 't' + i})",
		`UNWIND range(0, 5999) AS i CREATE (a:Article {id: i})<-[:OF]-(:Page) WITH a, i
		 UNWIND [0] + [x IN [[1, 10], [2, 500], [3, 499]] WHERE i % x[1] = 0 | x[0]] AS id MATCH (t:Tag {id: id}) CREATE (a)-[:HAS]->(t)`,
	})
	for _, shape := range []string{
		"MATCH (:Tag {id: %d})<-[:HAS]-(a:Article)-[:HAS]->(:Tag {id: %d}) RETURN count(a.id)",
		"MATCH (:Tag {id: %d})--(a)--(:Tag {name: 't' + %d}) RETURN a.id",
		"MATCH (x:Tag), (y:Tag) WHERE x.id = %d AND y.id = %d MATCH (a)-[:HAS]->(x), (a)-[:HAS]->(y) RETURN a.id ORDER BY a.id LIMIT 30",
		"MATCH (a:Article)-[:HAS]->(:Tag {id: %d}) MATCH (p)-[:OF]->(a)-[:HAS]->(:Tag {id: %d}) RETURN a.id, count(p)",
		"MATCH (:Tag {id: 0})<-[:HAS]-(a) MATCH (:Tag {id: %d})<-[:HAS]-(a)-[:HAS]->(:Tag {id: %d}) RETURN a.id",
		"MATCH (:Tag {id: %d})<-[:HAS]-(a)-[:HAS]->(:Tag {id: %d}) SET a.seen = true RETURN count(*)",
	} {
		for _, tags := range [][2]int{{0, 2}, {2, 0}, {1, 3}, {3, 1}, {2, 3}, {0, 99}, {99, 0}} {
			text := "PROFILE " + fmt.Sprintf(shape, tags[0], tags[1])
			got, want := d.run(text, allRules, slack*largeBudget), d.run(text, writtenOrder, slack*largeBudget)
			if problem := (query{}).differences(got, want); got.err != nil || want.err != nil || problem != "" {
				t.Errorf("%s gives %s (%v, %v)", text, problem, got.err, want.err)
			}
			if again := d.run(text, got.basis, slack*largeBudget); got.hits > 400 || again.hits != got.hits {
				t.Errorf("%s takes %d hits, %d with its basis, and %d in the written order:\n%s", text, got.hits, again.hits, want.hits, d.planner(text)(got.basis))
			}
		}
	}
}
