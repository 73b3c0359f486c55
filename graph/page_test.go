package graph

import (
	"slices"
	"testing"

	"pgregory.net/rapid"
)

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
