package graph

import (
	"encoding/binary"
	"errors"

	"github.com/hivellm/nexus/graph/internal/recordkey"
)

// The store pays for each key in every compaction, and a bulk write has thousands of small events. So consecutive records share one
// value, a bundle (docs/specs/records.md#events).
//
// Invariants:
//   - A bundle's key is the number of its last record. A scan from any number therefore begins at the bundle that has it.
//   - A bundle has records of only one write. Trimming ends between two writes, so deleting a range of keys deletes exactly its records.
//
// An example: one write has the records 5 to 7, and the next 8 and 9. Their keys are 7 and 9. A reader at 6 finds the key 7, and passes
// over record 5. Trimming the first write deletes the keys below 8.

// maxBundleBytes is the size from which a bundle takes no further record.
const maxBundleBytes = 16 << 10

// bundlePrefix is the length of the format byte, the first number and the hash before it.
const bundlePrefix = 1 + 8 + 8

// StoredEvent is a record of a stream: an event, or a piece of a large one.
type StoredEvent struct {
	At     Cursor
	Record []byte
}

func (o *Output) writeEvents(w Writer) {
	var bundle []byte
	for i, e := range o.log.events {
		if len(bundle) == 0 {
			bundle = binary.BigEndian.AppendUint64(append(bundle, recordFormat), e.At.Number)
			bundle = binary.BigEndian.AppendUint64(bundle, e.At.Hash)
		}
		bundle = append(binary.AppendUvarint(bundle, uint64(len(e.Record))), e.Record...)
		rest := o.log.events[i+1:]
		if len(rest) == 0 || len(bundle) >= maxBundleBytes || rest[0].At.Number != e.At.Number+1 || rest[0].Head().Back == 0 {
			w.Set(recordkey.Event, recordkey.AppendID(nil, e.At.Number), bundle)
			bundle = bundle[:0]
		}
	}
}

// ScanEvents visits the records of a database from a number on. A Record is valid only during the call. The caller must stop at the
// End of an applied version: a write in parts stores its records before it takes effect.
func ScanEvents(r Reader, from uint64, visit func(StoredEvent) error) error {
	return r.Scan(recordkey.Event, recordkey.AppendID(nil, from), func(suffix, bundle []byte) error {
		last, err := recordkey.DecodeID(suffix)
		if err != nil || len(bundle) <= bundlePrefix || bundle[0] != recordFormat {
			return malformed("the events up to %x", suffix)
		}
		at := Cursor{binary.BigEndian.Uint64(bundle[1:]), binary.BigEndian.Uint64(bundle[9:])}
		for rest := bundle[bundlePrefix:]; len(rest) > 0 || at.Number <= last; {
			size, n := binary.Uvarint(rest)
			if n <= 0 || size == 0 || size > uint64(len(rest)-n) || at.Number > last {
				return malformed("the events up to %x", suffix)
			}
			record := rest[n:][:size]
			if at.Number >= from {
				if err := visit(StoredEvent{at, record}); err != nil {
					return err
				}
			}
			rest = rest[n:][size:]
			at = at.After(record)
		}
		return nil
	})
}

// errEventFound ends the scan of ReadEventHead.
var errEventFound = errors.New("the scan has reached a record")

// ReadEventHead returns the head of one record of a database, and whether that record exists.
func ReadEventHead(r Reader, number uint64) (head EventHead, found bool, err error) {
	err = ScanEvents(r, number, func(e StoredEvent) error {
		head = e.Head()
		found = e.At.Number == number
		return errEventFound
	})
	if errors.Is(err, errEventFound) {
		err = nil
	}
	return head, found, err
}
