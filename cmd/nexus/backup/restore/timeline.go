package restore

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hivellm/nexus/cmd/nexus/backup/storage"
)

// Entries have the time of their leader's clock, which may have been wrong for a while. That shows as a step back: either the
// entries before it were ahead, or those after it are behind (docs/specs/backup.md#choosing-the-last-entry).

const (
	// clockTolerance is how far back a time may go without a wrong clock: commands are stamped before they are ordered, and the
	// clocks of two leaders differ a little.
	clockTolerance = 2 * time.Second
	// maxCandidates bounds the entries that an error offers.
	maxCandidates = 8
)

// errTooEarly says that the first entry of a timeline is after its moment.
var errTooEarly = errors.New("the moment is before the first entry")

// stretch is consecutive entries between which the clock was not set: a monotonic clock shows that, or their times differ by at most
// clockTolerance.
type stretch struct {
	first, last point
	// passes says that an entry is after the moment. until is then the one before the first such entry.
	passes bool
	until  point
}

// timeline finds the last entry that was written up to a moment.
type timeline struct {
	moment    time.Time
	stretches []stretch
	// crossings are the entries up to the moment that are followed by one after it, one for each stretch at most.
	crossings []point
}

// add adds the next entry that has a time.
func (t *timeline) add(p point) {
	var previous point
	if len(t.stretches) > 0 {
		previous = t.stretches[len(t.stretches)-1].last
	}
	if p.step != 0 || !p.measured && p.time.Sub(previous.time).Abs() > clockTolerance {
		t.stretches = append(t.stretches, stretch{first: p})
	}
	s := &t.stretches[len(t.stretches)-1]
	s.last = p
	if !s.passes && p.time.After(t.moment) {
		s.passes = true
		s.until = previous
		if previous.index != 0 && !previous.time.After(t.moment) {
			t.crossings = append(t.crossings, previous)
		}
	}
}

// addHead adds the head that follows the last entry. An older time is a step back only if the head was also written earlier.
func (t *timeline) addHead(head storage.Head) {
	switch last := t.last(); {
	case head.Written.IsZero() || head.Time.After(last.time):
		t.add(point{index: head.Index, time: head.Time, changes: last.changes})
	case head.Written.Before(last.time):
		t.add(point{index: head.Index, time: head.Written, changes: last.changes})
	}
}

func (t *timeline) last() point { return t.stretches[len(t.stretches)-1].last }

// jumpAt returns how far the clock was set before stretch k. Unless that was measured, it includes a pause.
func jumpAt(list []stretch, k int) time.Duration {
	return cmp.Or(list[k].first.step, list[k].first.time.Sub(list[k-1].last.time))
}

// verdict is where a timeline passes its moment.
type verdict struct {
	// last is the last entry that was written up to the moment; 0 if none follows it.
	last uint64
	// skipped is the entry after it, if the clock was set forward past the moment in between.
	skipped point
	// warning names the entries whose times were wrong, or may have been.
	warning string
}

// end returns errTooEarly, or another error if the times do not decide.
func (t *timeline) end() (v verdict, err error) {
	list := slices.Clone(t.stretches)
	for k := 1; k < len(list); k++ {
		step := -jumpAt(list, k)
		if step <= clockTolerance {
			continue
		}
		// A clock that was wrong for a while has also jumped forward, by the step and the pauses at both ends.
		from, to := jumpsAround(list, k, step, step/4)
		certain := (from == k) != (to == k)
		if !certain {
			from, to = jumpsAround(list, k, step, 2*step)
		}
		first, last, within := t.overlap(list, k)
		switch {
		case !list[from-1].last.time.After(t.moment) && list[to].first.time.After(t.moment):
			return t.decide(list[k].first, -step, list[from-1].last, list[k-1].last, list[to-1].last)
		case certain:
			if list[k-1].last.time.After(t.moment) && !list[k].first.time.After(t.moment) {
				v.warning = fmt.Sprintf("the times of entries %d to %d were disregarded: the leader's clock was wrong by about %s",
					list[from].first.index, list[to-1].last.index, step.Round(time.Second))
			}
			list[to].first.step = 0
			list = slices.Delete(list, from, to)
			k = from - 1
		case within && from == to && !slices.ContainsFunc(list[:k], t.beginsBefore): // the clock has shown the moment only since the step
			v.warning = stepWarning(list[k].first, -step)
			list[k].first.step = 0
			list, k = list[k:], 0
		case within:
			return t.decide(list[k].first, -step, first, list[k-1].last, last)
		}
	}
	return t.firstPass(list, v)
}

