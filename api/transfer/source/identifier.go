package source

import (
	"cmp"
	"fmt"
	"io"
	"math/bits"
	"regexp"
	"slices"
	"strings"

	"github.com/hivellm/nexus/api/transfer/sheet"
	"github.com/hivellm/nexus/graph/value"
)

// 3.1 and 3.10 are one number and two versions. An identifier, by its role or by its name, is therefore text if reading it as a number
// would lose that difference. Any other column stays numeric, with a note.

// Words with which the name of a column ends. identifierWords name nothing else; referenceWords may also name a quantity, and
// count only if two values would become equal. numberingWords name an identifier if they are the whole name.
var (
	numberingWords  = strings.Fields("release build rev section chapter clause paragraph edition wbs icd")
	identifierWords = strings.Fields("id ids uid identifier key code version versions ver semver revision sku firmware")
	referenceWords  = strings.Fields("release build rev no nr num number ref reference section chapter clause paragraph article item part tag model " +
		"name label edition wbs icd isbn zip postcode serial nummer")
	nameWord = regexp.MustCompile(`\p{Lu}?\p{Ll}+|\p{Lu}+`)
)

// namedLike reports whether a name ends with one of the words, or begins with "version". A price per item is no item.
func namedLike(name string, words []string) bool {
	found := nameWord.FindAllString(name, -1)
	if slices.ContainsFunc(found, func(word string) bool { return strings.EqualFold(word, "per") }) && !strings.EqualFold(found[0], "per") {
		return false
	}
	return found != nil && (slices.Contains(words, strings.ToLower(found[len(found)-1])) || strings.EqualFold(found[0], "version"))
}

// spellings notes how the numbers of a column are written, to tell without keeping them whether two may be equal.
type spellings struct {
	// lengths has, for each number of decimals without the zeros at their end, a bit for each number of decimals as written.
	lengths [16]uint16
	// padded is the first number like 3.10. irregular is set if one has an exponent, groups or more digits than a double.
	padded    string
	irregular bool
}

// decimals counts the digits after the last mark of what may be a number: all, and those before the zeros at their end.
func decimals(text string) (written, significant int) {
	for at := len(text) - 1; at >= 0; at-- {
		switch b := text[at]; {
		case b == '.', b == ',':
			return written, significant
		case b < '0', b > '9':
			return 0, 0
		case b != '0', significant > 0:
			significant++
		}
		written++
	}
	return 0, 0
}

func isPadded(text string) bool {
	written, significant := decimals(text)
	return significant > 0 && written > significant
}

func (s *spellings) add(text string) {
	if text[0] > '9' {
		return
	}
	written, significant := decimals(text)
	if written < len(s.lengths) {
		s.lengths[significant] |= 1 << written
	}
	if s.padded == "" && significant > 0 && written > significant {
		s.padded = fmt.Sprintf("%.40s", text)
	}
	s.irregular = s.irregular || written > 0 && len(text) > len(s.lengths) || text[0] == '.' || text == "-0" ||
		strings.ContainsFunc(text, func(r rune) bool { return r > '9' || r < '-' })
}

// vary reports whether numbers with the same significant decimals are written with different numbers of zeros.
func (s *spellings) vary() bool {
	return slices.ContainsFunc(s.lengths[:], func(lengths uint16) bool { return bits.OnesCount16(lengths) > 1 })
}

// uniform reports whether all numbers with a decimal mark are written with the same number of decimals.
func (s *spellings) uniform() bool {
	var all uint16
	for _, lengths := range s.lengths {
		all |= lengths
	}
	return bits.OnesCount16(all>>1) <= 1
}

// join adds what is known of the same column in another file.
func (s *spellings) join(other *spellings) {
	for i, lengths := range other.lengths {
		s.lengths[i] |= lengths
	}
	s.padded, s.irregular = cmp.Or(s.padded, other.padded), s.irregular || other.irregular
}

// refers reports whether a column names the nodes of relationships.
func (t *table) refers(c *column) bool {
	return c == t.from || c == t.to || slices.ContainsFunc(t.links, func(l *column) bool { return l.at == c.at })
}

func (t *table) hasKeys(c *column) bool { return c == t.key || t.refers(c) }

// settleValues decides what depends on both the cells and the role of a column, for all formats.
func (t *table) settleValues() error {
	var suspects []*suspect
	mergeKey := t.column(t.mergeKey())
	for _, c := range t.columns {
		if c.declared || c.property == "" {
			continue
		}
		revenue := sheet.Fold(c.name) == "rev" && c.spellings.uniform() // otherwise a revision
		numbering := slices.Contains(numberingWords, sheet.Fold(c.name)) && !revenue
		c.identifier = t.hasKeys(c) || c == mergeKey || namedLike(c.name, identifierWords) || numbering
		distinct := c.identifier || namedLike(c.name, referenceWords)
		if t.typed != nil {
			t.settleKinds(c)
		}
		if t.refers(c) && c != t.key && !t.createsEnds { // 1 and 1.0 name one node, unless the keys say otherwise
			distinct = false
		}
		switch fractions := c.typ.Kind == value.KindFloat || c.kinds.counts[value.KindFloat] > 0; {
		case c.asWritten, !isNumber(c.typ.Kind) && c.kinds.numbers() == 0:
		case c.identifier && fractions && c.spellings.padded != "":
			t.keepAsWritten(c, "it is an identifier, and "+c.spellings.padded+" would lose its last digit as a number")
		case distinct && (c.spellings.vary() || c.spellings.irregular), fractions && t.typed == nil && c.spellings.vary():
			if c.seen == nil {
				c.seen = map[string]string{}
				defer func() { c.seen = nil }()
			}
			suspects = append(suspects, &suspect{column: c, distinct: distinct})
		case revenue && fractions && c.spellings.padded != "":
			t.note("%s is a double, so %s loses its last digit; --column %[1]s:string keeps it", c.name, c.spellings.padded)
		}
	}
	if err := t.settleSuspects(suspects); err != nil {
		return err
	}
	for _, c := range t.columns {
		if t.typed == nil && !c.declared && c.typ.Kind == value.KindFloat && c.tally.AllWhole() {
			t.note("%s is a double, because its whole numbers are written like 12.0; --column %[1]s:long reads them as integers", c.name)
		}
	}
	t.typeLinks()
	return nil
}

