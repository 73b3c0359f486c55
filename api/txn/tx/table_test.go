package tx

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/tenancy"
)

func TestTable_Idle(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newBench(t)
		short, long, asked := b.begin(Spec{Idle: 2 * time.Second}), b.begin(Spec{}), b.begin(Spec{Idle: time.Hour})
		if asked.Idle() != MaxIdle {
			t.Errorf("an idle time of an hour: got %v, want MaxIdle", asked.Idle())
		}
		<-time.After(1500 * time.Millisecond)
		b.take(short) // the timer stops during a step
		<-time.After(10 * time.Second)
		b.table.Release(short)
		<-time.After(1900 * time.Millisecond)
		b.table.Release(b.take(short))
		<-time.After(2100 * time.Millisecond)
		synctest.Wait()
		if _, err := b.table.Take(t.Context(), short.ID()); !errors.Is(err, ErrGone) {
			t.Errorf("an idle transaction: got %v, want ErrGone", err)
		}
		if end, ok := b.table.Ended(short.ID()); !ok || end.Kind != Lost {
			t.Errorf("an idle transaction: got end %v (found %v), want Lost", end, ok)
		}
		b.table.Release(b.take(long))
		<-time.After(DefaultIdle + time.Millisecond)
		synctest.Wait()
		if _, err := b.table.Take(t.Context(), long.ID()); !errors.Is(err, ErrGone) {
			t.Errorf("a transaction with a longer idle time: got %v, want ErrGone", err)
		}
		b.table.Close()
	})
}

// lostBy checks that a transaction was lost, and returns the text of its error.
func (b *bench) lostBy(one *Transaction) string {
	b.t.Helper()
	end, ok := b.table.Ended(one.ID())
	if !ok || end.Kind != Lost || end.Err == nil {
		b.t.Fatalf("got end %+v (found %v), want Lost with an error", end, ok)
	}
	return end.Err.Error()
}

// TestTable_Age: a transaction ends at MaxAge, however busy its client is.
func TestTable_Age(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newBench(t)
		busy, resting := b.begin(Spec{}), b.begin(Spec{Idle: MaxIdle})
		for begun, i := time.Now(), 0; time.Since(begun) < MaxAge; i++ {
			b.run(busy, "RETURN 1 AS x")
			if i%12 == 11 { // every four minutes
				b.run(resting, "RETURN 1 AS x")
			}
			<-time.After(20 * time.Second)
		}
		synctest.Wait()
		for _, one := range []*Transaction{busy, resting} {
			if _, err := b.table.Take(t.Context(), one.ID()); !errors.Is(err, ErrGone) {
				t.Errorf("after %v: got %v, want ErrGone", MaxAge, err)
			}
			if said := b.lostBy(one); !strings.Contains(said, "open for longer than 10m0s") {
				t.Errorf("got %q, want the time for which it was open", said)
			}
		}
	})
}

// TestTable_AgeWhileAStepRuns: a long step does not keep a transaction open.
func TestTable_AgeWhileAStepRuns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newBench(t)
		one := b.begin(Spec{})
		b.run(one, "CREATE (:N)")
		b.take(one)
		<-time.After(MaxAge)
		if _, err := b.table.Take(t.Context(), one.ID()); !errors.Is(err, ErrGone) {
			t.Errorf("another step: got %v, want ErrGone", err)
		}
		if _, err := b.table.Commit(one, 7); !errors.Is(err, ErrGone) {
			t.Errorf("its commit: got %v, want ErrGone", err)
		}
		prepared, err := cypher.Prepare("MATCH (n) RETURN count(n)")
		if err != nil {
			t.Fatal(err)
		}
		if _, err := one.Run(t.Context(), prepared, cypher.Options{}, &rows{}); err != nil || b.table.bytes != 0 {
			t.Errorf("an ended transaction: got %d bytes counted and error %v, want none", b.table.bytes, err)
		}
		if len(b.given) != 0 {
			t.Error("ids were returned during a running step")
		}
		b.table.Release(one)
		if len(b.given) != 1 || b.given[0][graph.NodeEntity].Count != firstBlock-1 {
			t.Errorf("got returned ids %v, want the rest of one block", b.given)
		}
	})
}

