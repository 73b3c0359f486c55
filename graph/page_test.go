package graph

import (
	"slices"
	"testing"

	"pgregory.net/rapid"
)

// TestSpine_FindsPages uses pages that are far apart, up to the highest numbers that ids can have.
func TestSpine_FindsPages(t *testing.T) {
	var s spine[bitPage]
	numbers := []uint64{0, 1, 31, 32, 63, 64, 1023, 1024, 4096, 70_000, 1 << 20}
	for _, n := range numbers {
		*pageSlot(&s, n, 1) = &bitPage{token: n}
	}
	var found []uint64
	for i, p := s.next(0); p != nil; i, p = s.next(i + 1) {
		if p.token != i {
			t.Fatalf("page %d has the content of %d", i, p.token)
		}
		found = append(found, i)
	}
	if !slices.Equal(found, numbers) {
		t.Fatalf("found pages %v, want %v", found, numbers)
	}
	for _, n := range numbers {
		if p := s.page(n); p == nil || p.token != n {
			t.Fatalf("page %d is missing", n)
		}
		if s.page(n+2) != nil && !slices.Contains(numbers, n+2) {
			t.Fatalf("found page %d, which does not exist", n+2)
		}
	}
}

// TestPacked_KeepsRecords replaces records of every size, inline and large, in an order that makes the arena compact.
func TestPacked_KeepsRecords(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		var p packed
		var model [pageSize][]byte
		for range rapid.IntRange(1, 120).Draw(rt, "steps") {
			slot := rapid.Uint64Range(0, pageSize-1).Draw(rt, "slot")
			size := rapid.SampledFrom([]int{0, 1, 40, 400, maxInline, maxInline + 1, 5000}).Draw(rt, "size")
			record := make([]byte, size)
			for i := range record {
				record[i] = byte(slot) + byte(size) + byte(i)
			}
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
