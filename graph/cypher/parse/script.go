package parse

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"
	"unicode/utf8"
)

// The code in script*.go reads the statements of a Cypher script from a stream.
//
//	Splitter       takes line after line, as a shell gets them, and tells whether the text is unfinished
//	ScriptReader   pulls statement after statement from a file
//
// A statement ends at a semicolon outside strings, backticks and comments, as the parser's own lexer sees them. A line that
// begins with a colon between two statements is a command for the program that reads, such as :begin.
//
// It never judges a statement: what is wrong in one is for the parser to say.

// MaxScriptStatementBytes bounds a line and a statement that a ScriptReader reads.
const MaxScriptStatementBytes = 32 << 20

// ErrStatementTooLong says that a line or a statement has more than MaxScriptStatementBytes.
var ErrStatementTooLong = fmt.Errorf("a line or a statement has more than %d MiB: a quote or a semicolon may be missing", MaxScriptStatementBytes>>20)

// ScriptStatement is a statement without its semicolon, or a command with its colon.
type ScriptStatement struct {
	Text string
	// Line and Column are where it begins, from 1.
	Line, Column int
	Command      bool
	// Unterminated marks :explain or :profile with a query that has no semicolon, so that the next statement may be the rest of it.
	Unterminated bool
}

// Splitter splits a script that arrives line by line. The zero value is ready for use.
type Splitter struct {
	statements Statements
	line       int
	began      ScriptStatement // the position of the open statement
	command    *openCommand    // nil unless one is open
}

// Add takes a line without its end, and returns what it completes.
func (s *Splitter) Add(line string) (ended []ScriptStatement) {
	s.line++
	if text := strings.TrimSpace(line); !s.Unfinished() && strings.HasPrefix(text, ":") {
		switch {
		case autoPrefix.MatchString(line):
			line = withoutAuto(line)
		case paramPrefix.MatchString(text):
			s.command = &openCommand{line: s.line}
			line = text
		default:
			return []ScriptStatement{{Text: strings.TrimRight(text, "; \t"), Line: s.line, Column: 1, Command: true, Unterminated: unterminatedQuery.MatchString(text)}}
		}
	}
	if command := s.command; command != nil {
		s.began = ScriptStatement{Line: command.line}
		if !command.add(line) {
			return nil
		}
		s.command = nil
		return []ScriptStatement{command.statement()}
	}
	open := s.statements.Open()
	continues := open != "" && open != "/*"
	rest := line + "\n"
	column := 1
	locate := func(text string) { // finds where a statement begins, and moves behind it
		if continues {
			continues = false
			text = text[len(open):]
		} else {
			at := max(0, strings.Index(rest, text))
			column += utf8.RuneCountInString(rest[:at])
			rest = rest[at:]
			s.began = ScriptStatement{Line: s.line, Column: column}
		}
		column += utf8.RuneCountInString(text)
		rest = strings.TrimPrefix(rest, text)
	}
	for _, text := range s.statements.Add(rest) {
		locate(text)
		ended = append(ended, ScriptStatement{Text: text, Line: s.began.Line, Column: s.began.Column})
	}
	locate(s.statements.Open())
	return ended
}

// Unfinished reports whether a statement, a command or a comment has begun and not ended.
func (s *Splitter) Unfinished() bool { return s.openBytes() > 0 }

func (s *Splitter) openBytes() int {
	if s.command != nil {
		return s.command.text.Len()
	}
	return len(s.statements.Open())
}

// Within returns what the last line ended inside of: a quote, a backtick, or '*' for a comment; otherwise 0.
func (s *Splitter) Within() byte { return s.statements.Within() }

// Flush returns the unfinished statement, if there is one, and forgets it.
func (s *Splitter) Flush() (ScriptStatement, bool) {
	if command := s.command; command != nil {
		s.command = nil
		return command.statement(), true
	}
	open := strings.TrimSpace(s.statements.Open())
	s.statements = Statements{Proceed: s.statements.Proceed}
	return ScriptStatement{Text: open, Line: s.began.Line, Column: s.began.Column}, open != ""
}

// ScriptReader reads the statements of a script in UTF-8.
type ScriptReader struct {
	lines    *bufio.Scanner
	splitter Splitter
	ended    []ScriptStatement
	// unix is true if the first line ends without a carriage return.
	unix bool
	// pace is nil unless SetPace was called, and stopped is its error.
	pace    func() error
	stopped error
}

