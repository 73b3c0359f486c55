package source

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"

	"github.com/hivellm/nexus/api/transfer/record"
	"github.com/hivellm/nexus/api/transfer/sheet"
	"github.com/hivellm/nexus/graph/value"
)

// styled are the kinds whose spelling depends on the country.
var styled = []value.Kind{value.KindInt, value.KindFloat, value.KindDate, value.KindLocalDateTime, value.KindDateTime}

// totals are the words with which a row of totals begins.
var totals = []string{"total", "totals", "subtotal", "grandtotal", "sum", "summe", "gesamt"}

// directions are the values of the column Type in Gephi's tables of edges.
var directions = []string{"directed", "undirected", "mixed", "mutual"}

// findings count what the cells of a column show beside their type.
type findings struct {
	empty, nullTexts, directions, json int
	echoes                             int // of the column's name
}

// survey reads the header, and all rows if the type or the style of a column depends on them.
func (t *table) survey() error {
	t.use("null")
	read := t.surveyText
	if t.typed != nil {
		read = func(text io.Reader) error {
			if err := t.readHeader(t.names, nil); err != nil {
				return err
			}
			return t.tally(func(row rowFunc) error { return t.eachTyped(text, row, ignoreFault) })
		}
	}
	switch err := t.look(read); {
	case err != nil:
		return err
	case t.columns == nil:
		return errors.New("the beginning of the stream has no header")
	case t.rows == 0 && t.Head == nil:
		t.note("the table has no rows")
	}
	return t.named(cmp.Or(t.doubt, t.checkHeader(), t.settleTypes()))
}

func (t *table) surveyText(text io.Reader) (err error) {
	if t.layout, err = t.given.layout(); err != nil {
		return err
	}
	for _, name := range []string{"delimiter", "header-line", "names", "decimal", "dates"} {
		t.use(name)
	}
	if t.edgeListed {
		t.layout.Separator = cmp.Or(t.layout.Separator, sheet.Spaces)
		if t.layout.Names == nil && t.layout.HeaderLine == 0 {
			t.layout.Names = t.names
		}
	}
	r, err := sheet.Open(text, t.layout)
	if err != nil {
		return err
	}
	t.layout.Separator, t.layout.HeaderLine, t.names = r.Separator, r.Line, r.Header
	if err := t.readHeader(r.Header, r.HeaderQuoted); err != nil {
		return err
	}
	err = t.tally(func(row rowFunc) error { return t.eachOf(r, row, ignoreFault) })
	if r.Joined > 0 {
		t.note("%d rows, from line %d on, have a text with a comma but no quotes: there a comma before a space is read as text", r.Joined, r.FirstJoined)
	}
	return err
}

type rowFunc = func(line int, cells []sheet.Cell) error

func ignoreFault(*record.Fault) error { return nil }

func (t *table) tally(each func(rowFunc) error) error {
	open := slices.DeleteFunc(slices.Clone(t.columns), func(c *column) bool {
		if c == t.typeColumn {
			return t.given.one("type") == ""
		}
		return c.property == "" || c.declared && !slices.Contains(styled, c.typ.Kind)
	})
	for _, c := range open {
		c.tally.Hints = sheet.Hints{
			Exact: t.dialect != neo4jAdmin || t.edgeListed && t.given.one("decimal") == "",
			Given: t.given.style(), CommaSeparated: t.layout.Separator == ',',
		}
	}
	types, first, last, matrix, repeated, totalled := t.column("type"), "", 0, 0, false, false
	err := each(func(line int, cells []sheet.Cell) error {
		t.sample(cells)
		t.weighFirstRow(line, cells)
		if t.rows++; len(open) == 0 && !t.plain {
			return io.EOF
		}
		if first, last = firstText(cells), line; t.rows < len(t.names) && cells[0].Text == t.names[t.rows] {
			matrix++
		}
		totalled = totalled || t.worksheet && t.noteTotals(line, first) // a sheet may have subtotals, or remarks below its totals
		if !repeated && len(t.names) > 1 && slices.EqualFunc(cells[:len(t.names)], t.names, func(c sheet.Cell, name string) bool { return c.Text == name }) {
			repeated = true
			t.note("line %d repeats the header, and is read like any other: delete it", line)
		}
		for _, c := range open {
			if t.tallyCell(c, line, cells[c.at]); cells[c.at].Text == c.name {
				c.echoes++
			}
		}
		if types != nil && slices.Contains(directions, strings.ToLower(cells[types.at].Text)) {
			types.directions++
		}
		return nil
	})
	if !totalled {
		t.noteTotals(last, first)
	}
	if matrix > 1 && matrix == t.rows && matrix == len(t.names)-1 && t.names[0] == "" && t.names[1] != "0" && t.given.one("label") == "" {
		return errors.New("this is an adjacency matrix, which is not read: save it as a list of edges, or say --label to get a node for each row")
	}
	return err
}

