package regex

import (
	"bytes"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/dlclark/regexp2/v2"
)

// translator translates Java's syntax to that of regexp2. It copies what is the same in both.
type translator struct {
	in  string
	at  int
	out bytes.Buffer
	// atom is the start of the last operand in out, or -1.
	atom int
	// groups holds the start of each open group in out.
	groups []int
	// java is true if the expression contains something that Go's engine reads differently or not at all.
	java bool
	// classes is the number of open brackets.
	classes int
}

// maxGroupDepth and maxClassDepth bound nesting. The translation copies what is nested for each level.
const maxGroupDepth, maxClassDepth = 1000, 100

// translate returns the expression for regexp2, and whether only regexp2 reads it as Java does.
func translate(expression string) (translated string, java bool, err error) {
	t := &translator{in: expression, atom: -1}
	for t.at < len(t.in) {
		if err := t.next(); err != nil {
			return "", false, err
		}
	}
	return t.out.String(), t.java, nil
}

func (t *translator) next() error {
	switch c := t.in[t.at]; c {
	case '\\':
		return t.escape()
	case '[':
		class, err := t.class()
		if err != nil {
			return err
		}
		t.operand(class.group())
	case '(':
		if len(t.groups) >= maxGroupDepth {
			return fmt.Errorf("groups are nested deeper than %d", maxGroupDepth)
		}
		t.groups = append(t.groups, t.out.Len())
		t.out.WriteByte(c)
		t.atom = -1
		t.at++
	case ')':
		t.out.WriteByte(c)
		if n := len(t.groups); n > 0 {
			t.atom, t.groups = t.groups[n-1], t.groups[:n-1]
		}
		t.at++
	case '|':
		t.out.WriteByte(c)
		t.atom = -1
		t.at++
	case '*', '+', '?':
		t.quantifier(t.in[t.at : t.at+1])
	case '{':
		end := strings.IndexByte(t.in[t.at:], '}')
		if end < 0 || strings.Trim(t.in[t.at+1:t.at+end], "0123456789,") != "" {
			return fmt.Errorf("the { at position %d does not start a quantifier: write \\{", t.at)
		}
		t.quantifier(t.in[t.at : t.at+end+1])
	default:
		_, size := utf8.DecodeRuneInString(t.in[t.at:])
		t.operand(t.in[t.at : t.at+size])
		t.at += size
	}
	return nil
}

func (t *translator) operand(text string) {
	t.atom = t.out.Len()
	t.out.WriteString(text)
}

// quantifier copies a quantifier. A possessive one becomes an atomic group.
func (t *translator) quantifier(text string) {
	t.at += len(text)
	possessive := t.at < len(t.in) && t.in[t.at] == '+' && t.atom >= 0 && !(len(t.groups) > 0 && t.out.Len() == t.groups[len(t.groups)-1]+1)
	if !possessive {
		t.out.WriteString(text)
		return
	}
	t.at++
	t.java = true
	operand := string(t.out.Bytes()[t.atom:])
	t.out.Truncate(t.atom)
	t.out.WriteString("(?>" + operand + text + ")")
	t.atom = -1
}

// classNames holds the classes that Java has and regexp2 lacks, as they are written in brackets.
var classNames = map[string]string{
	"Lower": "a-z", "Upper": "A-Z", "ASCII": `\x00-\x7f`, "Alpha": "a-zA-Z", "Digit": "0-9", "Alnum": "a-zA-Z0-9",
	"Punct": "!-/:-@\\[-`{-~", "Graph": "!-~", "Print": " -~", "Blank": ` \t`, "Cntrl": `\x00-\x1f\x7f`, "XDigit": "0-9a-fA-F",
	"Space": ` \t\n\x0b\f\r`, "javaLowerCase": `\p{Ll}`, "javaUpperCase": `\p{Lu}`, "javaWhitespace": `\s`,
	"IsAlphabetic": `\p{L}\p{Nl}`, "IsLetter": `\p{L}`, "IsDigit": `\p{Nd}`, "IsLowercase": `\p{Ll}`, "IsUppercase": `\p{Lu}`,
	"IsPunctuation": `\p{P}`, "IsWhite_Space": `\s\x85\p{Z}`,
}

// shorthands holds the classes with a single letter. The upper-case letter negates them.
var shorthands = map[byte]string{
	'd': "0-9", 's': ` \t\n\x0b\f\r`, 'w': "a-zA-Z_0-9", 'v': `\n-\r\u0085\u2028\u2029`,
	'h': `\t \u00a0\u1680\u180e\u2000-\u200a\u202f\u205f\u3000`,
}

