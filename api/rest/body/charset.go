package body

import (
	"bytes"
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/hivellm/nexus/api/codec/input"
)

// Text returns a body as UTF-8 without a byte order mark. A body without a mark must be UTF-8, and is refused if its Content-Type
// names another charset, unless it is pure ASCII. Errors are [*Fault].
func Text(data []byte, contentType string) ([]byte, error) {
	if !utf8.Valid(data) || bytes.IndexByte(data, 0) >= 0 { // all other bodies need no copy
		text, err := input.Decode(data)
		if err != nil {
			return nil, &Fault{"the body cannot be read: " + err.Error()}
		}
		return text, nil
	}
	if text, marked := bytes.CutPrefix(data, []byte("\ufeff")); marked {
		return text, nil
	}
	switch declared := declaredCharset(contentType); strings.ToLower(declared) {
	case "", "utf-8", "utf8", "us-ascii", "ascii":
	default:
		if bytes.ContainsFunc(data, func(r rune) bool { return r >= utf8.RuneSelf }) {
			return nil, &Fault{fmt.Sprintf("the body is encoded in %s according to its Content-Type: send it in UTF-8", clip(declared))}
		}
	}
	return data, nil
}

// declaredCharset returns the charset in a Content-Type, "" if there is none.
func declaredCharset(contentType string) string {
	_, parameters, _ := strings.Cut(contentType, ";")
	for parameter := range strings.SplitSeq(parameters, ";") {
		name, charset, _ := strings.Cut(parameter, "=")
		if strings.EqualFold(strings.TrimSpace(name), "charset") {
			return strings.Trim(charset, " \t\"")
		}
	}
	return ""
}
