package changes

import (
	"context"
	"errors"

	"github.com/hivellm/nexus/api/txn/writequeue"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/graph"
)

// A stream is read in pages, which grow from the first size to the second.
const firstPageBytes, maxPageBytes = 4 << 10, 256 << 10

// recordCopies is the memory of a record as a multiple of its size: joined with the others of its event, and the names in it decoded.
const recordCopies = 2

// Stream is the change stream of a database, up to one of its applied versions.
type Stream struct {
	machine *fsm.StateMachine
	place   fsm.Place
	capture graph.Capture
}

// Open returns the stream of a version with a position. The store lacks the last events of a version that is still in a write queue.
func Open(machine *fsm.StateMachine, at fsm.Place, capture graph.Capture) (Stream, error) {
	applied, err := machine.Meta(at.Tenant, at.Database)
	switch now := applied.Capture; {
	case err != nil:
	case capture.Mode == graph.CaptureOff && now.Mode != graph.CaptureOff && now.First > capture.First:
		err = errBegunSince
	case capture.Mode == graph.CaptureOff:
		err = errOff
	case now.End.Number < capture.End.Number:
		err = errors.Join(errAhead, writequeue.ErrNeedsApplied)
	}
	return Stream{machine, at, capture}, err
}

// Current returns the cursor after the last event.
func (s Stream) Current() graph.Cursor { return s.capture.End }

// Earliest returns the cursor before the oldest event that is kept.
func (s Stream) Earliest() (graph.Cursor, error) {
	records, err := s.machine.Feed().Events(s.place, s.capture.First, s.capture.End.Number, 1)
	if len(records) == 0 {
		return s.capture.End, err
	}
	return records[0].At, err
}

// CheckAhead returns an error for a cursor beyond the stream's end. It tells with a strong read whether a later version has that cursor.
func (s Stream) CheckAhead(ctx context.Context, from graph.Cursor, catchUp func(context.Context) error) error {
	if from.Number <= s.capture.End.Number {
		return nil
	}
	if err := catchUp(ctx); err != nil {
		return err
	}
	newest, err := s.machine.Meta(s.place.Tenant, s.place.Database)
	if err != nil {
		return err
	} else if from.Number > newest.Capture.End.Number {
		return errGap
	}
	return errAhead
}

// Scanner returns the events after a cursor, one by one.
type Scanner struct {
	Stream
	// At is the cursor after the last event that was returned, and Bytes adds up the records that were read.
	At    graph.Cursor
	Bytes int

	// event has the charges for the last event.
	event tab

	page      []graph.StoredEvent
	pageBytes int
	// origin belongs to the write whose first record has the number write.
	origin *graph.EventOrigin
	write  uint64
}

// Scan returns a scanner that is at a cursor.
func (s Stream) Scan(from graph.Cursor, budget Budget) *Scanner {
	return &Scanner{Stream: s, At: from, event: tab{budget: budget}, pageBytes: firstPageBytes}
}

// Next returns the next event, or nil at the end of the stream. The event and its rendering are charged until the next call, or Close.
func (s *Scanner) Next() (*Change, error) {
	if err := s.Close(); err != nil || s.At == s.capture.End {
		return nil, err
	}
	number := s.At.Number
	head, encoded, err := s.pieces()
	if err != nil {
		return nil, err
	}
	event, origin, err := graph.DecodeEvent(head, encoded, s.event.Charge)
	if err != nil {
		return nil, err
	}
	if write := number - head.Back; origin != nil {
		s.origin = origin
		s.write = write
	} else if s.write != write {
		if err := s.readOrigin(write); err != nil {
			return nil, err
		}
	}
	return &Change{Event: event, Origin: s.origin, Cursor: s.At, Write: s.write, Sequence: head.Sequence, budget: &s.event}, nil
}

// Close releases the charges for the last event.
func (s *Scanner) Close() error { return s.event.release() }

// pieces reads the records of one event, and joins them.
func (s *Scanner) pieces() (first graph.EventHead, encoded []byte, err error) {
	for piece, more := uint64(0), true; more; piece++ {
		if len(s.page) == 0 {
			if s.page, err = s.machine.Feed().Events(s.place, s.At.Number, s.capture.End.Number, s.pageBytes); err != nil {
				return first, nil, err
			}
			s.pageBytes = min(4*s.pageBytes, maxPageBytes)
		}
		if len(s.page) == 0 || s.page[0].At != s.At || s.page[0].Head().Piece != piece {
			return first, nil, errGap
		}
		record := s.page[0]
		if err := s.event.Charge(recordCopies * len(record.Record)); err != nil {
			return first, nil, err
		}
		more = record.Head().More
		if piece == 0 {
			first = record.Head()
			encoded = record.Piece()
		} else {
			encoded = append(encoded, record.Piece()...)
		}
		s.page, s.At = s.page[1:], s.At.After(record.Record)
		s.Bytes += len(record.Record)
	}
	return first, encoded, nil
}

// readOrigin reads the first event of a write, for a cursor within that write.
func (s *Scanner) readOrigin(write uint64) error {
	records, err := s.machine.Feed().Events(s.place, write, write+1, 1)
	if err != nil {
		return err
	} else if len(records) == 0 || records[0].Head().Back != 0 {
		return errGap
	}
	first, err := s.Scan(records[0].At, &s.event).Next()
	if err == nil {
		s.origin = first.Origin
		s.write = write
	}
	return err
}