// weighFirstRow doubts a header that lacks a name, if a full row of words follows it, and then a number: it may be a title.
func (t *table) weighFirstRow(line int, cells []sheet.Cell) {
	numeric := func(cell sheet.Cell) bool { return cell.Text != "" && strings.Trim(cell.Text, "0123456789.,-") == "" }
	switch {
	case t.rows == 0 && t.plain && (t.typed == nil || t.worksheet) && t.given.one("header-line")+t.given.one("names") == "":
		if t.names[0] != "" && slices.Contains(t.names, "") && !slices.ContainsFunc(cells, func(cell sheet.Cell) bool { return cell.Text == "" || numeric(cell) }) {
			t.wordsLine = line
		}
	case t.rows == 1 && t.wordsLine > 0 && slices.ContainsFunc(cells, numeric):
		t.doubt = record.Faultf(t.wordsLine, 0, "this row may be the header, as line %d lacks a name: say --header-line %[1]d or --header-line %d", t.layout.HeaderLine, t.wordsLine)
	}
}

// noteTotals tells of a row whose first text suggests totals, and reports whether it is one.
func (t *table) noteTotals(line int, first string) bool {
	found := slices.Contains(totals, sheet.Fold(first))
	if found {
		t.note("line %d begins with %q, and is read like any other: delete it if it holds totals", line, first)
	}
	return found
}

func firstText(cells []sheet.Cell) string {
	for _, cell := range cells {
		if cell.Text != "" {
			return cell.Text
		}
	}
	return ""
}

func (t *table) tallyCell(c *column, line int, cell sheet.Cell) {
	switch text := strings.TrimSpace(cell.Text); {
	case text == "":
		c.empty++
	case slices.Contains(t.nulls, text), t.quotesText && text == missingInR && t.isNull(c, cell):
		c.nullTexts++
	case t.typed != nil && !c.declared:
		t.tallyTyped(c, line)
	case t.typed != nil && t.cells[c.at].Value.Kind() != value.KindString && t.cells[c.at].Value.Kind() != value.KindList: // it has no style
	case t.dialect == apocCSV && isAPOCValue(text):
		c.json++
		c.tally.Add(line, text)
	case c.typ.List:
		for item := range strings.SplitSeq(t.text(text), t.separator) {
			c.tally.Add(line, item)
		}
	default:
		c.tally.Add(line, text)
		c.spellings.add(text)
	}
}

const headerAdvice = "give the names with --names, or name the line of the header with --header-line"

