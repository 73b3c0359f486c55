package tx

import (
	"errors"
	"runtime"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api/txn/lock"
	"github.com/hivellm/nexus/api/txn/running"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/cypher/fn/fntest"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/scripts/test/liveheap"
	"github.com/hivellm/nexus/tenancy"
)

// chargedBench has 1 MiB for queries.
func chargedBench(t *testing.T) (*bench, *running.Table) {
	b, queries := newBench(t), running.NewTable(running.Config{MemoryBytes: 1 << 20})
	b.table.ChargeTo(queries, func(_ fsm.Place, g *graph.Graph) uint64 { return g.BytesBeyond(b.applied) })
	go queries.Watch(t.Context(), func() bool { return false }, nil)
	t.Cleanup(b.table.Close)
	return b, queries
}

func TestTable_ChargesOldVersionsOnce(t *testing.T) {
	const rewrite = "MATCH (n:N) SET n.i = n.i + 1"
	for between, fits := range map[string]bool{"RETURN 1": true, "CREATE ()": true, rewrite: false} {
		synctest.Test(t, func(t *testing.T) {
			b, queries := chargedBench(t)
			b.apply("UNWIND range(1, 4000) AS i CREATE (:N {i: i, text: apoc.text.repeat('x', 50)})")
			size := int64(b.applied.MemoryBytes())
			for range 8 {
				b.begin(Spec{ReadOnly: true})
				b.apply(between)
			}
			b.apply(rewrite)
			b.begin(Spec{ReadOnly: true})
			<-time.After(10*measureEvery + measureEvery/2)
			if held, open := queries.Figures().MemoryBytes, b.table.Count(); held < size/2 || held > 1<<20 || (open == 9) != fits {
				t.Errorf("%s: %d transactions are open and charged %d bytes, for a database of %d", between, open, held, size)
			}
		})
	}
}

func TestTable_ChargesTheMemoryOfQueries(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b, queries := chargedBench(t)
		large := b.begin(Spec{})
		b.run(large, "UNWIND range(1, 900) AS i CREATE ({text: apoc.text.repeat('x', 480)})")
		if err := b.table.hold(large, 2<<20); !errors.Is(err, ErrNodeFull) {
			t.Errorf("beyond the memory of queries: got %v, want ErrNodeFull", err)
		}
		b.tenant = tenancy.IDFromNumber(2)
		small := b.begin(Spec{})
		b.run(small, "UNWIND range(1, 400) AS i CREATE ({text: apoc.text.repeat('x', 480)})")
		<-time.After(time.Second)
		if said := b.lostBy(large); said != ErrEvicted.Error() {
			t.Errorf("the transaction over its tenant's share ended with %q", said)
		}
		if held := queries.Figures().MemoryBytes; held != int64(small.bytes()) {
			t.Errorf("%d bytes are charged, want the %d of the other transaction", held, small.bytes())
		}
		if b.table.Close(); queries.Figures().MemoryBytes != 0 {
			t.Error("memory is charged after the end of the term")
		}
	})
}

func TestTransaction_OwnsItsMetadata(t *testing.T) {
	one, source := newBench(t).begin(Spec{Locks: lock.NewTable(&lock.Settings{})}), fntest.NewSource()
	metadata := value.NewMap([]string{"app"}, []value.Value{value.String("shop")})
	one.SetClient("key", source.Cut(value.MapOf(metadata)).Map(), &running.Query{})
	if source.Retained(one) {
		t.Error("the transaction keeps a part of the request")
	}
}

func TestTransaction_CountsWhatItKeeps(t *testing.T) {
	const noiseBytes = 256 << 10
	for _, text := range []string{
		"UNWIND range(1, 250) AS i CREATE ({text: apoc.text.repeat('x', 16000)})",
		"UNWIND range(1, 2500) AS i CREATE ({text: apoc.text.repeat('x', 1000)})",
		"UNWIND range(1, 5000) AS i CREATE (:N {i: i})-[:R]->()",
		"UNWIND range(1, 500) AS i CREATE (:Indexed {text: apoc.text.repeat('x', 4000) + i})",
		"UNWIND range(1, 50000) AS i CREATE (n:N) SET n.a = i, n.b = i",
		"UNWIND range(1, 20000) AS i MERGE (n:Indexed {text: i}) SET n.a = i",
		"MATCH (n:Small) WHERE n.text % 40 = 0 SET n.text = -n.text",
		"MATCH (n:Small) WHERE n.text % 40 = 0 DETACH DELETE n",
		"MATCH (n:Small) WHERE n.id < 600 DETACH DELETE n",
		"MATCH (n:Large) SET n.seen = true",
		"CREATE ({text: apoc.text.repeat('x', 900000)})",
		"UNWIND range(1, 250) AS i CREATE ({text: apoc.text.repeat('x', 16000), i: 1 / (250 - i)})", // fails
	} {
		b := newBench(t)
		b.apply("CREATE INDEX FOR (n:Indexed) ON n.text")
		b.apply("UNWIND range(1, 200) AS i CREATE (:Large {text: apoc.text.repeat('x', 16000)})")
		if strings.Contains(text, ":Small") {
			b.apply("UNWIND range(1, 20000) AS i CREATE (n:Small:Indexed {id: i, text: i * 7919 % 20000})-[:R]->(n)")
		}
		q, err := cypher.Prepare(text)
		if err != nil {
			t.Fatal(err)
		}
		before := liveheap.Bytes()
		one := b.take(b.begin(Spec{}))
		_, err = one.Run(t.Context(), q, cypher.Options{}, &rows{})
		if kept, counted := liveheap.Bytes()-before, int64(one.held+one.copies); kept > counted*5/4+noiseBytes {
			t.Errorf("%s (%v): keeps %d KiB and counts %d", text, err, kept>>10, counted>>10)
		}
		b.table.End(one, End{Kind: RolledBack})
		if kept := liveheap.Bytes() - before; kept > noiseBytes {
			t.Errorf("%s: keeps %d KiB after its end", text, kept>>10)
		}
		runtime.KeepAlive(one) // as its stopped timer may
		runtime.KeepAlive(b)
	}
}
