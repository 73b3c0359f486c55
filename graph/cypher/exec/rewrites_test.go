package exec_test

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/exec"
	"github.com/hivellm/nexus/graph/cypher/plan"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/scripts/size"
)

// dice draws graphs and queries for the comparison of the planner's rewrites.
type dice struct {
	*rand.Rand
	// nodes and relationships are the variables in scope.
	nodes, relationships []string
	names                int
}

func (d *dice) of(choices ...string) string { return choices[d.IntN(len(choices))] }

func (d *dice) oneIn(n int) bool { return d.IntN(n) == 0 }

func (d *dice) properties() *value.Map {
	var b value.MapBuilder
	for _, key := range []string{"x", "y"} {
		switch n := int64(d.IntN(3)); d.IntN(8) {
		case 0:
		case 1:
			b.Set(key, value.Float(float64(n)))
		case 2:
			b.Set(key, value.String("u"))
		default:
			b.Set(key, value.Int(n))
		}
	}
	return b.Map()
}

// graph has loops, parallel relationships, absent properties and mixed types.
func (d *dice) graph(t *testing.T) *graph.Graph {
	draft := graph.NewDraft(graph.Empty(), graph.Stamp{Term: 1, Sequence: 1}, graph.DraftLimits{})
	nodes := 3 + d.IntN(6)
	for range nodes {
		if _, err := draft.CreateNode(strings.Fields(d.of("", "A", "A", "A", "B", "A B")), d.properties()); err != nil {
			t.Fatal(err)
		}
	}
	for range 4 + d.IntN(11) {
		if _, err := draft.CreateRelationship(d.of("R", "R", "S", "T"), graph.NodeID(d.IntN(nodes)), graph.NodeID(d.IntN(nodes)), d.properties()); err != nil {
			t.Fatal(err)
		}
	}
	return draft.Graph()
}

func (d *dice) name(prefix string) string {
	d.names++
	return prefix + strconv.Itoa(d.names)
}

func (d *dice) node(known bool) string {
	name := d.name("n")
	if known && len(d.nodes) > 0 {
		name = d.of(d.nodes...)
	} else {
		d.nodes = append(d.nodes, name)
	}
	return "(" + name + d.of("", "", "", ":A", ":A", ":B", ":A|B") + d.of("", "", "", "", "", "", " {x: 1}") + ")"
}

func (d *dice) relationship() string {
	inner := d.of("", ":R", ":R", ":S", ":T", ":R|S", ":!R")
	if d.oneIn(5) {
		inner = d.of(":R", ":R", ":S", ":R|T", "") + d.of("*", "*0..", "*1..2", "*1..3", "*2..", "*2..3", "*3..4", "*0..2") + d.of("", "", "", " {x: 1}")
	} else if d.oneIn(4) {
		d.relationships = append(d.relationships, d.name("r"))
		inner = d.relationships[len(d.relationships)-1] + inner
	}
	return fmt.Sprintf(d.of("-[%s]->", "<-[%s]-", "-[%s]-"), inner)
}

func (d *dice) path(hops int) string {
	text := d.node(!d.oneIn(4))
	for range hops {
		text += d.relationship() + d.node(d.oneIn(5))
	}
	return text
}

// long is a list that is worth a hash table.
const long = "[0, 2.0, 'u', 5, 6, 7, 8, 9, 10, 11, 12, 13"

func (d *dice) condition() string {
	a, b := d.of(d.nodes...), d.of(d.nodes...)
	if len(d.relationships) > 0 && d.oneIn(4) {
		return strings.NewReplacer("$r", d.of(d.relationships...), "$a", a).Replace(d.of("$r.x > 0", "$r.x = $a.x", "id($r) IN [0, 3, 3, 5, 99]"))
	}
	return strings.NewReplacer("$a", a, "$b", b).Replace(d.of(
		"$a.x = 1", "$a.y > 0", "$a.x = $b.y", "$a.x = $b.y", "$a <> $b", "$a.x IS NULL", "toString($a.x) = toString($b.y)", "coalesce($a.y, 1) = 1",
		"($a.x = 1 OR $a.y = 2)", "($a.x = 0 OR $a.x IN [0, 2] OR id($a) = 1)", "($a:A OR $a:B)", "($a.x = $b.x OR $a.y = $b.y)",
		"id($a) IN [2, 0, 2.0, null, 'u']", "elementId($a) IN ['n:1', 'n:3']", "id($a) IN [$b.x, $b.y]",
		"$a.x IN "+long+"]", "NOT $a.x IN "+long+", null]", "NOT $a.y IN "+long+"]",
		"($a)-[:R]->(:B)", "NOT ($a)-[:R]-($b)", "NOT ($a)-->($b)", "($a)-[:R*]-($b)", "NOT ($a)-[*2..]->($a)",
		"EXISTS { ($a)-[:S]-(z {x: 1}) }", "EXISTS { MATCH (z:B)-[:R*1..3]->($a) WHERE z.y = $a.y }", "EXISTS { ($a)--()--(z) WHERE z.x = $b.x }",
		"COUNT { ($a)-[:R*1..2]-() } > 2",
	))
}

func (d *dice) where() string {
	var conditions []string
	for range d.IntN(3) {
		conditions = append(conditions, d.condition())
	}
	if conditions == nil {
		return ""
	}
	return " WHERE " + strings.Join(conditions, " AND ")
}

