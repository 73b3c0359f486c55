package cypher_test

import (
	"strconv"
	"strings"
	"testing"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
)

// Java's driver refuses to read a number as a float unless it fits exactly.
func TestScores_Have32Bits(t *testing.T) {
	g := shelf(t)
	for _, text := range []string{
		`CALL db.index.vector.queryNodes('likeness', 1, [0.6, 0.3]) YIELD score RETURN score`,
		`CALL db.index.vector.queryRelationships('mood', 1, [0.6, 0.3]) YIELD score RETURN score`,
		`MATCH (f) SEARCH f IN (VECTOR INDEX likeness FOR [0.6, 0.3] LIMIT 1) SCORE AS score RETURN score`,
		`CALL db.index.fulltext.queryNodes('plots', 'ship') YIELD score RETURN score`,
		`CALL nexus.search.nodes('likeness', [0.1, 0.9], 'plots', 'ship', 1) YIELD score RETURN score`,
		`CALL nexus.search.nodes('likeness', [0.1, 0.9], 'plots', 'ship', 1) YIELD vectorScore RETURN vectorScore`,
		`CALL nexus.search.nodes('likeness', [0.1, 0.9], 'plots', 'ship', 1) YIELD textScore RETURN textScore`,
		`RETURN vector.similarity.cosine([0.1, 0.2], [0.6, 0.3])`,
		`MATCH (f {title: 'Heat'}), (g {title: 'Ronin'}) RETURN vector.similarity.euclidean(f.v, g.v)`,
		`CREATE (n) WITH n CALL db.create.setNodeVectorProperty(n, 'e', [0.1]) RETURN n.e[0]`,
		`CREATE ()-[r:R]->() WITH r CALL db.create.setRelationshipVectorProperty(r, 'e', vector([0.1], 1, FLOAT64)) RETURN r.e[0]`,
	} {
		q, err := cypher.Prepare(text)
		if err != nil {
			t.Fatal(err)
		}
		var out lines
		if _, err := cypher.Write(t.Context(), q, graph.NewDraft(g, graph.VersionID{Term: 9}, graph.DraftLimits{}), cypher.Options{}, &out); err != nil {
			t.Fatalf("%s: %v", text, err)
		}
		_, row, _ := strings.Cut(strings.TrimSpace(out.String()), "\n")
		if x, err := strconv.ParseFloat(row, 64); err != nil || float64(float32(x)) != x {
			t.Errorf("%s: got %s", text, row)
		}
	}
}
