package fulltext

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/hivellm/nexus/graph/internal/btree"
	"github.com/hivellm/nexus/scripts/test/seed"
)

type dictionaryModel map[string]map[uint64]posting

func (m dictionaryModel) copy() dictionaryModel {
	copied := dictionaryModel{}
	for text, all := range m {
		copied[text] = maps.Clone(all)
	}
	return copied
}

// TestDictionary_MatchesItsModel adds and removes postings in rising and random order, freezes versions, and compares them.
func TestDictionary_MatchesItsModel(t *testing.T) {
	seed.Check(t, func(rt *rapid.T) {
		type version struct {
			dictionary
			model dictionaryModel
		}
		var kept []version
		d, model, token := dictionary{}, dictionaryModel{}, uint64(1)
		words := rapid.SampledFrom([]uint64{2, 300}).Draw(rt, "words")
		for range rapid.IntRange(1, 12).Draw(rt, "steps") {
			from, step := rapid.Uint64Range(0, 2000).Draw(rt, "from"), rapid.SampledFrom([]uint64{1, 7919}).Draw(rt, "step")
			remove := rapid.IntRange(0, 2).Draw(rt, "what") == 0
			for i := range rapid.Uint64Range(0, 800).Draw(rt, "n") {
				id := (from + i*step) % 5000
				text := fmt.Sprintf("word%d", id*id%words)
				move(&d, model, text, id, remove, token)
			}
			if rapid.Bool().Draw(rt, "freeze") {
				kept = append(kept, version{d, model.copy()})
				token++
			}
		}
		for _, v := range append(kept, version{d, model}) {
			checkDictionary(rt, &v.dictionary, v.model)
		}
		for _, text := range slices.Sorted(maps.Keys(model)) {
			for _, id := range slices.Sorted(maps.Keys(model[text])) {
				d.remove(&word{text: []byte(text), hash: hashOf([]byte(text))}, id, token)
			}
		}
		if d.words != 0 || btree.Len(&d.pages) > 0 || d.bytes != 0 {
			rt.Fatalf("%d words, %d pages and %d bytes are left", d.words, btree.Len(&d.pages), d.bytes)
		}
	})
}

// move adds a posting, or removes it.
func move(d *dictionary, model dictionaryModel, text string, id uint64, remove bool, token uint64) {
	w := &word{text: []byte(text), hash: hashOf([]byte(text))}
	_, there := model[text][id]
	switch {
	case remove && there:
		d.remove(w, id, token)
		if delete(model[text], id); len(model[text]) == 0 {
			delete(model, text)
		}
	case !remove && !there:
		p := posting{id, uint32(id%300 + 1), []uint32{uint32(id % 7), uint32(id%7 + id%500 + 1)}[:1+id%2]}
		d.add(w, p, token)
		if model[text] == nil {
			model[text] = map[uint64]posting{}
		}
		model[text][id] = p
	}
}

func checkDictionary(t *rapid.T, d *dictionary, model dictionaryModel) {
	var texts []string
	all := d.from(nil)
	for text, ok := all.next(); ok; text, ok = all.next() {
		texts = append(texts, string(text))
		checkPostings(t, all.postings(), model[string(text)])
	}
	if want := slices.Sorted(maps.Keys(model)); !slices.Equal(texts, want) || d.words != uint64(len(want)) {
		t.Fatalf("%d words %v, want %v", d.words, texts, want)
	}
	some := d.from([]byte("word2"))
	for at, _ := slices.BinarySearch(texts, "word2"); ; at += 9 {
		text, ok := some.next()
		if ok != (at < len(texts)) || ok && string(text) != texts[at] {
			t.Fatalf("got %s, want number %d of %v", text, at, texts)
		}
		if at+9 >= len(texts) {
			break
		}
		some.skip([]byte(texts[at+9]))
	}
	if size := recount(d); d.bytes != size {
		t.Fatalf("%d bytes, want %d", d.bytes, size)
	}
}

func checkPostings(t *rapid.T, p postings, want map[uint64]posting) {
	var r reader
	r.open(p, &meter{})
	ids := slices.Sorted(maps.Keys(want))
	for _, id := range ids {
		if got := r.seek(id); got != id {
			t.Fatalf("got entity %d, want %d", got, id)
		}
		if one := want[id]; r.lengths[r.at] != one.length || !slices.Equal(r.positions(nil), one.positions) {
			t.Fatalf("entity %d: got length %d at %v, want %+v", id, r.lengths[r.at], r.positions(nil), one)
		}
	}
	if last := r.seek(ids[len(ids)-1] + 1); last != end || p.count != uint64(len(ids)) {
		t.Fatalf("%d entities with %d after the last one, want %d", p.count, last, len(ids))
	}
	if len(ids) > 2 {
		var other reader
		other.open(p, &meter{})
		if got := other.seek(ids[len(ids)/2] - 1); got != ids[len(ids)/2] && got != ids[len(ids)/2]-1 {
			t.Fatalf("got entity %d, want %d", got, ids[len(ids)/2])
		}
	}
}

// recount adds up the memory of the pages and lists.
func recount(d *dictionary) (size uint64) {
	pages := btree.From(&d.pages, "")
	for _, p, ok := btree.Next(&pages); ok; _, p, ok = btree.Next(&pages) {
		size += p.size()
		for _, l := range p.lists {
			size += l.size() - l.bytes + l.tail.size()
			blocks := btree.From(&l.blocks, 0)
			for _, b, ok := btree.Next(&blocks); ok; _, b, ok = btree.Next(&blocks) {
				size += b.size()
			}
		}
	}
	return size
}

// TestDictionary_TakesLongWords fills pages with words of all sizes.
func TestDictionary_TakesLongWords(t *testing.T) {
	var d dictionary
	var all []*word
	for i := range 300 {
		size := []int{1, 100, 2000, maxWordBytes}[i%4]
		text := append(bytes.Repeat([]byte{byte('a' + i%7)}, size-1), byte(i%256))
		if w := (&word{text: text, hash: hashOf(text)}); !slices.ContainsFunc(all, func(o *word) bool { return bytes.Equal(o.text, text) }) {
			all = append(all, w)
			d.add(w, posting{uint64(len(all)), 1, []uint32{1}}, 1)
		}
	}
	for i, w := range all {
		if p, ok := d.get(string(w.text)); !ok || p.count != 1 {
			t.Fatalf("a word of %d bytes: got %d entities, want 1", len(w.text), p.count)
		}
		d.remove(w, uint64(i+1), 1)
	}
}
