package fulltext

import (
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/hivellm/nexus/scripts/test/liveheap"
	"github.com/hivellm/nexus/scripts/test/size"
	"github.com/hivellm/nexus/scripts/test/turnover"
)

// agedPair is an index with a history, and one that was built from the same texts with dense ids.
type agedPair struct {
	aged, fresh Index
	ids         []uint64 // in aged, by those in fresh
	words       []string // the most frequent first
}

// age writes short texts from a number of words, batch of them with each token.
func age(history turnover.Pattern, n, words, batch uint64) *agedPair {
	source := rand.New(rand.NewPCG(1, 2))
	p := &agedPair{aged: newIndex("", "text"), fresh: newIndex("", "text")}
	for i := range int(words) {
		p.words = append(p.words, inventWord(source, 2+i%4))
	}
	pick, live, writes := rand.NewZipf(source, 1.07, 8, words-1), map[uint64]string{}, batch
	move := func(id uint64, text string) {
		writes++
		p.aged.Move(id, texts(live[id]), texts(text), writes/batch, nil)
		if live[id] = text; text == "" {
			delete(live, id)
		}
	}
	history.Run(n, func(id uint64) {
		text := make([]string, 3+source.IntN(8))
		for i := range text {
			text[i] = p.words[pick.Uint64()]
		}
		move(id, strings.Join(text, " "))
	}, func(id uint64) { move(id, "") })
	p.ids = slices.Sorted(maps.Keys(live))
	b := p.fresh.Build(1, nil) // only a pause can fail
	for i, id := range p.ids {
		_ = b.Add(uint64(i), texts(live[id]))
	}
	_ = b.Finish()
	return p
}

// queries returns a query of each kind, after its name.
func (p *agedPair) queries() [][2]string {
	w := p.words
	return [][2]string{
		{"word", w[3]}, {"three", w[2] + " " + w[20] + " " + w[50]}, {"long", strings.Join(w[10:60], " ")},
		{"and", w[1] + " AND " + w[4]}, {"phrase", `"` + w[1] + " " + w[2] + `"`}, {"prefix", w[0][:1] + "*"}, {"range", "[b TO t]"},
		{"fuzzy", w[9] + "~1"},
	}
}

// checkHits compares the hits of both indexes.
func (p *agedPair) checkHits(t *testing.T) {
	for _, q := range p.queries() {
		want := find(t, &p.fresh, q[1])
		for i, id := range want {
			want[i] = p.ids[id]
		}
		if !slices.Equal(find(t, &p.aged, q[1]), want) {
			t.Errorf("%s: the hits differ from those of a fresh index", q[0])
		}
	}
}

func TestIndex_MemoryFollowsLiveTexts(t *testing.T) {
	for _, history := range size.Long(turnover.Patterns[:1], turnover.Patterns) {
		for name, shape := range map[string]struct{ words, batch uint64 }{"few_words": {60, 500}, "one_write": {20_000, 1 << 30}} {
			t.Run(history.Name+"/"+name, func(t *testing.T) {
				p := age(history, size.Long[uint64](300, 2000), shape.words, shape.batch)
				p.checkHits(t)
				counted := float64(p.aged.MemoryBytes()) / float64(p.fresh.MemoryBytes())
				heap, freshHeap := float64(liveheap.Free(&p.aged)), float64(liveheap.Free(&p.fresh))
				t.Logf("%.2f times a fresh index as counted, %.2f on the heap", counted, heap/freshHeap)
				if max(counted, heap/(freshHeap+liveheap.Noise)) > 2 {
					t.Error("want at most 2")
				}
			})
		}
	}
}

// BenchmarkAged searches indexes with a history, and fresh ones with the same texts.
func BenchmarkAged(b *testing.B) {
	for _, history := range turnover.Patterns {
		b.Run(history.Name, func(b *testing.B) {
			p := age(history, 6000, 20_000, 10_000)
			for _, q := range p.queries() {
				b.Run(q[0], func(b *testing.B) {
					turnover.Compare(b, &p.aged, &p.fresh, func(x *Index) {
						parsed, err := x.ParseQuery(q[1], "")
						if err == nil {
							_, err = x.Search(parsed, 10, nil)
						}
						if err != nil {
							b.Fatal(err)
						}
					})
					b.ReportMetric(float64(p.aged.MemoryBytes())/float64(p.fresh.MemoryBytes()), "memory/fresh")
				})
			}
		})
	}
}

// Dense and sparse ranges of ids alternate, so that one search uses both kinds of windows, with long chains in some.
func TestSearch_DoesNotDependOnTheDistancesOfIDs(t *testing.T) {
	for _, gap := range []uint64{40, 1 << 14, 1 << 48} {
		age(turnover.Pattern{Run: func(n uint64, set, _ func(uint64)) {
			for i, id := uint64(0), gap; i < n; i++ {
				if set(id); i/2500%2 == 0 && i%700 > 200 {
					id += gap
				}
				id++
			}
		}}, 7000, 300, 1000).checkHits(t)
	}
}

func TestIDSet_SortsAndStaysSmall(t *testing.T) {
	const entities = 1000
	for _, step := range []uint64{1, 1 << 10, 1 << 40} {
		source, want := rand.New(rand.NewPCG(step, 1)), map[uint64]bool{}
		set, all := &idSet{meter: &meter{}, first: 7, span: entities * step, entities: entities}, make([]uint64, entities)
		for i := range all {
			all[i] = 7 + source.Uint64N(set.span+1)
		}
		for range 100 * entities {
			one := all[source.IntN(entities):][:1]
			set.reserve(1)
			set.add(one)
			want[one[0]] = true
		}
		if set.sort(); cap(set.list) > 4*entities {
			t.Errorf("ids %d apart: room for %d, of %d entities", step, cap(set.list), entities)
		}
		var got []uint64
		for id := set.seek(0); id != end; id = set.seek(id + 1) {
			got = append(got, id)
		}
		if !slices.Equal(got, slices.Sorted(maps.Keys(want))) {
			t.Errorf("ids %d apart: got %d ids, want %d in order", step, len(got), len(want))
		}
	}
}

func TestList_ForgetsTheScoresOfRemovedPostings(t *testing.T) {
	var l list
	for id := range uint64(1000) {
		l.add(posting{id, 50, []uint32{0}}, 1)
	}
	want := l.bound
	l.add(posting{1000, 5, []uint32{0, 1, 2, 3, 4}}, 1)
	for id := range uint64(10) {
		l.remove(1000-id, 1)
	}
	if l.bound != want {
		t.Errorf("got the bound %v, want %v", l.bound, want)
	}
}
