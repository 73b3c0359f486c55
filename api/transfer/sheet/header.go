package sheet

import (
	"slices"
	"strings"
	"unicode"
)

// shape describes a row that is not empty.
type shape struct {
	line, width int
	// several is set if it has two values, one beside the row names of pandas and R, or one that only a header has.
	several, comment bool
}

// findHeader returns the position of the only row that may be the header: the first with several cells, or else the first of all.
// A comment counts only if it is as wide as the row below it. Whether that row has names is for the caller to find out.
func findHeader(rows []shape) int {
	rows = rows[:min(len(rows), titleRows)]
	for at, row := range rows {
		if row.several && (!row.comment || at+1 < len(rows) && !rows[at+1].comment && rows[at+1].width == row.width) {
			return at
		}
	}
	return max(0, slices.IndexFunc(rows, func(r shape) bool { return !r.comment }))
}

// Fold returns the letters and digits of a name in lower case, so that "Order ID" equals "order_id".
func Fold(name string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return unicode.ToLower(r)
		}
		return -1
	}, name)
}
