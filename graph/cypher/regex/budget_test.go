package regex

import (
	"errors"
	"strings"
	"testing"
)

var errBudget = errors.New("over the budget")

func budgetOf(bytes int) func(int) error {
	return func(more int) error {
		if bytes -= more; bytes < 0 {
			return errBudget
		}
		return nil
	}
}

func TestCompileWithin_RefusesWhatIsShortAndExpensive(t *testing.T) {
	for _, expression := range []string{
		"(" + strings.Repeat("a", 3000) + "){1000}", "(?iu)" + strings.Repeat("[B-\U0001e942]", 100),
		strings.Repeat("(", 2000) + strings.Repeat(")", 2000), strings.Repeat("[", 200) + "a" + strings.Repeat("]", 200),
	} {
		if _, err := Compile(expression); !errors.As(err, new(*SyntaxError)) {
			t.Errorf("%.20s: got %v, want a *SyntaxError", expression, err)
		}
	}
	for _, expression := range []string{"(" + strings.Repeat("a", 100) + "){1000}", strings.Repeat(`\pL`, 1000)} {
		if _, err := CompileFinderWithin(expression, budgetOf(1<<20)); !errors.Is(err, errBudget) {
			t.Errorf("%.20s: got %v, want the budget's error", expression, err)
		}
	}
}

func TestBacktracking_GrowsWithinTheBudget(t *testing.T) {
	const expression = `(?=[ab])(?:(a)|(b))+`
	long := strings.Repeat("ab", firstSlots/8)
	f, err := compileFinder(expression)
	if err != nil {
		t.Fatal(err)
	}
	var lengths []int
	visit := func(m Match) error { lengths = append(lengths, m.End-m.Start); return nil }
	if err := f.EachWithin("a "+long+" ab", budgetOf(64<<20), visit); err != nil || len(lengths) != 3 || lengths[1] != len(long) {
		t.Errorf("got matches of the lengths %v and the error %v, want each of three once", lengths, err)
	}
	if err := f.EachWithin(long, budgetOf(1<<20), visit); !errors.Is(err, errBudget) {
		t.Errorf("got %v, want the budget's error", err)
	}
}

// A query counts each check as one short step, so a larger expression must check more often.
func TestMatch_ChecksInProportionToItsWork(t *testing.T) {
	const length, size = 1000, 4000
	pattern, err := Compile("(?:.?.?){1000}b")
	if err != nil {
		t.Fatal(err)
	}
	checks := 0
	if _, err := pattern.Match(strings.Repeat("a", length), func() error { checks++; return nil }); err != nil || checks < length*size/1024 {
		t.Errorf("got %d checks and the error %v, want one for each 1 024 steps", checks, err)
	}
}
