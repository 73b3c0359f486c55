package source

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/hivellm/nexus/api/transfer/record"
	"github.com/hivellm/nexus/api/transfer/sheet"
	"github.com/hivellm/nexus/graph/value"
)

// styled are the kinds whose spelling depends on the country.
var styled = []value.Kind{value.KindInt, value.KindFloat, value.KindDate, value.KindLocalDateTime, value.KindDateTime}

// directions are the values of the column Type in Gephi's tables of edges.
var directions = []string{"Directed", "Undirected"}

// findings count what the cells of a column show beside their type.
type findings struct {
	empty, nullTexts, directions, json int
}

// surveyor reads all rows before anything is written, and settles the types of the columns by what it has seen.
type surveyor struct{ *table }

func (t *table) surveyor() surveyor { return surveyor{t} }

// survey reads the header, and all rows if the type or the style of a column depends on them.
func (t surveyor) survey() error {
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
	return t.findSums()
}

func (t surveyor) surveyText(text io.Reader) (err error) {
	if t.layout, err = t.given.layout(); err != nil {
		return err
	}
	for _, name := range []string{"delimiter", "quotes", "totals", "header-line", "names", "decimal", "dates"} {
		t.use(name)
	}
	if t.input.exported {
		t.layout.Quotes = cmp.Or(t.layout.Quotes, sheet.Yes)
	}
	if extension(t.Name) == ".tsv" {
		t.layout.Alone = '\t'
	}
	if t.edgeListed {
		t.layout.HasComments = true
		t.layout.AsksAboutTabs = t.layout.Separator == 0
		t.layout.Separator = cmp.Or(t.layout.Separator, sheet.Spaces)
		if t.layout.Names == nil && t.layout.HeaderLine == 0 {
			t.layout.Names = t.names
		}
	}
	r, err := sheet.Open(text, t.layout)
	if err != nil {
		return err
	}
	t.layout.Separator = r.Separator
	t.layout.HeaderLine = r.Line
	t.names = r.Header
	if r.Unterminated && t.layout.Names == nil && len(r.Header) == 1 && t.given.one("encoding") != "" {
		return fmt.Errorf("read as %s, the file has no line end: check --encoding, as UTF-16 has the two byte orders utf-16le and utf-16be", t.given.one("encoding"))
	}
	if err := t.readHeader(r.Header, r.HeaderQuoted); err != nil {
		return err
	}
	if r.Separator == sheet.Spaces || t.edgeListed {
		t.use("comments")
	}
	noteFault := func(f *record.Fault) error {
		t.beginsShort = t.beginsShort || t.rows == 0 && f.Column == len(t.names)
		return nil
	}
	err = t.tally(func(row rowFunc) error { return t.eachOf(r, row, noteFault) })
	if r.Comments > 0 {
		t.note("left out: %d comments, from line %d on", r.Comments, r.FirstComment)
	}
	return err
}

type rowFunc = func(line int, cells []sheet.Cell) error

func ignoreFault(*record.Fault) error { return nil }

func (t surveyor) tally(each func(rowFunc) error) error {
	open := slices.DeleteFunc(slices.Clone(t.columns), func(c *column) bool {
		if c == t.typeColumn {
			return t.given.one("type") == ""
		}
		return !t.isPlainText() && (c.property == "" || c.declared && !slices.Contains(styled, c.typ.Kind))
	})
	for _, c := range t.columns {
		c.tally.Given = t.given.style()
		c.tally.Exact = t.dialect != neo4jAdmin
	}
	types := t.column("type")
	names := map[string]bool{}
	for _, name := range t.names {
		names[name] = name != ""
	}
	return each(func(line int, cells []sheet.Cell) error {
		t.sample(cells)
		t.firstLine = cmp.Or(t.firstLine, line)
		t.beginsApart = t.beginsApart || line == t.firstLine && t.isApart
		t.rows++
		if len(open) == 0 && !t.plain {
			return io.EOF
		}
		for _, c := range open {
			t.tallyCell(c, line, cells[c.at])
		}
		for at := 0; at < len(t.names) && t.rows <= echoRows; at++ {
			if names[cells[at].Text] {
				t.echo.Note(line, cells[at].Text)
			}
		}
		if types != nil && slices.ContainsFunc(directions, func(d string) bool { return strings.EqualFold(d, cells[types.at].Text) }) {
			types.directions++
		}
		return nil
	})
}

// echoRows is how many rows are compared with the names in the header.
const echoRows = 100_000

func (t surveyor) tallyCell(c *column, line int, cell sheet.Cell) {
	if t.isPlainText() && (!t.tallyQuotes(c, line, cell) || c.property == "" || c.declared && !slices.Contains(styled, c.typ.Kind)) {
		return
	}
	text := strings.TrimSpace(cell.Text)
	c.spaced = c.spaced || cell.Quoted && t.typed == nil && text != cell.Text
	switch {
	case text == "":
		c.empty++
	case slices.Contains(t.nulls, text):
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
		c.spellings.add(line, text, c.tally.Given.Decimal)
		c.sum.add(line, text)
	}
}

