package tablefile

import (
	"archive/zip"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"path"
	"strings"
	"time"

	"github.com/hivellm/nexus/api/transfer/source"
)

// Sheet is a sheet of a workbook: its table, or why it is left out.
type Sheet struct {
	Name    string
	Table   *source.Table
	LeftOut string
}

// Workbook decodes the sheets of an xlsx file.
func Workbook(in io.Reader, scratch *Scratch) ([]Sheet, error) {
	sheets, err := decodeWorkbook(in, scratch)
	if err != nil {
		return nil, fmt.Errorf("read the xlsx workbook: %w", err)
	}
	return sheets, nil
}

// maxListed bounds the sheets, the parts and the styles of a workbook. Excel has at most 65 490 styles.
const maxListed = 1 << 20

// workbook is a file that is being decoded.
type workbook struct {
	parts   map[string]*zip.File // by their names in lower case
	room    uint64               // for the XML that is still to be read
	scratch *Scratch
	epoch   time.Time
	formats []*numberFormat // by style
	strings sharedStrings
}

// relationship leads from the workbook to one of its parts.
type relationship struct{ kind, part string }

func decodeWorkbook(in io.Reader, scratch *Scratch) ([]Sheet, error) {
	w, err := openWorkbook(in, scratch)
	if err != nil {
		return nil, err
	}
	related, err := w.readRelated()
	if err != nil {
		return nil, err
	}
	sheets, ids, err := w.listSheets()
	if err != nil {
		return nil, err
	}
	for i := range sheets {
		switch sheet, r := &sheets[i], related[ids[i]]; {
		case sheet.LeftOut != "":
		case r.kind != "worksheet" && r.kind != "":
			sheet.LeftOut = "the sheet is a chart, a dialog or a macro"
		default:
			if sheet.Table, sheet.LeftOut, err = w.table(r.part); err != nil {
				return nil, fmt.Errorf("sheet %s: %w", sheet.Name, err)
			}
		}
	}
	if sheets == nil {
		return nil, errors.New("it has no sheets")
	}
	return sheets, nil
}

func openWorkbook(in io.Reader, scratch *Scratch) (*workbook, error) {
	content, err := scratch.keep(in)
	if err != nil {
		return nil, err
	}
	archive, err := zip.NewReader(content, content.Size())
	if err != nil && !errors.Is(err, zip.ErrInsecurePath) { // no part is written under its name
		return nil, err
	}
	w := &workbook{parts: map[string]*zip.File{}, room: uint64(scratch.limit), scratch: scratch, epoch: time.Date(1899, 12, 30, 0, 0, 0, 0, time.UTC)}
	for _, file := range archive.File {
		w.parts[partName(file.Name)] = file
	}
	return w, nil
}

func partName(name string) string {
	return strings.ToLower(strings.TrimPrefix(strings.ReplaceAll(name, `\`, "/"), "/"))
}

// readRelated reads the styles and the strings, and returns all relationships by their ids.
func (w *workbook) readRelated() (map[string]relationship, error) {
	related := map[string]relationship{}
	styles := "xl/styles.xml"
	texts := "xl/sharedstrings.xml"
	err := w.readPart("xl/_rels/workbook.xml.rels", func(_ *xmlReader, e xml.StartElement) error {
		r := relationship{path.Base(attribute(e, "Type")), attribute(e, "Target")}
		if !strings.HasPrefix(r.part, "/") {
			r.part = path.Join("xl", r.part)
		}
		r.part = partName(r.part)
		switch r.kind {
		case "styles":
			styles = r.part
		case "sharedStrings":
			texts = r.part
		}
		related[attribute(e, "Id")] = r
		return checkListed(len(related), "parts")
	})
	if err == nil && w.parts[styles] != nil {
		err = w.readStyles(styles)
	}
	if err == nil && w.parts[texts] != nil {
		err = w.readStrings(texts)
	}
	return related, err
}

func checkListed(count int, what string) error {
	if count > maxListed {
		return fmt.Errorf("it has more than %d %s", maxListed, what)
	}
	return nil
}

// listSheets returns the sheets with the ids of their relationships, and finds the epoch.
func (w *workbook) listSheets() (sheets []Sheet, ids []string, err error) {
	err = w.readPart("xl/workbook.xml", func(x *xmlReader, e xml.StartElement) error {
		if e.Name.Local == "workbookPr" && isTrue(attribute(e, "date1904")) {
			w.epoch = time.Date(1904, 1, 1, 0, 0, 0, 0, time.UTC)
		}
		return x.each("sheet", func(e xml.StartElement) error {
			sheet := Sheet{Name: unescaped(attribute(e, "name"))}
			if state := attribute(e, "state"); state != "" && state != "visible" {
				sheet.LeftOut = "the sheet is hidden"
			}
			sheets, ids = append(sheets, sheet), append(ids, attribute(e, "id"))
			return checkListed(len(sheets), "sheets")
		})
	})
	return sheets, ids, err
}

func (w *workbook) readStyles(part string) error {
	formats := map[string]*numberFormat{}
	return w.readPart(part, func(x *xmlReader, e xml.StartElement) error {
		switch e.Name.Local {
		case "numFmts":
			return x.each("numFmt", func(e xml.StartElement) error {
				formats[attribute(e, "numFmtId")] = parseFormat(attribute(e, "formatCode"))
				return checkListed(len(formats), "number formats")
			})
		case "cellXfs":
			return x.each("xf", func(e xml.StartElement) error {
				id := attribute(e, "numFmtId")
				if formats[id] == nil {
					formats[id] = builtinFormat(id)
				}
				w.formats = append(w.formats, formats[id])
				return checkListed(len(w.formats), "styles")
			})
		}
		return nil
	})
}
