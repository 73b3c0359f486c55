package graph_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
)

// With many rules, NoteExpiry reads only those that a write has changed.
func TestNoteExpiry_FindsTheEarliestOfManyRules(t *testing.T) {
	const rules = 150
	random, seen := rand.New(rand.NewPCG(1, 2)), []string{"seen"}
	period := value.NewMap([]string{graph.ExpirySetting}, []value.Value{value.DurationOf(value.Duration{Days: 1})})
	at := func() value.Value {
		return value.DateTimeOf(value.DateTime{EpochSeconds: 1_800_000_000 + random.Int64N(300)})
	}
	g, typed, ruled, nodes := graph.Empty(), map[string]bool{}, map[string]bool{}, []graph.NodeID{}
	change := func(d *graph.Draft) (err error) {
		label := fmt.Sprint("S", random.IntN(rules))
		switch kind := random.IntN(10); {
		case !typed[label]:
			typed[label] = true
			_, err = d.CreateConstraint(graph.ConstraintDefinition{Kind: graph.Typed, LabelOrType: label, Properties: seen, PropertyType: graph.ParsePropertyType("ZONED DATETIME")})
		case !ruled[label]:
			ruled[label] = true
			_, err = d.CreateIndex(graph.IndexDefinition{Name: label, LabelsOrTypes: []string{label}, Properties: seen, Settings: period})
		case kind == 0:
			ruled[label], err = false, d.DropIndex(label)
		case kind < 4 || len(nodes) == 0:
			var id graph.NodeID
			id, err = d.CreateNode([]string{label}, value.NewMap(seen, []value.Value{at()}))
			nodes = append(nodes, id)
		case kind < 7:
			_, err = d.SetNodeProperty(nodes[random.IntN(len(nodes))], "seen", at())
		default:
			err, nodes = d.DeleteNode(nodes[0]), nodes[1:]
		}
		return err
	}
	for write := range uint64(4000) {
		d := graph.NewDraft(g, graph.VersionID{Term: 1, Sequence: write + 1}, graph.DraftLimits{})
		if err := errors.Join(change(d), change(d), graph.NoteExpiry(d), d.FreeUnusedNames()); err != nil {
			t.Fatal(err)
		}
		g = d.Graph()
		var want int64
		for _, rule := range graph.ExpiryRules(g) {
			if due := rule.NextDueMs(); want == 0 || due != 0 && due < want {
				want = due
			}
		}
		if got := g.Meta().Expiry.DueMs; got != want {
			t.Fatalf("after write %d: got the due time %d, want %d", write, got, want)
		}
	}
}
