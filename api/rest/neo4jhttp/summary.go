package neo4jhttp

import (
	"encoding/json"

	"github.com/hivellm/nexus/api/codec/answer"
	"github.com/hivellm/nexus/api/frontend/neostatus"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/value"
)

func countersOf(summary statement.Summary) neo4jCounters {
	s := summary.Stats
	return neo4jCounters{
		ContainsUpdates: s != cypher.Stats{}, NodesCreated: s.NodesCreated, NodesDeleted: s.NodesDeleted, PropertiesSet: s.PropertiesSet,
		RelationshipsCreated: s.RelationshipsCreated, RelationshipsDeleted: s.RelationshipsDeleted,
		LabelsAdded: s.LabelsAdded, LabelsRemoved: s.LabelsRemoved, IndexesAdded: s.IndexesAdded, IndexesRemoved: s.IndexesRemoved,
		ConstraintsAdded: s.ConstraintsAdded, ConstraintsRemoved: s.ConstraintsRemoved,
		ContainsSystemUpdates: summary.Databases > 0, SystemUpdates: summary.Databases,
	}
}

func notificationsOf(list []cypher.Notification) []neo4jNotification {
	var all []neo4jNotification
	for _, n := range list {
		one := neo4jNotification{
			Code: neostatus.NotificationCode(n), Severity: n.Severity, Category: neostatus.KindOf(n).Category, Title: n.Title, Description: n.Description,
		}
		if n.Position.Line != 0 {
			one.Position = new(neo4jPosition(n.Position))
		}
		all = append(all, one)
	}
	return all
}

// argumentsOf returns the arguments of an operator, as values of a format.
func argumentsOf(p *cypher.PlanNode, format answer.Format) map[string]any {
	arguments := map[string]any{}
	add := func(name string, v value.Value) {
		if row, err := format.AppendRow(nil, nil, []value.Value{v}); err == nil { // only a row of many MiB fails
			arguments[name] = json.RawMessage(row[1 : len(row)-1])
		}
	}
	add("EstimatedRows", value.Float(p.EstimatedRows))
	if p.Details != "" {
		add("Details", value.String(p.Details))
	}
	if p.Measured {
		add("Rows", value.Int(int64(p.Rows)))
		add("DbHits", value.Int(int64(p.Hits)))
	}
	return arguments
}

// flatPlanOf returns a plan of the transactional API, where the arguments of an operator stand among its members.
func flatPlanOf(p *cypher.PlanNode) map[string]any {
	operator := argumentsOf(p, answer.QueryPlain)
	children := []any{}
	for _, child := range p.Children {
		children = append(children, flatPlanOf(child))
	}
	operator["operatorType"] = p.Operator
	operator["identifiers"] = append([]string{}, p.Identifiers...)
	operator["children"] = children
	return operator
}

// planOf returns a plan of the Query API.
func planOf(p *cypher.PlanNode, format answer.Format) map[string]any {
	children := []any{}
	for _, child := range p.Children {
		children = append(children, planOf(child, format))
	}
	operator := map[string]any{
		"operatorType": p.Operator, "arguments": argumentsOf(p, format), "identifiers": append([]string{}, p.Identifiers...), "children": children,
	}
	if p.Measured {
		operator["records"] = p.Rows
		operator["dbHits"] = p.Hits
		operator["time"] = p.Time.Nanoseconds()
		operator["hasPageCacheStats"] = false
		operator["pageCacheHits"] = 0
		operator["pageCacheMisses"] = 0
		operator["pageCacheHitRatio"] = json.Number("0.0")
	}
	return operator
}
