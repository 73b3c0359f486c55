package fsm

import (
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/fsm/fields"
)

// This file derives the cluster's time from the clock readings in log entries (docs/specs/time.md). It reads no clock
// itself, and depends only on the encoding of commands.
//
// A reading that is a month ahead has two possible causes: the cluster was switched off, or its clocks are wrong. The log cannot tell
// which. Following the clocks at once would let a wrong clock delete retained data and end the billing month, which cannot be undone.
// Refusing to follow would date records wrongly after every outage. So clusterTime keeps several times, and each use takes the one whose
// errors it can bear: dates follow the clocks at once (NowMs), what is irreversible follows only after an hour (SettledMs), and ages
// ignore the wall clock (ElapsedMs).
//
// # Invariants
//
//   - ElapsedMs and RevisionMs never go back.
//   - SettledMs goes back only by Set, and is never after NowMs.
//   - When a jump is withdrawn, Advance returns a Rewind, so that the caller can correct what was dated meanwhile.
//
// # An example
//
// On 1 March at 12:00 a majority's clocks jump by 30 days. A deleted user's data is to be kept until 8 March.
//
//	true time   clocks           NowMs            SettledMs
//	12:00       31 March 12:00   31 March 12:00   1 March 12:00   the jump is provisional until 13:00
//	12:20       31 March 12:20   31 March 12:20   1 March 12:20   a key is derived for an hour, and ends on 31 March at 13:20
//	12:30       1 March 12:30    1 March 12:30    1 March 12:30   the clocks are corrected, and the jump is withdrawn
//
// The data was never due, and the Rewind leaves the key its remaining 50 minutes. Had the clocks stayed, as after a real outage,
// SettledMs would have followed at 13:00, and the data been deleted then.

// Apply decides by these, so they change only with a feature level.
const (
	// ToleranceMs is how far synchronized clocks may differ.
	ToleranceMs = 2000
	// ElectionMs is the longest pause before a new term that counts as elapsed: an idle leader's pause, and an election.
	ElectionMs = 15_000
	// ProvisionalMs is how long the clocks must stay by a jump before it is believed.
	ProvisionalMs = 60 * 60 * 1000
	// MaxForwardMs and MaxBackMs are the largest jumps that are believed without an operator.
	MaxForwardMs = 366 * 24 * 60 * 60 * 1000
	MaxBackMs    = 5 * 60 * 1000
	// slewDivisor says by what part of its speed settled time follows small differences.
	slewDivisor = 10
	maxJumps    = 4
)

// clusterTime is the cluster's time. Its zero value has not begun. Times are in Unix milliseconds.
type clusterTime struct {
	// NowMs follows the majority's clocks. New records are dated by it.
	NowMs int64
	// SettledMs is NowMs without the provisional jumps. Deletions and months go by it.
	SettledMs int64
	// ElapsedMs counts the time during which the cluster had a leader. Only its differences have a meaning.
	ElapsedMs int64
	// RevisionMs advances as ElapsedMs does, and is never before NowMs.
	RevisionMs int64
	// InheritedMs is the log time from which this state began, if that was ahead of the clocks. Set clears it.
	InheritedMs int64

	term        uint64 // of the last reading
	monotonicMs int64
	behindForMs int64 // how long the clocks have been behind settled time
	jumps       [maxJumps]jump
	jumpCount   int
}

// jump is a provisional jump forwards.
type jump struct {
	leadMs int64 // over settled time, together with the earlier jumps
	toMs   int64 // NowMs just after it
	dueMs  int64 // in elapsed time
}

// Rewind says that NowMs went back. The zero value says that it did not.
type Rewind struct {
	FromMs, ToMs int64
	// SinceMs is the first date that the wrong time may have given to a record.
	SinceMs int64
	// SettledMs is the settled time before. What had ended by then must not begin again.
	SettledMs int64
}

// beginClusterTime returns the state that continues log time. The reading must have a clock.
func beginClusterTime(logTimeMs int64, term uint64, r command.Reading) clusterTime {
	from := min(logTimeMs, r.ClockMs)
	s := clusterTime{NowMs: from, SettledMs: from, ElapsedMs: logTimeMs, RevisionMs: logTimeMs}
	if logTimeMs > r.ClockMs+ToleranceMs {
		s.InheritedMs = logTimeMs
	}
	s.Advance(term, r)
	return s
}

// Begun reports whether the state comes from beginClusterTime.
func (s *clusterTime) Begun() bool { return s.term != 0 }

// Advance applies the reading of a log entry of a term.
func (s *clusterTime) Advance(term uint64, r command.Reading) (back Rewind) {
	elapsed := r.MonotonicMs - s.monotonicMs
	if term != s.term { // the monotonic clocks of two leaders have nothing in common
		elapsed = r.ClockMs - s.NowMs
		if elapsed < 0 || elapsed > ElectionMs {
			elapsed = 0
		}
	} else if elapsed < 0 { // a later reading overtook it
		return back
	}
	s.term = term
	s.monotonicMs = r.MonotonicMs
	s.NowMs += elapsed
	s.SettledMs += elapsed
	s.ElapsedMs += elapsed
	if r.ClockMs != 0 {
		s.slew(r.ClockMs, elapsed)
		back = s.follow(max(r.ClockMs, s.SettledMs), elapsed)
		s.settle()
	}
	s.RevisionMs = max(s.RevisionMs+elapsed, s.NowMs)
	return back
}

