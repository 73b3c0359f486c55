package sheet

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	textencoding "golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/htmlindex"
	"golang.org/x/text/transform"

	"github.com/hivellm/nexus/api/input"
)

// windowBytes is how much text, from the first byte that is not ASCII, decides between UTF-8 and Windows-1252.
const windowBytes = 64 << 10

// Decode returns a text as UTF-8 without a byte order mark. Without the name of an encoding it tells UTF-8, UTF-16 and Windows-1252
// apart. As in the Encoding Standard, a mark of UTF-8 or UTF-16 overrides the name. A text in UTF-8 is also recognized under the name
// of ASCII or UTF-16, which it cannot be in.
func Decode(r io.Reader, encoding string, note func(string)) (io.Reader, error) {
	if Fold(encoding) == "" {
		return &detector{in: bufio.NewReaderSize(input.NewReader(r), windowBytes), note: note}, nil
	}
	known := encodingNamed(encoding)
	if known == nil {
		return nil, fmt.Errorf("the encoding %q is not supported: use a name that browsers know, such as utf-8, windows-1251, shift_jis or gbk, or cp850", encoding)
	}
	if slices.Contains(asciiNames, Fold(encoding)) {
		return &detector{in: bufio.NewReaderSize(input.NewReader(r), windowBytes), note: note, western: true}, nil
	}
	in := bufio.NewReader(r)
	mark, _ := in.Peek(len(utf8Mark)) // the next read repeats an error
	marked := string(mark) == utf8Mark || bytes.HasPrefix(mark, []byte("\xff\xfe")) || bytes.HasPrefix(mark, []byte("\xfe\xff"))
	name, _ := htmlindex.Name(known) // "" for a DOS code page
	switch {
	case marked && !strings.HasPrefix(name, "utf-"):
		note(fmt.Sprintf("it begins with a byte order mark, so it is read as Unicode, and not as %s", encoding))
		fallthrough
	case marked, name == "utf-8", len(mark) > 1 && strings.HasPrefix(name, "utf-16") && (mark[0] == 0) != (mark[1] == 0): // ASCII shows the order
		return input.NewReader(in), nil
	case strings.HasPrefix(name, "utf-16") && hasNarrowSeparators(in):
		note(fmt.Sprintf("its separators have one byte, so it is read as UTF-8, and not as %s", encoding))
		return in, nil
	case name == "utf-16be":
		return input.NewReader(io.MultiReader(strings.NewReader("\xfe\xff"), in)), nil
	case name == "utf-16le":
		return input.NewReader(io.MultiReader(strings.NewReader("\xff\xfe"), in)), nil
	case name == "gbk": // the standard has one decoder for both
		known = encodingNamed("gb18030")
	}
	var decoder transform.Transformer = known.NewDecoder()
	if table, ok := known.(*charmap.Charmap); ok {
		decoder = singleBytes{table: table}
	}
	return &unmarked{in: bufio.NewReader(transform.NewReader(in, strict{decoder, encoding}))}, nil
}

const utf8Mark = "\xef\xbb\xbf"

// asciiNames are the standard's names of ASCII, folded. It reads them as Windows-1252, but tools also report UTF-8 as ASCII if the
// part that they look at is.
var asciiNames = []string{"usascii", "ascii", "ansix341968"}

// hasNarrowSeparators reports whether a text begins with separators and without a zero byte, which each has in UTF-16.
func hasNarrowSeparators(in *bufio.Reader) bool {
	head, _ := in.Peek(in.Size()) // the next read repeats an error
	return !bytes.Contains(head, []byte{0}) && bytes.ContainsAny(head, "\r\n,;:|\t")
}

// codePages are the names under which Windows and Python know encodings of the standard.
var codePages = map[string]string{"cp874": "windows-874", "cp932": "shift_jis", "cp936": "gbk", "cp949": "euc-kr", "cp950": "big5"}

// encodingNamed finds an encoding of the standard, or another one of single bytes, also if the name has other hyphens; nil for none.
func encodingNamed(name string) textencoding.Encoding {
	folded := Fold(name)
	hyphenated := strings.NewReplacer("utf16", "utf-16", "usascii", "us-ascii").Replace(folded)
	for _, label := range []string{name, codePages[folded], folded, hyphenated} {
		if known, err := htmlindex.Get(label); err == nil && known != textencoding.Replacement {
			return known
		}
	}
	folded = strings.NewReplacer("cp125", "windows125", "cp", "ibmcodepage").Replace(folded)
	for _, known := range charmap.All {
		if Fold(fmt.Sprint(known)) == folded {
			return known
		}
	}
	return nil
}

