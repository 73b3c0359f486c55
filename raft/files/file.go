package files

import (
	"os"
	"sync/atomic"

	"golang.org/x/sys/unix"
)

// File is an open file. Its methods are those of os.File. They are safe for concurrent use, except for Read and Write.
type File struct {
	system     System
	handle     *os.File
	descriptor uintptr
	written    int64 // by Write, which begins at the start of the file
	unsynced   atomic.Int64
}

func (f *File) call(op Op, offset, sizeBytes int64) Call {
	return Call{Op: op, Path: f.handle.Name(), Descriptor: f.descriptor, Offset: offset, SizeBytes: sizeBytes}
}

// Read implements io.Reader.
func (f *File) Read(into []byte) (int, error) {
	return Get(f.system, f.call(Read, 0, int64(len(into))), func() (int, error) { return f.handle.Read(into) })
}

// ReadAt implements io.ReaderAt.
func (f *File) ReadAt(into []byte, offset int64) (int, error) {
	return Get(f.system, f.call(Read, offset, int64(len(into))), func() (int, error) { return f.handle.ReadAt(into, offset) })
}

// Write implements io.Writer.
func (f *File) Write(data []byte) (int, error) {
	n, err := f.WriteAt(data, f.written)
	f.written += int64(n)
	return n, err
}

// WriteAt implements io.WriterAt.
func (f *File) WriteAt(data []byte, offset int64) (int, error) {
	f.unsynced.Add(int64(len(data)))
	return Get(f.system, f.call(Write, offset, int64(len(data))), func() (int, error) { return f.handle.WriteAt(data, offset) })
}

// Allocate allocates disk space for a part of the file, which then reads as zeros.
func (f *File) Allocate(from, to int64) error {
	return f.system.Do(f.call(Allocate, from, max(0, to-from)), func() error { return allocateFile(f.handle, from, to) })
}

// Truncate changes the size of the file.
func (f *File) Truncate(sizeBytes int64) error {
	return f.system.Do(f.call(Truncate, sizeBytes, 0), func() error { return f.handle.Truncate(sizeBytes) })
}

// Size returns the size of the file in bytes.
func (f *File) Size() (int64, error) {
	info, err := Get(f.system, f.call(Stat, 0, 0), f.handle.Stat)
	if err != nil {
		return 0, err
	}
	return info.Size(), nil
}

// Sync makes the file durable. After a failure the kernel may drop the data, and report success from then on.
func (f *File) Sync() error { return f.system.Do(f.call(Sync, 0, f.unsynced.Swap(0)), f.handle.Sync) }

// SyncData is Sync for the content and the size, but not the times.
func (f *File) SyncData() error {
	return f.system.Do(f.call(Sync, 0, f.unsynced.Swap(0)), func() error { return syncData(f.handle) })
}

// Map maps a part of the file for reading and writing. Its disk space must be allocated, or a full disk is a memory fault.
func (f *File) Map(offset int64, sizeBytes int) ([]byte, error) {
	return Get(f.system, f.call(Map, offset, 0), func() ([]byte, error) {
		return unix.Mmap(int(f.descriptor), offset, sizeBytes, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_SHARED)
	})
}

// SyncMapping makes a result of Map durable.
func (f *File) SyncMapping(memory []byte) error {
	return f.system.Do(f.call(Sync, 0, int64(len(memory))), func() error { return unix.Msync(memory, unix.MS_SYNC) })
}

// Close closes the file. Its mappings stay until unix.Munmap.
func (f *File) Close() error { return f.system.Do(f.call(Close, 0, f.unsynced.Load()), f.handle.Close) }

// writeZeros allocates disk space where the system has no call for it.
func writeZeros(file *os.File, from, to int64) error {
	zeros := make([]byte, 256<<10)
	for from < to {
		n, err := file.WriteAt(zeros[:min(int64(len(zeros)), to-from)], from)
		if err != nil {
			return err
		}
		from += int64(n)
	}
	return nil
}
