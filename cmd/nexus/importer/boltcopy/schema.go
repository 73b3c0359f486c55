package boltcopy

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/neo4j/neo4j-go-driver/v6/neo4j/dbtype"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/parse"
	"github.com/hivellm/nexus/graph/value"
)

// rule is an index or a constraint of the source.
type rule struct {
	// id is -1 and name is "" if the source has none.
	id   int64
	name string
	// index is the kind of an index, such as RANGE. requirement is what follows IS in a constraint. One of them is set.
	index, requirement string
	relationship       bool
	labels, properties []string
	settings           map[string]any
}

// statement returns the statement that creates the rule. clause stands after the name.
func (r rule) statement(clause string) string {
	names := make([]string, len(r.labels))
	properties := make([]string, len(r.properties))
	for i, label := range r.labels {
		names[i] = ast.QuoteName(label)
	}
	for i, key := range r.properties {
		properties[i] = "e." + ast.QuoteName(key)
	}
	pattern := "e"
	tokens := "labels(e)"
	list := strings.Join(properties, ", ")
	if len(names) > 0 {
		pattern += ":" + strings.Join(names, "|")
	}
	if r.relationship {
		pattern = ")-[" + pattern + "]-("
		tokens = "type(e)"
	}
	what := r.index + " INDEX"
	rest := "ON (" + list + ")"
	switch r.index {
	case "":
		what = "CONSTRAINT"
		rest = "REQUIRE (" + list + ") IS " + r.requirement
	case "LOOKUP":
		rest = "ON EACH " + tokens
	case "FULLTEXT":
		rest = "ON EACH [" + list + "]"
	case "VECTOR":
		if len(properties) > 1 { // those after the first are for filters
			rest = "ON (" + properties[0] + ") WITH [" + strings.Join(properties[1:], ", ") + "]"
		}
	}
	if r.name != "" {
		what += " " + ast.Backtick(r.name)
	}
	if len(r.settings) > 0 {
		rest += " OPTIONS {indexConfig: " + literal(r.settings) + "}"
	}
	return fmt.Sprintf("CREATE %s %sFOR (%s) %s", what, clause, pattern, rest)
}

// literal writes the value of a setting.
func literal(setting any) string {
	var items []string
	switch v := setting.(type) {
	case string:
		return ast.String(&ast.StringLiteral{Value: v})
	case float64:
		return value.FormatFloat(v)
	case bool, int64:
		return fmt.Sprint(v)
	case dbtype.Duration:
		return fmt.Sprintf("duration({months: %d, days: %d, seconds: %d, nanoseconds: %d})", v.Months, v.Days, v.Seconds, v.Nanos)
	case []any:
		for _, item := range v {
			items = append(items, literal(item))
		}
		return "[" + strings.Join(items, ", ") + "]"
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(v)) {
			items = append(items, ast.Backtick(key)+": "+literal(v[key]))
		}
		return "{" + strings.Join(items, ", ") + "}"
	}
	return "null"
}

// writeSchema writes the rules that the target can take, and lists the others. Each is tried on an empty graph with the
// target's schema, so that the user learns of all of them before anything is written.
func (d *Download) writeSchema(ctx context.Context, rules []rule, existing []string) error {
	trial := &trialGraph{graph: graph.Empty()}
	for _, statement := range existing {
		if err := trial.create(ctx, statement); err != nil {
			return fmt.Errorf("read the target's schema: %s: %w", statement, err)
		}
	}
	for _, r := range rules {
		var refused *cypher.Error
		switch err := trial.create(ctx, r.statement("")); {
		case errors.As(err, &refused) && refused.Condition != nil && refused.Condition.Name == apierror.ConditionEquivalentRule:
		case refused != nil && trial.hasEquivalent(ctx, r, refused.Condition):
			d.Notes.add(fmt.Sprintf("%.300s: the database has it already as `%s`", r.statement(""), refused.Condition.Arguments[0]), "")
			continue
		case refused != nil:
			d.Omitted.add(fmt.Sprintf("%.300s: %s", r.statement(""), refused.Message), "")
			continue
		case err != nil:
			return err
		}
		line := []byte(`{"type":"schema",`)
		if r.id >= 0 {
			line = append(appendID(line, r.id), ',')
		}
		line = value.AppendJSONString(append(line, `"statement":`...), r.statement("IF NOT EXISTS "))
		if err := d.write(append(line, "}\n"...)); err != nil {
			return err
		}
	}
	return nil
}

