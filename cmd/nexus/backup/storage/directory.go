package storage

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/hivellm/nexus/raft/files"
)

// directory is a Store in the file system.
type directory string

// A file that is being written is named unfinished + RANDOM + "-" + NAME + partial.
const (
	unfinished = ".unfinished-"
	partial    = ".part"
)

func (d directory) Path(name string) string {
	return filepath.Join(string(d), filepath.FromSlash(name))
}

func (d directory) List(_ context.Context, dir, after string) (list []Entry, err error) {
	files, err := os.ReadDir(d.Path(dir))
	for _, file := range files {
		if file.Name() <= after {
			continue
		}
		entry := Entry{Name: file.Name(), IsDir: file.IsDir()}
		if info, err := file.Info(); err == nil { // otherwise it has just been deleted, which its reader finds out
			entry.Size = info.Size()
		}
		list = append(list, entry)
	}
	return list, unlessMissing(err)
}

func (d directory) Open(_ context.Context, name string) (io.ReadCloser, error) {
	return os.Open(d.Path(name))
}

func (d directory) Put(ctx context.Context, name string, write func(io.Writer) error) error {
	path := d.Path(name)
	dir := filepath.Dir(path)
	if err := makeDir(dir); err != nil {
		return err
	}
	file, err := os.CreateTemp(dir, unfinished+"*-"+filepath.Base(path)+partial)
	if err != nil {
		return err
	}
	defer os.Remove(file.Name())
	out := bufio.NewWriterSize(file, 64<<10)
	if err := cmp.Or(write(out), out.Flush(), file.Sync(), file.Close(), context.Cause(ctx)); err != nil {
		return err
	}
	if err := os.Rename(file.Name(), path); err != nil {
		return err
	}
	return files.System{}.SyncDirectory(dir)
}

// makeDir is os.MkdirAll with the syncs that make new directories durable.
func makeDir(dir string) error {
	parent := filepath.Dir(dir)
	if _, err := os.Stat(dir); !errors.Is(err, fs.ErrNotExist) || parent == dir {
		return err
	}
	if err := makeDir(parent); err != nil {
		return err
	}
	if err := os.Mkdir(dir, 0o700); err != nil && !errors.Is(err, fs.ErrExist) {
		return err
	}
	return files.System{}.SyncDirectory(parent)
}

func (d directory) Delete(_ context.Context, name string) error {
	return unlessMissing(os.Remove(d.Path(name)))
}

func (d directory) Sweep(_ context.Context, dir string, abandoned func(string, time.Time) bool) error {
	files, err := os.ReadDir(d.Path(dir))
	err = unlessMissing(err)
	for _, file := range files {
		rest, ours := strings.CutPrefix(file.Name(), unfinished)
		_, name, _ := strings.Cut(rest, "-")
		name, isPartial := strings.CutSuffix(name, partial)
		if !ours || !isPartial {
			continue
		}
		if info, gone := file.Info(); gone == nil && abandoned(name, info.ModTime()) {
			err = errors.Join(err, unlessMissing(os.Remove(filepath.Join(d.Path(dir), file.Name()))))
		}
	}
	return err
}

func unlessMissing(err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}
