package value

import (
	"math"
	"slices"
	"strconv"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/hivellm/nexus/scripts/test/seed"
)

func TestParseNumber_AgreesWithTheLibrary(t *testing.T) {
	texts := rapid.SliceOfN(rapid.StringMatching(`-?(0|[1-9][0-9]{0,9})\.[0-9]{1,14}(e-?[0-9])?`), 100, 100)
	seed.Check(t, func(t *rapid.T) {
		for _, text := range texts.Draw(t, "texts") {
			want, _ := strconv.ParseFloat(text, 64)
			if got, err := (&jsonParser{text: []byte(text)}).number(); err != nil || math.Float64bits(got.Float()) != math.Float64bits(want) {
				t.Fatalf("%s is read as %v, %v; want %v", text, got, err, want)
			}
		}
	})
}

// TestParseNumber_InListsAsAlone covers the short cut for embeddings: each item, also a malformed one, is read as it is by itself.
func TestParseNumber_InListsAsAlone(t *testing.T) {
	item := rapid.OneOf(
		rapid.StringMatching(` ?-?[0-9]\.[0-9]{1,18}`), rapid.StringMatching(`-?[0-9]\.[0-9]{6,9}`), rapid.Just("-0.0"),
		rapid.StringMatching(` {0,2}-?[1-9][0-9]?(\.[0-9]{1,16})?([eE]-?[0-9])? ?`), rapid.Just("null"),
	)
	odd := rapid.OneOf(item, rapid.StringMatching(`[-+ ]?[0-9:/]?\.[0-9]{0,9}[-.:/eé]?[0-9]{0,2}`))
	seed.Check(t, func(t *rapid.T) {
		texts := rapid.SliceOfN(item, 20, 60).Draw(t, "texts")
		texts[rapid.IntRange(0, len(texts)-1).Draw(t, "at")] = odd.Draw(t, "odd")
		var want []Value
		wellFormed := true
		for _, text := range texts {
			alone, err := FromJSON([]byte(text))
			want, wellFormed = append(want, alone), wellFormed && err == nil
		}
		got, err := FromJSON([]byte("[" + strings.Join(texts, ",") + "]"))
		if wellFormed != (err == nil) || wellFormed && !slices.Equal(got.List(), want) {
			t.Fatalf("got %v, %v; want %v, well formed: %v", got, err, want, wellFormed)
		}
	})
}

func TestLongListsOfFloats_AreReadWithLooks(t *testing.T) {
	const count = 10 * LookEvery
	looks := 0
	look := func() error { looks++; return nil }
	parsed, err := FromJSONWith([]byte("["+strings.Repeat("0.25,", count)+"0.5]"), look)
	if err != nil || looks != count/LookEvery {
		t.Fatalf("JSON: %d looks, %v", looks, err)
	}
	looks = 0
	decoded, _, err := DecodeWith(AppendEncoded(nil, parsed), look)
	if err != nil || looks != count/PackedPerStep/LookEvery || !slices.Equal(decoded.List(), parsed.List()) {
		t.Fatalf("the encoding: %d looks, %v", looks, err)
	}
}
