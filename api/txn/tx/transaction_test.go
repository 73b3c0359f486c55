package tx

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/hivellm/nexus/api/txn/writequeue"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/value"
)

func TestTransaction_RunningTimeIsBounded(t *testing.T) {
	b := newBench(t)
	one := b.begin(Spec{})
	b.take(one)
	defer b.table.Release(one)
	prepared, err := cypher.Prepare("UNWIND range(1, $n) AS i CREATE (:N)")
	if err != nil {
		t.Fatal(err)
	}
	run := func(n int64) error {
		_, err := one.Run(t.Context(), prepared, cypher.Options{Parameters: value.NewMap([]string{"n"}, []value.Value{value.Int(n)})}, &rows{})
		return err
	}
	if err := run(1); err != nil {
		t.Fatal(err)
	}
	one.busy = MaxBusy
	var limit *LimitError
	if err := run(1); !errors.As(err, &limit) {
		t.Errorf("after a minute of running time: got %v, want a LimitError", err)
	}
}

// TestTransaction_MemoryIsBounded: what it read counts, too. The statement is undone, and the transaction can commit.
func TestTransaction_MemoryIsBounded(t *testing.T) {
	b := newBench(t)
	b.apply("CREATE INDEX FOR (p:Page) ON (p.text)")
	one := b.begin(Spec{})
	if err := b.table.hold(b.begin(Spec{Idle: MaxIdle}), MaxTenantBytes-64<<20); err != nil {
		t.Fatal(err)
	}
	b.run(one, "CREATE (:Page {text: 'short'})")
	prepared, err := cypher.Prepare("UNWIND range(1, 1000) AS i MATCH (p:Page {text: $long + toString(i)}) SET p.found = true RETURN count(p)")
	if err != nil {
		t.Fatal(err)
	}
	long := value.NewMap([]string{"long"}, []value.Value{value.String(strings.Repeat("x", 64<<10))})
	var limit *LimitError
	if _, err := b.take(one).Run(t.Context(), prepared, cypher.Options{Parameters: long}, &rows{}); !errors.As(err, &limit) || !strings.Contains(err.Error(), "256 MiB") {
		t.Errorf("a thousand look-ups of long texts: got %v, want a LimitError with 256 MiB", err)
	}
	b.table.Release(one)
	if err := b.commit(one); err != nil || b.read("MATCH (p:Page) RETURN p.text, p.found") != `"short" null` {
		t.Errorf("the commit failed with %v, or changed the data", err)
	}
}

// broken is a sink that panics at the first row.
type broken struct{ rows }

func (*broken) Row(*graph.Graph, []value.Value) error { panic("a bug") }

// TestTransaction_AStatementThatFailsLeavesNothing, whatever the reason, and the next one works.
func TestTransaction_AStatementThatFailsLeavesNothing(t *testing.T) {
	for _, c := range []struct {
		name    string
		reserve func(leave func()) error
		sink    cypher.Sink
		want    error // nil for any
	}{
		{name: "no ids", reserve: func(func()) error { return writequeue.ErrReserved }, sink: &rows{}, want: writequeue.ErrReserved},
		{name: "the caller left meanwhile", sink: &rows{}, want: context.Canceled, reserve: func(leave func()) error {
			leave()
			return writequeue.ErrExpired
		}},
		{name: "a bug", reserve: func(func()) error { return nil }, sink: &broken{}},
	} {
		t.Run(c.name, func(t *testing.T) {
			b := newBench(t)
			ctx, leave := context.WithCancel(t.Context())
			defer leave()
			first := true
			one := b.begin(Spec{Reserve: func(_ context.Context, kind graph.EntityKind, count uint64) (graph.Block, error) {
				if first {
					first = false
					if err := c.reserve(leave); err != nil {
						return graph.Block{}, err
					}
				}
				return b.reserve(kind, count), nil
			}})
			prepared, err := cypher.Prepare("CREATE (n:Wrong) RETURN n")
			if err != nil {
				t.Fatal(err)
			}
			if _, err := b.take(one).Run(ctx, prepared, cypher.Options{}, c.sink); err == nil || !errors.Is(err, c.want) && c.want != nil {
				t.Errorf("got %v, want %v", err, c.want)
			}
			b.table.Release(one)
			b.run(one, "CREATE (:Right)")
			if err := b.commit(one); err != nil || b.read("MATCH (n) RETURN labels(n)") != `["Right"]` {
				t.Errorf("after the next statement: got %s and error %v, want only Right", b.read("MATCH (n) RETURN labels(n)"), err)
			}
		})
	}
}

// TestTransaction_NothingFollowsItsCommit, because the commit may still run when nobody waits for it.
func TestTransaction_NothingFollowsItsCommit(t *testing.T) {
	b := newBench(t)
	one := b.take(b.begin(Spec{}))
	if _, err := b.table.Commit(one, 7); err != nil {
		t.Fatal(err)
	}
	prepared, err := cypher.Prepare("CREATE (:Late)")
	if err != nil {
		t.Fatal(err)
	}
	if _, err := one.Run(t.Context(), prepared, cypher.Options{}, &rows{}); !errors.Is(err, ErrEnding) {
		t.Errorf("a statement after its commit: got %v, want ErrEnding", err)
	}
	b.table.Release(one)
	b.table.Close()
}
