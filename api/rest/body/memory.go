package body

import "bytes"

// Estimated bytes of a value and its place in a list, of an object without its entries, of a name and its entry, and of
// a string without its text.
const (
	valueBytes  = 56
	objectBytes = 160
	nameBytes   = 64
	stringBytes = 24
)

const (
	// smallBody is the size below which a body is not worth estimating.
	smallBody = 4 << 10
	// interruptBytes and interruptStrings are how many bytes and strings are scanned between two calls of interrupt.
	interruptBytes, interruptStrings = 1 << 20, 1 << 14
)

// EstimateMemory returns an upper estimate of the memory that a parsed JSON body takes: `[{},{},{}]` takes many times
// its length. It only counts separators, so nothing is allocated. interrupt is called now and then; its error ends the
// scan.
func EstimateMemory(data []byte, interrupt func() error) (int64, error) {
	if len(data) < smallBody {
		return 0, nil
	}
	estimate := int64(len(data)) + valueBytes
	strings := 0
	interrupted := 0
	for at := 0; at < len(data); {
		end := min(at+interruptBytes, len(data))
		quote := bytes.IndexByte(data[at:end], '"')
		if quote >= 0 {
			end = at + quote
		}
		estimate += estimateBetweenStrings(data[at:end])
		at = end
		if quote >= 0 {
			estimate += stringBytes
			at = stringEnd(data, at+1)
			strings++
		}
		if at-interrupted >= interruptBytes || strings >= interruptStrings {
			interrupted, strings = at, 0
			if err := interrupt(); err != nil {
				return 0, err
			}
		}
	}
	return estimate, nil
}

// estimateBetweenStrings estimates a part of the body that has no strings.
func estimateBetweenStrings(part []byte) (estimate int64) {
	const short = 64 // below it, one loop is faster than several counts
	if len(part) > short {
		count := func(separator byte) int64 { return int64(bytes.Count(part, []byte{separator})) }
		return valueBytes*(count(',')+count('[')) + objectBytes*count('{') + nameBytes*count(':') - (valueBytes-packedBytes)*packedFloats(part)
	}
	for _, c := range part {
		switch c {
		case ',', '[':
			estimate += valueBytes
		case '{':
			estimate += objectBytes
		case ':':
			estimate += nameBytes
		}
	}
	return estimate
}

// The parser packs a list of minPacked to maxPacked floats. packedBytes is the estimate for each of them.
const minPacked, maxPacked, packedBytes = 64, 1 << 14, 14

// packedFloats counts the items of the lists that will be packed, in a part without strings. It finds those whose items all have a
// decimal point; a number with two is a syntax error.
func packedFloats(part []byte) (count int64) {
	for {
		before, after, closed := bytes.Cut(part, []byte{']'})
		if !closed {
			return count
		}
		part = after
		if open := bytes.LastIndexByte(before, '['); open >= 0 && len(before)-open > minPacked {
			items := bytes.Count(before[open:], []byte{','}) + 1
			if items >= minPacked && items <= maxPacked && bytes.Count(before[open:], []byte{'.'}) == items {
				count += int64(items)
			}
		}
	}
}

// stringEnd returns the position after the closing quote of the string whose text begins at a position, len(data) if it
// has none.
func stringEnd(data []byte, at int) int {
	for begin := at; ; at++ {
		quote := bytes.IndexByte(data[at:], '"')
		if quote < 0 {
			return len(data)
		}
		at += quote
		slashes := 0
		for at-slashes > begin && data[at-slashes-1] == '\\' {
			slashes++
		}
		if slashes%2 == 0 {
			return at + 1
		}
	}
}
