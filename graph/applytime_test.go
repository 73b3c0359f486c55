package graph_test

import (
	"errors"
	"math"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/graph"
)

// slowReserver makes each operation with large index entries take 100 ms.
type slowReserver struct{}

func (slowReserver) Reserve(int64) error {
	time.Sleep(100 * time.Millisecond)
	return nil
}

// writeSlowly applies ten operations of 100 ms each, up to the first error.
func writeSlowly(d *graph.Draft, labels []string) error {
	d.SetReserver(slowReserver{})
	for range 10 {
		if _, err := d.CreateNode(labels, textOfSize(20_000)); err != nil {
			return err
		}
	}
	return nil
}

// timeParts makes a draft end its parts by time alone, and returns where it lists their times.
func timeParts(d *graph.Draft, limit time.Duration) *[]time.Duration {
	var times []time.Duration
	limits := graph.PartLimits{MaxOperations: math.MaxInt, MaxBytes: math.MaxInt32, MaxApplyTime: limit}
	d.HandOut(limits, func() graph.VersionID { return graph.VersionID{Term: 2, Sequence: uint64(len(times))} }, func(p graph.Part) (graph.PartLimits, error) {
		times = append(times, p.ApplyTime)
		return limits, nil
	})
	return &times
}

func TestDraft_EndsAPartByItsTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g, labels := manyIndexes(t, 60)
		d := nextDraft(g, graph.DraftLimits{})
		times := timeParts(d, 250*time.Millisecond)
		if err := writeSlowly(d, labels); err != nil {
			t.Fatal(err)
		}
		if len(*times) != 3 || (*times)[2] != 300*time.Millisecond || d.ApplyTime() != 100*time.Millisecond {
			t.Errorf("got parts of %v and a rest of %v", *times, d.ApplyTime())
		}
	})
}

func TestDraft_PausesAndStopsBetweenSlowOperations(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g, labels := manyIndexes(t, 60)
		d := nextDraft(g, graph.DraftLimits{})
		d.OnLongWork(func() error { return errors.ErrUnsupported })
		if err := writeSlowly(d, labels); !errors.Is(err, errors.ErrUnsupported) || d.Operations() != 1 {
			t.Errorf("with a pause that fails: got %v after %d operations", err, d.Operations())
		}
		d = nextDraft(g, graph.DraftLimits{MaxApplyTime: 250 * time.Millisecond})
		err := writeSlowly(d, labels)
		if limit, ok := errors.AsType[*graph.LimitError](err); !ok || limit.Limit != graph.LimitApplyTime || d.Operations() != 3 {
			t.Errorf("with a limit: got %v after %d operations", err, d.Operations())
		}
	})
}

func TestContinue_SplitsASlowTransaction(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g, labels := manyIndexes(t, 60)
		transaction := graph.NewDraft(g, g.Stamp(), graph.DraftLimits{})
		if err := writeSlowly(transaction, labels); err != nil {
			t.Fatal(err)
		}
		commit := nextDraft(g, graph.DraftLimits{})
		times := timeParts(commit, 250*time.Millisecond)
		commit.SetReserver(slowReserver{})
		if err := commit.Continue(transaction.Freeze()); err != nil || len(*times) != 3 {
			t.Errorf("got parts of %v: %v", *times, err)
		}
	})
}
