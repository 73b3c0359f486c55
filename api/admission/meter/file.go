package meter

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"os"
	"path/filepath"
	"unsafe"

	"golang.org/x/sys/unix"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/raft/files"
)

// The spending file records this process's usage counters. It consists of a header and segments of slots, which are
// memory-mapped on demand. Each part is written in full when it is created, so that a full disk causes an error then,
// and not a memory fault later. See docs/specs/spending-file.md.
const (
	magic = "NXSPEND1"
	// headerBytes and segmentBytes are multiples of all common page sizes, as mmap requires.
	headerBytes  = 64 << 10
	segmentSlots = 1024
	segmentBytes = segmentSlots * slotBytes
	// maxSegments limits a spending file to 8,388,608 slots, each for one tenant and billing period.
	maxSegments = 8192
	// cleanOffset is the position in the header of the mark that the process shut down cleanly, with all counters
	// synced to disk.
	cleanOffset = 1024
	// grantedOffset is the position of a header byte that is set to 1 once the process may be granted quota for tenants
	// that have no slot in the file.
	grantedOffset = 1040
	// maxIDBytes is the maximum length of the node, cluster and boot ids in the header.
	maxIDBytes = 128
	// byteOrderMark is stored in native byte order, to detect a file that was written on a different architecture.
	byteOrderMark = uint64(0x0102030405060708)
)

// ErrFull means that this node cannot meter another tenant, because its spending file has no free slot.
var ErrFull = apierror.Overload("meter", "this node cannot count the requests of any more tenants")

// header is the start of a spending file. It identifies the process, node, cluster and boot that wrote the file.
type header struct {
	incarnation         uint64
	node, cluster, boot string
}

func (h header) encode() []byte {
	out := []byte(magic)
	out = binary.NativeEndian.AppendUint64(out, byteOrderMark)
	out = binary.LittleEndian.AppendUint64(out, h.incarnation)
	for _, name := range []string{h.node, h.cluster, h.boot} {
		out = append(out, byte(len(name)))
		out = append(out, name...)
	}
	return binary.LittleEndian.AppendUint32(out, crc32.ChecksumIEEE(out))
}

// errTorn means that a spending file is incomplete or damaged, or was written by another architecture or format
// version.
var errTorn = errors.New("incomplete header")

func decodeHeader(raw []byte) (h header, err error) {
	rest, found := bytes.CutPrefix(raw, []byte(magic))
	if !found || len(rest) < 16 || binary.NativeEndian.Uint64(rest) != byteOrderMark {
		return h, errTorn
	}
	h.incarnation = binary.LittleEndian.Uint64(rest[8:])
	rest = rest[16:]
	for _, name := range []*string{&h.node, &h.cluster, &h.boot} {
		if len(rest) == 0 || len(rest) <= int(rest[0]) {
			return h, errTorn
		}
		end := 1 + int(rest[0]) // convert first: in byte arithmetic, 1 + 255 overflows to 0
		*name = string(rest[1:end])
		rest = rest[end:]
	}
	covered := raw[:len(raw)-len(rest)]
	if len(rest) < 4 || binary.LittleEndian.Uint32(rest) != crc32.ChecksumIEEE(covered) {
		return h, errTorn
	}
	return h, nil
}

// file is this process's spending file, the memory-mapped file that holds its usage counters. Its methods are not safe
// for concurrent use, but its slots are.
type file struct {
	path     string
	handle   *files.File
	header   header
	segments [][]byte
	free     []*slot
	// segmentLimit is the maximum number of segments. Tests lower it.
	segmentLimit int
	granted      bool
}

// create creates the spending file of a process with one segment, and syncs the file and its directory.
func create(system files.System, path string, h header) (*file, error) {
	for _, name := range []string{h.node, h.cluster, h.boot} {
		if len(name) > maxIDBytes {
			return nil, fmt.Errorf("spending file %s: an id has %d bytes, at most %d are allowed", path, len(name), maxIDBytes)
		}
	}
	handle, err := system.Open(path, os.O_RDWR|os.O_CREATE|os.O_EXCL)
	if err != nil {
		return nil, fmt.Errorf("create the spending file: %w", err)
	}
	f := &file{path: path, handle: handle, header: h, segmentLimit: maxSegments}
	if err := f.initialize(system); err != nil {
		return nil, errors.Join(fmt.Errorf("create the spending file %s: %w", path, err), f.unmap(), handle.Close(), system.Remove(path))
	}
	return f, nil
}

