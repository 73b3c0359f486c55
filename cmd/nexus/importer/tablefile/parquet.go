package tablefile

import (
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/parquet-go/parquet-go"
	"github.com/parquet-go/parquet-go/format"

	"github.com/hivellm/nexus/api/transfer/source"
	"github.com/hivellm/nexus/graph/value"
)

// Parquet decodes a Parquet file.
func Parquet(in io.ReaderAt, size int64, scratch *Scratch) (*source.Table, error) {
	table, err := decodeParquet(in, size, scratch)
	if errors.Is(err, io.ErrUnexpectedEOF) {
		if copied, failed := padded(in, size, scratch); failed == nil {
			table, err = decodeParquet(copied, copied.Size(), scratch)
		}
	}
	if err != nil {
		return nil, fmt.Errorf("read the Parquet file: %w", err)
	}
	return table, nil
}

func decodeParquet(in io.ReaderAt, size int64, scratch *Scratch) (_ *source.Table, err error) {
	defer recovered(&err)
	file, err := openParquet(in, size)
	if err != nil {
		return nil, err
	}
	columns := file.Root().Columns()
	from := scratch.size
	if len(columns) == 0 {
		return nil, errors.New("it has no columns")
	}
	a := &assembler{columns: columns, leaves: make([][]parquet.Value, len(file.Schema().Columns())), texts: make([]bool, len(columns))}
	table := &source.Table{Format: "parquet"}
	pandas := pandasMetadataOf(file)
	if a.types, err = leafTypes(file, pandas); err != nil {
		return nil, err
	}
	for i, group := range file.RowGroups() {
		check := newGroupCheck(&file.Metadata().RowGroups[i], a.types)
		if err := a.readGroup(group, check, scratch); err != nil {
			return nil, fmt.Errorf("row group %d: %w", i+1, err)
		}
		if err := check.finish(); err != nil {
			return nil, fmt.Errorf("it is damaged: row group %d: %w", i+1, err)
		}
	}
	if file.NumRows() != 0 && int64(a.rows) != file.NumRows() { // some writers count rows only in the groups
		return nil, fmt.Errorf("it is damaged: it has %d of its %d rows", a.rows, file.NumRows())
	}
	a.describe(table)
	// the reader must not keep a, and with it the footer
	index := pandas.addIndex(table, a.rows)
	texts := a.texts
	read, err := scratch.rows(from)
	table.ReadCells = func(visit rowFunc) error {
		return read(func(line int, cells []source.Cell) error {
			for at, cell := range cells {
				if _, isNumber := cell.Value.Number(); isNumber && texts[at] {
					cells[at].Value = value.String(string(value.AppendJSON(nil, cell.Value)))
				}
			}
			for _, level := range index {
				cells = append(cells, source.Cell{Value: value.Int(level.Start + int64(line-1)*level.Step)})
			}
			return visit(line, cells)
		})
	}
	return table, err
}

// describe names the columns, and says what became of values that no property holds as they are.
func (a *assembler) describe(table *source.Table) {
	for at, c := range a.columns {
		table.Columns = append(table.Columns, c.Name())
		if a.texts[at] {
			table.Notes = append(table.Notes, c.Name()+" is text, because a long or a double cannot hold all its numbers")
		}
	}
	for _, leaf := range a.types {
		if note := leaf.note(); note != "" {
			table.Notes = append(table.Notes, leaf.name+" "+note)
		}
	}
}

// assembler builds lists and maps from the values of a row's leaf columns, by their repetition and definition levels.
type assembler struct {
	columns []*parquet.Column
	leaves  [][]parquet.Value // what is left of the row
	types   []leafType
	rows    int
	// texts marks the columns with a number that only a text can hold.
	texts []bool
	// Of the current cell: whether it has such a number, and why it cannot be read.
	inexact bool
	failure error
}

