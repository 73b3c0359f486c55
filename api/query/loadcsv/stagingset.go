package loadcsv

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"sync"
	"syscall"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/codec/input"
	"github.com/hivellm/nexus/tenancy"
)

// StagedSet holds the copies of one statement's files, one after another in a file without a name. It is safe for concurrent use,
// but only one Append or Unpack may run at a time.
type StagedSet struct {
	store  *Staging
	tenant tenancy.ID

	mu     sync.Mutex // guards all below
	file   *os.File   // nil before the first byte
	size   int64
	closed bool
}

// NewSet returns an empty set. The caller must close it.
func (s *Staging) NewSet(tenant tenancy.ID) *StagedSet { return &StagedSet{store: s, tenant: tenant} }

// Append keeps what fill writes. Errors are those of fill, to which the writer returns an *apierror.Error if there is no room.
func (s *StagedSet) Append(fill func(io.Writer) error) (*io.SectionReader, error) {
	start := s.Bytes()
	if err := fill((*appender)(s)); err != nil {
		return nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return io.NewSectionReader(s.file, start, s.size-start), nil
}

// Unpack returns the text of a copy: itself, or what it holds if it is gzip or ZIP. pace is called during that work.
func (s *StagedSet) Unpack(ctx context.Context, address string, copied *io.SectionReader, pace func() error) (*io.SectionReader, error) {
	damaged := func(err error) error {
		if stopped, ok := errors.AsType[*stoppedError](err); ok {
			return stopped.cause
		}
		return stagingFailure(address, err.Error(), "")
	}
	content, packed, err := input.Unpack(io.NewSectionReader(pacedReader{copied, pace}, 0, copied.Size()))
	if err != nil {
		return nil, damaged(err)
	}
	if packed {
		copied, err = s.Append(func(w io.Writer) error { return stagedCopy(ctx, pacedWriter{w, pace}, content, damaged) })
		if err != nil {
			return nil, err
		}
	}
	return copied, nil
}

// stagedText returns a reader of a copy from its beginning, in UTF-8.
func stagedText(copied *io.SectionReader) io.Reader {
	return input.NewReader(io.NewSectionReader(copied, 0, copied.Size()))
}

// Bytes returns the size of all copies, including those that were not completed.
func (s *StagedSet) Bytes() int64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.size
}

// Close frees the copies. Reading one fails from then on.
func (s *StagedSet) Close() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.file != nil && !s.closed {
		s.file.Close() // it has no name, so nothing is lost
		s.store.release(s.tenant, s.size)
	}
	s.closed = true
}

// appender writes to the end of a set.
type appender StagedSet

// Write implements io.Writer.
func (s *appender) Write(p []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return 0, context.Canceled
	}
	if err := s.create(); err != nil {
		return 0, diskError(err)
	}
	if err := s.store.reserve(s.tenant, s.size, int64(len(p))); err != nil {
		return 0, err
	}
	s.size += int64(len(p))
	n, err := s.file.WriteAt(p, s.size-int64(len(p)))
	return n, diskError(err)
}

func (s *appender) create() (err error) {
	if s.file != nil {
		return nil
	}
	if s.file, err = os.CreateTemp(s.store.settings.TempDir, "load-csv-"); err != nil {
		return err
	}
	return os.Remove(s.file.Name())
}

func diskError(err error) error {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, syscall.ENOSPC):
		return apierror.New(apierror.Overloaded, "disk: this node has no room for the files of LOAD CSV")
	}
	return fmt.Errorf("copy a file for LOAD CSV: %w", err)
}

// stoppedError carries an error of pace through a decompressor.
type stoppedError struct{ cause error }

// Error implements error.
func (e *stoppedError) Error() string { return e.cause.Error() }

// pacedReader paces work that reads much and yields little.
type pacedReader struct {
	in   io.ReaderAt
	pace func() error
}

// ReadAt implements io.ReaderAt.
func (r pacedReader) ReadAt(p []byte, offset int64) (int, error) {
	if err := r.pace(); err != nil {
		return 0, &stoppedError{err}
	}
	return r.in.ReadAt(p, offset)
}

// pacedWriter paces work that reads little and yields much.
type pacedWriter struct {
	out  io.Writer
	pace func() error
}

// Write implements io.Writer.
func (w pacedWriter) Write(p []byte) (int, error) {
	if err := w.pace(); err != nil {
		return 0, err
	}
	return w.out.Write(p)
}
