package rest

import (
	"encoding/json"
	"fmt"
	"net/http"
	"sync"
	"time"

	"github.com/labstack/echo/v4"

	encode "github.com/hivellm/nexus/api/codec/answer"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/api/txn/running"
	"github.com/hivellm/nexus/api/types"
)

const (
	// flushBytes is how many bytes of rows are buffered before they are flushed.
	flushBytes = 32 << 10
	// flushDelay is how long a row may wait in the buffer.
	flushDelay = 20 * time.Millisecond
)

// ndjsonAnswer writes a result as NDJSON: the columns, one line per row, then a summary or an error. The columns are
// sent with the first row or at the end, so that an earlier error is an ordinary HTTP error.
type ndjsonAnswer struct {
	response *echo.Response
	control  *http.ResponseController
	load     *running.Load

	mu         sync.Mutex // guards all fields below: the timer flushes concurrently
	buffer     []byte
	started    bool // the status has been sent
	hasColumns bool
	count      int64
	timer      *time.Timer // flushes buffered rows; nil if there are none
	flushErr   error       // from a flush by the timer
	closed     bool
}

func newNDJSONAnswer(response *echo.Response, load *running.Load) *ndjsonAnswer {
	return &ndjsonAnswer{response: response, load: load, control: http.NewResponseController(response), buffer: make([]byte, 0, 4<<10)}
}

// close stops the timer. Nothing is written after it.
func (l *ndjsonAnswer) close() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.closed = true
	if l.timer != nil {
		l.timer.Stop()
	}
}

// begun reports whether the status has been sent.
func (l *ndjsonAnswer) begun() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.started
}

// Columns implements query.Sink.
func (l *ndjsonAnswer) Columns(names []string) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.hasColumns = true
	l.buffer = append(l.buffer, `{"columns":`...)
	l.buffer = encode.AppendTexts(l.buffer, names)
	l.buffer = append(l.buffer, "}\n"...)
	return nil
}

// Row implements query.Sink.
func (l *ndjsonAnswer) Row(encoded []byte) error {
	if !l.mu.TryLock() { // the timer is sending
		defer l.load.AwaitClient()()
		l.mu.Lock()
	}
	defer l.mu.Unlock()
	if l.flushErr != nil {
		return l.flushErr
	}
	l.count++
	first := !l.started
	l.begin()
	l.buffer = append(l.buffer, encoded...)
	l.buffer = append(l.buffer, '\n')
	if first || len(l.buffer) >= flushBytes {
		defer l.load.AwaitClient()()
		return l.flush()
	}
	if l.timer == nil {
		l.timer = time.AfterFunc(flushDelay, l.flushLate)
	}
	return nil
}

// flushLate runs when flushDelay is over.
func (l *ndjsonAnswer) flushLate() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed || l.timer == nil {
		return
	}
	if err := l.flush(); err != nil {
		l.flushErr = err
	}
}

// begin sends the status. Needs mu.
func (l *ndjsonAnswer) begin() {
	if l.started {
		return
	}
	l.started = true
	l.response.Header().Set(echo.HeaderContentType, mediaNDJSON)
	l.response.WriteHeader(http.StatusOK)
}

// flush sends the buffer. Needs mu.
func (l *ndjsonAnswer) flush() error {
	if l.timer != nil {
		l.timer.Stop()
		l.timer = nil
	}
	_ = l.control.SetWriteDeadline(time.Now().Add(deliveryTimeout)) // a recorder of a test has no deadlines
	if _, err := l.response.Write(l.buffer); err != nil {
		return clientGone(err)
	}
	l.buffer = l.buffer[:0]
	return clientGone(l.control.Flush())
}

// finish ends a successful response.
func (l *ndjsonAnswer) finish(summary statement.Summary) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.hasColumns {
		l.buffer = append(l.buffer, "{\"columns\":[]}\n"...)
	}
	l.begin()
	l.buffer = append(l.buffer, `{"summary":{`...)
	l.buffer = appendSummary(l.buffer, summary)
	l.buffer = append(l.buffer, "}}\n"...)
	return l.flush()
}

// fail ends a response that has begun, with the error as its last line.
func (l *ndjsonAnswer) fail(p types.Problem) error {
	encoded, err := json.Marshal(map[string]types.Problem{"error": p})
	if err != nil {
		return fmt.Errorf("encode an error: %w", err)
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.buffer = append(l.buffer, encoded...)
	l.buffer = append(l.buffer, '\n')
	return l.flush()
}
