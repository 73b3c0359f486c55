package fulltext

import (
	"bytes"
	"fmt"
	"slices"

	"github.com/hivellm/nexus/graph/internal/inmemory"
)

// Config describes an index.
type Config struct {
	Analyzer string   // a name of Analyzers; "" is DefaultAnalyzer
	Fields   []string // the names of the fields, as queries write them
	// Legacy selects the first version of the analysers, in which emoji are no words and some keep other stop words.
	Legacy bool
	// Version selects a later version than the second. The third keeps Thai and its neighbours, and has more languages. The fourth
	// and the fifth correct some languages.
	Version int64
}

// Text is a text of an entity. A field can have several, as from a list of strings.
type Text struct {
	Field int // its number in Config.Fields
	Text  string
}

// Index is a full-text index of one version, copied by value. Writes change what has their token in place and copy the
// rest, so a copy never changes once another token writes. A version can be searched by many goroutines at once.
type Index struct {
	names    []string
	analyzer *analyzer
	table    []analyzerEntry // the analysers of its version
	token    uint64          // that of fields
	fields   []field
	// entities has all entities, also those with texts without words.
	entities list
	changes  uint64
}

// field is what an index has of one field.
type field struct {
	words dictionary
	// entities has the entities with at least one word in the field, and length is the number of their words.
	entities list
	length   uint64
}

// New returns an empty index.
func New(c Config) (Index, error) {
	a, err := findAnalyzer(c.Analyzer, c.analyzerTable())
	if err != nil {
		return Index{}, err
	}
	if len(c.Fields) == 0 {
		return Index{}, fmt.Errorf("a full-text index needs at least one field")
	}
	seen := map[string]bool{}
	for _, name := range c.Fields {
		if seen[name] {
			return Index{}, fmt.Errorf("the field %q is there twice", name)
		}
		seen[name] = true
	}
	return Index{names: slices.Clone(c.Fields), analyzer: a, table: c.analyzerTable(), fields: make([]field, len(c.Fields))}, nil
}

// Len returns the number of entities.
func (x *Index) Len() uint64 { return x.entities.count }

// Count returns the number of entities that have an analysed word in a field.
func (x *Index) Count(field int, word string) uint64 {
	found, _ := x.fields[field].words.get(word)
	return found.count
}

// Same reports whether two indexes are the same version. It can be false although they have the same contents.
func (x *Index) Same(other *Index) bool {
	return x.changes == other.changes && &x.fields[0] == &other.fields[0]
}

// Move replaces the texts of an entity: had are those with which it was added (none: it is not there), and has are the new
// ones (none: it is removed). The id must be below the highest uint64. After an error of the pacer, the index must be dropped.
func (x *Index) Move(id uint64, had, has []Text, token uint64, pacer *Pacer) error {
	if slices.Equal(had, has) {
		return nil
	}
	if id == end {
		panic("fulltext: the highest id is reserved")
	}
	x.own(token)
	x.changes++
	if len(had) == 0 {
		x.entities.add(posting{id: id}, token)
	}
	if len(has) == 0 && !x.entities.remove(id, token) {
		panic("fulltext: the index does not have the entity to remove")
	}
	s := splitters.Get().(*[2]splitter)
	defer splitters.Put(s)
	for i := range x.fields {
		before, err := s[0].split(x.analyzer, i, had, pacer)
		if err != nil {
			return err
		}
		after, err := s[1].split(x.analyzer, i, has, pacer)
		if err != nil {
			return err
		}
		if err := x.fields[i].move(id, before, after, token, pacer); err != nil {
			return err
		}
	}
	return nil
}

func (x *Index) own(token uint64) {
	if x.token != token || x.changes == 0 {
		x.fields = slices.Clone(x.fields)
		x.token = token
	}
}

// maxComparedWords bounds the words that are sorted to find the postings that stay the same, since a sort cannot pause.
const maxComparedWords = 1 << 17

// move replaces the words of an entity. Unless there are very many, postings that stay the same are not touched.
func (f *field) move(id uint64, before, after fieldWords, token uint64, pacer *Pacer) error {
	f.resize(id, before.length, after.length, token)
	old, added := before.words, after.words
	compared := len(old) > 0 && len(added) > 0 && len(old)+len(added) <= maxComparedWords
	if compared {
		sortWords(old)
		sortWords(added)
	}
	for len(old) > 0 || len(added) > 0 {
		if err := pacer.Step(1); err != nil {
			return err
		}
		order := 0
		switch {
		case len(old) == 0:
			order = 1
		case len(added) == 0 || !compared:
			order = -1
		default:
			order = bytes.Compare(old[0].text, added[0].text)
		}
		if order == 0 && before.length == after.length && slices.Equal(old[0].positions, added[0].positions) {
			old, added = old[1:], added[1:]
			continue
		}
		if order <= 0 {
			f.words.remove(&old[0], id, token)
			old = old[1:]
		}
		if order >= 0 {
			f.words.add(&added[0], posting{id, after.length, added[0].positions}, token)
			added = added[1:]
		}
	}
	return nil
}

// resize notes how many words an entity has in the field.
func (f *field) resize(id uint64, before, after uint32, token uint64) {
	if before == after {
		return
	}
	if before > 0 && !f.entities.remove(id, token) {
		panic("fulltext: the field does not have the entity to change")
	}
	if after > 0 {
		f.entities.add(posting{id: id, length: after}, token)
	}
	f.length += uint64(after) - uint64(before)
}

// MemoryBytes estimates the memory of the index.
func (x *Index) MemoryBytes() uint64 {
	total := inmemory.HeapSizeFor[Index]() + x.entities.size()
	for i := range x.fields {
		f := &x.fields[i]
		total += inmemory.HeapSizeFor[field]() + f.words.size() + f.entities.size()
	}
	return total
}
