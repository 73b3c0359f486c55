package bounds

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/hivellm/nexus/scripts/test/size"
)

// largeData is a way to fill the storage quota so that a small request has much to read.
type largeData struct {
	name string
	// statement returns one of the statements that store about a MiB each.
	statement func(i int) string
	// tools are those of the small size, and query is what the Cypher tools are asked.
	tools []string
	query string
}

func repeatedFor(count int, format, separator string) string {
	items := make([]string, count)
	for i := range items {
		items[i] = fmt.Sprintf(format, i)
	}
	return strings.Join(items, separator)
}

func largeDataSets() []largeData {
	always := func(format string) func(int) string {
		return func(i int) string { return strings.ReplaceAll(format, "#", fmt.Sprint(i)) }
	}
	return []largeData{
		{"aliases", always("CREATE (:Entity {name: 'e#', aliases: [i IN range(1, 60000) | 'a#x' + i]})"), []string{"open_nodes"}, ""},
		{"observations", always("CREATE (:Entity {name: 'e#', observations: [apoc.text.repeat('Äb ', 200000)]})"), []string{"search_nodes"}, ""},
		{"numbers", always("CREATE (:Entity {name: 'e#', x: [i IN range(1, 400000) | 1]})"), []string{"read_graph"}, ""},
		{"markers", always("CREATE (:__NexusMigration {name: [i IN range(1, 400000) | true], applied: [i IN range(1, 400000) | true]})"), []string{"write_cypher"}, "CREATE ()"},
		{
			"labels", always("CREATE (n) SET n:$([i IN range(1, 200) | 'L#x' + i + apoc.text.repeat('é', 200)])"), []string{"read_cypher"},
			"MATCH (n:" + repeatedFor(500, "Missing%d", "|") + ") RETURN n",
		},
		{
			"shared labels", always("WITH [i IN range(1, 50) | apoc.text.repeat('x', 16000) + i] AS long UNWIND range(1, 200) AS i CREATE (n:$(long)) SET n:$('K#x' + i)"),
			[]string{"read_cypher"}, "CALL db.schema.nodeTypeProperties() YIELD nodeType RETURN count(*)",
		},
		{
			"texts", always("CREATE (:Text {s: apoc.text.repeat('ab', 400000)})"), []string{"read_cypher"},
			"MATCH (n:Text) WHERE false AND " + repeatedFor(250, "n.s CONTAINS 'ac%d'", " AND ") + " RETURN n",
		},
		{"indexes", always("CREATE INDEX FOR (n:X#) ON (" + repeatedFor(100, "n.p#x%d"+strings.Repeat("y", 4000), ", ") + ")"), []string{"get_schema"}, ""},
	}
}

// Each event of a relationship has the keys of its ends, which must be found among all their properties.
func TestEvents_OfAWideNodeStayWithinBounds(t *testing.T) {
	r := newEmptyRig(t)
	r.run("CREATE (h:H) SET h = apoc.map.fromPairs([i IN range(0, 50000) | ['p' + i, 1]])")
	r.run("CREATE CONSTRAINT FOR (h:H) REQUIRE (" + repeatedFor(10, "h.p4999%d", ", ") + ", " + repeatedFor(10, "h.p4998%d", ", ") + ") IS NODE KEY")
	r.run("MATCH (h:H) UNWIND range(1, 10000) AS i CREATE (h)-[:R]->(h)")
	r.run("ALTER DATABASE neo4j SET OPTION txLogEnrichment 'DIFF'")
	r.attack(t, http.MethodPost, "/cypher", fixed("delete", `{"query":"MATCH (n) DETACH DELETE n"}`))
}

// A short statement can return the same large node many times, whether it reads, writes or commits in batches.
func TestRows_OfLargeNodesStayWithinBounds(t *testing.T) {
	r := newEmptyRig(t)
	r.run(fmt.Sprintf("CREATE (:Series {points: [i IN range(1, %d) | i %% 100]})", size.Long(100_000, 1_000_000)))
	r.run("CREATE (h:Wide) SET h = apoc.map.fromPairs([i IN range(0, 30000) | ['p' + i, 1]])")
	r.run("CREATE (n:Labelled) SET n:$([i IN range(1, 30000) | 'L' + i])")
	for _, label := range []string{"Series", "Wide", "Labelled"} {
		read := "MATCH (n:" + label + ") RETURN [i IN range(1, 100000) | n]"
		for _, query := range size.Long([]string{read}, []string{read, "CREATE (x) WITH x " + read, "CALL () { CREATE () } IN TRANSACTIONS " + read}) {
			r.attack(t, http.MethodPost, "/cypher", fixed(label, fmt.Sprintf(`{"query":%q}`, query)))
		}
		r.attack(t, http.MethodPost, "/db/neo4j/tx/commit", fixed(label, fmt.Sprintf(`{"statements":[{"statement":%q}]}`, read)))
	}
}

// The statements of a schema repeat the names of its properties, so they can be far larger than the database.
func TestExport_OfALargeSchemaStaysWithinBounds(t *testing.T) {
	r := newEmptyRig(t)
	for i := range size.Long(12, 45) {
		r.run(fmt.Sprintf("CREATE INDEX FOR (n:X%d) ON (%s)", i, repeatedFor(256, "n.p%d"+strings.Repeat("x", 4000), ", ")))
	}
	r.attack(t, http.MethodGet, "/export", input{name: "schema", connections: 3 * r.connections})
}

// The other tests send large requests. Here the requests are small, and the tenant's data is large.
func TestTools_StayWithinBoundsOnLargeData(t *testing.T) {
	for _, data := range largeDataSets() {
		t.Run(data.name, func(t *testing.T) {
			r := newEmptyRig(t)
			for i := range size.Long(6, 40) {
				r.run(data.statement(i))
			}
			for _, tool := range r.tools() {
				arguments := tool.InputSchema.small(0)
				if data.query != "" && strings.HasSuffix(tool.Name, "_cypher") {
					arguments = tool.InputSchema.object(0, "query", fmt.Sprintf("%q", data.query))
				}
				if size.IsLong() || slices.Contains(data.tools, tool.Name) {
					t.Run(tool.Name, func(t *testing.T) { r.attack(t, http.MethodPost, "/mcp", fixed("plain", tool.call(arguments))) })
				}
			}
		})
	}
}
