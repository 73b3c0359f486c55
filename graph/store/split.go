package store

import (
	"bytes"
	"context"
	"crypto/rand"
	"slices"

	"github.com/cockroachdb/pebble/v2"
)

// Pebble compacts whole tables, so a small one whose keys lie far apart draws in all tables below it. Excising a range that
// has no records splits the tables that span it, without reading or writing them: the pieces are virtual tables that share a file.

const (
	bottomLevel = 6
	// splitPieces is into how many parts a compaction without room is split, and minPieceBytes their least size.
	splitPieces   = 8
	minPieceBytes = 1 << 20
)

// keyRange includes both of its keys.
type keyRange struct{ first, last []byte }

func (r keyRange) overlaps(other keyRange) bool {
	return bytes.Compare(r.first, other.last) <= 0 && bytes.Compare(other.first, r.last) <= 0
}

// tableSpan describes a table.
type tableSpan struct {
	keyRange
	level     int
	sizeBytes uint64
	// oldest and newest are the sequence numbers of its writes.
	oldest, newest uint64
	// file is the name of the file that holds it.
	file string
	// residue says that this file may hold more than the table's live records. Without the properties, it is
	// only set for a virtual table.
	residue bool
}

func spanOf(level int, t pebble.TableInfo) tableSpan {
	return tableSpan{
		keyRange: keyRange{t.Smallest.UserKey, t.Largest.UserKey}, level: level, sizeBytes: t.Size,
		oldest: uint64(t.SmallestSeqNum), newest: uint64(t.LargestSeqNum),
	}
}

func byLastKey(a, b tableSpan) int { return bytes.Compare(a.last, b.last) }

// tables lists the live tables in the order of their last keys. Only the properties are read from their files.
func (s *Store) tables(properties bool) (list []tableSpan, err error) {
	var options []pebble.SSTablesOption
	if properties {
		options = append(options, pebble.WithProperties())
	}
	levels, err := dbOf(s).SSTables(options...)
	if err != nil {
		return nil, failure("list the tables of", err)
	}
	for level, tables := range levels {
		for _, t := range tables {
			span := spanOf(level, t.TableInfo)
			span.file = t.BackingSSTNum.String() + ".sst"
			span.residue = t.Virtual || properties && (t.Properties.NumDeletions+t.Properties.NumRangeKeyDels > 0 || t.Properties.SnapshotPinnedKeys > 0)
			list = append(list, span)
		}
	}
	slices.SortFunc(list, byLastKey)
	return list, nil
}

// gap is the prefix of keys that no record has or will have.
type gap []byte

// gapAfter returns a gap just after a key. Its random end keeps every record out of it.
func gapAfter(key []byte) gap {
	return slices.Concat(key, make([]byte, 8), []byte(rand.Text()))
}

func (g gap) start() []byte { return slices.Concat(g, gap{1}) }
func (g gap) end() []byte   { return slices.Concat(g, gap{2}) }

// split divides those tables that span a gap. A flush or compaction that spans it begins again.
func (s *Store) split(ctx context.Context, tables []tableSpan, at gap) error {
	spans := func(t tableSpan) bool {
		return bytes.Compare(t.first, at.end()) < 0 && bytes.Compare(at.start(), t.last) < 0
	}
	if !slices.ContainsFunc(tables, spans) {
		return nil
	}
	if err := dbOf(s).Excise(ctx, pebble.KeyRange{Start: at.start(), End: at.end()}); err != nil {
		return failure("split tables of", err)
	}
	return nil
}

// splitSoon splits the inputs of a cancelled compaction. It does not wait, because a split may need the room of that compaction.
func (s *Store) splitSoon(inputs []tableSpan) {
	if !s.splitting.CompareAndSwap(false, true) {
		return
	}
	ctx, done, err := s.users.enter(context.Background())
	if err != nil {
		return // the store is closing
	}
	go func() {
		defer done()
		defer s.splitting.Store(false)
		for _, at := range evenGaps(inputs) {
			if err := s.split(ctx, inputs, at); err != nil {
				pebbleLogger{s.health.options.Logger}.Errorf("%v", err)
				return
			}
		}
	}()
}

// evenGaps returns gaps that divide tables into parts of similar size.
func evenGaps(tables []tableSpan) (gaps []gap) {
	var total, part uint64
	for _, t := range tables {
		total += t.sizeBytes
	}
	for _, t := range slices.SortedFunc(slices.Values(tables), byLastKey) {
		part += t.sizeBytes
		if part >= max(total/splitPieces, minPieceBytes) {
			gaps = append(gaps, gapAfter(t.last))
			part = 0
		}
	}
	return gaps
}