// TestTable_ATimerThatFiresAsAStepBeginsEndsNothing.
func TestTable_ATimerThatFiresAsAStepBeginsEndsNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newBench(t)
		one := b.begin(Spec{})
		b.take(one)
		<-time.After(DefaultIdle)
		b.table.expire(one) // it fired before the step could stop it
		b.table.Release(one)
		b.table.expire(one) // or the step has ended since
		b.table.End(b.take(one), End{Kind: RolledBack})
	})
}

// TestTable_RecordsOfEndsAreBounded: when a node's records are full, a tenant without older ones gets none, and those of
// others stay.
func TestTable_RecordsOfEndsAreBounded(t *testing.T) {
	b := newBench(t)
	var last *Transaction
	for i := range uint64(maxRememberedNode) {
		b.tenant = tenancy.IDFromNumber(1 + i/maxRemembered)
		last = b.begin(Spec{ReadOnly: true})
		b.table.End(b.take(last), End{Kind: Committed})
	}
	b.tenant = tenancy.IDFromNumber(9999)
	one := b.begin(Spec{ReadOnly: true})
	b.table.End(b.take(one), End{Kind: Committed})
	_, more := b.table.Ended(one.ID())
	if _, kept := b.table.Ended(last.ID()); more || !kept || len(b.table.ended) != maxRememberedNode {
		t.Errorf("got %d records; recorded one more: %v, kept the last one: %v", len(b.table.ended), more, kept)
	}
}

// TestTable_CommitIsKept: a commit with an open outcome can be sent again for as long as its outcome can be found.
func TestTable_CommitIsKept(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newBench(t)
		one := b.begin(Spec{})
		b.take(one)
		if _, err := b.table.Commit(one, 7); err != nil {
			t.Fatal(err)
		}
		b.table.Release(one)
		<-time.After(MaxAge - time.Second)
		synctest.Wait()
		again := b.take(one)
		if _, err := b.table.Commit(again, 9); err != nil || again.arrivedMs != 7 {
			t.Errorf("a repeated commit: got error %v and arrival time %d, want 7, the first one's", err, again.arrivedMs)
		}
		b.table.Release(again)
		<-time.After(2 * time.Second)
		synctest.Wait()
		if end, ok := b.table.Ended(one.ID()); !ok || end.Kind != Uncertain {
			t.Errorf("got end %+v (found %v), want Uncertain", end, ok)
		}
	})
}

// TestTable_IDsAreGivenBack: a transaction that does not commit returns its unused ids, once.
func TestTable_IDsAreGivenBack(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newBench(t)
		const rest = firstBlock - 1
		back := func(what string, want int) {
			t.Helper()
			if len(b.given) != want {
				t.Fatalf("%s: got returned blocks %v, want %d", what, b.given, want)
			}
			if last := b.given[want-1][graph.NodeEntity]; last.Count != rest {
				t.Errorf("%s: got returned block %v, want %d ids", what, last, rest)
			}
		}
		one := b.begin(Spec{})
		b.run(one, "CREATE (:N)")
		b.table.End(b.take(one), End{Kind: RolledBack})
		back("rolled back", 1)
		two := b.begin(Spec{})
		b.run(two, "CREATE (:N)")
		<-time.After(DefaultIdle + time.Second)
		synctest.Wait()
		back("expired", 2)
		if said := b.lostBy(two); !strings.Contains(said, "was idle for longer than 30s") {
			t.Errorf("got %q, want the time for which it was idle", said)
		}
		three := b.begin(Spec{})
		b.run(three, "CREATE (:N)")
		job, err := b.table.Commit(b.take(three), 7)
		if err != nil || job.Unused[graph.NodeEntity].Count != rest {
			t.Fatalf("a commit: got unused ids %v and error %v, want %d", job.Unused, err, rest)
		}
		if again, err := b.table.Commit(three, 7); err != nil || again.Unused[graph.NodeEntity].Count != 0 {
			t.Errorf("a repeated commit: got unused ids %v and error %v, want none, since others may have them", again.Unused, err)
		}
		b.table.Reopen(three)
		b.table.Release(three)
		before := b.next[graph.NodeEntity]
		if got := b.run(three, "CREATE (n:N) RETURN id(n)"); got != fmt.Sprint(before) {
			t.Errorf("after a commit that did not begin: the next node has id %s, want %d from a new block", got, before)
		}
		b.table.End(b.take(three), End{Kind: Committed})
	})
}