// initialize writes the header and the first segment, and syncs the file and its directory.
func (f *file) initialize(system files.System) error {
	block := make([]byte, headerBytes)
	copy(block, f.header.encode())
	if _, err := f.handle.Write(block); err != nil {
		return err
	}
	if err := f.extend(); err != nil {
		return err
	}
	return errors.Join(f.handle.Sync(), system.SyncDirectory(filepath.Dir(f.path)))
}

// extend appends a segment of free slots to the spending file and maps it into memory.
func (f *file) extend() error {
	at := int64(headerBytes) + int64(len(f.segments))*segmentBytes
	if _, err := f.handle.WriteAt(make([]byte, segmentBytes), at); err != nil {
		return fmt.Errorf("extend the spending file %s: %w", f.path, err)
	}
	memory, err := f.handle.Map(at, segmentBytes)
	if err != nil {
		return fmt.Errorf("map the spending file %s: %w", f.path, err)
	}
	f.segments = append(f.segments, memory)
	slots := slotsOf(memory)
	for i := len(slots) - 1; i >= 0; i-- {
		f.free = append(f.free, &slots[i])
	}
	return nil
}

// slotsOf reinterprets a mapped segment as a slice of slots. A mapping starts on a page boundary, so the atomic
// counters are aligned.
func slotsOf(memory []byte) []slot {
	return unsafe.Slice((*slot)(unsafe.Pointer(unsafe.SliceData(memory))), len(memory)/slotBytes)
}

// allocate returns a free slot, extending the file if necessary. It returns ErrFull if the file has reached its maximum
// size.
func (f *file) allocate() (*slot, error) {
	if len(f.free) == 0 {
		if len(f.segments) >= f.segmentLimit {
			return nil, ErrFull
		}
		if err := f.extend(); err != nil {
			return nil, err
		}
	}
	s := f.free[len(f.free)-1]
	f.free = f.free[:len(f.free)-1]
	return s, nil
}

// release clears a slot and makes it available for reuse. No goroutine may still be updating it.
func (f *file) release(s *slot) {
	s.clear()
	f.free = append(f.free, s)
}

// close syncs the spending file and marks it as cleanly closed. No goroutine may still be updating its slots. If a sync
// fails, the file is truncated, so that the next process reports its usage as unknown instead of trusting what the
// kernel returns.
func (f *file) close() error {
	var errs []error
	for _, memory := range f.segments {
		errs = append(errs, f.handle.SyncMapping(memory))
	}
	errs = append(errs, f.unmap(), f.handle.Sync())
	if errors.Join(errs...) == nil {
		errs = append(errs, f.markClean(), f.handle.Sync())
	}
	if errors.Join(errs...) != nil {
		errs = append(errs, f.handle.Truncate(0))
	}
	if err := errors.Join(append(errs, f.handle.Close())...); err != nil {
		return fmt.Errorf("close the spending file %s: %w", f.path, err)
	}
	return nil
}

// syncedToDisk syncs the spending file of a killed process and reports whether all of its counters reached the disk.
// The kernel writes mapped pages back in the background, and reports a write error only to the first caller of sync.
func syncedToDisk(system files.System, path string) (bool, error) {
	handle, err := system.Open(path, os.O_RDWR)
	if err != nil {
		return false, fmt.Errorf("open a spending file: %w", err)
	}
	synced := handle.Sync() == nil
	if !synced {
		err = handle.Truncate(0) // discard the data, because a second sync would falsely succeed
	}
	return synced, errors.Join(err, handle.Close())
}

// markGranted records that this process may be granted quota that it did not ask for. The next process then keeps the
// file even if no slot is in use, as proof that none of that quota was spent.
func (f *file) markGranted() (err error) {
	if !f.granted {
		_, err = f.handle.WriteAt([]byte{1}, grantedOffset)
		f.granted = err == nil
	}
	return err
}

func (f *file) markClean() error {
	_, err := f.handle.WriteAt(cleanMark(f.header.incarnation), cleanOffset)
	return err
}

func cleanMark(incarnation uint64) []byte {
	return binary.LittleEndian.AppendUint64([]byte("clean..."), incarnation)
}

func (f *file) unmap() error {
	var errs []error
	for _, memory := range f.segments {
		errs = append(errs, unix.Munmap(memory))
	}
	f.segments, f.free = nil, nil
	return errors.Join(errs...)
}
