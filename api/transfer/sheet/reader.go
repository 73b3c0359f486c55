package sheet

import (
	"bufio"
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode"

	"github.com/hivellm/nexus/api/transfer/record"
)

// MaxRowBytes bounds a row or a line. The largest node, with every byte escaped, is smaller.
const MaxRowBytes = 16 << 20

// Spaces is the separator that stands for any run of spaces and tabs.
const Spaces = ' '

// maxCells bounds the fields of a row; a spreadsheet has as many columns.
const maxCells = 1 << 14

// Cell is a field of a row. Spaces around it, outside of quotes, are not part of it.
type Cell struct {
	Text   string
	Quoted bool
}

// Lines returns a scanner of lines with their ends, which are \n, \r\n or \r. It never returns a line that an error cut off.
func Lines(r io.Reader) *bufio.Scanner {
	lines := bufio.NewScanner(r)
	lines.Buffer(make([]byte, 0, 64<<10), MaxRowBytes)
	lines.Split(func(data []byte, last bool) (int, []byte, error) {
		end := lineEnd(data) + 1
		switch {
		case end == 0 && last && len(data) > 0 && lines.Err() == nil:
			end = len(data)
		case end == 0, end == len(data) && data[end-1] == '\r' && !last:
			return 0, nil, nil
		case end < len(data) && data[end-1] == '\r' && data[end] == '\n':
			end++
		}
		return end, data[:end], nil
	})
	return lines
}

// lineEnd returns the position of the first \n or \r, or -1.
func lineEnd(data []byte) int {
	feed := bytes.IndexByte(data[:min(len(data), 1<<10)], '\n') // not far, for there may be none in the whole file
	if feed < 0 {
		return bytes.IndexAny(data, "\r\n")
	}
	if at := bytes.IndexByte(data[:feed], '\r'); at >= 0 {
		return at
	}
	return feed
}

// End returns why a scanner of Lines has stopped after a line: io.EOF or an error.
func End(lines *bufio.Scanner, line int) error {
	switch err := lines.Err(); {
	case errors.Is(err, bufio.ErrTooLong):
		return fmt.Errorf("line %d has more than %d MiB", line+1, MaxRowBytes>>20)
	case err != nil:
		return err
	}
	return io.EOF
}

// Reader reads the rows of a table.
type Reader struct {
	// Header has the names of the columns; Line is where the last row began.
	Header    []string
	Line      int
	Separator byte
	// Apart says that an empty row precedes the last one.
	Apart bool
	// HeaderQuoted tells which names of the header stood in quotes.
	HeaderQuoted []bool
	// Unterminated says that the last line that was read had no line end.
	Unterminated bool
	// Comments counts the comments; FirstComment is the line of the first.
	Comments, FirstComment int
	// Blanks counts the rows that have nothing but quotes, and FirstBlank is the line of the first. They may have meant empty texts.
	Blanks, FirstBlank int

	replaced string // the line of a header that Layout.Names replaces
	layout   Layout
	begun    bool // Next has found a row
	lines    *bufio.Scanner
	block    strings.Builder // holds the latest lines
	read     int             // lines
	rowBytes int
	cells    []Cell
}

// Next returns the next row that is not empty, with a cell for each column. It is valid until the next call. After a
// *record.Fault reading can go on.
func (r *Reader) Next() ([]Cell, error) {
	for r.Apart = false; ; r.Apart = true {
		err := r.row()
		if err == nil && r.isFence() {
			r.Comments++
			r.FirstComment = cmp.Or(r.FirstComment, r.Line)
			continue
		} else if err == nil && filled(r.cells) == 0 {
			if slices.ContainsFunc(r.cells, func(c Cell) bool { return c.Quoted }) {
				r.Blanks++
				r.FirstBlank = cmp.Or(r.FirstBlank, r.Line)
			}
			continue
		}
		first := !r.begun
		r.begun = true
		if err == nil {
			err = r.fit()
		}
		fault, isFault := err.(*record.Fault)
		switch {
		case err == nil:
			if r.read > r.Line {
				err = r.checkSpan()
			}
			return r.cells, err
		case isFault && first && r.read == r.Line && r.layout.Names == nil:
			fault.Message += "; --header-line and --names name another header"
		case isFault && first && r.read == r.Line:
			fault.Message += "; --delimiter names another separator"
		case isFault && r.read > r.Line:
			fault.Message = fmt.Sprintf("a quote joins the lines %d to %d, and %s", r.Line, r.read, fault.Message)
		}
		hasQuotes := r.read > r.Line || r.layout.MayLackQuotes() && slices.ContainsFunc(r.cells, func(c Cell) bool { return c.Quoted })
		if isFault && hasQuotes && !strings.Contains(fault.Message, noQuotes) {
			fault.Message += noQuotes
		}
		return nil, err
	}
}

