package input

import (
	"archive/zip"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"math"
	"strings"
)

// maxDirectoryBytes bounds what is read of a ZIP archive to list it, since the list is kept in memory.
const maxDirectoryBytes = 256 << 10

// Unpack returns the content of a gzip file, or of the only file in a ZIP archive. packed is false for anything else, which
// is returned as it is. The caller bounds how much it reads.
func Unpack(file *io.SectionReader) (content io.Reader, packed bool, err error) {
	var mark [4]byte
	n, err := file.ReadAt(mark[:], 0)
	if err != nil && err != io.EOF {
		return nil, false, err
	}
	whole := io.NewSectionReader(file, 0, file.Size())
	switch head := string(mark[:n]); {
	case strings.HasPrefix(head, "\x1f\x8b"):
		content, err = gzip.NewReader(whole)
		return content, true, err
	case head == "PK\x03\x04" || head == "PK\x05\x06":
		content, err = onlyFile(whole)
		return content, true, err
	}
	return whole, false, nil
}

// onlyFile opens the file in an archive. Hidden files, and those that macOS adds, do not count.
func onlyFile(archive *io.SectionReader) (io.Reader, error) {
	bounded := &boundedReaderAt{in: archive, left: maxDirectoryBytes}
	list, err := zip.NewReader(bounded, archive.Size())
	if err != nil && !errors.Is(err, zip.ErrInsecurePath) { // no name is used as a path
		return nil, err
	}
	bounded.left = math.MaxInt64
	var found *zip.File
	for _, f := range list.File {
		switch {
		case strings.HasSuffix(f.Name, "/") || strings.Contains("/"+f.Name, "/.") || strings.Contains(f.Name, "__MACOSX"):
		case found != nil:
			return nil, fmt.Errorf("the ZIP archive must have one file, but has %.100q and %.100q", found.Name, f.Name)
		default:
			found = f
		}
	}
	if found == nil {
		return nil, errors.New("the ZIP archive has no file")
	}
	return found.Open()
}

// boundedReaderAt fails once too much was read.
type boundedReaderAt struct {
	in   io.ReaderAt
	left int64
}

// ReadAt implements io.ReaderAt.
func (b *boundedReaderAt) ReadAt(p []byte, offset int64) (int, error) {
	b.left -= int64(len(p))
	if b.left < 0 {
		return 0, errors.New("the ZIP archive must have one file, but has very many")
	}
	return b.in.ReadAt(p, offset)
}
