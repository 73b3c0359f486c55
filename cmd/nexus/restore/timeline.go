package restore

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hivellm/nexus/cmd/nexus/internal/catalog"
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

// point is an entry of the log with its time.
type point struct {
	index uint64
	time  time.Time
}

// stretch is consecutive entries whose times differ by at most clockTolerance from one to the next.
type stretch struct {
	first, last point
	// passes says that an entry is after the moment. until is then the one before the first such entry.
	passes bool
	until  uint64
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
	if p.time.Sub(previous.time).Abs() > clockTolerance {
		t.stretches = append(t.stretches, stretch{first: p})
	}
	s := &t.stretches[len(t.stretches)-1]
	if s.last = p; !s.passes && p.time.After(t.moment) {
		if s.passes, s.until = true, previous.index; !previous.time.After(t.moment) {
			t.crossings = append(t.crossings, previous)
		}
	}
}

// addHead adds the head that follows the last entry. An older time is a step back only if the head was also written earlier.
func (t *timeline) addHead(head catalog.Head) {
	switch last := t.stretches[len(t.stretches)-1].last.time; {
	case head.Written.IsZero() || head.Time.After(last):
		t.add(point{head.Index, head.Time})
	case head.Written.Before(last):
		t.add(point{head.Index, head.Written})
	}
}

// end returns the last entry that was written up to the moment, or 0 if none follows it. warning names the entries whose times were
// disregarded. The error says that the times do not decide.
func (t *timeline) end() (index uint64, warning string, err error) {
	list := slices.Clone(t.stretches)
	for k := 1; k < len(list); k++ {
		top, bottom := list[k-1].last.time, list[k].first.time
		step := top.Sub(bottom)
		if step <= clockTolerance {
			continue
		}
		// A clock that was wrong for a while has also jumped forward, by the step and the pauses at both ends.
		from, to := jumpsAround(list, k, step, step/4)
		certain := (from == k) != (to == k)
		if !certain {
			from, to = jumpsAround(list, k, step, 2*step)
		}
		switch {
		case !list[from-1].last.time.After(t.moment) && list[to].first.time.After(t.moment):
			return 0, "", t.ambiguous(list[k].first, step, list[from-1].last, list[k-1].last, list[to-1].last)
		case !certain:
			if first, last, within := t.overlap(list, k); within {
				return 0, "", t.ambiguous(list[k].first, step, first, list[k-1].last, last)
			}
		default:
			if top.After(t.moment) && !bottom.After(t.moment) {
				warning = fmt.Sprintf("the times of entries %d to %d were disregarded: the leader's clock was wrong by about %s",
					list[from].first.index, list[to-1].last.index, step.Round(time.Second))
			}
			list, k = slices.Delete(list, from, to), from-1
		}
	}
	if i := slices.IndexFunc(list, func(s stretch) bool { return s.passes }); i >= 0 {
		index = list[i].until
	}
	return index, warning, nil
}

// jumpsAround returns the stretches, before and after k, that begin with the nearest jump forward of at least step. Each is k if there
// is no such jump, or if it exceeds step by more than slack.
func jumpsAround(list []stretch, k int, step, slack time.Duration) (from, to int) {
	matching := func(direction int) int {
		for i := k + direction; 0 < i && i < len(list); i += direction {
			if excess := list[i].first.time.Sub(list[i-1].last.time) - step; excess > slack+clockTolerance {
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
	low, high := list[k].first.time, list[k-1].last.time
	before, after := k-1, k
	for before > 0 && list[before].first.time.After(low) {
		before--
	}
	for after < len(list) && list[after].last.time.Before(high) {
		after++
	}
	if list[before].last.time.Before(low) {
		first, low = list[before].last, list[before].last.time
	}
	if after == len(list) {
		last = list[after-1].last
	} else if list[after].first.time.After(high) {
		last, high = list[after-1].last, list[after].first.time
	}
	return first, last, !t.moment.Before(low) && t.moment.Before(high)
}

// ambiguous returns the error that offers the crossings and other entries.
func (t *timeline) ambiguous(at point, step time.Duration, others ...point) error {
	others = slices.DeleteFunc(others, func(p point) bool { return p.index == 0 })
	candidates := append(others, t.crossings[:min(len(t.crossings), maxCandidates-len(others))]...)
	slices.SortFunc(candidates, func(a, b point) int { return cmp.Compare(a.index, b.index) })
	var lines strings.Builder
	for _, p := range slices.CompactFunc(candidates, func(a, b point) bool { return a.index == b.index }) {
		fmt.Fprintf(&lines, "\n  --to-index %d (stamped %s)", p.index, Format(p.time))
	}
	return fmt.Errorf("%s is ambiguous: the leader's clock went back by %s at entry %d. Instead of --to, name the last entry to restore, "+
		"one of these or any between them:%s", Format(t.moment), step.Round(time.Second), at.index, &lines)
}
