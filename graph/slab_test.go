package graph

import (
	"bytes"
	"testing"
)

func TestPacked_KeepsLargeRecordsTight(t *testing.T) {
	const size = 9*768 + 10
	record := func(n uint64) []byte { return recordOfSize(size, byte(n)) }
	var full packed
	for slot := range uint64(pageSize) {
		full.set(slot, record(slot))
	}
	if full.seal(); full.memory() > pageSize*size*21/20 {
		t.Errorf("%d bytes of records take %d", pageSize*size, full.memory())
	}
	changed := full
	changed.share()
	for slot := range uint64(pageSize) {
		changed.set(slot, record(100+slot))
	}
	for slot := range uint64(pageSize) {
		if !bytes.Equal(full.at(slot), record(slot)) || !bytes.Equal(changed.at(slot), record(100+slot)) {
			t.Fatalf("slot %d has another record", slot)
		}
		changed.remove(slot)
		changed.trim()
		if left := (pageMask - slot) * size; changed.memory() > left*4/3+2*minSlabSaving {
			t.Fatalf("%d bytes of records take %d", left, changed.memory())
		}
	}
}
