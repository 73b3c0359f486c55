package source

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"github.com/hivellm/nexus/api/transfer/record"
	"github.com/hivellm/nexus/graph/value"
)

// kindTally counts the typed cells of a column.
type kindTally struct {
	all    int
	counts [value.KindVector + 1]int
	lines  [value.KindVector + 1]int // of the first cell of each kind
	// numerals counts the strings that are plainly numbers, and fractions those of them that are not whole.
	numerals, fractions int
	// code is the first cell that a worksheet shows with a leading zero, and masked the first number with marks between its digits.
	code, masked string
	// otherItems is set if a list has something else than integers.
	otherItems bool
}

var (
	leadingZero = regexp.MustCompile(`^[^\d.]*0[^\d.]*\d`)
	maskedCode  = regexp.MustCompile(`\d[-/)] ?\d|^\pL+[-/]?\d`)
)

func (t *table) tallyTyped(c *column, line int) {
	k, cell := &c.kinds, t.cells[c.at]
	if cell.Error {
		return
	}
	kind := cell.Value.Kind()
	if k.all, k.counts[kind] = k.all+1, k.counts[kind]+1; k.counts[kind] == 1 {
		k.lines[kind] = line
	}
	switch {
	case kind == value.KindList:
		for _, item := range cell.Value.List() {
			k.otherItems = k.otherItems || item.Kind() != value.KindInt && !item.IsNull()
		}
	case kind == value.KindString && t.worksheet:
		k.addString(cell.Value.Str())
	case isNumber(kind) && (t.worksheet || t.Table == nil):
		c.spellings.add(cell.written())
		if t.worksheet && cell.Text != "" && k.code == "" {
			k.addShown(cell.Text)
		}
	}
}

func (k *kindTally) addString(text string) {
	switch v := numeral(text); {
	case v.Kind() == value.KindFloat:
		k.fractions++
		fallthrough
	case v.Kind() == value.KindInt:
		k.numerals++
	case k.code == "" && len(text) > 1 && strings.Trim(text[1:], "0123456789") == "" && strings.Contains("+0123456789", text[:1]):
		k.code = fmt.Sprintf("%.40s", text)
	}
}

func (k *kindTally) addShown(text string) {
	if leadingZero.MatchString(text) {
		k.code = strings.Clone(text)
	} else if k.masked == "" && maskedCode.MatchString(text) {
		k.masked = strings.Clone(text)
	}
}

// numeral returns the number that is written exactly as a text, or null. 1.234 is none, for it may be a thousand.
func numeral(text string) value.Value {
	if text == "" || text[0] > '9' {
		return value.Null
	}
	if n, err := strconv.ParseInt(text, 10, 64); err == nil && strconv.FormatInt(n, 10) == text {
		return value.Int(n)
	}
	_, fraction, found := strings.Cut(text, ".")
	if x, err := strconv.ParseFloat(text, 64); err == nil && found && len(fraction) != 3 && strconv.FormatFloat(x, 'f', -1, 64) == text {
		return value.Float(x)
	}
	return value.Null
}

func isNumber(k value.Kind) bool { return k == value.KindInt || k == value.KindFloat }

// wider has the kinds that a worksheet does not tell apart: a column has integers, or dates, only if all its values are.
var wider = [value.KindVector + 1]value.Kind{value.KindInt: value.KindFloat, value.KindDate: value.KindLocalDateTime, value.KindLocalTime: value.KindDuration}

// widened returns the kind that cells of a kind get beside the others.
func (k *kindTally) widened(kind value.Kind) value.Kind {
	if k.counts[wider[kind]] > 0 {
		return wider[kind]
	}
	return kind
}

// usual returns the most frequent kind after widening, and its number of cells.
func (k *kindTally) usual() (usual value.Kind, cells int) {
	var counts [len(k.counts)]int
	for kind, n := range k.counts {
		kind := k.widened(value.Kind(kind))
		if counts[kind] += n; counts[kind] > cells {
			usual, cells = kind, counts[kind]
		}
	}
	return usual, cells
}

