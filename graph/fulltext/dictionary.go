package fulltext

import (
	"github.com/hivellm/nexus/graph/internal/btree"
	"github.com/hivellm/nexus/graph/internal/inmemory"
)

// dictionary has the postings of the words of a field. A page has the words above its key, up to that of the next page.
type dictionary struct {
	pages  btree.Tree[string, *page]
	words  uint64
	bytes  uint64 // the memory of the pages and lists
	writer *writer
}

// postings are the entities with a word. They are those of a list, or packed.
type postings struct {
	count uint64
	list  *list
	small []byte
}

// page returns the page that would have a word, and its key.
func (d *dictionary) page(text string) (string, *page) {
	cursor := btree.Below(&d.pages, text)
	key, p, _ := btree.Previous(&cursor)
	return key, p
}

func (d *dictionary) writerOf(token uint64) *writer {
	if d.writer == nil || d.writer.token != token {
		d.writer = &writer{token: token}
	}
	return d.writer
}

// edit returns the page for a word, which token owns.
func (d *dictionary) edit(text []byte, token uint64) (string, *page) {
	key, found := d.page(string(text))
	if found == nil {
		p := &page{token: token}
		btree.Set(&d.pages, "", p, token)
		d.bytes += p.size()
		return "", p
	}
	p := found.own(token)
	if p != found {
		btree.Set(&d.pages, key, p, token)
		d.bytes += p.size() - found.size()
	}
	return key, p
}

// add adds a posting to a word. The entity must not have one.
func (d *dictionary) add(w *word, one posting, token uint64) {
	by := d.writerOf(token)
	if l := by.list(w); l != nil {
		d.bytes -= l.size()
		l.add(one, token)
		d.bytes += l.size()
		return
	}
	key, p := d.edit(w.text, token)
	d.bytes -= p.size()
	i, found := p.find(w.text)
	if !found {
		p.insert(i, w.text)
		d.words++
	}
	if before := p.postings(i); before.list == nil {
		b := by.open(before.small)
		b.put(one)
		d.store(p, i, &b, token)
	} else {
		l := before.list.own(token)
		if l != before.list {
			p.setList(i, l)
		}
		d.bytes -= l.size()
		l.add(one, token)
		d.bytes += l.size()
		by.keep(w, l, d.bytes)
	}
	d.bytes += p.size()
	if p.isFull() {
		d.split(key, p, token)
	}
}

// file adds a word that is not there, with all its postings.
func (d *dictionary) file(text []byte, l *list, token uint64) {
	key, p := d.edit(text, token)
	d.bytes -= p.size()
	i, _ := p.find(text)
	p.insert(i, text)
	d.words++
	var buffer [smallBytes]byte
	if small, ok := l.pack(buffer[:0], smallBytes); ok {
		p.setSmall(i, small)
	} else {
		p.setList(i, l)
		d.bytes += l.size()
	}
	d.bytes += p.size()
	if p.isFull() {
		d.split(key, p, token)
	}
}

// store sets the postings of a word without a list. They get one if they are too large for the page.
func (d *dictionary) store(p *page, i int, b *block, token uint64) {
	var buffer [smallBytes]byte
	if small, ok := b.pack(buffer[:0], smallBytes); ok {
		p.setSmall(i, small)
		return
	}
	l := newList(b, token)
	d.bytes += l.size()
	p.setSmall(i, nil)
	p.setList(i, l)
}

func (d *dictionary) split(key string, p *page, token uint64) {
	d.bytes -= p.size()
	right := p.split(token)
	d.bytes += p.size() + right.size()
	last, _ := p.text(len(p.starts) - 1)
	middle := string(last)
	btree.Set(&d.pages, middle, right, token)
	if p.isFull() {
		d.split(key, p, token)
	}
	if right.isFull() {
		d.split(middle, right, token)
	}
}

// remove removes the posting of an entity from a word.
func (d *dictionary) remove(w *word, id, token uint64) {
	d.writerOf(token).forget(w, d.bytes)
	words := d.words
	key, p := d.edit(w.text, token)
	i, found := p.find(w.text)
	if !found || !d.removeFrom(p, i, id, token) {
		panic("fulltext: the index does not have the word to remove")
	}
	if d.words == 0 {
		*d = dictionary{}
	} else if d.words < words && len(p.starts) < pageWords/2 {
		d.shrink(key, p, token)
	}
}

func (d *dictionary) removeFrom(p *page, i int, id, token uint64) bool {
	d.bytes -= p.size()
	defer func() {
		p.trim()
		d.bytes += p.size()
	}()
	before := p.postings(i)
	if before.count == 1 && before.list == nil {
		b := unpack(before.small)
		p.remove(i)
		d.words--
		return b.last == id
	}
	if before.list == nil {
		b := d.writer.open(before.small)
		ok := b.remove(id)
		d.store(p, i, &b, token)
		return ok
	}
	d.bytes -= before.list.size()
	l := before.list.own(token)
	if !l.remove(id, token) {
		return false
	}
	var buffer [smallBytes]byte
	if l.count == 0 {
		p.remove(i)
		d.words--
	} else if small, ok := l.pack(buffer[:0], smallBytes*3/4); ok {
		p.setList(i, nil)
		p.setSmall(i, small)
	} else {
		p.setList(i, l)
		d.bytes += l.size()
	}
	return true
}

// shrink merges a page that has few words with a neighbour.
func (d *dictionary) shrink(key string, p *page, token uint64) {
	if previous, left := d.page(key); left != nil && (len(p.starts) == 0 || left.fits(p)) {
		d.merge(previous, left, key, p, token)
		return
	}
	after := btree.From(&d.pages, key)
	btree.Next(&after)
	if next, right, ok := btree.Next(&after); ok && p.fits(right) {
		d.merge(key, p, next, right, token)
	}
}

// merge joins two pages that follow each other.
func (d *dictionary) merge(key string, left *page, next string, right *page, token uint64) {
	d.bytes -= left.size() + right.size()
	joined := left.own(token)
	joined.join(right)
	d.bytes += joined.size()
	btree.Remove(&d.pages, next, token)
	btree.Set(&d.pages, key, joined, token)
}

// get returns the postings of a word, and whether there are any.
func (d *dictionary) get(text string) (postings, bool) {
	_, p := d.page(text)
	if p == nil {
		return postings{}, false
	}
	i, found := p.find([]byte(text))
	if !found {
		return postings{}, false
	}
	return p.postings(i), true
}

// size returns the memory of the dictionary.
func (d *dictionary) size() uint64 {
	return d.bytes + d.writer.size() + btree.Bytes(&d.pages, func(key string) uint64 { return inmemory.HeapSize(uint64(len(key))) })
}
