package lexicon

import (
	"slices"
	"testing"

	"github.com/hivellm/nexus/graph/fulltext"
)

func TestAssociates(t *testing.T) {
	for _, c := range []struct {
		word, other string
		want        bool
	}{
		{"bunnies", "rabbit", true}, {"headache", "migraines", true}, {"tyres", "tire", true}, {"zucchini", "squash", true},
		{"susan", "nancy", false}, {"rabbit", "invoice", false}, {"rabbit", "rabbit", false}, {"qzx", "rabbit", false}, {"", "rabbit", false},
	} {
		near := Associates(fulltext.Stem(c.word))
		at := slices.IndexFunc(near, func(a Associate) bool { return a.Stem() == fulltext.Stem(c.other) })
		if at >= 0 != c.want || at > 20 {
			t.Errorf("%s is at place %d among the associates of %s", c.other, at, c.word)
		}
	}
}
