package regex

import (
	"errors"
	"fmt"
	"strings"
	"unicode/utf8"
)

// class is a character class in brackets: a character matches if it matches any of the pieces, and each class after &&.
// Java allows nested classes; they are translated to alternatives and lookaheads.
type class struct {
	negated bool
	plain   []byte   // characters and ranges, as written in brackets
	pieces  []string // other alternatives, each an expression for one character
	also    []class  // the classes after &&
}

// group returns the class as an expression that matches one character.
func (c class) group() string {
	any := c.pieces
	if len(c.plain) > 0 {
		any = append([]string{"[" + string(c.plain) + "]"}, any...)
	}
	if len(c.also) == 0 && len(any) == 1 && !c.negated {
		return any[0]
	}
	if len(c.also) == 0 && len(c.pieces) == 0 && len(c.plain) > 0 {
		return "[^" + string(c.plain) + "]"
	}
	found := "(?:" + strings.Join(any, "|") + ")"
	if len(any) == 0 {
		found = anyCharacter
	}
	var conditions strings.Builder
	for _, also := range c.also {
		conditions.WriteString("(?=" + also.group() + ")")
	}
	all := conditions.String() + found
	if c.negated {
		return "(?:(?!" + all + ")" + anyCharacter + ")"
	}
	return "(?:" + all + ")"
}

const anyCharacter = `[\s\S]`

// class reads a class after its opening bracket.
func (t *translator) class() (c class, err error) {
	t.classes++
	if t.classes > maxClassDepth {
		return c, fmt.Errorf("classes are nested deeper than %d", maxClassDepth)
	}
	defer func() { t.classes-- }()
	c.negated = t.accept("^")
	for first, into := true, &c; err == nil; first = false {
		t.skipComments()
		switch {
		case t.at >= len(t.in):
			return c, errors.New("missing ]")
		case !first && t.accept("]"):
			return c, nil
		case t.accept("&&"):
			c.also = append(c.also, class{})
			into = &c.also[len(c.also)-1]
		case t.accept("["):
			var inner class
			inner, err = t.class()
			into.pieces = append(into.pieces, inner.group())
		case t.accept(`\Q`):
			for _, char := range t.quoted() {
				t.addRange(into, char, char)
			}
		default:
			err = t.member(into)
		}
	}
	return c, err
}

// member reads a character, a range or a named class.
func (t *translator) member(c *class) error {
	low, single, err := t.element(c)
	if !single {
		return err
	}
	high := low
	if rest := t.in[t.at:]; len(rest) > 1 && rest[0] == '-' && rest[1] != ']' && rest[1] != '[' {
		t.at++
		if high, single, err = t.element(c); err != nil {
			return err
		}
		if !single || high < low {
			return errors.New("a range must end with a character that is not before its first")
		}
	}
	t.addRange(c, low, high)
	return nil
}

// element returns a single character, or adds a named class to c.
func (t *translator) element(c *class) (char rune, single bool, err error) {
	if t.accept(`\`) {
		return t.escaped(c)
	}
	return t.rune(), true, nil
}

// addRange adds characters to a class, and with the flag i the other case of its ASCII letters.
func (t *translator) addRange(c *class, low, high rune) {
	c.plain = appendRange(c.plain, low, high)
	if !t.foldsASCII() {
		return
	}
	for _, first := range "Aa" {
		if from, to := max(low, first), min(high, first+'z'-'a'); from <= to {
			c.plain = appendRange(c.plain, from^0x20, to^0x20)
		}
	}
}

func isLetter(char rune) bool { return char|0x20 >= 'a' && char|0x20 <= 'z' }

func appendRange(dst []byte, low, high rune) []byte {
	dst = appendCharacter(dst, low)
	if high != low {
		dst = appendCharacter(append(dst, '-'), high)
	}
	return dst
}

// appendCharacter appends a character so that it means itself, in brackets and outside.
func appendCharacter(dst []byte, char rune) []byte {
	switch {
	case !utf8.ValidRune(char):
		return fmt.Appendf(dst, `\x{%x}`, char)
	case strings.ContainsRune(`\.+*?()|[]{}^$-`, char):
		dst = append(dst, '\\')
	}
	return utf8.AppendRune(dst, char)
}
