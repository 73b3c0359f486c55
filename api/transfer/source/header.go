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

// table is a file of rows, and what its rows become.
type table struct {
	*input
	layout  sheet.Layout
	columns []*column
	preview preview
	// plain is set unless the header has neo4j-admin's words; exported, if it is one of nexus export.
	plain, exported bool
	nulls           []string
	separator       string // of lists
	dialect         dialect
	// marked is set for an export that must end with the mark of its last row.
	marked bool
	// quotedHeader is set if all names stand in quotes, and hasBare if some cell below them does not.
	quotedHeader, hasBare bool
	// bareNulls has the texts for no value that stand without quotes.
	bareNulls []string
	// pointsGroup is set if a point may stand between thousands, as where commas mark decimals.
	pointsGroup bool
	// quotesText is set if all texts stand in quotes.
	quotesText bool
	// edgeListed is set for the format edgelist. names stand for the header of such a file, and of one with typed rows.
	edgeListed bool
	names      []string
	// typed reads the rows unless they are CSV; cells then has those of the current row.
	typed     typedRows
	cells     []Cell
	worksheet bool
	echo      sheet.Place // the first value that is a name of the header too
	rows      int         // as far as the survey has read
	// firstLine and lastLine are those of the first and the latest row, and lineOfSums that of a last row which has the sum of a column, or 0.
	firstLine, lastLine, lineOfSums int
	// beginsApart says that an empty row follows the header, as it would follow a title.
	beginsApart bool
	// beginsShort says that a line above the first row lacks its last field, as R's header does below a title.
	beginsShort bool
	// skippedTotals counts the rows that --totals skip has left out of the current pass.
	skippedTotals int
	// isApart says that an empty row precedes the current one.
	isApart bool
	// partition has the cells that the file's directories add to each row, after those of names.
	partition []sheet.Cell
	// numbered is set if the last of names is no field, but the position of each record.
	numbered bool

	labels           []string
	relationshipType string
	// labelled is set if a column has the labels; labels then only names the table. createsEnds is --ends create.
	labelled, createsEnds bool
	// namedByFile is the option, label or type, whose value was last taken from the file's name.
	namedByFile            string
	mergeProperty          string
	relationshipProperties []string // of which the first that a merged relationship has is its key
	endLabels              []string // of the nodes that an edge list alone creates
	// The columns with a role; nil where the table has none.
	key, from, to, typeColumn, id, schema *column
	labelColumns, links                   []*column
	properties                            []*column // sorted by property
}

// column is a column of a table.
type column struct {
	// folded has a name of the column, and sheet.Fold of that.
	folded [2]string

	at   int    // from 0
	name string // as in the header, without its type
	// written is the name with its type, in a header that may have types. typedByName says that it has one.
	written     string
	typedByName bool
	// property is "" for a column that is not stored.
	property string
	typ      record.Type
	declared bool    // typ was given, and is not to be guessed
	spelled  bool    // an option has spelled the property
	renamed  bool    // --column has named the property besides the column
	unnamed  bool    // the header has no name for it
	repeats  *column // the earlier column that has its name in the header, or nil
	emptyKey bool    // an export has stored it under the key ""
	nested   bool    // a note has told of its objects
	// asWritten is set if numbers are kept as the text that the file shows.
	asWritten bool
	// becomes is the kind of its property, if another file or the database has decided that.
	becomes value.Kind
	findings
	quoting
	kinds     kindTally
	spellings spellings
	tally     sheet.Tally
	sum       sum
	plain     func(value.Kind, string) string
	// Of a column with keys: their space, the nodes that they name as LABEL[.KEY], and the type of a link's relationships.
	space, target, linkType string
	// endLabel is the label of all nodes that the column can name; "" if they have no common one.
	endLabel string
	// namedKey is the column of the import that has the keys which it names; nil for none.
	namedKey *column
	// implied is set if the nodes that it names are created where no file has them.
	implied *impliedNode
}

var (
	// field is name:word(space){options}.
	field = regexp.MustCompile(`^(?s)(.*?): *(\w+(?:\[\])?) *(?:\(([^()]*)\))? *(\{[^{}]*\})?$`)
	roles = []string{"ID", "START_ID", "END_ID", "LABEL", "TYPE"}
)