// NewScriptReader returns a reader that holds one line and one statement at a time.
func NewScriptReader(r io.Reader) *ScriptReader {
	lines := bufio.NewScanner(r)
	lines.Buffer(make([]byte, 0, 64<<10), MaxScriptStatementBytes)
	reader := &ScriptReader{lines: lines}
	lines.Split(reader.scanLine)
	return reader
}

// SetPace sets a checkpoint that the reader calls for each line, and regularly within a long one. Next returns its error.
func (r *ScriptReader) SetPace(pace func() error) {
	r.pace, r.splitter.statements.Proceed = pace, r.proceed
}

func (r *ScriptReader) proceed() bool {
	if r.pace != nil && r.stopped == nil {
		r.stopped = r.pace()
	}
	return r.stopped == nil
}

// scanLine is bufio.ScanLines, except that a quoted name keeps a carriage return if the script's lines do not end with one.
func (r *ScriptReader) scanLine(data []byte, atEOF bool) (advance int, line []byte, err error) {
	advance, line, err = bufio.ScanLines(data, atEOF && r.lines.Err() == nil) // a line that an error has cut off must not run
	switch crlf := advance == len(line)+2; {
	case r.splitter.line == 0:
		r.unix = !crlf
	case crlf && r.unix && r.endsInName(r.splitter.Within(), line):
		line = data[:advance-1]
	}
	return advance, line, err
}

// endsInName reports whether a line that begins within something, as by Splitter.Within, ends between backticks.
func (r *ScriptReader) endsInName(within byte, line []byte) bool {
	trial := Statements{Proceed: r.proceed}
	trial.Add(map[byte]string{'`': "`", '"': `"`, '\'': "'", '*': "/* "}[within] + string(line) + "\n")
	return trial.Within() == '`'
}

// Next returns the next statement, or io.EOF. The last one needs no semicolon, unless the stream broke off with an error.
func (r *ScriptReader) Next() (ScriptStatement, error) {
	for len(r.ended) == 0 {
		if !r.lines.Scan() {
			return r.last()
		}
		r.ended = r.splitter.Add(r.lines.Text())
		if !r.proceed() {
			r.ended = nil
			return ScriptStatement{}, r.stopped
		}
		if r.splitter.openBytes() > MaxScriptStatementBytes {
			return ScriptStatement{}, fmt.Errorf("line %d: %w", r.splitter.began.Line, ErrStatementTooLong)
		}
	}
	next := r.ended[0]
	r.ended = r.ended[1:]
	return next, nil
}

func (r *ScriptReader) last() (ScriptStatement, error) {
	if err := r.lines.Err(); errors.Is(err, bufio.ErrTooLong) {
		return ScriptStatement{}, fmt.Errorf("line %d: %w", r.splitter.line+1, ErrStatementTooLong)
	} else if err != nil {
		return ScriptStatement{}, err
	}
	if last, found := r.splitter.Flush(); found {
		return last, nil
	}
	return ScriptStatement{}, io.EOF
}

// gap matches spaces and comments, and graphName what USE can name.
const (
	gap       = `(?:\s|//.*|/\*(?:[^*]|\*+[^*/])*\*+/)*`
	graphName = "(?:`[^`]*`|" + `graph\.byName\s*\([^()]*\)|[\pL\w.$'"-]+)`
)

// bareUse matches USE without a query, with which scripts for other systems switch the database for the statements that follow.
var bareUse = regexp.MustCompile(`^(?i)USE\b` + gap + `(?:DATABASE\b` + gap + `)?` + graphName + gap + `$`)

// CheckUse returns an error for USE without a query. It must end a script: the next statements are meant for another database.
func (s ScriptStatement) CheckUse() error {
	if bareUse.MatchString(s.Text) {
		return fmt.Errorf("line %d: USE without a query is not supported: begin each statement with it, or import into that database", s.Line)
	}
	return nil
}

// transactionWord matches the words with which scripts for other systems begin and end a transaction.
var transactionWord = regexp.MustCompile(`^(?i)(?:BEGIN|COMMIT|ROLLBACK|START\s+TRANSACTION)\b`)

// CheckTransactionWord returns an error for a statement that begins or ends a transaction without a colon. It must end a script:
// the statements around it are meant to be written together.
func (s ScriptStatement) CheckTransactionWord() error {
	if word := transactionWord.FindString(s.Text); word != "" {
		return fmt.Errorf("line %d: %s is not Cypher: write :begin, :commit or :rollback on a line of its own", s.Line, word)
	}
	return nil
}
