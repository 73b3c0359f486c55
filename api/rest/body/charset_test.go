package body

import (
	"encoding/binary"
	"strings"
	"testing"
	"unicode/utf16"
)

// utf16Of encodes a text in UTF-16.
func utf16Of(text string, order binary.AppendByteOrder) string {
	var out []byte
	for _, unit := range utf16.Encode([]rune(text)) {
		out = order.AppendUint16(out, unit)
	}
	return string(out)
}

func TestText_RefusesOtherCharsets(t *testing.T) {
	const query = `{"query":"RETURN 'é'"}`
	for name, c := range map[string]struct{ body, contentType, want string }{
		"UTF-16 without a byte order mark": {utf16Of(query, binary.LittleEndian), "", "line 1 has a NUL"},
		"UTF-32 with a byte order mark":    {"\xff\xfe\x00\x00{\x00\x00\x00", "", "line 1 has a NUL"},
		"Latin 1, declared":                {"{\"query\":\"RETURN '\xe9'\"}", "application/json; charset=ISO-8859-1", "line 1 is not UTF-8"},
		"Latin 1, undeclared":              {"{\n\"é\":\"\xe9t\xe9\"}", "application/json", "line 2 is not UTF-8"},
		"Latin 1 after a mark":             {"\ufeff\"\xfc\"", "application/json; charset=utf-8", "line 1 is not UTF-8"},
		"bytes that could be UTF-8":        {"{\"query\":\"RETURN '\xc4\xa3'\"}", `application/json;Charset="gbk"`, "in gbk"},
	} {
		if _, err := Text([]byte(c.body), c.contentType); detail(err) == "" || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got %v, want a fault that contains %q", name, err, c.want)
		}
	}
}

func TestText_AcceptsUTF8AndMarkedUTF16(t *testing.T) {
	const query = `{"query":"RETURN 1"}`
	for name, c := range map[string]struct{ body, contentType, text string }{
		"a byte order mark":          {"\ufeff" + query, "application/json", query},
		"UTF-16 with a mark":         {utf16Of("\ufeff"+`{"é":1}`, binary.LittleEndian), "application/json; charset=utf-16", `{"é":1}`},
		"only a byte order mark":     {"\ufeff", "", ""},
		"empty":                      {"", "application/json; charset=utf-16", ""},
		"one byte":                   {"7", "", "7"},
		"UTF-8, declared":            {`{"é":1}`, "application/json; charset=UTF-8", `{"é":1}`},
		"ASCII, declared as Latin 1": {query, "application/json;charset=ISO-8859-1", query},
	} {
		if got, err := Text([]byte(c.body), c.contentType); err != nil || string(got) != c.text {
			t.Errorf("%s: got %q, %v, want %q", name, got, err, c.text)
		}
	}
}
