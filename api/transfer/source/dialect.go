package source

import (
	"regexp"
	"slices"
	"strings"

	"github.com/hivellm/nexus/api/transfer/record"
	"github.com/hivellm/nexus/graph/value"
)

// dialect says who wrote a table whose header gives columns their roles.
type dialect int

const (
	neo4jAdmin dialect = iota
	// neptune is Amazon Neptune's format for Gremlin: ~id, ~label, ~from, ~to.
	neptune
	// apocCSV is that of apoc.export.csv.all: _id, _labels, _start, _end, _type.
	apocCSV
)

var dialectRoles = [...]map[string]string{
	neptune: {"~id": "ID", "~label": "LABEL", "~from": "START_ID", "~to": "END_ID"},
	apocCSV: {
		"_id": "ID", "_labels": "LABEL", "_start": "START_ID", "_end": "END_ID", "_type": "TYPE",
		"_id:id": "ID", "_labels:label": "LABEL", "_start:id": "START_ID", "_end:id": "END_ID", "_type:label": "TYPE",
	},
}

func dialectOf(header []string) dialect {
	has := func(names ...string) bool {
		return slices.ContainsFunc(header, func(cell string) bool { return slices.Contains(names, cell) })
	}
	switch {
	case has("~id") || has("~from") && has("~to"):
		return neptune
	case has("_id", "_id:id") && has("_labels", "_labels:label"), has("_start", "_start:id") && has("_end", "_end:id") && has("_type", "_type:label"):
		return apocCSV
	}
	return neo4jAdmin
}

// cardinality follows a type in Neptune's header.
var cardinality = regexp.MustCompile(`(?i)\((?:single|set)\)`)

// readDialectField reads a name in the header of Neptune or APOC.
func (t *table) readDialectField(c *column, cell string, header []string) error {
	c.name, c.property = cell, cell
	if role := dialectRoles[t.dialect][cell]; role != "" {
		return t.assignDialectRole(c, role, header)
	}
	if t.dialect == neptune {
		cell = cardinality.ReplaceAllString(cell, "")
	}
	c.declared = t.dialect == neptune
	if at := strings.LastIndexByte(cell, ':'); at > 0 && cell[at-1] != '\\' {
		typ, err := record.ParseType(cell[at+1:])
		switch {
		case err == nil:
			cell = cell[:at]
			c.typ = typ
			c.declared = true
		case t.dialect == neptune:
			return err
		}
	}
	if t.dialect == neptune {
		cell = strings.ReplaceAll(cell, `\:`, ":")
		c.declared = c.typ.Kind != value.KindDate || c.typ.List // its dates may have a time
	}
	c.name, c.property = cell, cell
	return nil
}

func (t *table) assignDialectRole(c *column, role string, header []string) error {
	c.property = ""
	c.declared = true
	if t.dialect == apocCSV {
		return t.assign(c, role, "", nil)
	}
	// The ids of Gremlin are the user's data.
	id := "id"
	if slices.ContainsFunc(header, func(cell string) bool { return cell == id || strings.HasPrefix(cell, id+":") }) {
		id = "_id"
	}
	switch edges := slices.Contains(header, "~from"); {
	case edges && role == "ID":
		c.property = id
		return nil
	case edges && role == "LABEL":
		role = "TYPE"
	}
	return t.assign(c, role, id, nil)
}

// mergesByNeptuneID reports whether a merge finds the nodes by ~id, and no option has named its property.
func (t *table) mergesByNeptuneID() bool {
	return t.plan.Merge && t.dialect == neptune && t.key != nil && !t.key.renamed && t.mergeProperty == t.key.property
}

// parseNeptuneList reads a list in which a backslash keeps a separator from separating.
func (t *table) parseNeptuneList(c *column, text string) (value.Value, error) {
	const separator = "\x00"
	return c.typ.Parse(strings.NewReplacer(`\`+t.separator, t.separator, t.separator, separator).Replace(text), separator, c.plain)
}

// isAPOCValue reports whether a cell is a list or a point as APOC writes them, in JSON.
func isAPOCValue(text string) bool {
	if !strings.HasPrefix(text, "[") && !strings.HasPrefix(text, `{"crs"`) {
		return false
	}
	v, err := record.Type{}.Parse(text, record.Separator, nil)
	return err == nil && value.Storable(v) == nil
}
