package load

import (
	"bytes"
	"encoding/binary"
	"strconv"
)

// Hole is the placeholder for a request's number in its body: ten digits, so that the length never changes.
const Hole = "1000000000"

// FirstNumber is the number in Hole, which the request with number 0 has.
const FirstNumber = 1_000_000_000

// maxNumber limits the numbers so that they keep ten digits.
const maxNumber = 9_000_000_000

// maxBinary limits the numbers so that they fit into 32 bits with a sign.
const maxBinary = 1 << 30

// Request is a complete request, of any protocol.
type Request struct {
	text   []byte
	holes  []int // for the number as text
	binary int   // for the number as 32 bits; 0 for none
	// choices, if there are any, are what the number chooses from.
	choices []Request
}

// OneOf returns a request whose number chooses among several.
func OneOf(choices []Request) Request {
	if len(choices) == 1 {
		return choices[0]
	}
	return Request{choices: choices}
}

// NewRequest returns a request that owns text. Each use replaces every [Hole] with its number.
func NewRequest(text []byte) Request {
	r := Request{text: text}
	for from := 0; ; {
		at := bytes.Index(text[from:], []byte(Hole))
		if at < 0 {
			return r
		}
		r.holes = append(r.holes, from+at)
		from += at + len(Hole)
	}
}

// Numbered inserts a number, counted from 0, and returns the bytes of the request, which are valid until the next call.
func (r *Request) Numbered(number uint64) []byte {
	if r.choices != nil {
		return r.choices[number%uint64(len(r.choices))].text
	}
	var digits [10]byte
	shown := strconv.AppendUint(digits[:0], FirstNumber+number%maxNumber, 10)
	for _, at := range r.holes {
		copy(r.text[at:], shown)
	}
	if r.binary > 0 {
		binary.BigEndian.PutUint32(r.text[r.binary:], uint32(FirstNumber+number%maxBinary))
	}
	return r.text
}
