package graph_test

import (
	"errors"
	"math/rand/v2"
	"testing"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/scripts/test/seed"
)

// TestRebase_EitherWayIsTheReplay moves a draft without a read set from version to version. Whether it copies the others' changes or
// replays its own, it must have what a replay on the newest version gives, with the same indexes.
func TestRebase_EitherWayIsTheReplay(t *testing.T) {
	r := seed.Rand(t)
	var copied, replayed, overwritten int
	for range 400 {
		newest, p := rebaseBase(t, r)
		transaction := onto(newest, 99)
		transaction.AllowRebase()
		for i := range r.IntN(60) {
			if _, err := transaction.CreateNode([]string{"Own"}, value.NewMap([]string{"own"}, []value.Value{value.Int(int64(i))})); err != nil {
				t.Fatal(err)
			}
		}
		for range 8 {
			if r.IntN(3) == 0 {
				statement(transaction, r.Uint64())
			}
			newest = writeBeside(t, r, p, newest)
			moved, err := transaction.Rebase(newest, nil, nil)
			if _, ok := errors.AsType[*graph.OverwriteError](err); ok {
				overwritten++
			}
			want := onto(newest, 98)
			failed := want.Replay(transaction.Changes())
			if err != nil {
				break
			}
			if failed != nil { // a unique value that the draft has had for a moment; its commit has a conflict
				break
			}
			if got, want := graphText(moved.Graph()), graphText(want.Graph()); got != want {
				t.Fatalf("moved\n%s\nreplayed\n%s", got, want)
			}
			if got, want := ages(moved.Graph()), ages(want.Graph()); got != want {
				t.Fatalf("the index has %d entries, want %d", got, want)
			}
			if moved == transaction {
				copied++
			} else {
				replayed++
			}
			transaction = moved
		}
	}
	if copied < 300 || replayed < 100 || overwritten < 10 {
		t.Errorf("%d moves copied, %d replayed and %d were refused: too few", copied, replayed, overwritten)
	}
}

func writeBeside(t *testing.T, r *rand.Rand, p *program, on *graph.Graph) *graph.Graph {
	d := graph.NewDraft(on, graph.VersionID{Term: 1, Sequence: on.Stamp().Sequence + 1}, graph.DraftLimits{})
	run(t, p, d, 1+r.IntN(3))
	if err := d.FreeUnusedNames(); err != nil {
		t.Fatal(err)
	}
	return d.Graph()
}

func ages(g *graph.Graph) uint64 {
	if x, ok := g.Schema().Index("by_age"); ok {
		return x.Len()
	}
	return 0
}

// TestRebase_ReplaysInLinearTime counts the operations that are replayed while a draft grows beside a writer.
func TestRebase_ReplaysInLinearTime(t *testing.T) {
	const statements = 10_000
	newest, replayed := graph.Empty(), 0
	transaction := graph.NewDraft(newest, newest.Stamp(), graph.DraftLimits{})
	transaction.AllowRebase()
	transaction.UseIDs(2*statements, 0)
	for i := range uint64(statements) {
		other := graph.NewDraft(newest, graph.VersionID{Term: 1, Sequence: i + 1}, graph.DraftLimits{})
		_, theirs := other.CreateNode([]string{"Item"}, nil)
		_, own := transaction.CreateNode([]string{"Item"}, nil)
		newest = other.Graph()
		moved, err := transaction.Rebase(newest, nil, nil)
		if err := errors.Join(theirs, own, err); err != nil {
			t.Fatal(err)
		}
		if moved != transaction {
			replayed += moved.Operations()
		}
		transaction = moved
	}
	if nodes := transaction.Graph().Meta().Nodes; nodes != 2*statements || replayed > 5*statements {
		t.Errorf("the draft has %d nodes, and replayed %d operations for %d statements", nodes, replayed, statements)
	}
}

// The draft's version equals its base, but its changes would still undo the other write.
func TestRebase_RefusesAnEntityWhoseWritesCancelOut(t *testing.T) {
	must := func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	first := graph.NewDraft(graph.Empty(), graph.VersionID{Term: 1, Sequence: 1}, graph.DraftLimits{})
	must(first.CreateNode(nil, nil))
	must(first.CreateRelationship("R", 0, 0, nil))
	for name, set := range map[string]func(*graph.Draft, value.Value) (bool, error){
		"node":         func(d *graph.Draft, v value.Value) (bool, error) { return d.SetNodeProperty(0, "k", v) },
		"relationship": func(d *graph.Draft, v value.Value) (bool, error) { return d.SetRelationshipProperty(0, "k", v) },
	} {
		transaction, other := onto(first.Graph(), 99), onto(first.Graph(), 2)
		transaction.AllowRebase()
		for range 50 { // so that copying is cheaper than a replay
			must(transaction.CreateNode(nil, nil))
		}
		must(set(transaction, value.Int(1)))
		must(set(transaction, value.Null))
		must(set(other, value.Int(2)))
		if _, err := transaction.Rebase(other.Graph(), nil, nil); !errors.As(err, new(*graph.OverwriteError)) {
			t.Errorf("%s: got %v, want an OverwriteError", name, err)
		}
	}
}
