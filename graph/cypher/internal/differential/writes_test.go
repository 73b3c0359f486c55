package differential

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/cypher/plan"
	"github.com/hivellm/nexus/scripts/test/size"
)

// writer draws statements whose clauses write the entities a, b and r, and read what earlier items, rows and clauses have written.
type writer struct {
	*rand.Rand
	variables int
}

func (w *writer) pick(all ...string) string { return all[w.IntN(len(all))] }

func (w *writer) key() string { return w.pick("u", "x", "y", "p", "q", "s", "fresh") }

func (w *writer) entity() string { return w.pick("a", "a", "b", "r") }

func (w *writer) value() string {
	if w.IntN(100) == 0 {
		return "{no: 1}"
	}
	return w.pick("null", "null", "i", "1", "2.0", "a.u", "b.u", "b.x", "r.p", "a.id + 100", "size(keys(a))", "[1, 'mixed']", "COUNT { (a)--() }", "COUNT { (:New) }")
}

func (w *writer) several(most int, separator string, one func() string) string {
	list := make([]string, 1+w.IntN(most))
	for i := range list {
		list[i] = one()
	}
	return strings.Join(list, separator)
}

func (w *writer) item() string {
	switch w.IntN(12) {
	case 0:
		return w.pick("a:K", "b:K", "a += b", "r = a")
	case 1, 2, 3:
		return w.entity() + w.pick(" = {", " += {", " += {") + w.several(4, ", ", func() string { return w.key() + ": " + w.value() }) + "}"
	}
	return w.entity() + "." + w.key() + " = " + w.value()
}

func (w *writer) clauses(depth int, reads bool) string {
	return w.several(3, " ", func() string {
		w.variables++
		v := fmt.Sprint("v", w.variables)
		switch kind := w.IntN(14); {
		case kind == 0:
			return "REMOVE " + w.several(3, ", ", func() string { return w.entity() + "." + w.key() })
		case kind == 1:
			return "CREATE (a)-[:S]->(:New {p: " + w.value() + "})"
		case kind == 2:
			return fmt.Sprintf("MERGE (%s:New {p: i}) ON CREATE SET %s ON MATCH SET %[1]s.q = 1, %[1]s.s = %[3]s", v, w.item(), w.value())
		case kind == 3 && w.IntN(3) == 0:
			return w.pick("DELETE r", "DETACH DELETE b")
		case kind == 4 && depth > 0:
			return "FOREACH (" + v + " IN [1, " + w.value() + "] | " + w.clauses(depth-1, false) + ")"
		case kind == 5 && depth > 0 && reads:
			return "WITH * CALL (a, b, r, i) { " + w.clauses(depth-1, true) + w.pick("", " RETURN a.p AS "+v) + " }"
		case kind == 9 && reads:
			return fmt.Sprintf("WITH * CALL apoc.merge.node(['New'], {p: i}, {q: %s}, {s: %s, q: 2}) YIELD node AS n%s "+
				"CALL apoc.merge.relationship(a, 'S', {}, {p: n%[3]s.q}, n%[3]s) YIELD rel AS %[3]s SET b.s = %[3]s.p", w.value(), w.value(), v)
		case kind < 9 && reads:
			return w.pick("WITH *", "WITH * WHERE a.s IS NULL", "WITH * UNWIND [1, 2] AS k"+v, "WITH * MATCH (a)-->()") +
				fmt.Sprintf(" WITH *, size(keys(a)) + coalesce(a.n, 0) AS %s SET a.n = %[1]s, %s", v, w.item())
		}
		return "SET " + w.several(6, ", ", w.item)
	})
}

type lockSet map[graph.LockKey]bool

func (l lockSet) Want(key graph.LockKey) { l[key] = true }

// effect describes all that a statement has done, and checks that a follower gets the same graph.
func (d *database) effect(text string, rules plan.Rules) (effect string, operations int) {
	draft, locks, rows := graph.NewDraft(d.graph, graph.VersionID{Term: 2}, graph.DraftLimits{}), lockSet{}, &table{}
	draft.ReportLocks(locks)
	summary, err := cypher.Write(d.t.Context(), d.prepare(text), draft, cypher.Options{Basis: &plan.Basis{Rules: rules}}, rows)
	if err != nil {
		return "fails", 0
	}
	g := draft.Graph()
	if out, err := graph.Apply(graph.Input{Meta: d.graph.Meta(), Graph: d.graph, Changes: draft.Changes()}); err != nil || out.Meta != g.Meta() {
		d.t.Fatalf("%s\ngives another graph when it is applied: %v", text, err)
	}
	return fmt.Sprint(rows.lines(), summary.Stats, g.Meta().Digest, g.PropertyKeyNames(), slices.Sorted(maps.Keys(locks))), draft.Operations()
}

