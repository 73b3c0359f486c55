package graph

import (
	"encoding/binary"
	"math/bits"

	"github.com/hivellm/nexus/graph/internal/recordkey"
	"github.com/hivellm/nexus/graph/value"
)

// maxCopiedBytes is the size above which a value is hashed where it is.
const maxCopiedBytes = 128

// digester hashes records, with names as text. Only one goroutine may use it.
type digester struct {
	hash   resumableHash
	buffer []byte
	sum    [16]byte
}

func newDigester() digester { return digester{hash: newHash()} }

// node hashes a node's record. If large is not nil, it has that record, is private, and keeps a part of the work (digestresume.go).
func (d *digester) node(g *Graph, id NodeID, record []byte, large *largeRecord) Digest {
	b := d.begin(recordkey.Node, uint64(id))
	labels := scanLabels(record)
	b = appendArray(append(b, 0x92), labels.left)
	for l, ok := labels.next(); ok; l, ok = labels.next() {
		b = d.appendName(b, g.LabelName(l))
	}
	return d.finish(d.properties(g, b, labels.rest, large))
}

// relationship is node for a relationship.
func (d *digester) relationship(g *Graph, id RelationshipID, r Relationship, properties []byte, large *largeRecord) Digest {
	b := append(d.begin(recordkey.Relationship, uint64(id)), 0x94)
	b = value.AppendEncodedString(b, g.TypeName(r.Type))
	b = appendUint(appendUint(b, uint64(r.Start)), uint64(r.End))
	return d.finish(d.properties(g, b, properties, large))
}

// schema hashes the record of an index or constraint, which already contains names as text.
func (d *digester) schema(id uint64, record []byte) Digest {
	b := d.begin(recordkey.Schema, id)
	return d.finish(append(b[:len(b)-1], record...))
}

// state hashes a state record. The length of its name stands in place of an id.
func (d *digester) state(name, text string) Digest {
	return d.finish(append(append(d.begin(recordkey.State, uint64(len(name))), name...), text...))
}

// begin begins the input of a hash: kind, id, format. It returns what has not been hashed yet.
func (d *digester) begin(kind recordkey.Kind, id uint64) []byte {
	mustHash(d.hash.UnmarshalBinary(keyedStates[kind]))
	b := binary.BigEndian.AppendUint64(d.buffer[:0], id)
	return append(b, recordFormat)
}

func (d *digester) properties(g *Graph, b, properties []byte, large *largeRecord) []byte {
	s := scanProperties(properties)
	b = appendMap(b, s.left)
	if large != nil && large.saved().end() > 0 {
		s, b = d.resume(large, b)
	}
	for p, ok := s.next(); ok; p, ok = s.next() {
		b = d.appendName(b, g.PropertyKeyName(p.key))
		if len(p.value) <= maxCopiedBytes {
			b = append(b, p.value...)
			continue
		}
		d.hash.Write(b)
		d.hash.Write(p.value)
		b = b[:0]
		if large != nil && len(p.value) > maxUnsplitBytes {
			d.save(large, s)
		}
	}
	return b
}

// appendName keeps the buffer small, since the names of one record may be thousands of times as long as the record.
func (d *digester) appendName(b []byte, name string) []byte {
	if len(b) > MaxNameBytes {
		d.hash.Write(b)
		b = b[:0]
	}
	return value.AppendEncodedString(b, name)
}

func (d *digester) finish(b []byte) Digest {
	d.buffer = b
	d.hash.Write(b)
	return Digest(d.hash.Sum(d.sum[:0]))
}

// add returns the sum of two digests modulo 2^128.
func (d Digest) add(o Digest) Digest {
	low, carry := bits.Add64(d.low(), o.low(), 0)
	high, _ := bits.Add64(d.high(), o.high(), carry)
	return digestOf(high, low)
}

// subtract returns the difference of two digests modulo 2^128.
func (d Digest) subtract(o Digest) Digest {
	low, borrow := bits.Sub64(d.low(), o.low(), 0)
	high, _ := bits.Sub64(d.high(), o.high(), borrow)
	return digestOf(high, low)
}

// Plus returns the digest of the records of d and o together.
func (d Digest) Plus(o Digest) Digest { return d.add(o) }

// Minus returns the digest of the records of d without those of o.
func (d Digest) Minus(o Digest) Digest { return d.subtract(o) }

func (d Digest) high() uint64 { return binary.BigEndian.Uint64(d[:8]) }
func (d Digest) low() uint64  { return binary.BigEndian.Uint64(d[8:]) }

func digestOf(high, low uint64) (d Digest) {
	binary.BigEndian.PutUint64(d[:8], high)
	binary.BigEndian.PutUint64(d[8:], low)
	return d
}
