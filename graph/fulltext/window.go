package fulltext

import "math/bits"

// windowSize is the number of ids in a window.
const windowSize = 2048

// window has the scores of the entities in a span of ids.
type window struct {
	from   uint64
	rest   int // how many words are not in the scores: see wordsScorer.next
	at     int // the current entity
	found  [windowSize / 64]uint64
	scores [windowSize]float64
}

// maxDenseSpan is the most ids that the entities of a sparse window may span for plain windows to be faster.
const maxDenseSpan = 4 * windowSize

const windowBytes = 9 * windowSize

func (w *window) id() uint64 { return w.from + uint64(w.at) }

// next moves to the first entity with at least id, and reports whether there is one.
func (w *window) next(id uint64) bool {
	if id >= w.from+windowSize {
		return false
	}
	at := int(max(id, w.from) - w.from)
	i := at / 64
	left := w.found[i] >> (at % 64) << (at % 64)
	for left == 0 {
		i++
		if i == len(w.found) {
			return false
		}
		left = w.found[i]
	}
	w.at = i*64 + bits.TrailingZeros64(left)
	return true
}

// fill adds up the scores of the words for the window of the current entity. They are all at that entity or after it.
func (s *wordsScorer) fill(words []*wordScorer) {
	if last := words[0].entities.lastOfBlocks(s.at, sparseBlocks); last-s.at > maxDenseSpan {
		s.fillSparse(words, last)
		return
	}
	if s.window == nil {
		words[0].meter.take(windowBytes)
		s.window = new(window)
	}
	w := s.window
	w.from = s.at / windowSize * windowSize
	w.rest = s.needed
	clear(w.found[:])
	clear(w.scores[:])
	for _, word := range words {
		word.addTo(w, s.grid)
	}
}

// addTo adds the scores of the word to a window and moves to the first entity after it.
func (s *wordScorer) addTo(w *window, g grid) {
	for s.id-w.from < windowSize {
		for ; s.at < s.block.count && s.ids[s.at]-w.from < windowSize; s.at++ {
			at := s.ids[s.at] - w.from
			w.found[at/64] |= 1 << (at % 64)
			w.scores[at] += g.round(s.score())
		}
		if s.at < s.block.count {
			s.id = s.ids[s.at]
		} else {
			s.seek(s.block.last + 1)
		}
	}
}
