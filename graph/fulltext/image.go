package fulltext

import (
	"github.com/hivellm/nexus/graph/internal/btree"
	"github.com/hivellm/nexus/graph/internal/inmemory"
)

// An image has pages and blocks as they are in memory, but no trace of a removed word. Such traces are in spare capacity, in the
// writer, and in the keys of pages: a key is the word that was last in the page before, when the two were split. So keys are not
// written, and a reader takes the word that is last now.

// WriteImage writes the content of the index.
func (x *Index) WriteImage(w inmemory.ImageWriter) {
	x.entities.write(w)
	for i := range x.fields {
		f := &x.fields[i]
		w.Number(f.length)
		f.entities.write(w)
		pages := btree.From(&f.words.pages, "")
		for _, p, ok := btree.Next(&pages); ok && !w.Failed(); _, p, ok = btree.Next(&pages) {
			if len(p.starts) > 0 {
				p.write(w)
			}
		}
		w.Number(0)
	}
}

// ReadImage fills an empty index with what WriteImage wrote for one with the same Config.
func (x *Index) ReadImage(r inmemory.ImageReader, token uint64) {
	x.own(token)
	x.changes++
	x.entities = *readList(r, token)
	for i := range x.fields {
		f := &x.fields[i]
		f.length = r.Number()
		f.entities = *readList(r, token)
		f.words.read(r, token)
	}
}

func (d *dictionary) read(r inmemory.ImageReader, token uint64) {
	var previous *page
	for words := r.Size(); words > 0; words = r.Size() {
		var key []byte
		if previous != nil { // it is whole, as a number has followed it
			key, _ = previous.text(len(previous.starts) - 1)
		}
		p := readPage(r, words, token)
		btree.Set(&d.pages, string(key), p, token)
		d.words += uint64(words)
		d.bytes += p.size()
		for _, l := range p.lists {
			d.bytes += l.size()
		}
		previous = p
	}
}

func (p *page) write(w inmemory.ImageWriter) {
	w.Number(uint64(len(p.starts)))
	for _, start := range p.starts {
		w.Number(uint64(start))
	}
	w.Sized(p.data)
	w.Number(uint64(len(p.lists)))
	for _, l := range p.lists {
		w.Number(uint64(l.word))
		l.write(w)
	}
}

func readPage(r inmemory.ImageReader, words int, token uint64) *page {
	p := &page{token: token, starts: make([]uint16, words)}
	for i := range p.starts {
		p.starts[i] = uint16(r.Number())
	}
	p.data = r.Fill(make([]byte, r.Size()))
	p.lists = make([]numbered, r.Size())
	for i := range p.lists {
		p.lists[i] = numbered{r.Size(), readList(r, token)}
	}
	return p
}

// write writes each block after its lower bound plus one, and then a zero.
func (l *list) write(w inmemory.ImageWriter) {
	blocks := btree.From(&l.blocks, 0)
	for from, b, ok := btree.Next(&blocks); ok; from, b, ok = btree.Next(&blocks) {
		b.write(w, from)
	}
	if l.tail != nil {
		l.tail.write(w, l.from)
	}
	w.Number(0)
}

func readList(r inmemory.ImageReader, token uint64) *list {
	l := &list{token: token}
	for from := r.Number(); from > 0; from = r.Number() {
		if l.tail != nil {
			btree.Set(&l.blocks, l.from, l.tail, token)
		}
		l.from = from - 1
		l.tail = readBlock(r, token)
		l.count += uint64(l.tail.count)
		l.bytes += l.tail.size()
		l.bound.include(l.tail.bound)
	}
	return l
}

func (b *block) write(w inmemory.ImageWriter, from uint64) {
	w.Number(from + 1)
	w.Number(b.last)
	w.Number(uint64(b.count))
	w.Number(uint64(b.bound.frequency))
	for _, length := range b.bound.lengths {
		w.Number(uint64(length))
	}
	w.Sized(b.heads)
	w.Sized(b.places)
}

func readBlock(r inmemory.ImageReader, token uint64) *block {
	b := &block{token: token, last: r.Number(), count: r.Size(), bound: bound{frequency: uint32(r.Number())}}
	for i := range b.bound.lengths {
		b.bound.lengths[i] = uint16(r.Number())
	}
	b.heads = r.Fill(make([]byte, r.Size()))
	b.places = r.Fill(make([]byte, r.Size()))
	return b
}
