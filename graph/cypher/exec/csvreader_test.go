package exec

import (
	"errors"
	"io"
	"slices"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/hivellm/nexus/graph/value"
)

func readAll(in io.Reader) (records [][]value.Value, err error) {
	for r := newCSVReader(in, ',', func(int64) error { return nil }); ; {
		fields, err := r.Next()
		if err != nil {
			return records, err
		}
		records = append(records, slices.Clone(fields))
	}
}

// FuzzReader checks that any input ends with io.EOF or an *Error, and that its fields survive being quoted and read again.
func FuzzReader(f *testing.F) {
	for _, seed := range []string{"a,b\r\n,\"\"", `"a\"b\\","c""",d"e`, "\"open", "\"a\"b", "\xff", "\n\r,"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		records, err := readAll(iotest.OneByteReader(strings.NewReader(text)))
		if err != io.EOF && !errors.As(err, new(*csvError)) {
			t.Fatalf("got the error %v", err)
		}
		var again strings.Builder
		for _, record := range records {
			cells := make([]string, len(record))
			for i, field := range record {
				if !field.IsNull() {
					cells[i] = `"` + strings.NewReplacer(`"`, `""`, `\`, `\\`).Replace(field.Str()) + `"`
				}
			}
			again.WriteString(strings.Join(cells, ",") + "\n")
		}
		got, err := readAll(strings.NewReader(again.String()))
		if err != io.EOF || !slices.EqualFunc(got, records, func(a, b []value.Value) bool {
			return slices.Equal(value.AppendJSON(nil, value.List(a)), value.AppendJSON(nil, value.List(b)))
		}) {
			t.Errorf("%q: got %v and %v, want %v", again.String(), got, err, records)
		}
	})
}

func TestReader_AnErrorOfTheInputIsNoEnd(t *testing.T) {
	for _, text := range []string{"a,", "a", `"a"`, `"a\`, "a\n"} {
		if _, err := readAll(iotest.TimeoutReader(strings.NewReader(text))); err != iotest.ErrTimeout {
			t.Errorf("%q: got %v", text, err)
		}
	}
}
