package fsm

import (
	"errors"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/tenancy"
)

// Each scenario is an interleaving that loses or duplicates data if one rule of replication is broken. scripts/test/planted/run
// lists the rule for each.

// limitNodes sets the tenant's node quota.
func (r *rig) limitNodes(most uint64) {
	r.t.Helper()
	account := r.m.Registry().Tenants()[0]
	account.Limits.MaxNodes = tenancy.LimitOf(most)
	r.must(&command.UpdateTenant{Header: r.header(), Account: account})
}

// TestScenario_WhatStoodBehindARefusedWriteDoesNotLand: a write to another database uses up the tenant's quota, so
// Apply rejects the first write of a batch. The second write was computed on the first one's result, and must be
// rejected too.
func TestScenario_WhatStoodBehindARefusedWriteDoesNotLand(t *testing.T) {
	r := newRig(t)
	id := r.tenant("acme")
	other := r.must(&command.CreateDatabase{Header: r.header(), Tenant: id, Name: "other"}).Value.(*Database).Number
	r.must(r.write(id, 0, create(1, 40)))
	r.limitNodes(3)
	base, err := r.m.Graph(id, 0)
	if err != nil {
		t.Fatal(err)
	}
	first, version := r.writeOn(base, id, 0, create(2, 0)) // fits while it is computed
	second, _ := r.writeOn(version, id, 0, func(d *graph.Draft) {
		count := value.Int(int64(d.Graph().Meta().Nodes))
		if _, err := d.SetNodeProperty(0, "count", count); err != nil {
			t.Fatal(err)
		}
	})
	r.must(r.write(id, other, create(1, 7)))
	results := r.apply(first, second)
	if !errors.As(results[0].Err, new(*tenancy.QuotaError)) {
		t.Fatalf("the first write of the batch: %v", results[0].Err)
	}
	if !errors.Is(results[1].Err, ErrConflict) {
		t.Fatalf("what stood behind the refused write landed on a state it never saw: %v", results[1].Err)
	}
	if g, err := r.m.Graph(id, 0); err != nil || g.Stamp() != base.Stamp() {
		t.Fatalf("refused writes made version %v (%v)", g.Stamp(), err)
	}
}

// TestScenario_CommandOfAnEarlierTermIsRefused: a batch stays in the proposal queue across a term change, after its
// client was told that it failed. When the same node is elected again and appends it, Apply must reject it.
func TestScenario_CommandOfAnEarlierTermIsRefused(t *testing.T) {
	r := newRig(t)
	id := r.tenant("acme")
	left := r.write(id, 0, create(2, 0))
	holder := r.m.Watches().AddForwarded(left.Request, r.term)
	for _, term := range []uint64{2, 3} {
		r.term = term
		r.must(&command.TermStart{Header: r.header(), NodeID: "n1"})
	}
	if !ended(holder) || holder.Outcome().Kind != OutcomeLaterTerm {
		t.Fatal("the holder was not told that the write did not happen")
	}
	if result := r.apply(left)[0]; !errors.Is(result.Err, ErrConflict) {
		t.Fatalf("a write that did not happen was applied in a later term: %+v", result)
	}
	if u := r.m.Registry().Usage(id); u.Nodes != 0 {
		t.Fatalf("%d nodes", u.Nodes)
	}
}

// TestScenario_IdempotencyKeyIsLookedUpBeforeBase: a request and its retry were both computed on the same version. The
// second must be answered as a replay, not as a conflict, because a client would run a conflicting transaction again.
func TestScenario_IdempotencyKeyIsLookedUpBeforeBase(t *testing.T) {
	r := newRig(t)
	id := r.tenant("acme")
	first, retry := r.keptWrite(id, "once", 2), r.keptWrite(id, "once", 2)
	results := r.apply(first, retry)
	if results[0].Err != nil || results[1].Err != nil || results[1].Replay == nil {
		t.Fatalf("the request: %v, its retry: %v, replay %v", results[0].Err, results[1].Err, results[1].Replay)
	}
	if results[1].Replay.Stamp != results[0].Stamp || r.m.Registry().Usage(id).Nodes != 2 {
		t.Fatalf("the retry replays %v, not %v; %d nodes", results[1].Replay.Stamp, results[0].Stamp, r.m.Registry().Usage(id).Nodes)
	}
}

// TestScenario_TenantsKeepTheirRecords: two tenants write the same ids, and the node starts again.
func TestScenario_TenantsKeepTheirRecords(t *testing.T) {
	fs := vfs.NewMem()
	r := newRigOn(t, fs)
	ann, bob := r.tenant("ann"), r.tenant("bob")
	annsOther := r.must(&command.CreateDatabase{Header: r.header(), Tenant: ann, Name: "other"}).Value.(*Database).Number
	want := map[place]graph.Meta{}
	for p, nodes := range map[place]int{{ann, 0}: 2, {bob, 0}: 3, {ann, annsOther}: 4} {
		r.must(r.write(p.tenant, p.database, create(nodes, int64(nodes)*100)))
		g, err := r.m.Graph(p.tenant, p.database)
		if err != nil {
			t.Fatal(err)
		}
		want[p] = g.Meta()
	}
	r.reopen(fs)
	for p, meta := range want {
		if g, err := r.m.Graph(p.tenant, p.database); err != nil || g.Meta() != meta {
			t.Fatalf("database %d of %s is not what was written: %v", p.database, p.tenant, err)
		}
	}
}

// reopen closes the machine and opens its files again: nothing is in memory.
func (r *rig) reopen(fs vfs.FS) {
	r.t.Helper()
	if err := r.m.Close(); err != nil {
		r.t.Fatal(err)
	}
	r.m = openMachine(r.t, fs)
}

// TestScenario_ASkippedRecordIsFound: loading recomputes the digest and counts, and compares them with the stored
// metadata (R18). A missing record therefore gives an error, not a smaller result.
func TestScenario_ASkippedRecordIsFound(t *testing.T) {
	fs := vfs.NewMem()
	r := newRigOn(t, fs)
	id := r.tenant("acme")
	r.must(r.write(id, 0, create(120, 0)))
	r.must(r.write(id, 0, func(d *graph.Draft) {
		for node := range graph.NodeID(120) {
			if _, err := d.SetNodeProperty(node, "age", value.Int(-1)); err != nil {
				t.Fatal(err)
			}
		}
	}))
	shown, err := r.m.Graph(id, 0)
	if err != nil {
		t.Fatal(err)
	}
	r.reopen(fs)
	loaded, err := r.m.Graph(id, 0)
	if err != nil {
		t.Fatalf("what is stored is not what was shown: %v", err)
	}
	if digest, bytes := loaded.RecomputeDigest(); digest != shown.Meta().Digest || bytes != shown.Meta().Bytes {
		t.Fatal("the stored records have another digest than the version that was shown")
	}
}
