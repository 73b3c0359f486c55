package lexicon

import (
	_ "embed"
	"strings"
)

// proper has, one on each line, the stems of english.bin that English writes only with a capital letter, such as toronto.
//
//go:embed proper.txt
var proper string

// Has reports whether the lexicon has a stem.
func Has(stem string) bool {
	_, found := find(stem)
	return found
}

// Common reports whether a stem is that of an ordinary English word, such as "bill" or "rose", and not only a proper noun.
func Common(stem string) bool { return Has(stem) && !strings.Contains("\n"+proper, "\n"+stem+"\n") }