// noQuotes ends the message about a row whose quotes are wrong.
const noQuotes = "; --quotes none reads a file that has no quoting"

// checkSpan refuses a row over several lines whose quotes may be ordinary characters: they hide a separator or, between commas, its first and its last line would be whole rows.
func (r *Reader) checkSpan() error {
	separators := string(r.Separator)
	if r.Separator == Spaces {
		separators += "\t"
	}
	for at, cell := range r.cells {
		mayBeRows := strings.ContainsAny(cell.Text, separators) || len(r.Header) == 1
		if end := strings.IndexAny(cell.Text, "\r\n"); r.Separator == ',' && end >= 0 {
			last := cell.Text[strings.LastIndexAny(cell.Text, "\r\n"):]
			width := at + r.commas(cell.Text[:end]) + 1
			mayBeRows = width <= len(r.Header) && strings.Join(r.Header[width:], "") == "" && r.commas(last) == at
		}
		if (r.layout.Quotes == 0 || r.layout.CommasInText) && strings.ContainsAny(cell.Text, "\r\n") && mayBeRows {
			return fmt.Errorf("line %d, column %d: a quote joins the lines up to %d, which may be rows of their own: %s", r.Line, at+1, r.read, QuotesAdvice)
		}
	}
	return nil
}

// commas counts the commas that would end a cell outside of quotes.
func (r *Reader) commas(text string) int {
	if r.layout.CommasInText {
		return strings.Count(text, ",") - strings.Count(text, ", ")
	}
	return strings.Count(text, ",")
}

// isFence reports whether the row is one of the lines around a table that was copied from Markdown.
func (r *Reader) isFence() bool {
	return len(r.cells) == 1 && len(r.Header) != 1 && strings.TrimSuffix(r.cells[0].Text, "csv") == "```" && !r.cells[0].Quoted
}

// fit refuses a row that has not one cell for each column. Only cells for which the header has no name may be missing.
func (r *Reader) fit() error {
	switch width := len(r.Header); {
	case len(r.cells) > width && r.Separator == ',' && !r.layout.CommasInText:
		return record.Faultf(r.Line, width+1, "the row has %d fields, the header %d: put a text with a comma in quotes, or say --quotes partial if every comma before a space is text", len(r.cells), width)
	case len(r.cells) > width:
		return record.Faultf(r.Line, width+1, "the row has %d fields, the header %d: a text with %q in it needs quotes", len(r.cells), width, r.Separator)
	case strings.Join(r.Header[len(r.cells):], "") != "":
		return record.Faultf(r.Line, len(r.cells)+1, "the row has %d fields, the header %d", len(r.cells), width)
	}
	for len(r.cells) < len(r.Header) {
		r.cells = append(r.cells, Cell{})
	}
	return nil
}

// cellEnd returns the position of the separator that ends a cell, or the length of the text.
func (r *Reader) cellEnd(text string, quoted bool) int {
	for at := range len(text) {
		if text[at] == r.Separator && (quoted || !r.layout.CommasInText || !strings.HasPrefix(text[at:], ", ")) {
			return at
		}
	}
	return len(text)
}

func filled(cells []Cell) (n int) {
	for _, cell := range cells {
		if cell.Text != "" {
			n++
		}
	}
	return n
}

func (r *Reader) line() (string, error) {
	if !r.lines.Scan() {
		return "", End(r.lines, r.read)
	}
	r.read++
	last := r.lines.Bytes()[len(r.lines.Bytes())-1]
	r.Unterminated = last != '\n' && last != '\r'
	r.rowBytes += len(r.lines.Bytes())
	return r.text(r.lines.Bytes()), nil
}

// text returns a line as a string. Short lines share an allocation, which whoever keeps a cell for long must not hold on to.
func (r *Reader) text(line []byte) string {
	const blockBytes = 4 << 10
	if r.block.Cap()-r.block.Len() < len(line) {
		r.block.Reset()
		r.block.Grow(max(blockBytes, len(line)))
	}
	r.block.Write(line)
	return r.block.String()[r.block.Len()-len(line):]
}

