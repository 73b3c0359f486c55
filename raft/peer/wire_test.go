package peer

import (
	"runtime"
	"testing"
)

// TestUnmarshal_AWrongLengthCostsTheSameEachTime: the library's decoder keeps a buffer that it grew for a wrong length.
func TestUnmarshal_AWrongLengthCostsTheSameEachTime(t *testing.T) {
	wrong := []byte{0x91, 0xdb, 0xff, 0xff, 0xff, 0xff, 'a'} // one field, a string that claims 4 GiB
	const times, most = 20, 3 << 20
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	for range times {
		var v struct{ Text string }
		if err := Unmarshal(wrong, &v); err == nil {
			t.Fatal("a message with a wrong length was accepted")
		}
	}
	runtime.ReadMemStats(&after)
	if each := (after.TotalAlloc - before.TotalAlloc) / times; each > most {
		t.Errorf("each attempt allocated %d bytes, want at most %d", each, most)
	}
}

// first is a message of the previous release; second is the same message with an extension.
type first struct {
	A string
	B int
}

type second struct {
	A    string
	B    int
	More struct{ C, D string } `msgpack:"-"`
}

func (s *second) Extension() any { return &s.More }

// TestExtended_NeighboursUnderstandEachOther: a release without the extension decodes the rest, and the other way round.
func TestExtended_NeighboursUnderstandEachOther(t *testing.T) {
	newer := second{A: "a", B: 2}
	newer.More.D = "d"
	encoded, err := Marshal(&newer)
	if err != nil {
		t.Fatal(err)
	}
	var older first
	if err := Unmarshal(encoded, &older); err != nil || older != (first{"a", 2}) {
		t.Errorf("the previous release: got %+v and error %v, want the fields without the extension", older, err)
	}
	var same second
	if err := Unmarshal(encoded, &same); err != nil || same != newer {
		t.Errorf("this release: got %+v and error %v, want all fields", same, err)
	}
	if encoded, err = Marshal(&older); err != nil {
		t.Fatal(err)
	}
	var of second
	if err := Unmarshal(encoded, &of); err != nil || of.A != "a" || of.B != 2 || of.More.D != "" {
		t.Errorf("a message of the previous release: got %+v and error %v, want its fields", of, err)
	}
	if err := Unmarshal(encoded[:len(encoded)-1], &of); err == nil {
		t.Error("a truncated message was accepted")
	}
}
