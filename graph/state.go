package graph

import (
	"cmp"
	"iter"
	"strings"
	"unicode/utf8"

	"github.com/hivellm/nexus/graph/internal/btree"
	"github.com/hivellm/nexus/graph/internal/recordkey"
	"github.com/hivellm/nexus/graph/value"
)

// MaxStateBytes bounds the names and values of a database's state records together.
const MaxStateBytes = 1 << 20

// State is the content of a database that is not graph data: a map of texts. It is part of each version and of its digest, so it goes
// wherever the data goes, but no query reaches it and it counts for no quota. It is immutable, and the zero State is empty.
type State struct{ records *stateRecords }

type stateRecords struct {
	tree   btree.Tree[string, string]
	token  uint64 // above the tokens of all nodes in the tree, so that each change copies its path
	bytes  uint64
	digest Digest
}

// StateOf returns the state records of a version. A read set does not record that.
func StateOf(g *Graph) State { return g.state }

// Empty reports whether there is no record.
func (s State) Empty() bool { return s.records == nil }

// Get returns the value of a record; "" if there is none.
func (s State) Get(name string) (text string) {
	if s.records != nil {
		text, _ = btree.Get(&s.records.tree, name)
	}
	return text
}

// All returns the records in the order of their names.
func (s State) All() iter.Seq2[string, string] {
	return func(yield func(name, text string) bool) {
		if s.records == nil {
			return
		}
		c := btree.From(&s.records.tree, "")
		for name, text, ok := btree.Next(&c); ok && yield(name, text); name, text, ok = btree.Next(&c) {
		}
	}
}

// Digest returns the part of the database's digest that the records make.
func (s State) Digest() Digest { return s.contents().digest }

func (s State) contents() stateRecords {
	if s.records == nil {
		return stateRecords{}
	}
	return *s.records
}

// With returns the state with a record set, or for "" without it.
func (s State) With(name, text string) State {
	next := s.contents()
	hashes := newDigester()
	next.token++
	if old := s.Get(name); old != "" {
		next.bytes, next.digest = next.bytes-uint64(len(name)+len(old)), next.digest.subtract(hashes.state(name, old))
		btree.Remove(&next.tree, name, next.token)
	}
	if text != "" {
		next.bytes, next.digest = next.bytes+uint64(len(name)+len(text)), next.digest.add(hashes.state(name, text))
		btree.Set(&next.tree, name, text, next.token)
	}
	if next.bytes == 0 {
		return State{}
	}
	return State{&next}
}

func (s State) memoryBytes() uint64 {
	if s.records == nil {
		return 0
	}
	return s.records.bytes + btree.BytesOf[string, string](btree.Len(&s.records.tree))
}

// LoadState reads the state records of a database, without the rest of it.
func LoadState(r Reader) (s State, err error) {
	err = r.Scan(recordkey.State, nil, func(name, record []byte) error {
		if len(record) < 2 || record[0] != recordFormat {
			return malformed("state record %.64q", name)
		}
		s = s.With(string(name), string(record[1:]))
		return nil
	})
	return s, err
}

func (o *Output) writeState(w Writer) {
	for _, name := range o.log.state {
		if text := o.made.g.state.Get(name); text != "" {
			w.Set(recordkey.State, []byte(name), append([]byte{recordFormat}, text...))
		} else {
			w.Delete(recordkey.State, []byte(name))
		}
	}
}

// SetState sets a state record in a draft, or for "" deletes it. Name and value must be UTF-8.
func SetState(d *Draft, name, text string) error {
	if !utf8.ValidString(name) || !utf8.ValidString(text) {
		return malformed("a state record that is not UTF-8")
	}
	known := len(d.table.strings)
	o := d.begin(opSetState, 0)
	o.properties = append(o.properties, opProperty{d.table.ref(name), value.AppendEncodedString(nil, text)})
	_, err := d.run(o, known)
	return err
}

// setState applies the operation, and returns 1 if it has changed anything.
func (m *mutation) setState(name string, encoded []byte) (int, error) {
	text, _, err := value.Decode(encoded)
	if err != nil || text.Kind() != value.KindString || name == "" {
		return 0, cmp.Or(err, malformed("a state record"))
	}
	before := m.g.state
	if before.Get(name) == text.Str() && !strings.HasPrefix(name, rolePrefix) { // a repeated denial must conflict with its revocation
		return 0, nil
	}
	name = strings.Clone(name) // the version must not keep the command's memory
	next := before.With(name, text.Str())
	if found := next.contents().bytes; found > MaxStateBytes {
		return 0, &LimitError{Limit: "bytes of state records", Max: MaxStateBytes, Found: found}
	}
	m.g.state, m.g.meta.Digest = next, m.g.meta.Digest.subtract(before.Digest()).add(next.Digest())
	if m.log != nil {
		m.log.state = append(m.log.state, name)
	}
	return 1, nil
}

// state copies the state records.
func (c *Copy) state() copyPhase {
	var left [][2]string
	for name, text := range c.source.state.All() {
		left = append(left, [2]string{name, text})
	}
	return func(d *Draft) (bool, error) {
		if len(left) == 0 {
			return false, nil
		}
		err := SetState(d, left[0][0], left[0][1])
		if err == nil {
			left = left[1:]
		}
		return true, err
	}
}
