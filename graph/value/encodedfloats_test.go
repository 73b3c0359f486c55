package value

import (
	"math"
	"testing"

	"pgregory.net/rapid"

	"github.com/hivellm/nexus/scripts/test/seed"
)

// TestEncodedFloats_AcceptsWhatDecodeAccepts, and nothing else: it stands in for Decode where records and operations are read.
func TestEncodedFloats_AcceptsWhatDecodeAccepts(t *testing.T) {
	seed.Check(t, func(rt *rapid.T) {
		items := make([]Value, rapid.SampledFrom([]int{0, 1, 2, 15, 16, 17, 300}).Draw(rt, "length"))
		for i := range items {
			items[i] = Float(rapid.SampledFrom([]float64{0, -1.5, math.Inf(1), math.Inf(-1), math.NaN(), math.MaxFloat64}).Draw(rt, "item"))
		}
		if len(items) > 0 && rapid.IntRange(0, 3).Draw(rt, "other") == 0 {
			items[rapid.IntRange(0, len(items)-1).Draw(rt, "at")] = Int(7)
		}
		raw := append(AppendEncoded(nil, List(items)), 1, 2, 3)
		for range rapid.IntRange(0, 2).Draw(rt, "damages") {
			raw[rapid.IntRange(0, len(raw)-1).Draw(rt, "where")] = rapid.Byte().Draw(rt, "to")
		}
		v, rest, err := Decode(raw)
		floats := err == nil && v.Kind() == KindList && len(v.List()) > 0
		if floats {
			for _, item := range v.List() {
				floats = floats && item.Kind() == KindFloat
			}
		}
		want := 0
		if floats {
			want = len(raw) - len(rest)
		}
		if got := EncodedFloats(raw); got != want {
			rt.Fatalf("%x: got %d, want %d (%v)", raw, got, want, err)
		}
	})
}
