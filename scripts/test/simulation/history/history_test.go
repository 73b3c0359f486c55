package history

import (
	"slices"
	"testing"
)

func TestParse_ReadsWhatStringWrites(t *testing.T) {
	const text = "seed 7\n0 start nodes=3\n12 write kind=delete tenant=u3\n"
	if h, err := Parse("# a comment\r\n\n" + text); err != nil || h.String() != text {
		t.Errorf("got %q, %v", h, err)
	}
	for _, bad := range []string{"seed x", "write", "1", "1 write kind", "2 write\n2 read"} {
		if _, err := Parse(bad); err == nil {
			t.Errorf("%q is accepted", bad)
		}
	}
}

func TestChoose_KeepsItsChoiceAmongOtherOptions(t *testing.T) {
	step := Step{Choices: map[string]string{}}
	first, _ := Choose(1, step, "count", []int{1, 2, 3})
	if again, ok := Choose(2, step, "count", []int{9, 8, 7, 3, 2, 1}); !ok || again != first {
		t.Errorf("got %d after %d", again, first)
	}
	if _, ok := Choose(1, step, "count", []int{9}); ok {
		t.Error("another option has replaced the stated one")
	}
}

func TestShorten_LeavesTheStepsThatMatter(t *testing.T) {
	var h History
	for number := range 100 {
		h.Steps = append(h.Steps, Step{Number: number, Action: "write"})
	}
	h = Shorten(h, func(h History) (History, bool) {
		has := func(number int) bool {
			return slices.ContainsFunc(h.Steps, func(s Step) bool { return s.Number == number })
		}
		return h, has(17) && has(80)
	})
	if want := "seed 0\n0 write\n17 write\n80 write\n"; h.String() != want {
		t.Errorf("got %q, want %q", h, want)
	}
}
