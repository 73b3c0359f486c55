package client

import (
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
)

// LocalFileScope says which local files a statement may read. The zero value allows those in the working directory.
type LocalFileScope struct {
	// Dirs are searched before the working directory.
	Dirs []string
	// Typed means that the user wrote the statement just now, so that it may name any file.
	Typed bool
	// OnNode leaves all files to the node.
	OnNode bool

	// inScript excludes the working directory, which may hold the user's secrets and has nothing to do with a script from elsewhere.
	inScript bool
}

func (s LocalFileScope) dirs() []string {
	if s.inScript {
		return s.Dirs
	}
	return append(slices.Clip(s.Dirs), ".")
}

// Script returns the scope of a script. It has the script's directory if the user has named the script, or if that is
// within this scope: a script cannot widen its scope by including another.
func (s LocalFileScope) Script(path string) LocalFileScope {
	inner := LocalFileScope{Dirs: s.Dirs, OnNode: s.OnNode, inScript: true}
	dir, err := realPath(filepath.Dir(path))
	if err == nil && (s.Typed || slices.ContainsFunc(s.dirs(), func(own string) bool { return relativeTo(own, dir) != "" })) {
		inner.Dirs = append([]string{dir}, s.Dirs...)
	}
	return inner
}

// OpenScript opens the script of a :source command. A script file includes only what its LOAD CSV could read.
func (s LocalFileScope) OpenScript(path string) (*os.File, error) {
	if !s.inScript {
		return os.Open(path)
	}
	if _, err := os.Stat(path); err != nil {
		return nil, err
	}
	file, allowed, err := s.openAllowed(path)
	if !allowed {
		return nil, fmt.Errorf("%s is outside of the script's directory: allow its directory with --import-dir", path)
	}
	return file, err
}

func realPath(path string) (string, error) {
	absolute, err := filepath.Abs(path)
	if err != nil {
		return "", err
	}
	return filepath.EvalSymlinks(absolute)
}

// relativeTo returns an existing path relative to a directory, or "" if it is not within it.
func relativeTo(dir, path string) string {
	dir, noDir := realPath(dir)
	path, noPath := realPath(path)
	relative, err := filepath.Rel(dir, path)
	if noDir != nil || noPath != nil || err != nil || !filepath.IsLocal(relative) {
		return ""
	}
	return relative
}

// readFlags do not wait for the writer of a named pipe.
const readFlags = os.O_RDONLY | syscall.O_NONBLOCK

// open opens a file URL. Its path is looked for in each directory, as Neo4j does in its import directory, and then from the
// root.
func (s LocalFileScope) open(u *url.URL) (*os.File, error) {
	if u.Host != "" || u.Opaque != "" || u.RawQuery != "" || u.Fragment != "" {
		return nil, errors.New("write file:///NAME with three slashes, and %3F and %23 for ? and #")
	}
	if len(s.dirs()) == 0 {
		return nil, errors.New("the script may read no directory: allow one with --import-dir")
	}
	var candidates, searched []string
	for _, dir := range s.dirs() {
		candidates = append(candidates, filepath.Join(dir, u.Path))
		if absolute, err := filepath.Abs(dir); err == nil && !slices.Contains(searched, absolute) {
			searched = append(searched, absolute)
		}
	}
	for _, path := range append(candidates, u.Path) {
		if _, err := os.Stat(path); err != nil && !errors.Is(err, fs.ErrPermission) {
			continue
		}
		if file, allowed, err := s.openAllowed(path); allowed {
			return file, err
		}
		return nil, fmt.Errorf("%s leads outside of %s: allow its directory with --import-dir", path, strings.Join(searched, " and "))
	}
	return nil, fmt.Errorf("there is no such file in %s: name its directory with --import-dir, or have the node read it with --files-on-node", strings.Join(searched, " or "))
}

// openAllowed opens a file if the scope allows it. Through os.Root, a link that changes meanwhile does not lead outside.
func (s LocalFileScope) openAllowed(path string) (file *os.File, allowed bool, err error) {
	if s.Typed {
		file, err = os.OpenFile(path, readFlags, 0)
		return file, true, err
	}
	for _, dir := range s.dirs() {
		relative := relativeTo(dir, path)
		if relative == "" {
			continue
		}
		root, err := os.OpenRoot(dir)
		if err != nil {
			return nil, true, err
		}
		file, err = root.OpenFile(relative, readFlags, 0)
		root.Close()
		return file, true, err
	}
	return nil, false, nil
}
