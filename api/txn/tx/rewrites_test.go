package tx

import (
	"errors"
	"testing"

	"github.com/hivellm/nexus/api/txn/writequeue"
)

// TestCommit_RewrittenReadsConflict: the planner's operators read less than rows would, and still all that decides their answer.
func TestCommit_RewrittenReadsConflict(t *testing.T) {
	const shelved, merged = "MATCH (p:P {shelf: 1}) WHERE p.row < 50 RETURN count(*)", "FOREACH (n IN [1, 2, 3, 4] | MERGE (:P {phone: n}))"
	const join = "UNWIND [1, 2, 3, 4, 9000] AS n MATCH (p:P) WHERE p.phone = n RETURN count(*)"
	for _, c := range []struct {
		read, change string
		conflicts    bool
	}{
		{shelved, "CREATE (:P {shelf: 1, row: 2})", true},
		{shelved, "MATCH (p:P {id: 901}) SET p.row = 2 REMOVE p.place", true},
		{shelved, "CREATE (:P {shelf: 2, row: 2})", false},
		{merged, "CREATE (:P {phone: 4})", true},
		{merged, "CREATE (:P {phone: 8000})", false},
		{"MATCH (a)-[:R]->(p:P) RETURN a.id ORDER BY p.id, a.id LIMIT 3", "MATCH (p:P {id: 0}) CREATE ()-[:R]->(p)", true},
		{"MATCH (p:P)-[:R]->(a) RETURN a.id ORDER BY p.phone LIMIT 3", "MATCH (p:P {id: 900}) SET p.phone = 0", true},
		{"MATCH (p) RETURN labels(p), count(*)", "MATCH (p:P {id: 900}) SET p:New", true},
		{"MATCH ()-[r]->() RETURN type(r), count(*)", "CREATE ()-[:NEW]->()", true},
		{"MATCH ()-[r]->() RETURN type(r), count(*)", "MATCH (:P {id: 900})-[r:S]->() DELETE r", true},
		{"MATCH ()-[r]->(b) RETURN labels(b), count(*)", "MATCH (p:P {id: 900}) SET p:New", true},
		{"MATCH ()-[r:R]->() RETURN DISTINCT r.x", "MATCH (:P {id: 900})-[r:R]->() SET r.x = 1", true},
		{"MATCH (a)-[:R]-(:P)-[:R]-(c) WHERE a <> c AND NOT (a)-[:NEW]-(c) RETURN count(*)", "MATCH (a:P {id: 7}), (c:P {id: 9}) CREATE (a)-[:NEW]->(c)", true},
		{"MATCH (p:P) OPTIONAL MATCH (p)-[:R]->(q:P) RETURN count(q)", "MATCH (p:P {id: 7}) CREATE (p)-[:R]->(p)", true},
		{"MATCH (p) WHERE p:New RETURN count(*)", "CREATE (:New)", true},
		{join, "CREATE (:P {phone: 9000})", true},
		{join, "MATCH (p:P {id: 4}) SET p.phone = 8000", true},
		{join, "MATCH (p:P {id: 50}) SET p.phone = 8000", false},
		{"UNWIND [1, 2, 3, 9000] AS n MATCH (p:P) WHERE p.phone + 0 = n RETURN count(*)", "MATCH (p:P {id: 50}) SET p.phone = 9000", true},
		{"MATCH (:P {id: 1400})-[:R*]->(b) RETURN count(DISTINCT b)", "MATCH (p:P {id: 1499}) CREATE (p)-[:R]->()", true},
		{"MATCH (:P {id: 1400})-[:R*]->(b) RETURN count(DISTINCT b)", "MATCH (p:P {id: 7}) CREATE (p)-[:R]->()", false},
		{"MATCH (:P {id: 100})-[:R*]->(:P {id: 2}) RETURN count(*)", "MATCH (p:P {id: 900}), (q:P {id: 1}) CREATE (p)-[:R]->(q)", true},
		{"MATCH w = (:P {id: 1})-[:R*]->() WHERE all(n IN nodes(w) WHERE n.phone < 5) RETURN count(*)", "MATCH (p:P {id: 5}) SET p.phone = 0", true},
		{"MATCH (a:P)-[:R]->(b)-[:S]->(c) WHERE c.phone > 9 RETURN count(*)", "MATCH (p:P {id: 20}) SET p.phone = 0", true},
		{"MATCH (a:P)-[:R]->(b:P) RETURN a.id % 2, count(*) LIMIT 1", "MATCH (p:P {id: 21}) REMOVE p:P", true},
		{"MATCH (p:P) WHERE (p)-[:R]->(:P {id: 7}) RETURN count(*)", "MATCH (p:P {id: 7}) CREATE (:P)-[:R]->(p)", true},
		{"MATCH (p:P) WHERE p.id = 7 OR p.id = 9000 RETURN count(*)", "CREATE (:P {id: 9000})", true},
		{"MATCH (p) WHERE id(p) IN [3, 5] RETURN count(*)", "MATCH (p) WHERE id(p) = 5 DETACH DELETE p", true},
		{"MATCH (a:P {id: 1}), (b:P) WHERE NOT (a)-[:R]->(b) RETURN count(*)", "MATCH (a:P {id: 1}), (b:P {id: 900}) CREATE (a)-[:R]->(b)", true},
	} {
		b := newBench(t)
		b.apply("CREATE CONSTRAINT FOR (p:P) REQUIRE p.id IS UNIQUE")
		b.apply("CREATE INDEX FOR (p:P) ON (p.shelf, p.row, p.place)")
		b.apply("UNWIND range(0, 1499) AS i CREATE (:P {id: i, phone: i, shelf: i % 10, row: i, place: 1})")
		b.apply("MATCH (p:P) MATCH (q:P {id: p.id + 1}) CREATE (p)-[:R]->(q), (q)-[:S]->(p)")
		reader := b.begin(Spec{})
		b.run(reader, c.read)
		b.run(reader, "MATCH (p:P {id: 1234}) SET p.seen = true")
		b.apply(c.change)
		if err := b.commit(reader); errors.Is(err, writequeue.ErrConflict) != c.conflicts || err != nil && !c.conflicts {
			t.Errorf("%s beside %s: got %v, want a conflict: %t", c.read, c.change, err, c.conflicts)
		}
	}
}
