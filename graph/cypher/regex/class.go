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
	if len(c.also) == 0 && len(any) == 1 && len(c.plain) > 0 {
		if c.negated {
			return "[^" + string(c.plain) + "]"
		}
		return any[0]
	}
	found := "(?:" + strings.Join(any, "|") + ")"
	if len(any) == 0 {
		found = `[\s\S]`
	}
	var conditions strings.Builder
	for _, also := range c.also {
		conditions.WriteString("(?=" + also.group() + ")")
	}
	all := conditions.String() + found
	if c.negated {
		return "(?:(?!" + all + `)[\s\S])`
	}
	return "(?:" + all + ")"
}

// class reads a class from its opening bracket, which is at t.at.
func (t *translator) class() (class, error) {
	t.at++
	c := class{}
	if t.classes++; t.classes > maxClassDepth {
		return c, fmt.Errorf("classes are nested deeper than %d", maxClassDepth)
	}
	defer func() { t.classes-- }()
	if strings.HasPrefix(t.in[t.at:], "^") {
		c.negated = true
		t.at++
	}
	first := true
	for ; ; first = false {
		if t.at >= len(t.in) {
			return c, errors.New("missing ]")
		}
		switch {
		case t.in[t.at] == ']' && !first:
			t.at++
			return c, nil
		case strings.HasPrefix(t.in[t.at:], "&&"):
			t.at += 2
			t.java = true
			also, err := t.right()
			if err != nil {
				return c, err
			}
			c.also = append(c.also, also)
		case t.in[t.at] == '[':
			t.java = true
			inner, err := t.class()
			if err != nil {
				return c, err
			}
			c.pieces = append(c.pieces, inner.group())
		default:
			if err := t.member(&c); err != nil {
				return c, err
			}
		}
	}
}

// right reads the class after &&, up to the next && or the closing bracket.
func (t *translator) right() (class, error) {
	c := class{}
	for t.at < len(t.in) && t.in[t.at] != ']' && !strings.HasPrefix(t.in[t.at:], "&&") {
		if t.in[t.at] != '[' {
			if err := t.member(&c); err != nil {
				return c, err
			}
			continue
		}
		inner, err := t.class()
		if err != nil {
			return c, err
		}
		c.pieces = append(c.pieces, inner.group())
	}
	return c, nil
}

// member reads a character, one end of a range or an escape sequence.
func (t *translator) member(c *class) error {
	if t.in[t.at] != '\\' {
		_, size := utf8.DecodeRuneInString(t.in[t.at:])
		c.plain = append(c.plain, t.in[t.at:t.at+size]...)
		t.at += size
		return nil
	}
	inside, negated, err := t.escaped()
	if negated {
		c.pieces = append(c.pieces, "[^"+inside+"]")
		return err
	}
	c.plain = append(c.plain, inside...)
	return err
}
