package value

import (
	"fmt"
	"math"
	"unsafe"
)

// Limits of a single value, far above normal use. Otherwise only memory is a limit.
const (
	// MaxDepth is how deeply lists and maps may be nested in a value that a query builds. Input has the lower limit
	// MaxNesting.
	MaxDepth = 1000
	// MaxTextBytes is the maximum length of a string.
	MaxTextBytes = 64 << 20
	// MaxSpread is the maximum size of a value when written out. A list that contains another list twice, nested forty
	// times, takes only a few bytes in memory but could never be printed.
	MaxSpread = 1 << 30
)

// BoundError says that a value would exceed a limit.
type BoundError struct {
	// What is "text bytes", "nesting" or "value bytes".
	What string
	Max  int
}

// Error implements error.
func (e *BoundError) Error() string {
	return fmt.Sprintf("a value exceeds the limit for %s: %d", e.What, e.Max)
}

// CheckText returns an error if a string of this length, which is about to be built, would be too long.
func CheckText(bytes int) error {
	if bytes > MaxTextBytes {
		return &BoundError{"text bytes", MaxTextBytes}
	}
	return nil
}

// CheckShape returns an error for a value that is nested too deeply, or that is small only because it contains the same
// parts many times.
func CheckShape(v Value) error {
	if v.depth > MaxDepth {
		return &BoundError{"nesting", MaxDepth}
	}
	if v.spread > MaxSpread {
		return &BoundError{"value bytes", MaxSpread}
	}
	return nil
}

// valueBytes is the size of a Value, nameBytes that of a map's key without its text, vectorBytes that of a vector without its
// coordinates.
const (
	valueBytes  = int(unsafe.Sizeof(Value{}))
	nameBytes   = int(unsafe.Sizeof(""))
	vectorBytes = int(unsafe.Sizeof(Vector{}))
)

// Spread is the approximate size of the value if none of its parts were shared; it is never below the real size. The
// time and memory for comparing, hashing or writing a value depend on it.
func (v Value) Spread() int64 {
	switch v.kind {
	case KindString, KindBytes:
		return int64(valueBytes) + int64(v.number)
	case KindVector:
		return int64(valueBytes + vectorBytes + len(v.Vector().coordinates))
	case KindPath:
		return int64(valueBytes + 8*(len(v.Path().Nodes)+len(v.Path().Relationships)))
	}
	return int64(valueBytes) + int64(v.spread)
}

// around returns the depth and spread of a list or map with these values.
func around(values []Value) (depth uint16, spread uint32) {
	deepest := uint16(0)
	bytes := int64(0)
	for i := range values {
		if values[i].kind == KindFloat { // embeddings are long, and Spread is a call
			bytes += int64(valueBytes)
			continue
		}
		deepest = max(deepest, values[i].depth)
		bytes += values[i].Spread()
	}
	if deepest < math.MaxUint16 {
		deepest++
	}
	return deepest, uint32(min(bytes, math.MaxUint32))
}

func namesSpread(names []string) int64 {
	bytes := int64(nameBytes * len(names))
	for _, name := range names {
		bytes += int64(len(name))
	}
	return bytes
}

func addSpread(spread uint32, bytes int64) uint32 {
	return uint32(min(int64(spread)+bytes, math.MaxUint32))
}

// movedBytes is how much of a long string is copied between two points at which the goroutine can be stopped.
const movedBytes = 256 << 10

// concat joins two strings. Go would copy each at once, while the garbage collector and all goroutines that allocate
// wait.
func concat(a, b string) string {
	if len(a)+len(b) <= movedBytes {
		return a + b
	}
	joined := make([]byte, len(a)+len(b))
	moveText(joined, a)
	moveText(joined[len(a):], b)
	return unsafe.String(unsafe.SliceData(joined), len(joined))
}

// JoinText joins strings. The length of the result is not limited.
func JoinText(parts []string) string {
	size := 0
	for _, part := range parts {
		size += len(part)
	}
	joined := make([]byte, size)
	at := 0
	for _, part := range parts {
		moveText(joined[at:], part)
		at += len(part)
	}
	return unsafe.String(unsafe.SliceData(joined), len(joined))
}

func moveText(to []byte, from string) {
	for at := 0; at < len(from); at += movedBytes {
		move(to[at:], unsafe.Slice(unsafe.StringData(from), len(from))[at:min(at+movedBytes, len(from))])
	}
}
