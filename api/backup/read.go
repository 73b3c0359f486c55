package backup

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"

	"github.com/hivellm/nexus/fsm"
)

// Reader reads a backup, once.
type Reader struct {
	Header Header
	// Records counts those that were read or referred to so far.
	Records uint64
	// Progress is called after each chunk; its error ends the reading. It may be nil.
	Progress func() error

	frames *frameReader
}

// NewReader reads the header of a backup.
func NewReader(in io.Reader) (*Reader, error) {
	frames, err := newFrameReader(in, backupMagic)
	if err != nil {
		return nil, err
	}
	kind, body, err := frames.next()
	if err != nil {
		return nil, err
	}
	r := &Reader{frames: frames}
	if kind != frameHeader || json.Unmarshal(body, &r.Header) != nil {
		return nil, damaged("it has no header")
	}
	return r, nil
}

// chunks visits all chunks and references. It returns nil only if the backup is whole.
func (r *Reader) chunks(visit func(kind frameKind, body []byte) error) error {
	for {
		kind, body, err := r.frames.next()
		switch {
		case err != nil:
			return err
		case kind == frameEnd:
			return r.checkEnd(body)
		case kind != frameChunk && kind != frameReference || len(body) < chunkPrefix:
			return damaged("an unknown frame ends at byte %d", r.frames.offset)
		}
		r.Records += uint64(binary.BigEndian.Uint32(body[sha256.Size:]))
		if err = visit(kind, body); err == nil && r.Progress != nil {
			err = r.Progress()
		}
		if err != nil {
			return err
		}
	}
}

func (r *Reader) checkEnd(sum []byte) error {
	if !bytes.Equal(sum, r.frames.sum.Sum(nil)) {
		return damaged("its SHA-256 is wrong")
	}
	switch _, err := r.frames.in.ReadByte(); {
	case err == nil:
		return damaged("it has trailing data")
	case !errors.Is(err, io.EOF):
		return err
	}
	return nil
}

// Contents says which chunks a backup consists of.
type Contents struct {
	Header Header
	chunks map[chunkID]bool
	// references are the chunks that only an earlier backup holds.
	references map[chunkID]bool
}

// Contents reads the backup as the base of the next one.
func (r *Reader) Contents() (*Contents, error) {
	c := &Contents{Header: r.Header, chunks: map[chunkID]bool{}, references: map[chunkID]bool{}}
	return c, r.chunks(func(kind frameKind, body []byte) error {
		c.chunks[chunkID(body)] = true
		if kind == frameReference {
			c.references[chunkID(body)] = true
		}
		return nil
	})
}

// Check returns a Restore that has read this backup and goes on with its bases. It checks their checksums and that they hold
// every chunk, but unpacks none.
func (c *Contents) Check() *Restore {
	return &Restore{missing: maps.Clone(c.references), checkOnly: true}
}

// Restore collects the records of a backup: Read it, then its base, and so on until nothing is Missing. Records are put before
// the end of their file is checked, so after an error all must be thrown away.
type Restore struct {
	Put fsm.VisitRecord

	missing   map[chunkID]bool // nil before the first Read
	records   []byte
	checkOnly bool
}

// Missing reports whether the base of the last backup is needed.
func (s *Restore) Missing() bool { return len(s.missing) > 0 }

// Read takes what it needs from a backup.
func (s *Restore) Read(r *Reader) error {
	newest := s.missing == nil
	if newest {
		s.missing = map[chunkID]bool{}
	}
	err := r.chunks(func(kind frameKind, body []byte) error {
		switch id := chunkID(body); {
		case !newest && !s.missing[id]:
		case kind == frameReference:
			s.missing[id] = true
		default:
			delete(s.missing, id)
			if !s.checkOnly {
				return s.unpack(id, body[chunkPrefix:])
			}
		}
		return nil
	})
	if err == nil && s.Missing() && r.Header.Base == "" {
		return fmt.Errorf("%w: %d chunks are in none of the backups", ErrDamaged, len(s.missing))
	}
	return err
}

func (s *Restore) unpack(id chunkID, compressed []byte) (err error) {
	if s.records, err = decompressor().DecodeAll(compressed, s.records[:0]); err != nil || sha256.Sum256(s.records) != id {
		return damaged("chunk %x does not match its hash", id[:8])
	}
	return visitPairs(s.records, s.Put)
}
