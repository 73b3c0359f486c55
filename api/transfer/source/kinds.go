package source

import (
	"regexp"
	"strings"

	"github.com/hivellm/nexus/api/transfer/record"
	"github.com/hivellm/nexus/graph/value"
)

// kindTally counts the typed cells of a column.
type kindTally struct {
	all    int
	counts [value.KindVector + 1]int
	lines  [value.KindVector + 1]int // of the first cell of each kind
	// code is the first cell that a worksheet shows with a leading zero.
	code string
	// otherItems is set if a list has something else than integers.
	otherItems bool
}

var (
	leadingZero = regexp.MustCompile(`^(?:\D*[^\d.]|\D*\pL\.)?0[-/() ]*\d`)
	// paddedAmount is a number that is shown with a leading zero only to fill its column.
	paddedAmount = regexp.MustCompile(`^\D*\d+\.\d+$`)
)

func (t surveyor) tallyTyped(c *column, line int) {
	k, cell := &c.kinds, t.cells[c.at]
	if cell.Error {
		return
	}
	kind := cell.Value.Kind()
	k.all++
	k.counts[kind]++
	if k.counts[kind] == 1 {
		k.lines[kind] = line
	}
	if t.worksheet { // its header and its texts are judged by how the cells are written
		c.tally.Add(line, cellText(cell.Value))
	}
	switch {
	case kind == value.KindList:
		for _, item := range cell.Value.List() {
			k.otherItems = k.otherItems || item.Kind() != value.KindInt && !item.IsNull()
		}
	case isNumber(kind) && t.worksheet:
		c.spellings.add(line, cell.written(), '.')
		c.sum.add(line, cellText(cell.Value))
		if k.code == "" && leadingZero.MatchString(cell.Text) && !paddedAmount.MatchString(cell.Text) {
			k.code = strings.Clone(cell.Text)
		}
	}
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
		counts[kind] += n
		if counts[kind] > cells {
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

// settleKinds decides about a typed column whose cells differ in kind, or are shown as codes.
func (t surveyor) settleKinds(c *column) {
	k := &c.kinds
	if kind, cells := k.usual(); k.code != "" {
		t.keepAsWritten(c, "the sheet shows "+k.code)
	} else if cells < k.all {
		t.noteMixed(c, kind)
	} else if likely, _ := c.tally.Kind(); kind == value.KindString && likely != kind {
		t.note("%s is text, because the sheet stores it so; --column %[1]s:%s converts it", c.name, record.Type{Kind: likely})
	}
}

func (t surveyor) noteMixed(c *column, usual value.Kind) {
	for kind, line := range c.kinds.lines {
		if kind := value.Kind(kind); line > 0 && c.kinds.widened(kind) != usual {
			t.note("%s has values of several types, and each keeps its own: %s in line %d, %s in line %d; --column %[1]s:string makes all text",
				c.name, usual, c.kinds.lines[usual], kind, line)
			return
		}
	}
}

// worksheetValue widens a value like the others of its column.
func (c *column) worksheetValue(v value.Value) value.Value {
	switch kind := c.kinds.widened(v.Kind()); {
	case kind == v.Kind():
	case kind == value.KindLocalDateTime:
		return value.LocalDateTimeOf(value.LocalDateTime{EpochSeconds: v.Date().EpochDays * 86400})
	case kind == value.KindDuration:
		nanos := v.LocalTime().NanoOfDay
		return value.DurationOf(value.Duration{Seconds: nanos / 1e9, Nanos: int32(nanos % 1e9)})
	case int64(float64(v.Int())) == v.Int():
		return value.Float(float64(v.Int()))
	}
	return v
}
