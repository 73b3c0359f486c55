package logstore

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"slices"

	"github.com/hashicorp/go-msgpack/v2/codec"
	hraft "github.com/hashicorp/raft"
)

// A stored entry is the entry as raft-boltdb encodes it, followed by a seal:
//
//	term, term of the entry before it (8 bytes each, big endian; 0 if there was none)
//	CRC-32C of the encoded entry
//	CRC-32C of the index and the seal up to here
//	"nxs1"
//
// Releases without seals ignore what follows the entry. On all nodes the same index and term is the same entry, so the terms
// tell which entry belongs here if it is unreadable, and which one comes before it.
const sealBytes = 8 + 8 + 4 + 4 + len(sealMark)

const sealMark = "nxs1"

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// format is the encoding of raft-boltdb. It is shared because creating it costs more than using it.
var format = newFormat()

func newFormat() *codec.MsgpackHandle {
	handle := new(codec.MsgpackHandle)
	handle.TimeNotBuiltin = true
	return handle
}

// Damage is a log entry that fails its check.
type Damage struct {
	Index uint64
	Term  uint64 // term of the entry that belongs there; 0 if unknown
}

// Error implements error.
func (d *Damage) Error() string {
	return fmt.Sprintf("entry %d of the raft log fails its checksum", d.Index)
}

// Encode encodes an entry as it is stored and sent, but without the seal.
func Encode(entry *hraft.Log) ([]byte, error) { return encodeIn(nil, entry) }

// storedBytes is room for a sealed entry.
func storedBytes(entry *hraft.Log) int {
	return len(entry.Data) + len(entry.Extensions) + encodedOverhead + sealBytes
}

// encodeIn is Encode that overwrites room, if that is large enough.
func encodeIn(room []byte, entry *hraft.Log) ([]byte, error) {
	encoded := slices.Grow(room[:0], storedBytes(entry))
	if err := codec.NewEncoderBytes(&encoded, format).Encode(entry); err != nil {
		return nil, fmt.Errorf("encode log entry %d: %w", entry.Index, err)
	}
	return encoded, nil
}

// encodedOverhead is room for the field names and numbers around an entry's data.
const encodedOverhead = 128

// Decode reads the result of Encode. Extra bytes are an error.
func Decode(encoded []byte, into *hraft.Log) error {
	decoder := codec.NewDecoderBytes(encoded, format)
	if err := decoder.Decode(into); err != nil {
		return fmt.Errorf("decode a log entry: %w", err)
	}
	if decoder.NumBytesRead() != len(encoded) {
		return errors.New("decode a log entry: unexpected bytes after it")
	}
	return nil
}

// seal holds the two terms of an entry's seal.
type seal struct{ term, before uint64 }

// sealEntry returns an entry as it is stored, after one of the given term. It overwrites room, if that is large enough.
func sealEntry(room []byte, entry *hraft.Log, before uint64) ([]byte, error) {
	encoded, err := encodeIn(room, entry)
	if err != nil {
		return nil, err
	}
	return appendSeal(encoded, entry.Index, seal{entry.Term, before}), nil
}

// appendSeal appends the seal to an encoded entry. It does not change the entry, which the library sends as it is.
func appendSeal(encoded []byte, index uint64, s seal) []byte {
	sum := crc32.Checksum(encoded, castagnoli)
	at := len(encoded)
	encoded = binary.BigEndian.AppendUint64(encoded, s.term)
	encoded = binary.BigEndian.AppendUint64(encoded, s.before)
	encoded = binary.BigEndian.AppendUint32(encoded, sum)
	encoded = binary.BigEndian.AppendUint32(encoded, sumOfSeal(index, encoded[at:]))
	return append(encoded, sealMark...)
}

func sumOfSeal(index uint64, fields []byte) uint32 {
	sum := crc32.Update(0, castagnoli, binary.BigEndian.AppendUint64(make([]byte, 0, 8), index))
	return crc32.Update(sum, castagnoli, fields)
}

// stored is an entry as it is on the disk, not decoded.
type stored struct {
	encoded []byte
	seal    seal // zero if sealed is false
	sealed  bool // it has a valid seal
	whole   bool // the entry matches its seal
}

// openSeal splits a stored value into entry and seal, and checks both.
func openSeal(index uint64, value []byte) stored {
	at := len(value) - sealBytes
	if at < 0 || string(value[len(value)-len(sealMark):]) != sealMark {
		return stored{encoded: value}
	}
	fields := value[at : len(value)-4-len(sealMark)]
	if binary.BigEndian.Uint32(value[len(value)-4-len(sealMark):]) != sumOfSeal(index, fields) {
		return stored{encoded: value}
	}
	encoded := value[:at]
	return stored{encoded: encoded, sealed: true,
		seal:  seal{term: binary.BigEndian.Uint64(fields), before: binary.BigEndian.Uint64(fields[8:])},
		whole: binary.BigEndian.Uint32(fields[16:]) == crc32.Checksum(encoded, castagnoli)}
}

// read decodes a stored value. Without a valid seal it must be exactly one entry, as earlier releases wrote it: a
// damaged seal leaves extra bytes.
func (s stored) read(index uint64, into *hraft.Log) error {
	if s.sealed && !s.whole {
		return &Damage{Index: index, Term: s.seal.term}
	}
	if err := Decode(s.encoded, into); err != nil || into.Index != index {
		return &Damage{Index: index, Term: s.seal.term}
	}
	return nil
}

// term returns the term of a stored entry, or 0 if it is unreadable.
func (s stored) term(index uint64) uint64 {
	if s.sealed {
		return s.seal.term
	}
	var entry hraft.Log
	if s.read(index, &entry) != nil {
		return 0
	}
	return entry.Term
}
