package output

import (
	"bufio"
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/hivellm/nexus/api/transfer/record"
)

// FormatCSV is an output format for the results of queries only.
const FormatCSV = "csv"

const (
	// maxNumbers is the longest list of numbers that a table shows whole, and shownNumbers what it shows of a longer one.
	maxNumbers, shownNumbers = 32, 3
	// maxValue bounds a value in a table, in characters.
	maxValue = 1000
)

// Result prints the answer to a query, which has "columns" and "rows".
func (p *Printer) Result(answer []byte) error {
	if p.Format != FormatCSV && p.Format != FormatTable {
		return p.Data(answer, nil)
	}
	tree, err := ParseTree(answer)
	if err != nil {
		return err
	}
	columns, rows := tree.Member("columns").Items, tree.Member("rows").Items
	if p.Format == FormatCSV {
		return p.csv(columns, rows)
	}
	table := Table{Plain: true}
	cells := &shortener{}
	for _, column := range columns {
		table.Columns = append(table.Columns, column.Text)
	}
	for _, row := range rows {
		texts := make([]string, len(row.Items))
		for i, item := range row.Items {
			texts[i] = cells.cell(item)
		}
		table.Rows = append(table.Rows, texts)
	}
	if err = p.Table(table); err == nil && cells.shortened {
		p.Note("note: long values are shortened (…); -o json and -o csv show them in full")
	}
	return err
}

// shortener formats values for a table, and notes whether it has left something out.
type shortener struct{ shortened bool }

// cell quotes a string that could be taken for null, for nothing, or for a quoted one.
func (s *shortener) cell(t Tree) string {
	text := t.Text
	switch {
	case t.Null():
		return "null"
	case t.Kind != '"':
		text = entity(s.lists(t))
	case strings.TrimSpace(text) == "" || text == "null" || text[0] == '"':
		text = quoted(text)
	}
	if length := utf8.RuneCountInString(text); length > maxValue {
		s.shortened = true
		return fmt.Sprintf("%.*s… (%d characters)", maxValue, text, length)
	}
	return text
}

// lists shortens the long lists of numbers in a value, such as embeddings.
func (s *shortener) lists(t Tree) Tree {
	numbers := t.Kind == '[' && len(t.Items) > maxNumbers
	items := make([]Tree, len(t.Items))
	for i, item := range t.Items {
		items[i], numbers = s.lists(item), numbers && item.Kind == 'x'
	}
	if numbers {
		s.shortened = true
		items = append(items[:shownNumbers], Tree{Kind: 'x', Text: fmt.Sprintf("… %d more", len(items)-shownNumbers)})
	}
	t.Items = items
	return t
}

// csv prints a header and rows as RFC 4180 has them, with \n for line ends. A result without columns prints nothing.
func (p *Printer) csv(columns, rows []Tree) error {
	if len(columns) == 0 {
		return nil
	}
	out := bufio.NewWriter(p.Out) // it keeps its first error for Flush
	for _, row := range append([]Tree{{Items: columns}}, rows...) {
		cells := make([]string, len(row.Items))
		for i, item := range row.Items {
			cells[i] = csvCell(item)
		}
		line := strings.Join(cells, ",")
		if line == "" { // readers skip an empty line
			line = `""`
		}
		fmt.Fprintln(out, line)
	}
	return out.Flush()
}

// csvCell writes null as nothing and the empty string as "". A string never becomes a spreadsheet's formula.
func csvCell(t Tree) string {
	text := t.Cell()
	if t.Kind == '"' {
		text = record.Defuse(text)
	}
	if t.Kind == '"' && text == "" || strings.ContainsAny(text, "\",;\t\r\n") || text != strings.TrimSpace(text) {
		return `"` + strings.ReplaceAll(text, `"`, `""`) + `"`
	}
	return text
}
