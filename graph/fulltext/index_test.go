package fulltext

import (
	"errors"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
)

func TestIndex_VersionsDoNotChange(t *testing.T) {
	first := library()
	second := first
	if !second.Same(&first) {
		t.Error("a copy is not the same version")
	}
	second.Move(0, texts("Moby Dick", "Call me Ishmael. The whale is white."), texts("Moby Dick", "A wolf."), 2, nil)
	second.Move(3, texts("", "wolf and whale, whale and wolf"), nil, 2, nil)
	if second.Same(&first) {
		t.Error("a changed copy is the same version")
	}
	if got := find(t, &first, "whale"); !slices.Equal(got, []uint64{3, 0}) {
		t.Errorf("the first version has %v, want [3 0]", got)
	}
	if got := find(t, &second, "whale OR wolf"); !slices.Equal(got, []uint64{0, 2}) && !slices.Equal(got, []uint64{2, 0}) {
		t.Errorf("the second version has %v, want 0 and 2", got)
	}
	unchanged := second
	unchanged.Move(4, texts("Wölfe"), texts("Wölfe"), 3, nil)
	if !unchanged.Same(&second) {
		t.Error("a write that changes nothing makes another version")
	}
}

// TestIndex_HoldsWhatFollowsFromTheTexts reaches the same texts in two ways, and compares all scores.
func TestIndex_HoldsWhatFollowsFromTheTexts(t *testing.T) {
	straight, detour := newIndex("english", "a", "b"), newIndex("english", "a", "b")
	text := func(i int) []Text {
		return []Text{{i % 2, strings.Repeat("running ", i%5) + fmt.Sprintf("shoes number %d", i%37)}, {0, "red"}}
	}
	for i := range 1000 {
		straight.Move(uint64(i), nil, text(i), 1, nil)
	}
	for i := 999; i >= 0; i-- {
		token := uint64(i / 10)
		detour.Move(uint64(i), nil, text(i+1), token, nil)
		detour.Move(uint64(i)+5000, nil, text(i), token, nil)
	}
	for i := range 1000 {
		detour.Move(uint64(i), text(i+1), text(i), 2000, nil)
		detour.Move(uint64(i)+5000, text(i), nil, 2000, nil)
	}
	for _, query := range []string{"run shoe", `"shoe number"~2 b:3`, "red -7", "number~ a:sh*"} {
		var hits [2][]Hit
		for i, x := range []*Index{&straight, &detour} {
			q, err := x.ParseQuery(query, "")
			if err != nil {
				t.Fatal(err)
			}
			if hits[i], err = x.Search(q, 0, nil); err != nil || len(hits[i]) == 0 {
				t.Fatalf("%s: %d hits, %v", query, len(hits[i]), err)
			}
		}
		if !slices.Equal(hits[0], hits[1]) {
			t.Errorf("%s: the hits differ", query)
		}
	}
}

func TestIndex_MemoryBytesIsNearTheHeap(t *testing.T) {
	const documents = 20_000
	before := heap()
	x := newIndex("", "text")
	size := 0
	for i := range documents {
		text := fmt.Sprintf("entry %d of the log says that item %x was moved to shelf %d by worker %d", i, i%5000, i%100, i%17)
		x.Move(uint64(i), nil, []Text{{0, text}}, 1, nil)
		size += len(text)
	}
	taken, estimate := float64(heap()-before), float64(x.MemoryBytes())
	if estimate < taken*2/3 || estimate > taken*4/3 {
		t.Errorf("the index takes %.0f bytes, the estimate is %.0f", taken, estimate)
	}
	if taken > 2*float64(size) {
		t.Errorf("the index of %d bytes of text takes %.0f", size, taken)
	}
	runtime.KeepAlive(&x)
}

func TestSearch_EndsWithTheErrorOfCharge(t *testing.T) {
	x := newIndex("", "text")
	for i := range 20_000 {
		x.Move(uint64(i), nil, []Text{{0, fmt.Sprintf("all w%d", i)}}, 1, nil)
	}
	enough := errors.New("enough")
	for _, query := range []string{"all", "all AND all", "w*", "w1000~", "*:*", `"all w7"`, "[a TO z]"} {
		q, err := x.ParseQuery(query, "")
		if err != nil {
			t.Fatal(err)
		}
		calls, bytes := 0, 0
		if _, err := x.Search(q, 0, func(n int) error { calls, bytes = calls+1, bytes+n; return nil }); err != nil || bytes == 0 {
			t.Errorf("%s: charged %d bytes, error %v", query, bytes, err)
		}
		left := calls
		_, err = x.Search(q, 0, func(int) error {
			if left--; left == 0 {
				return enough
			}
			return nil
		})
		if !errors.Is(err, enough) || left != 0 {
			t.Errorf("%s: got %v after %d of %d calls, want %v", query, err, calls-left, calls, enough)
		}
	}
}

// TestIndex_CanBeSharedByGoroutines searches a version and derives others from it at once. The race detector checks it.
func TestIndex_CanBeSharedByGoroutines(t *testing.T) {
	for _, c := range analyzerCases {
		base := newIndex(c.name, "text")
		for i := range 300 {
			base.Move(uint64(i), nil, []Text{{0, fmt.Sprintf("%s %d", c.text, i%50)}}, 1, nil)
		}
		q, err := base.ParseQuery(`"`+c.text+`"~2 7 *`, "")
		if err != nil {
			t.Fatal(err)
		}
		want, err := base.Search(q, 0, nil)
		if err != nil || len(want) == 0 {
			t.Fatalf("%s: %d hits, %v", c.name, len(want), err)
		}
		var group sync.WaitGroup
		for worker := range 3 {
			group.Go(func() {
				own, token := base, uint64(worker+2)
				for i := range 100 {
					own.Move(uint64(i), []Text{{0, fmt.Sprintf("%s %d", c.text, i%50)}}, []Text{{0, c.text + " other"}}, token, nil)
				}
				if got, err := base.Search(q, 0, nil); err != nil || !slices.Equal(got, want) {
					t.Errorf("%s: the shared version has other hits (%v)", c.name, err)
				}
			})
		}
		group.Wait()
	}
}
