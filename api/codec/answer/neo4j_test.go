package answer

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/value"
)

func TestNeo4jRows_AreBounded(t *testing.T) {
	row := []value.Value{value.List(slices.Repeat([]value.Value{value.String(strings.Repeat("x", MaxRowBytes+1))}, 1000))}
	for _, format := range []Format{QueryPlain, QueryTyped, ContentRow.Format(), ContentREST.Format(), allContents.Format()} {
		if got, err := format.AppendRow([]byte("before"), graph.Empty(), row); !errors.As(err, new(*cypher.LimitError)) || string(got) != "before" {
			t.Errorf("format %d: got %d bytes and %v, want the limit", format, len(got), err)
		}
	}
}

func TestEntities_VisitABoundedNumberOfValues(t *testing.T) {
	inner := value.List(make([]value.Value, 100))
	found := entities{graph: source{Graph: graph.Empty(), room: new(room)}, left: 1000}
	if found.add(value.List(slices.Repeat([]value.Value{inner}, 100))) || found.left != -1 {
		t.Errorf("%d visits are left, want the search to end with the last", found.left)
	}
}

func TestContentRow_HasBytesAsSignedNumbers(t *testing.T) {
	got, err := ContentRow.Format().AppendRow(nil, graph.Empty(), []value.Value{value.Bytes([]byte{1, 255})})
	if want := `{"row":[[1,-1]],"meta":[null]}`; string(got) != want || err != nil {
		t.Errorf("got %s, %v; want %s", got, err, want)
	}
}
