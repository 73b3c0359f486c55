package load

import (
	"errors"
	"math"
	"reflect"
	"testing"
)

func TestRun_BeginsEachRoundWithTheNextSide(t *testing.T) {
	order := ""
	got, err := RunPaired(3, []string{"a", "b", "c"}, func(side string) (int, error) {
		order += side
		return len(order), nil
	})
	if want := [][]int{{1, 6, 8}, {2, 4, 9}, {3, 5, 7}}; err != nil || order != "abcbcacab" || !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, %v in the order %s, want %v", got, err, order, want)
	}
}

func TestRun_EndsAtTheFirstError(t *testing.T) {
	broken, calls := errors.New("broken"), 0
	_, err := RunPaired(3, []error{nil, broken, nil}, func(side error) (int, error) {
		calls++
		return 0, side
	})
	if !errors.Is(err, broken) || calls != 2 {
		t.Errorf("got %v after %d calls, want the error of the second", err, calls)
	}
}

func TestSeries_Spread(t *testing.T) {
	for name, c := range map[string]struct {
		series Series
		want   Spread
	}{
		"empty":                    {nil, Spread{}},
		"odd":                      {Series{9, 1, 2}, Spread{1, 2, 9}},
		"even":                     {Series{9, 1, 4, 2}, Spread{1, 3, 9}},
		"ratios of the same round": {Series{10, 40, 90}.Over(Series{2, 40, 30}), Spread{1, 3, 5}},
		"a baseline of 0":          {Series{10, 40}.Over(Series{0, 20}), Spread{2, 2, 2}},
	} {
		if got := c.series.Spread(); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestSeries_MeansAndRounding(t *testing.T) {
	s := Series{0.25, 16}
	if s.Mean() != 8.125 || math.Abs(s.GeometricMean()-2) > 1e-9 {
		t.Errorf("got the means %v and %v, want 8.125 and 2", s.Mean(), s.GeometricMean())
	}
	if least, median, most := s.Spread().Rounded(1); least != 0.3 || median != 8.1 || most != 16 {
		t.Errorf("got %v, %v, %v, want 0.3, 8.1, 16", least, median, most)
	}
}
