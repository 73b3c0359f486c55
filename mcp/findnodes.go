package mcp

import (
	"encoding/json"
	"fmt"
	"strings"

	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/graph/value"
)

// maxVector is the most numbers in an embedding.
const maxVector = 4096

// findRanked finds the nodes that match a text, a vector or both.
const findRanked = "CALL nexus.search.nodes($vector_index, $vector, $text_index, $text, $skip + $limit) YIELD node AS n, score"

const moreNodes = "more nodes match: call again with skip, or narrow the search"

func findNodes(w *work, a arguments) (*result, error) {
	for _, by := range []string{"text", "vector"} {
		if a.has(by) != a.has(by+"_index") {
			return nil, refusal.New(refusal.BadRequest, "%s and %s_index belong together: pass both or neither", by, by)
		}
	}
	ranked := a.has("text") || a.has("vector")
	labels, columns := labelPattern(a.texts("labels")), " RETURN n"
	query, terms := "MATCH (n"+labels+")", []string(nil)
	limit := a.integer("limit", defaultRows)
	var values value.MapBuilder
	values.Set("skip", value.Int(a.integer("skip", 0)))
	values.Set("limit", value.Int(limit+1))
	if ranked {
		query, columns = findRanked, " RETURN n, score"
		if labels != "" {
			terms = append(terms, "n"+labels)
		}
		for _, name := range []string{"vector_index", "vector", "text_index", "text"} {
			values.Set(name, a.value(name))
		}
	}
	where := a.object("properties")
	for i := range where.Len() {
		key, v := where.At(i)
		operator := "="
		if temporal, is := shownAs(v); is {
			operator, v = "IN", value.List([]value.Value{v, temporal})
		}
		terms = append(terms, fmt.Sprintf("n.%s %s $p%d", quote(key), operator, i))
		values.Set(fmt.Sprintf("p%d", i), v)
	}
	if len(terms) > 0 {
		query += " WHERE " + strings.Join(terms, " AND ")
	}
	out, err := w.query(a, query+columns+" SKIP $skip LIMIT $limit", values.Map(), int(limit))
	if err != nil {
		return nil, err
	}
	if !ranked {
		return pageResult(out, "nodes", moreNodes)
	}
	return rankedResult(out)
}

// rankedResult returns nodes and their scores.
func rankedResult(out *queryResult) (*result, error) {
	cells, err := out.cells()
	if err != nil {
		return nil, err
	}
	nodes, scores := make([]json.RawMessage, len(cells)), make([]json.RawMessage, len(cells))
	for i, row := range cells {
		nodes[i], scores[i] = row[0], row[1]
	}
	members := out.page("nodes", nodes, moreNodes)
	members["scores"] = scores
	return resultOf(members)
}
