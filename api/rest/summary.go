package rest

import (
	"strconv"

	"github.com/hivellm/nexus/api"
	encode "github.com/hivellm/nexus/api/codec/answer"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/value"
)

// appendStats appends the counters of a query's changes as an object.
func appendStats(dst []byte, s cypher.Stats) []byte {
	dst = append(dst, '{')
	for i, field := range api.StatFields {
		if i > 0 {
			dst = append(dst, ',')
		}
		dst = append(dst, '"')
		dst = append(dst, field.Name...)
		dst = append(dst, `":`...)
		dst = strconv.AppendUint(dst, field.Of(&s), 10)
	}
	return append(dst, '}')
}

// appendSummary appends the members that follow the rows, without braces. A statement in a transaction has neither
// bookmark nor consistency.
func appendSummary(dst []byte, s statement.Summary) []byte {
	dst = appendStats(append(dst, `"stats":`...), s.Stats)
	if s.Consistency != "" {
		dst = append(dst, `,"bookmark":`...)
		dst = value.AppendJSONString(dst, s.Bookmark)
	}
	if s.More.DatabaseID != "" {
		dst = append(dst, `,"database_id":`...)
		dst = value.AppendJSONString(dst, s.More.DatabaseID)
	}
	dst = append(dst, `,"node":`...)
	dst = value.AppendJSONString(dst, s.Node)
	dst = append(dst, `,"leader":`...)
	if s.Leader == "" {
		dst = append(dst, "null"...)
	} else {
		dst = value.AppendJSONString(dst, s.Leader)
	}
	if s.Consistency != "" {
		dst = append(dst, `,"consistency":`...)
		dst = value.AppendJSONString(dst, string(s.Consistency))
	}
	if s.Consistency == statement.Local {
		dst = append(dst, `,"staleness_ms":`...)
		dst = strconv.AppendInt(dst, s.Staleness.Milliseconds(), 10)
	}
	dst = append(dst, `,"execution_time_ms":`...)
	dst = strconv.AppendInt(dst, s.Elapsed.Milliseconds(), 10)
	dst = append(dst, `,"notifications":[`...)
	for i, n := range s.Notifications {
		if i > 0 {
			dst = append(dst, ',')
		}
		dst = append(dst, `{"code":`...)
		dst = value.AppendJSONString(dst, n.Code)
		dst = append(dst, `,"severity":`...)
		dst = value.AppendJSONString(dst, n.Severity)
		dst = append(dst, `,"title":`...)
		dst = value.AppendJSONString(dst, n.Title)
		dst = append(dst, `,"description":`...)
		dst = value.AppendJSONString(dst, n.Description)
		dst = append(dst, '}')
	}
	dst = append(dst, ']')
	if s.Plan != nil {
		dst = append(dst, `,"plan":`...)
		dst = encode.AppendPlan(dst, s.Plan)
	}
	if s.Replayed {
		dst = append(dst, `,"replayed":true`...)
	}
	return dst
}
