package fsm

import (
	"errors"
	"time"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy/ledger"
)

// maxLogTimeAdvanceMs is the most that one command may advance log time until cluster time begins.
const maxLogTimeAdvanceMs = 10_000

// Time is the cluster's time (docs/specs/time.md), continued from the last applied entry by this node's monotonic clock.
type Time struct {
	// Trusted is false until the feature level has cluster time. The next three fields are log time until then.
	Trusted bool
	// SettledMs is the Unix time without provisional jumps.
	SettledMs int64
	// ElapsedMs never jumps. Only its differences have a meaning.
	ElapsedMs int64
	// RevisionMs never goes back, and is not before any time that the cluster has had.
	RevisionMs int64
	// InheritedMs is how far log time had run ahead when cluster time began, or 0. SetClock clears it.
	InheritedMs int64
	// SettlesIn is how much longer a jump is provisional, even one that the log does not have yet.
	SettlesIn time.Duration
}

// Time returns the cluster's time.
func (m *StateMachine) Time() Time {
	p := m.published.Load()
	t, logTime := &p.clock.time, p.clock.logTimeMs
	if !t.Begun() {
		return Time{SettledMs: logTime, ElapsedMs: logTime, RevisionMs: logTime}
	}
	age := time.Since(p.at).Milliseconds()
	left := int64(ProvisionalMs)
	if due := t.DueMs(); due != 0 {
		left = max(0, due-t.ElapsedMs-age)
	}
	return Time{
		Trusted: true, SettledMs: t.SettledMs + age, ElapsedMs: t.ElapsedMs + age, RevisionMs: t.RevisionMs, InheritedMs: t.InheritedMs,
		SettlesIn: time.Duration(left) * time.Millisecond,
	}
}

// NeedsOperator reports whether clocks are too far from settled time to be believed without SetClock.
func (t Time) NeedsOperator(clockMs int64) bool {
	return clockMs-t.SettledMs > MaxForwardMs || t.SettledMs-clockMs > MaxBackMs
}

// Arrival converts the arrival of a request at this host for IdempotencyKey.ArrivedMs. Both arguments are of its wall clock.
func (t Time) Arrival(arrivedMs, nowMs int64) int64 {
	if !t.Trusted {
		return arrivedMs
	}
	return t.ElapsedMs - max(0, nowMs-arrivedMs)
}

// elapsedMs returns the time by which idempotency records age.
func (c *clockRecord) elapsedMs() int64 {
	if !c.time.Begun() {
		return c.logTimeMs
	}
	return c.time.ElapsedMs
}

// settledMs returns the time by which months end.
func (c *clockRecord) settledMs() int64 { return c.settledSince(0) }

// settledSince returns the time by which a retention ends that began at startMs.
func (c *clockRecord) settledSince(startMs int64) int64 {
	if !c.time.Begun() {
		return c.logTimeMs
	}
	return c.time.SettledSince(startMs)
}

// clockBatch advances cluster time, and dates commands.
type clockBatch struct {
	*batchContext
	keys     *keyBatch
	restores *restoreBatch
	hub      *hubBatch
	billing  *billingBatch

	agreed bool  // the current entry has the time of a majority
	nowMs  int64 // dates the records of the current command
}

// read advances cluster time by the reading of an entry, before its commands.
func (b *clockBatch) read(entry []byte) {
	r, timed := command.ReadingOf(entry)
	b.agreed = r.ClockMs != 0
	switch clock := &b.state.clock; {
	case timed && clock.time.Begun():
		lead := leadMs(&clock.time)
		b.timeMoved(clock.time.Advance(b.term, r))
		b.pauseAfterJump(lead)
	case b.agreed && b.atLevel(command.LevelClusterTime):
		clock.time = beginClusterTime(clock.logTimeMs, b.term, r)
		b.timeMoved(Rewind{})
	}
}

func (b *clockBatch) timeMoved(back Rewind) {
	before := b.state.clock.logTimeMs
	b.state.clock.logTimeMs = b.state.clock.time.NowMs
	b.nowMs = b.state.clock.logTimeMs
	if back.ToMs != 0 {
		b.redate(back)
	}
	if b.nowMs-before > ProvisionalMs && ledger.PeriodOf(b.nowMs) > ledger.PeriodOf(before) {
		b.billing.retryPeriods()
	}
}

// advance sets the time of a command. Until cluster time begins, the command's timestamp moves log time forward.
func (b *clockBatch) advance(timeMs int64) {
	clock := &b.state.clock
	if !clock.time.Begun() {
		if clock.logTimeMs != 0 {
			timeMs = min(timeMs, clock.logTimeMs+maxLogTimeAdvanceMs)
		}
		clock.logTimeMs = max(clock.logTimeMs, timeMs)
	}
	b.nowMs = clock.logTimeMs
	if clock.time.Begun() && !b.agreed { // cluster time may have missed an outage
		b.nowMs = max(b.nowMs, timeMs)
	}
}

// timeOf returns the time from which the retention of a set counts. Log time may lag by hours until cluster time begins.
func (b *clockBatch) timeOf(h *command.Header) int64 {
	if b.state.clock.time.Begun() {
		return b.nowMs
	}
	return max(b.nowMs, h.TimeMs)
}

// notAhead returns a time that the leader took from its own clock, or the command's if that clock is ahead.
func (b *clockBatch) notAhead(ms int64) int64 {
	if b.state.clock.time.Begun() && ms > b.nowMs+ToleranceMs {
		return b.nowMs
	}
	return ms
}

func (b *clockBatch) set(c *command.SetClock) Result {
	switch clock := &b.state.clock; {
	case c.NowMs <= 0:
		return Result{Err: &command.InvalidError{Err: errors.New("the time must be after 1970")}}
	case clock.time.Begun():
		lead := leadMs(&clock.time)
		b.timeMoved(clock.time.Set(c.NowMs))
		b.pauseAfterJump(lead)
	default:
		clock.logTimeMs = c.NowMs
	}
	return Result{}
}
