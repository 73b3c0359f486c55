package btree

import (
	"maps"
	"math"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/hivellm/nexus/scripts/test/seed"
)

// TestTree_MatchesItsModel builds a tree, sets and removes keys, freezes it at times, and iterates in both directions from
// every position.
func TestTree_MatchesItsModel(t *testing.T) {
	seed.Check(t, func(rt *rapid.T) {
		type version struct {
			tree  Tree[uint64, uint64]
			model map[uint64]uint64
		}
		var kept []version
		model, token := map[uint64]uint64{}, uint64(1)
		span := rapid.SampledFrom([]uint64{50, 5000}).Draw(rt, "span")
		built := Builder[uint64, uint64]{Token: token}
		for key := range rapid.SampledFrom([]uint64{0, 1, fan, fan + 1, fan * fan, fan*fan + 1, 2000}).Draw(rt, "built") {
			built.Add(2*key, key)
			model[2*key] = key
		}
		current := built.Tree()
		ascending := rapid.Bool().Draw(rt, "ascending")
		steps := rapid.IntRange(1, 40).Draw(rt, "steps")
		for step := range steps {
			from := rapid.Uint64Range(0, span).Draw(rt, "from")
			n := rapid.Uint64Range(1, 200).Draw(rt, "n")
			remove := rapid.IntRange(0, 2).Draw(rt, "what") == 0
			for i := range n {
				key := from + i
				if !ascending {
					key = (from + i*7919) % span
				}
				_, found := model[key]
				if remove {
					if Remove(&current, key, token) != found {
						rt.Fatalf("remove %d: got %v, want %v", key, !found, found)
					}
					delete(model, key)
				} else {
					Set(&current, key, uint64(step), token)
					model[key] = uint64(step)
				}
			}
			if rapid.Bool().Draw(rt, "freeze") {
				kept = append(kept, version{current, maps.Clone(model)})
				token++
			}
		}
		for _, v := range append(kept, version{current, model}) {
			checkTree(rt, &v.tree, v.model)
		}
	})
}

func checkTree(t *rapid.T, tr *Tree[uint64, uint64], model map[uint64]uint64) {
	keys := slices.Sorted(maps.Keys(model))
	if Len(tr) != uint64(len(keys)) {
		t.Fatalf("size %d, want %d", Len(tr), len(keys))
	}
	for key, want := range model {
		if got, ok := Get(tr, key); !ok || got != want {
			t.Fatalf("key %d: got %d, want %d", key, got, want)
		}
	}
	starts := []uint64{0, 1, 25, 2500, 1 << 40}
	if len(keys) > 0 {
		starts = append(starts, keys[len(keys)/2], keys[len(keys)-1], keys[len(keys)/3]+1)
	}
	for _, start := range starts {
		at, _ := slices.BinarySearch(keys, start)
		var up, down []uint64
		c := From(tr, start)
		for key, _, ok := Next(&c); ok; key, _, ok = Next(&c) {
			up = append(up, key)
		}
		c = Below(tr, start)
		for key, _, ok := Previous(&c); ok; key, _, ok = Previous(&c) {
			down = append(down, key)
		}
		slices.Reverse(down)
		if key, v, ok := AtLeast(tr, start); ok != (len(up) > 0) || ok && (key != up[0] || v != model[key]) {
			t.Fatalf("at least %d: got %d, %v of %v", start, key, ok, keys)
		}
		if _, found := model[start]; !found {
			if before, after := Around(tr, start); before != append([]uint64{0}, down...)[len(down)] || after != append(up, 0)[0] {
				t.Fatalf("around %d: got %d and %d of %v", start, before, after, keys)
			}
			grown := *tr
			wantBefore, wantAfter := Around(tr, start)
			if before, after := SetBetween(&grown, start, 0, math.MaxUint64); before != wantBefore || after != wantAfter || Len(&grown) != Len(tr)+1 {
				t.Fatalf("set %d: between %d and %d of %v", start, before, after, keys)
			}
		}
		if !slices.Equal(up, keys[at:]) || !slices.Equal(down, keys[:at]) {
			t.Fatalf("from %d: got %v upwards and %v downwards of %v", start, up, down, keys)
		}
	}
}
