package cypher_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"runtime"
	"testing"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/value"
)

// writeOnce runs a prepared statement and returns its draft.
func writeOnce(b *testing.B, g *graph.Graph, q *cypher.Query, name string, v value.Value) *graph.Draft {
	d := graph.NewDraft(g, graph.VersionID{Term: 1, Sequence: g.Stamp().Sequence + 1}, graph.DraftLimits{})
	options := cypher.Options{Parameters: value.NewMap([]string{name}, []value.Value{v})}
	if _, err := cypher.Write(context.Background(), q, d, options, &discard{}); err != nil {
		b.Fatal(err)
	}
	return d
}

// BenchmarkEmbedding creates nodes with a list of 768 floats, one after another.
func BenchmarkEmbedding(b *testing.B) {
	const dimensions = 768
	random, numbers := rand.New(rand.NewPCG(1, 2)), make([]value.Value, 1<<16)
	for i := range numbers {
		numbers[i] = value.Float(random.NormFloat64())
	}
	q, all := mustPrepare(b, `CREATE (:Memory {v: $v})`), value.List(numbers)
	for _, indexed := range []bool{false, true} {
		b.Run(fmt.Sprint("indexed=", indexed), func(b *testing.B) {
			g, before := graph.Empty(), liveHeap()
			if indexed {
				g = write(b, g, nil, `CREATE VECTOR INDEX FOR (m:Memory) ON m.v`)
			}
			measured(b, func() {
				for b.Loop() {
					from := random.IntN(len(numbers) - dimensions)
					g = writeOnce(b, g, q, "v", all.Part(from, from+dimensions)).Graph()
				}
			})
			b.ReportMetric(float64(liveHeap()-before)/float64(b.N*8*dimensions), "memory/raw")
			runtime.KeepAlive(g)
		})
	}
}

func liveHeap() int64 {
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return int64(m.HeapAlloc)
}
