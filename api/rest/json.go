package rest

import (
	"context"
	"fmt"
	"net/http"
	"strconv"
	"sync"
	"time"

	"github.com/labstack/echo/v4"

	encode "github.com/hivellm/nexus/api/codec/answer"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/api/txn/running"
)

const (
	// maxBufferedBytes is how much of a response is buffered before the first byte is sent. Until then, an error is an
	// ordinary error response.
	maxBufferedBytes = 8 << 20
	// chunkBytes is how much is buffered for each write after that.
	chunkBytes = 64 << 10
	// keptBytes is the largest buffer that is kept for reuse.
	keptBytes = 256 << 10
	// deliveryTimeout is how long a client may take to read one write.
	deliveryTimeout = 30 * time.Second
)

var answerBuffers = sync.Pool{New: func() any {
	buffer := make([]byte, 0, 4<<10)
	return &buffer
}}

// jsonAnswer writes a result as one JSON object. A response larger than maxBufferedBytes is streamed, and an error
// after that closes the connection.
type jsonAnswer struct {
	response   *echo.Response
	control    *http.ResponseController
	pooled     *[]byte // from the pool
	buffer     []byte
	hasColumns bool // the columns are in the buffer
	started    bool // the status has been sent
	hasRows    bool // a row is in the buffer or sent
	count      int64
	load       *running.Load
	reserved   int // bytes of the buffer that load accounts for
}

func newJSONAnswer(response *echo.Response, load *running.Load) *jsonAnswer {
	pooled := answerBuffers.Get().(*[]byte)
	return &jsonAnswer{response: response, control: http.NewResponseController(response), pooled: pooled, buffer: (*pooled)[:0], load: load, reserved: keptBytes}
}

// release returns the buffer to the pool.
func (r *jsonAnswer) release() {
	if cap(r.buffer) <= keptBytes {
		*r.pooled = r.buffer
		answerBuffers.Put(r.pooled)
	}
}

// Columns implements query.Sink.
func (r *jsonAnswer) Columns(names []string) error {
	r.hasColumns = true
	r.buffer = append(r.buffer, `{"columns":`...)
	r.buffer = encode.AppendTexts(r.buffer, names)
	r.buffer = append(r.buffer, `,"rows":[`...)
	return nil
}

// Row implements query.Sink.
func (r *jsonAnswer) Row(encoded []byte) error {
	return r.EndRow(append(r.BeginRow(), encoded...))
}

// BeginRow implements query.DirectSink.
func (r *jsonAnswer) BeginRow() []byte {
	if r.hasRows {
		return append(r.buffer, ',')
	}
	return r.buffer
}

// EndRow implements query.DirectSink.
func (r *jsonAnswer) EndRow(buffer []byte) error {
	r.hasRows = true
	r.buffer = buffer
	r.count++
	if size := cap(r.buffer); size > r.reserved {
		if err := r.load.Grow(int64(size - r.reserved)); err != nil {
			return err
		}
		r.reserved = size
	}
	if len(r.buffer) >= maxBufferedBytes || r.started && len(r.buffer) >= chunkBytes {
		return r.send()
	}
	return nil
}

// jsonType is the shared Content-Type of all results; it must not be modified.
var jsonType = []string{echo.MIMEApplicationJSON}

// send writes the buffer. From then on the response is chunked.
func (r *jsonAnswer) send() error {
	defer r.load.AwaitClient()()
	if !r.started {
		r.started = true
		r.response.Header()[echo.HeaderContentType] = jsonType
		r.response.WriteHeader(http.StatusOK)
	}
	_ = r.control.SetWriteDeadline(time.Now().Add(deliveryTimeout)) // a recorder of a test has no deadlines
	_, err := r.response.Write(r.buffer)
	r.buffer = r.buffer[:0]
	return clientGone(err)
}

// clientGone wraps an error of a write to a client. The client has disconnected, so the service treats the query as
// cancelled.
func clientGone(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%w: the client stopped reading the response: %w", context.Canceled, err)
}

// finish ends a successful response.
func (r *jsonAnswer) finish(summary statement.Summary) error {
	if !r.hasColumns {
		if err := r.Columns(nil); err != nil {
			return err
		}
	}
	r.buffer = append(r.buffer, `],`...)
	r.buffer = appendSummary(r.buffer, summary)
	r.buffer = append(r.buffer, "}\n"...)
	if !r.started {
		r.response.Header().Set(echo.HeaderContentLength, strconv.Itoa(len(r.buffer)))
	}
	return r.send()
}
