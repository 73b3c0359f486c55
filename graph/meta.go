package graph

import (
	"github.com/hivellm/nexus/graph/internal/recordkey"
)

// Reader reads the records of one database. Spaces of stores, snapshots and batches in package store implement it.
type Reader interface {
	// Read returns a copy of a record, and whether it exists.
	Read(kind recordkey.Kind, suffix []byte) ([]byte, bool, error)
	// Scan calls fn for the records of a kind, in order, starting at a suffix. The slices are only valid during the
	// call.
	Scan(kind recordkey.Kind, from []byte, fn func(suffix, value []byte) error) error
}

// Writer writes the records of one database, and copies what it keeps. store.BatchSpace implements it.
type Writer interface {
	Set(kind recordkey.Kind, suffix, value []byte)
	Delete(kind recordkey.Kind, suffix []byte)
}

// LoadMeta reads the meta record of a database, or returns the zero Meta if there is none.
func LoadMeta(r Reader) (Meta, error) {
	record, found, err := r.Read(recordkey.Meta, nil)
	if err != nil || !found {
		return Meta{}, err
	}
	return decodeMeta(record)
}

// WriteMeta writes only the meta record of a database, without the rest of a version.
func WriteMeta(w Writer, m Meta) { w.Set(recordkey.Meta, nil, appendMeta(nil, m)) }

// appendMeta appends the meta record (docs/specs/records.md).
func appendMeta(dst []byte, m Meta) []byte {
	format := m.format()
	dst = appendArray(append(dst, format), metaFields[format])
	for _, n := range m.figures() {
		dst = appendUint(dst, *n)
	}
	dst = append(append(dst, 0xc4, byte(len(m.Digest))), m.Digest[:]...)
	if format >= expiryMetaFormat {
		dst = appendUint(appendUint(appendUint(dst, uint64(m.Expiry.Rules)), m.Expiry.pauseNumber()), uint64(m.Expiry.DueMs))
	}
	if format == captureMetaFormat {
		dst = appendCapture(dst, m.Capture)
	}
	return dst
}

// The first byte of a meta record that also has the state of expiry, and of one that has the position of a stream after that.
const expiryMetaFormat, captureMetaFormat = 2, 3

// metaFields has the number of fields of each format.
var metaFields = [...]int{recordFormat: 10, expiryMetaFormat: 13, captureMetaFormat: 18}

// format returns the lowest format that has all fields which are set.
func (m *Meta) format() byte {
	switch {
	case m.Capture != Capture{}:
		return captureMetaFormat
	case m.Expiry != Expiry{}:
		return expiryMetaFormat
	}
	return recordFormat
}

func (m *Meta) figures() [9]*uint64 {
	return [...]*uint64{
		&m.Stamp.Term, &m.Stamp.Sequence, &m.NextNode, &m.NextRelationship, &m.NextSchema,
		&m.Nodes, &m.Relationships, &m.Bytes, &m.SchemaVersion,
	}
}

func decodeMeta(record []byte) (Meta, error) {
	var m Meta
	r := frameReader{rest: record}
	format := r.byte()
	fields := r.array()
	for _, n := range m.figures() {
		*n = r.uint()
	}
	if r.bad || len(r.rest) < 2+len(m.Digest) || r.byte() != 0xc4 || r.byte() != byte(len(m.Digest)) {
		return Meta{}, malformed("meta record")
	}
	m.Digest, r.rest = Digest(r.rest), r.rest[len(m.Digest):]
	if format >= expiryMetaFormat {
		m.Expiry.Rules = r.uint32()
		r.bad = !m.Expiry.setPauseNumber(r.uint()) || r.bad
		m.Expiry.DueMs = int64(r.uint())
	}
	if format == captureMetaFormat {
		m.Capture = r.capture()
	}
	if r.bad || len(r.rest) > 0 || m.Expiry.DueMs < 0 || format != m.format() || fields != metaFields[format] {
		return Meta{}, malformed("meta record")
	}
	return m, nil
}
