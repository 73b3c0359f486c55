package importer

import (
	"compress/gzip"
	"crypto/sha256"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/hivellm/nexus/api/transfer/source"
)

// maxFiles bounds the files of folders and archives.
const maxFiles = 10_000

// Files are the files of an import.
type Files struct {
	List []source.File
	// identity has their absolute paths and, of those that came through a pipe, their hashes.
	identity []string
	open     []*os.File
}

// Open opens files, the files in folders and in ZIP archives, and standard input for "-". The caller closes them, also after an error.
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
	info, err := file.Stat()
	switch {
	case err != nil:
		return err
	case info.IsDir():
		return f.addFolder(path)
	case !info.Mode().IsRegular():
		return f.addPipe(file)
	}
	if err := f.identify(path); err != nil {
		return err
	}
	return f.addContent(source.File{Name: path}, io.NewSectionReader(file, 0, info.Size()), true)
}

func (f *Files) identify(path string) error {
	absolute, err := filepath.Abs(path)
	f.identity = append(f.identity, absolute)
	return err
}

// addFolder adds the files in a folder and below it. Only those whose names say that they hold data identify the import, so that
// it can be resumed after a log has been written there.
func (f *Files) addFolder(folder string) error {
	files := len(f.List)
	identities := len(f.identity)
	switch err := f.addEntries(folder); {
	case err != nil:
		return err
	case len(f.List) == files:
		return fmt.Errorf("%s has no files", folder)
	case len(f.identity) == identities:
		return f.identify(folder)
	}
	return nil
}

func (f *Files) addEntries(folder string) error {
	entries, err := os.ReadDir(folder)
	for i := 0; err == nil && i < len(entries); i++ {
		path := filepath.Join(folder, entries[i].Name())
		err = refuseVersioned(path)
		switch {
		case err != nil:
		case len(f.List) >= maxFiles:
			return fmt.Errorf("%s: an import has at most %d files", folder, maxFiles)
		case isHidden(entries[i].Name()):
			f.leaveOut(path, hiddenReason)
		case entries[i].IsDir():
			err = f.addEntries(path)
		default:
			err = f.addFound(path)
		}
	}
	return err
}

const hiddenReason = "it is hidden, or a program's own"

// jobFile matches what Spark, Hadoop and Dask leave beside the part files of a table.
var jobFile = regexp.MustCompile(`^_(?:SUCCESS|temporary|(?:common_|spark_)?metadata|(?:started|committed)_\w+)$`)

// versionLogs match the paths of the logs of table formats.
var versionLogs = map[string]*regexp.Regexp{
	"Delta Lake": regexp.MustCompile(`/_delta_log/`),
	"Hudi":       regexp.MustCompile(`/\.hoodie/`),
	"Iceberg":    regexp.MustCompile(`/metadata/snap-[^/]*\.avro/`),
}

// refuseVersioned refuses the log of a table whose directory also has the files of its earlier versions.
func refuseVersioned(path string) error {
	for format, log := range versionLogs {
		if log.MatchString("/" + filepath.ToSlash(path) + "/") {
			return fmt.Errorf("%s: this is a table of %s, whose files also hold deleted rows: save it as plain Parquet", path, format)
		}
	}
	return nil
}

// isHidden also knows what macOS adds to an archive, and Excel beside an open workbook.
func isHidden(name string) bool {
	return jobFile.MatchString(name) || strings.HasPrefix(name, ".") && name != "." && name != ".." || name == "__MACOSX" || strings.HasPrefix(name, "~$")
}

func (f *Files) leaveOut(name, why string) {
	f.List = append(f.List, source.File{Name: name, Found: true, LeftOut: why})
}

func (f *Files) addFound(path string) error {
	info, err := os.Stat(path)
	if err != nil {
		return err
	}
	if !info.Mode().IsRegular() {
		f.leaveOut(path, "it is a link to a directory, or no regular file; name it by itself to import it")
		return nil
	}
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	f.open = append(f.open, file)
	if source.FormatOf(path) != "" || isTableFile(path) {
		if err := f.identify(path); err != nil {
			return err
		}
	}
	return f.addContent(source.File{Name: path, Found: true}, io.NewSectionReader(file, 0, info.Size()), false)
}

// isTableFile reports whether a name is that of a Parquet file or of a workbook.
func isTableFile(name string) bool {
	return slices.Contains([]string{".parquet", ".pq", ".xlsx", ".xlsm"}, strings.ToLower(filepath.Ext(name)))
}

// temporary returns a file without a name, which ends with the process.
func (f *Files) temporary() (*os.File, error) {
	file, err := os.CreateTemp("", "nexus-import-")
	if err != nil {
		return nil, err
	}
	f.open = append(f.open, file)
	return file, os.Remove(file.Name())
}

// keep copies what can be read only once, or only from its beginning.
func (f *Files) keep(in io.Reader) (*io.SectionReader, error) {
	file, err := f.temporary()
	if err != nil {
		return nil, err
	}
	size, err := io.Copy(file, in)
	if err != nil {
		return nil, fmt.Errorf("keep a copy of the input: %w", err)
	}
	return io.NewSectionReader(file, 0, size), nil
}

func (f *Files) addPipe(in io.Reader) error {
	hash := sha256.New()
	content, err := f.keep(io.TeeReader(in, hash))
	if err != nil {
		return err
	}
	f.identity = append(f.identity, string(hash.Sum(nil)))
	return f.addContent(source.File{}, content, true)
}

// gunzipped returns a function that opens a file, and unpacks it if it is gzipped.
func gunzipped(open func() (io.ReadCloser, error), magic string) func() (io.ReadCloser, error) {
	if !strings.HasPrefix(magic, "\x1f\x8b") {
		return open
	}
	return func() (io.ReadCloser, error) {
		packed, err := open()
		if err != nil {
			return nil, err
		}
		text, err := gzip.NewReader(packed)
		if err != nil {
			packed.Close()
			return nil, err
		}
		return struct {
			io.Reader
			io.Closer
		}{text, packed}, nil
	}
}
