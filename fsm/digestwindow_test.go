package fsm

import (
	"slices"
	"testing"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

// TestWindow_VisitsOnlyItsDatabases replaces the tenants outside a window by nil, so that a single visit panics.
func TestWindow_VisitsOnlyItsDatabases(t *testing.T) {
	r := newRig(t)
	ids := slices.Concat(r.tenants(command.MaxMarkDigests), r.tenants(10))
	split := ids[command.MaxMarkDigests-1] // its second database begins the second window
	r.must(&command.CreateDatabase{Header: r.header(), Tenant: split, Name: "second"})
	only := func(visible []tenancy.ID, from int) ([]Vote, int) {
		r.m.apply.Lock() // reading a window must not visit it
		defer r.m.apply.Unlock()
		r.m.publishAll(r.m.Applied())
		for _, id := range ids {
			if id.Compare(visible[0]) < 0 || id.Compare(visible[len(visible)-1]) > 0 {
				r.m.Registry().tenants.Set(id.Number(), nil)
			}
		}
		return r.m.Integrity().Window(from)
	}
	first, next := only(ids[:command.MaxMarkDigests], 0)
	second, next := only(ids[command.MaxMarkDigests-1:], next)
	if len(first) != command.MaxMarkDigests || len(second) != 11 || second[0].Place != (Place{split, 1}) || next != len(ids)+1 {
		t.Fatalf("windows of %d and %d databases, the second from %v to position %d", len(first), len(second), second[0].Place, next)
	}
	if again, _ := only(ids, next); !slices.Equal(again, first) {
		t.Error("the first window does not follow the last one")
	}
	if elsewhere, _ := only(ids, 3); elsewhere[0] != first[3] {
		t.Errorf("position 3 has %v, want %v", elsewhere[0], first[3])
	}
}

func TestImpaired_FollowsJudgements(t *testing.T) {
	r := newRig(t)
	ids := r.tenants(3)
	halted, readOnly := Place{Tenant: ids[2]}, Place{Tenant: ids[0]}
	for _, j := range []Judgement{{Minority: []Place{halted}, ReadOnly: []Place{readOnly}}, {}} {
		j.Index = r.must(r.m.Integrity().MarkOf(r.header(), []Place{readOnly, halted, {Tenant: tenancy.IDFromNumber(99)}})).Index
		r.m.Integrity().Judge(j)
		if got, want := r.m.Integrity().Impaired(), slices.Concat(j.ReadOnly, j.Minority); !slices.Equal(got, want) {
			t.Errorf("%v are impaired, want %v", got, want)
		}
	}
}

func TestScrub_AStepSkipsABoundedNumberOfDatabases(t *testing.T) {
	r := newRig(t)
	r.tenants(2*scrubStepDatabases + 1)
	r.m.apply.Lock() // skipping must not visit it
	defer r.m.apply.Unlock()
	for step := range 3 {
		if round, err := r.m.Integrity().ScrubStep(); err != nil || round != (step == 2) {
			t.Fatalf("step %d: the round is over: %v, error %v", step, round, err)
		}
	}
}
