package vector

import (
	"maps"
	"math"
	"testing"

	"pgregory.net/rapid"

	"github.com/hivellm/nexus/scripts/test/seed"
)

// TestPlaces_MatchTheirModel sets and removes ids that are dense, sparse, ascending, descending and at the ends of their
// range, keeps versions, and checks all of them.
func TestPlaces_MatchTheirModel(t *testing.T) {
	seed.Check(t, func(rt *rapid.T) {
		type version struct {
			places places
			model  map[uint64]uint32
		}
		current, token := version{model: map[uint64]uint32{}}, uint64(1)
		var kept []version
		for range rapid.IntRange(1, 30).Draw(rt, "steps") {
			from := rapid.SampledFrom([]uint64{0, 500, 1 << 16, 1 << 40, math.MaxUint64 - 3000}).Draw(rt, "from")
			by := rapid.SampledFrom([]uint64{1, 7, 700, 1 << 15, 1 << 20, 1 << 31}).Draw(rt, "by")
			n := rapid.Uint64Range(1, 400).Draw(rt, "n")
			remove := rapid.IntRange(0, 2).Draw(rt, "what") == 0
			descending := rapid.Bool().Draw(rt, "descending")
			for i := range n {
				if descending {
					i = n - i
				}
				id := from + i*by
				if remove {
					current.places.Remove(id, token)
					delete(current.model, id)
				} else {
					current.places.Set(id, uint32(i+n), token)
					current.model[id] = uint32(i + n)
				}
			}
			if rapid.Bool().Draw(rt, "keep") {
				kept = append(kept, version{current.places, maps.Clone(current.model)})
				token++
			}
		}
		for _, v := range append(kept, current) {
			if v.places.Len() != uint64(len(v.model)) {
				rt.Fatalf("size %d, want %d", v.places.Len(), len(v.model))
			}
			for id, want := range v.model {
				if got, found := v.places.Get(id); !found || got != want {
					rt.Fatalf("place of %d: got %d, %v, want %d", id, got, found, want)
				}
				if _, found := v.model[id+1]; !found {
					if _, found := v.places.Get(id + 1); found {
						rt.Fatalf("%d has a place", id+1)
					}
				}
			}
		}
	})
}

// TestPlaces_StayPacked checks that runs are full after ascending and descending ids, and that few ids left in each are
// brought together.
func TestPlaces_StayPacked(t *testing.T) {
	const n = 50_000
	for name, order := range map[string]func(i uint64) uint64{
		"ascending":  func(i uint64) uint64 { return i },
		"descending": func(i uint64) uint64 { return n - i },
		"sparse":     func(i uint64) uint64 { return i * 50 },
		"far apart":  func(i uint64) uint64 { return i * 100_000 },
		"scattered":  func(i uint64) uint64 { return i * 7919 % n },
	} {
		var p places
		for i := range uint64(n) {
			p.Set(order(i), 1, 1)
		}
		if each := float64(p.bytes()) / n; each > 10 {
			t.Errorf("%s: %.1f bytes for each id, want at most 10", name, each)
		}
		for i := range uint64(n) {
			if i%50 != 0 {
				p.Remove(order(i), 1)
			}
		}
		if each := float64(p.bytes()) / float64(p.Len()); each > 40 {
			t.Errorf("%s, after removals: %.1f bytes for each id, want at most 40", name, each)
		}
	}
}