// checkHeader refuses a first row that was taken for the header and seems to be something else.
func (t *table) checkHeader() error {
	if !t.plain || t.typed != nil && !t.worksheet || t.edgeListed || t.given.one("header-line")+t.given.one("names") != "" {
		return nil
	}
	if first := t.names[0]; len(t.names) == 1 && t.typed == nil && FormatOf(t.Name)+t.given.one("format")+t.given.one("delimiter") == "" && !oneName.MatchString(first) {
		return fmt.Errorf("the format is unknown: line %d has %.40q, and no columns. If it is a table, say --format csv, --format edgelist or --delimiter", t.layout.HeaderLine, first)
	}
	if len(t.names) == 1 && t.typed == nil && strings.Contains(t.names[0], " ") && t.given.one("delimiter") == "" {
		t.note("the table has one column, %.40q; --delimiter space divides it", t.names[0])
	}
	years := 0
	for _, name := range t.names {
		if year.MatchString(name) {
			years++
		}
	}
	for at, name := range t.names {
		repeated := name != "" && t.columns[at].repeats != nil
		if (t.names[0] != "" || repeated) && (at == 0 && strings.Trim(name, "0123456789.-") == "" || !(years > 1 && year.MatchString(name)) && t.columns[at].fits(name)) {
			return record.Faultf(t.layout.HeaderLine, at+1, "%.40q looks like data, not like a column's name: %s", name, headerAdvice)
		}
	}
	return nil
}

var (
	oneName     = regexp.MustCompile(`^[\pL_][\pL\pN_.-]*(?::[\w\[\]]+)?$`)
	mailAddress = regexp.MustCompile(`^[\w.+-]+@[\w-]+\.[\w.-]+$`)
	// year is the name of a column in a table that has one for each year.
	year = regexp.MustCompile(`^(?:19|20)\d\d$`)
)

// fits reports whether the column's name is one of its frequent values, a mail address, or a number, a date or a truth value like
// the others.
func (c *column) fits(text string) bool {
	if text == "" {
		return false
	}
	if len(text) > 3 && c.echoes > 1 && 10*c.echoes >= c.tally.Cells() || mailAddress.MatchString(text) {
		return true
	}
	var alone sheet.Tally
	alone.Add(1, text)
	own, kind := alone.Kind(sheet.Style{}), c.tally.Kind(c.tally.Evidence())
	if c.kinds.all > 0 {
		kind = c.kinds.common(true)
	}
	return own != value.KindString && (own == kind || isNumber(own) && isNumber(kind))
}

// settleTypes gives each column its type and its style: the one that was given, else its own.
func (t *table) settleTypes() error {
	for _, c := range t.columns {
		if c.unnamed && c.property != "" && c.empty < t.rows {
			t.note("column %d has no name, so its property is %s; --column %[2]s:auto:NAME names it, and --column %[2]s:ignore leaves it out", c.at+1, c.name)
		}
		if c.nullTexts > 0 && t.given["null"] == nil && t.plain {
			t.note("%s has no value in %d cells that say NULL, \\N or, from R, NA; --null '' keeps them as text", c.name, c.nullTexts)
		}
		style := t.given.style().Or(c.tally.Evidence())
		switch c.plain = style.Plain; {
		case t.typed != nil && !c.declared:
			c.typ, c.plain = record.Type{Kind: c.kinds.common(t.worksheet)}, sheet.Style{Decimal: '.'}.Plain
			continue
		case t.typed != nil && slices.Contains(styled, c.typ.Kind):
			t.use("decimal")
			t.use("dates")
		case !c.declared:
			c.typ = record.Type{Kind: c.tally.Kind(style)}
			t.noteType(c, style)
		}
		if c.typ.Kind == value.KindString {
			continue
		}
		if line, why := c.tally.Doubt(style, t.layout.Separator == ';' && (t.plain || c.typ.Kind == value.KindInt)); line > 0 {
			return record.Faultf(line, c.at+1, "%s: %s", c.name, why)
		}
	}
	return nil
}

// noteType tells of a guess that may surprise.
func (t *table) noteType(c *column, style sheet.Style) {
	switch likely, why := c.tally.Withheld(style); {
	case why != "":
		t.note("%s is text, because %s; --column %[1]s:%[3]s converts it", c.name, why, record.Type{Kind: likely})
	case c.typ.Kind == value.KindString && c.tally.WhyText() != "":
		t.note("%s is text, because %s", c.name, c.tally.WhyText())
	}
}
