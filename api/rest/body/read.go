package body

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
)

// TooLargeError says that a body exceeds the size limit. None of it was parsed.
type TooLargeError struct{ MaxBytes int64 }

// Error implements error.
func (e *TooLargeError) Error() string {
	return fmt.Sprintf("the body is larger than %d bytes", e.MaxBytes)
}

// BrokenError says that a body was not received completely: it was cut off, badly chunked or too slow.
type BrokenError struct{ Cause error }

// Error implements error.
func (e *BrokenError) Error() string {
	return "the body was not received completely: " + e.Cause.Error()
}

// Unwrap returns the connection's error.
func (e *BrokenError) Unwrap() error { return e.Cause }

// ErrEncoding says that a body is compressed.
var ErrEncoding = errors.New("compressed bodies are not supported: send it without Content-Encoding")

const (
	// firstBytes is the initial buffer for a body of unknown length.
	firstBytes = 4 << 10
	// keptBytes is the largest buffer that is kept for reuse.
	keptBytes = 1 << 20
	// stepBytes is how much of a large body is read at once.
	stepBytes = 256 << 10
)

// Load accounts for the memory and time that reading a body takes. Its errors end the reading and are returned.
type Load interface {
	// Grow is called before more memory is allocated, except for the first few KiB.
	Grow(bytes int64) error
	// Enlarge returns a buffer with the same content, and room for more bytes.
	Enlarge(buffer []byte, more int) ([]byte, error)
	// Arrived is called for each piece of a large body, and returns when the next one may be read.
	Arrived(bytes int) error
	// ArrivedInChunks is called for each piece of a body of unknown length, and also returns when the next one may be read.
	ArrivedInChunks(bytes int) error
}

var buffers = sync.Pool{New: func() any { return new([]byte) }}

// Read reads a body of at most maxBytes. The bytes are valid until release, which must be called once. Errors: those of
// load, a [*TooLargeError], a [*BrokenError] or [ErrEncoding].
func Read(r *http.Request, maxBytes int64, load Load) (data []byte, release func(), err error) {
	if encoding := r.Header.Get("Content-Encoding"); encoding != "" && !strings.EqualFold(encoding, "identity") {
		return nil, nil, ErrEncoding
	}
	if r.ContentLength > maxBytes {
		return nil, nil, &TooLargeError{maxBytes}
	}
	held := buffers.Get().(*[]byte)
	release = func() {
		if cap(*held) <= keptBytes {
			buffers.Put(held)
		}
	}
	*held, err = readInto((*held)[:0], r, maxBytes, load)
	if err != nil {
		release()
		return nil, nil, err
	}
	return *held, release, nil
}

func readInto(buffer []byte, r *http.Request, maxBytes int64, load Load) ([]byte, error) {
	if r.Body == nil || r.Body == http.NoBody {
		return buffer, nil
	}
	if cap(buffer) == 0 {
		buffer = make([]byte, 0, firstBytes)
	}
	limited := io.LimitReader(r.Body, maxBytes+1)
	for {
		if len(buffer) == cap(buffer) {
			larger := nextSize(len(buffer), r.ContentLength)
			if err := load.Grow(int64(larger - cap(buffer))); err != nil {
				return buffer, err
			}
			var err error
			if buffer, err = load.Enlarge(buffer, larger-len(buffer)); err != nil {
				return buffer, err
			}
		}
		n, err := limited.Read(buffer[len(buffer):min(cap(buffer), len(buffer)+stepBytes)])
		buffer = buffer[:len(buffer)+n]
		if int64(len(buffer)) > maxBytes {
			return buffer, &TooLargeError{maxBytes}
		}
		if err == io.EOF {
			return buffer, nil
		}
		if err != nil {
			return buffer, &BrokenError{err}
		}
		if r.ContentLength < 0 {
			if err := load.ArrivedInChunks(n); err != nil {
				return buffer, err
			}
		}
		if len(buffer) > keptBytes {
			if err := load.Arrived(n); err != nil {
				return buffer, err
			}
		}
	}
}

// nextSize returns the next size of a full buffer. A large Content-Length is not believed before keptBytes have
// arrived.
func nextSize(size int, declared int64) int {
	if declared < int64(size) || size < keptBytes && declared > keptBytes {
		return max(2*size, firstBytes)
	}
	return int(declared) + 1 // room for the read that returns io.EOF
}
