package devhub

import (
	"bufio"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"sync"
	"sync/atomic"

	"golang.org/x/sys/unix"

	"github.com/hivellm/nexus/raft/files"
)

const (
	journalName = "hub.journal"
	lockName    = "hub.lock"
	// journalHead is the beginning of the first line; the hub's id follows.
	journalHead = "nexus-devhub-journal 1 "
	// maxLine is the maximum length of a line, in bytes.
	maxLine = 4 << 20
	// compactAt is the size in bytes above which the journal is rewritten, if it has also doubled since the last time.
	compactAt = 64 << 20
	sumLength = 8
)

// errJournal says that a change could not be made durable. It was not applied, or at least not acknowledged.
var errJournal = errors.New("cannot write the hub's journal")

// castagnoli is the table for the checksums of lines.
var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// journal is an append-only file of lines with checksums. append and rewrite need the hub's lock; sync does not, so
// that concurrent changes share one fsync.
type journal struct {
	dir      string
	instance string
	lock     *os.File

	file    *os.File
	size    int64
	base    int64         // size after the last rewrite
	written atomic.Uint64 // lines appended
	failed  atomic.Bool   // no more writes are accepted

	syncing sync.Mutex
	synced  uint64 // guarded by syncing: number of durable lines
}

// openJournal opens or creates the journal of a directory, locks it, and calls take for every complete line. An
// incomplete last line was never acknowledged and is removed; any other damage is an error.
func openJournal(dir, newInstance string, take func(line []byte) error) (j *journal, torn int64, err error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, 0, fmt.Errorf("create the hub's directory: %w", err)
	}
	j = &journal{dir: dir}
	if j.lock, err = lockFolder(dir); err != nil {
		return nil, 0, err
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, j.close())
		}
	}()
	path := filepath.Join(dir, journalName)
	if _, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) {
		j.instance = newInstance
		return j, 0, j.rewrite(nil)
	}
	if j.file, err = os.OpenFile(path, os.O_RDWR, 0o600); err != nil {
		return j, 0, fmt.Errorf("open the hub's journal: %w", err)
	}
	whole, err := j.read(take)
	if err != nil {
		return j, 0, fmt.Errorf("%s: %w", path, err)
	}
	end, err := j.file.Seek(0, io.SeekEnd)
	if err != nil {
		return j, 0, fmt.Errorf("read the hub's journal: %w", err)
	}
	j.size, j.base = whole, whole
	if end == whole {
		return j, 0, nil
	}
	if err := errors.Join(j.file.Truncate(whole), j.file.Sync()); err != nil {
		return j, 0, fmt.Errorf("remove an incomplete line from the hub's journal: %w", err)
	}
	return j, end - whole, nil
}

func lockFolder(dir string) (*os.File, error) {
	file, err := os.OpenFile(filepath.Join(dir, lockName), os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return nil, fmt.Errorf("lock the hub's directory: %w", err)
	}
	if err := unix.Flock(int(file.Fd()), unix.LOCK_EX|unix.LOCK_NB); err != nil {
		return nil, errors.Join(fmt.Errorf("the directory %s is in use by another hub", dir), file.Close())
	}
	return file, nil
}

// read calls take for every complete line and returns the end of the last one.
func (j *journal) read(take func([]byte) error) (int64, error) {
	reader := bufio.NewReaderSize(j.file, 1<<16)
	head, err := reader.ReadString('\n')
	if err != nil || len(head) <= len(journalHead)+1 || head[:len(journalHead)] != journalHead {
		return 0, errors.New("not a journal of a development hub, or one of an unknown version")
	}
	j.instance = head[len(journalHead) : len(head)-1]
	at := int64(len(head))
	for number := 2; ; number++ {
		line, err := readLine(reader)
		if errors.Is(err, io.EOF) {
			return at, nil // the end, or an incomplete line
		}
		if err != nil {
			return 0, fmt.Errorf("line %d: %w", number, err)
		}
		if !validLine(line) {
			if _, err := reader.Peek(1); errors.Is(err, io.EOF) {
				return at, nil
			}
			return 0, fmt.Errorf("line %d is damaged, and it is not the last one: restore the file, or delete it to start with an empty hub", number)
		}
		if err := take(line[sumLength+1 : len(line)-1]); err != nil {
			return 0, fmt.Errorf("line %d: %w", number, err)
		}
		at += int64(len(line))
	}
}

