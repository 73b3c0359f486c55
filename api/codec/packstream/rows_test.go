package packstream

import (
	"testing"

	"pgregory.net/rapid"

	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/scripts/test/seed"
)

func TestReader_ReadsRowsWithAnyKeys(t *testing.T) {
	keys := rapid.SliceOfN(rapid.SampledFrom([]string{"b", "a", "ab", "", "z"}), 0, 3)
	seed.Check(t, func(rt *rapid.T) {
		usual, want := keys.Draw(rt, "usual keys"), make([]value.Value, 2*minRows)
		message := AppendListSize(nil, len(want))
		for i := range want {
			var row value.MapBuilder
			own := rapid.OneOf(rapid.Just(usual), keys).Draw(rt, "keys")
			message = AppendMapSize(message, len(own))
			for _, key := range own {
				v := value.Int(int64(len(message)))
				if i%3 == 2 {
					v = value.List(want[:i])
				}
				message = AppendValue(AppendString(message, key), v, Form{})
				row.Set(key, v)
			}
			want[i] = value.MapOf(row.Map())
		}
		if got, err := NewReader(message, nil).Value(); err != nil || !value.Equivalent(got, value.List(want)) {
			rt.Fatalf("got %s (%v), want %s", value.AppendJSON(nil, got), err, value.AppendJSON(nil, value.List(want)))
		}
	})
}
