package logstore

import (
	"errors"
	"os"
	"path/filepath"

	"github.com/hashicorp/raft-wal/types"

	"github.com/hivellm/nexus/raft/files"
)

const (
	// aheadBytes is how many zeros are written after a small append that lengthens a segment. The next appends overwrite
	// them, and such a sync costs half as much: the file system has no new length or block to record.
	aheadBytes = 256 << 10
	// smallAppendBytes is the size from which writing everything twice costs more than it saves.
	smallAppendBytes = 32 << 10
)

var zeros [aheadBytes]byte

// segmentFiles is the file system beneath raft-wal. Its files grow as needed.
type segmentFiles struct{ system files.System }

// ListDir implements types.VFS.
func (f segmentFiles) ListDir(directory string) (names []string, err error) {
	found, err := f.system.List(directory)
	for _, entry := range found {
		names = append(names, entry.Name())
	}
	return names, err
}

// Create implements types.VFS.
func (f segmentFiles) Create(directory, name string, _ uint64) (types.WritableFile, error) {
	handle, err := f.system.Open(filepath.Join(directory, name), os.O_CREATE|os.O_EXCL|os.O_RDWR)
	if err != nil {
		return nil, err
	}
	if err := f.system.SyncDirectory(directory); err != nil {
		return nil, final(errors.Join(err, handle.Close()))
	}
	return &segmentFile{File: handle}, nil
}

// Delete implements types.VFS. A file that a crash brings back is not listed, and is deleted again.
func (f segmentFiles) Delete(directory, name string) error {
	return f.system.Remove(filepath.Join(directory, name))
}

// OpenReader implements types.VFS.
func (f segmentFiles) OpenReader(directory, name string) (types.ReadableFile, error) {
	handle, err := f.system.Open(filepath.Join(directory, name), os.O_RDONLY)
	if err != nil {
		return nil, err
	}
	return handle, nil
}

// OpenWriter implements types.VFS.
func (f segmentFiles) OpenWriter(directory, name string) (types.WritableFile, error) {
	handle, err := f.system.Open(filepath.Join(directory, name), os.O_RDWR)
	if err != nil {
		return nil, err
	}
	return &segmentFile{File: handle}, nil
}

// segmentFile is the segment that is appended to. Nothing but zeros follows its last append.
type segmentFile struct {
	*files.File
	zerosEnd int64
}

// Sync makes the content and the length durable.
func (f *segmentFile) Sync() error { return f.SyncData() }

// WriteAt appends. If it fails, nothing of the data stays.
func (f *segmentFile) WriteAt(data []byte, offset int64) (int, error) {
	if _, err := f.File.WriteAt(data, offset); err != nil {
		f.zerosEnd = 0
		if cut := f.Truncate(offset); cut != nil {
			return 0, final(errors.Join(err, cut))
		}
		return 0, err
	}
	if end := offset + int64(len(data)); end > f.zerosEnd && len(data) < smallAppendBytes {
		written, _ := f.File.WriteAt(zeros[:], end) // without room for them, appends are only slower
		f.zerosEnd = end + int64(written)
	}
	return len(data), nil
}
