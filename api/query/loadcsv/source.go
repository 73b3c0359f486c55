package loadcsv

import (
	"context"
	"errors"
	"io"

	"github.com/hivellm/nexus/api/codec/input"
)

// Source implements cypher.Files for one execution of a statement.
type Source struct {
	Files *Files
	// InWriteQueue is set if the statement's writes run in a write queue. A write queue must not block on a file, so opening an unstaged file during
	// a write fails with *UnstagedError.
	InWriteQueue bool
	// Pause stops the statement's clock until resume is called. If it is nil, waiting counts against the time limit.
	Pause func() (resume func())
}

// UnstagedError aborts a write in a write queue that needs a file which is not staged yet. The caller stages it and retries.
type UnstagedError struct{ URL string }

// Error implements error.
func (*UnstagedError) Error() string { return "a file of LOAD CSV is not staged" }

// Open implements cypher.Files.
func (s Source) Open(ctx context.Context, url string, writing bool) (io.Reader, error) {
	file, found := s.Files.lookup(url)
	if !found && writing && s.InWriteQueue {
		return nil, &UnstagedError{url}
	}
	if !found {
		s.Wait(func() { file = s.Files.stage(ctx, url) })
	}
	if file.err != nil {
		return nil, file.err
	}
	return decoded{stagedText(file.text), url}, nil
}

// decoded reports a bad byte as a failure of its file.
type decoded struct {
	text io.Reader
	url  string
}

// Read implements io.Reader.
func (d decoded) Read(p []byte) (int, error) {
	n, err := d.text.Read(p)
	if bad, ok := errors.AsType[*input.Error](err); ok {
		return n, stagingFailure(d.url, bad.Error(), "")
	}
	return n, err
}

// Wait runs work, which waits for files, with the statement's clock paused if Pause is set.
func (s Source) Wait(work func()) {
	if s.Pause != nil {
		defer s.Pause()()
	}
	work()
}
