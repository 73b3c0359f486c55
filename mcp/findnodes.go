package mcp

import (
	"cmp"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/graph/value"
)

// maxVector is the most numbers in an embedding.
const maxVector = 4096

// findRanked finds the nodes that match a text, a vector or both.
const findRanked = "CALL nexus.search.nodes($vector_index, $vector, $text_index, $text, $skip + $limit, {syntax: $syntax}) YIELD node AS n, score"

const moreNodes = "more nodes match: call again with skip, or narrow the search"

func findNodes(w *work, a arguments) (*result, error) {
	if err := checkSearch(a); err != nil {
		return nil, err
	}
	vector := a.value("vector")
	if err := w.embed(a, func(visit func(string, *value.Value)) { visit(a.text("text"), &vector) }); err != nil {
		return nil, err
	}
	ranked := a.has("text") || a.has("vector")
	labels := labelPattern(a.texts("labels"))
	columns := " RETURN n"
	query := "MATCH (n" + labels + ")"
	terms := []string(nil)
	limit := a.integer("limit", defaultRows)
	var values value.MapBuilder
	values.Set("skip", value.Int(a.integer("skip", 0)))
	values.Set("limit", value.Int(limit+1))
	if ranked {
		query, columns = findRanked, " RETURN n, score"
		if labels != "" {
			terms = append(terms, "n"+labels)
		}
		for _, name := range []string{"vector_index", "text_index", "text"} {
			values.Set(name, a.value(name))
		}
		values.Set("vector", vector)
		values.Set("syntax", value.String(cmp.Or(a.text("syntax"), "words")))
	}
	where := a.object("properties")
	for i := range where.Len() {
		key, v := where.At(i)
		operator := "="
		if temporal, is := shownAs(v); is {
			operator = "IN"
			v = value.List([]value.Value{v, temporal})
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

// checkSearch refuses the arguments of a search of which one would have no effect.
func checkSearch(a arguments) error {
	var lacks string
	switch {
	case a.has("embedder") && (!a.has("text") || a.has("vector")):
		lacks = "embedder computes the vector from text: pass text, and no vector"
	case (a.has("vector") || a.has("embedder")) != a.has("vector_index"):
		lacks = "vector_index belongs together with vector or embedder: pass both or neither"
	case a.has("text") != a.has("text_index") && !a.has("embedder"):
		lacks = "text and text_index belong together: pass both or neither"
	case a.has("syntax") && !a.has("text_index"):
		lacks = "syntax needs text and text_index"
	default:
		return nil
	}
	return apierror.New(apierror.BadRequest, "%s", lacks)
}

// rankedResult returns nodes and their scores.
func rankedResult(out *queryResult) (*result, error) {
	cells, err := out.cells()
	if err != nil {
		return nil, err
	}
	nodes := make([]json.RawMessage, len(cells))
	scores := make([]json.RawMessage, len(cells))
	for i, row := range cells {
		nodes[i], scores[i] = row[0], row[1]
	}
	members := out.page("nodes", nodes, moreNodes)
	members["scores"] = scores
	return resultOf(members)
}
