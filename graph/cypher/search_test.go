package cypher_test

import (
	"strings"
	"testing"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/value"
)

// shelf has films with a vector, a text and a year, and reviews of them, in indexes that were created first.
func shelf(t *testing.T) *graph.Graph {
	t.Helper()
	return write(t, graph.Empty(), map[string]value.Value{"d": value.Int(2)},
		"CREATE VECTOR INDEX likeness FOR (f:Film|Series) ON f.v WITH [f.year] OPTIONS {indexConfig: {`vector.dimensions`: $d, `vector.similarity_function`: 'Cosine'}}",
		"CREATE VECTOR INDEX mood IF NOT EXISTS FOR ()-[r:REVIEWS]-() ON (r.v)",
		"CREATE FULLTEXT INDEX plots FOR (f:Film) ON EACH [f.title, f.plot] OPTIONS {indexConfig: {`fulltext.analyzer`: 'english'}}",
		"CREATE FULLTEXT INDEX opinions FOR ()-[r:REVIEWS|RATES]-() ON EACH [r.text]",
		`CREATE (a:Film {title: 'Heat', plot: 'Thieves running from a policeman', year: 1995, v: [1.0, 0.1]}),
			(b:Film {title: 'Ronin', plot: 'Agents look for a case', year: 1998, v: [1.0, 0.2]}),
			(c:Film {title: 'Alien', plot: 'A ship answers a call', year: 1979, v: [0, 1]}),
			(d:Series {title: 'Run', year: 2020, v: [1, 0.0]}),
			(:Film {title: 'Other', v: [1, 2, 3]}), (:Film {title: 'Blank', v: 'none'}),
			(:Person {name: 'Ann'})-[:REVIEWS {text: 'great fun', v: [3, 4]}]->(a), (:Person {name: 'Bob'})-[:RATES {text: 'no fun at all'}]->(c)`)
}

