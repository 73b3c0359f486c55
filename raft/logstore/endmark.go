package logstore

import (
	"encoding/binary"
	"errors"

	"github.com/hivellm/nexus/raft/files"
	"hash/crc32"
	"os"
	"path/filepath"
)

// endMarkName is the name of the end mark, beside the segments.
const endMarkName = "END"

// endMark records a position up to which the log is durable. It tells an append that a crash tore, which nobody was told
// about, from one that was damaged later; raft-wal alone drops both.
//
// The mark follows each append without a sync of its own. So it is exact unless the machine itself went down or the
// disk was full, and never ahead. A crash cannot tear it, since it lies within one sector.
type endMark struct{ file *files.File }

// createEndMark creates the mark of an empty log.
func createEndMark(system files.System, directory string) error {
	handle, err := system.Open(filepath.Join(directory, endMarkName), os.O_CREATE|os.O_EXCL|os.O_RDWR)
	if err != nil {
		return err
	}
	return errors.Join(endMark{handle}.fix(position{}), handle.Close())
}

func openEndMark(system files.System, directory string) (endMark, error) {
	handle, err := system.Open(filepath.Join(directory, endMarkName), os.O_RDWR)
	if errors.Is(err, os.ErrNotExist) {
		err = damaged("the file %s is missing", endMarkName)
	}
	return endMark{handle}, err
}

func (m endMark) read() (position, error) {
	var content [positionBytes + 4]byte
	if _, err := m.file.ReadAt(content[:], 0); err != nil {
		return position{}, damaged("the file %s cannot be read: %v", endMarkName, err)
	}
	if binary.BigEndian.Uint32(content[positionBytes:]) != crc32.Checksum(content[:positionBytes], castagnoli) {
		return position{}, damaged("the file %s fails its checksum", endMarkName)
	}
	return decodePosition(content[:]), nil
}

// advance moves the mark to an entry that is durable.
func (m endMark) advance(to position) error {
	content := to.encode()
	_, err := m.file.WriteAt(binary.BigEndian.AppendUint32(content, crc32.Checksum(content, castagnoli)), 0)
	return err
}

// fix sets the mark durably, as it must be before entries at the end are deleted.
func (m endMark) fix(at position) error {
	if err := m.advance(at); err != nil {
		return err
	}
	return m.file.SyncData()
}
