//go:build !race

package answer

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/value"
)

// TestAppendRow_ARowHasABound: a row of few values can be huge, because repeated values are written each time.
// Nothing here runs at once, and the race detector would take long; .ci/run has a step without it.
func TestAppendRow_ARowHasABound(t *testing.T) {
	text := value.String(strings.Repeat("x", 1<<20))
	many := make([]value.Value, 1<<20)
	for i := range many {
		many[i] = text
	}
	held := make([]value.Value, 1<<20)
	for i := range held {
		held[i] = value.Node(0)
	}
	for name, row := range map[string][]value.Value{
		"texts": {value.List(many)}, "texts in a map": {value.MapOf(properties("a", value.List(many)))}, "nodes": {value.List(held)},
		"one text": {value.String(strings.Repeat("x", MaxRowBytes))},
	} {
		var limit *cypher.LimitError
		if got, err := AppendRow([]byte("before"), small(t), row); !errors.As(err, &limit) || string(got) != "before" {
			t.Errorf("%s: got %d bytes and error %v, want a LimitError and an unchanged buffer", name, len(got), err)
		}
	}
}

// Written whole, the row would take 64 GiB.
func TestFormats_StopAtTheBoundOfARow(t *testing.T) {
	texts := value.List(slices.Repeat([]value.Value{value.String(strings.Repeat("x", MaxRowBytes))}, 512))
	row := []value.Value{value.MapOf(properties("a", texts, "b", texts))}
	buffer := append(make([]byte, 0, 2*MaxRowBytes), "before"...)
	for _, format := range []Format{Bolt4, Bolt5, Bolt6, RPC} {
		var limit *cypher.LimitError
		if got, err := format.AppendRow(buffer, small(t), row); !errors.As(err, &limit) || string(got) != "before" {
			t.Errorf("format %d: got %d bytes and error %v, want a LimitError and an unchanged buffer", format, len(got), err)
		}
	}
}

func TestFormats_AskForTheMemoryOfALargeRow(t *testing.T) {
	const grantedBytes = 1 << 20
	escaped, g := value.String(strings.Repeat("\x01\xff\"é", 4000)), small(t)
	for format := JSON; format.Known(); format++ {
		for _, items := range []int{1, 5, 10_000} {
			asked := smallRowBytes
			e := Encoder{Format: format, Grow: func(rowBytes int) bool {
				asked = rowBytes
				return rowBytes <= grantedBytes
			}}
			got, err := e.AppendRow(nil, g, []value.Value{value.List(slices.Repeat([]value.Value{escaped}, items))})
			if refused := asked > grantedBytes; (err != nil) != refused || len(got) > asked || asked > 2*grantedBytes || format == JSON && refused != (items > 5) {
				t.Errorf("format %d, %d items: got %d bytes and the error %v after asking for %d", format, items, len(got), err, asked)
			}
		}
	}
	if got, want := value.JSONStringBytes(escaped.Str()), len(value.AppendJSONString(nil, escaped.Str())); got != want {
		t.Errorf("a string is said to take %d bytes, and takes %d", got, want)
	}
}
