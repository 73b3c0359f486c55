package input

import (
	"cmp"
	"fmt"
	"strings"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/htmlindex"
	"golang.org/x/text/encoding/ianaindex"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// aliases maps names, in lower case and without hyphens and underscores, to those of the Encoding Standard. They are the spellings
// of Windows and Python. ASCII is read as UTF-8, which contains it, and not as Windows-1252, which would accept any byte.
var aliases = map[string]string{
	"ascii": "utf-8", "usascii": "utf-8", "ansix3.41968": "utf-8", "utf8sig": "utf-8",
	"utf16": "utf-16", "utf16le": "utf-16le", "utf16be": "utf-16be", "latin1": "latin1",
	"cp874": "windows-874", "cp932": "shift_jis", "cp936": "gbk", "cp949": "euc-kr", "cp950": "big5",
}

// labelOf returns the name that the Encoding Standard or IANA has for an encoding.
func labelOf(name string) string {
	return cmp.Or(aliases[strings.NewReplacer("-", "", "_", "").Replace(strings.ToLower(name))], name)
}

func isUTF16(name string) bool {
	named, err := htmlindex.Get(labelOf(name))
	if err != nil {
		return false
	}
	canonical, _ := htmlindex.Name(named) // every encoding of the index has one
	return strings.HasPrefix(canonical, "utf-16")
}

// decoderOf returns the decoder for a name of the Encoding Standard or of IANA, which has the code pages of DOS.
func decoderOf(name string) (transform.Transformer, error) {
	if name == "" {
		return transform.Nop, nil
	}
	label := labelOf(name)
	named, err := htmlindex.Get(label)
	if err != nil {
		named, err = ianaindex.IANA.Encoding(label)
	}
	switch {
	case err != nil || named == nil || named == encoding.Replacement:
		return nil, fmt.Errorf("the encoding %q is not supported: use a name that browsers know, such as utf-8, windows-1251, shift_jis or gbk, or cp850", name)
	case named == unicode.UTF8:
		return transform.Nop, nil
	case named == simplifiedchinese.GBK || named == simplifiedchinese.GB18030:
		// The standard has one decoder for both. GB 18030 has a byte order mark of its own, which is dropped once it is decoded.
		return transform.Chain(simplifiedchinese.GB18030.NewDecoder(), unicode.BOMOverride(transform.Nop)), nil
	}
	return named.NewDecoder(), nil
}
