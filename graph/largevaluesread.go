package graph

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"iter"

	"github.com/hivellm/nexus/graph/internal/recordkey"
)

// joinRecord appends the whole record of an untrusted split one, and returns the number of its large values. valueOf returns nil for
// a value that is missing.
func joinRecord(dst, split []byte, valueOf func(PropertyKey) ([]byte, error)) (whole []byte, values int, err error) {
	places := frameReader{rest: split[1:]}
	numbers := places.array()
	body := places
	for i := 0; i < numbers && !body.bad; i++ {
		body.uint()
	}
	if body.bad || numbers%2 != 0 {
		return nil, 0, malformed("split record")
	}
	for range numbers / 2 {
		key := PropertyKey(places.uint32())
		gap := places.uint()
		large, err := valueOf(key)
		if err != nil {
			return nil, 0, err
		}
		if places.bad || len(large) == 0 || gap > uint64(len(body.rest)) || len(dst)+len(large) > maxStoredRecordBytes {
			return nil, 0, malformed("split record without its value")
		}
		dst = append(append(dst, body.rest[:gap]...), large...)
		body.rest = body.rest[gap:]
	}
	return append(dst, body.rest...), numbers / 2, nil
}

// readEntity returns the whole record of a node or relationship.
func readEntity(r Reader, entity EntityKind, id uint64) (record []byte, found bool, err error) {
	recordKind, valueKind := storeKinds(entity)
	record, found, err = r.Read(recordKind, recordkey.AppendID(nil, id))
	if err != nil || !found || !isSplit(record) {
		return record, found, err
	}
	record, _, err = joinRecord(nil, record, func(key PropertyKey) ([]byte, error) {
		large, _, err := r.Read(valueKind, appendValueSuffix(nil, id, key))
		return large, err
	})
	return record, err == nil, err
}

// wholeRecords is a Reader whose scans of nodes and relationships return whole records.
type wholeRecords struct{ Reader }

// Scan implements Reader. From the first split record on, it scans the values beside the records: both are sorted by id.
func (r wholeRecords) Scan(kind recordkey.Kind, from []byte, fn func(suffix, value []byte) error) error {
	values := valueScan{reader: r.Reader, kind: recordkey.NodeValue, stop: func() {}}
	if kind == recordkey.Relationship {
		values.kind = recordkey.RelationshipValue
	} else if kind != recordkey.Node {
		return r.Reader.Scan(kind, from, fn)
	}
	defer func() { values.stop() }()
	return r.Reader.Scan(kind, from, func(suffix, record []byte) (err error) {
		if isSplit(record) {
			if record, err = values.join(suffix, record); err != nil {
				return err
			}
		}
		return fn(suffix, record)
	})
}

// valueScan reads the large values of entities with rising ids.
type valueScan struct {
	reader Reader
	kind   recordkey.Kind
	next   func() (suffix, large []byte, ok bool)
	stop   func()
	err    error

	suffix, large []byte // the first value that is not taken yet; nil at the end
	// taken has the values of the current entity, within buffer.
	taken         map[PropertyKey][]byte
	buffer, whole []byte
}

var errScanStopped = errors.New("the scan was stopped")

func (s *valueScan) start(id []byte) {
	s.taken = map[PropertyKey][]byte{}
	s.next, s.stop = iter.Pull2(func(yield func(suffix, large []byte) bool) {
		s.err = s.reader.Scan(s.kind, id, func(suffix, large []byte) error {
			if !yield(suffix, large) {
				return errScanStopped
			}
			return nil
		})
	})
	s.suffix, s.large, _ = s.next()
}

// join returns the whole record of a split one, valid until the next call.
func (s *valueScan) join(id, split []byte) ([]byte, error) {
	if s.next == nil {
		s.start(bytes.Clone(id))
	}
	clear(s.taken)
	s.buffer = s.buffer[:0]
	for len(s.suffix) == valueSuffixBytes && bytes.HasPrefix(s.suffix, id) && len(s.buffer) <= maxStoredRecordBytes {
		s.buffer = append(s.buffer, s.large...)
		s.taken[PropertyKey(binary.BigEndian.Uint32(s.suffix[8:]))] = s.buffer[len(s.buffer)-len(s.large):]
		s.suffix, s.large, _ = s.next()
	}
	whole, values, err := joinRecord(s.whole[:0], split, func(key PropertyKey) ([]byte, error) { return s.taken[key], nil })
	if err == nil && values != len(s.taken) {
		err = malformed("a large value without its record")
	}
	s.whole = whole
	return whole, cmp.Or(s.err, err)
}
