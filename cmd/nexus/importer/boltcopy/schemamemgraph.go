package boltcopy

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// memgraphRules reads Memgraph's schema, whose rules have no ids and mostly no names.
func (d *Download) memgraphRules(ctx context.Context, s *Source) (rules []rule, err error) {
	constraints, err := d.listSchema(ctx, s, "constraints", "SHOW CONSTRAINT INFO")
	if err != nil {
		return nil, err
	}
	for _, listed := range constraints {
		r := rule{id: -1, labels: listed.texts("label"), properties: listed.texts("properties"), requirement: memgraphRequirement(listed)}
		if r.requirement == "" {
			d.Omitted.add(fmt.Sprintf("the constraint %.60q on %.60q %.200q is not supported",
				strings.TrimSpace(listed.text("constraint type")+" "+listed.text("data_type")), listed.text("label"), r.properties), "")
			continue
		}
		rules = append(rules, r)
	}
	indexes, err := d.listSchema(ctx, s, "indexes", "SHOW INDEX INFO")
	if err != nil {
		return nil, err
	}
	vectors := false
	for _, listed := range indexes {
		vectors = vectors || strings.HasSuffix(listed.text("index type"), "vector")
		if r, needed := d.memgraphIndex(listed); needed && !slices.ContainsFunc(rules, r.coveredBy) {
			rules = append(rules, r)
		}
	}
	if vectors {
		if rules, err = d.appendVectorIndexes(ctx, s, rules); err != nil {
			return nil, err
		}
	}
	triggers, err := d.listSchema(ctx, s, "triggers", "SHOW TRIGGERS")
	for _, listed := range triggers {
		d.Omitted.add(fmt.Sprintf("the trigger %.60q: Nexus has no triggers", listed.text("trigger name")), "")
	}
	return rules, err
}

// coveredBy reports whether another rule has this range index. Memgraph's uniqueness constraints bring none, and it has
// separate indexes for both orders.
func (r rule) coveredBy(other rule) bool {
	return r.index == "RANGE" && (other.index == "RANGE" || other.requirement == "UNIQUE") &&
		r.relationship == other.relationship && slices.Equal(r.labels, other.labels) && slices.Equal(r.properties, other.properties)
}

// memgraphTypes are the types of Memgraph's constraints that Nexus can require.
var memgraphTypes = map[string]string{
	"STRING": "STRING", "BOOL": "BOOLEAN", "INTEGER": "INTEGER", "FLOAT": "FLOAT", "DURATION": "DURATION", "DATE": "DATE", "POINT": "POINT",
	"LOCAL TIME": "LOCAL TIME", "LOCAL DATE TIME": "LOCAL DATETIME", "ZONED DATE TIME": "ZONED DATETIME",
}

func memgraphRequirement(listed row) string {
	switch listed.text("constraint type") {
	case "unique":
		return "UNIQUE"
	case "exists":
		return "NOT NULL"
	case "data_type":
		return typed(memgraphTypes[listed.text("data_type")])
	}
	return ""
}

var textIndex = regexp.MustCompile(`^(?:label_|edge-type_)?text \(name: (.+)\)$`)

// memgraphIndex returns the rule for a row of SHOW INDEX INFO, if one is needed and possible.
func (d *Download) memgraphIndex(listed row) (rule, bool) {
	kind := strings.TrimSuffix(listed.text("index type"), " (DESC)")
	r := rule{id: -1, relationship: strings.HasPrefix(kind, "edge"), labels: listed.texts("label"), properties: listed.texts("property")}
	nested := slices.ContainsFunc(r.properties, func(key string) bool { return strings.Contains(key, ".") })
	switch text := textIndex.FindStringSubmatch(kind); {
	case kind == "label", kind == "edge-type", strings.HasSuffix(kind, "vector"): // always there; in a listing of their own
		return r, false
	case (kind == "label+property" || kind == "edge-type+property") && !nested:
		r.index = "RANGE"
	case kind == "point":
		r.index = "POINT"
	case text != nil && len(r.properties) > 0:
		r.index = "FULLTEXT"
		r.name = text[1]
	default:
		d.Omitted.add(fmt.Sprintf("the index %.100q on %.60q %.200q: an index needs a label or type, and names its properties, none of them nested",
			kind, listed.text("label"), r.properties), "")
	}
	return r, r.index != ""
}

var memgraphMetrics = map[string]string{"cos": "cosine", "l2sq": "euclidean"}

func (d *Download) appendVectorIndexes(ctx context.Context, s *Source, rules []rule) ([]rule, error) {
	indexes, err := d.listSchema(ctx, s, "vector indexes", "SHOW VECTOR INDEX INFO")
	for _, listed := range indexes {
		name := listed.text("index_name")
		label := strings.TrimPrefix(listed.text("label"), ":")
		similarity := memgraphMetrics[listed.text("metric")]
		if similarity == "" || strings.ContainsAny(label, "*|&") {
			d.Omitted.add(fmt.Sprintf("the vector index %.60q: it must have one label or type, and the metric cos or l2sq", name), "")
			continue
		}
		rules = append(rules, rule{
			id: -1, name: name, index: "VECTOR", relationship: strings.HasPrefix(listed.text("index_type"), "edge"),
			labels: []string{label}, properties: listed.texts("property"),
			settings: map[string]any{"vector.dimensions": listed["dimension"], "vector.similarity_function": similarity},
		})
	}
	return rules, err
}
