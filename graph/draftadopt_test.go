package graph_test

import (
	"math/rand/v2"
	"testing"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
)

// Transactions with undone statements, on a database whose names come and go: the replicas compare the committed version with a
// follower's, record by record.
func TestContinue_EqualsAFollowersReplay(t *testing.T) {
	disk, adopted, replayed := openDisk(t), 0, 0
	for seed := range uint64(40) {
		r, p := newReplicas(disk), &program{choose: rand.New(rand.NewPCG(seed, 5)).IntN, model: newModel(), schema: true}
		for range 25 {
			commit := r.draft(t)
			transaction := graph.NewDraft(r.version, r.version.Stamp(), graph.DraftLimits{})
			transaction.Track()
			for range 3 {
				saved, model := transaction.Savepoint(), p.model.clone()
				if run(t, p, transaction, 1); p.choose(3) == 0 {
					transaction.RollbackTo(saved)
					p.model = model
				}
			}
			frozen := transaction.Freeze()
			if commit.CanAdopt(frozen) {
				adopted++
			} else {
				replayed++
			}
			if err := commit.Continue(frozen); err != nil {
				t.Fatal(err)
			}
			mustNode(t, transaction, []string{"AfterTheCommit"})
			freeNames(t, commit)
			r.apply(t, commit)
		}
		r.check(t, p.model)
	}
	if adopted < 700 || replayed < 30 {
		t.Errorf("%d commits were adopted and %d replayed", adopted, replayed)
	}
}

func TestContinue_KeepsTheLimitsOfTheCommit(t *testing.T) {
	base := graph.Empty()
	transaction := graph.NewDraft(base, base.Stamp(), graph.DraftLimits{})
	for range 10 {
		mustNode(t, transaction, []string{"A"}, "text", "some words")
	}
	for _, limits := range []graph.DraftLimits{{MaxOperations: 9}, {MaxBytes: 100}} {
		if graph.NewDraft(base, graph.VersionID{Term: 1}, limits).Continue(transaction.Freeze()) == nil {
			t.Errorf("%+v allow it", limits)
		}
	}
	commit, parts, limits := graph.NewDraft(base, graph.VersionID{Term: 1}, graph.DraftLimits{}), 0, graph.PartLimits{MaxOperations: 4, MaxBytes: 1 << 20}
	commit.HandOut(limits, func() graph.VersionID { return graph.VersionID{Term: 1, Sequence: uint64(parts)} }, func(graph.Part) (graph.PartLimits, error) {
		parts++
		return limits, nil
	})
	if err := commit.Continue(transaction.Freeze()); err != nil || parts != 2 {
		t.Errorf("%d parts were handed out: %v", parts, err)
	}
}

func TestTrySetProperties_ReadsWhatItWrites(t *testing.T) {
	base := propertyListsDraft(t).Graph()
	transaction := graph.NewDraft(base, base.Stamp(), graph.DraftLimits{})
	reads := transaction.Track()
	if _, done, _ := transaction.TrySetProperties(graph.NodeEntity, 0, []graph.PropertyWrite{{Key: "z", Value: value.Int(1)}, {Key: "absent"}}); !done {
		t.Fatal("nothing was written")
	}
	for key, conflicts := range map[string]bool{"z": true, "absent": true, "b": false} {
		other := graph.NewDraft(base, graph.VersionID{Term: 9}, graph.DraftLimits{})
		if _, err := other.SetNodeProperty(0, key, value.Int(99)); err != nil {
			t.Fatal(err)
		}
		if about := differenceBy(reads.Difference, base, other.Graph()); (about != "") != conflicts {
			t.Errorf("a write of %s: conflict %q", key, about)
		}
	}
}
