package algorithm

import (
	"errors"
	"fmt"
	"math"
)

// Errors in the data that an algorithm is given. They are returned wrapped; the errors of a Runner or a callback are returned as they are.
var (
	// ErrWeight matches every WeightError.
	ErrWeight = errors.New("invalid relationship weight")
	// ErrProperty matches every PropertyError.
	ErrProperty = errors.New("invalid node property")
	// ErrDirected says that the algorithm is defined only for undirected graphs.
	ErrDirected = errors.New("the algorithm needs an undirected graph")
	// ErrOverflow says that a sum, a count or an identifier is outside the range of its type.
	ErrOverflow = errors.New("numeric overflow")
)

// WeightError names the first edge whose weight the algorithm is not defined for.
type WeightError struct {
	Source, Target uint32
	Weight         float64
	// Want completes "it must be", as in "a positive finite number".
	Want string
}

func (e *WeightError) Error() string {
	return fmt.Sprintf("a relationship has the weight %v: it must be %s", e.Weight, e.Want)
}

// Unwrap returns ErrWeight.
func (e *WeightError) Unwrap() error { return ErrWeight }

// PropertyError names a node with a value that is not a finite number.
type PropertyError struct {
	Node uint32
	// Role is what the value is used as, such as "latitude".
	Role  string
	Value float64
}

func (e *PropertyError) Error() string {
	return fmt.Sprintf("a node has the %s %v: it must be a finite number", e.Role, e.Value)
}

// Unwrap returns ErrProperty.
func (e *PropertyError) Unwrap() error { return ErrProperty }

func overflow(what string) error { return fmt.Errorf("%w in %s", ErrOverflow, what) }

func finite(x float64) bool { return math.Abs(x) <= math.MaxFloat64 }

// weightRule is the range of weights that an algorithm accepts: the finite numbers from least upwards.
type weightRule struct {
	least float64
	want  string
}

var (
	finiteWeights      = weightRule{-math.MaxFloat64, "a finite number"}
	nonNegativeWeights = weightRule{0, "a finite number that is not negative"}
	positiveWeights    = weightRule{math.SmallestNonzeroFloat64, "a positive finite number"}
)

func (rule weightRule) check(m *meter, g *Graph) error {
	for s := whole(len(g.Weights)); m.next(&s); {
		for i, w := range g.Weights[s.lo:s.hi] {
			if !(w >= rule.least && w <= math.MaxFloat64) {
				e := uint32(s.lo + i)
				return &WeightError{Source: g.Source(e), Target: g.Targets[e], Weight: w, Want: rule.want}
			}
		}
	}
	return m.err
}

func checkFinite(m *meter, values []float64, role string) error {
	for u, x := range values {
		if !finite(x) {
			return &PropertyError{Node: uint32(u), Role: role, Value: x}
		}
		if m.spend(1) {
			break
		}
	}
	return m.err
}
