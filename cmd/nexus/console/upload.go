package console

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hivellm/nexus/cmd/nexus/importer"
)

// Bounds of the form of an import. The page allows 1 GiB of content; the rest is for the headers of the parts.
const (
	maxUploadBytes = 1<<30 + 16<<20
	maxUploadFiles = 1000
)

// upload holds the files of a request in a temporary directory.
type upload struct {
	importer.Files
	dir string
}

// receive stores and opens the files of a form. The name of each part is its file's path, escaped as in a URL. The caller calls
// remove, also after an error.
func (u *upload) receive(r *http.Request) error {
	form, err := r.MultipartReader()
	if err != nil {
		return err
	}
	if u.dir, err = os.MkdirTemp("", "nexus-console-"); err != nil {
		return err
	}
	var dropped []string // files and directories, in the user's order
	for range maxUploadFiles + 1 {
		part, err := form.NextPart()
		if err == io.EOF {
			return u.open(dropped)
		} else if err != nil {
			return err
		}
		name, err := url.PathUnescape(part.FormName())
		if err == nil {
			name, err = filepath.Localize(name) // refuses one that leaves the directory
		}
		if err != nil {
			return fmt.Errorf("%.100q is not the name of a file", part.FormName())
		}
		if err := store(filepath.Join(u.dir, name), part); err != nil {
			return err
		}
		top, _, _ := strings.Cut(name, string(filepath.Separator))
		if path := filepath.Join(u.dir, top); !slices.Contains(dropped, path) {
			dropped = append(dropped, path)
		}
	}
	return fmt.Errorf("the page imports at most %d files at once", maxUploadFiles)
}

func store(path string, content io.Reader) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	_, err = io.Copy(file, content)
	return errors.Join(err, file.Close())
}

func (u *upload) open(paths []string) error {
	if len(paths) == 0 {
		return errors.New("the form has no files")
	}
	err := u.Open(paths, nil)
	for i, file := range u.List {
		u.List[i].Name = filepath.ToSlash(u.relative(file.Name))
	}
	return err
}

// relative removes the temporary directory from the paths in a text.
func (u *upload) relative(text string) string {
	if u.dir == "" {
		return text
	}
	return strings.ReplaceAll(text, filepath.Clean(u.dir)+string(filepath.Separator), "")
}

func (u *upload) remove() {
	u.Close()
	os.RemoveAll(u.dir) // what cannot be removed is left to the system
}