func TestTable_StepsAreBounded(t *testing.T) {
	b := newBench(t)
	one := b.begin(Spec{})
	b.take(one)
	ctx, cancel := context.WithCancel(t.Context())
	waiting := make(chan error)
	for range maxSteps - 1 {
		go func() {
			_, err := b.table.Take(ctx, one.ID())
			waiting <- err
		}()
	}
	b.steps(one, maxSteps)
	if _, err := b.table.Take(t.Context(), one.ID()); !errors.Is(err, ErrBusy) {
		t.Errorf("one step too many: got %v, want ErrBusy", err)
	}
	cancel()
	for range maxSteps - 1 {
		if err := <-waiting; !errors.Is(err, context.Canceled) {
			t.Errorf("a waiting step: got %v, want context.Canceled", err)
		}
	}
	b.table.Release(one)
	b.table.Release(b.take(one))
}

// TestTable_MemoryIsBounded per tenant and per node. Refused memory is not counted, and the end of a transaction frees its
// memory.
func TestTable_MemoryIsBounded(t *testing.T) {
	b := newBench(t)
	first, second := b.begin(Spec{}), b.begin(Spec{})
	hold := func(one *Transaction, bytes int) error { return b.table.hold(one, bytes) }
	if err := hold(first, MaxTenantBytes-10); err != nil {
		t.Fatal(err)
	}
	var limit *LimitError
	if err := hold(second, 11); !errors.As(err, &limit) || !strings.Contains(err.Error(), "256 MiB") {
		t.Errorf("beyond the tenant's limit: got %v, want a LimitError with 256 MiB", err)
	}
	if err := hold(second, 10); err != nil {
		t.Errorf("up to the tenant's limit: %v", err)
	}
	prepared, err := cypher.Prepare("CREATE (:N)")
	if err != nil {
		t.Fatal(err)
	}
	b.take(second)
	if _, err := second.Run(t.Context(), prepared, cypher.Options{}, &rows{}); !errors.As(err, &limit) || second.draft.Operations() != 0 {
		t.Errorf("a statement beyond the limit: got %v and %d operations, want a LimitError and none", err, second.draft.Operations())
	}
	b.table.Release(second)
	b.table.End(b.take(first), End{Kind: RolledBack})
	b.run(second, "CREATE (:N)")
	for i := range uint64(maxNodeBytes / MaxTenantBytes) {
		b.tenant = tenancy.IDFromNumber(10 + i)
		if err := hold(b.begin(Spec{}), MaxTenantBytes); err != nil && i < maxNodeBytes/MaxTenantBytes-1 {
			t.Fatal(err)
		} else if i == maxNodeBytes/MaxTenantBytes-1 && !errors.Is(err, ErrNodeFull) {
			t.Errorf("beyond the node's limit: got %v, want ErrNodeFull", err)
		}
	}
	b.table.Close()
	if b.table.bytes != 0 {
		t.Errorf("a closed table counts %d bytes, want none", b.table.bytes)
	}
}

func TestTable_TransactionsOfANodeAreBounded(t *testing.T) {
	b := newBench(t)
	for i := range uint64(maxOpenNode) {
		b.tenant = tenancy.IDFromNumber(1 + i/MaxOpen)
		b.begin(Spec{})
	}
	id, err := b.sealer.Seal(tenancy.IDFromNumber(9999), ID{Node: "node", Term: 3})
	if err != nil {
		t.Fatal(err)
	}
	one := New(Spec{ID: id, Base: b.applied})
	one.place.Tenant = tenancy.IDFromNumber(9999)
	if err := b.table.Begin(one); !errors.Is(err, ErrNodeFull) {
		t.Errorf("one transaction too many: got %v, want ErrNodeFull", err)
	}
	b.table.Close()
}
