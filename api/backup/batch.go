package backup

import (
	"errors"
	"io"

	"github.com/hivellm/nexus/fsm"
)

// Batch builds a file of the log archive in memory, for an Archiver or a backup target. The zero value is empty.
type Batch struct {
	// First and Last are the indexes of its entries; zero while it is empty.
	First, Last uint64

	file, pairs []byte
}

// Add appends the entry after Last.
func (b *Batch) Add(entry *fsm.Entry) {
	if b.First == 0 {
		b.First = entry.Index
		b.file = []byte(archiveMagic)
	}
	b.Last, b.pairs = entry.Index, appendEntry(b.pairs, entry)
	if len(b.pairs) >= maxChunkBytes {
		b.endFrame()
	}
}

// inFrame reports whether the last frame is incomplete.
func (b *Batch) inFrame() bool { return len(b.pairs) > 0 }

func (b *Batch) reset() { *b = Batch{pairs: b.pairs[:0]} }

func (b *Batch) endFrame() {
	if b.inFrame() {
		b.file = appendFrame(b.file, frameEntries, compressor().EncodeAll(b.pairs, nil))
		b.pairs = b.pairs[:0]
	}
}

// Size returns about how many bytes the file has.
func (b *Batch) Size() int { return len(b.file) + len(b.pairs) }

// Bytes returns the file. It is valid until the next Add.
func (b *Batch) Bytes() []byte {
	b.endFrame()
	return b.file
}

// ReadBatch visits the entries first to last of a file that a Batch has built. The error wraps ErrDamaged if it lacks any.
func ReadBatch(in io.Reader, first, last uint64, visit func(*fsm.Entry) error) error {
	next := first
	err := readArchiveFile(in, first, func(entry *fsm.Entry) error {
		next++
		return visit(entry)
	})
	if errors.Is(err, errCutOff) && next > last {
		return nil
	}
	return err
}
