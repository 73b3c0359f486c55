package source

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"

	"github.com/hivellm/nexus/api/transfer/record"
	"github.com/hivellm/nexus/api/transfer/sheet"
	"github.com/hivellm/nexus/graph/value"
)

// table is a CSV file, and what its rows become.
type table struct {
	*input
	layout  sheet.Layout
	columns []*column
	// plain is set unless the header has neo4j-admin's words; exported, if it is one of nexus export.
	plain, exported bool
	nulls           []string
	separator       string // of lists

	labels           []string
	relationshipType string
	// The columns with a role; nil where the table has none.
	key, from, to, typeColumn, id, schema *column
	labelColumns, links                   []*column
	properties                            []*column // sorted by property
}

// column is a column of a table.
type column struct {
	at   int    // from 0
	name string // as in the header, without its type
	// property is "" for a column that is not stored.
	property string
	typ      record.Type
	declared bool // typ was given, and is not to be guessed
	spelled  bool // an option has spelled the property
	tally    sheet.Tally
	plain    func(value.Kind, string) string
	// Of a column with keys: their space, the nodes that they name as LABEL[.KEY], and the type of a link's relationships.
	space, target, linkType string
}

var (
	// field is name:word(space){options}.
	field = regexp.MustCompile(`^(?s)(.*?): *(\w+(?:\[\])?) *(?:\(([^()]*)\))? *(\{[^{}]*\})?$`)
	roles = []string{"ID", "START_ID", "END_ID", "LABEL", "TYPE"}
)

// hasRole reports whether a cell has one of neo4j-admin's words.
func hasRole(cell string) bool {
	parts := field.FindStringSubmatch(cell)
	return parts != nil && slices.Contains(roles, strings.ToUpper(parts[2])) && !strings.Contains(cell, ": "+parts[2])
}

func (t *table) readHeader(r *sheet.Reader) error {
	t.layout.Separator, t.layout.HeaderLine = r.Separator, r.Line
	t.plain = !slices.ContainsFunc(r.Header, hasRole)
	t.exported = !t.plain && slices.ContainsFunc(r.Header, func(cell string) bool { return strings.EqualFold(cell, record.ColumnID) })
	t.separator = cmp.Or(t.given.one("array-delimiter"), record.Separator)
	if t.nulls = t.given["null"]; t.nulls == nil {
		t.nulls = []string{"NULL", "null", `\N`}
	}
	if r.Line > 1 && t.given.one("header-line") == "" {
		t.note("line %d is taken for the header, and what is above it for a title; --header-line names another", r.Line)
	}
	for at, cell := range r.Header {
		c := &column{at: at, typ: record.Type{Kind: value.KindString}, declared: !t.plain}
		t.columns = append(t.columns, c)
		if err := t.readField(c, t.text(cell)); err != nil {
			return record.Faultf(r.Line, at+1, "%v", err)
		}
	}
	if first := r.Header[0]; first != "" && strings.Trim(first, "0123456789.-") == "" && t.given.one("header-line") == "" {
		return record.Faultf(r.Line, 1, "%.40q looks like data, not like a column's name: add a header, or name its line with --header-line", first)
	}
	return t.declareColumns()
}

// text returns what a cell stands for.
func (t *table) text(cell string) string {
	switch {
	case t.exported:
		return record.Undefuse(cell)
	case t.plain:
		return norm.NFC.String(strings.ReplaceAll(strings.TrimSpace(cell), "\r\n", "\n"))
	}
	return cell
}

func (t *table) readField(c *column, cell string) error {
	c.name, c.property = cell, cell
	parts := field.FindStringSubmatch(cell)
	if parts == nil && !t.plain && strings.Contains(cell, ":") {
		return fmt.Errorf("%.40q is not of the form name:type or name:ID(Space)", cell)
	}
	if parts == nil || t.plain && strings.Contains(cell, ": ") {
		return nil
	}
	name, word, space, options := parts[1], strings.ToUpper(parts[2]), parts[3], parts[4]
	if word == "IGNORE" || slices.Contains(roles, word) {
		c.name, c.property, c.space, c.declared = cmp.Or(name, cell), "", space, true
		return t.assign(c, word, name, record.Entries(options))
	}
	typ, err := record.ParseType(parts[2] + options)
	switch {
	case err == nil && name == "":
		return errors.New("the column has a type but no name")
	case err == nil:
		c.name, c.property, c.typ, c.declared = name, name, typ, true
	case !t.plain:
		return err
	}
	return nil
}

