package sheet

import (
	"regexp"
	"slices"
	"strings"
	"unicode"
)

// Shape describes a row that is not empty.
type Shape struct {
	Line, Width int
	// Several is set if it has more than one value, and Apart if an empty row precedes it.
	Several, Apart, Comment bool
}

// FindHeader returns the position of the only row that may be the header: the first one below a title. A title consists of comments, and of rows
// with one value that an empty row sets apart. A comment as wide as the row below it is none. Whether the row has names is for the caller to find out.
func FindHeader(rows []Shape) (header int) {
	rows = rows[:min(len(rows), titleRows)]
	for at, row := range rows {
		if row.Apart || at > 0 && rows[at-1].Comment {
			header = at
		}
		if row.Several && (!row.Comment || at+1 < len(rows) && !rows[at+1].Comment && rows[at+1].Width == row.Width) {
			return header
		}
	}
	return max(0, slices.IndexFunc(rows, func(r Shape) bool { return !r.Comment }))
}

// Fold returns a name in lower case, without the characters that only separate its words, so that "Order ID" equals "order_id". Any other
// character is a part of the name: %ID is not id, and pm2.5 is not pm25.
func Fold(name string) string {
	if strings.ContainsAny(name, "-.") {
		name = betweenWords.ReplaceAllString(name, "$1")
	}
	return strings.Map(func(r rune) rune {
		if unicode.IsSpace(r) || r == '_' {
			return -1
		}
		return unicode.ToLower(r)
	}, name)
}

var betweenWords = regexp.MustCompile(`[-.](\pL)`)

// LettersAndDigits returns those of a text in lower case. Texts that agree in them are similar enough for a question, but not the same.
func LettersAndDigits(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return unicode.ToLower(r)
		}
		return -1
	}, text)
}
