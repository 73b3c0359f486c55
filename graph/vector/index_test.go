package vector

import (
	"maps"
	"math/rand/v2"
	"runtime"
	"slices"
	"sync"
	"testing"

	"pgregory.net/rapid"

	"github.com/hivellm/nexus/scripts/test/seed"
	"github.com/hivellm/nexus/scripts/test/size"
)

// TestIndex_MatchesItsModel sets and removes vectors of all kinds, keeps versions, and holds the answers of each against the
// exact ones.
func TestIndex_MatchesItsModel(t *testing.T) {
	seed.Check(t, func(rt *rapid.T) {
		type version struct {
			index Index
			model records
		}
		c := Config{
			Dimensions: rapid.SampledFrom([]int{1, 2, 17, 64, 100}).Draw(rt, "dimensions"),
			Similarity: rapid.SampledFrom([]Similarity{Cosine, Euclidean}).Draw(rt, "similarity"),
			Quantized:  rapid.Bool().Draw(rt, "quantized"),
		}
		make := vectorsOf(c, rand.New(rand.NewPCG(rapid.Uint64().Draw(rt, "seed"), 0)))
		current, token := version{New(c), records{}}, uint64(1)
		var kept []version
		for range rapid.IntRange(1, 12).Draw(rt, "steps") {
			from, n := rapid.Uint64Range(0, 1500).Draw(rt, "from"), rapid.Uint64Range(1, 600).Draw(rt, "n")
			kind := rapid.IntRange(-3, kinds-1).Draw(rt, "kind")
			for id := from; id < from+n; id++ {
				_, found := current.model[id]
				if kind < 0 {
					if current.index.Remove(id, token) != found {
						rt.Fatalf("remove %d: got %v, want %v", id, !found, found)
					}
					delete(current.model, id)
					continue
				}
				v := make(kind)
				current.index.Set(id, v, token)
				current.model[id] = v
			}
			if rapid.Bool().Draw(rt, "keep") {
				kept = append(kept, version{current.index, maps.Clone(current.model)})
				token++
			}
		}
		for _, v := range append(kept, current) {
			checkVersion(rt, &v.index, v.model, make(rapid.IntRange(0, kinds-1).Draw(rt, "target")))
		}
	})
}

const kinds = 7

// vectorsOf returns a function that makes vectors of a kind: usual ones, and those that are hard to compare.
func vectorsOf(c Config, random *rand.Rand) func(kind int) []float32 {
	same := randomVector(random, c.Dimensions)
	return func(kind int) []float32 {
		v := randomVector(random, c.Dimensions)
		for i := range v {
			switch kind {
			case 1:
				v[i] = same[i] // equal ones
			case 2:
				v[i] = same[i] + v[i]/1e4 // nearly equal ones
			case 3:
				v[i] *= 1e-30
			case 4:
				v[i] *= 1e30
			case 5:
				v[i] = float32(i % 2) // a vector of zeros if there is one dimension
			case 6:
				v[i] = 5000 + v[i]/1000 // nearly all in common
			}
		}
		if c.Similarity == Cosine && !slices.ContainsFunc(v, func(f float32) bool { return f != 0 }) {
			v[0] = 1
		}
		return v
	}
}

func checkVersion(t *rapid.T, x *Index, model records, v []float32) {
	if x.Len() != uint64(len(model)) {
		t.Fatalf("size %d, want %d", x.Len(), len(model))
	}
	third := func(id uint64) bool { return id%3 == 0 }
	for _, keep := range []func(uint64) bool{nil, third} {
		for _, k := range []int{1, 10, 5000} {
			q := Query{Vector: v, K: k, Keep: keep, Fetch: model.fetch}
			got, err := x.Search(q)
			if err != nil {
				t.Fatal(err)
			}
			want := model.best(x.config.Similarity, v, k, keep)
			if !slices.Equal(got, want) {
				t.Fatalf("%d nearest: got %v, want %v", k, got, want)
			}
			if got, err = x.search(&q, false); err != nil || len(got) != len(want) {
				t.Fatalf("an approximate search: got %d hits and %v, want %d", len(got), err, len(want))
			}
			for _, h := range got {
				if h.Score != x.config.Similarity.Score(v, model[h.ID]) || keep != nil && !keep(h.ID) {
					t.Fatalf("an approximate search: %v is no hit", h)
				}
			}
		}
	}
}

func TestIndex_SameVersion(t *testing.T) {
	x := New(Config{Dimensions: 2})
	x.Set(1, []float32{1, 2}, 1)
	y := x
	if !x.Same(&y) {
		t.Error("a copy is another version")
	}
	y.Set(2, []float32{1, 2}, 2)
	if x.Same(&y) || x.Len() != 1 || y.Len() != 2 {
		t.Errorf("after a write to a copy: same %v, %d and %d vectors", x.Same(&y), x.Len(), y.Len())
	}
}

