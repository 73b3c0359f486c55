package importer

import (
	"compress/gzip"
	"crypto/sha256"
	"fmt"
	"io"
	"math"
	"os"
	"path/filepath"
	"strings"

	"github.com/hivellm/nexus/api/transfer/source"
)

// Files are the files of an import.
type Files struct {
	List []source.File
	// identity has their absolute paths and, of those that came through a pipe, their hashes.
	identity []string
	open     []*os.File
}

// Open opens files, the files in folders, and standard input for "-". The caller closes them, also after an error.
func (f *Files) Open(paths []string, stdin io.Reader) error {
	for _, path := range paths {
		if err := f.add(path, stdin); err != nil {
			return err
		}
	}
	return nil
}

// Close closes the files, which were only read.
func (f *Files) Close() {
	for _, file := range f.open {
		file.Close()
	}
}

func (f *Files) add(path string, stdin io.Reader) error {
	if path == "-" {
		return f.addPipe(stdin)
	}
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	f.open = append(f.open, file)
	switch info, err := file.Stat(); {
	case err != nil:
		return err
	case info.IsDir():
		return f.addFolder(path)
	case !info.Mode().IsRegular():
		return f.addPipe(file)
	}
	absolute, err := filepath.Abs(path)
	f.List, f.identity = append(f.List, fileOf(path, file)), append(f.identity, absolute)
	return err
}

func (f *Files) addFolder(path string) error {
	entries, err := os.ReadDir(path)
	if err != nil {
		return err
	}
	var paths []string
	for _, entry := range entries {
		if name := entry.Name(); !entry.IsDir() && !strings.HasPrefix(name, ".") && source.FormatOf(name) != "" {
			paths = append(paths, filepath.Join(path, name))
		}
	}
	if paths == nil {
		return fmt.Errorf("%s has no files that end in .csv, .tsv, .jsonl, .cypher or .graphml", path)
	}
	return f.Open(paths, nil)
}

// addPipe copies what can be read only once into a file without a name, which ends with the process.
func (f *Files) addPipe(in io.Reader) error {
	file, err := os.CreateTemp("", "nexus-import-")
	if err != nil {
		return err
	}
	f.open = append(f.open, file)
	if err := os.Remove(file.Name()); err != nil {
		return err
	}
	hash := sha256.New()
	if _, err := io.Copy(io.MultiWriter(file, hash), in); err != nil {
		return fmt.Errorf("keep a copy of the input: %w", err)
	}
	f.List, f.identity = append(f.List, fileOf("", file)), append(f.identity, string(hash.Sum(nil)))
	return nil
}

func fileOf(name string, file *os.File) source.File {
	return source.File{Name: name, Open: func() (io.ReadCloser, error) {
		whole, magic := io.NewSectionReader(file, 0, math.MaxInt64), make([]byte, 2)
		if _, err := file.ReadAt(magic, 0); err == nil && string(magic) == "\x1f\x8b" {
			return gzip.NewReader(whole)
		}
		return io.NopCloser(whole), nil
	}}
}
