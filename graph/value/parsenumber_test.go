package value

import (
	"math"
	"strconv"
	"testing"

	"pgregory.net/rapid"
)

func TestParseNumber_AgreesWithTheLibrary(t *testing.T) {
	texts := rapid.SliceOfN(rapid.StringMatching(`-?(0|[1-9][0-9]{0,9})\.[0-9]{1,14}(e-?[0-9])?`), 100, 100)
	rapid.Check(t, func(t *rapid.T) {
		for _, text := range texts.Draw(t, "texts") {
			want, _ := strconv.ParseFloat(text, 64)
			if got, err := (&jsonParser{text: []byte(text)}).number(); err != nil || math.Float64bits(got.Float()) != math.Float64bits(want) {
				t.Fatalf("%s is read as %v, %v; want %v", text, got, err, want)
			}
		}
	})
}
