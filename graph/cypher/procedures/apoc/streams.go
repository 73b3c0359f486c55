package apoc

import (
	"bytes"
	"errors"
	"io"

	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

// budgetError carries the end of the budget through a library, whose other errors mean bad input.
type budgetError struct{ error }

func (e budgetError) Unwrap() error { return e.error }

// budgetOr returns the end of the budget if err is that, or else an error about the input.
func budgetOr(err error, format string) error {
	if ended := (budgetError{}); errors.As(err, &ended) {
		return ended.error
	}
	return invalid(format, err.Error())
}

// chargingReader checks the budget as a library reads, and charges perByte for what the library makes of each byte.
type chargingReader struct {
	context *fn.Context
	from    io.Reader
	perByte int
}

func checked(c *fn.Context, data []byte) io.Reader {
	return &chargingReader{context: c, from: bytes.NewReader(data)}
}

// readStep is the most bytes between two checks of the budget.
const readStep = 4 << 10

func (r *chargingReader) Read(p []byte) (int, error) {
	n, err := r.from.Read(p[:min(len(p), readStep)])
	if err := r.context.Charge(r.perByte * n); err != nil {
		return 0, budgetError{err}
	}
	return n, err
}

// byteBuffer collects as many bytes as a string can have.
type byteBuffer struct {
	context *fn.Context
	bytes   []byte
}

func (b *byteBuffer) Write(p []byte) (int, error) {
	size := len(b.bytes) + len(p)
	more := 0
	if size > cap(b.bytes) {
		more = 2 * size
	}
	err := value.CheckText(size)
	if err == nil {
		err = b.context.Charge(more)
	}
	if err != nil {
		return 0, budgetError{err}
	}
	if more > 0 {
		b.bytes = append(make([]byte, 0, more), b.bytes...)
	}
	b.bytes = append(b.bytes, p...)
	return len(p), nil
}
