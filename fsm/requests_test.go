package fsm

import (
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

func TestRecordRequest_LetsOneAttemptRun(t *testing.T) {
	fs := vfs.NewMem()
	r := newRigOn(t, fs)
	for _, owner := range []tenancy.ID{{}, r.tenant("acme")} {
		step := func(attempt byte, step command.RequestStep, response string) *IdempotencyRecord {
			return r.must(&command.RecordRequest{
				Header: r.header(), Tenant: owner, Idempotency: command.IdempotencyKey{Key: "key", ArrivedMs: r.timeMs, Last: true},
				Attempt: command.RequestID{attempt}, Step: step, Response: []byte(response),
			}).Replay
		}
		if first, again := step(1, command.StepClaim, ""), step(1, command.StepClaim, ""); first != nil || again != nil {
			t.Fatal("an attempt cannot claim a free key, or repeat its claim")
		}
		step(2, command.StepRelease, "")
		step(2, command.StepFinish, "of another attempt")
		if found := step(2, command.StepClaim, ""); found == nil || !RequestRuns(found) {
			t.Fatalf("a second attempt finds %+v, want the claim", found)
		}
		step(1, command.StepRelease, "")
		if found := step(2, command.StepClaim, ""); found != nil {
			t.Fatalf("after a release, a claim finds %+v", found)
		}
		step(2, command.StepFinish, "done")
		step(2, command.StepRelease, "")
		if err := r.m.Close(); err != nil {
			t.Fatal(err)
		}
		r.m = openMachine(t, fs)
		if found := step(3, command.StepClaim, ""); found == nil || RequestRuns(found) || string(found.Rows) != "done" {
			t.Fatalf("a repetition finds %+v, want the response", found)
		}
		totals, _ := r.m.state.totalsOf(owner.Number())
		if *totals != (idempotencyTotals{Count: 1, RowsBytes: 4}) {
			t.Errorf("got the totals %+v for one record", *totals)
		}
		r.clock(LifeMs + ExpireSlackMs)
		r.must(&command.TermStart{Header: r.header(), NodeID: "n1"})
		if _, found := r.m.IdempotencyRecord(owner, "key"); found || *totals != (idempotencyTotals{}) {
			t.Errorf("after its time, the record exists: %t, with the totals %+v", found, *totals)
		}
	}
}
