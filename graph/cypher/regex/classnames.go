package regex

import (
	"fmt"
	"strings"
	"unicode"
)

const (
	letters    = `\p{L}\p{Nl}`
	casedASCII = "a-zA-Z"
	cased      = `\p{Lu}\p{Ll}\p{Lt}`
	whiteSpace = `\t-\r\x85\p{Z}`
	horizontal = `\t \xa0\x{1680}\x{180e}\x{2000}-\x{200a}\x{202f}\x{205f}\x{3000}`
	vertical   = `\v\f` + lineEnds
)

// posixClasses has classes as they are written in brackets: for ASCII, and with the flag U.
var posixClasses = map[string][2]string{
	"Lower": {"a-z", `\p{Ll}`}, "Upper": {"A-Z", `\p{Lu}`}, "Alpha": {casedASCII, letters}, "Digit": {"0-9", `\p{Nd}`},
	"Alnum": {"a-zA-Z0-9", letters + `\p{Nd}`}, "Punct": {"!-/:-@\\[-`{-~", `\p{P}`}, "Graph": {"!-~", `\p{L}\p{M}\p{N}\p{P}\p{S}`},
	"Print": {" -~", `\p{L}\p{M}\p{N}\p{P}\p{S}\p{Zs}`}, "Blank": {` \t`, `\t\p{Zs}`}, "Cntrl": {`\x00-\x1f\x7f`, `\p{Cc}`},
	"XDigit": {"0-9a-fA-F", `a-fA-F\p{Nd}`}, "Space": {` \t-\r`, whiteSpace}, "ASCII": {`\x00-\x7f`, `\x00-\x7f`},
	"word": {"a-zA-Z_0-9", letters + `\p{M}\p{Nd}\p{Pc}\x{200c}\x{200d}`}, "vertical": {vertical, vertical}, "horizontal": {horizontal, horizontal},
}

// properties has Unicode's binary properties and the methods of Java's Character, in lower case.
var properties = map[string]string{
	"isalphabetic": letters, "isletter": `\p{L}`, "isdigit": `\p{Nd}`, "islowercase": `\p{Ll}`, "isuppercase": `\p{Lu}`, "istitlecase": `\p{Lt}`,
	"ispunctuation": `\p{P}`, "iscontrol": `\p{Cc}`, "iswhite_space": whiteSpace, "iswhitespace": whiteSpace,
	"javalowercase": `\p{Ll}`, "javauppercase": `\p{Lu}`, "javadigit": `\p{Nd}`, "javaletter": `\p{L}`, "javaletterordigit": `\p{L}\p{Nd}`,
	"javaalphabetic": letters, "javaspacechar": `\p{Z}`,
	"javawhitespace": `\t-\r\x1c-\x20\x{1680}\x{2000}-\x{2006}\x{2008}-\x{200a}\x{2028}\x{2029}\x{205f}\x{3000}`,
}

