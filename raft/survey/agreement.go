package survey

import (
	"slices"
	"time"
)

// stepMemory is how long Clocks.Stepped stays set: as long as the jump is provisional.
const stepMemory = time.Hour

// Clocks is the time by the clocks of a majority of the voters.
type Clocks struct {
	// NowMs is in Unix milliseconds. Without a majority it continues the last one's time, or else is this host's.
	NowMs int64
	// Agreed says that a majority was within MaxClockSkew of each other at the last survey.
	Agreed bool
	// Stepped says that this node has recently seen that time jump forwards, which an outage does not cause.
	Stepped bool
}

// agreement is the last time on which a majority agreed. It is immutable.
type agreement struct {
	timeMs    int64
	at        time.Time // by the monotonic clock
	current   bool      // the last survey found it
	sole      bool      // this node is the only voter
	stepsMs   int64     // the sum of the recent steps
	steppedAt time.Time
}

func (a *agreement) nowMs() int64 { return a.timeMs + time.Since(a.at).Milliseconds() }

func beyondSkew(ms int64) bool { return max(ms, -ms) > MaxClockSkew.Milliseconds() }

// Clocks asks no node. A step of this host's clock has no effect until a survey finds it in a majority.
func (m *Monitor) Clocks() Clocks {
	own := m.config.Clock().UnixMilli()
	a := m.agreed.Load()
	if a == nil {
		return Clocks{NowMs: own}
	}
	step := own - a.nowMs()
	if !beyondSkew(step) {
		step = 0
	} else if !a.sole {
		own, step = own-step, 0
	}
	return Clocks{NowMs: own, Agreed: a.current, Stepped: a.stepsMs+step > MaxClockSkew.Milliseconds()}
}

// CompareClocks surveys the members, and notes the time of their majority.
func (m *Monitor) CompareClocks() Status {
	asked := time.Now()
	askedMs := m.config.Clock().UnixMilli()
	status := m.Status(m.life.Context())
	next := agreement{timeMs: m.config.Clock().UnixMilli(), at: time.Now()}
	if took := next.at.Sub(asked); took > MaxClockSkew/2 || beyondSkew(next.timeMs-askedMs) {
		return status // the offsets are imprecise, or from before a step of this host's clock
	}
	voters := status.Voters().Voters
	offset, found := majorityOffset(votersOffsets(status), voters)
	next.timeMs += offset.Milliseconds()
	next.current = found
	next.sole = voters == 1 && slices.ContainsFunc(status.Members, func(v Member) bool { return v.Voter && v.ID == m.config.NodeID })
	last := m.agreed.Load()
	if last == nil && !found {
		return status
	}
	if last != nil {
		if time.Since(last.steppedAt) < stepMemory {
			next.stepsMs = last.stepsMs
			next.steppedAt = last.steppedAt
		}
		if step := next.timeMs - last.nowMs(); !found {
			next.timeMs = last.timeMs
			next.at = last.at
		} else if beyondSkew(step) {
			next.stepsMs += step
			next.steppedAt = next.at
		}
	}
	m.agreed.Store(&next)
	return status
}

// majorityOffset returns the median of a majority of the voters' offsets that lie within MaxClockSkew, if there is one.
func majorityOffset(offsets []time.Duration, voters int) (time.Duration, bool) {
	slices.Sort(offsets)
	for first, last := 0, voters/2; last < len(offsets); first, last = first+1, last+1 {
		if offsets[last]-MaxClockSkew <= offsets[first] {
			return offsets[(first+last+1)/2], true
		}
	}
	return 0, false
}
