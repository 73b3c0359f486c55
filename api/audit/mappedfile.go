package audit

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"unsafe"

	"golang.org/x/sys/unix"

	"github.com/hivellm/nexus/raft/files"
)

// mappedFile is a memory-mapped file that is being written. What is written survives a killed process, and writing takes no
// system call. Disk space is allocated when the file is created, so that a full disk is an error then and not a fault later.
// The unused space holds zeros until finish cuts it off.
type mappedFile struct {
	file   *files.File
	memory []byte
	used   int
	// touching counts the pages that are yet to be touched, for which the memory must stay mapped.
	touching sync.WaitGroup
}

// createMapped creates the file of a segment.
func createMapped(s segment, sizeBytes int64) (*mappedFile, error) {
	file, err := s.files.Open(s.path, os.O_CREATE|os.O_RDWR)
	if err != nil {
		return nil, fmt.Errorf("create an audit file: %w", err)
	}
	if found, err := file.Size(); err != nil || found > 0 {
		return nil, errors.Join(fmt.Errorf("%s already exists", filepath.Base(s.path)), err, file.Close())
	}
	made, err := mapFile(file, 0, sizeBytes)
	if err != nil { // removed, so that it can be created again
		return nil, errors.Join(err, s.files.Remove(s.path))
	}
	return made, nil
}

// reopenMapped maps an existing segment, to append after its text.
func reopenMapped(s segment, textBytes, sizeBytes int64) (*mappedFile, error) {
	file, err := s.files.Open(s.path, os.O_RDWR)
	if err != nil {
		return nil, fmt.Errorf("open the audit log: %w", err)
	}
	if err := file.Truncate(textBytes); err != nil { // what follows the text becomes zeros
		return nil, errors.Join(fmt.Errorf("open the audit log: %w", err), file.Close())
	}
	return mapFile(file, textBytes, sizeBytes)
}

// mapFile allocates space in a file and maps it. On an error it closes the file.
func mapFile(file *files.File, textBytes, sizeBytes int64) (*mappedFile, error) {
	err := file.Allocate(textBytes, sizeBytes)
	if err == nil {
		var memory []byte
		memory, err = file.Map(0, int(sizeBytes))
		if err == nil {
			return &mappedFile{file: file, memory: memory, used: int(textBytes)}, nil
		}
	}
	return nil, errors.Join(fmt.Errorf("allocate space for audit records: %w", err), file.Close())
}

// fits reports whether there is space for a line and its newline.
func (s *mappedFile) fits(lineBytes int) bool { return s.used+lineBytes < len(s.memory) }

// The first write to a page faults, which takes as long as a dozen lines. So whoever begins a page touches one further on, after it
// has released the log's lock.
const pageBytes, pagesAhead = 4 << 10, 16

// comingPage is a page that later lines will fill. The zero value is none.
type comingPage struct {
	file   *mappedFile
	offset int
}

// write appends a line that fits. The newline is written last, so a line that a crash cut short has none.
func (s *mappedFile) write(line []byte) comingPage {
	begin := s.used
	end := begin + copy(s.memory[begin:], line)
	s.memory[end] = '\n'
	s.used = end + 1
	coming := (s.used/pageBytes + pagesAhead) * pageBytes
	if s.used/pageBytes == begin/pageBytes || coming+pageBytes > len(s.memory) {
		return comingPage{}
	}
	s.touching.Add(1)
	return comingPage{s, coming}
}

// touch makes the page writable. It changes no byte, even if lines have reached the page meanwhile.
func (p comingPage) touch() {
	if p.file != nil {
		atomic.AddUint32((*uint32)(unsafe.Pointer(&p.file.memory[p.offset])), 0)
		p.file.touching.Done()
	}
}

// sync writes the file to the disk. It may run concurrently with write.
func (s *mappedFile) sync() error {
	if s.memory == nil { // it became full and was finished meanwhile
		return nil
	}
	if err := s.file.SyncMapping(s.memory); err != nil {
		return fmt.Errorf("sync the audit log: %w", err)
	}
	return nil
}

// finish syncs the file and cuts off the unused space. Nobody may write any more. After an error it may be called again.
func (s *mappedFile) finish() error {
	if s.memory != nil {
		s.touching.Wait()
		if err := s.sync(); err != nil {
			return err
		}
		if err := unix.Munmap(s.memory); err != nil {
			return fmt.Errorf("close an audit file: %w", err)
		}
		s.memory = nil
	}
	if s.file == nil {
		return nil
	}
	if err := errors.Join(s.file.Truncate(int64(s.used)), s.file.Sync()); err != nil {
		return fmt.Errorf("close an audit file: %w", err)
	}
	file := s.file
	s.file = nil
	return file.Close()
}