// slew lets settled time run a little faster or slower towards clocks that are near it.
func (s *clusterTime) slew(clockMs, elapsed int64) {
	lead := clockMs - s.SettledMs
	believed := lead >= -ElectionMs || lead >= -MaxBackMs && s.behindForMs >= ProvisionalMs
	s.behindForMs += elapsed
	if lead >= -ElectionMs {
		s.behindForMs = 0
	}
	if believed && lead <= ToleranceMs {
		most := s.ElapsedMs/slewDivisor - (s.ElapsedMs-elapsed)/slewDivisor
		s.SettledMs += max(-most, min(lead, most))
	}
}

// follow moves NowMs, and adds or withdraws jumps.
func (s *clusterTime) follow(toMs, elapsed int64) (back Rewind) {
	if s.jumpCount > 0 && s.NowMs-toMs > ToleranceMs {
		back = Rewind{FromMs: s.NowMs, ToMs: toMs, SinceMs: toMs + 1, SettledMs: s.SettledMs}
		s.NowMs = toMs
	} else {
		s.NowMs = max(s.NowMs-elapsed, toMs) // it stands still for a leader whose clock is a little behind
	}
	before, count := s.jumps, s.jumpCount
	s.jumps = [maxJumps]jump{}
	s.jumpCount = 0
	lead := s.NowMs - s.SettledMs
	for _, j := range before[:count] {
		if back.ToMs != 0 && j.leadMs > lead+ToleranceMs {
			back.SinceMs = min(back.SinceMs, j.toMs-ToleranceMs)
		}
		s.add(jump{min(j.leadMs, lead), min(j.toMs, s.NowMs), j.dueMs})
	}
	s.add(jump{lead, s.NowMs, s.ElapsedMs + ProvisionalMs})
	return back
}

// add appends a jump that leads further than the last one. If there is no room, that one waits for it.
func (s *clusterTime) add(j jump) {
	if j.leadMs > s.last().leadMs+ToleranceMs {
		s.jumpCount = min(s.jumpCount+1, maxJumps)
		s.jumps[s.jumpCount-1] = j
	}
}

func (s *clusterTime) last() jump { return s.jumps[max(s.jumpCount-1, 0)] }

// settle believes the jumps that are due.
func (s *clusterTime) settle() {
	for s.jumpCount > 0 && s.jumps[0].dueMs <= s.ElapsedMs && s.jumps[0].leadMs <= MaxForwardMs {
		by := s.jumps[0].leadMs
		s.SettledMs += by
		s.jumpCount--
		for i := range s.jumpCount {
			s.jumps[i] = s.jumps[i+1]
			s.jumps[i].leadMs -= by
		}
		s.jumps[s.jumpCount] = jump{}
	}
}

// Set settles the time at what an operator has confirmed.
func (s *clusterTime) Set(nowMs int64) Rewind {
	if late := s.NowMs - nowMs; late > 0 && late <= ToleranceMs { // the command is older than its entry
		nowMs = s.NowMs
	}
	back := Rewind{FromMs: max(s.NowMs, s.InheritedMs, nowMs), ToMs: nowMs, SinceMs: nowMs + 1, SettledMs: s.SettledMs}
	*s = clusterTime{
		NowMs: nowMs, SettledMs: nowMs, ElapsedMs: s.ElapsedMs, RevisionMs: max(s.RevisionMs, nowMs), term: s.term, monotonicMs: s.monotonicMs,
	}
	return back
}

// SettledSince returns the time by which a period that began at startMs ends: jumps before its start do not shorten it.
func (s *clusterTime) SettledSince(startMs int64) int64 {
	var lead int64
	for _, j := range s.jumps[:s.jumpCount] {
		if j.toMs <= startMs {
			lead = j.leadMs
		}
	}
	return s.SettledMs + lead
}

// DueMs returns the elapsed time at which the last provisional jump is due, or 0 if there is none.
func (s *clusterTime) DueMs() int64 { return s.last().dueMs }

const stateFields = 9

func (s *clusterTime) fields(f *fields.Codec) {
	for _, v := range [...]*int64{&s.NowMs, &s.SettledMs, &s.ElapsedMs, &s.RevisionMs, &s.InheritedMs, &s.behindForMs, &s.monotonicMs} {
		f.Int(v)
	}
	f.Uint(&s.term)
	s.jumpCount = f.Length(s.jumpCount, maxJumps)
	if f.Failed() {
		s.jumpCount = 0
	}
	for i := range s.jumpCount {
		f.Int(&s.jumps[i].leadMs)
		f.Int(&s.jumps[i].toMs)
		f.Int(&s.jumps[i].dueMs)
	}
}

// Encode returns the state's record for the store.
func (s *clusterTime) Encode() []byte { return encodeSystemRecord(stateFields, s.fields) }

// decodeClusterTime reads a record of Encode. Errors wrap fields.ErrMalformed.
func decodeClusterTime(raw []byte) (s clusterTime, err error) {
	err = decodeSystemRecord(raw, stateFields, s.fields)
	return s, err
}
