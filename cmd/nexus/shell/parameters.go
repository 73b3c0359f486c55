package shell

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"github.com/hivellm/nexus/api/codec/answer"
	"github.com/hivellm/nexus/cmd/nexus/client"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/value"
)

var (
	assignment = regexp.MustCompile("(?s)^\\$?(`[^`]+`|[\\pL\\pN_]+)(?:\\s*(?:=>|=|:)\\s*|\\s+)(.+)$")
	notJSON    = regexp.MustCompile(`DATE|TIME|DURATION|POINT|VECTOR|NODE|RELATIONSHIP|PATH`)
)

// Parameters holds what :param has set.
type Parameters struct {
	Values map[string]json.RawMessage `json:"values,omitempty"`
	// Computed names the values that come from the cluster.
	Computed []string `json:"computed,omitempty"`
}

// Clone returns a copy that a later :param does not change.
func (p Parameters) Clone() Parameters {
	return Parameters{maps.Clone(p.Values), slices.Clone(p.Computed)}
}

func (s *Session) param(ctx context.Context, text string) (err error) {
	var values map[string]json.RawMessage
	var byNode bool
	switch parts := assignment.FindStringSubmatch(text); {
	case text == "":
		for _, name := range slices.Sorted(maps.Keys(s.Parameters.Values)) {
			fmt.Fprintf(s.Notes, "%s => %s\n", name, s.Parameters.Values[name])
		}
	case text == "clear":
		s.Parameters = Parameters{}
	case text[0] == '{':
		if json.Unmarshal([]byte(text), &values) != nil {
			values, byNode, err = s.evaluate(ctx, text)
		}
	case parts == nil:
		return errors.New("write :param NAME => VALUE")
	case json.Valid([]byte(parts[2])):
		values = map[string]json.RawMessage{strings.Trim(parts[1], "`"): json.RawMessage(parts[2])}
	default:
		values, byNode, err = s.evaluate(ctx, "{`"+strings.Trim(parts[1], "`")+"`: "+parts[2]+"\n}")
	}
	if s.Parameters.Values == nil {
		s.Parameters.Values = map[string]json.RawMessage{}
	}
	maps.Copy(s.Parameters.Values, values)
	s.Parameters.Computed = slices.DeleteFunc(s.Parameters.Computed, func(name string) bool { return values[name] != nil })
	if byNode {
		s.Parameters.Computed = slices.AppendSeq(s.Parameters.Computed, maps.Keys(values))
	}
	return err
}

// evaluate computes a map: here if that needs no database, so that its values may name local files, else on the cluster.
func (s *Session) evaluate(ctx context.Context, expression string) (values map[string]json.RawMessage, byNode bool, err error) {
	path, err := s.path()
	if err != nil {
		return nil, false, err
	}
	var result struct{ Rows [1][2]json.RawMessage }
	query := Query{Text: "WITH " + expression + "\nAS m RETURN m, [key IN keys(m) | valueType(m[key])]", Parameters: s.Parameters.Values, Database: s.Database}
	byNode = json.Unmarshal(s.evaluateHere(ctx, query.Text), &result.Rows[0]) != nil
	if byNode {
		if err := s.Cluster.Into(ctx, http.MethodPost, path, query, &result); err != nil {
			return nil, false, err
		}
	}
	if notJSON.Match(result.Rows[0][1]) {
		return nil, false, errors.New("a parameter can hold only JSON values: set a string, and convert it in the query, as in date($day)")
	}
	err = json.Unmarshal(result.Rows[0][0], &values)
	return values, byNode, err
}

// evaluateHere returns the row of a query in JSON; nil if it needs the cluster, or fails, which the cluster then explains.
func (s *Session) evaluateHere(ctx context.Context, text string) []byte {
	query, err := cypher.Prepare(text)
	if err != nil || !query.Constant() || slices.ContainsFunc(query.Parameters(), func(name string) bool { return slices.Contains(s.Parameters.Computed, name) }) {
		return nil
	}
	var row lastRow
	if _, err := cypher.Read(ctx, query, graph.Empty(), client.LocalFileOptions(query, s.Parameters.Values), &row); err != nil {
		return nil
	}
	return row
}

// lastRow keeps the last row of a result, in JSON.
type lastRow []byte

// Columns implements cypher.Sink.
func (*lastRow) Columns([]string) error { return nil }

// Row implements cypher.Sink.
func (l *lastRow) Row(g *graph.Graph, row []value.Value) (err error) {
	*l, err = answer.AppendRow(nil, g, row)
	return err
}