// assign gives a column its role.
func (t *table) assign(c *column, word, name string, options map[string]string) (err error) {
	role := map[string]**column{"ID": &t.key, "START_ID": &t.from, "END_ID": &t.to, "TYPE": &t.typeColumn}[word]
	switch {
	case word == "LABEL":
		t.labelColumns = append(t.labelColumns, c)
	case t.exported && strings.EqualFold(name+":"+word, record.ColumnID):
		t.id = c
	case t.exported && strings.EqualFold(name+":"+word, record.ColumnSchema):
		t.schema = c
	case role != nil && *role != nil:
		return fmt.Errorf("a second :%s column: ids of several columns are not supported", word)
	case role != nil:
		*role = c
	}
	if word == "ID" {
		if c.property = name; options["label"] != "" {
			t.labels = append(t.labels, options["label"])
		}
		c.typ, err = record.ParseType(cmp.Or(options["id-type"], "string"))
	}
	return err
}

// declaration is COLUMN:TYPE[:PROPERTY].
var declaration = regexp.MustCompile(`^([^:]+):([^:{]+(?:\{.*\})?)(?::(.+))?$`)

func (t *table) declareColumns() error {
	for _, text := range t.given["column"] {
		parts := declaration.FindStringSubmatch(text)
		if parts == nil {
			return &OptionError{"column", text, "write COLUMN:TYPE or COLUMN:TYPE:PROPERTY"}
		}
		c := t.spell(parts[1])
		if c == nil { // it may be of another file
			continue
		}
		switch c.property = cmp.Or(parts[3], c.property); strings.ToLower(parts[2]) {
		case "auto":
			c.declared = false
		case "ignore":
			c.property = ""
		default:
			typ, err := record.ParseType(parts[2])
			if err != nil {
				return &OptionError{"column", text, err.Error()}
			}
			c.typ, c.declared = typ, true
		}
	}
	return nil
}

// column returns the first column with one of the names, whatever its letter case, spaces and underscores; nil if there is none.
func (t *table) column(names ...string) *column {
	for _, name := range names {
		at := slices.IndexFunc(t.columns, func(c *column) bool { return c.name == name })
		if folded := sheet.Fold(name); at < 0 && folded != "" {
			at = slices.IndexFunc(t.columns, func(c *column) bool { return sheet.Fold(c.name) == folded })
		}
		if at >= 0 {
			return t.columns[at]
		}
	}
	return nil
}

// spell returns the column that an option names. Its property is spelled as in the option.
func (t *table) spell(name string) *column {
	c := t.column(name)
	if c != nil && !c.spelled && c.property != "" {
		c.property, c.spelled = name, true
	}
	return c
}

// settleProperties lists the columns that are stored.
func (t *table) settleProperties() error {
	t.properties = slices.DeleteFunc(slices.Clone(t.columns), func(c *column) bool { return c.property == "" })
	if !t.exported && !slices.ContainsFunc(t.columns, func(c *column) bool { return c.name != strings.ToUpper(c.name) }) {
		for _, c := range t.properties {
			if lower := strings.ToLower(c.property); !c.spelled && lower != c.property {
				c.property = lower
				t.note("the header is in upper case, so properties are named in lower case; --column unitPrice:auto gives another spelling")
			}
		}
	}
	if at := slices.IndexFunc(t.properties, func(c *column) bool { return !c.spelled && strings.Contains(c.property, " ") }); at >= 0 && !t.exported {
		t.note("properties are named as in the header, spaces too, like `%s`; --column unitPrice:auto gives another spelling", t.properties[at].property)
	}
	slices.SortStableFunc(t.properties, func(a, b *column) int { return strings.Compare(a.property, b.property) })
	for i := 1; i < len(t.properties); i++ {
		if a, b := t.properties[i-1], t.properties[i]; a.property == b.property && (t.plain || a.typ == b.typ) {
			return record.Faultf(t.layout.HeaderLine, b.at+1, "column %d is called %.40q too: rename one, or name the header with --header-line", a.at+1, a.property)
		}
	}
	return nil
}
