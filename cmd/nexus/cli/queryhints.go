package cli

import (
	"cmp"
	"context"
	"encoding/json"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/cmd/nexus/client"
	"github.com/hivellm/nexus/cmd/nexus/output"
	"github.com/hivellm/nexus/mcp/advice"
)

// advise gives the error of a query the hint that MCP's tools give.
func advise(problem *client.Problem, query string) {
	var body types.Problem
	if json.Unmarshal(problem.Raw, &body) != nil || problem.Code == apierror.ParameterMissing { // the tools pass parameters differently
		return
	}
	refused := &apierror.Error{Code: problem.Code}
	if body.Error != nil {
		refused.Cypher = &apierror.CypherError{Detail: body.Error.Detail}
	}
	problem.Hint = cmp.Or(advice.Hint(query, refused), problem.Hint)
}

// noteUnknownNames tells of the labels, types and keys that the database lacks, if a query has changed nothing, and has no rows or a
// column without anything in it. Only Neo4j's Query API warns of those. The query has succeeded, whatever becomes of this.
func noteUnknownNames(ctx context.Context, cluster *client.Client, printer *output.Printer, q queryRequest, answer []byte) {
	var result struct {
		Columns []string
		Rows    [][]json.RawMessage
		Stats   types.QueryStats
	}
	if json.Unmarshal(answer, &result) != nil || result.Stats != (types.QueryStats{}) || !strings.Contains(strings.ToUpper(q.Query), "MATCH") {
		return
	}
	empty := len(result.Rows) == 0
	for at := range result.Columns {
		empty = empty || !slices.ContainsFunc(result.Rows, func(row []json.RawMessage) bool {
			return !slices.Contains([]string{"null", "0", "[]"}, string(row[at]))
		})
	}
	var explained struct {
		Notifications []struct{ Code, Description string }
	}
	path := "/db/" + url.PathEscape(cmp.Or(q.Database, "neo4j")) + "/query/v2"
	if !empty || cluster.Into(ctx, http.MethodPost, path, map[string]string{"statement": "EXPLAIN " + q.Query}, &explained) != nil {
		return
	}
	for _, n := range explained.Notifications {
		if strings.Contains(n.Code, ".Unknown") {
			printer.Note("note: %s", n.Description)
		}
	}
}
