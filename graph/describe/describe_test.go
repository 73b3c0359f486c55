package describe

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
)

// TestGraph_AWideGraphIsToldInPart: the description has the most frequent names and reports that it is partial.
func TestGraph_AWideGraphIsToldInPart(t *testing.T) {
	draft := graph.NewDraft(graph.Empty(), graph.VersionID{Term: 1, Sequence: 1}, graph.DraftLimits{})
	node := func(labels []string, keys int) graph.NodeID {
		var names []string
		var values []value.Value
		for i := range keys {
			names, values = append(names, fmt.Sprintf("k%03d", i)), append(values, value.Int(1))
		}
		id, err := draft.CreateNode(labels, value.NewMap(names, values))
		if err != nil {
			t.Fatal(err)
		}
		return id
	}
	bare := node(nil, 0)
	for i := range maxDescribed + 1 {
		node([]string{fmt.Sprintf("L%03d", i)}, 0)
	}
	for range 2 {
		for _, kind := range []string{"KNOWS", "SEES"} {
			if _, err := draft.CreateRelationship(kind, bare, node([]string{"Often"}, maxDescribedKeys+1), nil); err != nil {
				t.Fatal(err)
			}
		}
	}
	d, err := Graph(draft.Graph(), t.Context().Err)
	if err != nil || !d.Partial || len(d.Labels) != maxDescribed || d.Labels[0].Name != "Often" || len(d.Labels[0].Properties) != maxDescribedKeys {
		t.Fatalf("got %d labels, partial %v, error %v; want %d labels, the most frequent first, partial", len(d.Labels), d.Partial, err, maxDescribed)
	}
	if want := (Pattern{From: "", Type: "KNOWS", To: "Often", Count: 2}); len(d.Patterns) != 2 || d.Patterns[0] != want {
		t.Errorf("got patterns %+v, want 2 beginning with %+v", d.Patterns, want)
	}
	ended, end := context.WithCancel(t.Context())
	end()
	if _, err := Graph(draft.Graph(), ended.Err); !errors.Is(err, context.Canceled) {
		t.Errorf("with a cancelled context: got %v, want context.Canceled", err)
	}
	long := strings.Repeat("x", maxDescribedName+1)
	connected := graph.NewDraft(graph.Empty(), graph.VersionID{Term: 1, Sequence: 1}, graph.DraftLimits{})
	for i := range 4 { // each relationship has a pattern for each pair of its ends' labels
		var ends [2]graph.NodeID
		for e := range ends {
			labels := make([]string, maxPatternLabels)
			for l := range labels {
				labels[l] = fmt.Sprintf("E%d%d%d", i, e, l)
			}
			if ends[e], err = connected.CreateNode(labels, nil); err != nil {
				t.Fatal(err)
			}
		}
		if _, err := connected.CreateRelationship("KNOWS", ends[0], ends[1], nil); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := connected.CreateNode([]string{long}, nil); err != nil {
		t.Fatal(err)
	}
	if d, err = Graph(connected.Graph(), t.Context().Err); err != nil || !d.Partial || len(d.Patterns) != maxDescribed {
		t.Errorf("got %d patterns, partial %v, error %v; want %d patterns, partial", len(d.Patterns), d.Partial, err, maxDescribed)
	}
	if slices.ContainsFunc(d.Labels, func(l Name) bool { return l.Name == long }) {
		t.Error("the description contains a name that is too long")
	}
}

func TestSamples_StopWithinAnEntityOfLongLists(t *testing.T) {
	draft := graph.NewDraft(graph.Empty(), graph.VersionID{Term: 1, Sequence: 1}, graph.DraftLimits{})
	list := value.List(slices.Repeat([]value.Value{value.Int(1)}, 10_000))
	id, err := draft.CreateNode(nil, nil)
	if err == nil {
		_, err = draft.CreateRelationship("R", id, id, value.NewMap([]string{"a", "b", "c"}, []value.Value{list, list, list}))
	}
	if err != nil {
		t.Fatal(err)
	}
	decoded := 0
	_, err = Relationships(draft.Graph(), func(value.Value) string { decoded++; return "" }, func(int) error {
		if decoded > 0 {
			return context.Canceled
		}
		return nil
	})
	if decoded != 1 || !errors.Is(err, context.Canceled) {
		t.Errorf("got %v after %d lists, want the end after the first", err, decoded)
	}
}