// row reads the cells of the next row, however many they are.
func (r *Reader) row() error {
	r.Line = r.read + 1
	r.cells = r.cells[:0]
	r.rowBytes = 0
	rest, err := r.line()
	if r.replaced != "" && strings.TrimSpace(strings.TrimPrefix(rest, "\ufeff")) == strings.TrimSpace(r.replaced) && strings.TrimSpace(rest) != "" {
		return record.Faultf(r.Line, 0, "the row repeats the header: delete it")
	}
	if (r.Separator == Spaces || r.layout.HasComments) && r.layout.IsComment(strings.TrimSpace(rest)) {
		return r.comment(strings.TrimSpace(rest))
	} else if r.Separator == Spaces && err == nil {
		return r.words(rest)
	}
	for err == nil {
		var cell Cell
		rest = strings.TrimLeft(rest, " ")
		cell.Quoted = r.layout.Quotes != No && strings.HasPrefix(rest, `"`)
		if cell.Quoted {
			if cell.Text, rest, err = r.quoted(rest[1:]); err != nil {
				break
			}
		}
		end := r.cellEnd(rest, cell.Quoted)
		if text := strings.TrimSpace(rest[:end]); !cell.Quoted {
			cell.Text = text
		} else if text != "" {
			return record.Faultf(r.Line, len(r.cells)+1, "%.20q follows the closing quote in line %d: a quote within quotes is written twice"+noQuotes, text, r.read)
		}
		r.cells = append(r.cells, cell)
		if end == len(rest) {
			break
		}
		rest = rest[end+1:]
		if len(r.cells) == maxCells {
			return record.Faultf(r.Line, maxCells, "the row has too many fields")
		}
	}
	return err
}

// words reads a row whose cells are separated by spaces or tabs. A cell that begins
// with a brace takes the rest of the line, as the attributes in an edge list of NetworkX do.
func (r *Reader) words(rest string) (err error) {
	if cells, _, _ := strings.Cut(rest, "{"); r.layout.AsksAboutTabs && strings.Contains(cells, "\t") {
		for cell := range strings.SplitSeq(strings.TrimRightFunc(cells, unicode.IsSpace), "\t") {
			cell = strings.TrimSpace(cell)
			if strings.Contains(cell, " ") || cell == "" && strings.TrimSpace(cells) != "" {
				return fmt.Errorf("line %d: tabs alone may separate the cells, or any run of tabs and spaces: say --format edgelist, and --delimiter tab or --delimiter space", r.Line)
			}
		}
	}
	for strings.TrimSpace(rest) != "" {
		rest = strings.TrimLeftFunc(rest, unicode.IsSpace) // the line end may be within quotes
		var cell Cell
		end := strings.IndexAny(rest, " \t\r\n")
		switch {
		case len(r.cells) == maxCells:
			return record.Faultf(r.Line, maxCells, "the row has too many fields")
		case rest[0] == '"' && r.layout.Quotes != No:
			if cell.Text, rest, err = r.quoted(rest[1:]); err != nil {
				return err
			} else if rest != "" && !unicode.IsSpace(rune(rest[0])) {
				return record.Faultf(r.Line, len(r.cells)+1, "%.20q follows the closing quote in line %d"+noQuotes, strings.TrimSpace(rest), r.read)
			}
			cell.Quoted = true
		case end < 0, rest[0] == '{':
			cell.Text = strings.TrimSpace(rest)
			rest = ""
		default:
			cell.Text = rest[:end]
			rest = rest[end:]
		}
		r.cells = append(r.cells, cell)
	}
	return nil
}

// IsComment reports whether a line is a comment where Spaces separate the cells.
func (l Layout) IsComment(line string) bool {
	return (strings.HasPrefix(line, "#") || strings.HasPrefix(line, "%")) && (l.Comments != No || !mayBeRow(line))
}

// mayBeRow reports whether the sign of a comment may be the first character of a value.
func mayBeRow(comment string) bool {
	rest := strings.TrimLeft(comment, "#%")
	return rest != "" && rest[0] != ' '
}

// comment counts a comment, and refuses one that may be a row.
func (r *Reader) comment(line string) error {
	words := strings.FieldsFunc(line, func(c rune) bool { return unicode.IsSpace(c) || c == rune(r.Separator) })
	if r.layout.Comments == 0 && mayBeRow(line) && (r.begun || r.layout.NamesColumns == nil || !r.layout.NamesColumns(words)) {
		return fmt.Errorf("line %d: %.40q may be a comment or a row: say --comments skip or --comments keep", r.Line, line)
	}
	r.Comments++
	r.FirstComment = cmp.Or(r.FirstComment, r.Line)
	return nil
}

// quoted reads from after an opening quote to after the closing one.
func (r *Reader) quoted(from string) (text, rest string, err error) {
	var whole strings.Builder
	for {
		part, after, found := strings.Cut(from, `"`)
		closed := found && !strings.HasPrefix(after, `"`)
		if closed && whole.Len() == 0 {
			return part, after, nil
		}
		whole.WriteString(part)
		switch {
		case closed:
			return whole.String(), after, nil
		case found:
			whole.WriteByte('"')
			from = after[1:]
			continue
		}
		if from, err = r.line(); err == io.EOF || r.rowBytes > MaxRowBytes {
			return "", "", fmt.Errorf("line %d, column %d: the quote is never closed"+noQuotes, r.Line, len(r.cells)+1)
		} else if err != nil {
			return "", "", err
		}
	}
}