func (t *table) keepAsWritten(c *column, why string) {
	number := "double"
	if c.typ.Kind != value.KindFloat && c.kinds.counts[value.KindFloat] == 0 {
		number = "long"
	}
	c.asWritten, c.typ = true, stringType
	t.note("%s is text, because %s; --column %[1]s:%[3]s converts it", c.name, why, number)
}

// suspect is a column in which two spellings may be one number.
type suspect struct {
	*column
	distinct bool   // they must stay different
	equal    string // two that were found
	partial  bool   // seen lacks some
}

// A table remembers up to maxSpellings numbers, of about spellingBytes each.
const maxSpellings, spellingBytes = 1 << 14, 160

func (t *table) settleSuspects(suspects []*suspect) error {
	if suspects == nil {
		return nil
	}
	if err := t.findEqual(suspects); err != nil {
		return err
	}
	for _, s := range suspects {
		why := s.equal + " are the same number"
		if s.equal == "" {
			why = "its numbers differ in the zeros at their end, so that some may be equal"
		}
		switch {
		case s.equal == "" && !(s.partial && s.spellings.vary() && s.typ.Kind != value.KindInt):
		case s.distinct:
			t.keepAsWritten(s.column, why)
		default:
			t.note("%s is a double, and %s; --column %[1]s:string keeps them apart", s.name, why)
		}
	}
	return nil
}

// findEqual reads the table again, until each column has shown two spellings of one number.
func (t *table) findEqual(suspects []*suspect) error {
	open, kept := len(suspects), 0
	for _, s := range suspects {
		kept += len(s.seen)
	}
	return t.scan(func(_ int, cells []sheet.Cell) error {
		for _, s := range suspects {
			number, text := t.numberIn(s.column, cells)
			switch first, known := s.seen[number]; {
			case number == "", s.equal != "", first == text:
			case known:
				s.equal, open = first+" and "+text, open-1
			case kept >= maxSpellings:
				s.partial = true
			default:
				s.seen[number], kept = text, kept+1
			}
		}
		if open == 0 {
			return io.EOF
		}
		return t.plan.memory.borrow(kept * spellingBytes)
	})
}

// numberIn returns the one spelling of a cell's number, or "", and a copy of the cell's own.
func (t *table) numberIn(c *column, cells []sheet.Cell) (number, written string) {
	var v value.Value
	if written = strings.TrimSpace(cells[c.at].Text); t.typed != nil {
		v, written = t.cells[c.at].Value, t.cells[c.at].written()
	} else if parsed, err := c.typ.Parse(written, "", c.plain); err == nil {
		v = parsed
	}
	if !isNumber(v.Kind()) {
		return "", ""
	}
	return sheet.Whole(cellText(v)), fmt.Sprintf("%.60s", written)
}

// alignKeys makes the columns that name the same nodes spell their keys alike, where one of them keeps numbers as they are written.
func (p *Plan) alignKeys() {
	// Whether some column of a space keeps numbers as written, does not, creates nodes, or has something else than integers.
	type space struct{ asWritten, plain, creates, text bool }
	spaces := map[string]space{}
	p.eachKeyColumn(func(t *table, name string, c *column) {
		s, integers := spaces[name], c.typ.Kind == value.KindInt || c.kinds.all > 0 && c.kinds.counts[value.KindInt] == c.kinds.all
		spaces[name] = space{s.asWritten || c.asWritten, s.plain || !c.asWritten, s.creates || t.createsEnds, s.text || !integers}
	})
	p.eachKeyColumn(func(t *table, name string, c *column) {
		switch s := spaces[name]; {
		case !s.asWritten:
		case !s.text && s.plain && !s.creates: // one sheet shows 0042, the other 42
			c.byValue = c.asWritten
		case !c.asWritten && !c.declared && (c.typ.Kind == value.KindFloat || c.kinds.numbers() > 0):
			t.keepAsWritten(c, "other keys of the same nodes are")
			t.typeLinks()
		}
	})
}

func (p *Plan) eachKeyColumn(visit func(t *table, space string, c *column)) {
	for _, t := range p.tables {
		for _, c := range append([]*column{t.key, t.from, t.to}, t.links...) {
			if c != nil {
				visit(t, c.space, t.columns[c.at])
			}
		}
	}
}
