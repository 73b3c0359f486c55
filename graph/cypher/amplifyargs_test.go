//go:build linux && !race

package cypher_test

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/cypher/fn/fntest"
	"github.com/hivellm/nexus/graph/value"
)

// Amplifying arguments are small, but the product of two of them is far beyond a metered query's limits.
const longBytes, manyItems = 16 << 10, 8 << 10

// argument is a value with the name by which a failure shows it.
type argument struct {
	name  string
	value value.Value
}

func repeatedText(unit string) argument {
	return argument{fmt.Sprintf("%q…", unit), value.String(strings.Repeat(unit, longBytes/len(unit)))}
}

func shortText(text string) argument { return argument{fmt.Sprintf("%.40q", text), value.String(text)} }

func listOf(name string, n int, item func(i int) value.Value) argument {
	items := make([]value.Value, n)
	for i := range items {
		items[i] = item(i)
	}
	return argument{fmt.Sprintf("%d × %s", n, name), value.List(items)}
}

func copiesOf(a argument, n int) argument {
	return listOf(a.name, n, func(int) value.Value { return a.value })
}

func mapOf(name string, n int, item func(i int) value.Value) argument {
	keys := make([]string, n)
	for i := range keys {
		keys[i] = fmt.Sprint("k", i)
	}
	return argument{fmt.Sprintf("a map of %d × %s", n, name), value.MapOf(value.NewMap(keys, slices.Clone(listOf("", n, item).value.List())))}
}

// amplifyingGraph has a hub with large properties, its neighbours, and an index of each kind.
func amplifyingGraph(t *testing.T) *graph.Graph {
	return write(t, graph.Empty(), map[string]value.Value{"long": repeatedText("a ").value, "word": value.String(strings.Repeat("a", 250))},
		`CREATE (hub:a {text: $long, other: $long, list: range(1, 2000), vector: [1.0, 2.0]})
		 WITH hub UNWIND range(1, 300) AS i
		 CREATE (hub)-[:a {text: CASE i WHEN 1 THEN $long ELSE 'b' END, vector: [1.0, i]}]->(:a {text: left($word, 240) + i, i: i, vector: [1.0, i]})`,
		`CREATE INDEX FOR (n:a) ON n.i`,
		`CREATE FULLTEXT INDEX words FOR (n:a) ON EACH [n.text, n.other]`,
		`CREATE FULLTEXT INDEX related FOR ()-[r:a]-() ON EACH [r.text]`,
		`CREATE VECTOR INDEX vectors FOR (n:a) ON n.vector`,
		`CREATE VECTOR INDEX near FOR ()-[r:a]-() ON r.vector`)
}

// amplifyingArguments returns values of every kind, the heaviest of each kind first. plain are small ones that some
// parameter needs in order to be valid.
func amplifyingArguments(t *testing.T, g *graph.Graph) (heavy, plain []argument) {
	hub, first := firstRelationship(t, g)
	long := repeatedText("a")
	integer := func(i int) value.Value { return value.Int(int64(i)) }
	numbers := listOf("an integer", manyItems, integer)
	node, relationship := argument{"a large node", value.Node(hub)}, argument{"a large relationship", value.Relationship(first)}
	path := &value.Path{Nodes: []value.NodeID{hub}}
	for ends, _ := g.Relationship(first); len(path.Relationships) < 4000; {
		path.Nodes, path.Relationships = append(path.Nodes, ends.End, hub), append(path.Relationships, first, first)
	}
	walk := argument{"a long path", value.PathOf(path)}
	keys := mapOf("an integer", manyItems, integer)
	heavy = []argument{
		numbers, long, keys, node, relationship, walk,
		copiesOf(long, manyItems),
		listOf("a short string", manyItems, func(i int) value.Value { return value.String(fmt.Sprint("k", i)) }),
		copiesOf(listOf("an integer", 1024, integer), 2048),
		copiesOf(mapOf("a long string", 1, func(int) value.Value { return long.value }), manyItems),
		copiesOf(node, manyItems), copiesOf(relationship, manyItems), copiesOf(walk, 2048), copiesOf(long, 1),
		mapOf("a long string", manyItems, func(int) value.Value { return long.value }),
		mapOf("a map", 64, func(int) value.Value { return keys.value }),
		repeatedText("a "), repeatedText("1"), repeatedText("a."), repeatedText("$0"), repeatedText("%1$1000s"), repeatedText("EEEE "),
		repeatedText("a|"), repeatedText(`\pL`), repeatedText("[]"), repeatedText("(?=a)a++"),
		shortText("[" + strings.Repeat("{},", longBytes/3) + "1]"),
		shortText("a"), shortText(""), shortText(".+"), shortText(".(" + strings.Repeat("a", 3000) + "){1000}"), shortText("(?:.?){1000}b"),
		shortText("(?=)(()|a){2147483647}"), shortText("(?i)" + strings.Repeat("[B-\U0001e942]", 1000)), shortText("(?=(.*))"),
		shortText("UNWIND range(1, 8000) AS i RETURN range(1, 8000) AS list"),
		{"8192", value.Int(manyItems)}, {"1", value.Int(1)}, {"2^24", value.Int(1 << 24)}, {"the largest integer", value.Int(math.MaxInt64)}, {"-1", value.Int(-1)},
		{"0.5", value.Float(0.5)}, {"1e300", value.Float(1e300)}, {"true", value.Bool(true)}, {"false", value.Bool(false)},
		{"many bytes", value.Bytes(make([]byte, longBytes))},
	}
	for _, v := range fntest.Samples(t) {
		if fn.Temporal.Has(v.Kind()) || (fn.Duration | fn.Point | fn.Vector).Has(v.Kind()) {
			heavy = append(heavy, argument{v.Kind().String(), v})
		}
	}
	for _, text := range []string{"words", "related", "vectors", "near", "ms", "day", "yyyy", "2020", "UTC", "RETURN 1 AS a", "NFC", "FLOAT32", "EUCLIDEAN"} {
		plain = append(plain, shortText(text))
	}
	return heavy, append(plain, listOf("an integer", 2, func(i int) value.Value { return integer(i + 1) }), copiesOf(long, 0), copiesOf(shortText("a"), 1),
		mapOf("nothing", 0, integer), argument{"2", value.Int(2)})
}

// firstRelationship returns the hub and its large relationship.
func firstRelationship(t *testing.T, g *graph.Graph) (value.NodeID, value.RelationshipID) {
	for id := range value.RelationshipID(2) {
		if r, ok := g.Relationship(id); ok {
			return r.Start, id
		}
	}
	t.Fatal("the graph has no relationship")
	return 0, 0
}