// trialGraph is a graph that only has a schema.
type trialGraph struct {
	graph    *graph.Graph
	versions uint64
}

func (t *trialGraph) create(ctx context.Context, statement string) error {
	query, err := cypher.Prepare(statement)
	if err != nil {
		return err
	}
	t.versions++
	draft := graph.NewDraft(t.graph, graph.VersionID{Term: 1, Sequence: t.versions}, graph.DraftLimits{})
	if _, err := cypher.Write(ctx, query, draft, cypher.Options{}, t); err != nil {
		return err
	}
	t.graph = draft.Graph()
	return nil
}

// hasEquivalent reports whether a rule was refused only because the graph has it under another name. clash may be nil.
func (t *trialGraph) hasEquivalent(ctx context.Context, r rule, clash *apierror.Condition) bool {
	alone := &trialGraph{graph: graph.Empty()}
	if _, expires := r.settings[graph.ExpirySetting]; expires {
		guard := rule{requirement: ":: ZONED DATETIME", relationship: r.relationship, labels: r.labels, properties: r.properties}
		if alone.create(ctx, guard.statement("")) != nil {
			return false
		}
	}
	if clash == nil || alone.create(ctx, r.statement("")) != nil {
		return false
	}
	switch clash.Name {
	case apierror.ConditionAlreadyConstrained:
		return slices.ContainsFunc(t.graph.Schema().Constraints(), func(has graph.ConstraintDefinition) bool {
			wanted := alone.graph.Schema().Constraints()[0].Kind
			return has.Name == clash.Arguments[0] && (has.Kind == wanted || has.Kind == graph.Key)
		})
	case apierror.ConditionAlreadyIndexed, apierror.ConditionIndexedByConstraint:
		return r.index != "" && slices.ContainsFunc(t.graph.Schema().Indexes(), func(has graph.IndexDefinition) bool {
			return has.Name == clash.Arguments[0] && value.Equivalent(withoutTuning(has.Settings), withoutTuning(alone.graph.Schema().Indexes()[0].Settings))
		})
	}
	return false
}

// withoutTuning returns the settings of an index apart from vectorTuning.
func withoutTuning(settings *value.Map) value.Value {
	var rest value.MapBuilder
	for i := range settings.Len() {
		if name, v := settings.At(i); !slices.Contains(vectorTuning, name) {
			rest.Set(name, v)
		}
	}
	return value.MapOf(rest.Map())
}

// Columns implements cypher.Sink.
func (*trialGraph) Columns([]string) error { return nil }

// Row implements cypher.Sink.
func (*trialGraph) Row(*graph.Graph, []value.Value) error { return nil }

// typed returns the requirement of a type constraint, or "" if the text is not a type that Nexus can require.
func typed(text string) string {
	query, err := parse.Parse("CREATE CONSTRAINT FOR (e:L) REQUIRE e.p IS :: " + text)
	if err != nil {
		return ""
	}
	if create, ok := query.Statement.(*ast.CreateConstraint); ok && create.Options == nil {
		return ":: " + create.Type
	}
	return ""
}

// listSchema runs a command that lists a part of the schema. If the source refuses it, that part is listed as left out.
func (d *Download) listSchema(ctx context.Context, s *Source, what, command string) ([]row, error) {
	rows, err := s.list(ctx, command)
	if codeOf(err) != "" {
		d.Omitted.add(fmt.Sprintf("all %s, which the source does not list: %.300s", what, err), "")
		return nil, nil
	}
	return rows, err
}
