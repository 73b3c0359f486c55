package sheet

import (
	"bufio"
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"

	"github.com/hivellm/nexus/api/transfer/record"
)

// How much of a file shows its layout.
const (
	sampleBytes = 256 << 10
	sampleRows  = 200
	titleRows   = 30
)

// Layout says where a table's cells are. What is zero is found out.
type Layout struct {
	Separator  byte
	HeaderLine int
	// Alone is the separator of a table in which none is found; by default a comma.
	Alone byte
	// Names stand for the header of a table that has none. If it has one, HeaderLine says where, and they replace it.
	Names []string
	// Quotes says whether a double quote at the beginning of a cell opens a quoted text. Comments says whether a line such as "#tea #cake" is a
	// comment where Spaces separate the cells.
	Quotes, Comments Choice
	// CommasInText says that a comma before a space is a part of a text, which lacks its quotes.
	CommasInText bool
	// HasComments allows comments with any separator. AsksAboutTabs refuses a row that tabs alone would divide otherwise than Spaces do.
	HasComments, AsksAboutTabs bool
	// NamesColumns recognizes the words of a comment that stands for a header. It may be nil.
	NamesColumns func(words []string) bool
}

// Choice is the user's answer to a question. With the zero Choice, a file for which the answer matters is refused.
type Choice uint8

// The answers.
const (
	Yes Choice = iota + 1
	No
)

// QuotesAdvice ends a message about quotes that may be ordinary characters.
const QuotesAdvice = "say --quotes none if the file has no quoting, or else --quotes double"

// MayLackQuotes reports whether nothing says that the file has quoting. RFC 4180 gives it to commas, and Excel to semicolons.
func (l Layout) MayLackQuotes() bool {
	return l.Quotes == 0 && l.Separator != ',' && l.Separator != ';'
}

// separatorLine tells Excel the separator.
var separatorLine = regexp.MustCompile(`^"?(?i:sep)=([[:ascii:]])"?[\r\n]`)

// Open reads a text in UTF-8 up to the end of its header.
func Open(text io.Reader, l Layout) (*Reader, error) {
	in := bufio.NewReaderSize(text, sampleBytes)
	head, err := in.Peek(sampleBytes)
	if err != nil && err != io.EOF {
		return nil, err
	}
	if told := separatorLine.FindSubmatch(head); told != nil && l.Separator == 0 {
		l.Separator = told[1][0]
	}
	if l.Separator == 0 {
		if l.Separator, err = l.findSeparator(head); err != nil {
			return nil, err
		}
	}
	r := &Reader{lines: Lines(in), Separator: l.Separator, layout: l}
	if l.Names != nil {
		if separatorLine.Match(head) {
			r.layout.HeaderLine = max(1, l.HeaderLine)
		}
		return r, r.skipHeader()
	}
	if l.HeaderLine == 0 {
		l.HeaderLine = 1
		if rows := l.sample(head, l.Separator); len(rows) > 0 {
			l.HeaderLine = rows[FindHeader(rows)].Line
		}
	}
	for err = nil; err == nil && r.read < l.HeaderLine-1; {
		_, err = r.line()
	}
	if err == nil {
		err = r.row()
	}
	if err == io.EOF || err == nil && filled(r.cells) == 0 {
		return nil, fmt.Errorf("line %d has no header", l.HeaderLine)
	} else if fault, malformed := errors.AsType[*record.Fault](err); malformed {
		fault.Message += "; --delimiter names another separator, and --header-line another header"
		return nil, fault
	} else if err != nil {
		return nil, err
	}
	for _, cell := range joinOptions(r.cells) {
		r.Header = append(r.Header, cell.Text)
		r.HeaderQuoted = append(r.HeaderQuoted, cell.Quoted)
	}
	return r, nil
}

// skipHeader reads up to the first row of a table whose names are given.
func (r *Reader) skipHeader() (err error) {
	r.Header = r.layout.Names
	r.Line = r.layout.HeaderLine
	for err == nil && r.read < r.Line {
		r.replaced, err = r.line()
	}
	if err == io.EOF {
		return fmt.Errorf("line %d has no header", r.Line)
	}
	return err
}

// SplitNames returns the names in a header that stands by itself.
func SplitNames(header string) ([]string, error) {
	r, err := Open(strings.NewReader(header), Layout{HeaderLine: 1})
	if err != nil {
		return nil, err
	}
	return r.Header, nil
}

// openOptions is the beginning of a name such as id:ID{label:A,id-type:long}, which is written without quotes.
var openOptions = regexp.MustCompile(`:[\w()]+\{[^{}]*$`)

func joinOptions(cells []Cell) (joined []Cell) {
	for _, cell := range cells {
		if n := len(joined) - 1; n >= 0 && !joined[n].Quoted && strings.HasSuffix(cell.Text, "}") && openOptions.MatchString(joined[n].Text) {
			joined[n].Text += "," + cell.Text
		} else {
			joined = append(joined, cell)
		}
	}
	return joined
}

// sample returns the first rows as a separator divides them, from the given header on.
func (l Layout) sample(head []byte, separator byte) (rows []Shape) {
	l.Comments = cmp.Or(l.Comments, Yes)
	r := &Reader{lines: Lines(bytes.NewReader(head)), Separator: separator, layout: l}
	for apart := false; len(rows) < sampleRows; apart = filled(r.cells) == 0 {
		if err := r.row(); errors.As(err, new(*record.Fault)) {
			r.cells = []Cell{{Text: "?"}} // the separator does not divide it
		} else if err != nil {
			break
		}
		if r.Line >= l.HeaderLine && filled(r.cells) > 0 && !r.isFence() && (r.Line > 1 || !separatorLine.Match(head)) {
			isComment := !r.cells[0].Quoted && strings.HasPrefix(r.cells[0].Text, "# ")
			rows = append(rows, Shape{r.Line, len(joinOptions(r.cells)), filled(r.cells) > 1, apart, isComment})
		}
	}
	return rows
}

// findSeparator returns the only one that divides the header and a row alike, or else the header alone. If there is none, the table has one column.
func (l Layout) findSeparator(head []byte) (best byte, tie error) {
	best = cmp.Or(l.Alone, ',')
	most := 0
	for _, separator := range []byte("\t;,|") {
		rows := l.sample(head, separator)
		if l.HeaderLine == 0 && l.Names == nil {
			rows = rows[FindHeader(rows):]
		}
		if len(rows) == 0 {
			continue
		}
		width := cmp.Or(len(l.Names), rows[0].Width)
		switch count := min(2, len(slices.DeleteFunc(rows, func(r Shape) bool { return r.Width != width }))); {
		case width < 2 || count == 0:
		case count > most:
			best = separator
			most = count
			tie = nil
		case count == most:
			tie = fmt.Errorf("either %q or %q may separate the cells: say which with --delimiter", best, separator)
		}
	}
	return best, tie
}
