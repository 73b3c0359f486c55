package regex

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"
)

var controls = map[rune]rune{'t': '\t', 'n': '\n', 'r': '\r', 'f': '\f', 'a': '\a', 'e': 0x1b}

// shorthands has the names of the classes with a single letter. The upper-case letter negates them.
var shorthands = map[rune]string{'d': "Digit", 's': "Space", 'w': "word", 'v': "vertical", 'h': "horizontal"}

// escaped reads what follows a backslash. It returns a single character, or adds a named class to c.
func (t *translator) escaped(c *class) (char rune, single bool, err error) {
	if t.at >= len(t.in) {
		return 0, false, errors.New("trailing backslash")
	}
	char = t.rune()
	switch {
	case controls[char] != 0:
		char = controls[char]
	case isLetter(char) && shorthands[char|0x20] != "":
		return 0, false, t.addNamed(c, shorthands[char|0x20], char < 'a')
	case char == 'p' || char == 'P':
		return 0, false, t.addNamed(c, t.braced(1), char == 'P')
	case char == 'x':
		char, err = codePoint(t.braced(2))
	case char == 'u':
		char, err = t.utf16Escape()
	case char == '0':
		char = t.octal()
	case char <= '7' && t.digit(-1) > 0 && t.digit(0) >= 0 && t.digit(0) <= 7: // as in Go
		t.at--
		char = t.octal()
	case char == 'c' && t.at < len(t.in):
		char = t.rune() ^ 0x40
	case isLetter(char) || char >= '0' && char <= '9':
		err = fmt.Errorf(`unknown escape sequence \%c`, char)
	}
	return char, err == nil, err
}

// braced reads a text in braces, or one of the given length. It returns "" if there is neither.
func (t *translator) braced(length int) string {
	if rest := t.in[t.at:]; strings.HasPrefix(rest, "{") {
		text, _, closed := strings.Cut(rest[1:], "}")
		if !closed {
			return ""
		}
		t.at += len(text) + 2
		return text
	}
	if t.at+length > len(t.in) {
		return ""
	}
	t.at += length
	return t.in[t.at-length : t.at]
}

func codePoint(digits string) (rune, error) {
	n, err := strconv.ParseUint(digits, 16, 32)
	if err != nil || n > utf8.MaxRune {
		return 0, errors.New(`\x and \u must be followed by a hexadecimal code point`)
	}
	return rune(n), nil
}

// utf16Escape reads four digits, and the escape of the second half if they begin a surrogate pair.
func (t *translator) utf16Escape() (rune, error) {
	high, err := codePoint(t.braced(4))
	if before := t.at; err == nil && utf16.IsSurrogate(high) && t.accept(`\u`) {
		if low, err := codePoint(t.braced(4)); err == nil && utf16.DecodeRune(high, low) != unicode.ReplacementChar {
			return utf16.DecodeRune(high, low), nil
		}
		t.at = before
	}
	return high, err
}

// digit returns the value of the digit at an offset from the current position, or -1.
func (t *translator) digit(offset int) int {
	if at := t.at + offset; at < len(t.in) && t.in[at] >= '0' && t.in[at] <= '9' {
		return int(t.in[at] - '0')
	}
	return -1
}

// groupNumber reads the number of a back reference: one digit, and more as long as such a group was opened. It leaves digits that
// name no group and can be an octal number.
func (t *translator) groupNumber() bool {
	number := t.digit(0)
	if number < 1 || number > t.captures && number <= 7 && t.digit(1) >= 0 && t.digit(1) <= 7 {
		return false
	}
	for t.at++; t.digit(0) >= 0 && 10*number+t.digit(0) <= t.captures; t.at++ {
		number = 10*number + t.digit(0)
	}
	return true
}

// octal reads up to three digits, up to 0377.
func (t *translator) octal() (char rune) {
	for end := t.at + 3; t.at < end && t.digit(0) >= 0 && t.digit(0) <= 7 && char < 0o40; t.at++ {
		char = char<<3 | rune(t.digit(0))
	}
	return char
}
