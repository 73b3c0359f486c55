package restore

import (
	"math/rand/v2"
	"regexp"
	"strconv"
	"testing"
	"time"
)

var offeredIndex = regexp.MustCompile(`--to-index (\d+)`)

// TestTimeline_FindsTheTrueEndOrOffersIt: a clock is wrong for some entries, by at least three times any pause between two.
func TestTimeline_FindsTheTrueEndOrOffersIt(t *testing.T) {
	const entries, day = 60, 24 * time.Hour
	for seed := range uint64(5000) {
		r := rand.New(rand.NewPCG(seed, 0))
		wrongBy := []time.Duration{time.Minute, time.Hour, day, 3650 * day}[r.IntN(4)]
		pause := min(wrongBy/time.Duration(3+r.IntN(20)), []time.Duration{time.Second, time.Minute, day}[r.IntN(3)])
		wrongBy *= time.Duration(r.IntN(3) - 1)
		times := []time.Time{time.Unix(1_800_000_000, 0)}
		for i := range entries {
			times = append(times, times[i].Add(2+time.Duration(r.Int64N(int64(pause)))))
		}
		first, want := 2+r.IntN(entries-2), 1+r.IntN(entries-1)
		last, line := first+r.IntN(entries-first), timeline{moment: times[want].Add(1)}
		for i := 1; i <= entries; i++ {
			if first <= i && i <= last {
				times[i] = times[i].Add(wrongBy)
			}
			line.add(point{index: uint64(i), time: times[i], changes: uint64(i)})
		}
		v, err := line.end()
		got := v.last
		inDoubt := wrongBy != 0 && (first-1 <= want && want <= last || 10*pause > wrongBy.Abs())
		if err != nil && !inDoubt || err == nil && got != uint64(want) {
			t.Fatalf("seed %d, entries %d to %d wrong by %v: got entry %d and %v, want %d", seed, first, last, wrongBy, got, err, want)
		}
		if err != nil {
			offered := offeredIndex.FindAllStringSubmatch(err.Error(), -1)
			low, _ := strconv.Atoi(offered[0][1])
			high, _ := strconv.Atoi(offered[len(offered)-1][1])
			if want < low || high < want {
				t.Fatalf("seed %d: entry %d is not offered: %v", seed, want, err)
			}
		}
	}
}

func TestTimeline_RefusesTimesThatOccurTwice(t *testing.T) {
	for _, c := range []struct {
		what    string
		minutes []int64
		ends    map[int64]uint64 // by moment; 0 for an error
	}{
		{"a clock that is set back for good", []int64{0, 10, 20, 30, 40, 25, 35, 45, 55}, map[int64]uint64{15: 2, 22: 0, 32: 0, 42: 0, 50: 8}},
		{"an outlier between long pauses", []int64{0, 10, 75, 40, 50, 80, 90}, map[int64]uint64{5: 1, 20: 0, 60: 0, 85: 6}},
		{"matching jumps on both sides", []int64{0, 61, 2, 63, 70}, map[int64]uint64{30: 0, 65: 4}},
	} {
		for moment, want := range c.ends {
			line := timeline{moment: time.Unix(60*moment, 0)}
			for i, minute := range c.minutes {
				line.add(point{index: uint64(i + 1), time: time.Unix(60*minute, 0), changes: uint64(i)})
			}
			if got, err := line.end(); got.last != want || (err != nil) != (want == 0) {
				t.Errorf("%s, minute %d: got entry %d and %v, want %d", c.what, moment, got.last, err, want)
			}
		}
	}
}
