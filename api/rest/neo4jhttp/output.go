package neo4jhttp

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"strconv"
	"time"

	"github.com/hivellm/nexus/api/txn/running"
)

const (
	// maxBufferedBytes is how much of a response is buffered before the first byte is sent. Until then its status can change.
	maxBufferedBytes = 8 << 20
	// chunkBytes is how much is buffered for each write after that.
	chunkBytes = 64 << 10
	// firstBytes is the size of the first buffer.
	firstBytes = 1 << 10
	// deliveryTimeout is how long a client may take to read one write.
	deliveryTimeout = 30 * time.Second
)

// output is the body of a response. After an error of the connection it writes nothing more, and each method returns that
// error.
type output struct {
	response  http.ResponseWriter
	load      *running.Load
	mediaType string
	status    int
	buffer    []byte
	started   bool // the status has been sent
	err       error
}

// write appends to the body. If the tenant may have no more memory for the buffer, the response is streamed from there on: an
// error would hide the result of a write that has been applied.
func (o *output) write(data []byte) error {
	if size := len(o.buffer) + len(data); o.started && size > chunkBytes || size > cap(o.buffer) && !o.grow(size) {
		o.send(o.buffer)
		o.buffer = o.buffer[:0]
		if len(data) > min(cap(o.buffer), chunkBytes) {
			o.send(data)
			return o.err
		}
	}
	o.buffer = append(o.buffer, data...)
	return o.err
}

func (o *output) text(json string) error { return o.write([]byte(json)) }

// grow makes room for size bytes, if that is allowed.
func (o *output) grow(size int) bool {
	larger := min(max(size, 2*cap(o.buffer), firstBytes), maxBufferedBytes)
	if larger < size || o.load.Grow(int64(larger-cap(o.buffer))) != nil {
		return false
	}
	o.buffer = append(make([]byte, 0, larger), o.buffer...)
	return true
}

func (o *output) send(data []byte) {
	defer o.load.AwaitClient()()
	if !o.started {
		o.started = true
		o.response.Header().Set("Content-Type", o.mediaType)
		o.response.WriteHeader(o.status)
	}
	if o.err != nil {
		return
	}
	_ = http.NewResponseController(o.response).SetWriteDeadline(time.Now().Add(deliveryTimeout)) // a recorder of a test has no deadlines
	if _, err := o.response.Write(data); err != nil {
		o.err = fmt.Errorf("%w: the client stopped reading the response: %w", context.Canceled, err)
	}
}

// members appends the members of a struct, if it has any, and closes the open object. more says that it has members already.
func (o *output) members(more bool, members any) error {
	encoded, err := json.Marshal(members)
	if err != nil {
		return fmt.Errorf("encode a response: %w", err)
	}
	if more && len(encoded) > len("{}") {
		encoded[0] = ','
		return o.write(encoded)
	}
	return o.write(encoded[1:])
}

// close sends the rest of the body.
func (o *output) close() error {
	if !o.started {
		o.response.Header().Set("Content-Length", strconv.Itoa(len(o.buffer)))
	}
	o.send(o.buffer)
	return o.err
}
