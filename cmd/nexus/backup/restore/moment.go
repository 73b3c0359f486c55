package restore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/hivellm/nexus/api/backup"
	"github.com/hivellm/nexus/cmd/nexus/backup/storage"
	"github.com/hivellm/nexus/fsm"
)

const (
	// maxSteps bounds the measured steps of a clock that are matched with each other.
	maxSteps = 4096
	// electionPause is more than an idle leader's pause and an election. A clock may have been set during a longer one.
	electionPause = 15 * time.Second
)

// ending says up to where an archive is applied.
type ending struct {
	// last is math.MaxUint64 for all of it. It holds for the entries up to judged, which are those that have been read.
	last, judged uint64
	warning      string
}

// momentSearch finds the last entry of an archive up to a moment. It reads to the end, since only later entries can show that a time
// was wrong.
type momentSearch struct {
	ctx     context.Context
	moment  time.Time
	archive archivedLog
	// start is the point before the first entry that is read. It has a time if it is a backup.
	start point
}

// findEnding returns where the moment of a source is in the archive that continues a backup. With mayPrecede, the backup was
// chosen by its time, and the moment may turn out to be before it. Errors: errTooEarly, that of an ambiguous moment, the archive's.
func findEnding(ctx context.Context, source Source, from origin, archive archivedLog, mayPrecede bool) (ending, error) {
	search := momentSearch{ctx, source.Moment, archive, point{index: from.index, time: from.time}}
	seen, err := search.read(nil, source.Moment)
	if err != nil && !incomplete(err) {
		return ending{}, err
	}
	end, err := search.judge(seen)
	regular := !seen.wentBack && len(seen.steps) == 0
	if regular && (!mayPrecede || err == nil && !seen.paused) || !mayPrecede && err == nil && len(seen.steps) == 0 {
		return end, err
	}
	// The clock may have gone wrong before the backup.
	whole, wholeSeen, lookErr := lookBack(ctx, source, from)
	if wholeSeen == nil {
		return end, cmp.Or(lookErr, err)
	}
	return whole.judge(wholeSeen)
}

// lookBack reads an archive from as far before a backup as it has no gap. The reading is nil if it does not reach before the backup.
func lookBack(ctx context.Context, source Source, from origin) (search momentSearch, _ *reading, _ error) {
	archive, err := from.findArchive(source, 0)
	if archive == nil {
		return search, nil, err
	}
	starts, err := archive.Starts()
	if err != nil {
		return search, nil, err
	}
	for reached := uint64(0); ; {
		i := slices.IndexFunc(starts, func(start uint64) bool { return start > reached })
		if i < 0 || starts[i] > from.index {
			return search, nil, nil
		}
		search = momentSearch{ctx, source.Moment, archive, point{index: starts[i] - 1}}
		seen, err := search.read(nil, source.Moment)
		if err != nil && !incomplete(err) {
			return search, nil, err
		} else if seen.until >= from.index && len(seen.lines[0].stretches) > 0 {
			return search, seen, nil
		}
		reached = seen.until + 1
	}
}

// reading is the result of a pass over an archive.
type reading struct {
	lines []timeline // one for each moment
	until uint64
	// steps are those that were measured and not corrected. paused says that a long pause preceded a term.
	steps            []point
	wentBack, paused bool
}

func (r *reading) add(p point) {
	for i := range r.lines {
		r.lines[i].add(p)
	}
}

// read makes one pass. The reading is usable after an error that is incomplete.
func (s *momentSearch) read(wrong []excursion, moments ...time.Time) (*reading, error) {
	r := &reading{until: s.start.index}
	clock := wallClock{}
	correction := corrector{pending: wrong}
	before := s.start
	term := uint64(0)
	for _, moment := range moments {
		r.lines = append(r.lines, timeline{moment: moment})
	}
	if !s.start.time.IsZero() {
		r.add(s.start)
	}
	err := s.archive.Entries(r.until, func(entry *fsm.Entry) error {
		r.until = entry.Index
		if p := clock.read(entry, fsm.CommandsOf(entry)); !p.time.IsZero() {
			p = correction.correct(p)
			if p.step != 0 && len(r.steps) < maxSteps {
				r.steps = append(r.steps, p)
			}
			r.add(p)
			r.wentBack = r.wentBack || before.time.Sub(p.time) > clockTolerance
			r.paused = r.paused || entry.Term != term && p.time.Sub(before.time) > electionPause
			before, term = p, entry.Term
		}
		return context.Cause(s.ctx)
	})
	if target, ok := s.archive.(*storage.ArchiveReader); ok && target.Head.Index == r.until && !target.Head.Time.IsZero() && !before.time.IsZero() {
		for i := range r.lines {
			r.lines[i].addHead(target.Head)
		}
	}
	return r, err
}

// judge reads the archive again if the first pass has found steps of the clock that need it.
func (s *momentSearch) judge(seen *reading) (end ending, err error) {
	wrong := findExcursions(seen.steps)
	if len(wrong) > 0 {
		if seen, err = s.read(wrong, s.moment); err != nil && !incomplete(err) {
			return end, err
		}
	}
	v, err := seen.lines[0].end()
	if err == nil && v.skipped.index != 0 {
		v, err = s.judgeSkipped(wrong, v.skipped)
	}
	for _, e := range wrong {
		first, last := e[0], e[len(e)-1]
		shown := !first.time.After(s.moment) && last.time.Add(-last.step).After(s.moment)
		if v.warning == "" && (shown || first.index <= v.last && v.last < last.index) {
			v.warning = fmt.Sprintf("the times of entries %d to %d were corrected: the leader's clock was wrong by about %s",
				first.index, last.index-1, first.step.Abs().Round(time.Second))
		}
	}
	return ending{last: cmp.Or(v.last, math.MaxUint64), judged: seen.until, warning: v.warning}, err
}

// judgeSkipped decides a moment that the clock has never shown. If the clock was right after its step, the moment came before the
// step, and otherwise after it.
func (s *momentSearch) judgeSkipped(wrong []excursion, at point) (verdict, error) {
	seen, err := s.read(wrong, s.moment, s.moment.Add(-at.step), s.moment.Add(at.step))
	if err != nil && !incomplete(err) {
		return verdict{}, err
	}
	line := &seen.lines[0]
	earlier, later := line.stretches[0].first, line.last()
	for _, p := range seen.lines[1].crossings {
		if p.index < at.index {
			earlier = p
		}
	}
	if i := slices.IndexFunc(seen.lines[2].crossings, func(p point) bool { return p.index >= at.index }); i >= 0 {
		later = seen.lines[2].crossings[i]
	}
	return line.decide(at, at.step, earlier, later)
}

// incomplete reports whether an error of an archive leaves the entries before it usable.
func incomplete(err error) bool {
	return errors.As(err, new(*backup.GapError)) || errors.As(err, new(*backup.ConflictError))
}