// TestSearch_FindsByVectorsAndWords: what Neo4j's documents show of both kinds of index.
func TestSearch_FindsByVectorsAndWords(t *testing.T) {
	g := shelf(t)
	for text, want := range map[string]string{
		`CALL db.index.vector.queryNodes('likeness', 2, [1, 0]) YIELD node, score RETURN node.title, round(score, 3) AS score`: "node.title | score\n\"Run\" | 1.0\n\"Heat\" | 0.998\n",
		// the condition counts while they are chosen
		`CALL db.index.vector.queryNodes('likeness', 2, [1, 0]) YIELD node WHERE node.year < 1996 RETURN node.title`:                                                                                                       "node.title\n\"Heat\"\n\"Alien\"\n",
		`CALL db.index.vector.queryNodes('likeness', 3, [1, 0]) YIELD node, score WHERE score > 0.9 AND node:Film RETURN node.title`:                                                                                       "node.title\n\"Heat\"\n\"Ronin\"\n",
		`CALL db.index.vector.queryRelationships('mood', 5, [3.0, 4]) YIELD relationship AS r, score RETURN r.text, score`:                                                                                                 "r.text | score\n\"great fun\" | 1.0\n",
		`MATCH (f:Film) SEARCH f IN (VECTOR INDEX likeness FOR [1, 0] WHERE f.year < 1996 LIMIT 1) SCORE AS s RETURN f.title, s > 0.9 AS near`:                                                                             "f.title | near\n\"Heat\" | true\n",
		`MATCH (p)-[:REVIEWS]->(f) SEARCH f IN (VECTOR INDEX likeness FOR [1, 0] LIMIT 2) RETURN p.name, f.title`:                                                                                                          "p.name | f.title\n\"Ann\" | \"Heat\"\n",
		`MATCH (f:Film {title: 'Alien'}) OPTIONAL MATCH (f)<--(p) SEARCH f IN (VECTOR INDEX likeness FOR [1, 0] LIMIT 1) RETURN f.title, p`:                                                                                "f.title | p\n\"Alien\" | null\n",
		`MATCH (f) SEARCH f IN (FULLTEXT INDEX plots FOR 'run' LIMIT 5) RETURN f.title`:                                                                                                                                    "f.title\n\"Heat\"\n",
		`CALL db.index.fulltext.queryNodes('plots', 'thieves OR title:alien') YIELD node RETURN node.title ORDER BY node.title`:                                                                                            "node.title\n\"Alien\"\n\"Heat\"\n",
		`CALL db.index.fulltext.queryNodes('plots', '*', {skip: 1, limit: 2}) YIELD node RETURN count(*) AS n`:                                                                                                             "n\n2\n",
		`MATCH (f) SEARCH f IN (FULLTEXT INDEX plots FOR '*' WHERE f.year < 1996 LIMIT 2) RETURN f.title ORDER BY f.title`:                                                                                                 "f.title\n\"Alien\"\n\"Heat\"\n",
		`CALL db.index.fulltext.queryRelationships('opinions', 'fun') YIELD relationship, score RETURN relationship.text`:                                                                                                  "relationship.text\n\"great fun\"\n\"no fun at all\"\n",
		`CALL nexus.search.nodes('likeness', [0, 1], 'plots', 'ship', 2) YIELD node, vectorScore, textScore RETURN node.title, round(vectorScore, 3) AS v, textScore > 0 AS t`:                                             "node.title | v | t\n\"Alien\" | 1.0 | true\n\"Ronin\" | 0.598 | null\n",
		`SHOW FULLTEXT INDEXES YIELD name, labelsOrTypes, properties WHERE name = 'plots'`:                                                                                                                                 "name | labelsOrTypes | properties\n\"plots\" | [\"Film\"] | [\"title\", \"plot\"]\n",
		`SHOW VECTOR INDEXES YIELD name, type, properties, options WHERE name = 'likeness' RETURN type, properties, options.indexConfig['vector.dimensions'] AS d, options.indexConfig['vector.similarity_function'] AS f`: "type | properties | d | f\n\"VECTOR\" | [\"v\", \"year\"] | 2 | \"COSINE\"\n",
	} {
		if out, err := readWith(t.Context(), t, g, text, cypher.Options{}); err != nil || out != want {
			t.Errorf("%s:\ngot %q, %v\nwant %q", text, out, err, want)
		}
	}
}

// TestSearch_ShowsHowItWasMade: the statement that SHOW returns makes the same index again.
func TestSearch_ShowsHowItWasMade(t *testing.T) {
	list := func(g *graph.Graph) string {
		out, err := readWith(t.Context(), t, g, `SHOW INDEXES YIELD createStatement RETURN createStatement ORDER BY createStatement`, cypher.Options{})
		if err != nil {
			t.Fatal(err)
		}
		return out
	}
	first, again := list(shelf(t)), graph.Empty()
	for line := range strings.Lines(strings.TrimPrefix(first, "createStatement\n")) {
		statement := strings.ReplaceAll(strings.Trim(line, "\"\n"), `\"`, `"`)
		again = write(t, again, nil, statement)
	}
	if second := list(again); second != first {
		t.Errorf("got\n%s\nwant\n%s", second, first)
	}
}

