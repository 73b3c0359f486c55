package thresholds

import "testing"

func TestTable_NamesConstantsThatExist(t *testing.T) {
	if err := Overlay("../../..", t.TempDir(), map[string]string{}, Table); err != nil {
		t.Fatal(err)
	}
}

func TestLower_ReplacesOnlyTheConstant(t *testing.T) {
	const source = "package p\n\nconst (\n\ta, b = 1 << 10, 2 * a // both\n\tab = 3\n)\n\nvar c = 4\n"
	got, err := Threshold{Name: "b", Small: 7}.lower([]byte(source))
	if want := "package p\n\nconst (\n\ta, b = 1 << 10, 7 // both\n\tab = 3\n)\n\nvar c = 4\n"; err != nil || string(got) != want {
		t.Errorf("got %q and %v, want %q", got, err, want)
	}
	if _, err := (Threshold{Name: "c"}).lower([]byte(source)); err == nil {
		t.Error("a variable is taken for a constant")
	}
}
