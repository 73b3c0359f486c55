package files

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"
)

// System is the host's file system behind some interceptors. The zero value has none. It is safe for concurrent use, and what it
// creates is private to the user.
type System struct{ intercept *Interceptor } // a pointer keeps the settings that contain a System comparable

// With returns a system whose calls pass an interceptor before those of s.
func (s System) With(outer Interceptor) System {
	if s.intercept == nil {
		return System{&outer}
	}
	both := Interceptor(func(call Call, run func() error) error {
		return outer(call, func() error { return s.Do(call, run) })
	})
	return System{&both}
}

// Do passes a call through the interceptors. It is for the adapters of libraries that make their own calls.
func (s System) Do(call Call, run func() error) error {
	if s.intercept == nil {
		return run()
	}
	return (*s.intercept)(call, run)
}

// Get is Do for a call with a result.
func Get[T any](s System, call Call, run func() (T, error)) (T, error) {
	var result T
	err := s.Do(call, func() (err error) {
		result, err = run()
		return err
	})
	return result, err
}

// Open opens a file with the flags of os.OpenFile.
func (s System) Open(path string, flag int) (*File, error) {
	op := Open
	if flag&os.O_CREATE != 0 {
		op = Create
	}
	handle, err := Get(s, Call{Op: op, Path: path}, func() (*os.File, error) { return os.OpenFile(path, flag, 0o600) })
	if err != nil {
		return nil, err
	}
	return &File{system: s, handle: handle, descriptor: handle.Fd()}, nil
}

// ReadFile is os.ReadFile.
func (s System) ReadFile(path string) ([]byte, error) {
	return Get(s, Call{Op: Read, Path: path}, func() ([]byte, error) { return os.ReadFile(path) })
}

// Stat is os.Stat.
func (s System) Stat(path string) (fs.FileInfo, error) {
	return Get(s, Call{Op: Stat, Path: path}, func() (fs.FileInfo, error) { return os.Stat(path) })
}

// List returns the entries of a directory, sorted by name. One that is removed meanwhile is left out.
func (s System) List(dir string) ([]fs.FileInfo, error) {
	entries, err := Get(s, Call{Op: List, Path: dir}, func() ([]os.DirEntry, error) { return os.ReadDir(dir) })
	if err != nil {
		return nil, err
	}
	var list []fs.FileInfo
	for _, entry := range entries {
		info, err := Get(s, Call{Op: Stat, Path: filepath.Join(dir, entry.Name())}, entry.Info)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err != nil {
			return nil, err
		}
		list = append(list, info)
	}
	return list, nil
}

// MkdirAll is os.MkdirAll.
func (s System) MkdirAll(dir string) error {
	return s.Do(Call{Op: Mkdir, Path: dir}, func() error { return os.MkdirAll(dir, 0o700) })
}

// Rename is os.Rename.
func (s System) Rename(from, to string) error {
	return s.Do(Call{Op: Rename, Path: from, To: to}, func() error { return os.Rename(from, to) })
}

// Remove is os.Remove.
func (s System) Remove(path string) error {
	return s.Do(Call{Op: Remove, Path: path}, func() error { return os.Remove(path) })
}

// RemoveAll is os.RemoveAll.
func (s System) RemoveAll(path string) error {
	return s.Do(Call{Op: RemoveAll, Path: path}, func() error { return os.RemoveAll(path) })
}

// Truncate changes the size of a file that is not open.
func (s System) Truncate(path string, sizeBytes int64) error {
	file, err := s.Open(path, os.O_WRONLY)
	if err != nil {
		return err
	}
	return errors.Join(file.Truncate(sizeBytes), file.Close())
}

// SyncDirectory makes the names in a directory durable.
func (s System) SyncDirectory(dir string) error {
	handle, err := s.Open(dir, os.O_RDONLY)
	if err != nil {
		return fmt.Errorf("sync directory: %w", err)
	}
	return errors.Join(handle.Sync(), handle.Close())
}

// Replace replaces the content of a file, or creates it, at one moment and durably.
func (s System) Replace(path string, content []byte, mode fs.FileMode) error {
	temporary := path + "." + rand.Text()
	file, err := s.Open(temporary, os.O_WRONLY|os.O_CREATE|os.O_EXCL)
	if err != nil {
		return err
	}
	if _, err = file.Write(content); err == nil {
		err = errors.Join(file.handle.Chmod(mode), file.Sync())
	}
	if err = errors.Join(err, file.Close()); err == nil {
		err = s.Rename(temporary, path)
	}
	if err != nil {
		return errors.Join(err, s.Remove(temporary))
	}
	return s.SyncDirectory(filepath.Dir(path))
}

// Space measures the disk of a directory.
func (s System) Space(dir string) (freeBytes, totalBytes uint64, err error) {
	var space Space
	err = s.Do(Call{Op: Measure, Path: dir, Space: &space}, func() error {
		var stat unix.Statfs_t
		if err := unix.Statfs(dir, &stat); err != nil {
			return fmt.Errorf("free space of %s: %w", dir, err)
		}
		space = Space{stat.Bavail * uint64(stat.Bsize), (stat.Blocks - stat.Bfree + stat.Bavail) * uint64(stat.Bsize)}
		return nil
	})
	return space.FreeBytes, space.TotalBytes, err
}
