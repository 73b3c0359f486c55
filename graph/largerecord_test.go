package graph

import (
	"bytes"
	"encoding/binary"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/scripts/test/seed"
)

// recordOfSize returns bytes that a page can store: well-formed properties, if they are too long for its arena.
func recordOfSize(size int, fill byte) []byte {
	record := make([]byte, size)
	for i := range record {
		record[i] = fill + byte(i)
	}
	if size > maxInline {
		copy(record, binary.BigEndian.AppendUint16([]byte{0x81, 0, 0xc5}, uint16(size-5)))
	}
	return record
}

func TestLargeRecord_FindsWhatAScanFinds(t *testing.T) {
	floats := slices.Repeat([]value.Value{value.Float(0.5)}, 70)
	values := []value.Value{value.Int(300), value.String("text"), value.List(floats), value.List(floats[:16]), value.List(nil)}
	for _, other := range []value.Value{value.String("8 bytes!"), value.Int(1 << 40), value.Bool(true)} { // two are as long as a float
		for _, at := range []int{0, 37, 70} {
			values = append(values, value.List(slices.Insert(slices.Clone(floats), at, other)))
		}
	}
	seed.Check(t, func(rt *rapid.T) {
		var list []property
		want := map[PropertyKey][]byte{}
		for _, n := range rapid.SliceOfDistinct(rapid.IntRange(0, 40), rapid.ID).Draw(rt, "keys") {
			p := property{PropertyKey(n * 64), value.AppendEncoded(nil, values[rapid.IntRange(0, len(values)-1).Draw(rt, "value")])}
			list, want[p.key] = append(list, p), p.value
		}
		for _, record := range [][]byte{appendNodeRecord(nil, []Label{1, 300}, list), appendProperties(nil, list)} {
			l := newLargeRecord(0, record)
			for key := PropertyKey(0); key <= 41*64; key += 64 {
				raw, floats := l.find(key)
				if !bytes.Equal(raw, want[key]) || !bytes.Equal(l.record(), record) || !value.Equivalent(decodeFound(raw, floats), decodeProperty(raw)) {
					rt.Fatalf("key %d has %x, want %x", key, raw, want[key])
				}
			}
		}
	})
}
