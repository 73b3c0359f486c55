package vector

import (
	"errors"
	"fmt"
	"math"
)

// Fetch appends the exact components of an entity's vector to dst.
type Fetch func(id uint64, dst []float32) []float32

// Hit is an entity that was found, with its exact score.
type Hit struct {
	ID    uint64
	Score float64
}

// Query says what to search for.
type Query struct {
	Vector []float32 // finite components, for Cosine not all zero
	K      int       // the number of hits, at least 1
	// Keep says which entities may be returned; nil stands for all. With it the search goes on until K are found or
	// nothing is left.
	Keep  func(id uint64) bool
	Fetch Fetch
	// Record returns the memory that Fetch will read, so that it can be loaded for many entities at once. It may be nil.
	Record func(id uint64) []byte
	// Charge is told of memory before it is taken, and called with 0 from time to time. Its error ends the search. It may
	// be nil.
	Charge func(bytes int) error
	Exact  bool // whether the answer has to be exact whatever it costs
}

// check returns an error if the query cannot be answered.
func (q *Query) check(c Config) error {
	if q.K < 1 {
		return fmt.Errorf("vector: a search needs at least 1 result, found %d", q.K)
	}
	if len(q.Vector) != c.Dimensions {
		return fmt.Errorf("vector: the index has %d dimensions, the vector that is searched for has %d", c.Dimensions, len(q.Vector))
	}
	zero := true
	for i, f := range q.Vector {
		if math.IsNaN(float64(f)) || math.IsInf(float64(f), 0) {
			return fmt.Errorf("vector: component %d of the vector that is searched for is not finite", i)
		}
		zero = zero && f == 0
	}
	if zero && c.Similarity == Cosine {
		return errors.New("vector: the vector that is searched for is all zero and has no direction to compare")
	}
	return nil
}

func (q *Query) charge(bytes int) error {
	if q.Charge == nil {
		return nil
	}
	return q.Charge(bytes)
}
