package logstore

import (
	"encoding/binary"
	"hash/crc32"

	"github.com/hashicorp/raft-wal/segment"
)

// The parts of raft-wal's format, version 0. A segment is a header and frames. Each append is a batch: a frame for every
// entry, a table of all their offsets if the segment is full, and a commit frame with the batch's checksum.
const (
	segmentHeaderBytes = 32
	frameHeaderBytes   = 8 // type 1, unused 3, length or checksum 4
	frameLengthAt      = 4
)

var little = binary.LittleEndian

// frames is what can be read of a segment, up to the first thing that is no frame.
type frames struct {
	content []byte
	entries []int // the offsets of their frames
	batches []batch
}

// batch is one append.
type batch struct {
	begin, commit int // offsets of its first byte and of its commit frame
	table         int // offset of the table's first element; 0 if the segment goes on
	entries       int // in the segment so far
}

func padded(length int) int { return (length + frameHeaderBytes - 1) &^ (frameHeaderBytes - 1) }

func readFrames(content []byte) frames {
	f := frames{content: content}
	var open batch
	for at := segmentHeaderBytes; at+frameHeaderBytes <= len(content); {
		next := at + frameHeaderBytes
		kind, length := content[at], padded(int(little.Uint32(content[at+frameLengthAt:])))
		switch {
		case kind == segment.FrameCommit:
			open.commit = at
			open.entries = len(f.entries)
			f.batches = append(f.batches, open)
			open = batch{begin: next}
			length = 0
		case length > len(content)-next:
			return f
		case kind == segment.FrameEntry:
			f.entries = append(f.entries, at)
		case kind == segment.FrameIndex:
			open.table = next
		default:
			return f
		}
		at = next + length
	}
	return f
}

// value returns the content of the frame of an entry, counted from 0.
func (f frames) value(entry int) []byte {
	at := f.entries[entry]
	return f.content[at+frameHeaderBytes:][:little.Uint32(f.content[at+frameLengthAt:])]
}

// checksum computes what the commit frame of a batch should hold.
func (f frames) checksum(b batch) uint32 {
	return crc32.Checksum(f.content[b.begin:b.commit], castagnoli)
}

func (f frames) whole(b batch) bool {
	return f.checksum(b) == little.Uint32(f.content[b.commit+frameLengthAt:])
}

// listed reports whether the table at an offset leads to an entry.
func (f frames) listed(table, entry int) bool {
	at := table + 4*entry
	return at+4 <= len(f.content) && int(little.Uint32(f.content[at:])) == f.entries[entry]
}
