package input

import (
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/hivellm/nexus/graph/cypher/ast"
)

// Check returns nil for valid UTF-8. Otherwise its error names the first invalid position and the likely cause.
func Check(text string) error {
	at := 0
	for at < len(text) {
		r, size := utf8.DecodeRuneInString(text[at:])
		if r == utf8.RuneError && size == 1 {
			break
		}
		if r == 0 && at > 0 && at+2 < len(text) && text[at+2] == 0 {
			line, column := ast.Position(text, at-1)
			return fmt.Errorf("the text changes to UTF-16 at line %d, column %d, as after >> in PowerShell: save the whole file as UTF-8", line, column)
		}
		at += size
	}
	if at == len(text) {
		return nil
	}
	line, column := ast.Position(text, at)
	return fmt.Errorf("line %d, column %d %s: save the text as UTF-8", line, column, looksLike(text, at))
}

// looksLike describes the invalid bytes at a position.
func looksLike(text string, at int) string {
	rest := text[at:]
	switch {
	case strings.HasPrefix(rest, invalidSurrogate):
		return "has an unpaired UTF-16 surrogate"
	case !utf8.FullRuneInString(rest):
		return "ends in the middle of a UTF-8 character"
	}
	return fmt.Sprintf("has the invalid byte %X (%q in Windows-1252)", text[at], wordAt(text, at))
}

// windows1252 has the characters of Windows-1252 from 0x80 to 0x9f; above, it equals Latin-1.
var windows1252 = []rune("€\ufffd‚ƒ„…†‡ˆ‰Š‹Œ\ufffdŽ\ufffd\ufffd‘’“”•–—˜™š›œ\ufffdžŸ")

// maxWordBytes bounds the excerpt on either side of a position.
const maxWordBytes = 20

// wordAt returns the word around a position, decoded as Windows-1252, so that the user can recognize it.
func wordAt(text string, at int) string {
	const ends = " \t\r\n'\"`()[]{},;:=."
	before, after := text[max(0, at-maxWordBytes):at], text[at:min(len(text), at+maxWordBytes)]
	before = before[strings.LastIndexAny(before, ends)+1:]
	if end := strings.IndexAny(after, ends); end >= 0 {
		after = after[:end]
	}
	var word []rune
	for _, c := range []byte(before + after) {
		if c >= 0x80 && c < 0xa0 {
			word = append(word, windows1252[c-0x80])
			continue
		}
		word = append(word, rune(c))
	}
	return string(word)
}
