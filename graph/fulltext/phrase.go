package fulltext

import (
	"math"
	"slices"
)

// phraseNode matches words that follow each other in a field. slop is how far the words can be moved in total.
type phraseNode struct {
	field int
	words []phraseWord
	slop  int
}

type phraseWord struct {
	text   string
	offset int // its position after the first word
}

func (n phraseNode) scorer(s *search, boost float64) scorer {
	f := &s.index.fields[n.field]
	if !s.meter.spend(len(n.words) * len(n.words)) { // for first
		return nothing{}
	}
	p := &phraseScorer{meter: &s.meter, slop: n.slop, words: make([]phraseReader, len(n.words))}
	rarity := 0.0
	for i, w := range n.words {
		found, ok := f.words.get(w.text)
		if !ok {
			return nothing{}
		}
		rarity += f.rarity(found.count)
		p.words[i].offset = w.offset
		p.words[i].first = n.first(i)
		p.words[i].open(found, &s.meter)
	}
	p.weight = f.weigh(boost * rarity)
	return p
}

// first returns the first place in the phrase that has the same word as place i.
func (n phraseNode) first(i int) int {
	return slices.IndexFunc(n.words, func(w phraseWord) bool { return w.text == n.words[i].text })
}

// phraseScorer matches the entities with a phrase.
type phraseScorer struct {
	meter     *meter
	words     []phraseReader
	slop      int
	weight    weight
	frequency float64
	least     float64
}

func (s *phraseScorer) compete(least float64) { s.least = least }

func (s *phraseScorer) most() float64 { return s.weight.factor * slack }

type phraseReader struct {
	reader
	offset int
	first  int      // see phraseNode.first
	places []uint32 // the positions in the current entity
	at     int
}

// start returns where the phrase would begin if the word is at its current position.
func (r *phraseReader) start() int { return int(r.places[r.at]) - r.offset }

func (s *phraseScorer) seek(id uint64) uint64 {
	for i := 0; i < len(s.words); i++ {
		if !s.meter.spend(1) {
			return end
		}
		if at := s.words[i].seek(id); at > id {
			if at == end {
				return end
			}
			id, i = at, -1
		} else if i == len(s.words)-1 && !s.count() {
			id, i = id+1, -1
		}
	}
	return id
}

func (s *phraseScorer) score() float64 {
	first := &s.words[0].reader
	return s.weight.score(s.frequency, first.lengths[first.at])
}

// placeBytes is the size of a position.
const placeBytes = 4

// count sets the frequency of the phrase in the current entity and reports whether it is there, and wanted.
func (s *phraseScorer) count() bool {
	if s.least > 0 && s.limit()*slack <= s.least {
		return false
	}
	for i := range s.words {
		r := &s.words[i]
		n := int(r.frequencies[r.reader.at])
		if n > cap(r.places) {
			if !s.meter.take(2 * placeBytes * (n - cap(r.places)/2)) {
				return false
			}
			r.places = make([]uint32, 0, 2*n)
		}
		if !s.meter.spend(n) {
			return false
		}
		r.places = r.positions(r.places[:0])
		r.at = 0
	}
	if s.slop == 0 {
		s.frequency = float64(s.exact())
	} else {
		s.frequency = s.sloppy()
	}
	return s.frequency > 0
}

// limit returns the highest score that the current entity can have by the frequencies of the words.
func (s *phraseScorer) limit() float64 {
	rarest := uint32(math.MaxUint32)
	all := uint32(0)
	for i := range s.words {
		frequency := s.words[i].frequencies[s.words[i].reader.at]
		rarest = min(rarest, frequency)
		all += frequency
	}
	if s.slop > 0 {
		rarest = all
	}
	first := &s.words[0].reader
	return s.weight.score(float64(rarest), first.lengths[first.at])
}

// exact counts the places where all words are in their order.
func (s *phraseScorer) exact() (found int) {
	first := &s.words[0]
	for ; first.at < len(first.places) && s.meter.spend(len(s.words)); first.at++ {
		start := first.start()
		all := true
		for i := 1; i < len(s.words) && all; i++ {
			r := &s.words[i]
			for r.at < len(r.places) && r.start() < start {
				r.at++
			}
			if r.at == len(r.places) {
				return found
			}
			all = r.start() == start
		}
		if all {
			found++
		}
	}
	return found
}

// sloppy adds up the matches, each the less the farther its words are moved. As in Lucene, it always moves the word with
// the lowest start, and takes the closest match before that word passes the next one.
func (s *phraseScorer) sloppy() (frequency float64) {
	for {
		if !s.separate() {
			return frequency
		}
		lowest, highest := s.ends()
		width := highest - s.words[lowest].start()
		next := s.secondStart(lowest)
		r := &s.words[lowest]
		for r.at++; r.at < len(r.places) && r.start() <= next; r.at++ {
			if !s.meter.spend(len(s.words)) {
				return 0
			}
			if !s.collides(lowest, len(s.words)) {
				width = min(width, highest-r.start())
			}
		}
		if width <= s.slop {
			frequency += 1 / float64(1+width)
		}
		if r.at == len(r.places) {
			return frequency
		}
	}
}

// ends returns the word with the lowest start, and the highest start.
func (s *phraseScorer) ends() (lowest, highest int) {
	highest = s.words[0].start()
	for i := range s.words {
		if s.words[i].start() < s.words[lowest].start() {
			lowest = i
		}
		highest = max(highest, s.words[i].start())
	}
	return lowest, highest
}

func (s *phraseScorer) secondStart(lowest int) int {
	second, found := 0, false
	for i := range s.words {
		if start := s.words[i].start(); i != lowest && (!found || start < second) {
			second, found = start, true
		}
	}
	return second
}

// collides reports whether the same word of the text stands for word i of the phrase and for another one of the first n.
func (s *phraseScorer) collides(i, n int) bool {
	r := &s.words[i]
	for j := range n {
		other := &s.words[j]
		if j != i && other.first == r.first && other.places[other.at] == r.places[r.at] {
			return true
		}
	}
	return false
}

// separate moves words on until none collides with one before it. It returns false if a word has no other position, or
// the search has ended.
func (s *phraseScorer) separate() bool {
	for i := range s.words {
		r := &s.words[i]
		for s.meter.spend(i+1) && s.collides(i, i) {
			r.at++
			if r.at == len(r.places) {
				return false
			}
		}
		if s.meter.err != nil {
			return false
		}
	}
	return true
}
