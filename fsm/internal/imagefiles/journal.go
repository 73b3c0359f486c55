package imagefiles

import (
	"bufio"
	"encoding/binary"
	"io"
	"iter"

	"github.com/cespare/xxhash/v2"

	"github.com/hivellm/nexus/graph"
)

// entry is one write in a journal. It begins with the words below, of 8 bytes each. Then come its strings, each after its length
// as a varint, and its operations.
type entry []byte

const (
	wordChecksum = iota // of the file's name and the rest of the entry
	wordLength
	wordBaseTerm
	wordBaseSequence
	wordTerm
	wordSequence
	wordOperations
	wordStrings
	headerBytes = 8 * iota
)

func (e entry) word(i int) uint64 { return binary.LittleEndian.Uint64(e[8*i:]) }

func (e entry) base() graph.VersionID {
	return graph.VersionID{Term: e.word(wordBaseTerm), Sequence: e.word(wordBaseSequence)}
}

func (e entry) stamp() graph.VersionID {
	return graph.VersionID{Term: e.word(wordTerm), Sequence: e.word(wordSequence)}
}

func (e entry) checksum(name string) uint64 { return xxhash.Sum64String(name) ^ xxhash.Sum64(e[8:]) }

func (e entry) seal(name string) { binary.LittleEndian.PutUint64(e, e.checksum(name)) }

// appendEntry appends an entry that is not sealed yet.
func appendEntry(dst []byte, c graph.Changes) []byte {
	start := len(dst)
	for _, word := range [...]uint64{0, 0, c.Base.Term, c.Base.Sequence, c.Stamp.Term, c.Stamp.Sequence, uint64(c.Count), uint64(len(c.Strings))} {
		dst = binary.LittleEndian.AppendUint64(dst, word)
	}
	for _, s := range c.Strings {
		dst = append(binary.AppendUvarint(dst, uint64(len(s))), s...)
	}
	dst = append(dst, c.Ops...)
	binary.LittleEndian.PutUint64(dst[start+8*wordLength:], uint64(len(dst)-start))
	return dst
}

func (e entry) changes() graph.Changes {
	c := graph.Changes{Base: e.base(), Stamp: e.stamp(), Count: int(e.word(wordOperations)), Strings: make([]string, e.word(wordStrings))}
	rest := e[headerBytes:]
	for i := range c.Strings {
		n, width := binary.Uvarint(rest)
		c.Strings[i] = string(rest[width:][:n])
		rest = rest[width:][n:]
	}
	c.Ops = rest
	return c
}

// readEntries returns the entries of a file up to the first one that is torn, damaged or unreadable.
func readEntries(file io.Reader, name string) iter.Seq[entry] {
	return func(yield func(entry) bool) {
		for from := bufio.NewReaderSize(file, 64<<10); ; {
			header, err := from.Peek(headerBytes)
			if err != nil {
				return
			}
			length := entry(header).word(wordLength)
			if length < headerBytes || length > maxQueuedBytes {
				return
			}
			e := make(entry, length)
			if _, err := io.ReadFull(from, e); err != nil || e.word(wordChecksum) != e.checksum(name) || !yield(e) {
				return
			}
		}
	}
}
