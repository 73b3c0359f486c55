package importer

import (
	"archive/zip"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"

	"github.com/hivellm/nexus/api/transfer/source"
	"github.com/hivellm/nexus/cmd/nexus/importer/tablefile"
)

// The first bytes of the formats that need random access.
const (
	parquetMagic = "PAR1"
	zipMagic     = "PK\x03\x04"
)

// expansionLimit returns what a file of a size may expand to. Data is rarely packed to less than a fiftieth.
func expansionLimit(size int64) int64 { return 1<<30 + 200*size }

// magicOf returns the first bytes of a file. An error comes again when the file is read.
func magicOf(in io.Reader) string {
	magic := make([]byte, 5)
	n, _ := io.ReadFull(in, magic)
	return string(magic[:n])
}

// isParquet tells the format from a text that begins with its letters.
func isParquet(magic string) bool {
	return strings.HasPrefix(magic, parquetMagic) && magic < parquetMagic+" "
}

// addContent adds a file by what it holds. An archive is unpacked only if the user has named it.
func (f *Files) addContent(file source.File, content *io.SectionReader, named bool) (err error) {
	open := func() (io.ReadCloser, error) {
		return io.NopCloser(io.NewSectionReader(content, 0, content.Size())), nil
	}
	magic := magicOf(io.NewSectionReader(content, 0, content.Size()))
	switch {
	case file.Found && !isTableFile(file.Name) && source.FormatOf(file.Name) == "" && path.Ext(file.Name) != "" && (isParquet(magic) || strings.HasPrefix(magic, zipMagic)):
		f.leaveOut(file.Name, "it is an archive, or its name is not that of a file of data; name it by itself to import it")
	case isParquet(magic):
		err = f.addParquet(file, content)
	case strings.HasPrefix(magic, zipMagic):
		err = f.addZIP(file, content, named)
	default:
		file.Open, file.Found = gunzipped(open, magic), file.Found && !isTableFile(file.Name)
		f.List = append(f.List, file)
	}
	if err != nil && file.Name != "" {
		return fmt.Errorf("%s: %w", file.Name, err)
	}
	return err
}

func (f *Files) scratch(size int64) (*tablefile.Scratch, error) {
	file, err := f.temporary()
	return tablefile.NewScratch(file, expansionLimit(size)), err
}

func (f *Files) addParquet(file source.File, content *io.SectionReader) error {
	scratch, err := f.scratch(content.Size())
	if err == nil {
		file.Table, err = tablefile.Parquet(content, content.Size(), scratch)
	}
	f.List = append(f.List, file)
	return err
}

// addWorkbook adds each sheet under the file's name and its own. An only table has just the file's name, and so its label.
func (f *Files) addWorkbook(file source.File, content *io.SectionReader) error {
	scratch, err := f.scratch(content.Size())
	if err != nil {
		return err
	}
	sheets, err := tablefile.Workbook(io.NewSectionReader(content, 0, content.Size()), scratch)
	tables := len(slices.DeleteFunc(slices.Clone(sheets), func(s tablefile.Sheet) bool { return s.Table == nil }))
	for _, sheet := range sheets {
		name := path.Join(file.Name, sheet.Name)
		if tables == 1 && sheet.Table != nil {
			name = file.Name
		}
		f.List = append(f.List, source.File{Name: name, Sheet: sheet.Name, Found: true, Table: sheet.Table, LeftOut: sheet.LeftOut})
	}
	return err
}

// zipFormats are those that are ZIP archives, by a member that only they have.
var zipFormats = map[string]string{
	"xl/workbook.bin": "a binary Excel workbook (xlsb)", "content.xml": "an OpenDocument file (ods)", "word/document.xml": "a Word document",
	"ppt/presentation.xml": "a PowerPoint file", "Index/Document.iwa": "an Apple Numbers file", "Project_xml": "a Gephi project",
}

func (f *Files) addZIP(file source.File, content *io.SectionReader, named bool) error {
	archive, err := zip.NewReader(content, content.Size())
	if err != nil && !errors.Is(err, zip.ErrInsecurePath) { // no member is written under its name
		return fmt.Errorf("read the ZIP archive or xlsx workbook: %w", err)
	}
	room := uint64(expansionLimit(content.Size()))
	for _, member := range archive.File {
		switch {
		case member.Name == "xl/workbook.xml":
			return f.addWorkbook(file, content)
		case zipFormats[member.Name] != "":
			return fmt.Errorf("this is %s, which is not read: save its data as xlsx, CSV or GraphML", zipFormats[member.Name])
		case member.UncompressedSize64 > room: // the reader of a member holds it to this size
			return fmt.Errorf("the ZIP archive expands to more than %d MiB: unpack it first", expansionLimit(content.Size())>>20)
		}
		room -= member.UncompressedSize64
	}
	switch {
	case !named:
		f.leaveOut(file.Name, "it is a ZIP archive within a directory or another archive; name it by itself to import it")
		return nil
	case len(f.List)+len(archive.File) > maxFiles:
		return fmt.Errorf("an import has at most %d files", maxFiles)
	}
	members := slices.DeleteFunc(slices.Clone(archive.File), func(m *zip.File) bool { return m.FileInfo().IsDir() })
	if len(members) == 0 {
		return errors.New("the ZIP archive has no files")
	}
	slices.SortStableFunc(members, func(a, b *zip.File) int { return strings.Compare(a.Name, b.Name) })
	for _, member := range members {
		if err := f.addMember(source.File{Name: path.Join(file.Name, member.Name), Found: len(members) > 1}, member); err != nil {
			return err
		}
	}
	return nil
}

func (f *Files) addMember(file source.File, member *zip.File) error {
	if err := refuseVersioned(member.Name); err != nil {
		return err
	}
	if slices.ContainsFunc(strings.Split(member.Name, "/"), isHidden) {
		f.leaveOut(file.Name, hiddenReason)
		return nil
	}
	if member.Flags&1 != 0 {
		return fmt.Errorf("%s in the ZIP archive is encrypted: unpack it first", member.Name)
	}
	in, err := member.Open()
	if err != nil {
		return fmt.Errorf("%s: %w: unpack the ZIP archive first", member.Name, err)
	}
	defer in.Close()
	magic := magicOf(in)
	if !isParquet(magic) && !strings.HasPrefix(magic, zipMagic) {
		file.Open = gunzipped(member.Open, magic)
		f.List = append(f.List, file)
		return nil
	}
	content, err := f.keep(io.MultiReader(strings.NewReader(magic), in))
	if err != nil {
		return err
	}
	return f.addContent(file, content, false)
}
