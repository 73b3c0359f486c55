package graph

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"iter"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/hivellm/nexus/graph/internal/btree"
	"github.com/hivellm/nexus/graph/value"
)

// terms is the content of a full-text index with settingTerms: whole strings and times in their order. Unlike in a range index, an
// entity can have several for a property: the first property is a document in compact JSON, whose strings count for the property
// that has their member's name.
type terms struct {
	fields   []string
	keys     btree.Tree[string, struct{}]
	keyBytes uint64
}

// Term is an entry of an index of terms. Entries are sorted by Text, then by ID.
type Term struct {
	Text string
	ID   uint64
}

func (t Term) key(field int) string {
	key := append(binary.AppendUvarint(nil, uint64(field)), t.Text...)
	return string(binary.BigEndian.AppendUint64(append(key, 0), t.ID))
}

// maxTermBytes is the length above which a string is indexed by its hash.
const maxTermBytes = 40

// TermOf returns the text under which an index of terms has a value; "" if it has none. A datetime, or a string with one or with
// a date, becomes ISO 8601 in UTC, which sorts by time. Other strings lose their letter case.
func TermOf(v value.Value) string {
	const sortable = "2006-01-02T15:04:05.999999999"
	if v.Kind() == value.KindDateTime {
		return time.Unix(v.DateTime().EpochSeconds, int64(v.DateTime().Nano)).UTC().Format(sortable)
	}
	if v.Kind() != value.KindString {
		return ""
	}
	text := strings.ToUpper(strings.ToLower(v.Str()))
	layout := time.RFC3339Nano
	if len(text) > maxTermBytes || strings.Contains(text, "\x00") {
		sum := sha256.Sum256([]byte(text))
		return "#" + hex.EncodeToString(sum[:12])
	}
	if len(text) == len(time.DateOnly) {
		layout = time.DateOnly
	}
	if at, err := time.Parse(layout, text); err == nil {
		return at.UTC().Format(sortable)
	}
	return text
}

// keysOf returns the sorted keys of an entity.
func (t *terms) keysOf(in searchedIn, id uint64, properties fields) (keys []string) {
	document := ""
	if v := decodeProperty(properties.find(in.x.keys[0])); v.Kind() == value.KindString {
		document = v.Str()
	}
	for field := 1; field < len(t.fields); field++ {
		add := func(v value.Value) {
			if text := TermOf(v); text != "" {
				keys = append(keys, Term{text, id}.key(field))
			}
		}
		add(decodeProperty(properties.find(in.x.keys[field])))
		for rest := document; rest != ""; {
			_, rest, _ = strings.Cut(rest, `"`+t.fields[field]+`":`)
			if !strings.HasPrefix(rest, `"`) {
				continue
			}
			if quoted, err := strconv.QuotedPrefix(rest); err == nil {
				text, _ := strconv.Unquote(quoted) // QuotedPrefix has checked it
				add(value.String(text))
			}
		}
	}
	slices.Sort(keys)
	return slices.Compact(keys)
}

// clone implements searched.
func (t *terms) clone() searched { return new(*t) }

// move implements searched.
func (t *terms) move(in searchedIn, id uint64, had, has fields, token uint64) error {
	before := t.keysOf(in, id, had)
	after := t.keysOf(in, id, has)
	for _, key := range before {
		if _, stays := slices.BinarySearch(after, key); !stays {
			btree.Remove(&t.keys, key, token)
			t.keyBytes -= sizeOfKey(key)
		}
		if err := in.pacer.Step(1); err != nil {
			return err
		}
	}
	for _, key := range after {
		if _, was := slices.BinarySearch(before, key); !was {
			btree.Set(&t.keys, key, struct{}{}, token)
			t.keyBytes += sizeOfKey(key)
		}
		if err := in.pacer.Step(1); err != nil {
			return err
		}
	}
	return nil
}

// same implements searched.
func (t *terms) same(other searched) bool {
	return btree.SameSpan(&t.keys, &other.(*terms).keys, "", "\xff\xff")
}

// entries implements searched.
func (t *terms) entries() uint64 { return btree.Len(&t.keys) }

// memory implements searched.
func (t *terms) memory() uint64 { return t.keyBytes + btree.Bytes(&t.keys, nil) }

// Terms returns the entries that an index of terms has for a property, from low up to, but without, high.
func (s Search) Terms(property string, low, high Term, descending bool) (iter.Seq[Term], error) {
	t, ok := s.content.(*terms)
	if !ok || slices.Index(t.fields, property) < 1 {
		return nil, s.unsupported("the terms of `" + property + "`")
	}
	field := slices.Index(t.fields, property)
	from := low.key(field)
	to := high.key(field)
	start := len(binary.AppendUvarint(nil, uint64(field)))
	return func(yield func(Term) bool) {
		walk := btree.From(&t.keys, from)
		next := btree.Next[string, struct{}]
		if descending {
			walk = btree.Below(&t.keys, to)
			next = btree.Previous[string, struct{}]
		}
		for key, _, ok := next(&walk); ok && from <= key && key < to; key, _, ok = next(&walk) {
			if !yield(Term{key[start : len(key)-entryIDBytes-1], entryID(key)}) {
				return
			}
		}
	}, nil
}
