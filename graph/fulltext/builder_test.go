package fulltext

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

func TestBuilder_MakesWhatMoveMakes(t *testing.T) {
	const count = 400
	text := func(i uint64) []Text {
		return []Text{{int(i % 2), strings.Repeat("Running ", int(i%5)) + fmt.Sprint("the shoes ", i%97)}, {0, "red Öl " + strings.Repeat("x", int(i%40))}, {1, "RED"}}
	}
	for analyzer, room := range map[string]int{DefaultAnalyzer: maxGathered, "english": 20} {
		moved, built := newIndex(analyzer, "a", "b"), newIndex(analyzer, "a", "b")
		b := built.Build(1, nil)
		b.room = room
		for i := range uint64(count) {
			id := i * 7 % count
			moved.Move(id, nil, text(id), 1, nil)
			err := b.Add(id, text(id))
			if err == nil && i == count/2 {
				err = b.drain()
			}
			if err != nil {
				t.Fatal(err)
			}
		}
		if err := b.Finish(); err != nil {
			t.Fatal(err)
		}
		emptied := built
		for id := range uint64(count) {
			emptied.Move(id, text(id), nil, 2, nil) // it panics for a word that is not there
		}
		for _, query := range []string{"running shoes", `"running shoes"~2 b:3`, "öl -7", "xx*", "b:red"} {
			q, err := moved.ParseQuery(query, "")
			if err != nil {
				t.Fatal(err)
			}
			want, _ := moved.Search(q, 0, nil)
			if got, err := built.Search(q, 0, nil); err != nil || len(got) == 0 || !slices.Equal(got, want) {
				t.Errorf("%s, %s: %d hits (%v) differ from those %d after Move", analyzer, query, len(got), err, len(want))
			}
		}
	}
}
