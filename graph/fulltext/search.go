package fulltext

import (
	"cmp"
	"slices"
)

// Hit is an entity that a query matches.
type Hit struct {
	ID    uint64
	Score float64
}

const hitBytes = 16

// search is one run of a query.
type search struct {
	index *Index
	meter meter
}

// Search returns the hits of a query: the best first, and equal ones by their ids. It
// returns at most limit (0: all). charge is told the bytes that the search is about to take, and is called with 0 while it
// runs; its error ends the search. It may be nil.
func (x *Index) Search(q *Query, limit int, charge func(bytes int) error) ([]Hit, error) {
	s := &search{index: x, meter: meter{charge: charge}}
	best := top{meter: &s.meter, most: max(limit, 0)}
	s.collect(q.root.scorer(s, 1), &best)
	if s.meter.err != nil {
		return nil, s.meter.err
	}
	hits := best.hits
	slices.SortFunc(hits, better)
	return hits, nil
}

// collect adds all hits that can be among the best ones.
func (s *search) collect(found scorer, best *top) {
	if w, ok := found.(*wordScorer); ok {
		found = newWordsScorer([]*wordScorer{w})
	}
	most := found.most()
	for id := found.seek(0); id != end && s.meter.err == nil; id = found.seek(id + 1) {
		if !best.add(Hit{id, found.score()}) {
			continue
		}
		least := best.hits[0].Score
		if least >= most {
			return
		}
		if c, ok := found.(competitor); ok {
			c.compete(least)
		}
	}
}

// better orders hits, the best first.
func better(a, b Hit) int { return cmp.Or(cmp.Compare(b.Score, a.Score), cmp.Compare(a.ID, b.ID)) }

// top keeps the best hits. They are added by rising ids.
type top struct {
	meter *meter
	most  int   // 0: all
	hits  []Hit // a heap with the worst hit first, once there are as many as most
}

// add adds a hit. It returns true if that changes the score that others have to exceed: the one of hits[0].
func (t *top) add(h Hit) bool {
	if t.most == 0 || len(t.hits) < t.most {
		if len(t.hits) == cap(t.hits) {
			more := max(len(t.hits), 16)
			if !t.meter.take(more * hitBytes) {
				return false
			}
			t.hits = slices.Grow(t.hits, more)
		}
		t.hits = append(t.hits, h)
		if len(t.hits) != t.most {
			return false
		}
		for i := t.most/2 - 1; i >= 0; i-- {
			t.sink(i)
		}
		return true
	}
	if h.Score <= t.hits[0].Score {
		return false
	}
	t.hits[0] = h
	t.sink(0)
	return true
}

// sink moves a hit down the heap to its place.
func (t *top) sink(i int) {
	for {
		worst := i
		for child := 2*i + 1; child <= 2*i+2 && child < len(t.hits); child++ {
			if better(t.hits[child], t.hits[worst]) > 0 {
				worst = child
			}
		}
		if worst == i {
			return
		}
		t.hits[i], t.hits[worst] = t.hits[worst], t.hits[i]
		i = worst
	}
}
