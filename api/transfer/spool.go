package transfer

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"

	"github.com/hivellm/nexus/api/transfer/record"
	"github.com/hivellm/nexus/api/transfer/step"
)

// spool holds the batches of a whole import in a file, so that its input need not be parsed twice. Only the process that wrote
// the file reads it. Each batch is its length, its checksum and its bytes.
type spool struct {
	file    io.ReadWriteSeeker
	room    int64
	batches int
	open    *batch
	buffer  []byte
}

const spoolHead = 8

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// add adds a record, and reports whether there was room for it.
func (s *spool) add(e entry, stepSize int) bool {
	full := s.open
	s.open = full.add(e, stepSize)
	return s.open == full || s.write(full)
}

func (s *spool) write(b *batch) bool {
	out := append(s.buffer[:0], make([]byte, spoolHead)...)
	for _, count := range []int{len(b.files), len(b.records), len(b.ends)} {
		out = binary.AppendUvarint(out, uint64(count))
	}
	for _, name := range b.files {
		out = append(binary.AppendUvarint(out, uint64(len(name))), name...)
	}
	for _, r := range b.records {
		kind := uint64(r.file)<<4 | uint64(r.kind)<<2
		if r.merges {
			kind |= 1
		}
		if r.whole {
			kind |= 2
		}
		out = binary.AppendUvarint(binary.AppendUvarint(binary.AppendUvarint(out, uint64(r.line)), uint64(r.id)), kind)
	}
	for _, end := range b.ends {
		out = binary.AppendUvarint(out, uint64(end))
	}
	out = append(out, b.builder.Records()...)
	binary.LittleEndian.PutUint32(out, uint32(len(out)-spoolHead))
	binary.LittleEndian.PutUint32(out[4:], crc32.Checksum(out[spoolHead:], castagnoli))
	s.buffer = out
	s.batches++
	s.room -= int64(len(out))
	if s.room < 0 {
		return false
	}
	_, err := s.file.Write(out)
	return err == nil
}

// replay sends the batches in order. The open one is the last.
func (s *spool) replay(ctx context.Context, send func(*batch)) error {
	_, err := s.file.Seek(0, io.SeekStart)
	for i := 0; i < s.batches && err == nil && ctx.Err() == nil; i++ {
		var b *batch
		if b, err = s.read(); err == nil {
			send(b)
		}
	}
	if err != nil {
		return fmt.Errorf("read the checked steps from their temporary file: %w", err)
	}
	if ctx.Err() == nil {
		s.open.last = true
		send(s.open)
	}
	return context.Cause(ctx)
}

func (s *spool) read() (*batch, error) {
	var head [spoolHead]byte
	if _, err := io.ReadFull(s.file, head[:]); err != nil {
		return nil, err
	}
	size := int(binary.LittleEndian.Uint32(head[:]))
	if size > cap(s.buffer) {
		return nil, errSpoolDamaged
	}
	in := make([]byte, size)
	if _, err := io.ReadFull(s.file, in); err != nil {
		return nil, err
	}
	if crc32.Checksum(in, castagnoli) != binary.LittleEndian.Uint32(head[4:]) || size == 0 {
		return nil, errSpoolDamaged
	}
	next := func() uint64 {
		n, size := binary.Uvarint(in)
		in = in[size:]
		return n
	}
	b := &batch{files: make([]string, next()), records: make([]place, next()), ends: make([]node, next())}
	for i := range b.files {
		size := next()
		b.files[i] = string(in[:size])
		in = in[size:]
	}
	for i := range b.records {
		line := next()
		id := next()
		kind := next()
		b.records[i] = place{int(line), record.ID(id), int32(kind >> 4), record.Kind(kind >> 2 & 3), kind&1 != 0, kind&2 != 0}
	}
	for i := range b.ends {
		b.ends[i] = node(next())
	}
	b.builder = step.BuilderOf(in)
	return b, nil
}

var errSpoolDamaged = errors.New("it is damaged")
