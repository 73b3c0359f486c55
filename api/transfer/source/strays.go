package source

import (
	"slices"
	"strings"
	"unicode"

	"github.com/hivellm/nexus/api/transfer/record"
	"github.com/hivellm/nexus/api/transfer/sheet"
)

// Spreadsheets and joined files have rows that are no data: totals, the header again, and remarks or another table below an empty row. No other cell of a row shows that it is data, since
// totals may have a count where the id is.

// totals are the words that name a row of totals. By themselves they only cause a question.
var totals = strings.Fields("total totals subtotal grandtotal sum summe zwischensumme gesamt gesamtsumme gesamtergebnis insgesamt totale totaal summa razem suma итого всего 合計 小計 合计 小计 总计 합계")

// longestTotals is the length in bytes up to which a whole text may name a row of totals.
const longestTotals = 40

// listedTotals is how many rows of totals of one table get a note each.
const listedTotals = 100

// noteSkippedTotals follows a pass over all rows.
func noteSkippedTotals(t *table) {
	if t.skippedTotals > listedTotals {
		t.note("left out: %d rows with totals in all; if that word is a value of a column, say --totals keep", t.skippedTotals)
	}
}

// withoutStrays returns row for a table whose strays are bad lines, unless --totals decides about them.
func withoutStrays(t *table, row rowFunc, bad func(*record.Fault) error) rowFunc {
	if t.typed != nil && !t.worksheet || t.exported {
		return row
	}
	t.skippedTotals = 0
	key := t.roles().likelyKey()
	names := make([]string, len(t.names))
	for at, name := range t.names {
		names[at] = bareName(name)
	}
	slices.Sort(names)
	mayHaveTotals := t.surveyor().mayHaveTotals()
	skips := t.given.one("totals") == "skip"
	proof := totalsProof{key: key, group: make([][2]float64, len(names)), all: make([][2]float64, len(names))}
	if t.Head == nil {
		proof.lastLine = t.lastLine
	}
	var first []bool // by column, whether the first row has a figure
	return func(line int, cells []sheet.Cell) error {
		isApart := t.isApart && first != nil
		for at := len(first); at < len(names); at++ {
			first = append(first, beginsWithDigit(cells[at].Text))
		}
		if hasNames(cells, names) && (len(names) > 1 || t.given.one("header-line") == "") {
			return bad(record.Faultf(line, 0, "the row repeats the header: delete it, or say --header-line if it is the header"))
		} else if !mayHaveTotals && !t.surveyor().hasTotalsAsID(cells) {
			return row(line, cells)
		}
		at, alone := findTotals(cells[:len(names)], key)
		t.lastLine = max(t.lastLine, line)
		isProven := skips && proof.next(line, cells[:len(names)], alone)
		switch {
		case isProven, skips && line == t.lineOfSums:
			t.skippedTotals++
			if t.skippedTotals <= listedTotals {
				t.note("left out: line %d, which has totals", line)
			}
			return nil
		case alone && skips:
			return bad(record.Faultf(line, at+1, "the row has %.40q, but no sum of the rows above it, so it may be data: delete the rows of totals, and say --totals keep", cells[at].Text))
		case alone:
			return bad(record.Faultf(line, at+1, "the row has %.40q, and may hold totals: say --totals skip or --totals keep", cells[at].Text))
		case line == t.lineOfSums:
			return bad(record.Faultf(line, 0, "the last row has the sum of a column, and may hold totals: say --totals skip or --totals keep"))
		case isApart && isUnlike(cells, first):
			return bad(record.Faultf(line, 0, "the row follows an empty one, and may be a remark or begin another table: delete those rows, or say --totals keep"))
		case at >= 0:
			return bad(record.Faultf(line, at+1, "the row has %.40q, which may be a name or stand for totals: say --totals keep, or delete the row", cells[at].Text))
		}
		return row(line, cells)
	}
}

func beginsWithDigit(text string) bool {
	return strings.IndexAny(strings.TrimLeft(text, "-."), "0123456789") == 0
}

// isUnlike reports whether a row has no figure in any column where the first row has one.
func isUnlike(cells []sheet.Cell, first []bool) bool {
	for at, isFigure := range first {
		if isFigure && beginsWithDigit(cells[at].Text) {
			return false
		}
	}
	return true
}

// hasTotalsAsID is the only sign that counts below a header with roles, whose format has no totals unless a spreadsheet has added them.
func (t surveyor) hasTotalsAsID(cells []sheet.Cell) bool {
	return !t.plain && t.key != nil && t.given.one("totals") != "keep" && slices.Contains(totals, strings.ToLower(cells[t.key.at].Text))
}

func (t surveyor) mayHaveTotals() bool {
	return t.plain && !t.edgeListed && (t.typed == nil || t.worksheet) && t.given.one("totals") != "keep"
}

// findSums looks whether the last row has the sum of a column, whatever it is called, and then surveys the table without it.
func (t surveyor) findSums() error {
	if t.Head != nil || !t.mayHaveTotals() || !slices.ContainsFunc(t.columns, func(c *column) bool { return c.sum.endsIn(t.lastLine) && c != t.roles().likelyKey() }) {
		return nil
	}
	t.lineOfSums = t.lastLine
	t.rows = 0
	for _, c := range t.columns {
		c.findings = findings{}
		c.quoting = quoting{}
		c.kinds = kindTally{}
		c.spellings = spellings{}
		c.tally = sheet.Tally{}
	}
	return t.tally(t.scan)
}

// findTotals returns the cell that has one of totals alone, or else among its words; -1 for none. Of longer texts than longestTotals, it reads
// only the first word of the row's id and of its first text.
func findTotals(cells []sheet.Cell, key *column) (found int, alone bool) {
	found, isFirst := -1, true
	for at, cell := range cells {
		text := cell.Text
		isKey := key != nil && at == key.at
		if !isFirst && !isKey && len(text) > longestTotals {
			continue
		} else if len(text) > longestTotals {
			text, _, _ = strings.Cut(text[:longestTotals], " ")
		}
		for word := range strings.FieldsFuncSeq(text, func(r rune) bool { return !unicode.IsLetter(r) }) {
			if slices.ContainsFunc(totals, func(total string) bool { return len(total) == len(word) && strings.EqualFold(total, word) }) {
				if slices.Contains(totals, sheet.LettersAndDigits(cell.Text)) {
					return at, true
				}
				found = at
			}
		}
		isFirst = isFirst && (isKey || !strings.ContainsFunc(text, unicode.IsLetter))
	}
	return found, false
}

// bareName returns a name in lower case. A file that was appended to another may begin with a byte order mark.
func bareName(text string) string { return strings.ToLower(strings.Trim(text, "\ufeff\" ")) }

// hasNames reports whether a row has sorted names, in any order.
func hasNames(cells []sheet.Cell, names []string) bool {
	var texts []string
	for _, cell := range cells[:len(names)] {
		if _, found := slices.BinarySearch(names, bareName(cell.Text)); !found {
			return false
		}
		texts = append(texts, bareName(cell.Text))
	}
	slices.Sort(texts)
	return slices.Equal(texts, names)
}
