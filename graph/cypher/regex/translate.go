package regex

import (
	"bytes"
	"errors"
	"fmt"
	"strings"
	"unicode/utf8"
)

// flags are those of Java that are in force at a place.
type flags struct {
	ignoreCase, unicodeCase, unicodeClasses bool // i, u, U
	dotAll, multiline, unixLines, comments  bool // s, m, d, x
}

// foldsAll reports whether the engine ignores case. For ASCII alone, the translation has both cases of each letter.
func (f flags) foldsAll() bool   { return f.ignoreCase && (f.unicodeCase || f.unicodeClasses) }
func (f flags) foldsASCII() bool { return f.ignoreCase && !f.foldsAll() }

// lineEnds are the characters that end a line.
const lineEnds = "\n\r\u0085\u2028\u2029"

// translation is an expression in a syntax that Go's engine and regexp2 both read as Java reads the original, if they read it.
type translation struct {
	exact string
	// oneLine means the same for a text of one line that is not empty. It has no look-around in the place of anchors.
	oneLine string
	// backtracks is true if Go's engine would misread it.
	backtracks bool
}

type openGroup struct {
	start int // in out
	outer flags
}

// translator translates Java's syntax.
type translator struct {
	in  string
	at  int
	out bytes.Buffer
	flags
	// atom is the start of the last operand in out, or -1.
	atom   int
	groups []openGroup
	// captures is the number of capturing groups that were opened.
	captures int
	// whole is true if the expression must match the whole text, and oneLine for that form of the translation.
	whole, oneLine bool
	// anchors is true once the two forms differ.
	anchors, backtracks bool
	// classes is the number of open brackets.
	classes int
}

// maxGroupDepth and maxClassDepth bound nesting. The translation copies what is nested for each level.
const maxGroupDepth, maxClassDepth = 1000, 100

// maxTranslation bounds the length of a translation.
const maxTranslation = 32 * MaxExpression

func translate(expression string, start flags, whole bool) (translation, error) {
	exact := &translator{in: expression, flags: start, atom: -1, whole: whole}
	if err := exact.run(); err != nil || !exact.anchors {
		return translation{exact.out.String(), exact.out.String(), exact.backtracks}, err
	}
	simple := &translator{in: expression, flags: start, atom: -1, whole: whole, oneLine: true}
	err := simple.run()
	return translation{exact.out.String(), simple.out.String(), exact.backtracks}, err
}

func (t *translator) run() error {
	for t.skipComments(); t.at < len(t.in); t.skipComments() {
		if err := t.next(); err != nil {
			return err
		}
		if t.out.Len() > maxTranslation {
			return errors.New("it has too many classes and anchors")
		}
	}
	if len(t.groups) > 0 {
		return errors.New("missing )")
	}
	return nil
}

// skipComments steps over white space and comments, with the flag x.
func (t *translator) skipComments() {
	for t.comments && t.at < len(t.in) {
		switch c := t.in[t.at]; {
		case c == '#':
			comment, _, _ := strings.Cut(t.in[t.at:], "\n")
			t.at += len(comment)
		case c == ' ' || c >= '\t' && c <= '\r':
			t.at++
		default:
			return
		}
	}
}

func (t *translator) accept(prefix string) bool {
	found := strings.HasPrefix(t.in[t.at:], prefix)
	if found {
		t.at += len(prefix)
	}
	return found
}

func (t *translator) rune() rune {
	char, size := utf8.DecodeRuneInString(t.in[t.at:])
	t.at += size
	return char
}

func (t *translator) next() error {
	switch c := t.rune(); c {
	case '\\':
		return t.escape()
	case '[':
		class, err := t.class()
		if err != nil {
			return err
		}
		t.operand(class.group())
	case '(':
		return t.openGroup()
	case ')':
		if len(t.groups) == 0 {
			return errors.New("unexpected )")
		}
		t.out.WriteByte(')')
		last := t.groups[len(t.groups)-1]
		t.atom = last.start
		t.flags = last.outer
		t.groups = t.groups[:len(t.groups)-1]
	case '|':
		t.out.WriteByte('|')
		t.atom = -1
	case '.':
		t.dot()
	case '^':
		t.lineStart()
	case '$':
		t.lineEnd(t.multiline)
	case '*', '+', '?':
		return t.quantifier(string(c))
	case '{':
		counts, _, closed := strings.Cut(t.in[t.at:], "}")
		if !closed || strings.Trim(counts, "0123456789,") != "" {
			return fmt.Errorf("the { at position %d does not start a quantifier: write \\{", t.at-1)
		}
		t.at += len(counts) + 1
		if t.atom < 0 { // Java repeats nothing
			t.operand("(?:)")
		}
		return t.quantifier("{" + counts + "}")
	default:
		t.literal(c)
	}
	return nil
}

func (t *translator) operand(text string) {
	t.atom = t.out.Len()
	t.out.WriteString(text)
}

func (t *translator) literal(char rune) {
	var c class
	t.addRange(&c, char, char)
	if t.foldsASCII() && isLetter(char) {
		t.operand(c.group())
	} else {
		t.operand(string(c.plain))
	}
}

func (t *translator) dot() {
	switch {
	case t.dotAll:
		t.operand(anyCharacter)
	case t.unixLines:
		t.operand(".")
	default:
		t.operand("[^" + lineEnds + "]")
	}
}

// anchor writes one of two forms.
func (t *translator) anchor(exact, oneLine string) {
	t.anchors = true
	if t.oneLine {
		exact = oneLine
	}
	t.operand("(?:" + exact + ")")
}