// escape translates an escape sequence outside of brackets.
func (t *translator) escape() error {
	if t.at+1 >= len(t.in) {
		return errBackslash
	}
	switch c := t.in[t.at+1]; {
	case c == 'Q':
		t.at += 2
		for _, char := range t.quoted() {
			t.operand(regexp2.Escape(string(char)))
		}
		return nil
	case c == 'R':
		t.at += 2
		t.java = true
		t.operand(`(?:\r\n|[\n-\r\u0085\u2028\u2029])`)
		return nil
	case c == 'k':
		end := strings.IndexByte(t.in[t.at:], '>')
		if end < 0 {
			return errors.New(`\k must be followed by <name>`)
		}
		t.operand(t.in[t.at : t.at+end+1])
		t.at += end + 1
		t.java = true
		return nil
	case strings.IndexByte("123456789AzZbBG", c) >= 0: // back references and boundaries
		t.java = t.java || c <= '9' || c == 'Z' || c == 'G'
		t.operand(`\` + string(c))
		t.at += 2
		return nil
	}
	inside, negated, err := t.escaped()
	if err != nil {
		return err
	}
	if negated {
		t.operand("[^" + inside + "]")
	} else {
		t.operand("[" + inside + "]")
	}
	return nil
}

// escaped reads an escape sequence and returns it as it is written in brackets; negated is true if it stands for all
// other characters.
func (t *translator) escaped() (inside string, negated bool, err error) {
	if t.at+1 >= len(t.in) {
		return "", false, errBackslash
	}
	c := t.in[t.at+1]
	t.at += 2
	t.java = t.java || c == 'h' || c == 'H' || c == 'V'
	if inside, known := shorthands[c]; known {
		return inside, false, nil
	}
	if inside, known := shorthands[c|0x20]; known && c < 'a' {
		return inside, true, nil
	}
	switch c {
	case 'Q':
		return inBrackets(t.quoted()), false, nil
	case 't', 'n', 'r', 'f', 'a', 'e':
		t.java = t.java || c == 'e'
		return `\` + string(c), false, nil
	case 'x':
		return t.hexadecimal(2)
	case 'u':
		t.java = true
		return t.hexadecimal(4)
	case 'p', 'P':
		return t.property(c == 'P')
	}
	if c < utf8.RuneSelf && (c|0x20 >= 'a' && c|0x20 <= 'z' || c >= '0' && c <= '9') {
		return "", false, fmt.Errorf(`unknown escape sequence \%c`, c)
	}
	char, size := utf8.DecodeRuneInString(t.in[t.at-1:])
	t.at += size - 1
	return inBrackets(string(char)), false, nil
}

var errBackslash = errors.New("trailing backslash")

// quoted reads literal text up to \E.
func (t *translator) quoted() string {
	text, _, _ := strings.Cut(t.in[t.at:], `\E`)
	t.at = min(len(t.in), t.at+len(text)+len(`\E`))
	return text
}

// inBrackets escapes characters that have a special meaning in brackets.
func inBrackets(text string) string {
	var out strings.Builder
	for _, char := range text {
		if strings.ContainsRune(`\]^-[`, char) {
			out.WriteByte('\\')
		}
		out.WriteRune(char)
	}
	return out.String()
}

// hexadecimal reads a code point: the given number of digits, or any number in braces.
func (t *translator) hexadecimal(length int) (string, bool, error) {
	digits, size := "", 0
	switch {
	case strings.HasPrefix(t.in[t.at:], "{"):
		end := strings.IndexByte(t.in[t.at:], '}')
		if end < 0 {
			return "", false, errors.New(`missing } after a code point`)
		}
		digits, size = t.in[t.at+1:t.at+end], end+1
	case t.at+length <= len(t.in):
		digits, size = t.in[t.at:t.at+length], length
	}
	n, err := strconv.ParseUint(digits, 16, 32)
	if err != nil || n > utf8.MaxRune {
		return "", false, errors.New(`\x and \u must be followed by a hexadecimal code point`)
	}
	t.at += size
	return inBrackets(string(rune(n))), false, nil
}

// property reads \p{Name}, \pL and their negations.
func (t *translator) property(negated bool) (string, bool, error) {
	name, size := "", 0
	switch {
	case strings.HasPrefix(t.in[t.at:], "{"):
		end := strings.IndexByte(t.in[t.at:], '}')
		if end < 0 {
			return "", false, errors.New(`missing } after \p{`)
		}
		name, size = t.in[t.at+1:t.at+end], end+1
	case t.at < len(t.in):
		name, size = t.in[t.at:t.at+1], 1
	}
	t.at += size
	if inside, known := classNames[name]; known {
		t.java = true
		return inside, negated, nil
	}
	for _, prefix := range []string{"Is", "script=", "sc=", "general_category=", "gc="} {
		if rest, found := strings.CutPrefix(name, prefix); found {
			t.java, name = true, rest
		}
	}
	if negated {
		return `\P{` + name + `}`, false, nil
	}
	return `\p{` + name + `}`, false, nil
}