// blocks has the first and last character of the Unicode blocks that queries name, in lower case and without separators.
var blocks = map[string][2]rune{
	"basiclatin": {0, 0x7f}, "latin1supplement": {0x80, 0xff}, "latinextendeda": {0x100, 0x17f}, "latinextendedb": {0x180, 0x24f},
	"ipaextensions": {0x250, 0x2af}, "spacingmodifierletters": {0x2b0, 0x2ff}, "combiningdiacriticalmarks": {0x300, 0x36f},
	"greek": {0x370, 0x3ff}, "greekandcoptic": {0x370, 0x3ff}, "cyrillic": {0x400, 0x4ff}, "armenian": {0x530, 0x58f}, "hebrew": {0x590, 0x5ff},
	"arabic": {0x600, 0x6ff}, "devanagari": {0x900, 0x97f}, "bengali": {0x980, 0x9ff}, "tamil": {0xb80, 0xbff}, "telugu": {0xc00, 0xc7f},
	"thai": {0xe00, 0xe7f}, "lao": {0xe80, 0xeff}, "tibetan": {0xf00, 0xfff}, "myanmar": {0x1000, 0x109f}, "georgian": {0x10a0, 0x10ff},
	"hanguljamo": {0x1100, 0x11ff}, "ethiopic": {0x1200, 0x137f}, "khmer": {0x1780, 0x17ff}, "latinextendedadditional": {0x1e00, 0x1eff},
	"greekextended": {0x1f00, 0x1fff}, "generalpunctuation": {0x2000, 0x206f}, "currencysymbols": {0x20a0, 0x20cf}, "arrows": {0x2190, 0x21ff},
	"mathematicaloperators": {0x2200, 0x22ff}, "miscellaneoussymbols": {0x2600, 0x26ff}, "dingbats": {0x2700, 0x27bf},
	"cjksymbolsandpunctuation": {0x3000, 0x303f}, "hiragana": {0x3040, 0x309f}, "katakana": {0x30a0, 0x30ff},
	"cjkunifiedideographsextensiona": {0x3400, 0x4dbf}, "cjkunifiedideographs": {0x4e00, 0x9fff}, "hangulsyllables": {0xac00, 0xd7af},
	"privateusearea": {0xe000, 0xf8ff}, "cjkcompatibilityideographs": {0xf900, 0xfaff}, "variationselectors": {0xfe00, 0xfe0f},
	"halfwidthandfullwidthforms": {0xff00, 0xffef}, "miscellaneoussymbolsandpictographs": {0x1f300, 0x1f5ff}, "emoticons": {0x1f600, 0x1f64f},
	"transportandmapsymbols": {0x1f680, 0x1f6ff}, "supplementalsymbolsandpictographs": {0x1f900, 0x1f9ff},
}

var separators = strings.NewReplacer(" ", "", "_", "", "-", "")

// addNamed adds the class of \p{name} or \P{name}.
func (t *translator) addNamed(c *class, name string, negated bool) error {
	name, inverted := strings.CutPrefix(name, "^") // as in Go
	inside := t.named(name)
	negated = negated != inverted
	if t.ignoreCase {
		switch inside {
		case "a-z", "A-Z":
			inside = casedASCII
		case `\p{Lu}`, `\p{Ll}`, `\p{Lt}`:
			inside = cased
		}
	}
	switch {
	case inside == "":
		return fmt.Errorf("unknown or unsupported class of characters %.40q", name)
	case !negated:
		c.plain = append(c.plain, inside...)
	case strings.HasPrefix(inside, `\p`) && strings.Count(inside, `\`) == 1:
		c.plain = append(c.plain, `\P`+inside[2:]...)
	default:
		c.pieces = append(c.pieces, "[^"+inside+"]")
	}
	return nil
}

// named returns a class as it is written in brackets, or "".
func (t *translator) named(name string) string {
	plain, is := strings.CutPrefix(name, "Is")
	if forms, ok := posixClasses[plain]; ok && (is || t.unicodeClasses) {
		return forms[1]
	} else if ok {
		return forms[0]
	}
	if inside, ok := properties[strings.ToLower(name)]; ok {
		return inside
	}
	for _, prefix := range []string{"In", "block=", "blk="} {
		if rest, ok := strings.CutPrefix(name, prefix); ok {
			if block, ok := blocks[strings.ToLower(separators.Replace(rest))]; ok {
				return string(appendRange(nil, block[0], block[1]))
			}
		}
	}
	for _, prefix := range []string{"script=", "sc=", "general_category=", "gc="} {
		plain = strings.TrimPrefix(plain, prefix)
	}
	if unicode.Categories[plain] != nil || unicode.CategoryAliases[plain] != "" || unicode.Scripts[plain] != nil || plain == "Any" {
		return `\p{` + plain + `}`
	}
	for script := range unicode.Scripts {
		if strings.EqualFold(script, plain) {
			return `\p{` + script + `}`
		}
	}
	return ""
}
