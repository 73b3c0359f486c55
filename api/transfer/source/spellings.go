package source

import (
	"cmp"
	"fmt"
	"math/bits"
	"slices"
	"strings"

	"github.com/hivellm/nexus/api/transfer/record"
	"github.com/hivellm/nexus/api/transfer/sheet"
	"github.com/hivellm/nexus/graph/value"
)

// A number is converted without a question only if it is written as programs write it. 3.10 may be a version, 250.60 a code, and 12,101 a list.

// measuredDecimals is how many decimals printf writes. If all numbers have as many or more, they are neither versions nor codes.
const measuredDecimals = 6

// spellings notes how the numbers of a column are written.
type spellings struct {
	// lengths has a bit for each number of decimals that one is written with.
	lengths uint64
	broken  bool // some fraction is not zero
	// padded is the first number like 3.10, and whole the first like 3.0.
	padded, whole sheet.Place
}

// add notes a cell, whose decimal mark is a point unless another is given.
func (s *spellings) add(line int, text string, mark byte) {
	narrow := sheet.Narrow(text)
	before := strings.TrimRight(narrow, "0123456789")
	fraction := narrow[len(before):]
	if before == "" || before == "-" {
		s.lengths |= 1
	}
	if fraction == "" || !strings.HasSuffix(before, string(cmp.Or(mark, '.'))) {
		return
	}
	s.lengths |= 1 << len(fraction)
	s.broken = s.broken || strings.Trim(fraction, "0") != ""
	switch {
	case strings.Trim(before, "-0123456789.,") != "": // a worksheet shows it with a unit
	case fraction == "0":
		s.whole.Note(line, text)
	case strings.HasSuffix(fraction, "0"):
		s.padded.Note(line, text)
	}
}

// respelled returns a number that may be something else, and the question about it. Its Line is 0 if there is none.
// --decimal says that such cells are numbers, but not where two of them could become one.
func (c *column) respelled() (sheet.Place, string) {
	const version = "%s: %.40q may be a version or a code, which a double would change: say --column %[1]s:string or --column %[1]s:double"
	switch s, isEven := &c.spellings, bits.OnesCount64(c.spellings.lengths) == 1; {
	case c.tally.Given.Decimal == 0 && c.tally.Marked.Line > 0 && c.kinds.all == 0:
		return c.tally.Marked, "%s: %.40q may be a list or a code, or have a decimal mark or a mark between thousands: say --column %[1]s:string, or --decimal point or --decimal comma"
	case isEven && (c.tally.Given.Decimal != 0 || c.kinds.all > 0 || s.lengths >= 1<<measuredDecimals): // a worksheet has typed them as numbers
		return sheet.Place{}, ""
	case isEven:
		return s.padded, version + ", or --decimal point"
	case s.padded.Line == 0 && s.lengths&1 != 0:
		return s.whole, version
	}
	return c.spellings.padded, version
}

// doubtWholeKeys asks about a column that creates nodes by numbers like 2.0, which pandas writes for 2 if a column has an empty cell.
func (c *column) doubtWholeKeys() *record.Fault {
	if whole := c.spellings.whole; !c.declared && c.typ.Kind == value.KindFloat && whole.Line > 0 && !c.spellings.broken {
		return record.Faultf(whole.Line, c.at+1, "%s: %.40q may name its node by an integer or by this text: say --column %[1]s:long or --column %[1]s:string", c.name, whole.Text)
	}
	return nil
}

// respelledAmong returns the question that the numbers of several files would cause in one file, and whether they are keys there.
func respelledAmong(family []member) (doubt error, isKey bool) {
	var lengths uint64
	for _, m := range family {
		lengths |= m.spellings.lengths
	}
	for _, m := range family {
		joined := *m.column
		joined.spellings.lengths = lengths
		if cell, question := joined.respelled(); cell.Line > 0 {
			return m.t.named(record.Faultf(cell.Line, m.at+1, question, m.name, cell.Text)), m.t.surveyor().hasKeys(m.column)
		}
	}
	return nil, false
}

// hasKeys reports whether a column names the row's node or relationship, or the nodes of relationships.
func (t surveyor) hasKeys(c *column) bool {
	return c == t.key || c == t.from || c == t.to || slices.ContainsFunc(t.links, func(l *column) bool { return l.at == c.at }) || member{t.table, c}.isMergeKey()
}

// isMergeKey reports whether a merge finds the rows' nodes or relationships by the column.
func (m member) isMergeKey() bool {
	t, c := m.t, m.column
	names := func(name string) bool { return t.column(name) == c }
	return names(t.mergeKey()) || t.plan.Merge && (c == t.key || t.from != nil && slices.ContainsFunc(t.relationshipKeys(), names))
}

// settleValues decides what depends on both the cells and the role of a column, for all formats.
func (t surveyor) settleValues() error {
	var doubt *record.Fault
	for _, c := range t.columns {
		if c.declared || c.property == "" {
			continue
		}
		if t.typed != nil {
			t.settleKinds(c)
		}
		if c.spellings.lengths > 1 {
			t.use("decimal")
		}
		switch cell, question := c.respelled(); {
		case c.asWritten, !isNumber(c.typ.Kind) && c.kinds.counts[value.KindFloat] == 0:
		case (c.spellings.padded.Line > 0 || cell == c.spellings.whole && cell.Line > 0) && t.hasKeys(c):
			t.keepAsWritten(c, fmt.Sprintf("it is a key, and %.40s would change as a number", cmp.Or(c.spellings.padded, cell).Text))
		case cell.Line > 0:
			doubt = joinQuestions(doubt, record.Faultf(cell.Line, c.at+1, question, c.name, cell.Text), c)
		case t.typed == nil && c.spellings.whole.Line > 0 && !c.spellings.broken:
			t.note("%s is a double, because its whole numbers are written like 12.0; --column %[1]s:long reads them as integers", c.name)
		}
	}
	if doubt != nil {
		return doubt
	}
	if t.key != nil {
		t.key.namedKey = t.key
	}
	t.typeLinks()
	return nil
}

func (t surveyor) keepAsWritten(c *column, why string) {
	number := "double"
	if c.typ.Kind != value.KindFloat && c.kinds.counts[value.KindFloat] == 0 {
		number = "long"
	}
	c.asWritten = true
	c.typ = stringType
	t.note("%s is text, because %s; --column %[1]s:%[3]s converts it", c.name, why, number)
}
