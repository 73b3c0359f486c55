package source

import (
	"path/filepath"
	"strings"
)

// maxMappedColumns bounds the columns in the Tables of a plan. A table that would exceed it lists none.
const maxMappedColumns = 4096

// TableMapping is what a plain table becomes, for programs that let users edit it. Its fields are named after the options.
type TableMapping struct {
	// File is the name by which FILE= refers to the table.
	File        string   `json:"file"`
	Labels      []string `json:"labels,omitempty"`
	LabelColumn string   `json:"label_column,omitempty"`
	ID          string   `json:"id,omitempty"`
	Links       []Link   `json:"links,omitempty"`
	// From and To are set if the rows are relationships.
	From       *Link  `json:"from,omitempty"`
	To         *Link  `json:"to,omitempty"`
	Type       string `json:"type,omitempty"`
	TypeColumn string `json:"type_column,omitempty"`
	// CreatesEnds is --ends create.
	CreatesEnds bool            `json:"creates_ends,omitempty"`
	Columns     []ColumnMapping `json:"columns,omitempty"`
	// Samples has for each of Columns its first values that differ, as the file has them.
	Samples [][]string `json:"samples,omitempty"`
	// Path is File with the directory, archive or workbook that contains it.
	Path string `json:"path,omitempty"`
	// Sheet is the table's name in its workbook.
	Sheet string `json:"sheet,omitempty"`
	// Format is csv, edgelist, json, parquet or xlsx. Of a stream, Rows counts only the head.
	Format string `json:"format"`
	Rows   int    `json:"rows"`
	// Problem says why the table cannot be imported as it is. The other fields then have what had been decided.
	Problem string `json:"problem,omitempty"`
}

// Link is a column that names nodes, which Target describes as LABEL or LABEL.KEY. The ends of a relationship have no Type.
type Link struct {
	Column string `json:"column"`
	Type   string `json:"type,omitempty"`
	Target string `json:"target"`
}

// ColumnMapping is a column in the order of the header. Property is "" if it is not stored.
type ColumnMapping struct {
	Name     string `json:"name"`
	Type     string `json:"type"`
	Property string `json:"property"`
}

// mapping has the facts of describe, and all columns.
func (t *table) mapping() TableMapping {
	m := TableMapping{Path: t.Name, Sheet: t.Sheet, Format: t.formatName(), Rows: t.rows, CreatesEnds: t.createsEnds && (t.from != nil || t.links != nil)}
	if err := t.preview.problem; err != nil {
		m.Problem = strings.TrimLeft(strings.TrimPrefix(err.Error(), t.Name), ":, ")
	}
	if t.Name != "" {
		m.File = filepath.Base(t.Name)
	}
	if t.from == nil && !t.labelled {
		m.Labels = t.labels
	}
	if t.from == nil && t.labelColumns != nil {
		m.LabelColumn = t.labelColumns[0].name
	}
	if t.from != nil && t.to != nil {
		m.From, m.To = &Link{Column: t.from.name, Target: t.from.target}, &Link{Column: t.to.name, Target: t.to.target}
		if m.Type = t.relationshipType; t.typeColumn != nil {
			m.TypeColumn = t.typeColumn.name
		}
	}
	if t.key != nil {
		m.ID = t.key.name
	}
	for _, c := range t.links {
		m.Links = append(m.Links, Link{c.name, c.linkType, c.target})
	}
	if t.listsColumns() {
		m.Samples = t.preview.samples
		for _, c := range t.columns {
			m.Columns = append(m.Columns, ColumnMapping{c.name, c.storedType().String(), c.property})
		}
	}
	return m
}

func (t *table) formatName() string {
	switch {
	case t.Table != nil:
		return t.Table.Format
	case t.typed != nil:
		return "json"
	case t.edgeListed:
		return "edgelist"
	}
	return "csv"
}