func (t *translator) lineStart() {
	switch {
	case !t.multiline:
		t.operand(`(?:\A)`)
	case t.unixLines:
		t.anchor(`(?:\A|(?<=\n))(?!\z)`, `\A`)
	default:
		t.anchor(`(?:\A|(?<=[`+lineEnds+`])(?!(?<=\r)\n))(?!\z)`, `\A`)
	}
}

// lineEnd matches at the end of the text and before the end of a line: of any line, or of the last. \r\n is one end.
func (t *translator) lineEnd(anyLine bool) {
	ends := `(?!(?<=\r)\n)(?=(?:\r\n|[` + lineEnds + `])`
	last := `\z)`
	if t.unixLines {
		ends = `(?=\n`
	}
	if anyLine {
		last = ")"
	}
	if t.whole && t.at == len(t.in) {
		t.operand(`\z`)
	} else {
		t.anchor(`\z|`+ends+last, `\z`)
	}
}

// openGroup reads what follows an opening parenthesis.
func (t *translator) openGroup() error {
	if len(t.groups) >= maxGroupDepth {
		return fmt.Errorf("groups are nested deeper than %d", maxGroupDepth)
	}
	group := openGroup{t.out.Len(), t.flags}
	opening := t.at - 1
	t.atom = -1
	switch {
	case !t.accept("?"):
		t.captures++
		t.out.WriteByte('(')
	case t.accept(":"), t.accept("="), t.accept("!"), t.accept(">"), t.accept("<="), t.accept("<!"):
		t.out.WriteString(t.in[opening:t.at])
	case t.accept("<"), t.accept("P<"):
		name, _, closed := strings.Cut(t.in[t.at:], ">")
		if !closed {
			return errors.New("missing > after the name of a group")
		}
		t.at += len(name) + 1
		t.captures++
		t.out.WriteString("(?<" + name + ">")
	default:
		scoped, err := t.readFlags()
		folding := map[bool]string{true: "(?i", false: "(?-i"}[t.foldsAll()]
		switch {
		case scoped:
			t.out.WriteString(folding + ":")
		case t.foldsAll() != group.outer.foldsAll():
			t.out.WriteString(folding + ")")
		}
		if err != nil || !scoped {
			return err
		}
	}
	t.groups = append(t.groups, group)
	return nil
}

// readFlags reads flags up to a closing parenthesis, or to a colon, after which they hold for a group only.
func (t *translator) readFlags() (scoped bool, err error) {
	named := map[rune]*bool{
		'i': &t.ignoreCase, 'u': &t.unicodeCase, 'U': &t.unicodeClasses, 's': &t.dotAll, 'm': &t.multiline, 'd': &t.unixLines, 'x': &t.comments,
	}
	for on := true; t.at < len(t.in); {
		switch c := t.rune(); {
		case c == ':' || c == ')':
			return c == ':', nil
		case c == '-':
			on = false
		case c == '#': // a comment, as in Perl; Java has none
			comment, _, _ := strings.Cut(t.in[t.at:], ")")
			t.at += len(comment)
		case named[c] == nil:
			return false, fmt.Errorf("unknown flag %q", c)
		default:
			*named[c] = on
		}
	}
	return false, errors.New("missing )")
}

// quantifier copies a quantifier. A possessive one becomes an atomic group.
func (t *translator) quantifier(text string) error {
	if t.atom < 0 {
		return fmt.Errorf("nothing precedes %s", text)
	}
	t.skipComments()
	switch {
	case t.accept("?"):
		t.out.WriteString(text + "?")
	case t.accept("+"):
		operand := string(t.out.Bytes()[t.atom:])
		t.out.Truncate(t.atom)
		t.out.WriteString("(?>" + operand + text + ")")
	default:
		t.out.WriteString(text)
	}
	t.atom = -1
	return nil
}

// escape translates what follows a backslash outside of brackets.
func (t *translator) escape() error {
	start := t.at - 1
	switch {
	case t.accept("Q"):
		for _, char := range t.quoted() {
			t.literal(char)
		}
	case t.accept("R"):
		t.operand(`(?:\r\n|[\v\f` + lineEnds + `])`)
	case t.accept("Z"):
		t.lineEnd(false)
	case t.accept("k<"):
		name, _, closed := strings.Cut(t.in[t.at:], ">")
		if !closed {
			return errors.New(`\k must be followed by <name>`)
		}
		t.at += len(name) + 1
		t.backReference(t.in[start:t.at])
	case t.groupNumber():
		t.backReference(t.in[start:t.at])
	case t.accept("A"), t.accept("z"), t.accept("G"), t.accept("b"), t.accept("B"):
		t.backtracks = t.backtracks || t.unicodeClasses && t.in[t.at-1]|0x20 == 'b' // regexp2 knows all letters
		t.operand("(?:" + t.in[start:t.at] + ")")
	default:
		var c class
		char, single, err := t.escaped(&c)
		if single {
			t.literal(char)
		} else {
			t.operand(c.group())
		}
		return err
	}
	return nil
}

func (t *translator) backReference(text string) {
	t.backtracks = true
	if t.foldsASCII() {
		t.operand("(?i:" + text + ")")
	} else {
		t.operand("(?:" + text + ")")
	}
}

// quoted reads literal text up to \E.
func (t *translator) quoted() string {
	text, _, _ := strings.Cut(t.in[t.at:], `\E`)
	t.at = min(len(t.in), t.at+len(text)+len(`\E`))
	return text
}
