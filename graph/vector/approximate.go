package vector

import (
	"math"
	"math/bits"
)

const (
	// A search judges by the best k and a few more whether it goes on, but by minJudged at least.
	spare     = 14
	minJudged = 24
	// By how many standard deviations the signs may understate a distance before a vector is overlooked, if the index is
	// Quantized and if it is not. The deviation of an estimate is that of RaBitQ, in units of its factor.
	quickCaution = 1.5
	fullCaution  = 2.5
	deviation    = 0.6
	// errorDeviations is by how many standard deviations a row may misstate a distance before a vector is overlooked.
	errorDeviations = 5
	// A search looks at minLooked vectors, and at one of lookedShare, before it judges whether it goes on. It judges again when
	// it has looked at twice as many, and stops once few of the best have changed since. So it takes long where the data has no
	// structure that would help, instead of missing much.
	minLooked   = 2 << 10
	lookedShare = 32
	fewChanges  = 64 // the reciprocal of the share of the best that are few
	// blurredShare is how many candidates a search may have left for each that it judges by.
	blurredShare = 3
	// The last hits are clumped if all but loosePairs of clumpPairs pairs of them are within clumpShare of their distance from the target.
	clumpPairs, loosePairs = 6, 2
	clumpShare             = 0.5
	// shortRow is the size up to which signs tell too little and rows are compared at once.
	shortRow = 64
	// aheadBytes is how far before their turn signs and rows are asked of the memory.
	aheadBytes = 2 << 10
)

// near finds the vectors that are probably the nearest: it goes through the partitions whose centres are nearest, compares
// the signs of their vectors and then the rows of those that may be near.
func (s *search) near() error {
	// After the rotation an error has no preferred direction: hardly more than a share of it changes a distance.
	share := min(1, errorDeviations/math.Sqrt(float64(s.size)))
	near := s.nearest(s.judged(), share)
	defer func() { s.dropBeyond(near.furthest) }()
	looked := 0
	judged := max(minLooked, int(s.root.places.Len()/lookedShare))
	home := s.homeAt(s.order.items[0])
	horizon := math.Inf(1)
	for i := 0; len(s.order.items) > 0; i++ {
		if near.bounds.full() && looked >= judged {
			if near.changes <= near.bounds.most/fewChanges {
				return nil
			}
			judged = 2 * looked
			near.changes = 0
		}
		if err := s.pause(i); err != nil {
			return err
		}
		at := s.order.take()
		p := s.root.partition(at.partition())
		looked += p.n
		if near.beyond(p, at.distance()) || s.outside(p, at) && s.border(&home, at) > horizon {
			continue
		}
		if len(s.order.items) > 0 {
			prefetchAll(s.root.partition(s.order.items[0].partition()).blocks)
		}
		compare := near.compareLikely
		if !near.bounds.full() || s.size <= shortRow {
			compare = near.compareAll
		}
		if err := compare(p, at.distance()); err != nil {
			return err
		}
		horizon = near.horizon()
	}
	return nil
}

// judged returns by how many of the best a search judges whether it goes on.
func (s *search) judged() int { return max(s.k+spare, minJudged) }

// blurred reports whether the rows could not tell the nearest from many others, as in a small group far from the origin. Neither do
// the partitions and the signs then say where the nearest are, so only an exact search finds them.
func (s *search) blurred() bool {
	withinRounding := 0
	for _, c := range s.found {
		if c.least <= s.target.error {
			withinRounding++
		}
	}
	return len(s.found) > blurredShare*s.judged() || withinRounding >= s.judged()
}

// clumped reports whether the last hits are much nearer to each other than to the target. The best then consist of a few groups, each
// of which is found or missed as a whole, so that a long time without a change says little about the partitions that are left.
func (s *search) clumped() bool {
	if len(s.found) <= clumpPairs {
		return false
	}
	s.sortFound()
	first := max(0, min(s.k, len(s.found)-1)-clumpPairs)
	v := s.s.exact[:0]
	previous := s.s.previous[:0]
	loose := 0
	defer func() { s.s.exact, s.s.previous = v, previous }()
	for i, c := range s.found[first : first+clumpPairs+1] {
		v = s.Fetch(c.id, v[:0])
		if i > 0 && s.config.Similarity.Score(previous, v) < s.config.Similarity.scoreAt(clumpShare*c.least) {
			loose++
			if loose > loosePairs { // those may lie across two groups
				return false
			}
		}
		v, previous = previous, v
	}
	return true
}

// compareLikely considers the vectors of a partition that may be near by their signs. distance is the squared distance of
// its centre.
func (n *nearest) compareLikely(p *partition, distance float64) error {
	margin := float64(n.config.caution() * deviation * math.Sqrt(distance))
	terms := scanTerms{
		slope:  float32(-2 * n.target.unit),
		offset: float32(float64(n.target.unit*float64(n.target.sum)) + margin),
		base:   float32(distance),
	}
	for _, b := range p.blocks {
		prefetchBlock(b)
	}
	signsAhead := max(1, aheadBytes/(n.size/8*slots)) // in blocks
	for _, b := range p.blocks[:min(len(p.blocks), signsAhead)] {
		prefetchAll(b.signs)
	}
	// The rows of a block are compared after the signs of the next one, when they have come from memory.
	var before likely
	for i, b := range p.blocks {
		if i+signsAhead < len(p.blocks) {
			prefetchAll(p.blocks[i+signsAhead].signs)
		}
		terms.limit = float32(n.furthest * n.furthest)
		now := likely{b, scan(b.signs, n.target.table, &b.add, &b.factor, &terms)}
		if left := p.n - i*slots; left < slots {
			now.slots &= 1<<left - 1
		}
		for set := now.slots; set != 0; set &= set - 1 {
			prefetchAll(b.row(bits.TrailingZeros32(set), n.size))
		}
		if err := n.compare(before); err != nil {
			return err
		}
		before = now
	}
	return n.compare(before)
}

// likely is a set of slots whose vectors may be near.
type likely struct {
	*block
	slots uint32
}

// compare considers the rows of some slots.
func (n *nearest) compare(l likely) error {
	for ; l.slots != 0; l.slots &= l.slots - 1 {
		slot := bits.TrailingZeros32(l.slots)
		dots(n.s.products[:1], n.target.wide, l.row(slot, n.size))
		if err := n.consider(l.block, slot, n.s.products[0]); err != nil {
			return err
		}
	}
	return nil
}

func (c Config) caution() float64 {
	if c.Quantized {
		return quickCaution
	}
	return fullCaution
}
