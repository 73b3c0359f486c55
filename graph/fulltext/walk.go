package fulltext

import (
	"bytes"

	"github.com/hivellm/nexus/graph/internal/btree"
)

// walk iterates over the words of a dictionary in their order.
type walk struct {
	dictionary *dictionary
	page       *page // nil at the end
	at         int   // the number of the next word in the page
	pages      btree.Cursor[string, *page]
}

// from returns a walk that begins with the first word that is not below text.
func (d *dictionary) from(text []byte) walk {
	key, p := d.page(string(text))
	if p == nil {
		p, _ = btree.Get(&d.pages, "")
	}
	w := walk{dictionary: d, page: p, pages: btree.From(&d.pages, key+"\x00")}
	if p != nil {
		w.at, _ = p.find(text)
	}
	return w
}

// next moves to the next word. The text is that of the dictionary.
func (w *walk) next() (text []byte, ok bool) {
	for w.page != nil && w.at >= len(w.page.starts) {
		_, w.page, _ = btree.Next(&w.pages)
		w.at = 0
	}
	if w.page == nil {
		return nil, false
	}
	text, _ = w.page.text(w.at)
	w.at++
	return text, true
}

// postings returns the postings of the word that next has returned.
func (w *walk) postings() postings { return w.page.postings(w.at - 1) }

// skip lets next return the first word that is not below text. That must be after the current one.
func (w *walk) skip(text []byte) {
	if last, _ := w.page.text(len(w.page.starts) - 1); bytes.Compare(last, text) < 0 {
		*w = w.dictionary.from(text)
	} else {
		w.at, _ = w.page.find(text)
	}
}