func (d *dice) with() string {
	if d.oneIn(3) {
		return " WITH *" + d.where()
	}
	var items, kept []string
	for i, name := range d.nodes {
		switch {
		case i > 0 && d.oneIn(4):
		case d.oneIn(3):
			kept = append(kept, d.name("n"))
			items = append(items, name+" AS "+kept[len(kept)-1])
		default:
			kept, items = append(kept, name), append(items, name)
		}
	}
	d.nodes, d.relationships = kept, nil
	list := strings.Join(items, ", ")
	return " WITH " + d.of(list, list, "DISTINCT "+list, list+", count(*) AS "+d.name("c"), list+", 1 AS "+d.name("c"),
		list+" ORDER BY "+strings.Join(kept, ", ")+d.of("", " LIMIT 3")) + d.where()
}

func (d *dice) query() string {
	d.nodes, d.relationships, d.names = nil, nil, 0
	if d.oneIn(8) {
		d.nodes = []string{"a", "b"}
		return "MATCH w = (a)" + fmt.Sprintf(d.of("-[%s]-", "-[%s]-", "<-[%s]-"), d.of("*", "*0..", "*1..3", "*1..2", "*2..", ":R|S*1..4")) + "(b)" + d.where() +
			d.of(" RETURN a, b, min(length(w))", " RETURN a, b, min(length(w))", " RETURN a, max(length(w))", " RETURN DISTINCT a, b")
	}
	text := d.of("", "", "", "UNWIND [1, 1.0, 2] AS i ") + "MATCH " + d.path(d.IntN(4))
	if d.oneIn(3) {
		text += ", " + d.path(d.IntN(2))
	}
	text += d.where()
	for range d.IntN(3) {
		if d.oneIn(2) {
			text += d.with()
		} else {
			text += d.of(" ", " ", " ", " OPTIONAL ") + "MATCH " + d.path(d.IntN(3)) + d.where()
		}
	}
	return text + strings.NewReplacer("$a", d.of(d.nodes...), "$b", d.of(d.nodes...)).Replace(d.of(
		" RETURN *", " RETURN count(*)", " RETURN count(*)", " RETURN $a, count(*)", " RETURN $a, count($b.x), count($b), count($a.y)", " RETURN count($b.y)",
		" RETURN $a, sum(id($b)), count(*), count(DISTINCT $b), min(id($a))", " RETURN DISTINCT $a", " RETURN DISTINCT $a AS a, $b AS b", " RETURN count(DISTINCT $b)",
	))
}

// budget ends a run after some checkpoints, so that which queries are too large does not depend on the machine's speed by much.
type budget struct{ left int }

var errTooLarge = errors.New("the query is too large for a comparison")

func (b *budget) Pace(uint64, int64) error {
	if b.left--; b.left < 0 {
		return errTooLarge
	}
	return nil
}

func (*budget) Over() {}

// planned runs a query on a basis, and returns its rows with the basis that the plan has.
func planned(t *testing.T, g *graph.Graph, query string, basis plan.Basis) (_ []string, used plan.Basis, finished bool) {
	t.Helper()
	var sink rows
	in := exec.Inputs{Basis: &basis, Planned: func(b *plan.Basis) { used = *b }, Pacer: &budget{40}}
	_, err := exec.Run(context.Background(), prepare(t, query), &exec.Plans{}, g, nil, in, &sink)
	if err != nil && !errors.Is(err, errTooLarge) {
		t.Fatalf("%s: %v", query, err)
	}
	return sink.list, used, err == nil
}

// invent replaces statistics with those of some large graph, so that a small one gets every kind of plan.
func (d *dice) invent(basis plan.Basis) plan.Basis {
	basis.Facts = slices.Clone(basis.Facts)
	for i := range basis.Facts {
		if basis.Facts[i].Number = 1 << d.IntN(20); basis.Facts[i].Name == "" {
			basis.Facts[i].Number = 1 << 20
		}
	}
	return basis
}

// TestRewrites_ChangeNoAnswer compares plans for invented statistics with the plan without any rule. NEXUS_SEED chooses other
// graphs and queries.
func TestRewrites_ChangeNoAnswer(t *testing.T) {
	seed, _ := strconv.ParseUint(os.Getenv("NEXUS_SEED"), 10, 64)
	d, seen := &dice{Rand: rand.New(rand.NewPCG(seed, 45))}, map[string]int{}
	for range size.Of(15, 80) {
		g := d.graph(t)
		indexed := write(t, write(t, g, "CREATE INDEX FOR (n:A) ON (n.x)"), "CREATE INDEX FOR (n:A) ON (n.y)")
		for range 30 {
			query, on := d.query(), [...]*graph.Graph{g, indexed}[d.IntN(2)]
			want, _, finished := planned(t, g, query, plan.Basis{})
			if !finished {
				continue
			}
			basis := plan.Basis{Rules: plan.AllRules}
			for round := range 4 {
				if round == 3 {
					basis.Rules &^= plan.RuleMergeClauses << d.IntN(8)
				}
				got, used, finished := planned(t, on, query, basis)
				text := plan.MakeFrom(prepare(t, query), on, basis).String()
				if finished && !slices.Equal(sortedRows(got), sortedRows(want)) {
					t.Fatalf("%s\nreturns\n  %s\nand without any rule\n  %s\nits plan is\n%s", query, strings.Join(sortedRows(got), "\n  "), strings.Join(sortedRows(want), "\n  "), text)
				}
				if again := plan.MakeFrom(prepare(t, query), on, used).String(); again != text {
					t.Fatalf("%s\nhas the plan\n%s\nand from that plan's basis\n%s", query, text, again)
				}
				for line := range strings.Lines(text) {
					seen[strings.Fields(line)[0]]++
				}
				basis = d.invent(used)
			}
		}
	}
	for _, operator := range []string{"DistinctNodes", "HashJoin", "PrunedExpand", "PrunedExpandInto", "CountBranches", "ExistsBranches", "NodeByID", "RelationshipByID"} {
		if seen[operator] < 3 {
			t.Errorf("only %d plans had %s", seen[operator], operator)
		}
	}
	t.Log(seen)
}