func (t *timeline) beginsBefore(s stretch) bool { return !s.first.time.After(t.moment) }

// firstPass completes a verdict from stretches whose times are believed.
func (t *timeline) firstPass(list []stretch, v verdict) (verdict, error) {
	if i := slices.IndexFunc(list, func(s stretch) bool { return s.first.step != 0 }); i >= 0 && v.warning == "" {
		v.warning = stepWarning(list[i].first, list[i].first.step)
	}
	i := slices.IndexFunc(list, func(s stretch) bool { return s.passes })
	if i < 0 {
		return v, nil
	}
	s := list[i]
	v.last = s.until.index
	if v.last == 0 {
		return v, errTooEarly
	}
	if step := s.first.step; step > 0 && !s.first.time.Add(-step).After(t.moment) && t.moment.Before(s.until.time.Add(step)) && v.last < s.first.index {
		v.skipped = s.first
	}
	return v, nil
}

func stepWarning(at point, step time.Duration) string {
	return fmt.Sprintf("the leader's clock %s at entry %d, and the moment is what it showed", describeStep(step), at.index)
}

func describeStep(step time.Duration) string {
	if step < 0 {
		return fmt.Sprint("went back by ", -step.Round(time.Second))
	}
	return fmt.Sprint("went forward by ", step.Round(time.Second))
}

// jumpsAround returns the stretches, before and after k, that begin with the nearest jump forward of at least step. Each is k if there
// is no such jump, or if it exceeds step by more than slack.
func jumpsAround(list []stretch, k int, step, slack time.Duration) (from, to int) {
	matching := func(direction int) int {
		for i := k + direction; 0 < i && i < len(list); i += direction {
			if excess := jumpAt(list, i) - step; excess > slack+clockTolerance {
				break
			} else if excess >= -clockTolerance {
				return i
			}
		}
		return k
	}
	return matching(-1), matching(1)
}

// overlap reports whether the moment is within the times that occur twice around the step back before stretch k, or in the pauses
// next to them. first and last are the entries that bound what is in doubt, where a pause does; otherwise they are zero.
func (t *timeline) overlap(list []stretch, k int) (first, last point, within bool) {
	low := list[k].first.time
	high := list[k-1].last.time
	if step := list[k].first.step; step != 0 { // it was at any time between the two entries
		low, high = high.Add(step), low.Add(-step)
	}
	before, after := k-1, k
	for before > 0 && list[before].first.time.After(low) {
		before--
	}
	for after < len(list) && list[after].last.time.Before(high) {
		after++
	}
	if before < k-1 && list[before].last.time.Before(low) {
		first, low = list[before].last, list[before].last.time
	}
	if after == len(list) {
		last = list[after-1].last
	} else if after > k && list[after].first.time.After(high) {
		last = list[after-1].last
		high = list[after].first.time
	}
	return first, last, !t.moment.Before(low) && t.moment.Before(high)
}

// decide chooses among the crossings and other entries, if they restore the same data. Otherwise its error offers them.
func (t *timeline) decide(at point, step time.Duration, others ...point) (verdict, error) {
	others = slices.DeleteFunc(others, func(p point) bool { return p.index == 0 })
	byIndex := func(a, b point) int { return cmp.Compare(a.index, b.index) }
	all := slices.Concat(others, t.crossings)
	if earliest, latest := slices.MinFunc(all, byIndex), slices.MaxFunc(all, byIndex); earliest.changes == latest.changes && t.beginsBefore(t.stretches[0]) {
		return verdict{last: latest.index}, nil
	}
	candidates := all[:min(len(all), maxCandidates)]
	slices.SortFunc(candidates, byIndex)
	var lines strings.Builder
	for _, p := range slices.CompactFunc(candidates, func(a, b point) bool { return a.index == b.index }) {
		fmt.Fprintf(&lines, "\n  --to-index %d (stamped %s)", p.index, Format(p.time))
	}
	return verdict{}, fmt.Errorf("%s is ambiguous: the leader's clock %s at entry %d. Instead of --to, name the last entry to restore, "+
		"one of these or any between them:%s", Format(t.moment), describeStep(step), at.index, &lines)
}
