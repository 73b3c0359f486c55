package tablefile

import (
	"errors"
	"fmt"
	"io"
	"math"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/xuri/excelize/v2"

	"github.com/hivellm/nexus/api/transfer/source"
	"github.com/hivellm/nexus/graph/value"
)

// The library holds a whole sheet in memory, so its XML and its cells, with the gaps between them, are bounded.
const (
	maxWorkbookBytes = 512 << 20
	maxSheetCells    = 10_000_000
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

// workbook is a file that is being decoded.
type workbook struct {
	file    *excelize.File
	scratch *Scratch
	epoch   time.Time
	formats map[int]value.Kind // by style
}

func decodeWorkbook(in io.Reader, scratch *Scratch) (sheets []Sheet, err error) {
	defer recovered(&err)
	file, err := excelize.OpenReader(in, excelize.Options{RawCellValue: true, UnzipSizeLimit: maxWorkbookBytes, UnzipXMLSizeLimit: maxWorkbookBytes})
	if err != nil {
		return nil, err
	}
	defer file.Close()
	w := &workbook{file: file, scratch: scratch, epoch: time.Date(1899, 12, 30, 0, 0, 0, 0, time.UTC), formats: map[int]value.Kind{}}
	properties, err := file.GetWorkbookProps()
	if err != nil {
		return nil, err
	}
	if properties.Date1904 != nil && *properties.Date1904 {
		w.epoch = time.Date(1904, 1, 1, 0, 0, 0, 0, time.UTC)
	}
	for _, name := range file.GetSheetList() {
		sheet := Sheet{Name: name, LeftOut: "the sheet is hidden"}
		visible, err := file.GetSheetVisible(name)
		if visible {
			if sheet.Table, err = w.table(name); sheet.Table != nil {
				sheet.LeftOut = ""
			} else {
				sheet.LeftOut = "the sheet has no cells"
			}
		}
		if err != nil {
			return nil, fmt.Errorf("sheet %s: %w", name, err)
		}
		sheets = append(sheets, sheet)
	}
	if sheets == nil {
		return nil, errors.New("it has no sheets")
	}
	return sheets, nil
}

// texts returns the cells of a sheet as they are stored.
func (w *workbook) texts(name string) (texts [][]string, err error) {
	rows, err := w.file.Rows(name)
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	for cells := 0; rows.Next(); {
		row, err := rows.Columns(excelize.Options{RawCellValue: true})
		if err != nil {
			return nil, err
		}
		if texts, cells = append(texts, row), cells+len(row)+1; cells > maxSheetCells {
			return nil, fmt.Errorf("it has more than %d cells: save it as CSV", maxSheetCells)
		}
	}
	return texts, rows.Error()
}

// table decodes a sheet, and returns nil if it is empty. A workbook knows neither integers nor dates without a time, so a column
// has those only if all its numbers, or dates, are.
func (w *workbook) table(name string) (*source.Table, error) {
	texts, err := w.texts(name)
	if err != nil {
		return nil, err
	}
	if len(texts) > 0 {
		if _, err := w.file.GetCellType(name, "A1"); err != nil { // it parses the sheet, and unlike Rows reports damage
			return nil, err
		}
	}
	table, from, uncomputed := &source.Table{Format: "xlsx"}, w.scratch.size, ""
	fractions, times := map[int]bool{}, map[int]bool{}
	for i, row := range texts {
		cells, filled := make([]value.Value, len(row)), false
		for at, text := range row {
			reference, _ := excelize.CoordinatesToCellName(at+1, i+1) // a wrong one fails below
			if cells[at], err = w.cell(name, reference, text); errors.Is(err, errUncomputed) {
				uncomputed = reference
			} else if err != nil {
				return nil, fmt.Errorf("cell %s: %w", reference, err)
			}
			fractions[at] = fractions[at] || cells[at].Kind() == value.KindFloat
			times[at] = times[at] || cells[at].Kind() == value.KindLocalDateTime
			filled = filled || !cells[at].IsNull()
		}
		if filled {
			table.Width = max(table.Width, len(row))
			if err := w.scratch.add(i+1, cells); err != nil {
				return nil, err
			}
		}
	}
	if table.Width == 0 {
		return nil, nil
	}
	if uncomputed != "" {
		table.Notes = append(table.Notes, "left out: formulas without a stored result, as in "+uncomputed+"; a spreadsheet program stores them when it saves")
	}
	table.Read, err = w.scratch.rows(from, func(at int, v value.Value) value.Value {
		switch {
		case v.Kind() == value.KindInt && fractions[at] && int64(float64(v.Int())) == v.Int():
			return value.Float(float64(v.Int()))
		case v.Kind() == value.KindDate && times[at]:
			return value.LocalDateTimeOf(value.LocalDateTime{EpochSeconds: v.Date().EpochDays * secondsPerDay})
		}
		return v
	})
	return table, err
}

var errUncomputed = errors.New("the formula has no result")

func (w *workbook) cell(sheet, reference, text string) (value.Value, error) {
	if text != "" && text[0] > '9' && text != "true" && text != "false" { // the most common text, whose type is slow to look up
		return value.String(text), nil
	}
	kind, err := w.file.GetCellType(sheet, reference)
	switch {
	case err != nil:
		return value.Null, err
	case text == "":
		if formula, _ := w.file.GetCellFormula(sheet, reference); formula != "" && kind != excelize.CellTypeFormula { // which has a text, here ""
			return value.Null, errUncomputed
		}
		return value.Null, nil
	case kind == excelize.CellTypeBool:
		return value.Bool(text == "1" || text == "true"), nil
	case kind == excelize.CellTypeDate:
		return isoValue(text), nil
	case kind != excelize.CellTypeNumber && kind != excelize.CellTypeUnset:
		return value.String(text), nil
	}
	x, err := strconv.ParseFloat(text, 64)
	if err != nil {
		return value.String(text), nil
	}
	shown, err := w.format(sheet, reference)
	if shown != value.KindFloat && x >= 0 && x <= lastDay {
		return w.temporal(shown, x), err
	}
	if n, notInteger := strconv.ParseInt(text, 10, 64); notInteger == nil {
		return value.Int(n), err
	}
	if x == math.Trunc(x) && math.Abs(x) <= 1<<53 {
		return value.Int(int64(x)), err
	}
	return value.Float(x), err
}

// isoValue reads a date or a time that a workbook has in ISO 8601.
func isoValue(text string) value.Value {
	for _, kind := range []value.Kind{value.KindDate, value.KindLocalDateTime, value.KindDateTime, value.KindLocalTime} {
		if v, err := value.ParseTemporal(kind, text); err == nil {
			return v
		}
	}
	return value.String(text)
}

const (
	secondsPerDay = 86400
	// lastDay is the number of 9999-12-31.
	lastDay = 2958465
)

// temporal converts a number of days, to the millisecond as spreadsheets do.
func (w *workbook) temporal(kind value.Kind, days float64) value.Value {
	millis := int64(math.Round(days * secondsPerDay * 1000))
	seconds, nanos := millis/1000, int32(millis%1000*1e6)
	switch {
	case kind == value.KindDuration:
		return value.DurationOf(value.Duration{Seconds: seconds, Nanos: nanos})
	case kind == value.KindLocalTime && seconds < secondsPerDay:
		return value.LocalTimeOf(value.LocalTime{NanoOfDay: millis * 1e6})
	case w.epoch.Year() == 1899 && days < 60: // Excel counts a 29 February 1900
		seconds += secondsPerDay
	}
	if seconds += w.epoch.Unix(); millis%(secondsPerDay*1000) == 0 {
		return value.DateOf(value.Date{EpochDays: seconds / secondsPerDay})
	}
	return value.LocalDateTimeOf(value.LocalDateTime{EpochSeconds: seconds, Nano: nanos})
}

// literals are the parts of a number format that show nothing of the value: texts, colors, locales, and padding.
var literals = regexp.MustCompile(`"[^"]*"|[\\_*].|\[[^\]]*\]|general|e[+-]`)

// elapsed shows hours, minutes or seconds without an upper bound.
var elapsed = regexp.MustCompile(`\[(?:h+|m+|s+)\]`)

// format returns what a cell's number format shows: a date, a time of day, a duration or a float.
func (w *workbook) format(sheet, reference string) (value.Kind, error) {
	id, err := w.file.GetCellStyle(sheet, reference)
	if kind, known := w.formats[id]; known || err != nil {
		return kind, err
	}
	kind := value.KindFloat
	if style, err := w.file.GetStyle(id); err == nil { // a workbook need not have styles
		kind = formatKind(style)
	}
	w.formats[id] = kind
	return kind, nil
}

// formatKind knows the built-in formats by their numbers in ECMA-376, part 1, 18.8.30.
func formatKind(style *excelize.Style) value.Kind {
	n, code := style.NumFmt, ""
	if style.CustomNumFmt != nil {
		n, code = 0, strings.ToLower(*style.CustomNumFmt)
	}
	switch parts := literals.ReplaceAllString(code, ""); {
	case n == 46, elapsed.MatchString(code):
		return value.KindDuration
	case n >= 14 && n <= 17, n == 22, n >= 27 && n <= 31, n >= 34 && n <= 36, n >= 50 && n <= 58, strings.ContainsAny(parts, "yd"), strings.Contains(parts, "mmm"):
		return value.KindDate
	case n >= 18 && n <= 21, n == 32, n == 33, n == 45, n == 47, strings.ContainsAny(parts, "hs"):
		return value.KindLocalTime
	}
	return value.KindFloat
}
