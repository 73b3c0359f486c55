package value

import (
	"math"
	"slices"
	"strconv"
	"testing"

	"pgregory.net/rapid"

	"github.com/hivellm/nexus/scripts/test/seed"
)

func TestMakeVector_ConvertsNumbers(t *testing.T) {
	for _, c := range []struct {
		kind CoordinateType
		from []Value
		want string // as JSON; "" = refused
	}{
		{Integer8, []Value{Int(-128), Float(127.9), Float(-1.5)}, "[-128,127,-1]"},
		{Integer8, []Value{Int(128)}, ""},
		{Integer16, []Value{Float(32_768)}, ""},
		{Integer64, []Value{Int(math.MaxInt64), Float(-(1 << 63))}, "[9223372036854775807,-9223372036854775808]"},
		{Integer64, []Value{Float(1 << 63)}, ""},
		{Float32, []Value{Int(3), Float(0.1), Float(1e-8)}, "[3.0,0.1,1.0E-8]"},
		{Float32, []Value{Float(1e39)}, ""},
		{Float64, []Value{Float(1e39), Int(1)}, "[1.0E39,1.0]"},
		{Float64, []Value{Float(math.NaN())}, ""},
		{Float32, []Value{Float(math.Inf(1))}, ""},
		{Float32, []Value{String("1")}, ""},
		{Float32, []Value{Null}, ""},
		{Float32, nil, ""},
		{Integer8, slices.Repeat([]Value{Int(1)}, MaxDimension+1), ""},
	} {
		v, err := MakeVector(c.kind, c.from)
		if err != nil {
			if c.want != "" {
				t.Errorf("%s of %s: %v", c.kind, AppendJSON(nil, List(c.from)), err)
			}
			continue
		}
		if got := string(AppendJSON(nil, VectorOf(v))); got != c.want {
			t.Errorf("%s of %s: got %s, want %q", c.kind, AppendJSON(nil, List(c.from)), got, c.want)
		}
	}
}

func TestDecode_RefusesVectorsThatCannotBe(t *testing.T) {
	for name, encoded := range map[string][]byte{
		"no type":           {0xc9, 0, 0, 0, 0, extVector},
		"no coordinates":    {0xc9, 0, 0, 0, 1, extVector, byte(Integer8)},
		"an unknown type":   {0xc9, 0, 0, 0, 2, extVector, 7, 0},
		"half a coordinate": {0xc9, 0, 0, 0, 4, extVector, byte(Integer16), 0, 0, 0},
		"NaN":               {0xc9, 0, 0, 0, 5, extVector, byte(Float32), 0x7f, 0xc0, 0, 0},
		"-Infinity":         {0xc9, 0, 0, 0, 9, extVector, byte(Float64), 0xff, 0xf0, 0, 0, 0, 0, 0, 0},
		"a short length":    {0xc7, 2, extVector, byte(Integer8), 0},
		"too many":          append([]byte{0xc9, 0, 0, 0x10, 0x02, extVector, byte(Integer8)}, make([]byte, MaxDimension+1)...),
	} {
		if v, _, err := Decode(encoded); err == nil {
			t.Errorf("%s: decoded as %s", name, AppendJSON(nil, v))
		}
	}
}

// TestAppendFloats_IsWhatTheValuesGive compares it with decoding each value first.
func TestAppendFloats_IsWhatTheValuesGive(t *testing.T) {
	seed.Check(t, func(t *rapid.T) {
		v := rapid.OneOf(rapid.Map(rapid.SliceOfN(anyNumber(), 0, 20), List), anyVector(), anyValue(1)).Draw(t, "value")
		var want []float32
		usable := v.Kind() == KindList || v.Kind() == KindVector
		switch v.Kind() {
		case KindList:
			for _, item := range v.List() {
				f, isNumber := item.Number()
				want, usable = append(want, float32(f)), usable && isNumber
			}
		case KindVector:
			want = v.Vector().AppendFloat32(nil)
			long := v.Vector().AppendFloat64(nil)
			for i, f := range want {
				if at := v.Vector().At(i); f != float32(at) || long[i] != at {
					t.Fatalf("coordinate %d is %v, in 32 bits %v and in 64 bits %v", i, at, f, long[i])
				}
			}
		}
		usable = usable && !slices.ContainsFunc(want, func(f float32) bool { return f-f != 0 })
		got, ok := AppendFloats([]float32{7}, AppendEncoded(nil, v))
		if ok != usable || got[0] != 7 || ok && !slices.Equal(got[1:], want) || !ok && len(got) != 1 {
			t.Fatalf("%s: got %v, %v; want %v, %v", AppendJSON(nil, v), got, ok, want, usable)
		}
	})
}

func FuzzAppendFloats(f *testing.F) {
	for _, g := range goldenValues() {
		f.Add(AppendEncoded(nil, g.value))
	}
	f.Add([]byte{0xdd, 0xff, 0xff, 0xff, 0xff, 0})
	f.Fuzz(func(t *testing.T, raw []byte) {
		if got, ok := AppendFloats(nil, raw); ok && len(got) > len(raw) {
			t.Fatalf("%d numbers from %d bytes", len(got), len(raw))
		}
	})
}

func BenchmarkAppendFloats(b *testing.B) {
	floats, short := make([]Value, 768), make([]float32, 768)
	for i := range floats {
		floats[i], short[i] = Float(float64(i)/7), float32(i)/7
	}
	vector, err := VectorOfFloats(short)
	if err != nil {
		b.Fatal(err)
	}
	for _, v := range []Value{List(floats), VectorOf(vector)} {
		b.Run(v.Kind().String()+"/"+strconv.Itoa(len(floats)), func(b *testing.B) {
			b.ReportAllocs()
			raw, dst := AppendEncoded(nil, v), []float32(nil)
			for b.Loop() {
				dst, _ = AppendFloats(dst[:0], raw)
			}
		})
	}
}
