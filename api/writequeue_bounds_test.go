package api_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/api/txn/writequeue"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/tenancy"
)

// TestLanes_WhatWaitsIsBounded: a write that finds the queue full is rejected at once, and all queued writes still run.
func TestLanes_WhatWaitsIsBounded(t *testing.T) {
	r := newRig(t)
	p := r.place("ann")
	_, release := r.hold(p, "CREATE (:Hub)")
	defer release()
	waiting := make([]*writeQueueWrite, maxQueue)
	for i := range waiting {
		waiting[i] = r.start(p, r.job("MERGE (:One)", ""))
	}
	apitest.WaitFor(t, "a full queue", func() bool { return r.writeQueues.Queued(p) == maxQueue })
	more := r.start(p, r.job("CREATE (:Two)", ""))
	<-more.done
	if !errors.Is(more.err, writequeue.ErrQueueFull) {
		t.Errorf("one too many: %v", more.err)
	}
	release()
	for _, w := range waiting {
		if <-w.done; w.err != nil {
			t.Fatal(w.err)
		}
	}
	if got := r.must(p, "MATCH (n) WITH count(n) AS n CREATE (:Last) RETURN n").rows(); got != "[2]" {
		t.Errorf("%s nodes", got)
	}
}

// TestLanes_WhatLeavesTheQueueDidNotHappen: a queued write has no effect if its deadline passes or the term ends.
func TestLanes_WhatLeavesTheQueueDidNotHappen(t *testing.T) {
	r := newRig(t)
	p := r.place("ann")
	first, release := r.hold(p, "CREATE (:Hub)")
	defer release()
	ctx, leave := context.WithCancel(t.Context())
	left := make(chan error, 1)
	go func() {
		_, err := r.writeQueues.Run(ctx, r.term, p, r.job("CREATE (:Left)", "").Job)
		left <- err
	}()
	apitest.WaitFor(t, "it waits", func() bool { return r.writeQueues.Queued(p) == 1 })
	leave()
	if err := <-left; !errors.Is(err, writequeue.ErrExpired) {
		t.Errorf("whose caller left: %v", err)
	}
	queued := r.start(p, r.job("CREATE (:Queued)", "key"))
	apitest.WaitFor(t, "another waits", func() bool { return r.writeQueues.Queued(p) == 1 })
	if r.writeQueues.Open(r.term); r.writeQueues.Queued(p) != 1 {
		t.Error("told again of its own term, a lane forgot what waits")
	}
	r.writeQueues.Close()
	if <-queued.done; !errors.Is(queued.err, leader.ErrNotTaken) {
		t.Errorf("at the end of the term: %v", queued.err)
	}
	if _, err := r.writeQueues.Run(t.Context(), r.term, p, r.job("CREATE (:Late)", "").Job); !errors.Is(err, leader.ErrNotTaken) {
		t.Errorf("after it: %v", err)
	}
	release()
	if <-first.done; first.err != nil {
		t.Errorf("what was in the log: %v", first.err)
	}
	r.writeQueues.Wait()
	r.writeQueues.Open(r.term)
	if got := r.must(p, "MATCH (n) WITH count(n) AS n CREATE (:Last) RETURN n").rows(); got != "[1]" {
		t.Errorf("%s nodes", got)
	}
}

// TestLanes_AFullTenantCostsAsMuchAsItAsks: when a quota rejects a series of writes, each is not executed again for
// every rejection before it.
func TestLanes_AFullTenantCostsAsMuchAsItAsks(t *testing.T) {
	const count = 64
	r := newRig(t)
	p := r.place("ann")
	r.limitNodes(p, 1)
	_, release := r.hold(p, "CREATE (:Hub)")
	defer release()
	waiting := make([]*writeQueueWrite, count)
	for i := range waiting {
		waiting[i] = r.start(p, r.job("CREATE (n) RETURN 1", ""))
	}
	apitest.WaitFor(t, "all to wait", func() bool { return r.writeQueues.Queued(p) == count })
	release()
	computed := 0
	for _, w := range waiting {
		<-w.done
		if _, ok := errors.AsType[*tenancy.QuotaError](w.err); !ok {
			t.Fatalf("at the quota: %v", w.err)
		}
		computed += len(w.computed)
	}
	if computed > 3*count {
		t.Errorf("%d writes were computed %d times", count, computed)
	}
}

// TestReserve_DoesNotWaitForTheBatchInFlight: a transaction can reserve ids while an earlier write that allocated ids
// is not applied yet.
func TestReserve_DoesNotWaitForTheBatchInFlight(t *testing.T) {
	r := newRig(t)
	p := r.place("acme")
	r.must(p, "CREATE (:First)")
	write, release := r.hold(p, "CREATE (n:Second) RETURN id(n) AS i")
	defer release()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	block, err := r.writeQueues.Reserve(ctx, r.term, p, graph.NodeEntity, 8)
	if err != nil {
		t.Fatalf("a reservation behind a batch in flight: %v", err)
	}
	r.writeQueues.ReleaseIDs(r.term, p, [2]graph.Block{graph.NodeEntity: {First: block.First + 1, Count: 7}})
	again, err := r.writeQueues.Reserve(ctx, r.term, p, graph.NodeEntity, 8)
	release()
	<-write.done
	if got := write.rows(); got != "[1]" || block.First != 2 || err != nil || again.First != 3 {
		t.Errorf("got node %s, blocks from %d and %d, and error %v, want 1, 2, 3 and none", got, block.First, again.First, err)
	}
	if third := r.must(p, "CREATE (n:Third) RETURN id(n) AS i").rows(); third != "[11]" {
		t.Errorf("a write beside the blocks made node %s, want 11", third)
	}
}
