package graph

import "time"

// What an operation costs depends on the schema in too many ways to estimate: thousands of indexes and constraints may look at one
// entity without any of them changing. A draft therefore measures the time that its operations take. Every follower will need about as long
// to apply them, and can apply nothing else meanwhile.
//
// The measurement decides when the draft pauses and where a part ends. The parts are in the log, so all nodes still apply the same.

// workBetweenPauses is how long a draft's operations may take together before it calls its pause.
const workBetweenPauses = time.Millisecond

// workBetweenSettling bounds the operations whose sizes and digests are still to be added up. That cannot pause, and takes time in proportion.
const workBetweenSettling = 100 * time.Millisecond

// nameBytesBetweenSettling bounds the one part of that work which is out of proportion: records have names as ids, but digests as text.
const nameBytesBetweenSettling = 32 << 20

// LimitApplyTime is the Limit of a *LimitError about DraftLimits.MaxApplyTime.
const LimitApplyTime = "milliseconds to apply"

// stopwatch measures the operations of a draft. The zero value measures nothing, which is what Apply needs.
type stopwatch struct {
	origin time.Time
	// elapsed counts since the draft or its current part began, unpaused since the last pause, and unsettled since the last settle.
	elapsed, unpaused, unsettled time.Duration
	// unhashedNames counts the names that the next settle will hash, unless a step has just hashed them too.
	unhashedNames int
}

func startStopwatch() stopwatch { return stopwatch{origin: time.Now()} }

// read returns a point in time. It reads only the monotonic clock, which is half the cost of time.Now.
func (s *stopwatch) read() time.Duration {
	if s.origin.IsZero() {
		return 0
	}
	return time.Since(s.origin)
}

// beginStep pauses if that is due, and returns the argument for endStep.
func (m *mutation) beginStep() (began time.Duration, err error) {
	if m.watch.unpaused >= workBetweenPauses && m.pause != nil {
		m.watch.unpaused = 0
		err = m.pause()
	}
	return m.watch.read(), err
}

// endStep counts the time since beginStep.
func (m *mutation) endStep(began time.Duration) {
	took := m.watch.read() - began
	m.watch.elapsed += took
	m.watch.unpaused += took
	m.watch.unsettled += took
}

func (s *stopwatch) settlingIsDue(g *Graph) bool {
	longest := max(g.names[labelNames].longest, g.names[typeNames].longest, g.names[keyNames].longest)
	return s.unsettled >= workBetweenSettling || s.unhashedNames*longest >= nameBytesBetweenSettling
}

// settleAsStep settles a draft, and counts the time. It cannot fail, since a draft's entities are in memory.
func (m *mutation) settleAsStep() {
	began := m.watch.read()
	if err := m.settle(); err != nil {
		panic("graph: " + err.Error())
	}
	m.endStep(began)
	m.watch.unsettled = 0
}

// ApplyTime returns how long the operations have taken that the draft has not handed out yet.
func (d *Draft) ApplyTime() time.Duration { return d.m.watch.elapsed }

// exceeds reports whether a time is over a limit. A limit of 0 allows any time.
func exceeds(took, limit time.Duration) bool { return limit > 0 && took > limit }
