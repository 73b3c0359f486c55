package backup

import (
	"bufio"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"hash"
	"hash/crc32"
	"io"
	"slices"
	"sync"

	"github.com/klauspost/compress/zstd"
)

// The first bytes of the two kinds of files. The last one is the version of the format.
const (
	backupMagic  = "NXBACKUP\x01"
	archiveMagic = "NXLOGARC\x01"
)

// frameKind is the first byte of a frame.
type frameKind byte

const (
	frameHeader    frameKind = 'H'
	frameChunk     frameKind = 'C'
	frameReference frameKind = 'R'
	frameEntries   frameKind = 'L'
	frameEnd       frameKind = 'E'
)

const (
	framePrefix = 1 + 4 + crc32.Size // kind, length, and the checksum of both
	// maxFrameBytes bounds a frame, compressed or not. It is far above a full chunk with the largest record or entry added.
	maxFrameBytes = 32 << 20
)

var (
	// ErrDamaged is wrapped by the errors of a file that is not what was written.
	ErrDamaged = errors.New("damaged")
	errCutOff  = fmt.Errorf("%w: it ends too early", ErrDamaged)
)

func damaged(format string, args ...any) error {
	return fmt.Errorf("%w: %s", ErrDamaged, fmt.Sprintf(format, args...))
}

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

func appendFrame(to []byte, kind frameKind, body []byte) []byte {
	start := len(to)
	to = binary.BigEndian.AppendUint32(append(to, byte(kind)), uint32(len(body)))
	to = binary.BigEndian.AppendUint32(to, crc32.Checksum(to[start:], castagnoli))
	return binary.BigEndian.AppendUint32(append(to, body...), crc32.Checksum(body, castagnoli))
}

// frameReader reads and checks frames.
type frameReader struct {
	in     *bufio.Reader
	offset int64
	sum    hash.Hash // of the bodies before the end
	buffer []byte
}

func newFrameReader(in io.Reader, magic string) (*frameReader, error) {
	r := &frameReader{in: bufio.NewReader(in), sum: sha256.New()}
	version := len(magic) - 1
	switch found, err := r.read(len(magic)); {
	case err != nil:
		return nil, err
	case string(found[:version]) != magic[:version]:
		return nil, fmt.Errorf("%w, or another kind of file: it does not begin with %s", ErrDamaged, magic[:version])
	case found[version] != magic[version]:
		return nil, fmt.Errorf("%w, or written by a later release: its format is %d", ErrDamaged, found[version])
	}
	return r, nil
}

// next returns the next frame, whose body is valid until the next call.
func (r *frameReader) next() (frameKind, []byte, error) {
	prefix, err := r.checked(framePrefix - crc32.Size)
	if err != nil {
		return 0, nil, err
	}
	kind := frameKind(prefix[0])
	length := binary.BigEndian.Uint32(prefix[1:])
	if length > maxFrameBytes {
		return 0, nil, damaged("a frame of %d bytes", length)
	}
	body, err := r.checked(int(length))
	if kind != frameEnd {
		r.sum.Write(body)
	}
	return kind, body, err
}

// checked reads bytes and the checksum after them.
func (r *frameReader) checked(length int) ([]byte, error) {
	start := r.offset
	data, err := r.read(length + crc32.Size)
	if err != nil {
		return nil, err
	}
	if crc32.Checksum(data[:length], castagnoli) != binary.BigEndian.Uint32(data[length:]) {
		return nil, damaged("the checksum of bytes %d to %d is wrong", start, r.offset-1)
	}
	return data[:length], nil
}

func (r *frameReader) read(length int) ([]byte, error) {
	r.buffer = slices.Grow(r.buffer[:0], length)[:length]
	n, err := io.ReadFull(r.in, r.buffer)
	r.offset += int64(n)
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		err = errCutOff
	}
	return r.buffer, err
}

// The codecs fail only for wrong options, and start no goroutines.
var (
	compressor = sync.OnceValue(func() *zstd.Encoder {
		e, _ := zstd.NewWriter(nil, zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithEncoderCRC(false), zstd.WithEncoderConcurrency(1), zstd.WithWindowSize(maxChunkBytes))
		return e
	})
	decompressor = sync.OnceValue(func() *zstd.Decoder {
		d, _ := zstd.NewReader(nil, zstd.WithDecoderMaxMemory(maxFrameBytes), zstd.WithDecoderConcurrency(1))
		return d
	})
)

// appendPair appends two byte strings, each after its length.
func appendPair(to, key, value []byte) []byte {
	to = append(binary.AppendUvarint(to, uint64(len(key))), key...)
	return append(binary.AppendUvarint(to, uint64(len(value))), value...)
}

// visitPairs reads what appendPair wrote.
func visitPairs(data []byte, visit func(key, value []byte) error) error {
	for len(data) > 0 {
		var pair [2][]byte
		for i := range pair {
			length, used := binary.Uvarint(data)
			if used <= 0 || length > uint64(len(data)-used) {
				return damaged("a record extends beyond its frame")
			}
			pair[i] = data[used : used+int(length)]
			data = data[used+int(length):]
		}
		if err := visit(pair[0], pair[1]); err != nil {
			return err
		}
	}
	return nil
}
