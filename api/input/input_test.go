package input

import (
	"bufio"
	"encoding/binary"
	"io"
	"strings"
	"testing"
	"testing/iotest"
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

func TestNewReader_Encodings(t *testing.T) {
	const query = "RETURN 'é€😀' AS x;\r\n"
	little, big := utf16Of(query, binary.LittleEndian), utf16Of(query, binary.BigEndian)
	for name, c := range map[string]struct{ saved, text string }{
		"UTF-8":                         {query, query},
		"UTF-8 with a mark":             {"\xef\xbb\xbf" + query, query},
		"UTF-16LE with a mark":          {"\xff\xfe" + little, query},
		"UTF-16BE with a mark":          {"\xfe\xff" + big, query},
		"UTF-16LE without a mark":       {little, query},
		"UTF-16BE without a mark":       {big, query},
		"empty":                         {"", ""},
		"only a mark":                   {"\xef\xbb\xbf", ""},
		"only a UTF-16 mark":            {"\xff\xfe", ""},
		"a letter":                      {"x", "x"},
		"a line end":                    {"\n", "\n"},
		"two marks, from joined files":  {"\xef\xbb\xbf\xef\xbb\xbfx", "\ufeffx"},
		"high surrogate, then a letter": {"\xff\xfe\x3d\xd8x\x00", invalidSurrogate + "x"},
		"high surrogate at the end":     {"\xff\xfex\x00\x3d\xd8", "x" + invalidSurrogate},
		"low surrogate":                 {"\xff\xfe\x00\xdex\x00", invalidSurrogate + "x"},
		"an odd byte":                   {"\xff\xfex\x00\n", "x" + invalidSurrogate},
		"Latin-1 stays unchanged":       {"RETURN 'caf\xe9'", "RETURN 'caf\xe9'"},
	} {
		for how, in := range map[string]io.Reader{
			"in one read": strings.NewReader(c.saved), "byte by byte": iotest.OneByteReader(strings.NewReader(c.saved)),
			"data with EOF": iotest.DataErrReader(strings.NewReader(c.saved)),
		} {
			if got, err := io.ReadAll(NewReader(in)); err != nil || string(got) != c.text {
				t.Errorf("%s, %s: got %q, %v; want %q", name, how, got, err, c.text)
			}
		}
	}
	for _, wide := range []string{"\xff\xfe\x00\x00x\x00\x00\x00", "\x00\x00\xfe\xff\x00\x00\x00x"} {
		if _, err := Decode([]byte(wide)); err == nil || !strings.Contains(err.Error(), "UTF-32") {
			t.Errorf("Decode(%q): got %v, want an error about UTF-32", wide, err)
		}
	}
}

// Programs write a line and wait for the response.
func TestNewReader_DoesNotReadAhead(t *testing.T) {
	for _, mark := range []string{"", "\xef\xbb\xbf"} {
		in, program := io.Pipe()
		lines := bufio.NewReader(NewReader(in))
		for _, line := range []string{mark + "\n", "RETURN 1;\n"} {
			go func() { _, _ = io.WriteString(program, line) }()
			if got, err := lines.ReadString('\n'); err != nil || got != strings.TrimPrefix(line, mark) {
				t.Errorf("got %q, %v; want %q", got, err, strings.TrimPrefix(line, mark))
			}
		}
	}
}

func TestCheck_NamesPlaceAndCause(t *testing.T) {
	for text, want := range map[string]string{
		"RETURN 'é' AS `日本`":                "",
		"RETURN\r\n 'caf\xe9 au lait'":      `line 2, column 6 has the invalid byte E9 ("café" in Windows-1252)`,
		"RETURN '\x8010'":                   `column 9 has the invalid byte 80 ("€10"`,
		"RETURN 'caf\xc3":                   "column 12 ends in the middle of a UTF-8 character",
		"RETURN '" + invalidSurrogate + "'": "column 9 has an unpaired UTF-16 surrogate",
		"RETURN 1;\nR\x00E\x00T\x00;\x00":   "changes to UTF-16 at line 2, column 1",
		"RETURN '\x00'":                     "",
	} {
		if err := Check(text); (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("Check(%q): got %v, want %q", text, err, want)
		}
	}
}