// common returns the kind of all cells; that of strings if they differ, or are lists or objects.
func (k *kindTally) common(widen bool) value.Kind {
	kind, cells := k.usual()
	if cells == 0 || cells < k.all || !widen && k.counts[kind] < k.all || kind == value.KindList || kind == value.KindMap {
		return value.KindString
	}
	return kind
}

func (k *kindTally) numbers() int { return k.counts[value.KindInt] + k.counts[value.KindFloat] }

// settleKinds decides about a typed column whose cells differ in kind, or are shown as codes. A worksheet is typed by hand, so
// as in CSV the few cells that differ from nine of ten, or from all others, are mistakes.
func (t *table) settleKinds(c *column, identifier bool) {
	k := &c.kinds
	if k.code != "" && k.numbers() > 0 {
		t.keepAsWritten(c, "the sheet shows "+k.code)
		return
	}
	if k.masked != "" {
		t.note("%s has numbers that the sheet shows like %s; --column %[1]s:string keeps them so", c.name, k.masked)
	}
	kind, cells := k.usual()
	if cells == k.all {
		c.uniform = t.worksheet && c.typ.Kind != value.KindString // cells of spaces are empty
		return
	}
	if isNumber(kind) {
		cells += k.numerals
	}
	mostly := 10*cells >= 9*k.all || cells >= 3 && cells == k.all-1
	if c.uniform = t.worksheet && kind != value.KindString && (cells == k.all || mostly && !identifier); !c.uniform {
		t.noteMixed(c, kind)
		return
	}
	if c.typ.Kind = kind; isNumber(kind) && k.numerals > 0 {
		t.note("%s has %d numbers that are stored as text, which are read as numbers like the others", c.name, k.numerals)
		if k.fractions > 0 {
			c.typ.Kind = value.KindFloat
		}
	}
}

func (t *table) noteMixed(c *column, usual value.Kind) {
	for kind, line := range c.kinds.lines {
		if kind := value.Kind(kind); line > 0 && c.kinds.widened(kind) != usual {
			t.note("%s has values of several types, and each keeps its own: %s in line %d, %s in line %d; --column %[1]s:string makes all text",
				c.name, usual, c.kinds.lines[usual], kind, line)
			return
		}
	}
}

// worksheetValue gives a value the type of its column.
func (c *column) worksheetValue(v value.Value) (value.Value, error) {
	kind := c.kinds.widened(v.Kind())
	if c.uniform {
		if kind = c.typ.Kind; v.Kind() == value.KindString {
			v = converted(v, kind)
		}
	}
	switch {
	case v.Kind() == kind, v.IsNull():
		return v, nil
	case wider[v.Kind()] != kind:
		return v, fmt.Errorf("%.60q is not a %s", cellText(v), c.typ)
	case kind == value.KindLocalDateTime:
		return value.LocalDateTimeOf(value.LocalDateTime{EpochSeconds: v.Date().EpochDays * 86400}), nil
	case kind == value.KindDuration:
		nanos := v.LocalTime().NanoOfDay
		return value.DurationOf(value.Duration{Seconds: nanos / 1e9, Nanos: int32(nanos % 1e9)}), nil
	case int64(float64(v.Int())) == v.Int():
		return value.Float(float64(v.Int())), nil
	}
	return v, nil
}

// converted returns a string as a value of a kind if it is written exactly so, null if it is blank, and otherwise unchanged.
func converted(v value.Value, kind value.Kind) value.Value {
	if strings.TrimSpace(v.Str()) == "" {
		return value.Null
	}
	if number := numeral(v.Str()); isNumber(kind) && !number.IsNull() {
		return number
	}
	if parsed, err := (record.Type{Kind: kind}).Parse(v.Str(), "", nil); err == nil && !isNumber(kind) && strings.EqualFold(cellText(parsed), v.Str()) {
		return parsed
	}
	return v
}
