package fulltext

import (
	"bytes"
	"encoding/binary"
	"slices"

	"github.com/hivellm/nexus/graph/internal/inmemory"
)

const (
	// A page is split when it has more words or bytes, unless it has only one word.
	pageWords = 32
	pageBytes = 2 << 10
	// smallBytes is the maximum size of postings in a page; a word with more has a list.
	smallBytes = 96
	// maxWordBytes is the size of the longest word that is indexed, as in Lucene. The others only count for the length.
	maxWordBytes = 32766
)

// page has neighbouring words of a dictionary with their postings.
type page struct {
	token uint64
	// starts has the offsets of the words in data.
	starts []uint16
	// data has for each word the length of its text, the text, the size of its postings and the postings, as by pack. The
	// size is 0 if the word has a list.
	data []byte
	// lists has the lists by the numbers of their words.
	lists []numbered
}

type numbered struct {
	word int
	*list
}

func (p *page) own(token uint64) *page {
	if p.token == token {
		return p
	}
	return &page{
		token:  token,
		starts: append(make([]uint16, 0, len(p.starts)+1), p.starts...),
		data:   append(make([]byte, 0, len(p.data)+2*room), p.data...),
		lists:  slices.Clone(p.lists),
	}
}

// size returns the memory of the page without its lists.
func (p *page) size() uint64 {
	return inmemory.HeapSizeFor[page]() + uint64(2*cap(p.starts)+cap(p.data)) + 16*uint64(cap(p.lists))
}

// trim frees the room that removals have left.
func (p *page) trim() {
	p.data = trim(p.data)
	if cap(p.lists) > 2*len(p.lists)+1 {
		p.lists = append([]numbered(nil), p.lists...)
	}
}

// fits reports whether two pages together leave room for further words.
func (p *page) fits(other *page) bool {
	return len(p.starts)+len(other.starts) <= pageWords*3/4 && len(p.data)+len(other.data) <= pageBytes*3/4
}

func (p *page) isFull() bool {
	return len(p.starts) > pageWords || len(p.data) > pageBytes && len(p.starts) > 1
}

// text returns the text of a word, and the offset of the size of its postings.
func (p *page) text(i int) (text []byte, at int) {
	at = int(p.starts[i])
	length := uint64(p.data[at])
	n := 1
	if length >= 0x80 {
		length, n = binary.Uvarint(p.data[at:])
	}
	at += n
	return p.data[at : at+int(length)], at + int(length)
}

// find returns the number of the first word that is not below text, and whether it is text.
func (p *page) find(text []byte) (int, bool) {
	return slices.BinarySearchFunc(p.starts, text, func(start uint16, text []byte) int {
		length := uint64(p.data[start])
		n := 1
		if length >= 0x80 {
			length, n = binary.Uvarint(p.data[start:])
		}
		at := int(start) + n
		return bytes.Compare(p.data[at:at+int(length)], text)
	})
}

// postings returns the postings of a word.
func (p *page) postings(i int) postings {
	_, at := p.text(i)
	if size := int(p.data[at]); size > 0 {
		small := p.data[at+1 : at+1+size]
		return postings{count: uint64(small[0]), small: small}
	}
	if at, ok := p.findList(i); ok {
		return p.lists[at].list.postings()
	}
	return postings{}
}

func (p *page) findList(word int) (int, bool) {
	return slices.BinarySearchFunc(p.lists, word, func(l numbered, word int) int { return l.word - word })
}

// insert adds a word before word i, without postings.
func (p *page) insert(i int, text []byte) {
	at := len(p.data)
	if i < len(p.starts) {
		at = int(p.starts[i])
	}
	size := len(p.data)
	var head [binary.MaxVarintLen32]byte
	length := binary.AppendUvarint(head[:0], uint64(len(text)))
	p.data = slices.Insert(grow(p.data, len(length)+len(text)+1), at, length...)
	p.data = slices.Insert(p.data, at+len(length), text...)
	p.data = slices.Insert(p.data, at+len(length)+len(text), 0)
	p.starts = slices.Insert(p.starts, i, uint16(at))
	p.shift(i+1, len(p.data)-size, 1)
}

// remove removes a word with its postings.
func (p *page) remove(i int) {
	p.setList(i, nil)
	_, at := p.text(i)
	from := int(p.starts[i])
	end := at + 1 + int(p.data[at])
	p.data = slices.Delete(p.data, from, end)
	p.starts = slices.Delete(p.starts, i, i+1)
	p.shift(i, from-end, -1)
}

// shift moves the offsets of the words from i on, and changes the numbers of their lists.
func (p *page) shift(i, bytes, words int) {
	if bytes != 0 {
		for j := i; j < len(p.starts); j++ {
			p.starts[j] = uint16(int(p.starts[j]) + bytes)
		}
	}
	if words != 0 {
		from, _ := p.findList(i - max(words, 0))
		for j := from; j < len(p.lists); j++ {
			p.lists[j].word += words
		}
	}
}

// setSmall sets the postings of a word that has no list.
func (p *page) setSmall(i int, small []byte) {
	_, at := p.text(i)
	size := int(p.data[at])
	p.data = grow(p.data, len(small))
	p.data = slices.Replace(p.data, at+1, at+1+size, small...)
	p.data[at] = byte(len(small))
	p.shift(i+1, len(small)-size, 0)
}

// setList sets the list of a word, or removes it (nil).
func (p *page) setList(i int, l *list) {
	at, found := p.findList(i)
	switch {
	case l == nil && found:
		p.lists = slices.Delete(p.lists, at, at+1)
	case found:
		p.lists[at].list = l
	case l != nil:
		p.lists = slices.Insert(p.lists, at, numbered{i, l})
	}
}

// split moves the upper half to a new page.
func (p *page) split(token uint64) *page {
	half := 1
	for half < len(p.starts)-1 && int(p.starts[half]) < len(p.data)/2 {
		half++
	}
	at, _ := p.findList(half)
	start := p.starts[half]
	right := &page{token: token, data: bytes.Clone(p.data[start:]), lists: slices.Clone(p.lists[at:])}
	right.starts = append(make([]uint16, 0, pageWords), p.starts[half:]...)
	for i := range right.starts {
		right.starts[i] -= start
	}
	for i := range right.lists {
		right.lists[i].word -= half
	}
	p.starts, p.data = p.starts[:half], fit(p.data[:start])
	p.lists = slices.Clone(p.lists[:at])
	return right
}

// join appends the words of the page that follows.
func (p *page) join(right *page) {
	words := len(p.starts)
	size := len(p.data)
	p.data = append(grow(p.data, len(right.data)), right.data...)
	for _, start := range right.starts {
		p.starts = append(p.starts, start+uint16(size))
	}
	for _, l := range right.lists {
		p.lists = append(p.lists, numbered{l.word + words, l.list})
	}
}
