package vector

import (
	"maps"
	"slices"
	"testing"

	"github.com/hivellm/nexus/scripts/test/liveheap"
	"github.com/hivellm/nexus/scripts/test/size"
	"github.com/hivellm/nexus/scripts/test/turnover"
)

// agedIndex is an index with its records.
type agedIndex struct {
	Index
	all records
}

// age returns an index with a history, a fresh one with the same vectors and dense ids, and queries. With drift, the topics
// are replaced over time.
func age(history turnover.Pattern, n uint64, dimensions int, drift bool) (aged, fresh *agedIndex, queries [][]float32) {
	const topics, batch = 100, 1000
	config, data := Config{Dimensions: dimensions, Quantized: true}, newClusters(3, dimensions, topics)
	aged, fresh = &agedIndex{New(config), records{}}, &agedIndex{New(config), records{}}
	writes := uint64(batch)
	history.Run(n, func(id uint64) {
		if writes++; drift && writes%(10*n/topics) == 0 {
			data.centres[data.random.IntN(topics)] = randomVector(data.random, dimensions)
		}
		aged.all[id] = data.next()
		aged.Set(id, aged.all[id], writes/batch)
	}, func(id uint64) {
		delete(aged.all, id)
		aged.Remove(id, writes/batch)
	})
	for i, id := range slices.Sorted(maps.Keys(aged.all)) {
		fresh.all[uint64(i)] = aged.all[id]
		fresh.Set(uint64(i), aged.all[id], 1)
	}
	for range 256 {
		queries = append(queries, data.next())
	}
	return aged, fresh, queries
}

// recall returns the share of the ten nearest that approximate searches find.
func (x *agedIndex) recall(t testing.TB, queries [][]float32) float64 {
	found := 0
	for _, v := range queries {
		exact := x.nearest(t, v, true)
		for _, hit := range x.nearest(t, v, false) {
			if slices.Contains(exact, hit) {
				found++
			}
		}
	}
	return float64(found) / float64(10*len(queries))
}

func (x *agedIndex) nearest(t testing.TB, v []float32, exact bool) []Hit {
	hits, err := x.search(&Query{Vector: v, K: 10, Fetch: x.all.fetch}, exact)
	if err != nil {
		t.Fatal(err)
	}
	return hits
}

func TestIndex_MemoryFollowsLiveVectors(t *testing.T) {
	for _, history := range turnover.Patterns {
		t.Run(history.Name, func(t *testing.T) {
			aged, fresh, _ := age(history, size.Of[uint64](500, 1000), 32, true)
			counted := float64(aged.MemoryBytes()) / float64(fresh.MemoryBytes())
			heap, freshHeap := float64(liveheap.Free(&aged.Index)), float64(liveheap.Free(&fresh.Index))
			t.Logf("%.2f times a fresh index as counted, %.2f on the heap", counted, heap/freshHeap)
			if max(counted, heap/(freshHeap+liveheap.Noise)) > 1.3 {
				t.Error("want at most 1.3")
			}
		})
	}
}

// BenchmarkAged searches indexes with a history, and fresh ones with the same vectors.
func BenchmarkAged(b *testing.B) {
	for _, history := range turnover.Patterns {
		b.Run(history.Name, func(b *testing.B) {
			aged, fresh, queries := age(history, 12_000, 96, true)
			for way, name := range []string{"approximate", "exact"} {
				b.Run(name, func(b *testing.B) {
					turnover.Compare(b, aged, fresh, func(x *agedIndex) {
						for _, v := range queries[:32] {
							x.nearest(b, v, way == 1)
						}
					})
					b.ReportMetric(float64(aged.MemoryBytes())/float64(fresh.MemoryBytes()), "memory/fresh")
					b.ReportMetric(aged.recall(b, queries), "recall")
					b.ReportMetric(fresh.recall(b, queries), "fresh-recall")
				})
			}
		})
	}
}

func TestRecall_AfterTurnover(t *testing.T) {
	aged, fresh, queries := age(turnover.Patterns[1], size.Long[uint64](3000, 12_000), 32, true)
	if got, want := aged.recall(t, queries), fresh.recall(t, queries); got < want-0.005 {
		t.Errorf("recall %.4f, and %.4f in a fresh index", got, want)
	}
}