// TestIndex_VersionsAreReadWhileOthersAreWritten needs the race detector to tell more than that the answers stay.
func TestIndex_VersionsAreReadWhileOthersAreWritten(t *testing.T) {
	data := newClusters(1, 32, 10)
	x, all := filled(Config{Dimensions: 32}, 3000, data.next)
	q := Query{Vector: data.next(), K: 20, Fetch: maps.Clone(all).fetch}
	want, _ := x.Search(q)
	kept := *x
	var readers sync.WaitGroup
	for range 2 {
		readers.Go(func() {
			for i := range 50 {
				if got, _ := kept.search(&q, i%2 == 0); i%2 == 0 && !slices.Equal(got, want) {
					t.Errorf("got %v, want %v", got, want)
				}
			}
		})
	}
	for id := range uint64(3000) {
		x.Remove(id, 2+id/100)
		x.Set(id+5000, data.next(), 2+id/100)
	}
	readers.Wait()
}

// TestMemoryBytes_AsMeasured compares MemoryBytes with the heap that an index occupies, and both with the codes in it.
func TestMemoryBytes_AsMeasured(t *testing.T) {
	const n = 10_000
	heap := func() uint64 {
		var m runtime.MemStats
		runtime.GC()
		runtime.GC()
		runtime.ReadMemStats(&m)
		return m.HeapAlloc
	}
	for _, c := range []struct {
		dimensions int
		most       float64
	}{{768, 1.15}, {128, 1.3}} {
		x, _ := filled(Config{Dimensions: c.dimensions}, n, newClusters(2, c.dimensions, 50).next)
		said, with := x.MemoryBytes(), heap()
		runtime.KeepAlive(x)
		x = nil
		took := with - heap()
		if off := float64(said) / float64(took); off < 0.9 || off > 1.1 {
			t.Errorf("%d dimensions: MemoryBytes %d, measured %d", c.dimensions, said, took)
		}
		if codes := n * c.dimensions * 9 / 8; float64(took) > c.most*float64(codes) {
			t.Errorf("%d dimensions: %d bytes, more than %.2f times the %d of the codes", c.dimensions, took, c.most, codes)
		}
	}
}

// TestSet_CopiesLittle writes one vector at a time, each to a new version.
func TestSet_CopiesLittle(t *testing.T) {
	data := newClusters(3, 768, 50)
	x, _ := filled(Config{Dimensions: 768}, 10_000, data.next)
	vectors := make([][]float32, 1000)
	for i := range vectors {
		vectors[i] = data.next()
	}
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	for i, v := range vectors {
		x.Set(uint64(i*7), v, uint64(i+2))
	}
	runtime.ReadMemStats(&after)
	if each := (after.TotalAlloc - before.TotalAlloc) / uint64(len(vectors)); each > 48<<10 {
		t.Errorf("a write copies %d bytes, want at most 48 KiB", each)
	}
}

// TestIndex_ShrinksWithWhatItHolds removes nearly all vectors, in an order that leaves some of each partition for long.
func TestIndex_ShrinksWithWhatItHolds(t *testing.T) {
	const left = 1000
	n := size.Long(15_000, 60_000)
	x, all := filled(Config{Dimensions: 32}, n, newClusters(11, 32, 300).next)
	for i := range uint64(n - left) {
		id := i * 7919 % uint64(n)
		x.Remove(id, 2+i/1000)
		delete(all, id)
	}
	partitions := 0
	for _, p := range x.root.pages {
		partitions += p.used
	}
	if places := len(x.root.pages) * pageSize; places > partitions+3*pageSize || partitions > 4*left/minMembers {
		t.Errorf("%d vectors are left in %d partitions with %d places", left, partitions, places)
	}
	for id, v := range all {
		got, err := x.search(&Query{Vector: v, K: 1, Fetch: all.fetch}, false)
		if err != nil || len(got) != 1 || got[0].ID != id {
			t.Fatalf("%d: got %v, %v", id, got, err)
		}
	}
}

// TestIndex_KeptVersionsAnswerAsBefore writes to new versions and repeats approximate searches of the old ones, which read
// everything that an index keeps.
func TestIndex_KeptVersionsAnswerAsBefore(t *testing.T) {
	const n = 3000
	data := newClusters(13, 96, 20)
	x, all := filled(Config{Dimensions: 96}, n, data.next)
	queries := make([][]float32, 50)
	for i := range queries {
		queries[i] = data.next()
	}
	answers := func(x *Index) (hits []Hit) {
		for _, v := range queries {
			got, err := x.search(&Query{Vector: v, K: 20, Fetch: all.fetch}, false)
			if err != nil {
				t.Fatal(err)
			}
			hits = append(hits, got...)
		}
		return hits
	}
	kept, want := []Index{*x}, [][]Hit{answers(x)}
	for token := uint64(2); token < 7; token++ {
		for id := token; id < n; id += 3 {
			x.Remove(id, token)
			added := token*n + id
			all[added] = data.next()
			x.Set(added, all[added], token)
		}
		kept, want = append(kept, *x), append(want, answers(x))
	}
	for i := range kept {
		if !slices.Equal(answers(&kept[i]), want[i]) {
			t.Errorf("version %d answers otherwise than before", i)
		}
	}
}