// checkUnsurveyed refuses a row of a stream with which the survey, which saw only the head, would have decided otherwise or asked.
func (t surveyor) checkUnsurveyed(line int, cells []sheet.Cell) *record.Fault {
	if t.Head == nil || t.typed != nil {
		return nil
	}
	surveyed := *t.table
	for _, c := range t.columns {
		cell := cells[c.at]
		isText := c.typ.Kind == value.KindString
		if c.property == "" && !t.hasKeys(c) || c.declared && !t.plain && !slices.Contains(styled, c.typ.Kind) || isText && c.tally.Cells() > 0 && !cell.Quoted && cell.Text != missingInR {
			continue
		}
		late, counted := *c, c.tally.Cells()
		late.property = c.name
		surveyed.surveyor().tallyCell(&late, line, cell)
		if fault := cmp.Or(surveyed.surveyor().doubtQuotes(&late), t.doubtStyle(&late)); fault != nil && fault.Line == line {
			return fault
		}
		kind, _ := late.tally.Kind()
		if late.missingIsNull != c.missingIsNull || !c.declared && counted == 0 && kind != value.KindString || !c.declared && !isText && (late.spaced || late.tally.Cells() > counted) && late.isContradictedBy(cell.Text) {
			return record.Faultf(line, c.at+1, "%s: %.40q is unlike the values at the beginning of the body, which have decided the type %s: say --column %[1]s:string, --column %[1]s:TYPE or --null TEXT",
				c.name, cell.Text, c.typ)
		}
	}
	return nil
}

// isContradictedBy reports whether a further cell, which the column has counted, changes what it shows of its type.
func (c *column) isContradictedBy(text string) bool {
	kind, _ := c.tally.Kind()
	doubtful, _ := c.respelled()
	return c.spaced || kind != c.typ.Kind || isNumber(kind) && doubtful.Line > 0 || !c.tally.Fits(text)
}

// doubtStyle refuses a column that has a number or a date with two readings.
func (t surveyor) doubtStyle(c *column) *record.Fault {
	if cell, why := c.tally.Doubt(t.pointsGroup && t.plain || c.typ.Kind == value.KindInt && (t.pointsGroup || c.declared), c.declared); cell.Line > 0 && c.typ.Kind != value.KindString && (c.declared || c.tally.Marked.Line == 0) {
		return record.Faultf(cell.Line, c.at+1, "%s: %.40q %s; --column %[1]s:string keeps it as it is written", c.name, cell.Text, why)
	}
	return nil
}

// settleTypes gives each column its type and its style: the one that was given, else its own.
func (t surveyor) settleTypes() error {
	t.pointsGroup = strings.IndexByte(";\t|", t.layout.Separator) >= 0 || slices.ContainsFunc(t.columns, func(c *column) bool {
		kind, _ := c.tally.Kind()
		return c.tally.Style().Decimal == ',' && isNumber(kind)
	})
	var doubt *record.Fault
	var undoubted []*column
	for _, c := range t.columns {
		if c.unnamed && c.property != "" && c.empty < t.rows {
			t.note("column %d has no name, so its property is %s; --column %[2]s:auto:NAME names it, and --column %[2]s:ignore leaves it out", c.at+1, c.name)
		}
		if c.nullTexts > 0 && t.given["null"] == nil && t.plain {
			t.note("%s has no value in %d cells that say NULL, null or \\N; --null TEXT replaces these texts", c.name, c.nullTexts)
		}
		kind, why := c.tally.Kind()
		if c.spaced && kind != value.KindString {
			kind, why = value.KindString, "quotes keep a space in a value"
		}
		c.plain = c.tally.Style().Plain
		switch {
		case t.typed != nil && !c.declared:
			c.typ = record.Type{Kind: c.kinds.common(t.worksheet)}
			c.plain = sheet.Style{Decimal: '.'}.Plain
			continue
		case t.typed != nil && slices.Contains(styled, c.typ.Kind):
			t.use("decimal")
			t.use("dates")
		case !c.declared:
			c.typ = record.Type{Kind: kind}
			if why != "" {
				t.note("%s is text, because %s", c.name, why)
			}
		}
		fault := t.doubtStyle(c)
		doubt = joinQuestions(doubt, fault, c)
		if fault == nil && !c.declared && isNumber(c.typ.Kind) {
			undoubted = append(undoubted, c)
		}
	}
	if doubt == nil {
		return t.settleQuotes()
	}
	for _, c := range undoubted { // settleValues would ask about these later, but the answer may decide for them too
		if cell, question := c.respelled(); cell.Line > 0 {
			doubt = joinQuestions(doubt, record.Faultf(cell.Line, c.at+1, question, c.name, cell.Text), c)
		}
	}
	return doubt
}
