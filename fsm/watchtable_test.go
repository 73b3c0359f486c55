package fsm

import (
	"testing"

	"github.com/hivellm/nexus/fsm/command"
)

func watchEnded(w *Watch) bool {
	select {
	case <-w.Done():
		return true
	default:
		return false
	}
}

func TestWatch_IsBounded(t *testing.T) {
	table := newWatches()
	for i := range maxWatches {
		table.add(command.RequestID{byte(i), byte(i >> 8)}, 1, false)
	}
	w := table.add(command.RequestID{1}, 1, false)
	if !watchEnded(w) || w.Outcome().Kind != OutcomeClosed {
		t.Fatal("one more than may be")
	}
	table.EndAll(OutcomeSnapshot, 1)
	if table.count != 0 || len(table.byID) != 0 {
		t.Fatalf("%d left, %d ids", table.count, len(table.byID))
	}
}

func TestNotify_ConflictEndsOnlyTheLocalWatch(t *testing.T) {
	table, id := newWatches(), command.RequestID{1}
	local, forwarded := table.Add(id, 1), table.AddForwarded(id, 1)
	table.Notify([]watchEvent{{Request: id, Result: Result{Err: ErrConflict}}})
	if !watchEnded(local) || watchEnded(forwarded) {
		t.Fatalf("local ended: %v, forwarded ended: %v", watchEnded(local), watchEnded(forwarded))
	}
	table.Notify([]watchEvent{{Term: 2}})
	if !watchEnded(forwarded) || forwarded.Outcome().Kind != OutcomeLaterTerm {
		t.Errorf("after a new term: %+v", forwarded.Outcome())
	}
}
