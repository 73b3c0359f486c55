package output

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode/utf8"
)

// Output formats.
const (
	FormatTable = "table"
	FormatJSON  = "json"
	FormatYAML  = "yaml"
)

// Formats lists the output formats.
var Formats = []string{FormatTable, FormatJSON, FormatYAML}

// Printer prints the data and notes of a command.
type Printer struct {
	Out, Notes io.Writer
	// Format is one of Formats.
	Format string
	// Color prints headings in bold.
	Color bool
}

// CheckFormat returns an error for an unknown format.
func CheckFormat(format string) error {
	if !slices.Contains(Formats, format) {
		return fmt.Errorf("unknown output format %q: use %s", format, strings.Join(Formats, ", "))
	}
	return nil
}

// Note prints a line that is not data.
func (p *Printer) Note(format string, args ...any) {
	fmt.Fprintf(p.Notes, format+"\n", args...)
}

// Data prints JSON text: indented, as YAML, or as the table that table returns.
func (p *Printer) Data(text []byte, table func() (Table, error)) error {
	switch p.Format {
	case FormatJSON:
		var out bytes.Buffer
		if err := json.Indent(&out, bytes.TrimSpace(text), "", "  "); err != nil {
			return fmt.Errorf("the response is not valid JSON: %w", err)
		}
		out.WriteByte('\n')
		_, err := out.WriteTo(p.Out)
		return err
	case FormatYAML:
		tree, err := ParseTree(text)
		if err != nil {
			return err
		}
		return tree.WriteYAML(p.Out)
	}
	made, err := table()
	if err != nil {
		return err
	}
	return p.Table(made)
}

// Table is a table of text.
type Table struct {
	Columns []string
	Rows    [][]string
	// Plain keeps the column names as they are; otherwise they are printed in upper case.
	Plain bool
}

// maxCell bounds how wide a single cell can make its column, in characters.
const maxCell = 120

// Table prints a table, regardless of the format.
func (p *Printer) Table(t Table) error {
	widths := make([]int, len(t.Columns))
	heads := make([]string, len(t.Columns))
	for i, column := range t.Columns {
		heads[i] = oneLine(column)
		if !t.Plain {
			heads[i] = strings.ToUpper(heads[i])
		}
		widths[i] = utf8.RuneCountInString(heads[i])
	}
	for _, row := range t.Rows {
		for i := range min(len(row), len(widths)) {
			row[i] = oneLine(row[i])
			widths[i] = max(widths[i], min(maxCell, utf8.RuneCountInString(row[i])))
		}
	}
	var out strings.Builder
	if len(t.Columns) > 0 {
		head := padded(heads, widths)
		if p.Color {
			head = "\x1b[1m" + head + "\x1b[0m"
		}
		out.WriteString(head + "\n")
	}
	for _, row := range t.Rows {
		out.WriteString(padded(row, widths) + "\n")
	}
	_, err := io.WriteString(p.Out, out.String())
	return err
}

func padded(cells []string, widths []int) string {
	var out strings.Builder
	for i, cell := range cells {
		out.WriteString(cell)
		if i < len(cells)-1 && i < len(widths) {
			out.WriteString(strings.Repeat(" ", max(0, widths[i]-utf8.RuneCountInString(cell))+2))
		}
	}
	return strings.TrimRight(out.String(), " ")
}

// oneLine replaces control characters, which could break the table or control the terminal.
func oneLine(text string) string {
	return strings.Map(func(r rune) rune {
		switch {
		case r == '\n' || r == '\t':
			return ' '
		case r < 0x20 || r == 0x7f || r >= 0x80 && r < 0xa0:
			return '·'
		}
		return r
	}, text)
}
