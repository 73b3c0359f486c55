package mcp

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/query/idempotency"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/graph/value"
)

// entityResult returns the first cell under a name, with the query's summary, or missing if there is no row.
func entityResult(out *queryResult, name string, missing *apierror.Error) (*result, error) {
	if slices.Contains(out.summary.Notifications, statement.RowsNotKept) {
		return nil, idempotency.ErrResponseLost
	}
	cells, err := out.first()
	if err != nil {
		return nil, err
	}
	if len(cells) == 0 {
		if out.truncated {
			return nil, apierror.New(apierror.QueryLimitExceeded, "%s", moreTooLarge)
		}
		return nil, missing
	}
	return withSummary(out, map[string]any{name: cells[0]})
}

// withSummary adds the query's summary to a result.
func withSummary(out *queryResult, members map[string]any) (*result, error) {
	e := out.summaryFields()
	members["truncated"] = e.Truncated
	if e.More != "" {
		members["more"] = e.More
	}
	if e.Stats != nil {
		members["stats"] = e.Stats
	}
	if out.notes != nil {
		members["notes"] = out.notes
	}
	return resultOf(members)
}

func nodeNotFound(id int64) *apierror.Error {
	refused := apierror.New(apierror.NotFound, "There is no node with the id %d", id)
	refused.Hint = "find_nodes returns ids"
	return refused
}

func createNode(w *work, a arguments) (*result, error) {
	w.noteDates(a.object("properties"))
	query := "CREATE (n" + labelPattern(a.texts("labels")) + ") SET n = $properties RETURN n"
	out, err := w.query(a, query, parameters("properties", value.MapOf(a.object("properties"))), 1)
	if err != nil {
		return nil, err
	}
	return entityResult(out, "node", apierror.New(apierror.Internal, "the created node was not returned"))
}

func createRelationship(w *work, a arguments) (*result, error) {
	w.noteDates(a.object("properties"))
	query := "MATCH (a), (b) WHERE id(a) = $from AND id(b) = $to CREATE (a)-[r" + typePattern([]string{a.text("type")}) + "]->(b) SET r = $properties RETURN r"
	out, err := w.query(a, query, parameters("from", a.value("from"), "to", a.value("to"), "properties", value.MapOf(a.object("properties"))), 1)
	if err != nil {
		return nil, err
	}
	missing := apierror.New(apierror.NotFound, "Node %d or node %d does not exist", a.integer("from", 0), a.integer("to", 0))
	missing.Hint = "find_nodes returns ids"
	return entityResult(out, "relationship", missing)
}

func updateNode(w *work, a arguments) (*result, error) {
	w.noteDates(a.object("set"))
	var b strings.Builder
	b.WriteString("MATCH (n) WHERE id(n) = $id")
	changes := parameters("id", a.value("id"))
	if a.has("set") {
		b.WriteString(" SET n += $set")
		changes = parameters("id", a.value("id"), "set", a.value("set"))
	}
	for _, key := range a.texts("remove") {
		b.WriteString(" REMOVE n." + quote(key))
	}
	if labels := a.texts("add_labels"); len(labels) > 0 {
		b.WriteString(" SET n" + labelPattern(labels))
	}
	if labels := a.texts("remove_labels"); len(labels) > 0 {
		b.WriteString(" REMOVE n" + labelPattern(labels))
	}
	if !strings.Contains(b.String()[len("MATCH (n) WHERE id(n) = $id"):], " ") {
		return nil, apierror.New(apierror.BadRequest, "nothing to change: pass set, remove, add_labels or remove_labels")
	}
	b.WriteString(" RETURN n")
	out, err := w.query(a, b.String(), changes, 1)
	if err != nil {
		return nil, err
	}
	return entityResult(out, "node", nodeNotFound(a.integer("id", 0)))
}

