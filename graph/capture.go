package graph

import (
	"math/rand/v2"
	"strings"

	"github.com/cespare/xxhash/v2"
)

// A database that captures its changes has a stream of event records. They are numbered without gaps, and are only in the store: a
// version has just the position of the next one. Each record holds the hash of all before it, which begins with a random number. So a
// number with a hash names one place in one history of one database, and restores, copies and recoveries need not invalidate anything.
//
// Invariants:
//   - The events of a write are among its operations, so they take effect with it or not at all.
//   - Numbers never go back in a database, also when capture ends and begins again. Records below First are dead.
//   - The mode is a state record, so it goes wherever the data goes. Meta.Capture repeats it, and belongs to one database.
//
// An example: a database is at number 40, and is backed up. A consumer reads up to 50. After a restore, other writes take the numbers
// from 40 on. The hash before 50 then differs, so the consumer's cursor is refused. A cursor at 40 still holds.

// CaptureRecord names the state record with the mode, which exists unless that is CaptureOff.
const CaptureRecord = "capture"

// CaptureMode says what the event of an update holds. Records and operations contain the numbers.
type CaptureMode uint8

// The modes.
const (
	CaptureOff  CaptureMode = iota
	CaptureDiff             // the labels and properties that have changed
	CaptureFull             // all of them, before and after
)

// String returns Neo4j's name of the mode.
func (m CaptureMode) String() string { return [...]string{"OFF", "DIFF", "FULL"}[m] }

// ParseCaptureMode reverses String, in any case.
func ParseCaptureMode(text string) (CaptureMode, bool) {
	for mode := CaptureOff; mode <= CaptureFull; mode++ {
		if strings.EqualFold(mode.String(), text) {
			return mode, true
		}
	}
	return CaptureOff, false
}

// Cursor is the place before an event record.
type Cursor struct{ Number, Hash uint64 }

// After returns the place after a record that is at c.
func (c Cursor) After(record []byte) Cursor {
	var hash xxhash.Digest
	hash.ResetWithSeed(c.Hash)
	_, _ = hash.Write(record) // never fails
	return Cursor{c.Number + 1, hash.Sum64()}
}

// Capture is the position of a database's stream. It is zero if the database has never captured.
type Capture struct {
	Mode CaptureMode
	// First is the number at which the stream has begun, and End the place after its last record.
	First uint64
	End   Cursor
	// Bytes adds up the records, also those that are gone.
	Bytes uint64
}

func appendCapture(dst []byte, c Capture) []byte {
	for _, n := range [...]uint64{uint64(c.Mode), c.First, c.End.Number, c.End.Hash, c.Bytes} {
		dst = appendUint(dst, n)
	}
	return dst
}

func (r *frameReader) capture() Capture {
	mode := r.uint()
	c := Capture{Mode: CaptureMode(mode), First: r.uint(), End: Cursor{r.uint(), r.uint()}, Bytes: r.uint()}
	r.bad = r.bad || mode > uint64(CaptureFull) || c.First == 0 || c.First > c.End.Number || c.End.Number >= maxID
	return c
}

// restarted returns the position of a new stream, in which no earlier cursor holds.
func (c Capture) restarted(mode CaptureMode) Capture {
	next := c.End.Number + 1
	return Capture{Mode: mode, First: next, End: Cursor{next, rand.Uint64()}, Bytes: c.Bytes}
}

// apply applies one of the two operations of a stream. log may be nil.
func (c *Capture) apply(o *op, log *touchedLog) {
	if o.code == opSetCapture {
		*c = o.capture
		return
	}
	if log != nil {
		log.events = append(log.events, StoredEvent{c.End, o.event})
	}
	c.End = c.End.After(o.event)
	c.Bytes += uint64(len(o.event))
}

// StreamOf returns the position up to which a reader of a version sees its change stream.
//
// A serializable transaction may move to a later version, if its reads hold there. Reads of the stream almost never would, and to record
// them would make it conflict with every write. So it keeps the position of its first read. Otherwise it could find no event, move, and
// then get a current cursor that is past one.
func StreamOf(g *Graph) Capture {
	r := g.reads
	switch {
	case r == nil:
		return g.meta.Capture
	case r.sealed != nil && r.sealed.stream != nil:
		return *r.sealed.stream
	case r.stream == nil:
		r.stream = new(g.meta.Capture)
	}
	return *r.stream
}

// SetCaptureMode sets the mode of a draft's database. CaptureChanges then begins or ends its stream.
func SetCaptureMode(d *Draft, mode CaptureMode) error {
	if mode == CaptureOff {
		return SetState(d, CaptureRecord, "")
	}
	return SetState(d, CaptureRecord, mode.String())
}

// CaptureChanges appends the events of all that a draft has changed, and follows a change of its mode. It must come after the last
// change of a write, and before its names are freed. If the events have more than maxBytes, the stream begins anew without them.
// Their memory is reserved with the draft's Reserver. A draft that has replayed a copy gets no events: it fills a new database, or has
// replayed the events of its source.
func CaptureChanges(d *Draft, describe func() (origin EventOrigin, maxBytes uint64)) error {
	now := d.m.g.meta.Capture
	if now.Mode == CaptureOff && d.m.g.state == d.origin.state || d.Empty() {
		return nil
	}
	mode, _ := ParseCaptureMode(d.m.g.state.Get(CaptureRecord))
	switch {
	case mode == CaptureOff && now.Mode == CaptureOff:
		return nil
	case mode == CaptureOff:
		return setCapture(d, now.restarted(mode))
	case mode != now.Mode:
		if now.Mode == CaptureOff {
			now = now.restarted(mode)
		}
		now.Mode = mode
		if err := setCapture(d, now); err != nil {
			return err
		}
	}
	if d.copied {
		return nil
	}
	origin, maxBytes := describe()
	fits, err := appendEvents(d, origin, maxBytes)
	if err != nil || fits {
		return err
	}
	return setCapture(d, now.restarted(mode))
}

func setCapture(d *Draft, c Capture) error {
	o := d.begin(opSetCapture, 0)
	o.capture = c
	_, err := d.run(o, len(d.table.strings))
	return err
}

// EventCopy returns the changes that give the stream of a database's copy some records of its source's. They must follow each other,
// and lead on from has, the position of the copy, or else replace what the copy has. It also returns the position after them.
func EventCopy(has Capture, events []StoredEvent) (Changes, Capture) {
	var c Changes
	add := func(o *op) {
		c.Ops = appendOp(c.Ops, o)
		c.Count++
		has.apply(o, nil)
	}
	if first := events[0]; first.At != has.End {
		add(&op{code: opSetCapture, capture: Capture{has.Mode, first.At.Number, first.At, first.Head().Offset}})
	}
	for _, e := range events {
		add(&op{code: opAppendEvent, event: e.Record})
	}
	return c, has
}

// EmptyEventCopy is EventCopy for a source that has no record left.
func EmptyEventCopy(source Capture) (Changes, Capture) {
	source.First = source.End.Number
	return Changes{Ops: appendOp(nil, &op{code: opSetCapture, capture: source}), Count: 1}, source
}