// hasRole reports whether a cell has one of neo4j-admin's words. Names such as rdfs:label, dc:type and osm:id have none.
func hasRole(cell string) bool {
	parts := field.FindStringSubmatch(cell)
	return parts != nil && slices.Contains(roles, strings.ToUpper(parts[2])) && !strings.Contains(cell, ": "+parts[2]) &&
		(parts[1] == "" || parts[2] != "label" && parts[2] != "type" && (parts[2] != "id" || parts[3] != ""))
}

// readHeader reads the names of the columns. quoted tells which stood in quotes, and may be nil.
func (t *table) readHeader(header []string, quoted []bool) error {
	if t.typed == nil || t.Table != nil {
		t.dialect = dialectOf(header)
		t.plain = t.dialect == neo4jAdmin && !slices.ContainsFunc(header, hasRole)
	} else {
		t.plain = true
	}
	id := slices.IndexFunc(header, func(cell string) bool { return strings.EqualFold(cell, record.ColumnID) })
	t.exported = !t.plain && id >= 0 && t.dialect == neo4jAdmin
	t.marked = t.exported && quoted != nil && quoted[id] && !quoted[0]
	t.quotedHeader = quoted != nil && !slices.Contains(quoted, false)
	t.separator = cmp.Or(t.given.one("array-delimiter"), record.Separator)
	t.nulls = t.given["null"]
	if t.nulls == nil && t.typed == nil && t.dialect != apocCSV {
		t.nulls = []string{"NULL", "null", `\N`}
	}
	if line := t.layout.HeaderLine; line > 1 && t.given.one("header-line") == "" {
		t.note("line %d is taken for the header, and what is above it is left out as a title; --header-line names another", line)
	}
	for at, cell := range header {
		c := &column{at: at, typ: stringType, declared: !t.plain}
		t.columns = append(t.columns, c)
		var err error
		switch {
		case cell == "":
			c.name = positionName(at)
			c.unnamed = true
			c.declared = false
			if t.plain || t.typed != nil && !t.worksheet {
				c.property = c.name
			}
		case t.dialect != neo4jAdmin:
			err = t.readDialectField(c, cell, header)
		case t.plain && t.typed != nil && !t.worksheet:
			c.name, c.property = cell, cell
		default:
			err = t.readField(c, t.name(cell))
		}
		if err != nil {
			return record.Faultf(t.layout.HeaderLine, at+1, "%v", err)
		}
	}
	if t.dialect == apocCSV {
		t.id = t.key
	}
	t.numberRepeats()
	t.addPartition()
	t.roles().hidePosition()
	if err := t.declareColumns(); err != nil {
		return err
	}
	return t.surveyor().doubtTypedNames()
}

// numberRepeats calls the second column with a name NAME_2, and so on.
func (t *table) numberRepeats() {
	if !t.plain {
		return
	}
	taken := map[string]bool{}
	counts := map[string]int{}
	for _, c := range t.columns {
		taken[c.name] = true
	}
	for _, c := range t.columns {
		name := c.name
		counts[name]++
		if counts[name] == 1 || c.property == "" {
			continue
		}
		for ; taken[c.name]; counts[name]++ {
			c.name = fmt.Sprintf("%s_%d", name, counts[name])
		}
		counts[name]--
		c.property = c.name
		c.repeats = t.column(name)
		taken[c.name] = true
		t.note("column %d is called %.40q like an earlier one, so its property is %s; --column %[3]s:auto:NAME names it", c.at+1, name, c.name)
	}
}

// text returns what a cell stands for.
func (t *table) text(cell string) string {
	if t.exported {
		return record.Undefuse(cell)
	}
	return cell
}

// name returns what a cell of the header stands for.
func (t *table) name(cell string) string {
	if t.plain {
		return norm.NFC.String(strings.ReplaceAll(strings.TrimSpace(cell), "\r\n", "\n"))
	}
	return t.text(cell)
}

