package fulltext

import (
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/scripts/test/seed"
)

// plainDistance is the number of edits from the whole table (optimal string alignment).
func plainDistance(a, b []rune) int {
	table := make([][]int, len(a)+1)
	for i := range table {
		table[i] = make([]int, len(b)+1)
		for j := range table[i] {
			switch {
			case i == 0 || j == 0:
				table[i][j] = i + j
			default:
				same := 1
				if a[i-1] == b[j-1] {
					same = 0
				}
				table[i][j] = min(table[i-1][j]+1, table[i][j-1]+1, table[i-1][j-1]+same)
				if i > 1 && j > 1 && a[i-1] == b[j-2] && a[i-2] == b[j-1] {
					table[i][j] = min(table[i][j], table[i-2][j-2]+1)
				}
			}
		}
	}
	return table[len(a)][len(b)]
}

func TestDistance_EqualsTheWholeTable(t *testing.T) {
	letters := rapid.SliceOfN(rapid.SampledFrom([]rune("abcé")), 1, 7)
	seed.Check(t, func(rt *rapid.T) {
		word, most := letters.Draw(rt, "word"), rapid.IntRange(0, maxEdits).Draw(rt, "most")
		others := rapid.SliceOfN(letters, 1, 60).Draw(rt, "others")
		slices.SortFunc(others, slices.Compare)
		d := newDistance(word, most)
		for _, other := range others {
			got, far := d.to([]byte(string(other)))
			if want := plainDistance(word, other); got != want && (got <= most || want <= most) {
				rt.Fatalf("%s to %s: got %d, want %d", string(word), string(other), got, want)
			}
			for _, more := range others {
				if far > 0 && strings.HasPrefix(string(more), string(other)[:far]) && plainDistance(word, more) <= most {
					rt.Fatalf("%s is near %s, but not after %d bytes of %s", string(more), string(word), far, string(other))
				}
			}
		}
	})
}

func TestDistance_OfBytesEqualsTheWholeTable(t *testing.T) {
	letters := rapid.StringMatching(`[abc]{0,7}|[ab]{62,67}`)
	seed.Check(t, func(rt *rapid.T) {
		a, b, limit := letters.Draw(rt, "a"), letters.Draw(rt, "b"), rapid.IntRange(0, 70).Draw(rt, "limit")
		got, _ := value.EditDistance([]byte(a), []byte(b), limit)
		if want := plainDistance([]rune(a), []rune(b)); min(got, limit+1) != min(want, limit+1) {
			rt.Fatalf("got %d, want %d", got, want)
		}
	})
}
