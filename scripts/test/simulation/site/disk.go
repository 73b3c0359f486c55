package site

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"syscall"

	"github.com/hivellm/nexus/raft/files"
)

// disk knows how to undo what one run of a node has written and not synced. The files are the host's, so that commands can read
// them, but no sync reaches the host. Files and directories are known by their inodes, as they may be renamed or linked.
//
// Deletions, renames across directories, the names in the data directory itself, and the files of a library or a mapping are
// durable at once.
type disk struct {
	root string

	mu    sync.Mutex
	files map[uint64]*unsyncedFile  // guarded by mu
	names map[uint64][]unsyncedName // guarded by mu; by directory, in order
	// shared has the paths that a library has opened. It writes and syncs them unseen, so their size at a sync says nothing later.
	shared sync.Map
}

type unsyncedFile struct {
	handle      *os.File // also keeps the inode from being reused
	size        int64    // at the last sync
	overwritten []extent
	mapped      bool
}

type extent struct {
	offset int64
	data   []byte
}

// unsyncedName is a name that was created, or given to what had the name from. replaced is what a file of that name had held.
type unsyncedName struct {
	name, from string
	replaced   []byte
}

func newDisk(root string) *disk {
	return &disk{root: root, files: map[uint64]*unsyncedFile{}, names: map[uint64][]unsyncedName{}}
}

func (d *disk) close() {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, f := range d.files {
		_ = f.handle.Close()
	}
	clear(d.files)
}

// inodeOf returns 0 for a path that does not exist.
func inodeOf(path string) uint64 {
	info, err := os.Stat(path)
	if err != nil {
		return 0
	}
	return info.Sys().(*syscall.Stat_t).Ino
}

// overwriting keeps the synced part of a range, from the call's offset on, that is about to change.
func (d *disk) overwriting(call files.Call, to int64) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	stat := statOf(call.Descriptor)
	f := d.files[stat.Ino]
	if f == nil {
		handle, err := os.Open(call.Path)
		if err != nil { // it was renamed or removed, and the node has opened it for reading too
			descriptor, err := syscall.Dup(int(call.Descriptor))
			if err != nil {
				return err
			}
			handle = os.NewFile(uintptr(descriptor), call.Path)
		}
		f = &unsyncedFile{handle: handle, size: stat.Size}
		d.files[stat.Ino] = f
	}
	if from := call.Offset; from < f.size && !f.mapped {
		data := make([]byte, min(to, f.size)-from)
		n, _ := f.handle.ReadAt(data, from) // the rest was kept when it was truncated
		f.overwritten = append(f.overwritten, extent{from, data[:n]})
	}
	return nil
}

// keepAll exempts a mapped file from a loss of power, as the writes to its memory are not seen.
func (d *disk) keepAll(inode uint64) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if f := d.files[inode]; f != nil {
		f.mapped = true
	}
}

func (d *disk) named(path string, change unsyncedName) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if dir := filepath.Dir(path); dir != d.root {
		inode := inodeOf(dir)
		change.name = filepath.Base(path)
		d.names[inode] = append(d.names[inode], change)
	}
}

// sync makes a file's content or a directory's names durable.
func (d *disk) sync(inode uint64) {
	d.mu.Lock()
	defer d.mu.Unlock()
	delete(d.names, inode)
	if f := d.files[inode]; f != nil {
		f.overwritten, f.size = nil, statOf(f.handle.Fd()).Size
		if _, shared := d.shared.Load(f.handle.Name()); shared {
			_ = f.handle.Close()
			delete(d.files, inode)
		}
	}
}

// copyTree copies a file or a directory, as it is or with only what is synced. Nothing may write meanwhile.
func (d *disk) copyTree(from, to string, onlySynced bool) error {
	entries, err := os.ReadDir(from)
	if errors.Is(err, syscall.ENOTDIR) {
		return d.copyFile(from, to, onlySynced)
	}
	err = errors.Join(err, os.Mkdir(to, 0o700))
	for _, entry := range entries {
		err = errors.Join(err, d.copyTree(filepath.Join(from, entry.Name()), filepath.Join(to, entry.Name()), onlySynced))
	}
	if onlySynced {
		for _, change := range slices.Backward(d.names[inodeOf(from)]) {
			err = errors.Join(err, change.undo(to))
		}
	}
	return err
}

func (c unsyncedName) undo(dir string) error {
	path := filepath.Join(dir, c.name)
	if c.from == "" {
		return os.RemoveAll(path)
	}
	if err := os.Rename(path, filepath.Join(dir, c.from)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if c.replaced == nil {
		return nil
	}
	return os.WriteFile(path, c.replaced, 0o600)
}

func (d *disk) copyFile(from, to string, onlySynced bool) error {
	content, err := os.ReadFile(from)
	if f := d.files[inodeOf(from)]; f != nil && onlySynced && !f.mapped {
		synced := make([]byte, f.size)
		copy(synced, content)
		for _, old := range slices.Backward(f.overwritten) {
			copy(synced[old.offset:], old.data)
		}
		content = synced
	}
	return errors.Join(err, os.WriteFile(to, content, 0o600))
}