// The reference writes one property at a time, and freezes the graph after each clause. Both plans give rows in the same order.
func TestWrites_EqualThoseInSingleSteps(t *testing.T) {
	d := load(t, []string{
		"CREATE CONSTRAINT FOR (n:A) REQUIRE n.u IS UNIQUE", "CREATE CONSTRAINT FOR (n:K) REQUIRE (n.x, n.y) IS UNIQUE", "CREATE INDEX FOR ()-[r:R]-() ON (r.p)",
		"UNWIND range(1, 3) AS i CREATE (:A:K {id: i, u: i, x: i, y: 1})-[:R {p: i}]->(:A {id: -i, u: -i, x: 1, y: i, q: 1})",
	})
	statements := size.Long(1000, 4000)
	succeeded, shorter := 0, 0
	for seed := range uint64(statements) {
		w := &writer{Rand: rand.New(rand.NewPCG(seed, 73))}
		text := "MATCH (a)-[r:R]->(b) " + w.pick("", "WHERE a.id = 1") + " UNWIND " + w.pick("[2]", "[1, 2]") + " AS i " + w.clauses(2, true) + w.pick("", " RETURN a.p, r.q")
		want, single := d.effect(text, 0)
		got, together := d.effect(text, plan.RuleLabelScan)
		if got != want {
			t.Fatalf("%s\ngives %s\nwant  %s", text, got, want)
		}
		if want != "fails" {
			succeeded++
		}
		if together < single {
			shorter++
		}
	}
	if succeeded < statements/3 || shorter < statements/4 {
		t.Errorf("of %d statements, %d succeed and %d take fewer operations", statements, succeeded, shorter)
	}
}

// The law: SET does what it would do if each row ran its groups of items as clauses of their own, whatever the items read. The rows overlap:
// the end of one is the start of the next.
func TestSet_RunsRowByRowAndFromLeftToRight(t *testing.T) {
	d := load(t, []string{
		"UNWIND range(1, 4) AS i CREATE (:A {id: i, u: i, x: 10 * i})", "MATCH (a), (b) WHERE b.id = a.id % 4 + 1 CREATE (a)-[:R {p: a.id}]->(b)",
	})
	graphAfter := func(text string) string {
		draft := graph.NewDraft(d.graph, graph.VersionID{Term: 2}, graph.DraftLimits{})
		if _, err := cypher.Write(t.Context(), d.prepare(text), draft, cypher.Options{}, &table{}); err != nil {
			t.Fatalf("%s: %v", text, err)
		}
		return fmt.Sprint(draft.Graph().Meta().Digest)
	}
	for seed := range uint64(size.Long(1500, 20_000)) {
		w := &writer{Rand: rand.New(rand.NewPCG(seed, 74))}
		var groups []string
		for previous := ""; len(groups) < 2+int(seed%3); {
			target := w.pick("a", "b", "r", "m.n", "either")
			read := func() string {
				e := w.pick("a", "b", "either", "m.n", "[a, b][i % 2]", "startNode(r)")
				return w.pick("i", "null", "true", e+".x", e+".u", e+"['x']", "elementId("+e+")", e+" IS NULL", "a = b", "size(labels("+e+"))", "size(keys("+e+"))",
					"properties("+e+").u", "b {.x}.x", "b:K", "property_exists(b, u)", "r.x", "COUNT { (:K) }", "EXISTS { (b {x: true}) }")
			}
			switch kind := w.IntN(6); {
			case kind == 0:
				groups, previous = append(groups, w.pick("a:K", "b:K", "a += b", "r = m.n", "b:$('L' + size(keys(a)))")), ""
			case kind == 1:
				groups, previous = append(groups, w.pick("a", "b")+" += {x: "+read()+"}"), ""
			case target != previous:
				groups, previous = append(groups, w.several(2, ", ", func() string { return target + w.pick(".x", ".u") + " = " + read() })), target
			}
		}
		const rows = "MATCH (a)-[r:R]->(b) WITH a, r, b, a.id AS i, {n: b} AS m, coalesce(a, b) AS either ORDER BY i "
		set := "SET " + strings.Join(groups, ", ")
		if graphAfter(rows+set) != graphAfter(rows+"FOREACH (_ IN [1] | SET "+strings.Join(groups, " SET ")+")") {
			t.Fatalf("%s\nwrites another graph than its items do one after another", rows+set)
		}
	}
}
