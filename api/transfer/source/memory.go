package source

import "io"

// A record can take far more memory than its text: `1,` is a value of a list, and `<a>` an open element. So the text passes
// an estimate on its way to the parser, and the memory of the largest record is reserved before it is parsed.

// Estimated memory for a byte of text, with the buffers that it passes, and for one that may begin or end an item.
const letterBytes, punctuationBytes = 6, 64

// reserveStep is the least that is reserved at once.
const reserveStep = 256 << 10

// recordMemory reserves memory for the records of a plan, which are read one at a time.
type recordMemory struct {
	grow     func(bytes int64) error
	weights  [256]uint8
	current  int64 // since the last record ended
	reserved int64
	// stopped is the first error of checkpoint.
	stopped error
}

// newRecordMemory returns nil, which reserves nothing, if grow is nil.
func newRecordMemory(grow func(bytes int64) error) *recordMemory {
	if grow == nil {
		return nil
	}
	m := &recordMemory{grow: grow}
	for i := range m.weights {
		m.weights[i] = letterBytes
	}
	for _, b := range []byte("!\"#$%&'()*+,-/:;<=>?@[\\]^`{|}~") {
		m.weights[b] = punctuationBytes
	}
	return m
}

// separatesItems adds a separator of lists that the user has chosen.
func (m *recordMemory) separatesItems(separator string) {
	if m != nil && separator != "" {
		m.weights[separator[0]] = punctuationBytes
	}
}

// next says that the parser has let go of what was read.
func (m *recordMemory) next() {
	if m != nil {
		m.current = 0
	}
}

// keep reserves memory that stays in use.
func (m *recordMemory) keep(bytes int) error {
	if m == nil {
		return nil
	}
	return m.grow(int64(bytes))
}

// checkpoint lets the import wait or stop between records, and within one whose parser needs more bytes than its text suggests. The
// work for a record does not follow from its length: it can have the defaults or the empty cells of thousands of columns.
func (m *recordMemory) checkpoint(bytes int64) error {
	if m == nil {
		return nil
	}
	if m.stopped == nil {
		more := max(0, m.current+bytes-m.reserved)
		m.stopped = m.grow(more)
		m.reserved += more
	}
	return m.stopped
}

// watch returns a reader that reserves memory for what is read from text.
func (m *recordMemory) watch(text io.Reader) io.Reader {
	if m == nil {
		return text
	}
	m.next()
	return &reserving{text, m}
}

type reserving struct {
	text   io.Reader
	memory *recordMemory
}

// maxRead bounds what a parser reads ahead, which counts for the record before.
const maxRead = 32 << 10

// Read implements io.Reader.
func (r *reserving) Read(into []byte) (int, error) {
	n, err := r.text.Read(into[:min(len(into), maxRead)])
	m := r.memory
	for _, b := range into[:n] {
		m.current += int64(m.weights[b])
	}
	if m.current > m.reserved {
		more := m.current - m.reserved + reserveStep
		if err := m.grow(more); err != nil {
			return 0, err
		}
		m.reserved += more
	}
	return n, err
}
