package mcp

import (
	"fmt"

	"github.com/hivellm/nexus/graph/describe"
)

type propertyRow struct {
	Name  string   `json:"name"`
	Types []string `json:"types"`
	// Count is how many entities of the sample have the property.
	Count uint64 `json:"count"`
}

type describedRow struct {
	Name       string        `json:"name"`
	Count      uint64        `json:"count"`
	Sampled    uint64        `json:"sampled"`
	Properties []propertyRow `json:"properties"`
}

type patternRow struct {
	Pattern string `json:"pattern"`
	Count   uint64 `json:"count"`
}

type indexRow struct {
	Name          string   `json:"name"`
	Type          string   `json:"type"`
	State         string   `json:"state"`
	EntityType    string   `json:"entity_type"`
	LabelsOrTypes []string `json:"labels_or_types"`
	Properties    []string `json:"properties"`
}

type constraintRow struct {
	Name          string   `json:"name"`
	Type          string   `json:"type"`
	LabelsOrTypes []string `json:"labels_or_types"`
	Properties    []string `json:"properties"`
}

// schemaRow is the schema of a database for a language model.
type schemaRow struct {
	Labels            []describedRow  `json:"labels"`
	RelationshipTypes []describedRow  `json:"relationship_types"`
	Patterns          []patternRow    `json:"patterns"`
	Indexes           []indexRow      `json:"indexes"`
	Constraints       []constraintRow `json:"constraints"`
	Note              string          `json:"note"`
	Truncated         bool            `json:"truncated"`
}

// sampleNote tells which numbers are exact.
var sampleNote = fmt.Sprintf("Counts of labels and relationship types are exact. Properties and patterns come from a sample of at most %d entities each.", describe.SampleSize)

func getSchema(w *work, a arguments) (*result, error) {
	d, err := w.service.Tools().ToolSchema(w.context, w.Principal, w.database(a), w.Report.Charge)
	if err != nil {
		return nil, err
	}
	s := schemaOf(d)
	limit := a.limit(maxRows)
	s.Truncated = s.Truncated || max(len(s.Labels), len(s.RelationshipTypes), len(s.Patterns), len(s.Indexes), len(s.Constraints)) > limit
	s.Labels = upTo(s.Labels, limit)
	s.RelationshipTypes = upTo(s.RelationshipTypes, limit)
	s.Patterns = upTo(s.Patterns, limit)
	s.Indexes, s.Constraints = upTo(s.Indexes, limit), upTo(s.Constraints, limit)
	return shrinkToFit(s)
}

func upTo[T any](list []T, limit int) []T { return list[:min(len(list), limit)] }

func schemaOf(d describe.Description) schemaRow {
	s := schemaRow{
		Labels: describedRows(d.Labels), RelationshipTypes: describedRows(d.RelationshipTypes), Patterns: make([]patternRow, 0, len(d.Patterns)),
		Indexes: make([]indexRow, 0, len(d.Indexes)), Constraints: make([]constraintRow, 0, len(d.Constraints)), Note: sampleNote, Truncated: d.Partial,
	}
	for _, p := range d.Patterns {
		s.Patterns = append(s.Patterns, patternRow{endOf(p.From) + "-[" + typePattern([]string{p.Type}) + "]->" + endOf(p.To), p.Count})
	}
	for _, i := range d.Indexes {
		s.Indexes = append(s.Indexes, indexRow{i.Name, i.Kind.String(), i.State.String(), i.Entity.String(), orEmpty(i.LabelsOrTypes), orEmpty(i.Properties)})
	}
	for _, c := range d.Constraints {
		s.Constraints = append(s.Constraints, constraintRow{c.Name, c.Type(), []string{c.LabelOrType}, orEmpty(c.Properties)})
	}
	return s
}

func endOf(label string) string {
	if label == "" {
		return "()"
	}
	return "(" + labelPattern([]string{label}) + ")"
}

func describedRows(list []describe.Name) []describedRow {
	out := make([]describedRow, 0, len(list))
	for _, d := range list {
		row := describedRow{d.Name, d.Count, d.Sampled, make([]propertyRow, 0, len(d.Properties))}
		for _, p := range d.Properties {
			row.Properties = append(row.Properties, propertyRow{p.Name, p.Kinds, p.Count})
		}
		out = append(out, row)
	}
	return out
}

// shrinkToFit encodes a schema. If it is too large, the second half of each list is dropped until it fits.
func shrinkToFit(s schemaRow) (*result, error) {
	for {
		encoded, err := resultOf(s)
		if err != nil || len(encoded.data) <= maxAnswerBytes {
			return encoded, err
		}
		s.Truncated = true
		s.Labels = half(s.Labels)
		s.RelationshipTypes = half(s.RelationshipTypes)
		s.Patterns = half(s.Patterns)
		s.Indexes, s.Constraints = half(s.Indexes), half(s.Constraints)
	}
}

func half[T any](list []T) []T { return list[:len(list)/2] }

type countRow struct {
	Name  string `json:"name"`
	Count uint64 `json:"count"`
}

func getStats(w *work, a arguments) (*result, error) {
	s, err := w.service.Tools().ToolStats(w.context, w.Principal, w.database(a), w.Report.Charge)
	if err != nil {
		return nil, err
	}
	labels := upTo(countRows(s.Labels), a.limit(maxRows))
	types := upTo(countRows(s.RelationshipTypes), a.limit(maxRows))
	return resultOf(struct {
		NodeCount         uint64     `json:"node_count"`
		RelationshipCount uint64     `json:"relationship_count"`
		Labels            []countRow `json:"labels"`
		RelationshipTypes []countRow `json:"relationship_types"`
		PropertyKeys      int        `json:"property_keys"`
		Indexes           int        `json:"indexes"`
		StorageBytes      uint64     `json:"storage_bytes"`
		Truncated         bool       `json:"truncated"`
	}{
		s.Nodes, s.Relationships, labels, types, s.PropertyKeys, s.Indexes, s.StorageBytes,
		len(labels) < len(s.Labels) || len(types) < len(s.RelationshipTypes),
	})
}

// Limits of a list of counts.
const (
	maxCounts       = 200
	maxCountedBytes = 512
)

func countRows(counts []describe.NameCount) []countRow {
	list := make([]countRow, 0, min(len(counts), maxCounts))
	for _, c := range counts {
		if len(list) < maxCounts && len(c.Name) <= maxCountedBytes {
			list = append(list, countRow{c.Name, c.Count})
		}
	}
	return list
}

func listDatabases(w *work, a arguments) (*result, error) {
	databases, err := w.service.Tools().ToolDatabases(w.context, w.Principal, w.Report.Charge)
	if err != nil {
		return nil, err
	}
	type row struct {
		Name          string `json:"name"`
		Nodes         uint64 `json:"nodes"`
		Relationships uint64 `json:"relationships"`
		StorageBytes  uint64 `json:"storage_bytes"`
	}
	list := make([]row, 0, len(databases))
	for _, d := range databases {
		list = append(list, row{d.Name, d.Nodes, d.Relationships, d.Bytes})
	}
	limit := a.limit(int64(len(list)))
	return resultOf(map[string]any{"databases": upTo(list, limit), "truncated": len(list) > limit})
}
