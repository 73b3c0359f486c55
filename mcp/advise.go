package mcp

import (
	"encoding/json"
	"slices"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/mcp/advice"
	"github.com/hivellm/nexus/tenancy"
)

// withHint returns an error with another hint, if there is one.
func withHint(err error, hint string) error {
	if hint == "" {
		return err
	}
	hinted := *asRefusal(err)
	hinted.Hint = hint
	return &hinted
}

// advised adds advice to the error of a caller's own query.
func advised(err error, query string) error {
	return withHint(err, advice.Hint(query, asRefusal(err)))
}

// foundNothing reports whether a query changed nothing, and has no rows or a column without anything in it.
func (a *queryResult) foundNothing() bool {
	if a.summary.Stats != (cypher.Stats{}) || len(a.rows) == 0 {
		return a.summary.Stats == cypher.Stats{} && !a.truncated
	}
	var filled []bool
	for _, row := range a.rows {
		var cells []json.RawMessage
		if json.Unmarshal(row, &cells) != nil {
			return false
		}
		if filled == nil {
			filled = make([]bool, len(cells))
		}
		for i, cell := range cells {
			filled[i] = filled[i] || !slices.Contains([]string{"null", "0", "[]"}, string(cell))
		}
		if !slices.Contains(filled, false) {
			return false
		}
	}
	return true
}

// cypherTools are the functions whose keys can read all that a note may tell.
var cypherTools = []tenancy.Permission{tenancy.PermissionMCPReadCypher, tenancy.PermissionMCPWriteCypher, tenancy.PermissionMCPExecuteCypher}

// explainEmpty notes why a query may have found nothing. The query has succeeded, whatever becomes of this.
func (w *work) explainEmpty(a arguments, out *queryResult, text string, parameters *value.Map) {
	if !slices.ContainsFunc(cypherTools, w.Principal.Allows) || !out.foundNothing() {
		return
	}
	request := w.request(a)
	request.Bookmark = out.summary.Bookmark
	err := w.service.View(w.context, request, func(g *graph.Graph, pace func(int64) error) error {
		out.notes = append(out.notes, advice.Notes(g, text, parameters, pace)...)
		return pace(0)
	})
	if err != nil {
		out.notes = append(out.notes, "the query was not compared with the schema: "+asRefusal(err).Detail)
	}
}
