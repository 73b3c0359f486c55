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
)

// The spending file has a header and segments of slots, which are mapped into memory as they are needed. Each part is
// written completely when it is created, so that a full disk is an error then and not a fault later. See
// docs/specs/spending-file.md.
const (
	magic = "NXSPEND1"
	// headerBytes and segmentBytes are multiples of every page size in use.
	headerBytes  = 64 << 10
	segmentSlots = 1024
	segmentBytes = segmentSlots * slotBytes
	// maxSegments bounds the tenants and periods of one process to 8 388 608.
	maxSegments = 8192
	// cleanAt is where the header records that the process ended normally, with everything written to the disk.
	cleanAt = 1024
	// grantedAt is a byte that is 1 once the process may be granted units of tenants for which it has no slot.
	grantedAt = 1040
	// maxName bounds the node, cluster and boot ids in the header.
	maxName = 128
	// order detects the byte order in which the words were written.
	order = uint64(0x0102030405060708)
)

// ErrFull means that the spending file has no slot for another tenant.
var ErrFull = errors.New("this node cannot count the requests of any more tenants")

// header identifies the owner of a file.
type header struct {
	incarnation         uint64
	node, cluster, boot string
}

func (h header) encode() []byte {
	out := []byte(magic)
	out = binary.NativeEndian.AppendUint64(out, order)
	out = binary.LittleEndian.AppendUint64(out, h.incarnation)
	for _, name := range []string{h.node, h.cluster, h.boot} {
		out = append(out, byte(len(name)))
		out = append(out, name...)
	}
	return binary.LittleEndian.AppendUint32(out, crc32.ChecksumIEEE(out))
}

// errTorn means that a header is incomplete, or was written by another kind of machine or version.
var errTorn = errors.New("incomplete header")

func decodeHeader(raw []byte) (h header, err error) {
	rest, found := bytes.CutPrefix(raw, []byte(magic))
	if !found || len(rest) < 16 || binary.NativeEndian.Uint64(rest) != order {
		return h, errTorn
	}
	h.incarnation = binary.LittleEndian.Uint64(rest[8:])
	rest = rest[16:]
	for _, name := range []*string{&h.node, &h.cluster, &h.boot} {
		if len(rest) == 0 || len(rest) <= int(rest[0]) {
			return h, errTorn
		}
		end := 1 + int(rest[0]) // as a byte, 1 + 255 is 0
		*name, rest = string(rest[1:end]), rest[end:]
	}
	said := raw[:len(raw)-len(rest)]
	if len(rest) < 4 || binary.LittleEndian.Uint32(rest) != crc32.ChecksumIEEE(said) {
		return h, errTorn
	}
	return h, nil
}

// file is the spending file of this process. Its methods are not safe for concurrent use; its slots are.
type file struct {
	path     string
	handle   *os.File
	header   header
	segments [][]byte
	free     []*slot
	sync     syncer
	// most bounds segments.
	most    int
	granted bool
}

// syncer writes a file to the disk. Only the first call after a write can be trusted: after a failure the kernel may drop
// the data and report success from then on.
type syncer func(*os.File) error

// create creates the file of an incarnation, with one segment, and syncs it and its name.
func create(path string, h header) (*file, error) {
	for _, name := range []string{h.node, h.cluster, h.boot} {
		if len(name) > maxName {
			return nil, fmt.Errorf("spending file %s: an id has %d bytes, at most %d are allowed", path, len(name), maxName)
		}
	}
	handle, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return nil, fmt.Errorf("create the spending file: %w", err)
	}
	f := &file{path: path, handle: handle, header: h, sync: (*os.File).Sync, most: maxSegments}
	if err := f.begin(); err != nil {
		return nil, errors.Join(fmt.Errorf("create the spending file %s: %w", path, err), f.unmap(), handle.Close(), os.Remove(path))
	}
	return f, nil
}

// begin writes the header and the first segment, and syncs them and the file's name.
func (f *file) begin() error {
	block := make([]byte, headerBytes)
	copy(block, f.header.encode())
	if _, err := f.handle.Write(block); err != nil {
		return err
	}
	if err := f.extend(); err != nil {
		return err
	}
	return errors.Join(f.sync(f.handle), syncDir(filepath.Dir(f.path)))
}

// extend adds and maps a segment.
func (f *file) extend() error {
	at := int64(headerBytes) + int64(len(f.segments))*segmentBytes
	if _, err := f.handle.WriteAt(make([]byte, segmentBytes), at); err != nil {
		return fmt.Errorf("extend the spending file %s: %w", f.path, err)
	}
	memory, err := unix.Mmap(int(f.handle.Fd()), at, segmentBytes, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_SHARED)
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

// slotsOf returns a mapped segment as slots. Mapped memory starts on a page boundary, so the words are aligned.
func slotsOf(memory []byte) []slot {
	return unsafe.Slice((*slot)(unsafe.Pointer(unsafe.SliceData(memory))), len(memory)/slotBytes)
}

// take returns a free slot, or ErrFull.
func (f *file) take() (*slot, error) {
	if len(f.free) == 0 {
		if len(f.segments) >= f.most {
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

// giveBack frees a slot in which nobody counts any more.
func (f *file) giveBack(s *slot) {
	s.clear()
	f.free = append(f.free, s)
}

// close syncs everything and then marks the file as clean. Nobody may count in it any more. If a sync fails, the file is
// emptied, and the next process settles it as unknown, whatever the kernel would still return of it.
func (f *file) close() error {
	var faults []error
	for _, memory := range f.segments {
		faults = append(faults, unix.Msync(memory, unix.MS_SYNC))
	}
	faults = append(faults, f.unmap(), f.sync(f.handle))
	if errors.Join(faults...) == nil {
		faults = append(faults, f.markClean(), f.sync(f.handle))
	}
	if errors.Join(faults...) != nil {
		faults = append(faults, os.Truncate(f.path, 0))
	}
	if err := errors.Join(append(faults, f.handle.Close())...); err != nil {
		return fmt.Errorf("close the spending file %s: %w", f.path, err)
	}
	return nil
}

// syncedToDisk reports whether the disk has everything that a killed process counted. The kernel writes mapped pages on its
// own and reports a failure only to the first caller of sync.
func syncedToDisk(path string, sync syncer) (bool, error) {
	handle, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return false, fmt.Errorf("open a spending file: %w", err)
	}
	whole := sync(handle) == nil
	if !whole {
		err = os.Truncate(path, 0) // a second sync would report success
	}
	return whole, errors.Join(err, handle.Close())
}

// markGranted makes the next process keep this file even if no slot is in use: it proves that nothing was spent.
func (f *file) markGranted() (err error) {
	if !f.granted {
		_, err = f.handle.WriteAt([]byte{1}, grantedAt)
		f.granted = err == nil
	}
	return err
}

func (f *file) markClean() error {
	_, err := f.handle.WriteAt(cleanMark(f.header.incarnation), cleanAt)
	return err
}

func cleanMark(incarnation uint64) []byte {
	return binary.LittleEndian.AppendUint64([]byte("clean..."), incarnation)
}

func (f *file) unmap() error {
	var faults []error
	for _, memory := range f.segments {
		faults = append(faults, unix.Munmap(memory))
	}
	f.segments, f.free = nil, nil
	return errors.Join(faults...)
}

func syncDir(path string) error {
	d, err := os.Open(path)
	if err != nil {
		return err
	}
	return errors.Join(d.Sync(), d.Close())
}
