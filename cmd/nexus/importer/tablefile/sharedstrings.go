package tablefile

import (
	"encoding/xml"
	"fmt"
	"strconv"
)

// A workbook has at most maxStrings different strings. The first residentBytes of them, which include the frequent ones, stay in
// memory.
const (
	maxStrings    = 1 << 25
	residentBytes = 4 << 20
)

// sharedStrings are the strings to which cells refer by number. They lie in the scratch file.
type sharedStrings struct {
	bounds   []int64 // string n is between the offsets n and n+1
	resident string
}

func (w *workbook) readStrings(part string) error {
	s := &w.strings
	s.bounds = []int64{w.scratch.size}
	var text, resident []byte
	err := w.readPart(part, func(x *xmlReader, e xml.StartElement) (err error) {
		if e.Name.Local != "si" {
			return nil
		}
		if len(s.bounds) > maxStrings {
			return fmt.Errorf("it has more than %d different strings: save it as CSV", maxStrings)
		}
		if text, err = x.appendRichText(text[:0]); err != nil {
			return err
		}
		s.bounds = append(s.bounds, w.scratch.size+int64(len(text)))
		resident = append(resident, text[:min(len(text), residentBytes-len(resident))]...)
		return w.scratch.write(text)
	})
	s.resident = string(resident)
	if err != nil {
		return err
	}
	return w.scratch.out.Flush()
}

func (w *workbook) sharedString(number string) (string, error) {
	s := &w.strings
	n, err := strconv.Atoi(number)
	if err != nil || n < 0 || n >= len(s.bounds)-1 {
		return "", fmt.Errorf("it is damaged: there is no string %.20q", number)
	}
	first := s.bounds[0]
	from := s.bounds[n]
	to := s.bounds[n+1]
	if to-first <= int64(len(s.resident)) {
		return s.resident[from-first : to-first], nil
	}
	text := make([]byte, to-from)
	_, err = w.scratch.file.ReadAt(text, from)
	return string(text), err
}
