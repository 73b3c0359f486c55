package watch

import (
	"testing"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/fsm/internal/result"
)

func ended(w *Watch) bool {
	select {
	case <-w.Done():
		return true
	default:
		return false
	}
}

func TestWatch_IsBounded(t *testing.T) {
	table := NewTable()
	for i := range maxWatches {
		table.add(command.RequestID{byte(i), byte(i >> 8)}, 1, false)
	}
	w := table.add(command.RequestID{1}, 1, false)
	if !ended(w) || w.Outcome().Kind != OutcomeClosed {
		t.Fatal("one more than may be")
	}
	table.EndAll(OutcomeSnapshot, 1)
	if table.count != 0 || len(table.byID) != 0 {
		t.Fatalf("%d left, %d ids", table.count, len(table.byID))
	}
}

func TestNotify_ConflictEndsOnlyTheLocalWatch(t *testing.T) {
	table, id := NewTable(), command.RequestID{1}
	local, forwarded := table.Add(id, 1), table.AddForwarded(id, 1)
	table.Notify([]Event{{Request: id, Result: result.Result{Err: result.ErrConflict}}})
	if !ended(local) || ended(forwarded) {
		t.Fatalf("local ended: %v, forwarded ended: %v", ended(local), ended(forwarded))
	}
	table.Notify([]Event{{Term: 2}})
	if !ended(forwarded) || forwarded.Outcome().Kind != OutcomeLaterTerm {
		t.Errorf("after a new term: %+v", forwarded.Outcome())
	}
}
