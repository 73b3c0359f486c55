package bind

import (
	"strings"

	"github.com/hivellm/nexus/graph/cypher/apoc"
	"github.com/hivellm/nexus/graph/cypher/internal/gds"
)

const compositeHint = "there are no composite databases: SHOW DATABASES lists the databases, and USE chooses one"

// refused holds the functions and procedures of Neo4j that are refused by name, in lower case, with what to do instead.
var refused = map[string]string{
	"graph.names": compositeHint, "graph.propertiesbyname": compositeHint, "graph.byname": compositeHint, "graph.byelementid": compositeHint,
	"db.namefromelementid":    "an element id does not name its database: CALL db.info() names that of the query",
	"dbms.checkconfigvalue":   "SHOW SETTINGS lists the settings that apply to you",
	"db.clearquerycaches":     "leave it out: a plan is made again when the counts or indexes of the graph change",
	"db.prepareforreplanning": "leave it out: statistics are always exact",
}

// insteadOf returns what to do instead of a function or procedure that is refused by name.
func insteadOf(name string) (string, bool) {
	lower := strings.ToLower(name)
	if strings.HasPrefix(lower, "genai.") {
		return "the server calls no other service: compute embeddings in your program, and send them as parameters", true
	}
	if hint, ok := refused[lower]; ok {
		return hint, true
	}
	if hint, ok := gds.Instead(name); ok {
		return hint, true
	}
	return apoc.Instead(name)
}
