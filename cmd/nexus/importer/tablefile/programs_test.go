package tablefile

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"math"
	"math/big"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/hivellm/nexus/api/transfer/source"
	"github.com/hivellm/nexus/graph/value"
)

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// decode returns the rows of a Parquet file, or of a workbook's first sheet.
func decode(t testing.TB, content []byte) (rows []map[string]source.Cell, err error) {
	file, err := os.CreateTemp("", "scratch")
	check(t, err)
	defer file.Close()
	check(t, os.Remove(file.Name()))
	var table *source.Table
	var sheets []Sheet
	if scratch := NewScratch(file, 1<<30); !bytes.HasPrefix(content, []byte("PK")) {
		table, err = Parquet(bytes.NewReader(content), int64(len(content)), scratch)
	} else if sheets, err = Workbook(bytes.NewReader(content), scratch); err == nil {
		table = sheets[0].Table
	}
	if table == nil {
		return nil, err
	}
	err = table.ReadCells(func(_ int, cells []source.Cell) error {
		row := map[string]source.Cell{}
		for at, cell := range cells {
			name := columnName(at)
			if table.Columns != nil {
				name = table.Columns[at]
			}
			if row[name] = cell; cell.Text != "" {
				row[name+" shown"] = source.Cell{Value: value.String(cell.Text)}
			}
		}
		rows = append(rows, row)
		return nil
	})
	if err != io.EOF {
		t.Fatalf("reading the scratch file ended with %v", err)
	}
	return rows, nil
}

func nanos(seconds int64, nano int32) *big.Int {
	n := big.NewInt(seconds)
	return n.Add(n.Mul(n, big.NewInt(1e9)), big.NewInt(int64(nano)))
}

// tagged writes a value as testdata/generate.py does.
func tagged(v value.Value) string {
	switch v.Kind() {
	case value.KindBool:
		return fmt.Sprint("boolean:", v.Bool())
	case value.KindInt:
		return fmt.Sprint("long:", v.Int())
	case value.KindFloat:
		if math.IsNaN(v.Float()) {
			return "double:NaN"
		}
		return fmt.Sprintf("double:%016x", math.Float64bits(v.Float()))
	case value.KindString:
		return "string:" + v.Str()
	case value.KindBytes:
		return fmt.Sprintf("bytes:%x", v.Bytes())
	case value.KindDate:
		return fmt.Sprint("date:", v.Date().EpochDays)
	case value.KindLocalTime:
		return fmt.Sprint("localtime:", v.LocalTime().NanoOfDay)
	case value.KindLocalDateTime:
		return fmt.Sprint("localdatetime:", nanos(v.LocalDateTime().EpochSeconds, v.LocalDateTime().Nano))
	case value.KindDateTime:
		return fmt.Sprint("datetime:", nanos(v.DateTime().EpochSeconds, v.DateTime().Nano))
	case value.KindDuration:
		d := v.Duration()
		return fmt.Sprintf("duration:%d:%d:%d", d.Months, d.Days, nanos(d.Seconds, d.Nanos))
	}
	return string(value.AppendJSON(nil, v))
}

func matches(v value.Value, want any) bool {
	switch want := want.(type) {
	case []any:
		return v.Kind() == value.KindList && slices.EqualFunc(v.List(), want, matches)
	case map[string]any:
		fields := map[string]value.Value{}
		for i := 0; v.Kind() == value.KindMap && i < v.Map().Len(); i++ {
			name, field := v.Map().At(i)
			fields[name] = field
		}
		return maps.EqualFunc(fields, want, matches)
	case string:
		if digits, ok := strings.CutPrefix(want, "decimal:"); ok { // a long, a double or a text with exactly this value
			exact, _ := new(big.Rat).SetString(digits)
			got, ok := new(big.Rat).SetString(strings.Trim(string(value.AppendJSON(nil, v)), `"`))
			return ok && got.Cmp(exact) == 0
		}
		return tagged(v) == want
	}
	return v.IsNull()
}

// wanted returns what another program has read from a file, and false if it has refused it.
func wanted(t *testing.T, path string) (rows []map[string]any, read bool) {
	stem, _, _ := strings.Cut(strings.TrimSuffix(filepath.Base(path), filepath.Ext(path)), "--")
	text, err := gzip.NewReader(bytes.NewReader(contentOf(t, filepath.Join(filepath.Dir(path), stem+".want.gz"))))
	check(t, err)
	for lines := json.NewDecoder(text); lines.More(); {
		var row any
		if check(t, lines.Decode(&row)); row == "refused" {
			return nil, false
		}
		rows = append(rows, row.(map[string]any))
	}
	return rows, true
}

func contentOf(t testing.TB, path string) []byte {
	content, err := os.ReadFile(path)
	check(t, err)
	return content
}

// difference describes the first cell that differs; "" if none does.
func difference(got []map[string]source.Cell, want []map[string]any) string {
	if len(got) != len(want) {
		return fmt.Sprintf("got %d rows, want %d", len(got), len(want))
	}
	for i, row := range got {
		if len(row) != len(want[i]) {
			return fmt.Sprintf("row %d has the columns %q, want %v", i+1, slices.Sorted(maps.Keys(row)), want[i])
		}
		for name, cell := range row {
			if cell.Error && want[i][name] != "error:"+cell.Value.Str() || !cell.Error && !matches(cell.Value, want[i][name]) {
				return fmt.Sprintf("row %d, %s: got %s, want %v", i+1, name, tagged(cell.Value), want[i][name])
			}
		}
	}
	return ""
}

func TestTables_EqualWhatOtherProgramsRead(t *testing.T) {
	paths, err := filepath.Glob(filepath.Join(cmp.Or(os.Getenv("NEXUS_TABLES"), "testdata"), "*"))
	check(t, err)
	paths = slices.DeleteFunc(paths, func(path string) bool { return filepath.Ext(path) != ".parquet" && filepath.Ext(path) != ".xlsx" })
	if len(paths) == 0 {
		t.Fatal("there are no files")
	}
	for _, path := range paths {
		t.Run(filepath.Base(path), func(t *testing.T) {
			got, err := decode(t, contentOf(t, path))
			want, read := wanted(t, path)
			if read != (err == nil) {
				t.Fatalf("got the error %v; read by the other program: %t", err, read)
			}
			if diff := difference(got, want); diff != "" {
				t.Error(diff)
			}
		})
	}
}
