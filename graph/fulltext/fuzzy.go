package fulltext

import (
	"cmp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/hivellm/nexus/graph/value"
)

const (
	// maxEdits is the highest distance between words that a query can allow, and the default.
	maxEdits = 2
	// maxAlike is how many words like another one are searched: the nearest ones.
	maxAlike = 50
)

// fuzzyNode matches words that are at most some edits away: a character added, left out, replaced, or two swapped.
type fuzzyNode struct {
	field int
	word  []rune
	edits int
}

// alike is a word that was found, with its similarity from 0 to 1.
type alike struct {
	text       string
	postings   postings
	similarity float64
}

// nearest orders similar words, the nearest first.
func nearest(a, b alike) int {
	return cmp.Or(cmp.Compare(b.similarity, a.similarity), strings.Compare(a.text, b.text))
}

// scorer scores each word by its similarity, and all as if they were as frequent as the most frequent one.
func (n fuzzyNode) scorer(s *search, boost float64) scorer {
	f := &s.index.fields[n.field]
	words := n.find(s, f)
	if len(words) == 0 {
		return nothing{}
	}
	most := uint64(0)
	for _, a := range words {
		most = max(most, a.postings.count)
	}
	scorers := make([]scorer, len(words))
	for i, a := range words {
		scorers[i] = s.wordScorer(f, a.postings, boost*a.similarity*f.rarity(most))
	}
	return anyOf(scorers)
}

// find returns the nearest words.
func (n fuzzyNode) find(s *search, f *field) []alike {
	var words []alike
	var beyond []byte
	d := newDistance(n.word, n.edits)
	all := f.words.from(nil)
	for text, ok := all.next(); ok && s.meter.poll() && s.meter.spend(len(text)); text, ok = all.next() {
		edits, far := d.to(text)
		if far > 0 {
			beyond = append(append(beyond[:0], text[:far]...), 0xff)
			all.skip(beyond)
			continue
		}
		shorter := min(utf8.RuneCount(text), len(n.word))
		if edits > n.edits {
			continue
		}
		words = append(words, alike{string(text), all.postings(), max(0, 1-float64(edits)/float64(max(shorter, 1)))})
		if len(words) == 2*maxAlike {
			slices.SortFunc(words, nearest)
			words = words[:maxAlike]
		}
	}
	slices.SortFunc(words, nearest)
	return words[:min(len(words), maxAlike)]
}

// distance counts the edits between a word and sorted texts. It keeps the rows of its table for the characters that a text
// shares with the one before.
type distance struct {
	word []rune
	most int
	last []rune
	// rows has a row for each prefix of last, with the edits to the prefixes of word. Row n has only the prefixes of n-most to
	// n+most characters, because the others need more edits. One cell of most+1 between two rows stands for the others.
	rows []int32
}

func newDistance(word []rune, most int) *distance {
	d := &distance{word: word, most: most, rows: make([]int32, 2*most+2)}
	for i := range most + 2 {
		d.rows[most+i] = int32(i)
	}
	return d
}

// row returns row n, indexed by the length of the prefix of word.
func (d *distance) row(n int) []int32 { return d.rows[n*(2*d.most+1)+d.most:] }

// to returns the number of edits to a text, or a number above most. If every text with one of this text's prefixes needs
// more than most edits, far is the length of that prefix in bytes.
func (d *distance) to(text []byte) (edits, far int) {
	at, read := 0, 0
	for read < len(text) {
		r, size := rune(text[read]), 1
		if r >= utf8.RuneSelf {
			r, size = utf8.DecodeRune(text[read:])
		}
		if at == len(d.last) || r != d.last[at] {
			break
		}
		at, read = at+1, read+size
	}
	d.last = d.last[:at]
	for read < len(text) {
		r, size := utf8.DecodeRune(text[read:])
		d.last = append(d.last, r)
		read += size
		if d.fillRow() > d.most {
			return d.most + 1, read
		}
	}
	if len(d.word) > len(d.last)+d.most || len(d.word) < len(d.last)-d.most {
		return d.most + 1, 0
	}
	return int(d.row(len(d.last))[len(d.word)]), 0
}

// fillRow computes the row for all of last, and returns the row's least value.
func (d *distance) fillRow() int {
	n := len(d.last)
	if size := (n + 1) * (2*d.most + 2); size > len(d.rows) {
		d.rows = append(d.rows, make([]int32, size-len(d.rows))...)
		d.rows[size-1] = int32(d.most + 1)
	}
	return value.FillEditRow(d.row(n), d.row(n-1), d.row(max(0, n-2)), d.last, d.word[:min(len(d.word), n+d.most)], max(0, n-d.most))
}

// Within reports whether at most some edits turn one text into the other.
func Within(a, b string, edits int) bool {
	if more := utf8.RuneCountInString(a) - utf8.RuneCountInString(b); more > edits || -more > edits {
		return false
	}
	edits = min(edits, max(len(a), len(b)))
	needed, _ := newDistance([]rune(a), edits).to([]byte(b))
	return needed <= edits
}
