package value

import (
	"bytes"
	"fmt"
	"math"
	"runtime"
	"testing"

	"pgregory.net/rapid"

	"github.com/hivellm/nexus/scripts/test/seed"
)

// observed is all that tells two lists apart.
func observed(v Value) string {
	return fmt.Sprint(AppendEncoded(nil, v), EncodedLen(v), AppendOrdered(nil, v), string(AppendJSON(nil, v)), Hash(v, 1), v.Spread(), v.Depth(),
		v.Len(), AppendEncoded(nil, List(v.List())), Storable(v), Equal(v, v))
}

func TestPacked_IsLikeAnyList(t *testing.T) {
	float := rapid.OneOf(rapid.Float64(), rapid.SampledFrom([]float64{math.NaN(), math.Inf(-1), math.Copysign(0, -1), 1}))
	seed.Check(t, func(rt *rapid.T) {
		plain := List(rapid.SliceOfN(rapid.Map(float, Float), minPacked, 3*minPacked).Draw(rt, "floats"))
		packed, _, err := Decode(AppendEncoded(nil, plain))
		if err != nil || packed.Packed() == nil || Compare(packed, plain) != 0 {
			rt.Fatalf("the decoded list is not packed, or differs: %v", err)
		}
		from := rapid.IntRange(0, plain.Len()).Draw(rt, "from")
		to := plain.Len() - rapid.IntRange(0, plain.Len()-from).Draw(rt, "cut")
		for name, derive := range map[string]func(Value) Value{
			"Stored": Stored, "Detach": Value.Detach,
			"Part":  func(v Value) Value { return v.Part(from, to) },
			"Slice": func(v Value) Value { return v.Slice(from, to) },
			"+":     func(v Value) Value { return addLists(v, Int(1)) },
		} {
			if got, want := observed(derive(packed)), observed(derive(plain)); got != want {
				rt.Fatalf("%s gives %s\nwant %s", name, got, want)
			}
		}
	})
}

func TestPacked_KeepsItsItemsOnlyWhileTheyAreUsed(t *testing.T) {
	v, _ := PackFloats(bytes.Repeat([]byte{0xc1, 0x3f, 0xf0, 0, 0, 0, 0, 0, 0}, 100), 100, 0xc1)
	items := v.List()
	if runtime.GC(); &v.List()[0] != &items[0] || items[99] != Float(1) {
		t.Error("a list that is in use was unpacked again")
	}
	if runtime.GC(); (*floatList)(v.pointer).unpacked.Load().Value() != nil {
		t.Error("the list keeps its unpacked items")
	}
}

func TestFromJSON_PacksOnlyFloats(t *testing.T) {
	list := func(item, last string) string { return "[" + string(bytes.Repeat([]byte(item+","), 99)) + last + "]" }
	text := "[" + list("0.5", "1.5") + "," + list("0.25", "0") + "," + list("-0.75", "2.5") + "," + list("0.125", "null") + "]"
	v, err := FromJSON([]byte(text))
	if got := string(AppendJSON(nil, v)); err != nil || got != text {
		t.Fatalf("%v: %s", err, got)
	}
	for i, item := range v.List() {
		if packed := item.Packed() != nil; packed != (i%2 == 0) {
			t.Errorf("list %d: packed is %t", i, packed)
		}
	}
}
