package tx

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/hivellm/nexus/api/txn/writequeue"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/scripts/test/seed"
	"github.com/hivellm/nexus/scripts/test/size"
)

// beginCurrent opens a transaction whose writes run on the newest version, as over Bolt.
func (b *bench) beginCurrent() *Transaction {
	return b.begin(Spec{
		Newest:  func(context.Context) (*graph.Graph, uint64, error) { return b.applied, 0, nil },
		Confirm: func(context.Context) error { return nil },
	})
}

func TestCommit_ConflictsOnlyWithWhatMatters(t *testing.T) {
	const child, grouped = "MATCH (d:Doc {id: 0}) MERGE (d)-[:HAS]->(:Chunk {id: 5})", "MERGE (:Chunk {group: 1, id: 5})"
	const link, byIndex = "MATCH (d:Doc {id: 0}), (e:Doc {id: 1}) MERGE (d)-[:CITES {page: 1}]->(e)", "MATCH (c:Chunk {group: 1}) SET c.seen = true"
	const everyLook = "UNWIND range(1, 70000) AS i MATCH (d:Doc) WHERE d.id = 100 + i WITH count(d) AS n CREATE (:Count {n: n})"
	for _, c := range []struct {
		own, other string
		conflicts  bool
	}{
		{child, "MATCH (d:Doc {id: 0}) CREATE (d)-[:HAS]->(:Chunk {id: 6})", false},
		{child, "MATCH (d:Doc {id: 0}) CREATE (d)-[:HAS]->(:Other {id: 5})", false},
		{child, "MATCH (d:Doc {id: 1}) CREATE (d)-[:HAS]->(:Chunk {id: 5})", false},
		{child, "MATCH (d:Doc {id: 0}) CREATE (d)-[:HAS]->(:Chunk {id: 5.0, more: 1})", true},
		{child, "MATCH (c:Chunk {id: 0}) SET c.id = 5", true},
		{grouped, "CREATE (:Chunk {group: 1, id: 6})", false},
		{grouped, "CREATE (:Chunk {group: 2, id: 5})", false},
		{grouped, "CREATE (:Chunk {group: 1, id: 5})", true},
		{link, "MATCH (d:Doc {id: 0}), (e:Doc {id: 1}) CREATE (d)-[:CITES {page: 2}]->(e)", false},
		{link, "MATCH (d:Doc {id: 0}), (e:Doc {id: 1}) CREATE (d)-[:CITES {page: 1}]->(e)", true},

		{"MATCH (d:Doc {id: 0}) SET d.n = coalesce(d.fresh, 0)", "MATCH (d:Doc {id: 1}) SET d.fresh = 1", false},
		{"MATCH (d:Doc {id: 0}) SET d.n = coalesce(d.fresh, 0)", "MATCH (d:Doc {id: 0}) SET d.fresh = 1", true},
		{"MATCH (d:Doc {id: 0}) SET d.n = d['fre' + 'sh'], d.m = 1", "MATCH (d:Doc {id: 1}) SET d.fresh = 1", false},
		{"MATCH (d:Doc {id: 0}) SET d.n = d['fre' + 'sh'], d.m = 1", "MATCH (d:Doc {id: 0}) SET d.fresh = 1", true},
		{"MERGE (:Fresh {key: 1})", "MERGE (:Fresh {key: 2})", false},
		{"MERGE (:Fresh {key: 1})", "MERGE (:Fresh {key: 1})", true},

		{"CREATE (:Invoice {id: 1})", "CREATE INDEX FOR (n:Other) ON n.name", false},
		{"CREATE (:Invoice {id: 1})", "CREATE CONSTRAINT FOR (n:Invoice) REQUIRE n.id IS UNIQUE", false},
		{"CREATE (:Invoice {id: 1})", "CREATE CONSTRAINT FOR (n:Invoice) REQUIRE n.total IS NOT NULL", true},
		{"CREATE INDEX FOR (d:Doc) ON d.a", "CREATE INDEX FOR (d:Doc) ON d.b", false},
		{"CREATE INDEX FOR (d:Doc) ON d.a", "CREATE INDEX FOR (d:Doc) ON d.a", true},
		{byIndex, "DROP INDEX groups", false},
		{byIndex, "DROP INDEX groups; CREATE (:Chunk {group: 2})", false},
		{byIndex, "DROP INDEX groups; CREATE (:Chunk {group: 1})", true},
		{"CREATE INDEX groups IF NOT EXISTS FOR (c:Chunk) ON c.group; CREATE INDEX FOR (d:Doc) ON d.a", "DROP INDEX groups", true},
		{"SHOW INDEXES; CREATE (:Note)", "CREATE INDEX FOR (n:Other) ON n.name", true},
		{"MATCH (c:Chunk) RETURN c.id ORDER BY c.group LIMIT 9; CREATE (:Note)", "DROP CONSTRAINT grouped; CREATE (:Chunk {id: 7})", true},

		{everyLook, "MATCH (d:Doc {id: 1}) SET d.id = 70000", true},
	} {
		b := newBench(t)
		b.apply("CREATE INDEX groups FOR (c:Chunk) ON c.group")
		if strings.Contains(c.other, "grouped") {
			b.apply("CREATE CONSTRAINT grouped FOR (c:Chunk) REQUIRE c.group IS NOT NULL")
		}
		b.apply("CREATE (:Doc {id: 0})-[:HAS]->(:Chunk {id: 0, group: 1}), (:Doc {id: 1})")
		one := b.begin(Spec{})
		for text := range strings.SplitSeq(c.own, "; ") {
			b.run(one, text)
		}
		for text := range strings.SplitSeq(c.other, "; ") {
			b.apply(text)
		}
		if err := b.commit(one); errors.Is(err, writequeue.ErrConflict) != c.conflicts || err != nil && !c.conflicts {
			t.Errorf("%s beside %s: got %v, want a conflict: %t", c.own, c.other, err, c.conflicts)
		}
	}
}

