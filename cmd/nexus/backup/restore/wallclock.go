package restore

import (
	"slices"
	"time"

	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
)

// point is an entry of the log with its time.
type point struct {
	index uint64
	time  time.Time
	// changes counts the entries up to this one that a user would miss. Two points with the same count restore the same data.
	changes uint64
	// measured says that a monotonic clock connects the entry with the one before. step is then how far the wall clock was set in
	// between, or 0 if that is within clockTolerance.
	measured bool
	step     time.Duration
}

// wallClock tells the times of consecutive entries.
//
// The time of a command will not do where an entry has a reading: it is cluster time if that is later, as it is for an hour or more
// after a fast clock was corrected.
type wallClock struct {
	changes uint64
	// These are of the last entry with a time. term is 0 if it had no reading.
	term        uint64
	monotonicMs int64
	time        time.Time
}

// read returns the point of the next entry. Its time is zero if it has none.
func (w *wallClock) read(entry *fsm.Entry, commands []command.Command) point {
	if slices.ContainsFunc(commands, changesData) {
		w.changes++
	}
	p := point{index: entry.Index, time: timeOf(commands), changes: w.changes}
	reading, timed := command.ReadingOf(entry.Data)
	if !timed || entry.Type != fsm.CommandEntry {
		return p
	}
	continued := w.time.Add(time.Duration(reading.MonotonicMs-w.monotonicMs) * time.Millisecond)
	p.measured = entry.Term == w.term
	switch {
	case reading.ClockMs != 0:
		p.time = time.UnixMilli(reading.ClockMs)
	case p.measured: // the voters do not agree. The first command of a term has the clock of its host
		p.time = continued
	}
	if step := p.time.Sub(continued); p.measured && step.Abs() > clockTolerance {
		p.step = step
	}
	if !p.time.IsZero() {
		w.term = entry.Term
		w.monotonicMs = reading.MonotonicMs
		w.time = p.time
	}
	return p
}

// timeOf returns when the leader made the last of some commands, zero for none.
func timeOf(commands []command.Command) (latest time.Time) {
	for _, c := range commands {
		if at := time.UnixMilli(c.Head().TimeMs); c.Head().TimeMs > 0 && at.After(latest) {
			latest = at
		}
	}
	return latest
}

// changesData reports whether a command is more than the upkeep of an idle cluster.
func changesData(c command.Command) bool {
	switch c := c.(type) {
	case *command.GraphWrite:
		return true
	case *command.HubChange:
		return len(c.Change.Users)+len(c.Change.Keys)+len(c.Drops) > 0
	case *command.HubPoll:
		return len(c.Poll.Users) > 0
	case *command.HubUpdate:
		return len(c.Update.Keys) > 0
	case *command.SetClock:
		return false
	}
	return command.Administrative(c)
}

// excursion is measured steps that cancel each other: the clock was wrong from the first one to the last.
type excursion []point

// findExcursions groups the points that have a step. It leaves out a group if a step of its size remains, since then either may
// be the one that was right.
func findExcursions(steps []point) (found []excursion) {
	var single []time.Duration
	for len(steps) > 0 {
		sum, length := steps[0].step, 1
		for ; length < len(steps) && sum.Abs() > clockTolerance; length++ {
			sum += steps[length].step
		}
		if sum.Abs() > clockTolerance {
			single = append(single, steps[0].step.Abs())
			steps = steps[1:]
		} else {
			found = append(found, steps[:length])
			steps = steps[length:]
		}
	}
	return slices.DeleteFunc(found, func(e excursion) bool {
		return slices.ContainsFunc(single, func(size time.Duration) bool { return (size - e[0].step.Abs()).Abs() <= clockTolerance })
	})
}

// corrector takes the error of a wrong clock out of consecutive points.
type corrector struct {
	pending []excursion
	ahead   time.Duration
}

func (c *corrector) correct(p point) point {
	if len(c.pending) > 0 && p.step != 0 && p.index >= c.pending[0][0].index {
		c.ahead += p.step
		p.step = 0
		if e := c.pending[0]; p.index == e[len(e)-1].index {
			c.pending = c.pending[1:]
			c.ahead = 0
		}
	}
	p.time = p.time.Add(-c.ahead)
	return p
}
