package tablefile

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/parquet-go/parquet-go"
	"github.com/parquet-go/parquet-go/format"

	"github.com/hivellm/nexus/api/transfer/source"
)

// pandasMetadata is what pandas says about a data frame beside its columns.
type pandasMetadata struct {
	// Index has for each level the name of a column, or a rangeIndex.
	Index   []json.RawMessage `json:"index_columns"`
	Columns []struct {
		Name string `json:"field_name"`
		Type string `json:"numpy_type"`
	}
}

// rangeIndex is an index of evenly spaced integers, which no column has.
type rangeIndex struct {
	Kind              string
	Name              any
	Start, Stop, Step int64
}

func pandasMetadataOf(file *parquet.File) (m pandasMetadata) {
	text, _ := file.Lookup("pandas")
	_ = json.Unmarshal([]byte(text), &m) // other writers have none
	return m
}

// addIndex adds the names of the range indexes to a table, and returns those indexes.
func (m pandasMetadata) addIndex(table *source.Table, rows int) (levels []rangeIndex) {
	for _, described := range m.Index {
		var r rangeIndex
		if json.Unmarshal(described, &r) != nil || r.Kind != "range" || r.Step == 0 {
			continue
		}
		switch name := fmt.Sprint(r.Name); {
		case r.Name == nil && r.Start == 0 && r.Step == 1, slices.Contains(table.Columns, name):
		case r.Name == nil:
			table.Notes = append(table.Notes, fmt.Sprintf("left out: the index of pandas, which has no name and counts from %d; to_parquet(index=True) stores it", r.Start))
		case r.length() != int64(rows):
			table.Notes = append(table.Notes, fmt.Sprintf("left out: the index %.60s of pandas, which describes other rows than the file has; to_parquet(index=True) stores it", name))
		default:
			table.Columns = append(table.Columns, name)
			levels = append(levels, r)
		}
	}
	return levels
}

func (r rangeIndex) length() int64 {
	if r.Step < 0 {
		return max(0, (r.Stop-r.Start+r.Step+1)/r.Step)
	}
	return max(0, (r.Stop-r.Start+r.Step-1)/r.Step)
}

var pandasUnits = map[string]time.Duration{"s": time.Second, "ms": time.Millisecond, "us": time.Microsecond, "ns": time.Nanosecond}

// annotate marks the columns of durations and periods.
func (m pandasMetadata) annotate(file *parquet.File, types []leafType) {
	for _, described := range m.Columns {
		c := file.Root().Column(described.Name)
		if c == nil || !c.Leaf() || c.Type().Kind() != parquet.Int64 {
			continue
		}
		t := &types[c.Index()]
		switch kind, unit, _ := strings.Cut(strings.TrimSuffix(described.Type, "]"), "["); kind {
		case "period":
			t.frequency, t.period = unit, periodWriter(unit)
		case "timedelta64":
			t.unit = pandasUnits[unit]
			if clock, ok := t.logical.(*format.TimeType); ok { // fastparquet converts to this unit
				t.unit = unitOf(clock.Unit)
			}
		}
	}
}

// periodWriter returns what writes a period as pandas does, given its number since 1970; nil for an unknown frequency.
func periodWriter(frequency string) func(ordinal int64) string {
	day := func(n int64) string { return time.Unix(n*secondsPerDay, 0).UTC().Format(time.DateOnly) }
	month := func(n int64) time.Time { return time.Date(1970, time.Month(1+n), 1, 0, 0, 0, 0, time.UTC) }
	unit, anchor, _ := strings.Cut(strings.TrimLeft(frequency, "0123456789"), "-")
	switch unit {
	case "Y", "A":
		return func(n int64) string { return fmt.Sprint(1970 + n) }
	case "Q":
		return func(n int64) string { return fmt.Sprintf("%dQ%d", month(3*n).Year(), (month(3*n).Month()+2)/3) }
	case "M":
		return func(n int64) string { return month(n).Format("2006-01") }
	case "W": // week 0 ends on 1969-12-28, a Sunday, or on the day after it that the anchor names
		if last := int64(slices.Index([]string{"SUN", "MON", "TUE", "WED", "THU", "FRI", "SAT"}, anchor)); last >= 0 {
			return func(n int64) string { return day(7*n+last-10) + "/" + day(7*n+last-4) }
		}
	case "D":
		return day
	case "h", "H":
		return func(n int64) string { return time.Unix(3600*n, 0).UTC().Format("2006-01-02 15:04") }
	case "min", "T":
		return func(n int64) string { return time.Unix(60*n, 0).UTC().Format("2006-01-02 15:04") }
	case "s", "S":
		return func(n int64) string { return time.Unix(n, 0).UTC().Format(time.DateTime) }
	}
	return nil
}
