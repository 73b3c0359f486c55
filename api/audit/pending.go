package audit

import (
	"crypto/sha256"
	"encoding/hex"
	"hash"
	"strconv"
	"sync"
)

// Every request of a node appends a line, and each line depends on the hash of the one before. So all that can be done without that
// hash is done before the log's lock is taken. With seq and prev at the end of the line, that includes hashing the record's fields.

// link is the number and the hexadecimal hash of a line.
type link struct {
	seq  uint64
	hash [hashHex]byte
}

func linkOf(h Head) link { return link{h.Seq, [hashHex]byte([]byte(h.Hash))} }

// pendingLine is a record that waits for its place in the chain.
type pendingLine struct {
	// line has what precedes seq, which hasher has read.
	line   []byte
	hasher hash.Hash
	sum    [sha256.Size]byte
}

var idleLines = sync.Pool{New: func() any { return &pendingLine{hasher: sha256.New()} }}

// maxLinkBytes bounds what seal adds to a line.
const maxLinkBytes = len(`,"seq":18446744073709551615,"prev":""`) + hashHex + sealBytes

func (p *pendingLine) prepare(r *Record, node string) {
	p.line = append(appendFields(append(p.line[:0], '{'), r, node), ',')
	p.hasher.Reset()
	p.hasher.Write(p.line)
}

// maxBytes bounds the length of the sealed line.
func (p *pendingLine) maxBytes() int { return len(p.line) + maxLinkBytes }

// seal returns the line that follows last, without its newline, and advances last to it. It may be called once after prepare.
func (p *pendingLine) seal(last *link) []byte {
	hashed := len(p.line)
	last.seq++
	line := append(p.line, `"seq":`...)
	line = strconv.AppendUint(line, last.seq, 10)
	line = append(line, `,"prev":"`...)
	line = append(line, last.hash[:]...)
	line = append(line, '"')
	p.hasher.Write(line[hashed:])
	hex.Encode(last.hash[:], p.hasher.Sum(p.sum[:0]))
	line = append(line, hashKey...)
	line = append(line, last.hash[:]...)
	p.line = append(line, lineEnd...)
	return p.line
}
