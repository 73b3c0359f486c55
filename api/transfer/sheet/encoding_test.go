package sheet

import (
	"io"
	"strings"
	"testing"
	"testing/iotest"
)

func TestDecode_FollowsTheEncodingStandard(t *testing.T) {
	for _, c := range []struct{ names, text, want string }{
		{"utf-8 unicode-1-1-utf-8 windows-1252 shift_jis cp850 utf-16", "\xef\xbb\xbfé", "é"},
		{"utf-16 unicode ucs-2 utf-16be latin1", "\xff\xfea\x00", "a"},
		{"gbk cp936 gb18030", "\x81\x39\xee\x39\x80", "㐀€"},
		{"unicodefffe utf-16le gbk", "\xfe\xff\x00a", "a"},
		{"utf-16le UTF16LE utf-16", "\x2d\x4e", "中"},
		{"utf-16be", "\x4e\x2d", "中"},
		{"gb18030", "\x84\x31\x95\x33a", "a"},
		{"latin1 latin-1 ISO_8859-1 iso-8859-1 us-ascii cp1252", "\x80\x81\xe9", "€\u0081é"},
		{"us-ascii US_ASCII ascii", "a,é€", "a,é€"},
		{"us-ascii ascii", "\xe9\xe9\xe9\xe9\xe9", "ééééé"},
		{"us-ascii utf-8 utf-16", "a\x00\xe9\x00", "aé"},
		{"utf-16 utf-16le utf-16be", "id,name\n1,é\n", "id,name\n1,é\n"},
		{"utf-16", "\x2d\x4e,\x00", "中,"},
		{"iso-8859-9", "\x80\xfe", "€ş"},
		{"cp932 CP-932", "\x87\x40\x93\xfa", "①日"},
		{"cp936", "\xd6\xd0\x80", "中€"},
		{"cp949", "\x8c\x63", "똠"},
		{"cp850 cp437", "\x82", "é"},
		{"windows-1253", "a\xaa", "!"},
		{"shift_jis", "a\x93", "!"},
	} {
		for name := range strings.FieldsSeq(c.names) {
			r, err := Decode(iotest.OneByteReader(strings.NewReader(c.text)), name, func(string) {})
			if err != nil {
				t.Fatal(err)
			}
			if got, err := io.ReadAll(r); (err != nil) != (c.want == "!") || err == nil && string(got) != c.want {
				t.Errorf("%q in %s: got %q and %v, want %q", c.text, name, got, err, c.want)
			}
		}
	}
}
