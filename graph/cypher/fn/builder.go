package fn

import (
	"strings"
	"unicode/utf8"

	"github.com/hivellm/nexus/graph/value"
)

// TextBuilder builds a string within the budget: it charges for memory before it grows, and checks the deadline as it does.
// After the first error writes do nothing, so a loop only has to ask Err.
type TextBuilder struct {
	context *Context
	text    strings.Builder
	// reserved is the length that is charged for.
	reserved int
	err      error
}

// NewTextBuilder returns an empty builder.
func (c *Context) NewTextBuilder() *TextBuilder { return &TextBuilder{context: c} }

// reserveStep is the most that a builder charges for ahead of its length.
const reserveStep = 16 << 10

// reserve reports whether more bytes may be written.
func (b *TextBuilder) reserve(more int) bool {
	size := b.text.Len() + more
	if b.err != nil || size <= b.reserved {
		return b.err == nil
	}
	b.err = value.CheckText(size)
	if b.err != nil {
		return false
	}
	size = min(size+min(size, reserveStep), value.MaxTextBytes)
	if b.err = b.context.Charge(2 * (size - b.reserved)); b.err != nil { // the buffer doubles
		return false
	}
	b.reserved = size
	b.text.Grow(size - b.text.Len())
	return true
}

// Add appends a string.
func (b *TextBuilder) Add(text string) {
	if b.reserve(len(text)) {
		b.text.WriteString(text)
	}
}

// AddRune appends a character.
func (b *TextBuilder) AddRune(r rune) {
	if b.reserve(utf8.UTFMax) {
		b.text.WriteRune(r)
	}
}

// Err returns the first error: that of the budget, or a *value.BoundError.
func (b *TextBuilder) Err() error { return b.err }

// Text returns the string, or the first error.
func (b *TextBuilder) Text() (string, error) {
	if b.err != nil {
		return "", b.err
	}
	return b.text.String(), nil
}

// Value is Text as a value.
func (b *TextBuilder) Value() (value.Value, error) {
	text, err := b.Text()
	return value.String(text), err
}
