package client

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"

	"github.com/hivellm/nexus/api/types"
)

// errClosedEarly is reported to a transaction whose stream was closed before its end.
var errClosedEarly = errors.New("the rows were closed before their end")

// Rows iterates over a streamed result. Check Err after Next returns false: a query can fail after it has returned rows.
// Rows is not safe for concurrent use; cancel the context to interrupt Next.
type Rows struct {
	raw     bool // Config.RawValues
	request Request
	body    io.ReadCloser // nil once closed
	lines   *bufio.Scanner
	// onEnd, if set, is called once with the stream's error, and returns the error to report.
	onEnd func(error) error

	columns []string
	record  Record
	summary *types.QuerySummary
	err     error
}

// streamLine is a line of an NDJSON response that is not a row. One of its fields is set.
type streamLine struct {
	Columns []string            `json:"columns"`
	Summary *types.QuerySummary `json:"summary"`
	Error   *types.Problem      `json:"error"`
}

func (c *Client) stream(ctx context.Context, request Request) (*Rows, error) {
	request.Header = http.Header{"Accept": {"application/x-ndjson"}}
	response, err := c.Open(ctx, request)
	if err != nil {
		return nil, err
	}
	r := &Rows{request: request, raw: c.rawValues, body: response.Body, lines: bufio.NewScanner(response.Body)}
	r.lines.Buffer(nil, c.maxResponseBytes)
	r.lines.Split(scanCompleteLines)
	var first streamLine
	line, err := r.readLine()
	if err == nil && (json.Unmarshal(line, &first) != nil || first.Columns == nil) {
		err = errors.New("the response does not begin with the columns")
	}
	if err != nil {
		r.end(request.unreadable(err))
		return nil, r.err
	}
	r.columns = first.Columns
	return r, nil
}

// scanCompleteLines is like bufio.ScanLines, but drops a last line that was cut off.
func scanCompleteLines(data []byte, _ bool) (advance int, line []byte, err error) {
	if end := bytes.IndexByte(data, '\n'); end >= 0 {
		return end + 1, data[:end], nil
	}
	return 0, nil, nil
}

func (r *Rows) readLine() ([]byte, error) {
	if r.lines.Scan() {
		return r.lines.Bytes(), nil
	}
	err := r.lines.Err()
	switch {
	case errors.Is(err, bufio.ErrTooLong):
		return nil, fmt.Errorf("%w: a row exceeds MaxResponseBytes", ErrResponseTooLarge)
	case err == nil:
		err = io.ErrUnexpectedEOF
	}
	return nil, fmt.Errorf("the result is incomplete: %w", err)
}

// Columns returns the names of the columns.
func (r *Rows) Columns() []string { return r.columns }

// Next advances to the next record. At the end of the result or after an error it closes the rows and returns false.
func (r *Rows) Next() bool {
	if r.body == nil {
		return false
	}
	line, err := r.readLine()
	if err == nil && !bytes.HasPrefix(line, []byte("[")) {
		r.end(r.readLastLine(line))
		return false
	}
	var row []json.RawMessage
	if err == nil {
		err = json.Unmarshal(line, &row)
	}
	if err == nil {
		r.record, err = newRecord(r.columns, row, r.raw)
	}
	if err != nil {
		r.end(r.request.unreadable(err))
	}
	return err == nil
}

// readLastLine keeps the summary, or returns the query's error.
func (r *Rows) readLastLine(line []byte) error {
	var last streamLine
	if json.Unmarshal(line, &last) != nil || last.Summary == nil && last.Error == nil {
		return r.request.unreadable(errors.New("the response has a line that is neither a row, a summary nor an error"))
	}
	r.lines.Scan() // reading the end of the body lets the connection be reused
	switch {
	case last.Error == nil:
		r.summary = last.Summary
		return checkRowsKept(last.Summary)
	case last.Error.Code == types.CodeUnknownOutcome || last.Error.Code == types.CodeInternal:
		return r.request.unreadable(&Error{Problem: *last.Error})
	}
	return &Error{Problem: *last.Error}
}

func (r *Rows) end(err error) {
	_ = r.body.Close() // closing a response has no error of interest
	if r.onEnd != nil {
		err = r.onEnd(err)
	}
	r.body = nil
	r.record = Record{}
	r.err = err
}

// Record returns the current record. It stays valid after the next call of Next.
func (r *Rows) Record() Record { return r.record }

// Err returns the error that ended the iteration, if any.
func (r *Rows) Err() error { return r.err }

// Summary returns the query's summary, or nil unless the result was read to its end.
func (r *Rows) Summary() *types.QuerySummary { return r.summary }

// Close ends the stream, which cancels the query if it is still running. In a transaction, closing rows before their end
// aborts the transaction. Close may be called more than once.
func (r *Rows) Close() {
	if r.body == nil {
		return
	}
	if r.onEnd != nil {
		r.end(&UnknownOutcomeError{Err: errClosedEarly})
	} else {
		r.end(nil)
	}
}