func (t *table) readField(c *column, cell string) error {
	c.name, c.property = cell, cell
	c.written = cell
	parts := field.FindStringSubmatch(cell)
	if parts == nil && !t.plain && strings.Contains(cell, ":") {
		return fmt.Errorf("%.40q is not of the form name:type or name:ID(Space)", cell)
	}
	if parts == nil || t.plain && strings.Contains(cell, ": ") {
		return nil
	}
	name := parts[1]
	word := strings.ToUpper(parts[2])
	space := parts[3]
	options := parts[4]
	if word == "IGNORE" || slices.Contains(roles, word) && !t.plain {
		c.name = cmp.Or(name, cell)
		c.property = ""
		c.space = space
		c.declared = true
		return t.assign(c, word, name, record.Entries(options))
	}
	typ, err := record.ParseType(parts[2] + options)
	switch {
	case err == nil && name == "" && !t.exported:
		return errors.New("the column has a type but no name")
	case err == nil:
		c.name = name
		c.property = name
		c.typ = typ
		c.declared = true
		c.typedByName = true
		c.emptyKey = name == ""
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
		c.property = name
		if options["label"] != "" {
			t.labels = append(t.labels, options["label"])
		}
		c.typ, err = record.ParseType(cmp.Or(options["id-type"], "string"))
	}
	return err
}

// declaration is COLUMN:TYPE[:PROPERTY].
var declaration = regexp.MustCompile(`^([^:]+):([^:{]+(?:\{.*\})?)(?::(.+))?$`)

func (t *table) declareColumns() error {
	for i, text := range t.given["column"] {
		c, rest := t.surveyor().takeWholeName(text)
		parts := declaration.FindStringSubmatch(text)
		if c != nil {
			parts = declaration.FindStringSubmatch("name:" + rest)
		}
		if parts == nil {
			return &OptionError{"column", text, "write COLUMN:TYPE or COLUMN:TYPE:PROPERTY"}
		}
		if c == nil {
			c = t.spell(parts[1])
		}
		if c == nil { // it may be of another file
			continue
		}
		t.plan.used[givenValue{"column", t.written["column"][i]}] = true
		if c.unnamed {
			c.property = c.name
			c.unnamed = false
		}
		c.property = cmp.Or(parts[3], c.property)
		c.renamed = c.renamed || parts[3] != ""
		switch strings.ToLower(parts[2]) {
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
		at := slices.IndexFunc(t.columns, func(c *column) bool { return c.name == name && name != "" })
		if folded := sheet.Fold(name); at < 0 && folded != "" {
			at = slices.IndexFunc(t.columns, func(c *column) bool { return c.foldedName() == folded })
		}
		if at >= 0 {
			return t.columns[at]
		}
	}
	return nil
}

// columnsLike returns all columns for which column could take one of the names, in the order of the names. A column counts also by the
// name that it has repeated.
func (t *table) columnsLike(names ...string) (found []*column) {
	for _, name := range names {
		folded := sheet.Fold(name)
		for _, c := range t.columns {
			if (c.foldedName() == folded || c.repeats != nil && c.repeats.foldedName() == folded) && !slices.Contains(found, c) {
				found = append(found, c)
			}
		}
	}
	return found
}

// foldedName returns sheet.Fold of the column's name. A wide table is searched for many names, so it is computed once for each.
func (c *column) foldedName() string {
	if c.folded[0] != c.name {
		c.folded = [2]string{c.name, sheet.Fold(c.name)}
	}
	return c.folded[1]
}

// spell returns the column that an option names. Its property is spelled as in the option.
func (t *table) spell(name string) *column {
	c := t.column(name)
	if c != nil && !c.spelled && c.property != "" {
		c.property = name
		c.spelled = true
	}
	return c
}

// settleProperties lists the columns that are stored.
func (t *table) settleProperties() error {
	t.properties = slices.DeleteFunc(slices.Clone(t.columns), func(c *column) bool { return c.property == "" && !c.emptyKey })
	if !t.exported && (t.typed == nil || t.worksheet) && !slices.ContainsFunc(t.columns, func(c *column) bool { return !c.unnamed && c.at < len(t.names) && c.name != strings.ToUpper(c.name) }) {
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
		if a, b := t.properties[i-1], t.properties[i]; a.property == b.property && (t.plain || a.typ == b.typ) && t.dialect != apocCSV {
			if t.typed != nil && !t.worksheet {
				return fmt.Errorf("the columns %d and %d are both called %.40q: rename one", a.at+1, b.at+1, a.property)
			}
			return record.Faultf(t.layout.HeaderLine, b.at+1, "column %d is called %.40q too: rename one, or name the header with --header-line; --names replaces its names", a.at+1, a.property)
		}
	}
	return nil
}
