package sheet

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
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

// Decode returns a text as UTF-8. Without the name of an encoding it tells UTF-8, UTF-16 and Windows-1252 apart.
func Decode(r io.Reader, encoding string, note func(string)) (io.Reader, error) {
	switch name := strings.NewReplacer("cp125", "windows125", "cp", "ibmcodepage", "latin1", "iso88591").Replace(Fold(encoding)); name {
	case "":
		return &detector{in: bufio.NewReaderSize(input.NewReader(r), windowBytes), note: note}, nil
	case "usascii", "utf8", "utf16", "utf16le", "utf16be":
		return input.NewReader(r), nil
	default:
		for _, known := range charmap.All {
			if Fold(fmt.Sprint(known)) == name {
				return known.NewDecoder().Reader(r), nil
			}
		}
	}
	if known, err := htmlindex.Get(encoding); err == nil && known != textencoding.Replacement {
		return transform.NewReader(r, strict{known.NewDecoder(), encoding}), nil
	}
	return nil, fmt.Errorf("the encoding %q is not supported: use a name that browsers know, such as utf-8, windows-1251, shift_jis or gbk, or cp850", encoding)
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
