package versioned

import "testing"

func TestTree_KeepsItsVersions(t *testing.T) {
	built := Builder[int, string]{Token: 1}
	built.Add(1, "a")
	built.Add(5, "e")
	first := built.Tree()
	second := first
	second.Set(7, "g", 2)
	if before, after := second.SetBetween(3, "c", 2); before != 1 || after != 5 || !second.Remove(1, 2) {
		t.Errorf("3 was set between %d and %d, or 1 was not removed", before, after)
	}
	up, down := second.From(0), first.Below(5)
	if key, _, _ := up.Next(); key != 3 || up.Tree().Len() != 3 {
		t.Errorf("the second version begins with %d and has %d entries, want 3 and 3", key, up.Tree().Len())
	}
	if key, _, _ := down.Previous(); key != 1 || SameSpan(&first, &second, 0, 6) || !SameSpan(&first, &second, 4, 6) {
		t.Errorf("the first version has %d below 5, or the wrong spans are equal", key)
	}
}