func TestCommit_SeesWhatAnIgnoredNodeBecomes(t *testing.T) {
	b := newBench(t)
	b.apply("CREATE (:Doc {n: 0})")
	one := b.beginCurrent()
	b.run(one, "MATCH (d:Doc) MERGE (d)-[:HAS]->(:Chunk {id: 5})")
	b.apply("MATCH (d:Doc) SET d.n = 1 CREATE (d)-[:HAS]->(:Chunk {id: 6})")
	if got := b.run(one, "MATCH (d:Doc) SET d.n = d.n + 1 RETURN d.n"); got != "2" {
		t.Fatalf("got %s on the newest version, want 2", got)
	}
	b.apply("MATCH (c:Chunk {id: 6}) SET c.id = 5")
	if err := b.commit(one); !errors.Is(err, writequeue.ErrConflict) {
		t.Errorf("got %v, want a conflict", err)
	}
}

// drawnStatements have small numbers in the place of each #, and return what they have seen in an order of their own.
var drawnStatements = []string{
	"MATCH (d:Doc {id: #}) MERGE (d)-[:HAS]->(c:Chunk {id: #}) RETURN count(c)",
	"MATCH (d:Doc {id: #}) MERGE (d)-[r:HAS {n: #}]->(:Chunk) RETURN count(r)",
	"MATCH (d:Doc {id: #}) MERGE (d)-[:HAS]->(:Chunk {id: #})-[:NEXT]-(c:Chunk {group: #}) RETURN count(c)",
	"MATCH (d:Doc {id: #}), (e:Doc {id: #}) MERGE (d)-[r:CITES {n: #}]->(e) RETURN count(r)",
	"MERGE (c:Chunk {group: #, id: #}) RETURN count(c)",
	"MERGE (c:Chunk:Tag# {id: #}) ON MATCH SET c.key# = # RETURN count(c)",
	"MERGE (c:$('Tag' + #) {key#: #}) RETURN count(c)",
	"MERGE (c {id: #, group: #}) RETURN count(c)",
	"UNWIND [#, #, #] AS i MERGE (c:Chunk {id: i, group: #}) RETURN count(c)",
	"MATCH (d:Doc {id: #}) MERGE (c:Chunk {id: COUNT { (d)-->() }}) RETURN count(c)",
	"MATCH (d:Doc {id: #}) CREATE (d)-[:HAS {n: #}]->(:Chunk {id: #, group: #})",
	"CREATE (:Chunk {id: #, group: #})",
	"MATCH (d:Doc {id: #}), (c:Chunk {id: #, group: #}) CREATE (d)-[:HAS]->(c)",
	"MATCH (c:Chunk {id: #, group: #}) SET c.id = # RETURN count(c)",
	"MATCH (c:Chunk {id: #}) SET c.group = #, c:Tag# RETURN count(c)",
	"MATCH ()-[r {n: #}]->() SET r.n = # RETURN count(r)",
	"MATCH (c:Chunk {id: #, group: #}) DETACH DELETE c RETURN count(*)",
	"MATCH (d:Doc {id: #}) SET d.key# = coalesce(d.key#, 0) + 1 RETURN d.key#",
	"MATCH (c:Chunk) WHERE c.group >= # RETURN count(c)",
	"MATCH (c:Tag#) RETURN count(c.key#)",
}