func (a *assembler) readGroup(group parquet.RowGroup, check *groupCheck, scratch *Scratch) error {
	rows := group.Rows()
	defer rows.Close()
	batch := make([]parquet.Row, 64)
	cells := make([]source.Cell, len(a.columns))
	for {
		n, err := rows.ReadRows(batch)
		for _, row := range batch[:n] {
			row.Range(func(leaf int, values []parquet.Value) bool {
				a.leaves[leaf] = values
				check.chunks[leaf].add(values)
				return true
			})
			for at, c := range a.columns {
				a.inexact = false
				a.failure = nil
				cells[at] = source.Cell{Value: a.field(nil, c)}
				if a.failure != nil {
					cells[at] = source.Cell{Value: value.String(a.failure.Error()), Error: true}
				}
				a.texts[at] = a.texts[at] || a.inexact && c.Leaf()
			}
			a.rows++
			check.rows++
			if err := scratch.add(a.rows, cells); err != nil {
				return err
			}
		}
		if err == io.EOF || n == 0 && err == nil {
			return nil
		} else if err != nil {
			return err
		}
	}
}

// field reads a field whose parent is present. A column of the table has none.
func (a *assembler) field(parent, c *parquet.Column) value.Value {
	first := c
	for !first.Leaf() {
		first = first.Columns()[0]
	}
	next := &a.leaves[first.Index()]
	switch absent := (*next)[0].DefinitionLevel() < c.MaxDefinitionLevel(); {
	case absent && c.Repeated():
		a.skip(c)
		return value.List(nil)
	case absent:
		a.skip(c)
		return value.Null
	case !c.Repeated():
		return a.item(parent, c)
	}
	items := []value.Value{a.item(parent, c)}
	for len(*next) > 0 && (*next)[0].RepetitionLevel() == c.MaxRepetitionLevel() {
		items = append(items, a.item(parent, c))
	}
	return value.List(items)
}

// skip passes over an absent field, for which each leaf has one null.
func (a *assembler) skip(c *parquet.Column) {
	if c.Leaf() {
		a.leaves[c.Index()] = a.leaves[c.Index()][1:]
	}
	for _, child := range c.Columns() {
		a.skip(child)
	}
}

// item reads one occurrence of a field. A map is a list of its keys and values.
func (a *assembler) item(parent, c *parquet.Column) value.Value {
	children := c.Columns()
	switch {
	case c.Leaf():
		return a.leaf(c.Index())
	case len(children) == 1 && (children[0].Repeated() && (isGroup[*format.ListType](c) || isMap(c)) || wrapsElement(parent, c)):
		return a.field(c, children[0])
	case isGroup[*format.VariantType](c):
		a.failure = errVariant
	}
	var fields value.MapBuilder
	for _, child := range children {
		fields.Set(child.Name(), a.field(c, child))
	}
	return value.MapOf(fields.Map())
}

var errVariant = errors.New("a VARIANT, which is not read")

func (a *assembler) leaf(index int) value.Value {
	stored, typ := a.leaves[index][0], &a.types[index]
	a.leaves[index] = a.leaves[index][1:]
	if err := typ.unreadable(stored); err != nil {
		a.failure = err
		return value.Null
	}
	v, exact := typ.value(stored)
	a.inexact = a.inexact || !exact
	return v
}

// isGroup reports whether a group has the annotation T.
func isGroup[T format.LogicalTypeValue](c *parquet.Column) (is bool) {
	if logical := c.Type().LogicalType(); logical != nil {
		_, is = logical.Value.(T)
	}
	return is
}

// isMap also knows the maps of old writers, whose annotation the library drops.
func isMap(c *parquet.Column) bool {
	entry := c.Columns()[0]
	return isGroup[*format.MapType](c) || entry.Repeated() && (entry.Name() == "map" || entry.Name() == "key_value")
}

// wrapsElement reports whether a group of one field only stands between a list and its element. Old writers have no such group;
// the format's rules for backward compatibility tell their elements by name.
func wrapsElement(parent, c *parquet.Column) bool {
	return parent != nil && c.Repeated() && (isGroup[*format.ListType](parent) || isMap(parent)) && c.Name() != "array" && !strings.HasSuffix(c.Name(), "_tuple")
}
