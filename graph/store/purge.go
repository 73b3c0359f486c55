package store

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/cockroachdb/pebble/v2"
)

// A dead record lies below a newer write of its key, or in a file with residue. So the tables themselves say where to compact,
// also in a store that another node or release wrote, and writes need no bookkeeping.

const (
	// purgeStepBytes is about how much one step compacts, unless a single table is larger.
	purgeStepBytes = 4 << 20
	// smallTableBytes is the size below which a table is merged with a neighbour that is rewritten.
	smallTableBytes = 256 << 10
	// purgePoll is how often a purge checks what it waits for.
	purgePoll = 50 * time.Millisecond
)

// Purge removes from the store's files every record that was deleted or overwritten before the call. It rewrites only the tables
// whose keys were written since the last purge, in small steps, and leaves most of a processor to others unless hurry returns
// true. It waits for the snapshots that are open. Checkpoints keep their files.
//
// Calls must not overlap. Batches may be committed meanwhile, and Close ends it. After an error, the work done is not lost.
func (s *Store) Purge(ctx context.Context, hurry func() bool) error {
	ctx, done, err := s.users.enter(ctx)
	if err != nil {
		return err
	}
	defer done()
	if err := errors.Join(s.Damage(), s.users.awaitViews(ctx)); err != nil {
		return err
	}
	if err := s.Flush(); err != nil {
		return err
	}
	tables, err := s.tables(true)
	if err != nil {
		return err
	}
	p := purge{s, hurry, settledFiles(tables)}
	if err := p.sinkFlushed(ctx, tables); err != nil {
		return err
	}
	if err := p.rewriteResidue(ctx); err != nil {
		return err
	}
	return p.awaitDeletions(ctx)
}

type purge struct {
	*Store
	hurry   func() bool
	settled map[string]bool
}

// settledFiles returns the files of the tables above the bottom that have no residue and nothing below them, as those of new nodes.
func settledFiles(tables []tableSpan) map[string]bool {
	settled := map[string]bool{}
	for _, t := range tables {
		below := func(other tableSpan) bool {
			return (other.level > t.level || other.level == t.level && other.file != t.file && other.oldest <= t.newest) && other.overlaps(t.keyRange)
		}
		if t.level < bottomLevel && !t.residue && !slices.ContainsFunc(tables, below) {
			settled[t.file] = true
		}
	}
	return settled
}

// tables counts settled tables as part of the bottom level, until they are split.
func (p purge) tables(properties bool) ([]tableSpan, error) {
	tables, err := p.Store.tables(properties)
	for i, t := range tables {
		if p.settled[t.file] && !t.residue {
			tables[i].level = bottomLevel
		}
	}
	return tables, err
}

// sinkFlushed moves the writes of some tables to the bottom level. On their way they meet the records that they replace.
func (p purge) sinkFlushed(ctx context.Context, tables []tableSpan) error {
	var flushed uint64
	for _, t := range tables {
		flushed = max(flushed, t.newest)
	}
	if err := p.sink(ctx, func(t tableSpan) bool { return t.oldest <= flushed }); err != nil {
		return err
	}
	// Pebble may have merged tables across the border of a step. The piece that was split off behind it keeps the whole file.
	tables, err := p.tables(false)
	if err != nil {
		return err
	}
	shared := map[string]bool{}
	for _, t := range tables {
		shared[t.file] = t.residue && t.oldest <= flushed
	}
	return p.sink(ctx, func(t tableSpan) bool { return shared[t.file] })
}

// sink moves the chosen tables to the bottom level, in the order of their keys.
func (p purge) sink(ctx context.Context, chosen func(tableSpan) bool) error {
	tables, err := p.tables(false)
	for done := gapAfter(nil); err == nil; {
		first := firstUnsunk(tables, done, chosen)
		if first == nil {
			break
		}
		from, to := stepAround(tables, done, first)
		// Pebble compacts only to the level below the deepest that has such keys, so a step may take several rounds.
		for err == nil && first != nil && bytes.Compare(first, to) < 0 {
			if err = p.compact(ctx, from, to, false); err == nil {
				tables, err = p.tables(false)
				first = firstUnsunk(tables, from, chosen)
			}
		}
		done = to
	}
	return err
}

// firstUnsunk returns the first key after a gap that a chosen table above the bottom may have, or nil.
func firstUnsunk(tables []tableSpan, after gap, chosen func(tableSpan) bool) (first []byte) {
	start := after.end()
	for _, t := range tables {
		if t.level < bottomLevel && chosen(t) && bytes.Compare(t.last, start) > 0 && (first == nil || bytes.Compare(t.first, first) < 0) {
			first = t.first
		}
	}
	if first != nil && bytes.Compare(first, start) < 0 {
		return start
	}
	return first
}