// readLine reads a line including its newline; it returns io.EOF if the newline is missing.
func readLine(reader *bufio.Reader) ([]byte, error) {
	var line []byte
	for {
		piece, err := reader.ReadSlice('\n')
		line = append(line, piece...)
		switch {
		case err == nil:
			return line, nil
		case !errors.Is(err, bufio.ErrBufferFull):
			return nil, err
		case len(line) > maxLine:
			return nil, fmt.Errorf("longer than %d bytes", maxLine)
		}
	}
}

func validLine(line []byte) bool {
	if len(line) < sumLength+2 || line[sumLength] != ' ' {
		return false
	}
	sum, err := strconv.ParseUint(string(line[:sumLength]), 16, 32)
	return err == nil && uint32(sum) == crc32.Checksum(line[sumLength+1:len(line)-1], castagnoli)
}

func formatLine(text []byte) []byte {
	return fmt.Appendf(nil, "%08x %s\n", crc32.Checksum(text, castagnoli), text)
}

// append writes a line; sync makes it durable. After an error, nothing of the line remains.
func (j *journal) append(text []byte) (uint64, error) {
	if j.failed.Load() {
		return 0, errJournal
	}
	line := formatLine(text)
	if len(line) > maxLine {
		return 0, fmt.Errorf("%w: the change has %d bytes, which is too many", errJournal, len(line))
	}
	if _, err := j.file.WriteAt(line, j.size); err != nil {
		if j.file.Truncate(j.size) != nil {
			j.failed.Store(true)
		}
		return 0, fmt.Errorf("%w: %w", errJournal, err)
	}
	j.size += int64(len(line))
	return j.written.Add(1), nil
}

// sync waits until a line is durable. After a failed sync the content of the disk is unknown, so nothing more is
// written until a restart.
func (j *journal) sync(number uint64) error {
	j.syncing.Lock()
	defer j.syncing.Unlock()
	if j.failed.Load() {
		return errJournal
	}
	if j.synced >= number {
		return nil
	}
	upTo := j.written.Load()
	if err := j.file.Sync(); err != nil {
		j.failed.Store(true)
		return fmt.Errorf("%w: %w", errJournal, err)
	}
	j.synced = upTo
	return nil
}

// needsRewrite reports whether the journal should be rewritten.
func (j *journal) needsRewrite() bool { return j.size > compactAt && j.size > 2*j.base }

// rewrite atomically replaces the journal by one with the given lines.
func (j *journal) rewrite(lines func(write func(text []byte) error) error) error {
	j.syncing.Lock()
	defer j.syncing.Unlock()
	path := filepath.Join(j.dir, journalName)
	made, size, err := writeJournal(path+".new", j.instance, lines)
	if err != nil {
		return err
	}
	if err := os.Rename(path+".new", path); err != nil {
		return errors.Join(fmt.Errorf("replace the hub's journal: %w", err), made.Close())
	}
	old := j.file // already replaced, even if something fails below
	j.file = made
	j.size = size
	j.base = size
	j.synced = j.written.Load()
	err = (files.System{}).SyncDirectory(j.dir)
	if err != nil {
		err = fmt.Errorf("replace the hub's journal: %w", err)
	}
	if old != nil {
		err = errors.Join(err, old.Close())
	}
	return err
}

func writeJournal(path, instance string, lines func(func([]byte) error) error) (made *os.File, size int64, err error) {
	if made, err = os.OpenFile(path, os.O_RDWR|os.O_CREATE|os.O_TRUNC, 0o600); err != nil {
		return nil, 0, fmt.Errorf("write the hub's journal: %w", err)
	}
	out := bufio.NewWriter(made)
	put := func(piece []byte) error {
		n, err := out.Write(piece)
		size += int64(n)
		return err
	}
	err = put([]byte(journalHead + instance + "\n"))
	if err == nil && lines != nil {
		err = lines(func(text []byte) error { return put(formatLine(text)) })
	}
	if err == nil {
		err = out.Flush()
	}
	if err == nil {
		err = made.Sync()
	}
	if err != nil {
		return nil, 0, errors.Join(fmt.Errorf("write the hub's journal: %w", err), made.Close())
	}
	return made, size, nil
}

func (j *journal) close() error {
	var faults []error
	if j.file != nil {
		faults = append(faults, j.file.Close())
	}
	if j.lock != nil {
		faults = append(faults, j.lock.Close())
	}
	return errors.Join(faults...)
}
