package loadcsv

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/hivellm/nexus/tenancy"
)

const hintClient = "run the statement with nexus query, nexus shell or nexus import, which send the file from your machine"

// openFile opens a regular file in the tenant's directory. Its errors do not tell what is outside of that.
func (s *Staging) openFile(tenant tenancy.ID, u *url.URL) (io.ReadCloser, error) {
	switch {
	case u.Host != "" || u.Opaque != "" || u.RawQuery != "" || u.Fragment != "":
		return nil, stagingFailure(u.String(), "a file URL has only a path", "write file:///NAME with three slashes, and %3F and %23 for ? and #")
	case s.settings.Dir == "":
		return nil, stagingFailure(u.String(), "this node has no directory to read files from", hintClient+"; or ask the operator to set load_csv.dir")
	}
	file, err := openIn(filepath.Join(s.settings.Dir, tenant.String()), strings.TrimLeft(u.Path, "/"))
	if err == nil {
		return file, nil
	}
	reason := "it is not a readable file inside the tenant's directory"
	if errors.Is(err, fs.ErrNotExist) {
		reason = "the tenant's directory on this node has no such file"
	}
	return nil, stagingFailure(u.String(), reason, fmt.Sprintf("%s; or ask the operator to put it into %s/ in load_csv.dir", hintClient, tenant))
}

func openIn(directory, name string) (*os.File, error) {
	root, err := os.OpenRoot(directory)
	if err != nil {
		return nil, err
	}
	defer root.Close()
	file, err := root.OpenFile(name, os.O_RDONLY|syscall.O_NONBLOCK, 0) // opening a named pipe would wait for its writer
	if err != nil {
		return nil, err
	}
	if info, err := file.Stat(); err != nil || !info.Mode().IsRegular() {
		return nil, errors.Join(fs.ErrInvalid, file.Close())
	}
	return file, nil
}
