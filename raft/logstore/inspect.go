package logstore

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/fnv"
	"os"
	"runtime/debug"
	"time"

	berrors "go.etcd.io/bbolt/errors"
	"golang.org/x/sys/unix"
)

// bbolt trusts its pages. A damaged one makes it panic in its own goroutine, loop forever, or show an older state in
// which this node has not voted yet. So the file is checked before bbolt opens it: every page that bbolt would follow
// must be reached once, lie inside the file and have the right type, and its keys must be in order.

// The parts of bbolt's format, version 2.
const (
	boltMagic       = 0xED0CDAED
	boltVersion     = 2
	pageHeaderBytes = 16 // id 8, flags 2, count 2, overflow 4
	elementBytes    = 16
	bucketBytes     = 16 // root page 8, sequence 8
	metaBytes       = 64 // the last eight are the checksum
	branchPage      = 1
	leafPage        = 2
	freelistPage    = 16
	bucketElement   = 1
	noFreelist      = ^uint64(0)
	// firstTransaction is the id with which bbolt initializes an empty file.
	firstTransaction = 1
)

var native = binary.NativeEndian

// errDamaged says that the content of the file is not what was written.
var errDamaged = errors.New("is damaged")

func damaged(format string, args ...any) error {
	return fmt.Errorf("%w: %s", errDamaged, fmt.Sprintf(format, args...))
}

// file is a raft.db that no process writes to.
type file struct {
	data     []byte
	pageSize uint64
	pages    uint64 // number of pages, in use or free
	root     uint64
	txid     uint64
	reached  []bool // by page
}

// inspect checks a closed raft.db and passes its content to visit. A missing or empty file has none.
func inspect(path string, visit func(f *file) error) (err error) {
	handle, err := os.Open(path)
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	defer handle.Close()
	if err := lock(handle); err != nil {
		return err
	}
	info, err := handle.Stat()
	if err != nil || info.Size() == 0 {
		return err
	}
	data, err := unix.Mmap(int(handle.Fd()), 0, int(info.Size()), unix.PROT_READ, unix.MAP_SHARED)
	if err != nil {
		return fmt.Errorf("map it: %w", err)
	}
	defer func() { err = errors.Join(err, unix.Munmap(data)) }()
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() {
		if fault := recover(); fault != nil { // the disk failed to read a page
			err = damaged("%v", fault)
		}
	}()
	f := &file{data: data}
	if err := f.readMeta(); err != nil {
		return err
	}
	return visit(f)
}

// lock waits for another process to release the file, as long as bbolt would.
func lock(handle *os.File) error {
	for deadline := time.Now().Add(lockTimeout); ; {
		err := unix.Flock(int(handle.Fd()), unix.LOCK_EX|unix.LOCK_NB)
		if !errors.Is(err, unix.EWOULDBLOCK) {
			return err
		}
		if time.Now().After(deadline) {
			return berrors.ErrTimeout
		}
		time.Sleep(lockTimeout / 20)
	}
}

// readMeta reads both meta pages. If the newer one is damaged, bbolt would use the older one and lose the last
// transaction: a vote, or entries that this node acknowledged. A crash cannot damage one, because its 64 bytes are
// within one sector.
func (f *file) readMeta() error {
	var transactions [2]uint64
	for i := range transactions {
		meta, err := f.metaPage(i)
		if err != nil {
			return err
		}
		transactions[i] = native.Uint64(meta[48:])
		if i == 0 || transactions[1] > transactions[0] {
			f.root = native.Uint64(meta[16:])
			f.pages = native.Uint64(meta[40:])
			f.txid = transactions[i]
			if err := f.checkFreelist(native.Uint64(meta[32:])); err != nil {
				return err
			}
		}
	}
	if f.pages > uint64(len(f.data))/f.pageSize {
		return damaged("the file has %d bytes instead of %d", len(f.data), f.pages*f.pageSize)
	}
	f.reached = make([]bool, f.pages)
	return nil
}

// metaPage returns the content of meta page 0 or 1.
func (f *file) metaPage(number int) ([]byte, error) {
	at := uint64(number)*f.pageSize + pageHeaderBytes
	if at+metaBytes > uint64(len(f.data)) {
		return nil, damaged("the file has only %d bytes", len(f.data))
	}
	meta := f.data[at : at+metaBytes]
	sum := fnv.New64a()
	_, _ = sum.Write(meta[:metaBytes-8]) // never fails
	size := uint64(native.Uint32(meta[8:]))
	if native.Uint32(meta) != boltMagic || native.Uint32(meta[4:]) != boltVersion || native.Uint64(meta[metaBytes-8:]) != sum.Sum64() ||
		size < 1024 || number == 1 && size != f.pageSize {
		return nil, damaged("page %d fails its checksum, so the last transaction may be lost", number)
	}
	f.pageSize = size
	return meta, nil
}

