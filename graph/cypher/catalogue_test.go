package cypher

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/library"
	"github.com/hivellm/nexus/graph/value"
)

// The server calls itself Neo4j 5.26 with APOC, so none of their names may be merely unknown.
func TestCatalogue_IsImplementedOrRefusedByName(t *testing.T) {
	_, lines, _ := strings.Cut(readManual(t, "testdata/catalogue.txt"), "\n")
	for line := range strings.Lines(lines) {
		words := strings.Fields(line)
		for _, last := range words[2:] {
			name := words[1] + "." + last
			text, exists := "CALL "+name+"()", builtins[name] != nil
			if words[0] == "function" {
				text = "RETURN " + name + "()"
				_, exists = library.Lookup(name)
			}
			_, err := Prepare(text)
			refused, ok := errors.AsType[*Error](err)
			if !exists && (!ok || refused.Detail != DetailUnsupported || refused.Hint == "" || !strings.Contains(refused.Message, name)) {
				t.Errorf("%s: got %v, want an error with the name and what to use instead", text, err)
			}
		}
	}
}

func TestArguments_AreConvertedAsInNeo4j(t *testing.T) {
	g := graph.Empty()
	options := Options{Parameters: value.NewMap([]string{"two"}, []value.Value{value.Float(2)})}
	for _, c := range [][2]string{
		{"CREATE (:N {t: 'pear', v: [1.0, 0.0]})-[:R {w: 4}]->(:N {t: 'pear tree', v: [1.0, 1.0]}), (:N {t: 'a pear', v: [0.0, 1.0]}) RETURN 1", "1"},
		{"CALL db.index.vector.createNodeIndex('near', 'N', 'v', $two, 'euclidean')", ""},
		{"CALL db.index.vector.createNodeIndex('near', 'N', 'v', $two, 'euclidean')", "!AlreadyExists"},
		{"CALL db.index.vector.createNodeIndex('other', 'M', 'v', null, 'cosine')", "!null or empty"},
		{"SHOW VECTOR INDEXES YIELD options AS o RETURN o.indexConfig.`vector.dimensions`, o.indexConfig.`vector.similarity_function`", "2 EUCLIDEAN"},
		{"CREATE FULLTEXT INDEX words FOR (n:N) ON EACH [n.t]", ""},
		{"CALL db.index.vector.queryNodes('near', $two, [1, 0]) YIELD node RETURN count(*)", "2"},
		{"CALL db.index.fulltext.queryNodes('words', 'pear', {skip: $two, limit: $two}) YIELD node RETURN count(*)", "1"},
		{"CALL apoc.nodes.get([$two]) YIELD node RETURN node.t", "a pear"},
		{"UNWIND [2.9, -0.9, 0.0 / 0, 1e300, 1] AS n RETURN collect(left('abc', n))", `["ab","","","abc","a"]`},
		{"RETURN apoc.text.repeat('a', $two), substring('abcde', $two, $two), $two", "aa cd 2.0"},
		{"RETURN left('abc', 2.0)", "!must be INTEGER"},
		{"RETURN toBoolean($two)", "!found FLOAT"},
		{"MATCH (n)-[r]->() RETURN apoc.map.removeKeys(n, ['v']), apoc.map.mergeList([r, {a: 1}])", `{"t":"pear"} {"a":1,"w":4}`},
		{"MATCH (n:N) RETURN [m IN apoc.coll.sortMaps(collect(n), 't') | m.t][0], apoc.coll.sortMulti(collect(n), ['^t'])[0].t", "pear tree a pear"},
		{"MATCH ()-[r]->() SET r.w = 5 WITH r CALL apoc.create.node(['Copy'], r) YIELD node RETURN node.w", "5"},
		{"MATCH ()-[r]->() CALL apoc.create.nodes(['Copy'], [r]) YIELD node RETURN node.w", "5"},
		{"MATCH ()-[r]->() DELETE r RETURN apoc.map.merge(r, {})", "!was deleted"},
		{"MATCH p = (a)-[r]->(b) WITH [p, 1, []][0] AS any, r RETURN apoc.coll.indexOf(any, r)", "1"},
		{"RETURN datetime({EPOCHMILLIS: 60000, TimeZone: '+01:00'}).epochseconds, date({Year: 2020, ordinalday: 33}).DAYOFQUARTER", "60 33"},
		{"RETURN duration({Minutes: 61}).minutesofhour, date.truncate('month', date('2020-02-09'), {DAY: 2}), time.statement({TIMEZONE: '+02:00'}).Offset", "1 2020-02-02 +02:00"},
		{"RETURN point({Longitude: 1, LATITUDE: 2}).SRID, point({x: 1, X: 5, Y: 2, CRS: 'wgs-84'}).Longitude, {year: 1}.Year", "4326 1.0 null"},
	} {
		next, answer, err := askWith(t, g, c[0], options)
		_, got, _ := strings.Cut(answer, "\n")
		if want, fails := strings.CutPrefix(c[1], "!"); fails && !strings.Contains(fmt.Sprint(err), want) || !fails && (err != nil || got != want) {
			t.Errorf("%s\ngot %s and %v, want %s", c[0], got, err, c[1])
		}
		g = next
	}
}
