package packstream

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/scripts/test/seed"
)

func TestFields_ReadAlikeWhateverCameBefore(t *testing.T) {
	pieces := rapid.SampledFrom([][]byte{
		{1}, {0xa0}, {0x91, 1}, {0x91, 2}, {0x92, 1}, {0x81, 0xff}, {0xb1, 'D', 0xcb, 0x7f, 0, 0, 0, 0, 0, 0, 0}, nil,
		AppendString(nil, "a"), AppendString(nil, "ab"), AppendString(nil, strings.Repeat("a", maxRepeatedBytes)),
	})
	read := func(f *Fields, message []byte) string {
		values, err := f.Read(NewReader(message, nil), 2)
		return fmt.Sprintf("%s, %v", value.AppendJSON(nil, value.List(values)), err)
	}
	seed.Check(t, func(t *rapid.T) {
		var used Fields
		for range 50 {
			message := slices.Concat(pieces.Draw(t, "first"), pieces.Draw(t, "second"))
			if got, want := read(&used, message), read(new(Fields), message); got != want {
				t.Fatalf("%x: got %s, want %s", message, got, want)
			}
		}
	})
}

func TestFields_ForgetValuesThatTakeMuchMemory(t *testing.T) {
	const items = maxRepeatedBytes - 8
	var f Fields
	values, err := f.Read(NewReader(append(AppendListSize(nil, items), make([]byte, items)...), nil), 1)
	if err != nil || len(values[0].List()) != items || !f.values[0].IsNull() {
		t.Errorf("got error %v; %d bytes are remembered", err, f.values[0].Spread())
	}
}
