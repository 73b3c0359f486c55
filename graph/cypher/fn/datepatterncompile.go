package fn

import (
	"fmt"
	"strings"
)

// maxDatePatternBytes is the length of the longest pattern.
const maxDatePatternBytes = 1 << 10

// maxDigits is the length of the longest number.
const maxDigits = 19

// token is a letter of a pattern with how often it is repeated, or a literal string if the letter is 0.
type token struct {
	letter  byte
	count   int
	literal string
}

func (t token) String() string { return strings.Repeat(string(t.letter), t.count) }

// tokenize splits a pattern. Besides the letters, each character of special is a token of its own.
func tokenize(pattern, special string) (tokens []token, err error) {
	if len(pattern) > maxDatePatternBytes {
		return nil, fmt.Errorf("a pattern can have at most %d bytes", maxDatePatternBytes)
	}
	for pattern != "" {
		t := token{literal: pattern[:1]}
		length := 1
		switch c := pattern[0]; {
		case c == '\'':
			t.literal, length = quoted(pattern)
			if length < 0 {
				return nil, fmt.Errorf("the pattern has a quote without an end")
			}
		case c|0x20 >= 'a' && c|0x20 <= 'z':
			length = len(pattern) - len(strings.TrimLeft(pattern, pattern[:1]))
			t = token{letter: c, count: length}
		case strings.IndexByte(special, c) >= 0:
			t = token{letter: c, count: 1}
		}
		tokens = append(tokens, t)
		pattern = pattern[length:]
	}
	return tokens, nil
}

// quoted returns the literal at the start of a pattern, and its length there or -1. Two quotes stand for one.
func quoted(pattern string) (literal string, length int) {
	for i := 1; i < len(pattern); i++ {
		switch {
		case pattern[i] != '\'':
		case i+1 < len(pattern) && pattern[i+1] == '\'':
			i++
		case i == 1:
			return "'", 2
		default:
			return strings.ReplaceAll(pattern[1:i], "''", "'"), i + 1
		}
	}
	return "", -1
}

// signs says which sign a number may have.
type signs uint8

const (
	noSign         signs = iota
	minusOnly            // a minus, or none
	plusWhenLonger       // a minus, and a plus exactly if it has more than its least digits
)

// element is a compiled token.
type element struct {
	token
	// least and most are the digits of a number; both are 0 for anything else.
	least, most int
	signs       signs
	// reserved is how many digits a number leaves for the numbers of a fixed length that directly follow it.
	reserved int
	// width is the length to which blanks pad the element at its start, or 0.
	width int
}

// maxRepeats has the letters of dates and times, and how often each can be repeated.
var maxRepeats = map[byte]int{
	'G': 5, 'u': maxDigits, 'y': maxDigits, 'Y': maxDigits, 'g': maxDigits, 'Q': 5, 'q': 5, 'M': 5, 'L': 5, 'w': 2, 'W': 1, 'F': 1,
	'D': 3, 'd': 2, 'E': 5, 'e': 5, 'c': 5, 'a': 1, 'H': 2, 'k': 2, 'K': 2, 'h': 2, 'm': 2, 's': 2, 'S': 9, 'A': maxDigits,
	'n': maxDigits, 'N': maxDigits, 'V': 2, 'z': 3, 'O': 4, 'X': 5, 'x': 5, 'Z': 5, 'p': maxDatePatternBytes, '[': 1, ']': 1,
}

func (t token) check() error {
	switch s := t.String(); {
	case t.letter == 'B', t.letter == 'v', s == "zzzz":
		return fmt.Errorf("%q in a pattern is not supported: use a for AM and PM, and VV or z for a time zone", s)
	case t.letter != 0 && t.count > maxRepeats[t.letter], s == "V", s == "cc", s == "OO", s == "OOO":
		return fmt.Errorf("the pattern has %q, which has no meaning: put literal text in single quotes", s)
	}
	return nil
}

// digits returns the lengths and the signs of a token that is a number, and zeros for any other.
func (t token) digits() (least, most int, s signs) {
	is := func(letters string) bool { return strings.IndexByte(letters, t.letter) >= 0 }
	switch {
	case is("uyY") && t.count == 2, is("S"), is("ecW") && t.count <= 2:
		return t.count, t.count, noSign
	case is("uyY") && t.count >= 4:
		return t.count, maxDigits, plusWhenLonger
	case is("uyYg"), is("QqMLFDdHkKhms") && t.count == 1:
		return t.count, maxDigits, minusOnly
	case is("D"):
		return t.count, 3, noSign
	case is("w"), is("QqMLdHkKhms") && t.count == 2:
		return t.count, 2, noSign
	case is("AnN"):
		return t.count, maxDigits, noSign
	}
	return 0, 0, noSign
}

// compile returns the elements of a pattern for dates and times. Its brackets are balanced.
func compile(pattern string) (elements []element, err error) {
	tokens, err := tokenize(pattern, "[]{}#")
	if err != nil {
		return nil, err
	}
	open, width := 0, 0
	leading := -1 // the first of the adjacent numbers that end the elements so far
	for i, t := range tokens {
		if err := t.check(); err != nil {
			return nil, err
		}
		switch t.letter {
		case 'p':
			width = t.count
			if i+1 == len(tokens) || tokens[i+1].letter|0x20 < 'a' || tokens[i+1].letter|0x20 > 'z' {
				return nil, fmt.Errorf("p in a pattern must be followed by the letter that it pads")
			}
			continue
		case '[':
			open++
		case ']':
			open--
			if open < 0 {
				return nil, fmt.Errorf("the pattern has ] without [")
			}
		}
		e := element{token: t, width: width}
		e.least, e.most, e.signs = t.digits()
		switch {
		case e.most == 0 || width > 0:
			leading = -1
		case leading >= 0 && e.least == e.most && e.signs == noSign:
			elements[leading].reserved += e.most
		default:
			leading = len(elements)
		}
		elements = append(elements, e)
		width = 0
	}
	for range open {
		elements = append(elements, element{token: token{letter: ']', count: 1}})
	}
	return elements, nil
}
