package backup

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/hivellm/nexus/fsm"
)

// Archive is the archived log of one epoch of one cluster. Several nodes may write to it: they archive only committed
// entries, so those with the same index are the same. Earlier releases could archive others (see ConflictError).
type Archive struct {
	dir   string
	files ArchiveFiles // nil for the file system
}

// ArchiveFiles is a copy of the folder that backup.archive_dir names, outside the file system.
type ArchiveFiles interface {
	// Names lists the files of a subdirectory in order.
	Names(dir string) ([]string, error)
	Open(name string) (io.ReadCloser, error)
}

// ArchiveIn is ArchiveOf for reading a copy of the folder.
func ArchiveIn(files ArchiveFiles, clusterID string, epoch uint32) Archive {
	return Archive{ArchiveOf("", clusterID, epoch).dir, files}
}

// ArchiveOf returns the archive of an epoch within the folder that backup.archive_dir names.
func ArchiveOf(folder, clusterID string, epoch uint32) Archive {
	return Archive{dir: filepath.Join(folder, fmt.Sprintf("%s-%d", clusterID, epoch))}
}

const archiveSuffix = ".nxl"

// segment is a file of the archive, named FIRST-NODE.nxl. Its entries follow each other.
type segment struct {
	path, node string
	first      uint64
	files      ArchiveFiles
}

// localFiles is the file system.
type localFiles struct{}

func (localFiles) Names(dir string) (names []string, err error) {
	files, err := os.ReadDir(dir)
	for _, file := range files {
		names = append(names, file.Name())
	}
	return names, err
}

func (localFiles) Open(name string) (io.ReadCloser, error) { return os.Open(name) }

func (a Archive) pathOf(first uint64, node string) string {
	return filepath.Join(a.dir, fmt.Sprintf("%020d-%s%s", first, node, archiveSuffix))
}

// segments lists the files by their first index.
func (a Archive) segments() (list []segment, err error) {
	files := a.files
	if files == nil {
		files = localFiles{}
	}
	names, err := files.Names(a.dir)
	for _, file := range names {
		name, ours := strings.CutSuffix(file, archiveSuffix)
		number, node, _ := strings.Cut(name, "-")
		if first, err := strconv.ParseUint(number, 10, 64); ours && err == nil {
			list = append(list, segment{path: filepath.Join(a.dir, file), node: node, first: first, files: files})
		}
	}
	return list, err
}

// Starts returns the first index of each file, in order. Entries can begin there.
func (a Archive) Starts() (starts []uint64, err error) {
	list, err := a.segments()
	for _, s := range list {
		starts = append(starts, s.first)
	}
	return starts, err
}

// GapError says that an archive has lost entries.
type GapError struct {
	// After is the last index before the gap.
	After uint64
	// Cause names damaged files, if there are any.
	Cause error
}

// Error implements error.
func (e *GapError) Error() string {
	return errors.Join(fmt.Errorf("the archive lacks entry %d", e.After+1), e.Cause).Error()
}

// endsBy reports whether the node's next file shows that this one has nothing after an index.
func (s segment) endsBy(index uint64, later []segment) bool {
	for _, next := range later {
		if next.node == s.node {
			return next.first <= index+1
		}
	}
	return false
}

// entryKeyBytes is the length of an entry's index, term and kind.
const entryKeyBytes = 8 + 8 + 1

func appendEntry(to []byte, entry *fsm.Entry) []byte {
	key := binary.BigEndian.AppendUint64(make([]byte, 0, entryKeyBytes), entry.Index)
	key = append(binary.BigEndian.AppendUint64(key, entry.Term), byte(entry.Type))
	return appendPair(to, key, entry.Data)
}

// entries visits the entries of the file. It may end anywhere: its node may have died, or still be writing.
func (s segment) entries(visit func(*fsm.Entry) error) error {
	file, err := s.files.Open(s.path)
	if err != nil {
		return err
	}
	defer file.Close()
	if err := readArchiveFile(file, s.first, visit); !errors.Is(err, errCutOff) {
		return err
	}
	return nil
}

// readArchiveFile visits the entries of a file that begins with the index next. At its end it returns errCutOff.
func readArchiveFile(file io.Reader, next uint64, visit func(*fsm.Entry) error) error {
	frames, err := newFrameReader(file, archiveMagic)
	for err == nil {
		err = readEntries(frames, func(key, data []byte) error {
			if len(key) != entryKeyBytes || binary.BigEndian.Uint64(key) != next {
				return damaged("entry %d is out of order", next)
			}
			next++
			return visit(&fsm.Entry{Index: next - 1, Term: binary.BigEndian.Uint64(key[8:]), Type: fsm.EntryKind(key[16]), Data: data})
		})
	}
	return err
}

func readEntries(frames *frameReader, visit func(key, data []byte) error) error {
	kind, body, err := frames.next()
	if err != nil {
		return err
	}
	pairs, err := decompressor().DecodeAll(body, nil)
	if kind != frameEntries || err != nil {
		return damaged("an unknown frame ends at byte %d", frames.offset)
	}
	return visitPairs(pairs, visit)
}
