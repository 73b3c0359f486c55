package audit

import (
	"errors"
	"io/fs"
	"time"
)

// pieceBytes is the size from which a Piece takes no further line.
const pieceBytes = 2 << 20

// Chain is the records of one node that are kept here at one moment: this node's own, or those that it has inherited.
type Chain struct {
	// NodeID and Node are the id and the name of the node that wrote them.
	NodeID, Node string
	// First and Last are sequence numbers. Last is 0 if there is no record.
	First, Last uint64
	// Oldest is the time of the first record.
	Oldest time.Time
	// LastHash is the hash of an inherited chain's last record, unless that record was changed.
	LastHash string

	files []segment
}

// Piece is a run of whole lines of a chain, from the sequence number First on.
type Piece struct {
	NodeID string
	First  uint64
	Lines  []byte
}

// Own returns this node's chain.
func (l *Log) Own() (Chain, error) {
	head := l.Head()
	list, err := segments(l.config.Files, l.config.Dir)
	c := Chain{NodeID: l.config.NodeID, Node: l.config.Node, Last: head.Seq, files: list}
	c.describe()
	return c, err
}

// describe sets First, Oldest and Node from the first record that can be read.
func (c *Chain) describe() {
	for _, s := range c.files {
		c.First = s.first
		if entry, ok := s.firstEntry(); ok {
			c.Oldest = entry.Time
			c.Node = entry.Node
			return
		}
	}
}

func (s segment) firstEntry() (first Entry, found bool) {
	_, _, _ = s.lines(func(line []byte) (err error) { // a reader of the records reports the error
		first, err = parseLine(line)
		found = err == nil
		return errPageFull
	})
	return first, found
}

// Piece returns the lines from a sequence number on, or from the first one that is kept, as they are in the files.
func (c Chain) Piece(from uint64) (p Piece, next uint64, err error) {
	p = Piece{NodeID: c.NodeID}
	next = from
	for i, s := range c.files {
		if i+1 < len(c.files) && c.files[i+1].first <= next {
			continue
		}
		if len(p.Lines) > 0 && s.first != next {
			break
		}
		next = max(next, s.first)
		skip := next - s.first
		_, _, err = s.lines(func(line []byte) error {
			switch {
			case len(p.Lines) >= pieceBytes || next > c.Last:
				return errPageFull
			case skip > 0:
				skip--
				return nil
			case len(p.Lines) == 0:
				p.First = next
			}
			p.Lines = append(append(p.Lines, line...), '\n')
			next++
			return nil
		})
		if errors.Is(err, errPageFull) {
			break
		}
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return p, next, err
		}
	}
	return p, next, nil
}
