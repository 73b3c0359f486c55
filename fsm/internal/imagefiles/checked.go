package imagefiles

import (
	"encoding/binary"
	"errors"
	"io"

	"github.com/cespare/xxhash/v2"
)

// This file frames a stream with checksums, so that a reader never gets a byte that differs from what was written.
//
// The stream is cut into blocks of blockBytes, each followed by 8 bytes of XXH64 over a label and all data up to there. The last
// block is shorter, and may be empty. So a block that is damaged, missing, moved or from another stream is detected, and so is a
// stream that ends early.

const blockBytes, sumBytes = 128 << 10, 8

// ErrDamaged means that the bytes are not those that a checkedWriter with the same label wrote.
var ErrDamaged = errors.New("a checksum is wrong")

func begin(label string) *xxhash.Digest {
	sum := xxhash.New()
	_, _ = sum.WriteString(label) // never fails
	return sum
}

// checkedWriter writes a stream. Close must follow.
type checkedWriter struct {
	to    io.Writer
	sum   *xxhash.Digest
	block []byte
}

// newCheckedWriter begins a stream that only a reader with the same label accepts.
func newCheckedWriter(to io.Writer, label string) *checkedWriter {
	return &checkedWriter{to: to, sum: begin(label), block: make([]byte, 0, blockBytes+sumBytes)}
}

// Write implements io.Writer.
func (w *checkedWriter) Write(p []byte) (int, error) {
	for rest := p; len(rest) > 0; {
		n := min(len(rest), blockBytes-len(w.block))
		w.block = append(w.block, rest[:n]...)
		rest = rest[n:]
		if len(w.block) == blockBytes {
			if err := w.flush(); err != nil {
				return len(p) - len(rest), err
			}
		}
	}
	return len(p), nil
}

// Close writes the last block. It does not close the destination.
func (w *checkedWriter) Close() error { return w.flush() }

func (w *checkedWriter) flush() error {
	_, _ = w.sum.Write(w.block)
	_, err := w.to.Write(binary.LittleEndian.AppendUint64(w.block, w.sum.Sum64()))
	w.block = w.block[:0]
	return err
}

// checkedReader reads a stream.
type checkedReader struct {
	from         io.Reader
	sum          *xxhash.Digest
	block, valid []byte
	err          error // what follows valid
}

// newCheckedReader reads what a checkedWriter with the same label wrote.
func newCheckedReader(from io.Reader, label string) *checkedReader {
	return &checkedReader{from: from, sum: begin(label), block: make([]byte, blockBytes+sumBytes)}
}

// Read implements io.Reader. The error is ErrDamaged, io.EOF after an intact stream, or that of the source.
func (r *checkedReader) Read(p []byte) (int, error) {
	for len(r.valid) == 0 {
		if r.err != nil {
			return 0, r.err
		}
		r.valid, r.err = r.next()
	}
	n := copy(p, r.valid)
	r.valid = r.valid[n:]
	return n, nil
}

func (r *checkedReader) next() ([]byte, error) {
	n, err := io.ReadFull(r.from, r.block)
	switch {
	case err == io.ErrUnexpectedEOF || err == io.EOF:
		err = io.EOF
	case err != nil:
		return nil, err
	}
	n -= sumBytes
	if n < 0 {
		return nil, ErrDamaged
	}
	_, _ = r.sum.Write(r.block[:n])
	if r.sum.Sum64() != binary.LittleEndian.Uint64(r.block[n:]) {
		return nil, ErrDamaged
	}
	return r.block[:n], err
}
