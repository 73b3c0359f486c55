package model

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"strings"
)

// Statement is a query that writes, with its effect. Only deletes are idempotent, so a write that is applied twice shows.
type Statement struct {
	Query      string
	Parameters map[string]any
	Apply      func(Database)
}

// Deletes reports whether the statement only deletes.
func (s Statement) Deletes() bool { return strings.HasSuffix(s.Query, "DETACH DELETE n") }

// Text returns letters that belong to a number, and hardly compress. length is at least 8.
func Text(number, length int) string {
	random, text := rand.New(rand.NewPCG(uint64(number), 0)), make([]byte, length)
	for i := range text {
		text[i] = byte('a' + random.IntN(26))
	}
	return string(text)
}

// Create creates items with consecutive keys.
func Create(first, count int, text string) Statement {
	return Statement{
		"UNWIND range($first, $last) AS k CREATE (n:Item {k: k, v: 0, text: $text, place: [1.0, k % 7]})",
		map[string]any{"first": first, "last": first + count - 1, "text": text},
		func(d Database) {
			for i := range count {
				d.Items[first+i] = Item{Text: text}
			}
		},
	}
}

// Update raises the value of the items whose key is a multiple of every.
func Update(every int) Statement {
	return Statement{"MATCH (n:Item) WHERE n.k % $every = 0 SET n += {v: n.v + 1, k: n.k, absent: null}", map[string]any{"every": every}, func(d Database) {
		for key, item := range d.Items {
			if key%every == 0 {
				d.Items[key] = Item{item.Value + 1, item.Text}
			}
		}
	}}
}

// Retext replaces the text of some items with consecutive keys.
func Retext(first, count int, text string) Statement {
	parameters := map[string]any{"first": first, "count": count, "text": text}
	return Statement{"MATCH (n:Item) WHERE 0 <= n.k - $first < $count SET n.text = $text, n.v = n.v + 1", parameters, func(d Database) {
		for key, item := range d.Items {
			if first <= key && key < first+count {
				d.Items[key] = Item{item.Value + 1, text}
			}
		}
	}}
}

// Migration is the script with a number, from 1. No two of them commute.
func Migration(number int) Statement {
	return Statement{Query: fmt.Sprintf("MATCH (n:Item) SET n.v = (n.v * 3 + %d) %% 1009", number), Apply: func(d Database) {
		for key, item := range d.Items {
			d.Items[key] = Item{(item.Value*3 + number) % 1009, item.Text}
		}
		d.Migrations[number] = true
	}}
}

// Baseline records the first migration without running it.
func Baseline(d Database) { d.Migrations[1] = true }

// Link connects the items whose key is a multiple of every with their successors.
func Link(every int) Statement {
	const query = "MATCH (a:Item) WHERE a.k % $every = 0 MATCH (b:Item {k: a.k + 1}) CREATE (a)-[:LINK {weight: a.v}]->(b)"
	return Statement{query, map[string]any{"every": every}, func(d Database) {
		for key := range d.Items {
			if _, follows := d.Items[key+1]; follows && key%every == 0 {
				d.Links[[2]int{key, key + 1}]++
			}
		}
	}}
}

// Delete deletes the items whose key is at least from and a multiple of every.
func Delete(from, every int) Statement {
	const query = "MATCH (n:Item) WHERE n.k >= $from AND n.k % $every = 0 DETACH DELETE n"
	goes := func(key int) bool { return key >= from && key%every == 0 }
	return Statement{query, map[string]any{"from": from, "every": every}, func(d Database) {
		maps.DeleteFunc(d.Items, func(key int, _ Item) bool { return goes(key) })
		maps.DeleteFunc(d.Links, func(ends [2]int, _ int) bool { return goes(ends[0]) || goes(ends[1]) })
	}}
}

// Definition is an index or a constraint that all items satisfy.
type Definition struct {
	Name                 string
	variant, kind, usage string
}

// Definitions can exist side by side.
var Definitions = []Definition{
	{"unique_k", "", "CONSTRAINT", "(n:Item) REQUIRE n.k IS UNIQUE"},
	{"required_k", "", "CONSTRAINT", "(n:Item) REQUIRE n.k IS NOT NULL"},
	{"typed_v", "", "CONSTRAINT", "(n:Item) REQUIRE n.v IS :: INTEGER"},
	{"range_v", "", "INDEX", "(n:Item) ON (n.v)"},
	{"range_weight", "", "INDEX", "()-[r:LINK]-() ON (r.weight)"},
	{"words", "FULLTEXT", "INDEX", "(n:Item) ON EACH [n.text]"},
	{"places", "VECTOR", "INDEX", "(n:Item) ON (n.place) OPTIONS {indexConfig: {`vector.dimensions`: 2, `vector.similarity_function`: 'cosine'}}"},
}

func (d Definition) String() string { return d.Name }

// Toggle drops the definition from a database that has it, and else creates it.
func (d Definition) Toggle(in Database) Statement {
	if in.Schema[d.Name] {
		return Statement{Query: "DROP " + d.kind + " " + d.Name, Apply: func(in Database) { delete(in.Schema, d.Name) }}
	}
	return Statement{Query: fmt.Sprintf("CREATE %s %s %s FOR %s", d.variant, d.kind, d.Name, d.usage), Apply: func(in Database) { in.Schema[d.Name] = true }}
}
