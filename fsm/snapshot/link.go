package snapshot

import (
	"errors"
	"fmt"
	"io"

	hraft "github.com/hashicorp/raft"

	"github.com/hivellm/nexus/graph/store"
)

// Unpack is the function of that name, except that it links the tables if source is an unread stream from Open. A node that
// receives a snapshot then needs room for one copy of it instead of two. Each file is still checked.
func (s *Store) Unpack(source io.Reader, dir string) (Header, error) {
	inner := source
	if wrapper, is := source.(hraft.ReadCloserWrapper); is {
		inner = wrapper.WrappedReadCloser()
	}
	own, is := inner.(*stream)
	if !is || own.owner != s || own.begun || s.files.Exists(dir) {
		return unpack(source, s.files, dir)
	}
	if err := own.linkInto(dir); err != nil {
		return Header{}, fmt.Errorf("unpack a snapshot: %w", err)
	}
	return own.header, nil
}

func (s *stream) linkInto(dir string) error {
	if err := s.files.MakeDir(dir); err != nil {
		return err
	}
	for s.at = range s.header.Files {
		if err := s.openFile(); err != nil {
			return err
		}
		if err := errors.Join(s.placeFile(dir), s.closeFile()); err != nil {
			return err
		}
	}
	s.ended = true
	return s.files.SyncDir(dir)
}

// placeFile puts the open file into dir. Only tables never change, so the others are copied.
func (s *stream) placeFile(dir string) error {
	name := s.header.Files[s.at].Name
	if store.IsTable(name) {
		return s.files.LinkOrCopy(s.files.Join(s.dir, name), s.files.Join(dir, name))
	}
	copied, err := s.files.Create(s.files.Join(dir, name))
	if err != nil {
		return err
	}
	_, err = io.Copy(copied, s.file)
	return errors.Join(err, copied.Sync(), copied.Close())
}
