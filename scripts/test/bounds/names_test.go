package bounds

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/hivellm/nexus/scripts/test/size"
)

// A record has the ids of its labels, type and keys, and the storage quota counts each name once. So a few megabytes of records stand for
// gigabytes of text, and work that is charged by the size of a record is charged thousands of times too little.

// newRigWithLongNames stores many entities that share some long names, and one node with very many. The names differ only at their ends.
func newRigWithLongNames(t *testing.T) *rig {
	r := newEmptyRig(t)
	names := func(count int) string {
		return fmt.Sprintf("WITH [i IN range(1, %d) | apoc.text.repeat('n', 16000) + i] AS long WITH long, apoc.map.fromLists(long, [x IN long | 1]) AS wide ", count)
	}
	for range size.Long(1, 5) {
		r.run(names(40) + "UNWIND range(1, 100) AS i CREATE (n:Item:Entity:$(long))-[r:$(long[i % 40])]->(n) SET n = wide, r = wide, n.name = 'item ' + id(n)")
	}
	r.run(names(size.Long(40, 200)) + "CREATE (n:Item:Wide:$(long)) SET n = wide")
	r.run("ALTER DATABASE neo4j SET OPTION txLogEnrichment 'FULL'")
	return r
}

// allEntities begins a statement in which each entity is there a hundred times, as the variables of largeArguments.
const allEntities = "MATCH (n:Item) WITH collect(n) AS distinctNodes MATCH path = ()-->() WITH distinctNodes, collect(path) AS paths " +
	"WITH [i IN range(0, 100 * size(distinctNodes)) | distinctNodes[i % size(distinctNodes)]] AS nodes, paths, paths[0] AS path "

// clausesOnNames use the names of entities without a function or procedure.
var clausesOnNames = map[string]string{
	"projection":   "RETURN size([n IN nodes | n {.*}])",
	"distinct":     "UNWIND nodes AS n WITH DISTINCT properties(n) AS p, labels(n) AS l RETURN count(*)",
	"order":        "UNWIND nodes AS n WITH n ORDER BY properties(n), labels(n) RETURN count(*)",
	"top":          "UNWIND nodes AS n WITH n ORDER BY labels(n) LIMIT 1 RETURN count(*)",
	"grouping":     "UNWIND nodes AS n WITH keys(n) AS k, count(*) AS c RETURN count(*)",
	"comparison":   "RETURN size([n IN nodes WHERE properties(n) = properties(nodes[0]) OR labels(n) < keys(n)])",
	"look-up":      "RETURN size([n IN nodes | size([k IN keys(n) WHERE n[k] = 2 OR n:$(k)])])",
	"match":        "UNWIND nodes AS n MATCH (m:$(labels(n))) RETURN count(*)",
	"rows":         "RETURN nodes, paths",
	"copy":         "UNWIND nodes AS n SET n = properties(nodes[0]) RETURN count(*) / 0",
	"copy of node": "UNWIND nodes AS n WITH n, nodes[0] AS m SET n += m RETURN count(*) / 0",
	"labels":       "UNWIND nodes AS n REMOVE n:$(labels(n)) SET n:$(keys(n)) RETURN count(*) / 0",
	"merge":        "UNWIND nodes AS n MERGE (m:$(labels(n)) {name: n.name}) RETURN count(*) / 0",
	"delete":       "UNWIND nodes AS n DETACH DELETE n RETURN count(*) / 0",
	"error":        "RETURN toInteger(head([[n IN nodes[..20] | n {.*}], 1]))",
}

// listsOfNames are what a procedure or function gets for a list, or for any value.
var listsOfNames = map[string]string{"nodes": "nodes", "maps": "[i IN range(1, 30) | properties]", "paths": "paths"}

func TestLongNames_StayWithinBounds(t *testing.T) {
	r := newRigWithLongNames(t)
	r.patience = smallScale.patience // most of the calls would run for minutes
	run := func(name, query string, inSmallSize bool) {
		if size.IsLong() || inSmallSize {
			call := request{http.MethodPost, "/cypher", `{"query":` + strconv.Quote(allEntities+query) + `}`, jsonHeaders}
			t.Run(name, func(t *testing.T) {
				r.t = t
				r.judge(t, len(call.body), 2, r.measure([]request{call, call}))
			})
			r.t = t
		}
	}
	for _, name := range slices.Sorted(maps.Keys(clausesOnNames)) {
		run("clause/"+name, clausesOnNames[name], name == "comparison")
	}
	const withProperties = "WITH *, properties(nodes[0]) AS properties "
	for _, s := range r.signatures("PROCEDURES") {
		for list, arguments := range s.argumentsWithNames(t, "{}") { // a procedure's map is usually a configuration, which refuses unknown keys
			call := "CALL " + s.name + "(" + arguments + ")" + r.firstColumn(s.name)
			run("procedure/"+s.name+"/"+list, withProperties+call+" WITH count(*) AS rows RETURN rows / 0", s.name == "apoc.meta.graph")
		}
	}
	for _, s := range r.signatures("FUNCTIONS") {
		if slices.ContainsFunc(s.arguments(t), func(argument string) bool { return slices.Contains(holdersOfNames, argument) }) {
			for list, arguments := range s.argumentsWithNames(t, "properties") {
				run("function/"+s.name+"/"+list, withProperties+"UNWIND nodes AS n WITH "+s.name+"("+arguments+") AS x RETURN count(x)", s.name == "apoc.convert.toJson")
			}
		}
	}
}

// holdersOfNames are the entries of largeArguments that can have names.
var holdersOfNames = []string{"list", "map", "nodes[0]", "relationships(path)[0]", "path"}

// argumentsWithNames returns the arguments of one call for each of listsOfNames, or of only one if the signature takes no list.
func (s signature) argumentsWithNames(t *testing.T, mapArgument string) map[string]string {
	calls := map[string]string{}
	for name, list := range listsOfNames {
		given := map[string]string{"text": "'name'", "list": list, "map": mapArgument, "1000000000": "1000"}
		arguments := s.arguments(t)
		if !slices.Contains(arguments, "list") && name != "nodes" {
			continue
		}
		for i, argument := range arguments {
			arguments[i] = cmp.Or(given[argument], argument)
		}
		calls[name] = strings.Join(arguments, ", ")
	}
	return calls
}

func TestLongNames_StayWithinBoundsInToolsAndRoutes(t *testing.T) {
	r := newRigWithLongNames(t)
	r.run(fmt.Sprintf("MATCH (n:Item) WITH n LIMIT %d SET n.seen = true", size.Long(1, 5))) // for events
	for _, tool := range r.tools() {
		if size.IsLong() || tool.Name == "get_schema" {
			in := fixed("plain", tool.call(tool.InputSchema.small(0)))
			t.Run(tool.Name, func(t *testing.T) { r.attack(t, http.MethodPost, "/mcp", in) })
		}
	}
	r.t = t
	all := r.routes()
	for _, id := range slices.Sorted(maps.Keys(routeInputs)) {
		for _, in := range routeInputs[id] {
			if readsOnly := all[id].method == http.MethodGet && in.body == nil || id == "readChanges" && in.connections > 0; readsOnly && (size.IsLong() || id == "getSchema") {
				t.Run(id+"/"+in.name, func(t *testing.T) { r.attack(t, all[id].method, all[id].path, in) })
			}
		}
	}
}
