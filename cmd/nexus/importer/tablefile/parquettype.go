package tablefile

import (
	"errors"
	"fmt"
	"math"
	"strings"
	"time"

	"github.com/parquet-go/parquet-go"
	"github.com/parquet-go/parquet-go/deprecated"
	"github.com/parquet-go/parquet-go/format"
)

// leafType says what the values of a leaf column mean.
type leafType struct {
	name    string // with those of the groups around it
	logical format.LogicalTypeValue
	// interval is set for Parquet's own durations, and unit for those of Arrow and pandas.
	interval bool
	unit     time.Duration
	// frequency is that of periods of pandas; period writes one, and is nil if the frequency is unknown.
	frequency string
	period    func(ordinal int64) string
	boolean   bool   // stored as a byte
	extension string // a type of Arrow of which only the storage is read
}

func leafTypes(file *parquet.File, pandas pandasMetadata) ([]leafType, error) {
	var types []leafType
	var visit func(c *parquet.Column)
	elements := file.Metadata().Schema // the same columns, depth first
	visit = func(c *parquet.Column) {
		element := elements[0]
		elements = elements[1:]
		if c.Leaf() {
			t := leafType{name: strings.Join(c.Path(), "."), logical: element.LogicalType.Value}
			if converted := c.Type().LogicalType(); t.logical == nil && converted != nil { // the annotation of old writers
				t.logical = converted.Value
			}
			t.interval = element.ConvertedType.Valid && element.ConvertedType.V == deprecated.Interval
			types = append(types, t)
		}
		for _, child := range c.Columns() {
			visit(child)
		}
	}
	visit(file.Root())
	pandas.annotate(file, types)
	if err := annotateFromArrow(file, types); err != nil {
		return nil, fmt.Errorf("its Arrow schema: %w", err)
	}
	return types, nil
}

// note says how the values are stored, if that is not what their type suggests.
func (l *leafType) note() string {
	switch l.logical.(type) {
	case *format.GeometryType, *format.GeographyType:
		return "has geometries, which are stored as their bytes in WKB"
	case *format.BsonType:
		return "has BSON, which is stored as bytes"
	}
	switch {
	case l.period != nil:
		return "has periods, which are stored as text such as " + l.period(0)
	case l.extension != "":
		return fmt.Sprintf("has Arrow's extension type %.60q, and is read as what that is stored as", l.extension)
	}
	return ""
}

// DuckDB and PostgreSQL have these times, and Cypher has not. Spark overflows for the years beyond 290 000.
var (
	errInfinite = errors.New("an infinite date")
	errClock    = errors.New("a time of day beyond 23:59:59")
	errOverflow = errors.New("an INT96 timestamp that has overflowed")
)

// unreadable describes a value that stands for nothing that a property can hold.
func (l *leafType) unreadable(v parquet.Value) error {
	switch t := l.logical.(type) {
	case *format.DateType:
		if v.Int32() == math.MaxInt32 || v.Int32() <= -math.MaxInt32 {
			return errInfinite
		}
	case *format.TimestampType:
		if unitOf(t.Unit) != time.Nanosecond && (v.Int64() == math.MaxInt64 || v.Int64() <= -math.MaxInt64) {
			return errInfinite
		}
	case *format.TimeType:
		if l.unit == 0 && (integer(v) < 0 || integer(v) >= int64(24*time.Hour/unitOf(t.Unit))) {
			return errClock
		}
	}
	switch {
	case l.frequency != "" && l.period == nil:
		return fmt.Errorf("a period of the frequency %.20s, which is not read", l.frequency)
	case v.Kind() == parquet.Int96 && int32(v.Int96()[2]) < 0:
		return errOverflow
	}
	return nil
}
