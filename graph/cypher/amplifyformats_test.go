//go:build linux && !race

package cypher_test

import (
	"errors"
	"testing"

	"github.com/hivellm/nexus/graph/cypher"
)

// These take only well-formed arguments, which those of TestAmplifyingArguments_AreCharged are not.
func TestAmplifyingDocuments_AreCharged(t *testing.T) {
	g := amplifyingGraph(t)
	for _, text := range []string{
		"RETURN apoc.xml.parse('<a>' + apoc.text.repeat('<b/>', 200000) + '</a>')",
		"RETURN apoc.xml.parse('<a' + apoc.text.repeat(' b=\"\"', 200000) + '/>')",
		"RETURN apoc.xml.parse('<a>' + apoc.text.repeat('<b/>', 5000) + '</a>', apoc.text.repeat('//*[b]/..', 100))",
		"RETURN apoc.json.path(apoc.text.repeat('[1,', 100) + '1' + apoc.text.repeat(']', 100), '$..*..*..*..*..*..*', ['AS_PATH_LIST'])",
		"RETURN apoc.json.path(apoc.text.repeat('[1,', 100) + '1' + apoc.text.repeat(']', 100), '$..*..*..*..*..*..a')",
		"WITH apoc.util.compress(apoc.text.repeat('a', 500000)) AS data RETURN [i IN range(1, 1000) | apoc.util.decompress(data)]",
		"RETURN apoc.map.updateTree({id: 1}, 'id', [i IN range(1, 100) | [i, {a: {id: i + 1}, b: {id: i + 1}}]])",
		"CALL apoc.search.nodeAllReduced({a: apoc.coll.fill('text', 8000)}, 'contains', 'a')",
	} {
		fault, err := overrun(g, mustPrepare(t, text), nil)
		if fault != "" || err != nil && !errors.As(err, new(*cypher.LimitError)) {
			t.Errorf("%s %s, and ends with %v", text, fault, err)
		}
	}
}
