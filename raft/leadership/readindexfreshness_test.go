package leadership

import (
	"testing"
	"time"
)

func TestFreshness_CountsOnlyAppliedMeasurements(t *testing.T) {
	var f freshness
	now := time.Now()
	f.add(now.Add(-2*time.Hour), 10, 5)
	f.add(now.Add(-time.Hour), 20, 5)
	if _, known := f.age(9); known {
		t.Error("the age is known before any measured index was applied")
	}
	if age, known := f.age(19); !known || age < 2*time.Hour {
		t.Errorf("with the first index applied: got %v, %t; want at least two hours", age, known)
	}
	if age, _ := f.age(20); age < time.Hour || age >= 2*time.Hour {
		t.Errorf("with both indexes applied: got %v, want about an hour", age)
	}
}
