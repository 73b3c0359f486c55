package value

import (
	"bytes"
	"math"
	"slices"
	"testing"
)

func TestEncodedScalar_AcceptsOnlyWhatDecodeDoes(t *testing.T) {
	for code := range 256 {
		for _, filler := range []byte{0, 1, 0x7f, 0x80, 0xff} {
			for length := range 34 {
				b := append([]byte{byte(code)}, bytes.Repeat([]byte{filler}, length)...)
				if n := EncodedScalar(b); n > 0 {
					if _, rest, err := Decode(b); err != nil || n != len(b)-len(rest) {
						t.Fatalf("%x: got %d bytes, but Decode leaves %x, %v", b, n, rest, err)
					}
				}
			}
		}
	}
}

func TestAppendStoredFloats_EncodesWhatIsStored(t *testing.T) {
	for _, length := range []int{15, 16, 768, math.MaxUint16 + 1} {
		for _, odd := range []Value{Float(0.5), Float(math.NaN()), Int(2), String("")} {
			v := List(append(slices.Repeat([]Value{Int(-1)}, length-1), odd))
			got, ok := AppendStoredFloats([]byte{7}, v)
			if ok != (odd.Kind() == KindFloat && (length == 16 || length == 768)) || ok && !bytes.Equal(got, AppendEncoded([]byte{7}, Stored(v))) {
				t.Errorf("%d items with a %s: got %.20x, %v", length, odd.Kind(), got, ok)
			}
		}
	}
}

func TestEncodedList_AcceptsTheStorableListsThatDecodeDoes(t *testing.T) {
	for _, length := range []int{1, 15, 16, 40} {
		for _, last := range []Value{Int(-300), String("é"), String(string(make([]byte, 40))), Float(1), DateOf(Date{}), Null, List(nil), Node(1)} {
			encoded := AppendEncoded(nil, List(append(slices.Repeat([]Value{String("a")}, length-1), last)))
			for at := range encoded {
				for _, code := range []byte{encoded[at], 0, 0x0f, 0x90, 0xc0, 0xcc, 0xdc, 0xff} {
					b, want := slices.Concat(encoded[:at], []byte{code}, encoded[at+1:]), 0
					if v, rest, err := Decode(b); err == nil && v.Kind() == KindList && Storable(v) == nil {
						want = len(b) - len(rest)
					}
					if got := EncodedList(b); got != want {
						t.Fatalf("%x: got %d bytes, want %d", b, got, want)
					}
				}
			}
		}
	}
}
