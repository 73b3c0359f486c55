package tablefile

import (
	"errors"
	"fmt"
	"io"

	"github.com/parquet-go/parquet-go"

	"github.com/hivellm/nexus/api/transfer/source"
	"github.com/hivellm/nexus/graph/value"
)

// Parquet decodes a Parquet file.
func Parquet(in io.ReaderAt, size int64, scratch *Scratch) (*source.Table, error) {
	table, err := decodeParquet(in, size, scratch)
	if err != nil {
		return nil, fmt.Errorf("read the Parquet file: %w", err)
	}
	return table, nil
}

func decodeParquet(in io.ReaderAt, size int64, scratch *Scratch) (_ *source.Table, err error) {
	defer recovered(&err)
	file, err := parquet.OpenFile(in, size, parquet.SkipPageIndex(true), parquet.SkipBloomFilters(true))
	if err != nil {
		return nil, err
	}
	columns, from := file.Root().Columns(), scratch.size
	if len(columns) == 0 {
		return nil, errors.New("it has no columns")
	}
	a := &assembler{columns: columns, leaves: make([][]parquet.Value, len(file.Schema().Columns())), texts: make([]bool, len(columns))}
	a.types = leafTypes(file)
	for _, group := range file.RowGroups() {
		if err := a.readGroup(group, scratch); err != nil {
			return nil, err
		}
	}
	if int64(a.rows) != file.NumRows() {
		return nil, fmt.Errorf("it is damaged: it has %d of its %d rows", a.rows, file.NumRows())
	}
	table := &source.Table{Format: "parquet"}
	for at, c := range columns {
		if table.Columns = append(table.Columns, c.Name()); a.texts[at] {
			table.Notes = append(table.Notes, c.Name()+" is text, because a long or a double cannot hold all its numbers")
		}
	}
	table.Read, err = scratch.rows(from, func(at int, v value.Value) value.Value {
		if _, isNumber := v.Number(); isNumber && a.texts[at] {
			return value.String(string(value.AppendJSON(nil, v)))
		}
		return v
	})
	return table, err
}

// assembler builds lists and maps from the values of a row's leaf columns, by their repetition and definition levels.
type assembler struct {
	columns []*parquet.Column
	leaves  [][]parquet.Value // what is left of the row
	types   []leafType
	rows    int
	// texts marks the columns with a number that only a text can hold; inexact says that the current one has one.
	texts   []bool
	inexact bool
}

func (a *assembler) readGroup(group parquet.RowGroup, scratch *Scratch) error {
	rows := group.Rows()
	defer rows.Close()
	batch, cells := make([]parquet.Row, 64), make([]value.Value, len(a.columns))
	for {
		n, err := rows.ReadRows(batch)
		for _, row := range batch[:n] {
			row.Range(func(leaf int, values []parquet.Value) bool {
				a.leaves[leaf] = values
				return true
			})
			for at, c := range a.columns {
				a.inexact = false
				cells[at] = a.field(c)
				a.texts[at] = a.texts[at] || a.inexact && c.Leaf()
			}
			a.rows++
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

// field reads a field whose parent is present.
func (a *assembler) field(c *parquet.Column) value.Value {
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
		return a.item(c)
	}
	items := []value.Value{a.item(c)}
	for len(*next) > 0 && (*next)[0].RepetitionLevel() == c.MaxRepetitionLevel() {
		items = append(items, a.item(c))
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

// item reads one occurrence of a field. A list is a group with one repeated child, which mostly wraps the element in a group again.
func (a *assembler) item(c *parquet.Column) value.Value {
	children := c.Columns()
	switch {
	case c.Leaf():
		v, exact := a.types[c.Index()].value(a.leaves[c.Index()][0])
		a.leaves[c.Index()], a.inexact = a.leaves[c.Index()][1:], a.inexact || !exact
		return v
	case len(children) == 1 && (children[0].Repeated() || c.Repeated() && (c.Name() == "list" || c.Name() == "bag")):
		return a.field(children[0])
	}
	var fields value.MapBuilder
	for _, child := range children {
		fields.Set(child.Name(), a.field(child))
	}
	return value.MapOf(fields.Map())
}
