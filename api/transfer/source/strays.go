package source

import (
	"slices"
	"strings"
	"unicode"

	"github.com/hivellm/nexus/api/transfer/record"
	"github.com/hivellm/nexus/api/transfer/sheet"
)

// Spreadsheets and joined files have rows that are no data: totals, and the header again.

// totals are the words in the first cell of a row of totals. They only cause a question.
var totals = strings.Fields("total totals subtotal grandtotal sum summe zwischensumme gesamt gesamtsumme gesamtergebnis insgesamt totale totaal summa razem suma итого всего 合計 小計 合计 小计 总计 합계")

// checkStray refuses a row of a plain table that repeats its header, or that seems to hold totals. It reports whether the row is to be read.
func checkStray(t *table, line int, cells []sheet.Cell) (bool, *record.Fault) {
	if t.typed != nil && !t.worksheet || t.exported || t.edgeListed {
		return true, nil
	}
	if t.layout.HeaderLine > 0 && slices.EqualFunc(cells[:len(t.names)], t.names, isName) && (len(t.names) > 1 || t.given.one("header-line") == "") {
		return false, record.Faultf(line, 0, "the row repeats the header: delete it")
	}
	first := slices.IndexFunc(cells, func(cell sheet.Cell) bool { return cell.Text != "" })
	if !t.plain || first < 0 || t.given.one("totals") == "keep" || !namesTotals(cells[first].Text) ||
		!slices.ContainsFunc(cells[first+1:], func(cell sheet.Cell) bool { return strings.ContainsAny(cell.Text, "0123456789") }) {
		return true, nil
	}
	if t.given.one("totals") == "skip" {
		t.note("left out: line %d, which begins with %.40q", line, cells[first].Text)
		return false, nil
	}
	return false, record.Faultf(line, first+1, "the row begins with %.40q, and may hold totals: say --totals skip or --totals keep", cells[first].Text)
}

// isName reports whether a cell has the name of its column. A file that was appended to another may begin with a byte order mark.
func isName(cell sheet.Cell, name string) bool {
	return strings.EqualFold(strings.Trim(cell.Text, "\ufeff\" "), name)
}

// namesTotals reports whether a text is short, and has one of totals among its words.
func namesTotals(text string) bool {
	const longest = 40
	if len(text) > longest || !strings.ContainsFunc(text, unicode.IsLetter) {
		return false
	}
	words := strings.FieldsFunc(strings.ToLower(text), func(r rune) bool { return !unicode.IsLetter(r) })
	return slices.ContainsFunc(words, func(word string) bool { return slices.Contains(totals, word) })
}

// withoutStrays passes the rows that checkStray accepts to row, and its faults to bad.
func withoutStrays(t *table, row rowFunc, bad func(*record.Fault) error) rowFunc {
	return func(line int, cells []sheet.Cell) error {
		switch read, fault := checkStray(t, line, cells); {
		case fault != nil:
			return bad(fault)
		case !read:
			return nil
		}
		return row(line, cells)
	}
}
