package graph

import (
	"bytes"
	"encoding/binary"

	"golang.org/x/crypto/blake2b"
)

// The digest covers a whole record, so hashing an embedding again is most of what a small change beside it costs. A record in memory
// therefore keeps the state of its hash after its last large value. The next record of that entity inherits the state if it has the
// same bytes up to there. Properties are sorted by name: beside "embedding", a change of "views" resumes, and one of "count" does not.

// savedHash is the state of an entity's hash after a large value, or zeros. It is a part of its largeRecord's data.
type savedHash []byte

// The offsets in a savedHash. It begins with the marshalled hash without its buffer: a magic text, the chaining value, the counter and
// the size.
const (
	savedBuffered   = len("b2b") + 64 + 16 + 1 // how many of the value's last bytes were in the buffer
	savedEnd        = savedBuffered + 1        // where the value ends in the record
	savedProperties = savedEnd + 4             // how many follow the value
	savedHashBytes  = savedProperties + 4
)

// savedBytesFor returns the size of the savedHash of a record with a length.
func savedBytesFor(length int) int {
	if length <= maxUnsplitBytes {
		return 0
	}
	return savedHashBytes
}

func (l *largeRecord) saved() savedHash {
	return l.data[l.properties*directoryEntryBytes:][:l.savedBytes]
}

// end returns the length of the record's part that is hashed; 0 if nothing is saved.
func (s savedHash) end() int {
	if len(s) == 0 {
		return 0
	}
	return int(binary.LittleEndian.Uint32(s[savedEnd:]))
}

// buffered returns the bytes that the saved hash has taken, but does not include yet.
func (l *largeRecord) buffered() []byte {
	s := l.saved()
	return l.record()[s.end()-int(s[savedBuffered]) : s.end()]
}

// inherit takes the saved hash of the entity's record before, if it holds for this one.
func (l *largeRecord) inherit(before *largeRecord) {
	if end := before.saved().end(); end > 0 && bytes.HasPrefix(l.record(), before.record()[:end]) {
		copy(l.saved(), before.saved())
	}
}

// sameLargeValues reports whether the hashes of two settled records show that they are equal up to the end of
// their last large values.
func sameLargeValues(a, b *largeRecord) bool {
	return a.saved().end() > 0 && bytes.Equal(a.saved(), b.saved()) && bytes.Equal(a.buffered(), b.buffered())
}

// save notes the state of the hash in a record. It has just taken a large value, which rest follows.
func (d *digester) save(l *largeRecord, rest propertyScan) {
	state, err := d.hash.MarshalBinary()
	mustHash(err)
	s := l.saved()
	copy(s, state)
	s[savedBuffered] = state[len(state)-1]
	binary.LittleEndian.PutUint32(s[savedEnd:], uint32(len(l.record())-len(rest.rest)))
	binary.LittleEndian.PutUint32(s[savedProperties:], uint32(rest.left))
}

// resume puts the hash into the state that a record has, and returns the properties after that. It uses the memory of scratch.
func (d *digester) resume(l *largeRecord, scratch []byte) (propertyScan, []byte) {
	s := l.saved()
	scratch = append(append(scratch[:0], s[:savedBuffered]...), make([]byte, blake2b.BlockSize+1)...)
	mustHash(d.hash.UnmarshalBinary(scratch))
	d.hash.Write(l.buffered())
	return propertyScan{l.record()[s.end():], int(binary.LittleEndian.Uint32(s[savedProperties:]))}, scratch[:0]
}
