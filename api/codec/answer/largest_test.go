//go:build !race

package answer

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/hivellm/nexus/graph"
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
			account := &testAccount{output: 2 * smallRowBytes, maxOutput: 2 * grantedBytes}
			e := NewEncoder(format, 0, account)
			got, err := e.AppendRow(nil, g, []value.Value{value.List(slices.Repeat([]value.Value{escaped}, items))})
			asked := int(account.output / 2)
			if refused := asked > grantedBytes; (err != nil) != refused || len(got) > asked || asked > 2*grantedBytes || format == JSON && refused != (items > 5) {
				t.Errorf("format %d, %d items: got %d bytes and the error %v after asking for %d", format, items, len(got), err, asked)
			}
		}
	}
	if got, want := value.JSONStringBytes(escaped.Str()), len(value.AppendJSONString(nil, escaped.Str())); got != want {
		t.Errorf("a string is said to take %d bytes, and takes %d", got, want)
	}
}

var errStopped = errors.New("stopped")

// testAccount grants output up to a size. Once it is stopped, it refuses everything, and counts how often it was asked.
type testAccount struct {
	output, maxOutput int64
	stopped           bool
	refusals          int
}

func (a *testAccount) Adjust(int64) error { return a.Checkpoint() }

func (a *testAccount) ReserveOutput(bytes int64) error {
	if a.output = bytes; bytes > a.maxOutput {
		return errStopped
	}
	return a.Checkpoint()
}

func (a *testAccount) Checkpoint() error {
	if !a.stopped {
		return nil
	}
	a.refusals++
	return errStopped
}

// Each row is short in some format, or takes long before it is: its work must reach a checkpoint all the same.
func TestFormats_StopAtACheckpointWhateverTheyWrite(t *testing.T) {
	labels, keys, values := make([]string, 20_000), make([]string, 20_000), make([]value.Value, 20_000)
	for i := range labels {
		labels[i], keys[i], values[i] = fmt.Sprint("L", i), fmt.Sprint("k", i), value.Int(1)
	}
	d := graph.NewDraft(graph.Empty(), graph.VersionID{Sequence: 1}, graph.DraftLimits{})
	labelled, err := d.CreateNode(labels, nil)
	wide, other := d.CreateNode(nil, value.NewMap(keys, values))
	if err = errors.Join(err, other); err != nil {
		t.Fatal(err)
	}
	for _, node := range []value.NodeID{labelled, wide} {
		for format := JSON; format.Known(); format++ {
			account := &testAccount{maxOutput: 2 * MaxRowBytes, stopped: true}
			e := NewEncoder(format, 0, account)
			row := []value.Value{value.List(slices.Repeat([]value.Value{value.Node(node)}, 500))}
			if _, err := e.AppendRow(nil, d.Graph(), row); err != errStopped || account.refusals > 2 {
				t.Errorf("format %d, node %d: got %v after %d refusals", format, node, err, account.refusals)
			}
		}
	}
}
