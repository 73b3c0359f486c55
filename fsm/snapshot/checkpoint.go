package snapshot

import (
	"errors"
	"fmt"
	"io"
)

// maxCheckpointStreams bounds the checkpoints that are streamed at the same time without being Raft snapshots.
const maxCheckpointStreams = 2

// ErrBusy says that the maximum number of checkpoints is already being streamed.
var ErrBusy = errors.New("too many checkpoints are being streamed")

// Stream streams a checkpoint that is not a Raft snapshot: it is never listed, and closing the stream removes it.
// The callback has the same contract as in Sink.Adopt.
func (s *Store) Stream(checkpoint func(dir string) (Header, error)) (io.ReadCloser, error) {
	c, err := s.Checkpoint(checkpoint)
	if err != nil {
		return nil, err
	}
	return newStream(s.files, c.Dir, c.Header, nil, c.Remove), nil
}

// Checkpoint is a checkpoint that is not a Raft snapshot. Its user must call Remove, once.
type Checkpoint struct {
	Dir    string
	Header Header
	Remove func() error
}

// Checkpoint creates a checkpoint that is not a Raft snapshot. The callback has the same contract as in Sink.Adopt.
func (s *Store) Checkpoint(checkpoint func(dir string) (Header, error)) (*Checkpoint, error) {
	s.mu.Lock()
	if s.checkpointStreams == maxCheckpointStreams {
		s.mu.Unlock()
		return nil, ErrBusy
	}
	s.checkpointStreams++
	s.sequence++
	dir := s.path(fmt.Sprintf("%sstream-%d", temporaryPrefix, s.sequence))
	s.mu.Unlock()
	gone := func() error {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.checkpointStreams--
		return s.files.Remove(dir)
	}
	h, err := s.checkpointIn(dir, checkpoint)
	if err != nil {
		return nil, errors.Join(fmt.Errorf("checkpoint for a stream: %w", err), gone())
	}
	return &Checkpoint{Dir: s.files.Join(dir, checkpointName), Header: h, Remove: gone}, nil
}

func (s *Store) checkpointIn(dir string, checkpoint func(dir string) (Header, error)) (Header, error) {
	if err := s.files.MakeDir(dir); err != nil {
		return Header{}, err
	}
	inside := s.files.Join(dir, checkpointName)
	h, err := checkpoint(inside)
	if err != nil {
		return Header{}, err
	}
	h.Index = h.Applied
	h.Term = h.AppliedTerm
	if h.Files, err = listFiles(s.files, inside); err != nil {
		return Header{}, err
	}
	return h, h.check()
}
