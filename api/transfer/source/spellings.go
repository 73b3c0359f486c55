package source

import (
	"cmp"
	"fmt"
	"math/bits"
	"regexp"
	"slices"

	"github.com/hivellm/nexus/api/transfer/record"
	"github.com/hivellm/nexus/graph/value"
)

// 3.1 and 3.10 are one number and two versions. Programs write numbers either with a fixed number of decimals or without zeros at
// their end. A column that has both 3.9 and 3.10 was written in neither way, so the user must say what it holds.

// identifierName matches the names of columns whose numbers may be no quantities. It only causes a question.
var identifierName = regexp.MustCompile(`(?i)(version|firmware|revision|code|key|sku|identifier)s?$|^(u?id|ver|semver|version.*|release|build|edition|section|chapter|clause|paragraph|wbs|icd)$`)

// spellings notes how the numbers of a column are written.
type spellings struct {
	// lengths has a bit for each number of decimals that one is written with.
	lengths uint64
	// padded is the first number like 3.10, and line its line.
	padded string
	line   int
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

// isPadded reports whether a number has a zero at its end that no program needs, unlike that of 12.0.
func isPadded(text string) bool {
	written, significant := decimals(text)
	return written > max(significant, 1)
}

func (s *spellings) add(line int, text string) {
	if text == "" || text[0] > '9' {
		return
	}
	written, _ := decimals(text)
	s.lengths |= 1 << written
	if s.padded == "" && isPadded(text) {
		s.padded, s.line = fmt.Sprintf("%.40s", text), line
	}
}

// mayBeVersions reports whether the zeros at the ends of the numbers may matter.
func (s *spellings) mayBeVersions() bool {
	return s.padded != "" && bits.OnesCount64(s.lengths>>1) > 1
}

// join adds what is known of the same column in another file.
func (s *spellings) join(other *spellings) {
	s.lengths, s.padded = s.lengths|other.lengths, cmp.Or(s.padded, other.padded)
}

// refers reports whether a column names the nodes of relationships.
func (t *table) refers(c *column) bool {
	return c == t.from || c == t.to || slices.ContainsFunc(t.links, func(l *column) bool { return l.at == c.at })
}

func (t *table) hasKeys(c *column) bool { return c == t.key || t.refers(c) }

// settleValues decides what depends on both the cells and the role of a column, for all formats.
func (t *table) settleValues() error {
	mergeKey := t.column(t.mergeKey())
	for _, c := range t.columns {
		if c.declared || c.property == "" {
			continue
		}
		if t.typed != nil {
			t.settleKinds(c)
		}
		s, isKey := &c.spellings, t.hasKeys(c) || c == mergeKey
		switch {
		case c.asWritten, c.typ.Kind != value.KindFloat && c.kinds.counts[value.KindFloat] == 0:
		case isKey && s.padded != "":
			t.keepAsWritten(c, "it is a key, and "+s.padded+" would lose its last digit as a number")
		case s.line > 0 && (s.mayBeVersions() || identifierName.MatchString(c.name) || idName.MatchString(c.name)):
			return record.Faultf(s.line, c.at+1, "%s: %s may be a version or a code, and would lose its last digit as a number: say --column %[1]s:string or --column %[1]s:double", c.name, s.padded)
		case t.typed == nil && c.tally.AllWhole():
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
