package input

import (
	"bufio"
	"encoding/binary"
	"io"
	"strings"
	"testing"
	"testing/iotest"
	"unicode/utf16"
	"unicode/utf8"
)

// utf16Of encodes a text in UTF-16.
func utf16Of(text string, order binary.AppendByteOrder) string {
	var out []byte
	for _, unit := range utf16.Encode([]rune(text)) {
		out = order.AppendUint16(out, unit)
	}
	return string(out)
}

// Programs write a line and wait for the response.
func TestNewReader_DoesNotReadAhead(t *testing.T) {
	for _, mark := range []string{"", "\xef\xbb\xbf"} {
		in, program := io.Pipe()
		lines := bufio.NewReader(NewReader(in))
		for _, line := range []string{mark + ":begin\n", "\n", "RETURN 1;\n"} {
			go func() { _, _ = io.WriteString(program, line) }()
			if got, err := lines.ReadString('\n'); err != nil || got != strings.TrimPrefix(line, mark) {
				t.Errorf("got %q, %v; want %q", got, err, strings.TrimPrefix(line, mark))
			}
		}
	}
}

// wantRead compares the text of a reader, or else its error, in several ways of reading.
func wantRead(t *testing.T, f Format, saved, want string) {
	t.Helper()
	for how, in := range map[string]io.Reader{
		"in one read": strings.NewReader(saved), "byte by byte": iotest.OneByteReader(strings.NewReader(saved)),
		"data with EOF": iotest.DataErrReader(strings.NewReader(saved)),
	} {
		r, err := f.NewReader(in)
		if err != nil {
			t.Fatal(err)
		}
		got, err := io.ReadAll(r)
		if err == nil && string(got) != want || err != nil && (want == "" || !strings.HasPrefix(err.Error(), want)) || !utf8.Valid(got) {
			t.Errorf("%.40q as %+v, %s: got %.40q and %v, want %.40q", saved, f, how, got, err, want)
		}
	}
}

func TestReader_FollowsTheMarkAndGuessesNothing(t *testing.T) {
	const query = "RETURN 'é€😀' AS x;\r\n"
	little, big := utf16Of(query, binary.LittleEndian), utf16Of(query, binary.BigEndian)
	long := strings.Repeat("é\ufffd\n", 5000)
	for saved, want := range map[string]string{
		query: query, "\ufeff" + query: query, "\xff\xfe" + little: query, "\xfe\xff" + big: query,
		"": "", "\ufeff": "", "\xff\xfe": "", "x": "x", "\n": "\n", long: long, "\ufeff" + long: long,

		little:                          "line 1 has a NUL",
		big:                             "line 1 has a NUL",
		"\xff\xfe\x00\x00x\x00\x00\x00": "line 1 has a NUL",
		query + "R\x00E\x00":            "line 2 has a NUL",
		"\xff\xfe\x3d\xd8x\x00":         "line 1 has bytes that are not UTF-16",
		"\xff\xfe\n\x00\x3d\xd8":        "line 2 has bytes that are not UTF-16",
		"\xff\xfex\x00\n":               "line 1 has bytes that are not UTF-16",
		"id,name\n1,\xa3ukasz\n":        "line 2 is not UTF-8: name the file's encoding, as in --encoding",
		"a\rb\rcaf\xe9":                 "line 3 is not UTF-8",
		"\ufeffa\r\ncaf\xc3":            "line 2 is not UTF-8",
		long + "\xe9\n" + long:          "line 5001 is not UTF-8",
	} {
		wantRead(t, Format{}, saved, want)
	}
	wantRead(t, Format{AllowNUL: true}, "a\x00b", "a\x00b")
}

func TestFormat_ReadsTheNamedEncoding(t *testing.T) {
	for _, c := range []struct{ names, text, want string }{
		{"utf-8 unicode-1-1-utf-8 windows-1252 shift_jis cp850 utf-16", "\xef\xbb\xbfé", "é"},
		{"utf-16 unicode ucs-2 utf-16be latin1", "\xff\xfea\x00", "a"},
		{"unicodefffe utf-16le gbk", "\xfe\xff\x00a", "a"},
		{"windows-1250 cp1250", "\xa3ukasz Wa\xb3\xeasa", "Łukasz Wałęsa"},
		{"gbk cp936 gb18030", "\x81\x39\xee\x39\x80", "㐀€"},
		{"utf-16le UTF16LE utf-16", "\x2d\x4e,\x00", "中,"},
		{"utf-16be", "\x4e\x2d\xff\xfd", "中\ufffd"},
		{"utf-16le utf-8", "\xff\xfea\x00\xfd\xff", "a\ufffd"},
		{"utf-16le", "\xfd\xff\x3d\xd8x\x00", "line 1 has bytes that are not"},
		{"windows-1253", "\xff\xfd", "line 1 has bytes that are not"},
		{"gb18030", "\x84\x31\x95\x33a", "a"},
		{"latin1 latin-1 ISO_8859-1 iso-8859-1 cp1252", "\x80\xe9", "€é"},
		{"us-ascii US_ASCII ascii utf8", "a,é€\ufffd", "a,é€\ufffd"},
		{"iso-8859-9", "\x80\xfe", "€ş"},
		{"cp932 CP-932", "\x87\x40\x93\xfa", "①日"},
		{"cp949", "\x8c\x63", "똠"},
		{"cp850 cp437", "\x82", "é"},
		{"us-ascii utf-8", "caf\xe9s", "line 1 is not UTF-8"},
		{"windows-1252", "\xef\xbb\xbfcaf\xe9s", "line 1 is not UTF-8"},
		{"windows-1252", "a\x00b\x00", "line 1 has a NUL"},
		{"windows-1253", "a\n\xaa", "line 2 has bytes that are not windows-1253"},
		{"shift_jis", "a\x93", "line 1 has bytes that are not shift_jis"},
		{"gbk", "ab\n\xff", "line 2 has bytes that are not gbk"},
	} {
		for name := range strings.FieldsSeq(c.names) {
			wantRead(t, Format{Encoding: name}, c.text, c.want)
		}
	}
	for _, name := range []string{"klingon", "utf-32", "iso-2022-kr"} {
		if _, err := (Format{Encoding: name}).NewReader(nil); err == nil {
			t.Errorf("%s was accepted", name)
		}
	}
}