func deleteNode(w *work, a arguments) (*result, error) {
	verb := "DELETE"
	if a.flag("detach") {
		verb = "DETACH DELETE"
	}
	out, err := w.query(a, "MATCH (n) WHERE id(n) = $id "+verb+" n", parameters("id", a.value("id")), 1)
	if err != nil && asRefusal(err).Code == apierror.ConstraintViolation {
		return nil, withHint(err, "pass detach: true to delete its relationships too")
	}
	if err != nil {
		return nil, err
	}
	return withSummary(out, map[string]any{"deleted": out.summary.Stats.NodesDeleted > 0})
}

// pageResult returns the first column as a list under a name.
func pageResult(out *queryResult, name, more string) (*result, error) {
	cells, err := out.first()
	if err != nil {
		return nil, err
	}
	return resultOf(out.page(name, cells, more))
}

// page returns a list under a name, with what tells how to go on.
func (a *queryResult) page(name string, list []json.RawMessage, more string) map[string]any {
	members := map[string]any{name: list, "count": len(list), "truncated": a.truncated}
	if a.truncated {
		members["more"] = more
	}
	if a.notes != nil {
		members["notes"] = a.notes
	}
	return members
}

// arrows are the two ends of a relationship pattern, by direction.
var arrows = map[string][2]string{"": {"-", "-"}, "both": {"-", "-"}, "out": {"-", "->"}, "in": {"<-", "-"}}

func getNeighbors(w *work, a arguments) (*result, error) {
	side := arrows[a.text("direction")]
	limit := a.integer("limit", defaultRows)
	query := "MATCH (n) WHERE id(n) = $id OPTIONAL MATCH (n)" + side[0] + "[r" + typePattern(a.texts("types")) + "]" + side[1] +
		"(m) RETURN r, m SKIP $skip LIMIT $limit"
	out, err := w.query(a, query, parameters("id", a.value("id"), "skip", value.Int(a.integer("skip", 0)), "limit", value.Int(limit+1)), int(limit))
	if err != nil {
		return nil, err
	}
	cells, err := out.cells()
	if err != nil {
		return nil, err
	}
	if len(cells) == 0 && !out.truncated && a.integer("skip", 0) == 0 {
		return nil, nodeNotFound(a.integer("id", 0))
	}
	type neighbor struct {
		Relationship json.RawMessage `json:"relationship"`
		Node         json.RawMessage `json:"node"`
	}
	list := make([]neighbor, 0, len(cells))
	for _, row := range cells {
		if string(row[0]) != "null" { // a node without neighbours
			list = append(list, neighbor{row[0], row[1]})
		}
	}
	members := map[string]any{"neighbors": list, "count": len(list)}
	return withSummary(out, members)
}

// maxHops is the maximum length of a path.
const maxHops = 10

func findPath(w *work, a arguments) (*result, error) {
	if a.integer("from", 0) == a.integer("to", 0) {
		return nil, apierror.New(apierror.BadRequest, "from and to must be different nodes")
	}
	side := arrows[a.text("direction")]
	hops := fmt.Sprintf("*1..%d", a.integer("max_hops", maxHops))
	query := "MATCH (a), (b) WHERE id(a) = $from AND id(b) = $to OPTIONAL MATCH p = shortestPath((a)" + side[0] + "[" + typePattern(a.texts("types")) + hops + "]" + side[1] +
		"(b)) RETURN p, length(p)"
	out, err := w.query(a, query, parameters("from", a.value("from"), "to", a.value("to")), 1)
	if err != nil {
		return nil, err
	}
	cells, err := out.cells()
	switch {
	case err != nil:
		return nil, err
	case len(cells) == 0 && out.truncated:
		return nil, apierror.New(apierror.QueryLimitExceeded, "the path is too large to return")
	case len(cells) == 0:
		missing := apierror.New(apierror.NotFound, "Node %d or node %d does not exist", a.integer("from", 0), a.integer("to", 0))
		missing.Hint = "find_nodes returns ids"
		return nil, missing
	}
	return withSummary(out, map[string]any{"path": cells[0][0], "length": cells[0][1]})
}