// singleBytes decodes by a table. A byte from 0x80 to 0x9F that the table lacks is that control character, as the standard has it.
type singleBytes struct {
	transform.NopResetter
	table *charmap.Charmap
}

// Transform implements transform.Transformer.
func (s singleBytes) Transform(to, from []byte, _ bool) (written, read int, err error) {
	for ; read < len(from); read++ {
		r := s.table.DecodeByte(from[read])
		if r == utf8.RuneError && from[read] <= 0x9f {
			r = rune(from[read])
		}
		if utf8.RuneLen(r) > len(to)-written {
			return written, read, transform.ErrShortDst
		}
		written += utf8.EncodeRune(to[written:], r)
	}
	return written, read, nil
}

// unmarked drops the byte order mark of a decoded text, as GB 18030 has one.
type unmarked struct {
	in    *bufio.Reader
	begun bool
}

// Read implements io.Reader.
func (u *unmarked) Read(p []byte) (int, error) {
	if !u.begun {
		u.begun = true
		if mark, _ := u.in.Peek(len(utf8Mark)); string(mark) == utf8Mark { // the next read repeats an error
			_, _ = u.in.Discard(len(mark)) // they are buffered
		}
	}
	return u.in.Read(p)
}

// strict is a decoder that fails where it would write a replacement character.
type strict struct {
	transform.Transformer
	name string
}

// Transform implements transform.Transformer.
func (s strict) Transform(to, from []byte, atEOF bool) (written, read int, err error) {
	written, read, err = s.Transformer.Transform(to, from, atEOF)
	if at := bytes.Index(to[:written], []byte(string(utf8.RuneError))); at >= 0 {
		return at, read, fmt.Errorf("the text has bytes that are not %s: name its encoding with --encoding, or save it as UTF-8", s.name)
	}
	return written, read, err
}

// Fold returns the letters and digits of a name in lower case, so that "Order ID" equals "order_id".
func Fold(name string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return unicode.ToLower(r)
		}
		return -1
	}, name)
}

// detector passes ASCII on, and decides at the first other byte.
type detector struct {
	in      *bufio.Reader
	note    func(string)
	decided io.Reader
	// western is set if what is not UTF-8 is known to be Windows-1252.
	western bool
}

// Read implements io.Reader.
func (d *detector) Read(p []byte) (int, error) {
	if d.decided != nil {
		return d.decided.Read(p)
	}
	if _, err := d.in.Peek(1); err != nil {
		return 0, err
	}
	ahead, _ := d.in.Peek(min(len(p), d.in.Buffered()))
	if plain := asciiPrefix(ahead); plain > 0 || len(p) == 0 {
		return d.in.Read(p[:plain])
	}
	if err := d.decide(); err != nil {
		return 0, err
	}
	return d.decided.Read(p)
}

// asciiPrefix returns how many bytes of ASCII a text begins with.
func asciiPrefix(text []byte) (n int) {
	for n+8 <= len(text) && binary.LittleEndian.Uint64(text[n:])&0x8080808080808080 == 0 {
		n += 8
	}
	for n < len(text) && text[n] < utf8.RuneSelf {
		n++
	}
	return n
}

func (d *detector) decide() error {
	window, err := d.in.Peek(windowBytes)
	if err != nil && err != io.EOF {
		return err
	}
	valid, invalid, run, longest := 0, 0, 0, 0
	for rest := window; len(rest) > 0; {
		_, size := utf8.DecodeRune(rest)
		switch run += size; {
		case size > 1:
			valid++
		case rest[0] >= utf8.RuneSelf:
			invalid++
		default:
			run = 0
		}
		longest, rest = max(longest, run), rest[size:]
	}
	switch {
	case valid >= invalid:
		d.decided = d.in
	case d.western:
		d.decided = transform.NewReader(d.in, singleBytes{table: charmap.Windows1252})
	case longest >= 4: // western words have fewer accents in a row
		return errors.New("the text is neither UTF-8, UTF-16 nor Windows-1252: save it as UTF-8, or name its encoding, as in --encoding windows-1251")
	default:
		line, _, _ := bytes.Cut(window, []byte("\n"))
		sample, _ := charmap.Windows1252.NewDecoder().Bytes(line) // every byte has a character
		d.note(fmt.Sprintf("not UTF-8, so read as Windows-1252, as in %.20q; --encoding names another", sample))
		d.decided = charmap.Windows1252.NewDecoder().Reader(d.in)
	}
	return nil
}
