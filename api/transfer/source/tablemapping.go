package source

import (
	"path/filepath"
	"strings"
)

// maxMappedColumns bounds the columns in the Tables of a plan. A table that would exceed it lists none.
const maxMappedColumns = 4096

// TableMapping is what a plain table becomes, for programs that let users edit it. Its fields are named after the options.
type TableMapping struct {
	File        string          `json:"file" doc:"The name by which FILE= in an option refers to the table."`
	Labels      []string        `json:"labels,omitempty" doc:"The labels of its nodes."`
	LabelColumn string          `json:"label_column,omitempty" doc:"The column that has each row's labels."`
	ID          string          `json:"id,omitempty" doc:"The column that has each node's key."`
	Links       []Link          `json:"links,omitempty" doc:"The columns that become relationships to other nodes."`
	From        *Link           `json:"from,omitempty" doc:"If the rows are relationships, the column of their start nodes."`
	To          *Link           `json:"to,omitempty" doc:"If the rows are relationships, the column of their end nodes."`
	Type        string          `json:"type,omitempty" doc:"The type of those relationships."`
	TypeColumn  string          `json:"type_column,omitempty" doc:"The column that has each row's type."`
	CreatesEnds bool            `json:"creates_ends,omitempty" doc:"Missing start and end nodes are created, as with ends=create."`
	Columns     []ColumnMapping `json:"columns,omitempty" doc:"The columns, in the order of the header."`
	Samples     [][]string      `json:"samples,omitempty" doc:"For each column, its first values that differ, as the file has them."`
	Path        string          `json:"path,omitempty" doc:"The file with the directory, archive or workbook that contains it."`
	Sheet       string          `json:"sheet,omitempty" doc:"The table's name in its workbook."`
	Format      string          `json:"format" doc:"csv, edgelist, json, parquet or xlsx."`
	Rows        int             `json:"rows" doc:"The number of rows. Of a stream, only those that were checked in advance."`
	Problem     string          `json:"problem,omitempty" doc:"Why the table cannot be imported as it is. The other fields then have what had been decided."`
}

// Link is a column that names nodes, which Target describes as LABEL or LABEL.KEY. The ends of a relationship have no Type.
type Link struct {
	Column string `json:"column" doc:"The column whose values name nodes."`
	Type   string `json:"type,omitempty" doc:"The type of the relationships to them. Absent in from and to."`
	Target string `json:"target" doc:"Those nodes, as LABEL or LABEL.KEY."`
}

// ColumnMapping is a column in the order of the header. Property is "" if it is not stored.
type ColumnMapping struct {
	Name     string `json:"name" doc:"The column's name in the header."`
	Type     string `json:"type" doc:"The type as which it is read, such as long or string."`
	Property string `json:"property" doc:"The property that it becomes; empty if it is not stored."`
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
		m.From = &Link{Column: t.from.name, Target: t.from.target}
		m.To = &Link{Column: t.to.name, Target: t.to.target}
		m.Type = t.relationshipType
		if t.typeColumn != nil {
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
