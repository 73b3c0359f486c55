package export

import (
	"cmp"
	"errors"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/hivellm/nexus/api/codec/answer"
	"github.com/hivellm/nexus/api/transfer/record"
	"github.com/hivellm/nexus/graph/value"
)

// column holds the values of one type of one property.
type column struct {
	key string
	typ record.Type
	// kind is that of the entities, where nodes and relationships have their own columns.
	kind record.Kind
}

// columns returns the columns that the items need, in order, and the position of each.
func (w *walk) columns(columnOf func(record.Kind, string, value.Value) column) ([]column, map[column]int, error) {
	positions := map[column]int{}
	err := w.each(func(it *item) error {
		for i := range it.properties.Len() {
			key, v := it.properties.At(i)
			positions[columnOf(it.kind, key, v)] = 0
		}
		return nil
	})
	columns := slices.SortedFunc(maps.Keys(positions), func(a, b column) int {
		return cmp.Or(strings.Compare(a.key, b.key), strings.Compare(a.typ.String(), b.typ.String()), cmp.Compare(a.kind, b.kind))
	})
	for i, c := range columns {
		positions[c] = i
	}
	return columns, positions, err
}

// table writes one table with neo4j-admin's header. Each row fills the columns of its kind.
type table struct {
	first      [record.Schema + 1]int // by kind: where its columns begin
	properties int                    // where theirs begin; the column of ids is before them
	positions  map[column]int
	cells      []string
	id         struct{ from, to int } // the cell of ids in the last row, counted from the end of the text
	rows       bool
}

var kindColumns = [...][]string{
	record.Node: {":ID", ":LABEL"}, record.Relationship: {":START_ID", ":END_ID", ":TYPE"}, record.Schema: {record.ColumnSchema},
}

// errFound ends a walk at its first item.
var errFound = errors.New("there is an item")

func (w *walk) hasColumnsOf(kind record.Kind) bool {
	switch kind {
	case record.Node:
		return w.kinds[kind] || !w.kinds[record.Relationship]
	case record.Schema:
		return w.kinds[kind] || w.kinds[state]
	}
	return kind == record.Relationship && w.kinds[kind]
}

func beginCSV(w *walk) (encoder, []byte, error) {
	columns, positions, err := w.columns(func(_ record.Kind, key string, v value.Value) column { return column{key: key, typ: record.TypeOf(v)} })
	t := &table{positions: positions}
	for kind, names := range kindColumns {
		t.first[kind] = len(t.cells)
		if w.hasColumnsOf(record.Kind(kind)) {
			t.cells = append(t.cells, names...)
		}
	}
	t.cells = append(t.cells, record.ColumnID)
	t.properties = len(t.cells)
	for _, c := range columns {
		t.cells = append(t.cells, record.Defuse(c.key+":"+c.typ.String()))
	}
	header := t.appendRow(nil)
	if err == nil && errors.Is(w.each(func(*item) error { return errFound }), errFound) {
		header = t.quoteID(header)
		t.rows = true
	}
	return t, header, err
}

func (t *table) item(dst []byte, it *item) []byte {
	id := strconv.FormatUint(it.id, 10)
	own := t.cells[t.first[it.kind]:]
	t.cells[t.properties-1] = id
	switch it.kind {
	case record.Node:
		own[0], own[1] = id, record.Defuse(joinLabels(it.names, "", record.Separator))
	case record.Relationship:
		own[0] = strconv.FormatUint(it.start, 10)
		own[1] = strconv.FormatUint(it.end, 10)
		own[2] = record.Defuse(it.names[0])
	default:
		own[0] = it.names[0]
	}
	for i := range it.properties.Len() {
		key, v := it.properties.At(i)
		typ := record.TypeOf(v)
		cell := typ.Format(v)
		if n, isNumber := v.Number(); !isNumber || math.IsInf(n, 0) {
			cell = record.Defuse(cell)
		}
		t.cells[t.properties+t.positions[column{key: key, typ: typ}]] = cell
	}
	return t.appendRow(dst)
}

func (t *table) end(dst []byte) []byte {
	if !t.rows {
		return dst
	}
	return t.quoteID(dst)
}

// quoteID puts quotes around the cell of ids in the row that dst ends with. They mark the header and the last row.
func (t *table) quoteID(dst []byte) []byte {
	from := len(dst) - t.id.from
	to := len(dst) - t.id.to
	return slices.Insert(slices.Insert(dst, to, '"'), from, '"')
}

// appendRow appends the cells, and empties them.
func (t *table) appendRow(dst []byte) []byte {
	from := 0
	for i, cell := range t.cells {
		if i == t.properties-1 {
			from = len(dst)
		}
		if strings.ContainsAny(cell, "\",;|{\t\r\n") || cell != strings.TrimSpace(cell) {
			cell = `"` + strings.ReplaceAll(cell, `"`, `""`) + `"`
		}
		dst = append(append(dst, cell...), ',')
	}
	t.id.from = len(dst) - from
	t.id.to = len(dst) - from - len(t.cells[t.properties-1])
	clear(t.cells)
	dst[len(dst)-1] = '\n'
	return dst
}

// joinLabels returns labels as one text, or as a list in JSON if that could not be split again.
func joinLabels(labels []string, before, between string) string {
	if slices.ContainsFunc(labels, func(l string) bool { return strings.ContainsAny(l, between+"[") || l != strings.TrimSpace(l) }) {
		return string(answer.AppendTexts(nil, labels))
	}
	if len(labels) == 0 {
		return ""
	}
	return before + strings.Join(labels, between)
}