var drawnSchema = []string{
	"CREATE INDEX groups IF NOT EXISTS FOR (c:Chunk) ON c.group", "DROP INDEX groups IF EXISTS",
	"CREATE INDEX both IF NOT EXISTS FOR (c:Chunk) ON (c.id, c.group)", "DROP INDEX both IF EXISTS",
}

func draw(r *rand.Rand, texts []string) string {
	return strings.Map(func(c rune) rune {
		if c == '#' {
			return '0' + r.Int32N(4)
		}
		return c
	}, texts[r.IntN(len(texts))])
}

// contents describes a graph without its ids.
const contents = `MATCH (n) WITH n, apoc.convert.toJson([labels(n), properties(n)]) AS node
	OPTIONAL MATCH (n)-[r]->(m) RETURN node + apoc.convert.toJson([type(r), properties(r), labels(m), properties(m)]) AS line ORDER BY line`

// TestCommit_IsTheSerialRun draws transactions around MERGE, and other writes between their statements. One that commits must have
// returned and written what its statements do on the version before its commit.
func TestCommit_IsTheSerialRun(t *testing.T) {
	r, rounds, committed := seed.Rand(t), size.Long(2500, 40_000), 0
	prepared := cypher.NewCache(1 << 30)
	for range rounds {
		b := newBench(t)
		var history []string
		other := func(text string) { history = append(history, "other: "+text); b.applyBeside(prepared, text) }
		other("UNWIND range(0, 3) AS i CREATE (:Doc {id: i})")
		for range 1 + r.IntN(2) {
			other(draw(r, drawnSchema))
			other(draw(r, drawnStatements))
		}
		one := b.begin(Spec{})
		if r.IntN(3) > 0 {
			one = b.beginCurrent()
		}
		var own, seen []string
		var err error
		for left := 1 + r.IntN(3); left > 0 && err == nil; left-- {
			text, out := draw(r, drawnStatements), &rows{}
			history = append(history, "own:   "+text)
			q, _ := prepared.Prepare(text)
			_, err = b.take(one).Run(t.Context(), q, cypher.Options{}, out)
			b.table.Release(one)
			own, seen = append(own, text), append(seen, strings.Join(out.values, " "))
			if other(draw(r, drawnStatements)); r.IntN(5) == 0 {
				other(draw(r, drawnSchema))
			}
		}
		serial, changed := *b, one.Changed()
		if err == nil {
			err = b.commit(one)
		}
		if err != nil && !errors.Is(err, writequeue.ErrConflict) {
			t.Fatalf("%v\n%s", err, strings.Join(history, "\n"))
		}
		if b.table.Close(); err != nil || !changed {
			continue
		}
		var again []string
		for _, text := range own {
			again = append(again, serial.applyBeside(prepared, text))
		}
		if got, want := fmt.Sprintf("%q %s", seen, b.applyBeside(prepared, contents)), fmt.Sprintf("%q %s", again, serial.applyBeside(prepared, contents)); got != want {
			t.Fatalf("%s\ngot  %s\nwant %s", strings.Join(history, "\n"), got, want)
		}
		committed++
	}
	if committed < rounds/3 || committed > rounds*9/10 {
		t.Errorf("%d of %d transactions committed changes", committed, rounds)
	}
}

// applyBeside is apply with ids that no open transaction has, and with complete indexes. It returns the rows.
func (b *bench) applyBeside(prepared *cypher.Cache, text string) string {
	b.t.Helper()
	q, err := prepared.Prepare(text)
	if err != nil {
		b.t.Fatalf("%s: %v", text, err)
	}
	b.stamp++
	draft, out := graph.NewDraft(b.applied, graph.VersionID{Term: 3, Sequence: b.stamp}, graph.DraftLimits{}), &rows{}
	draft.UseBlocks(func(kind graph.EntityKind) (graph.Block, error) { return b.reserve(kind, 4), nil })
	if _, err = cypher.Write(b.t.Context(), q, draft, cypher.Options{}, out); err == nil {
		err = draft.FreeUnusedNames()
	}
	if err == nil {
		b.applied, err = graph.BuildAll(draft.Graph())
	}
	if err != nil {
		b.t.Fatalf("%s: %v", text, err)
	}
	return strings.Join(out.values, " ")
}