// stepAround returns the borders of a step that includes a key. If it can, it splits no table of the bottom level.
func stepAround(tables []tableSpan, done gap, key []byte) (from, to gap) {
	var before, last []byte
	var upper, bottom uint64
	for _, t := range tables {
		if bytes.Compare(t.last, key) < 0 {
			if t.level == bottomLevel {
				before = t.last
			}
			continue
		}
		last = t.last
		if t.level < bottomLevel {
			upper += t.sizeBytes
		} else if bottom += t.sizeBytes; bottom >= smallTableBytes {
			break
		}
		if upper >= 2*purgeStepBytes {
			break
		}
	}
	from = done
	if bytes.Compare(before, done.end()) > 0 {
		from = gapAfter(before)
	}
	return from, gapAfter(last)
}

// rewriteResidue rewrites the bottom tables that came there unmerged, or were written while a snapshot needed old records.
func (p purge) rewriteResidue(ctx context.Context) error {
	tables, err := p.tables(true)
	tables = slices.DeleteFunc(tables, func(t tableSpan) bool { return t.level < bottomLevel })
	for from := gapAfter(nil); err == nil && len(tables) > 0; {
		count := 0
		residue := false
		sizeBytes := uint64(0)
		for _, t := range tables {
			if !t.residue && t.sizeBytes >= smallTableBytes || sizeBytes >= purgeStepBytes {
				break
			}
			count++
			residue = residue || t.residue
			sizeBytes += t.sizeBytes
		}
		count = max(count, 1)
		to := gapAfter(tables[count-1].last)
		if residue {
			err = p.compact(ctx, from, to, true)
		}
		from, tables = to, tables[count:]
	}
	return err
}

// compact compacts the keys between two gaps, and no others. Without force, it leaves alone a bottom table with nothing above it.
func (p purge) compact(ctx context.Context, from, to gap, force bool) error {
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	step := &purgeStep{keyRange{from.end(), to}, !p.hurry(), cancel}
	p.governor.step.Store(step)
	defer p.governor.step.Store(nil)
	p.cuts.fence(from.end(), to.start())
	defer p.cuts.fence()
	tables, err := p.tables(false)
	if err := errors.Join(err, p.split(ctx, tables, from), p.split(ctx, tables, to)); err != nil {
		return err
	}
	if force { // the store has no range keys, so this deletes nothing, but it overlaps every table in the range
		err = dbOf(p.Store).RangeKeyDelete(step.first, step.last, pebble.NoSync)
	}
	if err == nil {
		err = dbOf(p.Store).Compact(ctx, step.first, step.last, false)
	}
	switch {
	case ctx.Err() != nil:
		return context.Cause(ctx)
	case err != nil:
		return failure("compact", err)
	}
	return nil
}

// awaitDeletions returns once the replaced files are gone. Pebble deletes them in the background, after their last reader.
func (p purge) awaitDeletions(ctx context.Context) error {
	names, err := p.fs.List(p.dir)
	for ; err == nil; err = pause(ctx, purgePoll) {
		names, err = p.unlisted(names)
		if len(names) == 0 {
			break
		}
	}
	return err
}

// unlisted returns those names that are of existing table files, but of no live table.
func (s *Store) unlisted(names []string) ([]string, error) {
	tables, err := s.tables(false)
	if err != nil {
		return nil, err
	}
	live := map[string]bool{}
	for _, t := range tables {
		live[t.file] = true
	}
	return slices.DeleteFunc(names, func(name string) bool {
		return !IsTable(name) || live[name] || !Files{s.fs}.Exists(s.fs.PathJoin(s.dir, name))
	}), nil
}

// Tidy deletes the output of unfinished compactions from the live store, which must be closed. Open does so too, but only after it
// has written to the disk. Tidy returns the store's directory and applied index; "" if there is no store.
func (l *Live) Tidy(o Options) (dir string, applied uint64, err error) {
	name, err := l.current()
	if err != nil || name == "" {
		return "", 0, err
	}
	dir = l.path(name)
	if applied, _, err = peekApplied(dir, o); err != nil {
		return "", 0, err
	}
	names, err := l.fs.List(dir)
	if err != nil {
		return "", 0, err
	}
	p := pebbleOptions(o, newHealth(o))
	p.ReadOnly = true
	db, err := pebble.Open(dir, p)
	if err != nil {
		return "", 0, failure("inspect", err)
	}
	names, err = (&Store{db: db, dir: dir, fs: l.fs}).unlisted(names)
	for _, name := range names {
		err = errors.Join(err, l.fs.Remove(l.fs.PathJoin(dir, name)))
	}
	return dir, applied, errors.Join(err, db.Close(), l.clean(name))
}
