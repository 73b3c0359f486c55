package source

import (
	"cmp"
	"fmt"
	"math/bits"
	"regexp"
	"slices"
	"strings"

	"github.com/hivellm/nexus/api/transfer/record"
	"github.com/hivellm/nexus/api/transfer/sheet"
	"github.com/hivellm/nexus/graph/value"
)

// A number is converted without a question if it is written as programs write it. 3.10 may be a version, 3.0 beside 3 another one, and 12,101 a list.
// Only a column of amounts shows that such spellings carry no meaning.

// identifierName matches the names of columns that are never taken for amounts. It only causes a question.
var identifierName = regexp.MustCompile(`(?i)(version|firmware|revision|release|code|key|sku|identifier)s?$|^(ver|semver|version.*|build|edition|section|chapter|clause|paragraph|wbs|icd)$`)

// spellings notes how the numbers of a column are written.
type spellings struct {
	// lengths has a bit for each number of decimals that one is written with.
	lengths uint64
	// A count of versions or an item of a list has no leading zero, and a count of months, weeks, days or minutes stays below 60.
	leadingZero, high bool
	broken            bool // some fraction is not zero
	// padded is the first number like 3.10, and whole the first like 3.0.
	padded, whole sheet.Place
}

func (s *spellings) add(line int, text string) {
	if text == "" || text[0] > '9' {
		return
	}
	before := strings.TrimRight(text, "0123456789")
	fraction := text[len(before):]
	if before == "" || before == "-" {
		s.lengths |= 1
	}
	if fraction == "" || !strings.HasSuffix(before, ".") && !strings.HasSuffix(before, ",") {
		return
	}
	s.lengths, s.leadingZero, s.high = s.lengths|1<<len(fraction), s.leadingZero || fraction[0] == '0', s.high || fraction[0] >= '6'
	switch s.broken = s.broken || strings.Trim(fraction, "0") != ""; {
	case text[0] == '-' || before == "." || strings.HasSuffix(before, ","): // no version is written so
	case fraction == "0":
		s.whole.Note(line, text)
	case strings.HasSuffix(fraction, "0"):
		s.padded.Note(line, text)
	}
}

// hasAmounts reports whether all numbers have equally many decimals, so that no two become one, and whether those count nothing.
// Three digits after a comma may be thousands.
func (c *column) hasAmounts() bool {
	s := &c.spellings
	return bits.OnesCount64(s.lengths) == 1 && s.leadingZero && (s.high || !s.broken) && (s.lengths != 1<<3 || c.tally.Marked.Line == 0) &&
		!identifierName.MatchString(c.name) && !idName.MatchString(c.name)
}

// respelled returns a number that may be something else, and that would be stored in another spelling. Its Line is 0 if there is none.
func (c *column) respelled() sheet.Place {
	switch s := &c.spellings; {
	case c.tally.Marked.Line == 0 && s.padded.Line == 0 && s.whole.Line == 0, c.hasAmounts():
		return sheet.Place{}
	case c.isMarked():
		return c.tally.Marked
	case s.padded.Line == 0 && s.lengths&1 != 0:
		return s.whole
	}
	return c.spellings.padded
}

// isMarked reports whether a text of the column has a comma or groups of digits, and no option says what those mean.
func (c *column) isMarked() bool {
	return c.tally.Marked.Line > 0 && c.tally.Given.Decimal == 0 && c.kinds.all == 0
}

// hasKeys reports whether a column names the row's node, or the nodes of relationships.
func (t *table) hasKeys(c *column) bool {
	return c == t.key || c == t.from || c == t.to || slices.ContainsFunc(t.links, func(l *column) bool { return l.at == c.at })
}

// settleValues decides what depends on both the cells and the role of a column, for all formats.
func (t *table) settleValues() error {
	mergeKey := t.column(t.mergeKey())
	var doubtful []*column
	for _, c := range t.columns {
		if c.declared || c.property == "" {
			continue
		}
		if t.typed != nil {
			t.settleKinds(c)
		}
		switch cell := cmp.Or(c.respelled(), c.spellings.padded); {
		case c.asWritten, !isNumber(c.typ.Kind) && c.kinds.counts[value.KindFloat] == 0:
		case cell.Line > 0 && !c.isMarked() && (t.hasKeys(c) || c == mergeKey):
			t.keepAsWritten(c, fmt.Sprintf("it is a key, and %.40s would change as a number", cell.Text))
		case c.respelled().Line > 0:
			doubtful = append(doubtful, c)
		case t.typed == nil && c.spellings.whole.Line > 0 && !c.spellings.broken:
			t.note("%s is a double, because its whole numbers are written like 12.0; --column %[1]s:long reads them as integers", c.name)
		}
	}
	if doubtful != nil {
		return askAboutNumbers(doubtful)
	}
	if t.from != nil && t.to != nil && t.createsEnds && t.from.target == t.to.target {
		t.from.namedKey, t.to.namedKey = t.to, t.from
	}
	t.typeLinks()
	return nil
}

// askAboutNumbers names all columns in doubt at once, since --decimal would decide for each of them.
func askAboutNumbers(columns []*column) *record.Fault {
	var questions []string
	for _, c := range columns[:min(len(columns), maxQuestions)] {
		question := "%s: %.40q may be a version, a month or a code, which a double would change: say --column %[1]s:string or --column %[1]s:double"
		if c.isMarked() {
			question = "%s: %.40q may be a list or a code, or have a decimal mark or a mark between thousands: say --column %[1]s:string, or --decimal point or --decimal comma"
		}
		questions = append(questions, fmt.Sprintf(question, c.name, c.respelled().Text))
	}
	if len(columns) > maxQuestions {
		questions = append(questions, fmt.Sprintf("%d more columns are in doubt", len(columns)-maxQuestions))
	}
	return record.Faultf(columns[0].respelled().Line, columns[0].at+1, "%s", strings.Join(questions, "; "))
}

// maxQuestions bounds the columns that an error names.
const maxQuestions = 20

func (t *table) keepAsWritten(c *column, why string) {
	number := "double"
	if c.typ.Kind != value.KindFloat && c.kinds.counts[value.KindFloat] == 0 {
		number = "long"
	}
	c.asWritten, c.typ = true, stringType
	t.note("%s is text, because %s; --column %[1]s:%[3]s converts it", c.name, why, number)
}
