package survey

import (
	"testing"
	"time"
)

func TestOffMedian_IsOfTheVotersThatAnswer(t *testing.T) {
	s := time.Second
	for _, c := range []struct {
		offsets []time.Duration
		want    time.Duration
	}{
		{nil, 0},
		{[]time.Duration{0}, 0},
		{[]time.Duration{0, 9 * s}, 0}, // of two clocks, nobody knows which is wrong
		{[]time.Duration{0, 9 * s, s}, s},
		{[]time.Duration{0, 9 * s, 8 * s}, 8 * s},
		{[]time.Duration{0, -9 * s, -8 * s}, 8 * s},
		{[]time.Duration{0, -9 * s, 9 * s}, 0},
		{[]time.Duration{0, 5 * s, 6 * s, 7 * s}, 5 * s},
		{[]time.Duration{0, 0, 7 * s, 7 * s}, 0},
	} {
		if got := offMedian(c.offsets); got != c.want {
			t.Errorf("%v: off by %v, want %v", c.offsets, got, c.want)
		}
	}
}

func TestWithout_CountsWhoAnswers(t *testing.T) {
	member := func(id string, voter, alive bool) Member {
		m := Member{ID: id, Name: "name of " + id, Voter: voter, State: StateDead}
		if alive {
			m.State = StateAlive
		}
		return m
	}
	for name, c := range map[string]struct {
		members   []Member
		gone      string
		voters    int
		bearable  bool
		tolerated int
	}{
		"three to two":              {[]Member{member("a", true, true), member("b", true, true), member("c", true, true)}, "a", 2, true, 0},
		"the dead of three":         {[]Member{member("a", true, false), member("b", true, true), member("c", true, true)}, "a", 2, true, 0},
		"an alive beside a dead":    {[]Member{member("a", true, false), member("b", true, true), member("c", true, true)}, "b", 2, false, 0},
		"four to three":             {[]Member{member("a", true, true), member("b", true, true), member("c", true, true), member("d", true, true)}, "d", 3, true, 1},
		"two to one":                {[]Member{member("a", true, true), member("b", true, true)}, "a", 1, true, 0},
		"two to a dead one":         {[]Member{member("a", true, true), member("b", true, false)}, "a", 1, false, 0},
		"the last":                  {[]Member{member("a", true, true)}, "a", 0, false, 0},
		"learners do not count":     {[]Member{member("a", true, true), member("b", true, false), member("c", false, true)}, "a", 1, false, 0},
		"two of five at the border": {[]Member{member("a", true, true), member("b", true, true), member("c", true, true), member("d", true, false), member("e", true, true)}, "a", 4, true, 0},
	} {
		left := Status{Members: c.members}.Without(func(id string) bool { return id == c.gone })
		if left.Voters != c.voters || left.Bearable() != c.bearable || left.FailuresTolerated() != c.tolerated || left.Answering+len(left.Silent) != left.Voters {
			t.Errorf("%s: %+v, bearable %v, tolerates %d; want %+v", name, left, left.Bearable(), left.FailuresTolerated(), c)
		}
	}
}
