package transfer

import (
	"context"
	"encoding/json"
	"fmt"
	"math"
	"sort"
	"strconv"
	"strings"

	"github.com/hivellm/nexus/api/transfer/source"
)

// node is the number of a node among those of the import or, with the bit stored, its id in the database.
type node uint64

const (
	stored node = 1 << 63
	// several stands for a key that more than one node of the database has.
	several node = math.MaxUint64
)

// Estimates of what an entry of a space takes.
const runBytes, numberBytes, textBytes = 48, 40, 64

// runs maps numbers that arrive in rising order. Those that rise by one, as their values do, take no memory.
type runs []struct{ key, value, count uint64 }

// add returns the memory that it took, and false if the key is not above all others.
func (r *runs) add(key, value uint64) (bytes int, ok bool) {
	if len(*r) > 0 {
		switch last := &(*r)[len(*r)-1]; {
		case key < last.key+last.count:
			return 0, false
		case key == last.key+last.count && value == last.value+last.count:
			last.count++
			return 0, true
		}
	}
	*r = append(*r, runs{{key, value, 1}}...)
	return runBytes, true
}

func (r runs) find(key uint64) (uint64, bool) {
	at := sort.Search(len(r), func(i int) bool { return r[i].key+r[i].count > key })
	if at == len(r) || r[at].key > key {
		return 0, false
	}
	return r[at].value + key - r[at].key, true
}

// space finds nodes by their keys.
type space struct {
	rising  runs
	numbers map[uint64]node // they go before rising
	texts   map[string]node
}

func newSpace() *space { return &space{numbers: map[uint64]node{}, texts: map[string]node{}} }

// numberOf returns the number that has exactly this text.
func numberOf(key string) (n uint64, ok bool) {
	if key == "" || len(key) > 18 || key[0] == '0' && len(key) > 1 {
		return 0, false
	}
	for _, c := range []byte(key) {
		if c < '0' || c > '9' {
			return 0, false
		}
		n = 10*n + uint64(c-'0')
	}
	return n, true
}

// set returns the memory that it took.
func (s *space) set(key string, n node) int {
	number, ok := numberOf(key)
	if !ok {
		s.texts[strings.Clone(key)] = n
		return textBytes + len(key)
	}
	if bytes, ok := s.rising.add(number, uint64(n)); ok {
		return bytes
	}
	s.numbers[number] = n
	return numberBytes
}

func (s *space) find(key string) (n node, found bool) {
	number, ok := numberOf(key)
	if !ok {
		n, found = s.texts[key]
		return n, found
	}
	if n, found = s.numbers[number]; found {
		return n, true
	}
	value, found := s.rising.find(number)
	return node(value), found
}

// lookupPage is how many keys one query reads.
const lookupPage = 100_000

// keyNames returns the expression for the properties of a node n that a look-up reads.
func keyNames(l source.Lookup) string {
	if l.Property != "" {
		return quotedList([]string{l.Property})
	}
	return "[k IN keys(n) WHERE replace(toLower(k), '_', '') IN ['id'] + [l IN labels(n) | toLower(l) + 'id']]"
}

// lookUp reads the keys of nodes in the database.
func (im *Import) lookUp(ctx context.Context, l source.Lookup) (*space, error) {
	found := newSpace()
	for from := uint64(0); ; {
		row, err := im.config.Target.Query(ctx, "MATCH "+mergeKey{label: l.Label}.node("n")+" WHERE id(n) >= "+strconv.FormatUint(from, 10)+
			" WITH n ORDER BY id(n) LIMIT "+strconv.Itoa(lookupPage)+" WITH n, [k IN "+keyNames(l)+" | coalesce(toStringOrNull(n[k]), '')] AS own "+
			"RETURN collect(id(n)), collect(coalesce(own[0], '')), true IN collect(any(k IN own WHERE k <> own[0]))")
		if err != nil {
			return nil, err
		}
		var ids []uint64
		var keys []string
		var ambiguous bool
		if json.Unmarshal(row, &[]any{&ids, &keys, &ambiguous}) != nil || len(ids) != len(keys) {
			return nil, fmt.Errorf("unexpected answer for the keys of %s", l.Space)
		} else if ambiguous {
			return nil, fmt.Errorf("a node has several properties that may be its id (%s): write LABEL.KEY in --from, --to or --link", l.Space)
		}
		bytes := 0
		for i, id := range ids {
			n := stored | node(id)
			if _, twice := found.find(keys[i]); twice {
				n = several
			}
			bytes = bytes + found.set(keys[i], n)
			from = id + 1
		}
		if err := im.config.Grow(int64(bytes)); err != nil || len(ids) < lookupPage {
			return found, err
		}
	}
}
