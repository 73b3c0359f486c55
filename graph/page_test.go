package graph

import (
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/hivellm/nexus/scripts/test/seed"
)

// TestSpine_FindsPages uses ids that are far apart, up to the highest, on pages of their own and then merged.
func TestSpine_FindsPages(t *testing.T) {
	var s idSet
	ids := []uint64{0, setSize - 1, setSize, fan*setSize - 1, fan * setSize, 70_000, 1 << 20, 1 << 32, 1 << 47, maxID - 1}
	for _, id := range ids {
		s.add(id, 1)
	}
	for _, pages := range []uint32{9, 2} {
		var found []uint64
		c := setCursor{set: &s}
		for id, ok := c.next(); ok; id, ok = c.next() {
			if found = append(found, id); !s.has(id) || s.has(id+2) {
				t.Errorf("%d is missing, or %d is found", id, id+2)
			}
		}
		if !slices.Equal(found, ids) || s.pages.pages != pages {
			t.Errorf("found %v on %d pages, want %v on %d", found, s.pages.pages, ids, pages)
		}
		compactSpine(&s.pages, 1, true)
	}
}

// TestPacked_KeepsRecords replaces records of every size, inline and large, in an order that makes the arena compact.
func TestPacked_KeepsRecords(t *testing.T) {
	seed.Check(t, func(rt *rapid.T) {
		var p packed
		var model [pageSize][]byte
		for range rapid.IntRange(1, 120).Draw(rt, "steps") {
			slot := rapid.Uint64Range(0, pageSize-1).Draw(rt, "slot")
			size := rapid.SampledFrom([]int{0, 1, 40, 400, maxInline, maxInline + 1, 5000}).Draw(rt, "size")
			record := recordOfSize(size, byte(slot)+byte(size))
			before := p
			before.share()
			p.set(slot, record)
			for i := range model {
				if !slices.Equal(before.at(uint64(i)), model[i]) {
					rt.Fatalf("a copy lost slot %d", i)
				}
			}
			model[slot] = record
			if rapid.IntRange(0, 9).Draw(rt, "trim") == 0 {
				p.trim()
			}
			for i := range model {
				if !slices.Equal(p.at(uint64(i)), model[i]) {
					rt.Fatalf("slot %d has %d bytes, want %d", i, len(p.at(uint64(i))), len(model[i]))
				}
			}
		}
	})
}
