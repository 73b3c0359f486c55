package fulltext

import (
	"cmp"
	"math"
	"slices"
)

// wordsScorer matches what has at least one of several words. It passes over entities that cannot be among the best hits
// ("MaxScore": Turtle and Flood, Query evaluation: strategies and optimizations, 1995).
type wordsScorer struct {
	// words has the words by the most that they can add to a score, and peaks those maxima, added up.
	words []*wordScorer
	peaks []float64
	// needed is how many of the first words cannot exceed the least score together: one of the others has to match.
	needed int
	least  float64
	grid   grid
	window *window
	sparse *sparseWindow
	at     uint64
	total  float64
}

// manyWords is how many needed words are scored one after another for a window of entities, not together for each entity.
const manyWords = 8

func newWordsScorer(words []*wordScorer) *wordsScorer {
	s := &wordsScorer{words: words, least: -1}
	slices.SortStableFunc(words, func(a, b *wordScorer) int { return cmp.Compare(a.peak, b.peak) })
	sum, highest := 0.0, 0.0
	for _, w := range words {
		sum += w.peak
		s.peaks = append(s.peaks, sum)
		highest = max(highest, w.weight.factor)
	}
	s.grid = newGrid(highest * float64(len(words)))
	return s
}

// grid rounds scores so that their sums are exact: they do not depend on the order in which words are added up.
type grid float64

// newGrid returns a grid for scores with a sum of at most most.
func newGrid(most float64) grid {
	_, exponent := math.Frexp(most)
	return grid(math.Ldexp(1.5, exponent+1))
}

func (g grid) round(score float64) float64 { return float64(score+float64(g)) - float64(g) }

// compete implements competitor.
func (s *wordsScorer) compete(least float64) {
	s.least = least
	for s.needed < len(s.peaks) && s.peaks[s.needed] <= least {
		s.needed++
	}
}

func (s *wordsScorer) seek(id uint64) uint64 {
	for {
		sum, rest := s.next(id)
		if s.at == end || s.complete(sum, rest) {
			return s.at
		}
		id = s.at + 1
	}
}

// next moves to the first entity with at least id that has one of the needed words. It returns the sum of their scores, and
// how many of the first words are not in it.
func (s *wordsScorer) next(id uint64) (sum float64, rest int) {
	if s.window != nil && s.window.next(id) {
		s.at = s.window.id()
		return s.window.scores[s.window.at], s.window.rest
	}
	if s.sparse != nil {
		if e := s.sparse.next(id); e != nil {
			s.at = e.id
			return e.score, s.sparse.rest
		}
	}
	needed := s.words[s.needed:]
	if len(needed) == 1 {
		others := 0.0
		if s.needed > 0 {
			others = s.peaks[s.needed-1]
		}
		s.at = needed[0].seekAbove(id, s.least-others)
	} else {
		s.at = end
		for _, w := range needed {
			s.at = min(s.at, w.reach(id))
		}
	}
	if s.at == end {
		return 0, 0
	}
	if len(needed) >= manyWords {
		s.fill(needed)
		return s.next(s.at)
	}
	for _, w := range needed {
		if w.id == s.at {
			sum += s.grid.round(w.score())
		}
	}
	return sum, s.needed
}

// complete adds the scores of the first words. It returns false if the total is not wanted.
func (s *wordsScorer) complete(sum float64, rest int) bool {
	for i := rest - 1; i >= 0; i-- {
		if sum+s.peaks[i] <= s.least {
			return false
		}
		if w := s.words[i]; w.reach(s.at) == s.at {
			sum += s.grid.round(w.score())
		}
	}
	s.total = sum
	return sum > s.least
}

func (s *wordsScorer) score() float64 { return s.total }

func (s *wordsScorer) most() float64 {
	if len(s.peaks) == 0 {
		return 0
	}
	return s.peaks[len(s.peaks)-1]
}
