package writequeue

import (
	"bytes"
	"context"
	"errors"
	"reflect"
	"testing"

	"github.com/klauspost/compress/s2"

	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/api/txn/lock"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/tenancy"
)

// TestReplayed_ARecordThatCannotBeReadIsNoAnswer: an undecodable idempotency record gives an error, not an empty
// result.
func TestReplayed_ARecordThatCannotBeReadIsNoAnswer(t *testing.T) {
	garbage := []byte{0xc1}
	for name, record := range map[string]*fsm.IdempotencyRecord{
		"refusal": {Refusal: garbage}, "summary": {Stats: garbage}, "rows": {Rows: garbage},
	} {
		if _, err := replayed(record); err == nil {
			t.Errorf("a torn %s is an answer", name)
		}
	}
	if summary, err := decodeSummary(nil); err != nil || summary.Stats != (cypher.Stats{}) { // a command without a summary
		t.Errorf("%+v, %v", summary, err)
	}
}

// TestRecordedRows_NeverMoreThanARecordMayHold: rows above the size limit are not recorded, and the result is replayed
// without them.
func TestRecordedRows_NeverMoreThanARecordMayHold(t *testing.T) {
	for size, kept := range map[int]bool{0: true, maxRecordedRows - 100: true, maxRecordedRows: false, maxRecordedRows + 1: false} {
		encoded := recordedRows(Result{Columns: []string{"x"}, Rows: [][]byte{make([]byte, size)}})
		if (encoded != nil) != kept || len(encoded) > maxRecordedRows {
			t.Errorf("a row of %d bytes is kept as %d", size, len(encoded))
		}
	}
}

// TestResultFromApply_RowsComeWithTheCommandOrAreLost: a forwarded write's rows come from its command. Undecodable rows give an
// error, not an empty result.
func TestResultFromApply_RowsComeWithTheCommandOrAreLost(t *testing.T) {
	rows := [][]byte{[]byte("[1]"), bytes.Repeat([]byte("x"), maxRecordedRows/2)}
	passed := forwardedRows(Result{Columns: []string{"n"}, Rows: rows})
	if len(passed) > maxRecordedRows/10 {
		t.Errorf("%d bytes go into every node's log", len(passed))
	}
	told, err := ResultFromApply(nil, fsm.Place{}, nil, fsm.Result{Index: 7, Rows: passed})
	if err != nil || told.RowsLost || told.Replayed || told.Index != 7 || !reflect.DeepEqual(told.Rows, rows) || len(told.Columns) != 1 {
		t.Errorf("%+v, %v", told, err)
	}
	if told, err := ResultFromApply(nil, fsm.Place{}, nil, fsm.Result{}); err != nil || !told.RowsLost {
		t.Errorf("of a command that had no room for them: %+v, %v", told, err)
	}
	if passed := forwardedRows(Result{Rows: [][]byte{make([]byte, maxRecordedRows)}}); passed != nil {
		t.Errorf("rows that are too many take %d bytes", len(passed))
	}
	for name, torn := range map[string][]byte{
		//lint:ignore SA1019 the format is S2
		"torn": passed[:len(passed)/2], "of another kind": {0xc1}, "of a size that nobody sent": s2.Encode(nil, make([]byte, maxRecordedRows+1)),
	} {
		if _, err := ResultFromApply(nil, fsm.Place{}, nil, fsm.Result{Rows: torn}); err == nil {
			t.Errorf("rows that are %s are an answer", name)
		}
	}
}

// TestOutcome_WhatTheClientIsTold checks the client's result for each outcome that the state machine can report (R10).
func TestOutcome_WhatTheClientIsTold(t *testing.T) {
	quota := &tenancy.QuotaError{}
	for _, c := range []struct {
		name    string
		outcome fsm.WatchOutcome
		want    error
		again   bool
	}{
		{name: "applied", outcome: fsm.WatchOutcome{Kind: fsm.OutcomeApplied, Result: fsm.Result{Index: 7}}},
		{name: "applied before", outcome: fsm.WatchOutcome{Kind: fsm.OutcomeApplied, Result: fsm.Result{Replay: &fsm.IdempotencyRecord{Index: 7}}}},
		{name: "a quota", outcome: fsm.WatchOutcome{Kind: fsm.OutcomeApplied, Result: fsm.Result{Err: quota}}, want: quota},
		{name: "another came first", outcome: fsm.WatchOutcome{Kind: fsm.OutcomeApplied, Result: fsm.Result{Err: fsm.ErrConflict}}, again: true},
		{name: "a later term", outcome: fsm.WatchOutcome{Kind: fsm.OutcomeLaterTerm}, want: leader.ErrNotTaken},
		{name: "a snapshot", outcome: fsm.WatchOutcome{Kind: fsm.OutcomeSnapshot}, want: leader.ErrUnknownOutcome},
		{name: "the node stops", outcome: fsm.WatchOutcome{Kind: fsm.OutcomeClosed}, want: leader.ErrUnknownOutcome},
		{name: "a damaged copy", outcome: fsm.WatchOutcome{Kind: fsm.OutcomeDamaged}, want: leader.ErrUnknownOutcome},
	} {
		m := &member{ticket: newTicket(context.Background(), &Job{})}
		if again := (&writeQueue{locks: lock.NewTable(new(lock.Settings))}).outcome(m, c.outcome); again != c.again {
			t.Errorf("%s: to run again: %v", c.name, again)
		}
		if c.again {
			continue
		}
		if <-m.ticket.done; !errors.Is(m.ticket.err, c.want) || c.want == nil && m.ticket.result.Index != 7 {
			t.Errorf("%s: %+v, %v", c.name, m.ticket.result, m.ticket.err)
		}
	}
}

// TestExecute_NotAfterItsDeadline: a job whose caller cancels just as it is dequeued changes nothing.
func TestExecute_NotAfterItsDeadline(t *testing.T) {
	over, cancel := context.WithCancel(context.Background())
	cancel()
	m, _ := (&writeQueue{}).execute(newTicket(over, &Job{}), graph.Empty(), nil, nil, nil)
	if !errors.Is(m.err, ErrExpired) || m.write != nil {
		t.Errorf("%v, proposes %v", m.err, m.write != nil)
	}
}
