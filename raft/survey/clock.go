package survey

import (
	"slices"
	"time"

	hraft "github.com/hashicorp/raft"
)

// MaxClockSkew is how far a leader's clock may differ from the median of the voters' clocks (R29).
const MaxClockSkew = 2 * time.Second

// MeasureClockSkew asks the voters for their clocks, and returns how far this node's differs from the median. It returns 0 if
// asking took too long for a useful estimate.
func (m *Monitor) MeasureClockSkew() time.Duration { return offMedian(m.clockOffsets()) }

// ClockOff reports whether this node's clock exceeded MaxClockSkew at the last periodic survey. It asks no node, so that an
// election does not wait for a dead one.
func (m *Monitor) ClockOff() bool { return offMedian(votersOffsets(m.Last())) > MaxClockSkew }

// votersOffsets returns how far the clock of each voter that answered a survey is ahead of this node's.
func votersOffsets(status Status) (offsets []time.Duration) {
	for _, member := range status.Members {
		if member.Voter && member.State == StateAlive {
			offsets = append(offsets, member.ClockOffset)
		}
	}
	return offsets
}

// clockOffsets returns how far the clock of each voter that answers is ahead of this node's, this node included. It
// returns none if asking took too long for a useful estimate.
func (m *Monitor) clockOffsets() []time.Duration {
	servers := slices.DeleteFunc(slices.Clone(m.engine.Servers()), func(s hraft.Server) bool { return s.Suffrage != hraft.Voter })
	offsets := make([]time.Duration, 0, len(servers))
	asked := time.Now()
	answers := m.AskAll(m.life.Context(), servers)
	if time.Since(asked) > MaxClockSkew/2 {
		return nil
	}
	for _, answer := range answers {
		if answer != nil && answer.ClockMs != 0 {
			offsets = append(offsets, answer.clockOffset)
		}
	}
	return offsets
}

// offMedian returns the distance from zero, which is this node's own clock, to the median of offsets. For an even count the median
// is the whole range between the two middle values, since of two clocks neither can be identified as the wrong one.
func offMedian(offsets []time.Duration) time.Duration {
	if len(offsets) == 0 {
		return 0
	}
	slices.Sort(offsets)
	low := offsets[(len(offsets)-1)/2]
	high := offsets[len(offsets)/2]
	return max(0, low, -high)
}
