package tablefile

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"math"

	"github.com/parquet-go/parquet-go"
	"github.com/parquet-go/parquet-go/format"
)

// Few files have checksums. So what the library decodes is also compared with the counts and the
// statistics in the footer.

// groupCheck compares a row group with what the footer says about it.
type groupCheck struct {
	rows, wantRows int64
	chunks         []chunkCheck
}

func newGroupCheck(group *format.RowGroup, types []leafType) *groupCheck {
	g := &groupCheck{wantRows: group.NumRows, chunks: make([]chunkCheck, len(types))}
	for i := range types {
		c, footer := &g.chunks[i], &group.Columns[i].MetaData
		c.name = types[i].name
		c.footer = footer
		// Statistics.Min and Max are older, and their writers disagree about the order.
		if stats, kind := &footer.Statistics, parquet.Kind(footer.Type); len(stats.MinValue) > 0 && len(stats.MaxValue) > 0 {
			c.compare = types[i].order(kind)
			if c.compare != nil {
				c.least, c.greatest = kind.Value(stats.MinValue), kind.Value(stats.MaxValue)
			}
		}
		if isNaN(c.least) || isNaN(c.greatest) {
			c.compare = nil
		}
	}
	return g
}

func (g *groupCheck) finish() error {
	if g.rows != g.wantRows {
		return fmt.Errorf("it has %d of its %d rows", g.rows, g.wantRows)
	}
	for i := range g.chunks {
		if err := g.chunks[i].finish(); err != nil {
			return fmt.Errorf("the column %s %w", g.chunks[i].name, err)
		}
	}
	return nil
}

// chunkCheck looks at the values of a leaf column in a row group.
type chunkCheck struct {
	name                string
	footer              *format.ColumnMetaData
	values, nulls, nans int64
	// compare is nil unless the statistics have bounds that can be checked.
	compare                        func(v, bound parquet.Value) int
	least, greatest                parquet.Value
	outside, metLeast, metGreatest bool
}

func (c *chunkCheck) add(values []parquet.Value) {
	c.values += int64(len(values))
	for _, v := range values {
		if v.IsNull() {
			c.nulls++
		} else if isNaN(v) {
			c.nans++
		} else if c.compare != nil {
			low := c.compare(v, c.least)
			high := c.compare(v, c.greatest)
			c.outside = c.outside || low < 0 || high > 0
			c.metLeast = c.metLeast || low == 0
			c.metGreatest = c.metGreatest || high == 0
		}
	}
}

func (c *chunkCheck) finish() error {
	stats := &c.footer.Statistics
	// The bounds of strings may come from a dictionary with unused entries, whatever the footer says.
	mustMeet := c.compare != nil && c.values > c.nulls && c.nans == 0 && c.footer.Type != format.ByteArray && c.footer.Type != format.FixedLenByteArray
	switch {
	case c.values != c.footer.NumValues:
		return fmt.Errorf("has %d of its %d values", c.values, c.footer.NumValues)
	case stats.NullCount > 0 && stats.NullCount != c.nulls && c.nans == 0 && len(c.footer.PathInSchema) == 1: // writers count differently in lists
		return fmt.Errorf("has %d nulls, and its statistics say %d", c.nulls, stats.NullCount)
	case c.outside:
		return errors.New("has a value outside the bounds in its statistics")
	case mustMeet && (stats.IsMinValueExact.V && !c.metLeast || stats.IsMaxValueExact.V && !c.metGreatest):
		return errors.New("lacks the least or the greatest value of its statistics")
	}
	return nil
}

func isNaN(v parquet.Value) bool {
	return v.Kind() == parquet.Double && math.IsNaN(v.Double()) || v.Kind() == parquet.Float && math.IsNaN(float64(v.Float()))
}

// order returns the comparison of a value with a bound; nil for the types whose order is undefined, or wrong in files in use.
func (l *leafType) order(kind parquet.Kind) func(v, bound parquet.Value) int {
	_, isText := l.logical.(*format.StringType)
	switch whole, _ := l.logical.(*format.IntType); {
	case whole != nil && !whole.IsSigned:
		return func(v, bound parquet.Value) int { return cmp.Compare(uint64(integer(v)), uint64(integer(bound))) }
	case kind == parquet.Int32, kind == parquet.Int64:
		return func(v, bound parquet.Value) int { return cmp.Compare(integer(v), integer(bound)) }
	case kind == parquet.Boolean:
		return parquet.BooleanType.Compare
	case kind == parquet.Float:
		return parquet.FloatType.Compare
	case kind == parquet.Double:
		return parquet.DoubleType.Compare
	case isText: // a bound may be cut short
		return func(v, bound parquet.Value) int {
			text := v.ByteArray()
			limit := bound.ByteArray()
			return bytes.Compare(text[:min(len(text), len(limit))], limit)
		}
	}
	return nil
}
