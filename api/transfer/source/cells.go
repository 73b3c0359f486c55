package source

import (
	"slices"
	"strings"

	"github.com/hivellm/nexus/api/transfer/record"
	"github.com/hivellm/nexus/api/transfer/sheet"
	"github.com/hivellm/nexus/graph/value"
)

// What a cell of plain CSV stands for depends on its quotes, and on how the rest of the file uses them.

// missingInR is how R writes a missing value. It is also the code of Namibia.
const missingInR = "NA"

// quoting is what a column's cells show of their quotes.
type quoting struct {
	bare, quoted bool // whether some value stands without quotes, and in them
	spaced       bool // whether quotes keep a space at an end of a text
	// missing is a bare missingInR, and quotedNull a text for no value in quotes. The column's type does not depend on either.
	missing, quotedNull sheet.Place
	// needless is a text in quotes that has no separator, quote or line end.
	needless sheet.Place
	// missingIsNull is the decision about missing.
	missingIsNull bool
}

func (t *table) isPlainText() bool { return t.plain && t.typed == nil }

// tallyQuotes notes how a cell of plain CSV is written, and reports whether it counts for the type of its column.
func (t surveyor) tallyQuotes(c *column, line int, cell sheet.Cell) bool {
	text := cell.Text
	defaults := t.given["null"] == nil
	t.hasBare = t.hasBare || !cell.Quoted && c.at < len(t.names)
	switch {
	case text == "":
		c.empty++
	case slices.Contains(t.nulls, text) && (!cell.Quoted || !defaults):
		c.nullTexts++
		if !cell.Quoted && !slices.Contains(t.bareNulls, text) {
			t.bareNulls = append(t.bareNulls, strings.Clone(text))
		}
	case defaults && text == missingInR && !cell.Quoted:
		c.missing.Note(line, text)
	case defaults && (text == missingInR || slices.Contains(t.nulls, text)):
		c.quotedNull.Note(line, text)
	case !cell.Quoted:
		c.bare = true
		return true
	default:
		c.quoted = true
		c.spaced = c.spaced || strings.TrimSpace(text) != text
		if t.mayLackQuotes() && !strings.ContainsAny(text, "\"\r\n") && strings.IndexByte(text, t.layout.Separator) < 0 {
			c.needless.Note(line, text)
		}
		return true
	}
	return false
}

// mayLackQuotes reports whether a quote may be an ordinary character of the file.
func (t surveyor) mayLackQuotes() bool {
	return t.layout.MayLackQuotes() && !t.quotedHeader
}

// settleQuotes calls doubtQuotes for all columns, which have their types, and tells what was decided.
func (t surveyor) settleQuotes() error {
	t.quotesText = t.quotedHeader && !slices.ContainsFunc(t.columns, func(c *column) bool { return c.typ.Kind == value.KindString && c.bare })
	for _, c := range t.columns {
		switch fault := t.doubtQuotes(c); {
		case fault != nil:
			return fault
		case c.quotedNull.Line > 0 && !t.hasBare && !c.declared:
			t.note("%s has the text %q in quotes, as in line %d; --null '%[2]s' reads that as no value", c.name, c.quotedNull.Text, c.quotedNull.Line)
		case c.missingIsNull:
			t.note("%s has no value where it says NA, as in line %d", c.name, c.missing.Line)
		}
	}
	return nil
}

// doubtQuotes decides what missingInR means in a column, and refuses a cell that can be read in two ways.
func (t surveyor) doubtQuotes(c *column) *record.Fault {
	isText := c.typ.Kind == value.KindString
	c.missingIsNull = c.missing.Line > 0 && (!isText || t.quotesText && !c.declared && (c.quoted || c.quotedNull.Line > 0))
	switch {
	case c.needless.Line > 0 && isText:
		return record.Faultf(c.needless.Line, c.at+1, "%s: the quotes around %.40q may be a part of the text: %s", c.name, c.needless.Text, sheet.QuotesAdvice)
	case c.quotedNull.Line > 0 && !isText:
		return record.Faultf(c.quotedNull.Line, c.at+1, "%s: %q stands in quotes among values of the type %s: say %s if it means no value, or else --column %[1]s:string",
			c.name, c.quotedNull.Text, c.typ, t.adviseNull(c, c.quotedNull.Text))
	case c.missing.Line > 0 && !c.missingIsNull && !c.declared && c.property != "":
		return t.doubtMissing(c)
	}
	return nil
}

func (t surveyor) doubtMissing(c *column) *record.Fault {
	return record.Faultf(c.missing.Line, c.at+1, "%s: NA may be a text, or no value as R writes it: say %s or --column %[1]s:string", c.name, t.adviseNull(c, missingInR))
}

// isNull reports whether a cell has no value. As for neo4j-admin, "" and NULL are texts in a column of strings under its header.
func (t *table) isNull(c *column, cell sheet.Cell) bool {
	if t.typed != nil && !c.declared && c.property != "" {
		isBlank := t.worksheet && c.typ.Kind != value.KindString && strings.TrimSpace(cell.Text) == ""
		return t.cells[c.at].Value.IsNull() || isBlank || slices.Contains(t.nulls, cell.Text)
	}
	isText := c.typ.Kind == value.KindString
	given := t.given["null"] != nil
	switch {
	case cell.Text == "": // a file with all cells in quotes has no other way to write no value
		return !isText || !cell.Quoted || c.typ.List || t.exported || t.dialect == apocCSV || t.isPlainText() && !t.hasBare
	case !t.isPlainText():
		return slices.Contains(t.nulls, cell.Text) && (given || !isText && (!cell.Quoted || t.typed != nil))
	case cell.Quoted:
		return given && !(isText && slices.Contains(t.bareNulls, cell.Text)) && slices.Contains(t.nulls, cell.Text)
	}
	return slices.Contains(t.nulls, cell.Text) || cell.Text == missingInR && t.columns[c.at].missingIsNull
}
