package parse

import (
	"strconv"
	"strings"
	"unicode/utf8"
)

// number reads an integer or a float. Letters directly after it make it invalid.
func (l *lexer) number() {
	start := l.offset
	if l.text[start] == '0' && start+1 < len(l.text) {
		switch l.text[start+1] {
		case 'x', 'X':
			l.prefixed(start, "0123456789abcdefABCDEF", "hexadecimal")
			return
		case 'o', 'O':
			l.prefixed(start, "01234567", "octal")
			return
		}
	}
	end, k := l.decimal(start)
	if tail := nameEnd(l.text, end); tail > end {
		l.badNumber(start, tail, "")
		return
	}
	if k == kindInteger && end-start > 1 && l.text[start] == '0' {
		l.badNumber(start, end, "write octal numbers with 0o, and decimal numbers without leading zeros")
		return
	}
	l.add(k, start, end)
}

// decimal returns the end and the kind of a decimal number.
func (l *lexer) decimal(start int) (int, kind) {
	k := kindInteger
	end := l.digits(start)
	if end+1 < len(l.text) && l.text[end] == '.' && isDigit(l.text[end+1]) {
		k = kindFloat
		end = l.digits(end + 1)
	}
	if end >= len(l.text) || l.text[end] != 'e' && l.text[end] != 'E' {
		return end, k
	}
	exponent := end + 1
	if exponent < len(l.text) && (l.text[exponent] == '-' || l.text[exponent] == '+') {
		exponent++
	}
	if tail := l.digits(exponent); tail > exponent {
		return tail, kindFloat
	}
	return end, k
}

// digits returns the end of the digits at an offset. A single underscore may stand between two.
func (l *lexer) digits(offset int) int {
	for offset < len(l.text) && isDigit(l.text[offset]) {
		offset++
		if offset+1 < len(l.text) && l.text[offset] == '_' && isDigit(l.text[offset+1]) {
			offset++
		}
	}
	return offset
}

func (l *lexer) prefixed(start int, digits, what string) {
	end := nameEnd(l.text, start+2)
	body := l.text[start+2 : end]
	if body == "" || strings.Contains(body+"_", "__") || strings.IndexFunc(body, notIn(digits+"_")) >= 0 {
		l.badNumber(start, end, l.text[start:start+2]+" must be followed by "+what+" digits")
		return
	}
	l.add(kindInteger, start, end)
}

func notIn(digits string) func(rune) bool {
	return func(r rune) bool { return !strings.ContainsRune(digits, r) }
}

func (l *lexer) badNumber(start, end int, hint string) {
	l.bad(start, end, detailNumber, quoteText(l.text[start:end])+" is not a number", hint)
}

// string checks a string up to its closing quote; the parser resolves its escapes.
func (l *lexer) string(quote byte) {
	start := l.offset
	for i := start + 1; i < len(l.text); i++ {
		switch l.text[i] {
		case quote:
			l.add(kindString, start, i+1)
			return
		case '\\':
			size := l.escape(start, i)
			if size == 0 {
				return
			}
			i += size - 1
		}
	}
	l.bad(start, len(l.text), detailSyntax, "unterminated string", "close it with "+string(quote))
}

// escape returns the length in bytes of the escape at offset at, or 0 after noting an error.
func (l *lexer) escape(start, at int) int {
	if at+1 >= len(l.text) {
		return 1
	}
	if l.text[at+1] != 'u' {
		return 2
	}
	_, size := unicodeEscape(l.text[at:])
	if size == 0 {
		l.badAt(at, start, at+2, detailUnicodeLiteral, "invalid Unicode escape sequence "+quoteText(l.text[at:min(at+10, l.wordEnd(at))]),
			`\u takes four hexadecimal digits; for a character above U+FFFF, use a surrogate pair`)
	}
	return size
}

// wordEnd returns the end of the word at offset, so that an error message quotes no more than that.
func (l *lexer) wordEnd(offset int) int {
	end := strings.IndexAny(l.text[offset:], " \t\r\n'\"")
	if end < 0 {
		return len(l.text)
	}
	return offset + end
}

// unicodeEscape returns the character of the \u escape at the start of s, or of two that are a surrogate pair,
// and its length in bytes: 0 if it is invalid.
func unicodeEscape(s string) (rune, int) {
	r, size := hexRune(s, 6)
	if size == 0 || r < 0xd800 || r > 0xdfff {
		return r, size
	}
	if r > 0xdbff || len(s) < 12 || s[6] != '\\' || s[7] != 'u' {
		return 0, 0
	}
	low, lowSize := hexRune(s[6:], 6)
	if lowSize == 0 || low < 0xdc00 || low > 0xdfff {
		return 0, 0
	}
	return 0x10000 + (r-0xd800)<<10 + (low - 0xdc00), 12
}

// hexRune reads an escape of the given length in bytes. With eight digits, a surrogate is invalid.
func hexRune(s string, size int) (rune, int) {
	if len(s) < size {
		return 0, 0
	}
	n, err := strconv.ParseUint(s[2:size], 16, 32)
	if err != nil || n > utf8.MaxRune || size == 10 && n >= 0xd800 && n <= 0xdfff {
		return 0, 0
	}
	return rune(n), size
}

// unescape returns the value of a string token, quotes included, that the lexer has checked.
func unescape(token string) string {
	body := token[1 : len(token)-1]
	at := strings.IndexByte(body, '\\')
	if at < 0 {
		return body
	}
	value := make([]byte, 0, len(body))
	for at >= 0 {
		value = append(value, body[:at]...)
		body = body[at:]
		size := 2
		switch body[1] {
		case 'b':
			value = append(value, '\b')
		case 'f':
			value = append(value, '\f')
		case 'n':
			value = append(value, '\n')
		case 'r':
			value = append(value, '\r')
		case 't':
			value = append(value, '\t')
		case 'u':
			var r rune
			r, size = unicodeEscape(body)
			value = utf8.AppendRune(value, r)
		case '\\', '\'', '"':
			value = append(value, body[1])
		default: // no escape: the backslash stays, as regular expressions need it
			value = append(value, body[:2]...)
		}
		body = body[size:]
		at = strings.IndexByte(body, '\\')
	}
	return string(append(value, body...))
}
