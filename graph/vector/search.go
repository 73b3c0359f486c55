package vector

import (
	"cmp"
	"math"
	"slices"
)

// An answer that no query has to ask for is exact up to exactVectors, and up to exactWork: the number of vectors times their
// components and rowWork, which stands for what a vector costs besides. The second bound is the lower one above 1 536 components.
const (
	exactVectors = 10 << 10
	exactWork    = 20 << 20
	rowWork      = 512
)

// search is one search of a version.
type search struct {
	*Query
	root   *root
	config Config
	size   int
	k      int
	target target
	s      *scratch
	order  top[reach] // the partitions that are left
	found  []candidate
}

// reach is a partition with the squared distance between the target and its centre. The nearest one is the greatest: it is
// the complement of the bits of a float32 and the number.
type reach uint64

func reachOf(distance float64, partition int) reach {
	return ^reach(uint64(math.Float32bits(float32(distance)))<<32 | uint64(partition))
}

func (r reach) distance() float64 { return float64(math.Float32frombits(uint32(^r >> 32))) }

func (r reach) partition() int { return int(uint32(^r)) }

// candidate is an entity that may be a hit.
type candidate struct {
	id    uint64
	least float64 // a lower bound of its distance
}

// The sizes of what a search holds for each partition, candidate and hit: a candidate also has a bound, and a hit a score that
// it is compared by.
const (
	reachBytes     = 8
	candidateBytes = 16 + 8
	hitBytes       = 16 + 8
)

// Search returns the nearest vectors, best first, equal scores by id. The answer is exact if the index is small, or if the
// query asks for it.
func (x *Index) Search(q Query) ([]Hit, error) {
	small := x.Len() <= uint64(min(exactVectors, exactWork/(x.config.size()+rowWork)))
	return x.search(&q, q.Exact || small || uint64(max(q.K, 0)) > x.Len()/exactShare)
}

func (x *Index) search(q *Query, exact bool) ([]Hit, error) {
	if err := q.check(x.config); err != nil || x.Len() == 0 {
		return nil, err
	}
	s := search{Query: q, root: x.root, config: x.config, size: x.config.size(), k: int(min(uint64(q.K), x.Len()))}
	partitions := len(x.root.pages) * pageSize
	if err := q.charge(minRoom*candidateBytes + partitions*reachBytes + 16*s.size); err != nil {
		return nil, err
	}
	s.s = borrow(s.size)
	s.found = s.s.found[:0]
	defer scratches.Put(s.s)
	s.target = x.config.targetOf(q.Vector, x.root.origin, s.s)
	s.rank()
	look := s.near
	if exact {
		look = s.all
	}
	if err := look(); err != nil {
		return nil, err
	}
	if !exact && (s.blurred() || s.clumped()) {
		s.found = s.found[:0]
		s.rank()
		if err := s.all(); err != nil {
			return nil, err
		}
	}
	return s.settle()
}

// exactShare is the part of an index, as its reciprocal, above which a number of hits makes the search an exact one.
const exactShare = 32

// rank puts all partitions in order.
func (s *search) rank() {
	order := s.s.order[:0]
	for at, p := range s.root.pages {
		dots(s.s.products[:pageSize], s.target.wide, p.centres.rows)
		for i, product := range s.s.products[:pageSize] {
			if p.partitions[i] != nil {
				order = append(order, reachOf(s.target.distance(&p.centres.codes[i], product), at*pageSize+i))
			}
		}
	}
	s.s.order = order
	s.order = top[reach]{items: order}
	s.order.order()
}

func (s *search) sortFound() {
	slices.SortFunc(s.found, func(a, b candidate) int { return cmp.Compare(a.least, b.least) })
}

// settle computes the exact scores of the candidates that may be among the best, and returns the best.
func (s *search) settle() ([]Hit, error) {
	s.sortFound()
	s.prefetchBest()
	room := min(2*s.k, len(s.found))
	if err := s.charge(room * hitBytes); err != nil {
		return nil, err
	}
	hits := make([]Hit, 0, room)
	// The negated scores of the best, so that the worst of them is first.
	best := top[float64]{items: make([]float64, 0, min(s.k, room)), most: s.k}
	v, reference := s.s.exact[:0], s.config.Similarity.referenceOf(s.Vector)
	for i, c := range s.found {
		if best.full() && s.config.Similarity.scoreAt(c.least) < -best.items[0] {
			break
		}
		if i%chargeInterval == chargeInterval-1 {
			if err := s.charge(0); err != nil {
				return nil, err
			}
		}
		v = s.Fetch(c.id, v[:0])
		score := reference.score(v)
		if !best.full() || score >= -best.items[0] {
			best.add(-score)
			hits = append(hits, Hit{c.id, score})
		}
	}
	s.s.exact = v
	slices.SortFunc(hits, compareHits)
	return hits[:min(s.k, len(hits))], nil
}

// prefetchBest loads the beginnings of the records that settle will read for certain.
func (s *search) prefetchBest() {
	const headBytes = 1 << 10 // the processor foresees the rest
	if s.Record == nil {
		return
	}
	var room [16][]byte
	records := room[:min(len(room), s.k, len(s.found))]
	for i := range records { // in a loop of its own, the misses of the cache overlap
		records[i] = s.Record(s.found[i].id)
	}
	for _, record := range records {
		prefetchAll(record[:min(len(record), headBytes)])
	}
}

// chargeInterval is the number of vectors between two calls of Charge.
const chargeInterval = 256

// compareHits orders hits best first, equal scores by id.
func compareHits(a, b Hit) int {
	return cmp.Or(cmp.Compare(b.Score, a.Score), cmp.Compare(a.ID, b.ID))
}