// TestSearch_NamesMistakes: what is wrong in a call or command is said.
func TestSearch_NamesMistakes(t *testing.T) {
	g := shelf(t)
	for text, want := range map[string]string{
		`CALL db.index.vector.queryNodes('plots', 2, [1, 0])`:           "is of type FULLTEXT, not VECTOR",
		`CALL db.index.vector.queryNodes('nope', 2, [1, 0])`:            "no index named `nope`",
		`CALL db.index.vector.queryNodes('likeness', 2, [1, 0, 0])`:     "vectors of 2 numbers, not 3",
		`CALL db.index.vector.queryNodes('likeness', 0, [1, 0])`:        "must be from 1",
		`CALL db.index.vector.queryNodes('likeness', 1, ['a', 'b'])`:    "a list of finite numbers",
		`CALL db.index.vector.queryNodes('likeness', 1, [0, 0])`:        "cannot compare",
		`CALL db.index.vector.queryNodes('mood', 1, [0, 1])`:            "has RELATIONSHIPS",
		`CALL db.index.fulltext.queryNodes('plots', '(heat')`:           "",
		`CALL db.index.fulltext.queryNodes('plots', 'heat', {size: 3})`: "not `size`",
	} {
		if _, err := readWith(t.Context(), t, g, text, cypher.Options{}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want an error with %q", text, err, want)
		}
	}
	for text, want := range map[string]string{
		"CREATE VECTOR INDEX x FOR (n:A) ON n.b OPTIONS {indexConfig: {`vector.dimensions`: 0}}":            "an integer from 1 to 4096",
		"CREATE VECTOR INDEX x FOR (n:A) ON n.b OPTIONS {indexConfig: {`vector.size`: 3}}":                  "no such setting",
		"CREATE FULLTEXT INDEX x FOR (n:A) ON EACH [n.b] OPTIONS {indexConfig: {`fulltext.analyzer`: 'x'}}": "listAvailableAnalyzers",
		"CREATE FULLTEXT INDEX x FOR (n:A) ON EACH [n.b] OPTIONS {config: {}}":                              "indexConfig",
	} {
		if _, err := cypher.Write(t.Context(), mustPrepare(t, text), graph.NewDraft(g, graph.VersionID{Term: 9}, graph.DraftLimits{}), cypher.Options{}, &lines{}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want an error with %q", text, err, want)
		}
	}
	const elsewhere = `MATCH (f) SEARCH g IN (VECTOR INDEX likeness FOR [1, 0] LIMIT 1) RETURN f`
	if _, err := cypher.Prepare(elsewhere); err == nil || !strings.Contains(err.Error(), "variable `g` is not a node or relationship of the pattern") {
		t.Errorf("%s: got %v", elsewhere, err)
	}
}

func TestSearch_FindsNothingForNullOrLimitZero(t *testing.T) {
	g := shelf(t)
	for text, want := range map[string]string{
		`MATCH (f) SEARCH f IN (VECTOR INDEX likeness FOR null LIMIT 2) RETURN count(*) AS n`:                                                       "n\n0\n",
		`MATCH (f) SEARCH f IN (VECTOR INDEX likeness FOR [1, null] LIMIT 0) RETURN count(*) AS n`:                                                  "n\n0\n",
		`MATCH ()-[r]->() SEARCH r IN (VECTOR INDEX mood FOR null LIMIT 2) RETURN count(*) AS n`:                                                    "n\n0\n",
		`MATCH (f) SEARCH f IN (FULLTEXT INDEX plots FOR null LIMIT 2) RETURN count(*) AS n`:                                                        "n\n0\n",
		`UNWIND [null, [1, 0]] AS v OPTIONAL MATCH (f) SEARCH f IN (VECTOR INDEX likeness FOR v LIMIT 1) RETURN f.title AS t`:                       "t\nnull\n\"Run\"\n",
		`MATCH (f) SEARCH f IN (VECTOR INDEX nope FOR null LIMIT 0) RETURN f`:                                                                       "no index named",
		`MATCH (f) SEARCH f IN (VECTOR INDEX likeness FOR null LIMIT -1) RETURN f`:                                                                  "must be from",
		`MATCH (f) SEARCH f IN (VECTOR INDEX likeness FOR [1, 0] LIMIT 1) CALL db.index.vector.queryNodes('likeness', 1, null) YIELD node RETURN f`: "finite numbers",
	} {
		out, err := readWith(t.Context(), t, g, text, cypher.Options{})
		if err == nil && out != want || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %q, %v, want %q", text, out, err, want)
		}
	}
}