// checkFreelist checks the list of free pages, which only a newly created file has.
func (f *file) checkFreelist(id uint64) error {
	if id == noFreelist {
		return nil
	}
	if at := id * f.pageSize; id < 2 || id > f.pages || at+pageHeaderBytes > uint64(len(f.data)) || native.Uint64(f.data[at:]) != id ||
		native.Uint16(f.data[at+8:]) != freelistPage || native.Uint16(f.data[at+10:]) != 0 {
		return damaged("page %d is not the list of free pages", id)
	}
	return nil
}

// visitor is called for each element of a leaf.
type visitor func(flags uint32, key, value []byte) error

// walk visits the elements below a page. All keys must be at least from and below to; nil means no bound.
func (f *file) walk(id uint64, from, to []byte, visit visitor) error {
	if id < 2 || id >= f.pages {
		return damaged("reference to page %d of %d", id, f.pages)
	}
	at := id * f.pageSize
	span := uint64(native.Uint32(f.data[at+12:])) + 1
	if span > f.pages-id {
		return damaged("page %d extends beyond the end of the file", id)
	}
	for i := id; i < id+span; i++ {
		if f.reached[i] {
			return damaged("two references to page %d", i)
		}
		f.reached[i] = true
	}
	page := f.data[at : at+span*f.pageSize]
	if native.Uint64(page) != id {
		return damaged("page %d has the number of another page", id)
	}
	if native.Uint16(page[8:]) == branchPage {
		return f.walkBranch(id, page, from, to, visit)
	}
	return walkLeaf(id, page, from, to, visit)
}

// element returns an element's key, its table row, and the bytes after the key.
func element(page []byte, number int) (row, key, rest []byte, ok bool) {
	at := pageHeaderBytes + elementBytes*number
	if at+elementBytes > len(page) {
		return nil, nil, nil, false
	}
	row = page[at : at+elementBytes]
	position, size := row, row[4:]
	if native.Uint16(page[8:]) == leafPage {
		position, size = row[4:], row[8:]
	}
	begin := uint64(at) + uint64(native.Uint32(position))
	end := begin + uint64(native.Uint32(size))
	if end > uint64(len(page)) {
		return nil, nil, nil, false
	}
	return row, page[begin:end], page[end:], true
}

func (f *file) walkBranch(id uint64, page, from, to []byte, visit visitor) error {
	count := int(native.Uint16(page[10:]))
	for i := range count {
		row, key, _, ok := element(page, i)
		next := to
		if ok && i+1 < count {
			_, next, _, ok = element(page, i+1)
		}
		if !ok || bytes.Compare(key, from) < 0 || next != nil && bytes.Compare(key, next) >= 0 {
			return damaged("page %d has keys out of order", id)
		}
		if err := f.walk(native.Uint64(row[8:]), key, next, visit); err != nil {
			return err
		}
	}
	if count == 0 {
		return damaged("page %d has no children", id)
	}
	return nil
}

func walkLeaf(id uint64, page, from, to []byte, visit visitor) error {
	if len(page) < pageHeaderBytes || native.Uint16(page[8:]) != leafPage {
		return damaged("page %d has an unknown type", id)
	}
	for i := range int(native.Uint16(page[10:])) {
		row, key, rest, ok := element(page, i)
		if !ok || uint64(native.Uint32(row[12:])) > uint64(len(rest)) {
			return damaged("page %d has an element that is too large", id)
		}
		if order := bytes.Compare(key, from); order < 0 || i > 0 && order == 0 || to != nil && bytes.Compare(key, to) >= 0 {
			return damaged("page %d has keys out of order", id)
		}
		if err := visit(native.Uint32(row), key, rest[:native.Uint32(row[12:])]); err != nil {
			return err
		}
		from = key
	}
	return nil
}

// buckets visits the buckets, each with its sequence number and a function that walks its elements.
func (f *file) buckets(visit func(name string, sequence uint64, walk func(visitor) error) error) error {
	return f.walk(f.root, nil, nil, func(flags uint32, key, value []byte) error {
		if flags != bucketElement || len(value) < bucketBytes {
			return damaged("%q is not a bucket", key)
		}
		root := native.Uint64(value)
		return visit(string(key), native.Uint64(value[8:]), func(each visitor) error {
			plain := func(flags uint32, key, value []byte) error {
				if flags != 0 {
					return damaged("key %x has unknown flags", key)
				}
				return each(flags, key, value)
			}
			if root == 0 { // a small bucket is stored inside its element
				return walkLeaf(0, value[bucketBytes:], nil, nil, plain)
			}
			return f.walk(root, nil, nil, plain)
		})
	})
}
