package gds

import (
	"cmp"
	"math"

	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

var twoLists = []fn.Param{{Name: "vector1", Types: fn.List}, {Name: "vector2", Types: fn.List}}

var similarityFunctions = []*fn.Function{
	ofVectors("cosine", "the cosine of the angle between two vectors", func(s *pairSums) float64 { return s.plain.correlation() }),
	ofVectors("euclideanDistance", "the distance between two vectors", func(s *pairSums) float64 { return math.Sqrt(s.squaredDistance) }),
	ofVectors("euclidean", "1 / (1 + the distance between two vectors)", func(s *pairSums) float64 { return 1 / (1 + math.Sqrt(s.squaredDistance)) }),
	ofVectors("pearson", "the correlation of two vectors; 0 if one is constant", func(s *pairSums) float64 {
		if r := s.centred.correlation(); !math.IsNaN(r) {
			return r
		}
		return 0
	}),
	ofItems("jaccard", "the share of their numbers that two lists have in common", func(n itemCounts) float64 {
		if n.a+n.b == 0 {
			return 1
		}
		return n.common / (n.a + n.b - n.common)
	}),
	ofItems("overlap", "the share of the shorter list's numbers that the other has too", func(n itemCounts) float64 { return n.distinct / max(1, min(n.a, n.b)) }),
}

// products has the scalar products of two vectors with each other and themselves.
type products struct{ ab, aa, bb float64 }

func (p *products) add(a, b float64) {
	p.ab += float64(a * b)
	p.aa += float64(a * a)
	p.bb += float64(b * b)
}

func (p *products) correlation() float64 { return p.ab / math.Sqrt(p.aa*p.bb) }

type pairSums struct {
	plain, centred  products
	squaredDistance float64
}

// eachNumber visits the elements of a list that are not null.
func eachNumber(c *fn.Context, list value.Value, visit func(value.Value)) error {
	for i := range list.Len() {
		if item := list.Item(i); fn.Number.Has(item.Kind()) {
			visit(item)
		} else if !item.IsNull() {
			return invalid("a similarity needs lists of numbers, found %s", item.Kind())
		}
		if err := c.Poll(i); err != nil {
			return err
		}
	}
	return nil
}

// coordinate returns a number, or 0 for null.
func coordinate(v value.Value) float64 {
	f, _ := v.Number()
	return f
}

func ofVectors(name, description string, result func(*pairSums) float64) *fn.Function {
	return function(fn.Function{Name: "gds.similarity." + name, Description: description, Result: fn.Float}, func(c *fn.Context, args []value.Value) (value.Value, error) {
		a, b := args[0], args[1]
		if a.Len() != b.Len() || a.Len() == 0 {
			return value.Null, invalid("the vectors must be non-empty and of the same size, found %d and %d numbers", a.Len(), b.Len())
		}
		var sumA, sumB float64
		err := cmp.Or(eachNumber(c, a, func(v value.Value) { sumA += coordinate(v) }), eachNumber(c, b, func(v value.Value) { sumB += coordinate(v) }))
		s := pairSums{}
		meanA := sumA / float64(a.Len())
		meanB := sumB / float64(a.Len())
		for i := 0; i < a.Len() && err == nil; i++ {
			x := coordinate(a.Item(i))
			y := coordinate(b.Item(i))
			s.plain.add(x, y)
			s.centred.add(x-meanA, y-meanB)
			s.squaredDistance += float64((x - y) * (x - y))
			err = c.Poll(i)
		}
		return value.Float(result(&s)), err
	}, twoLists...)
}

// itemCounts has the sizes of two lists without their nulls, and how many numbers they share, with and without repetitions.
type itemCounts struct{ a, b, common, distinct float64 }

// numberKey is equal for equal numbers of either kind.
type numberKey struct {
	bits  uint64
	whole bool
}

func keyOf(v value.Value) numberKey {
	if n, ok := v.Whole(); ok {
		return numberKey{uint64(n), true}
	}
	return numberKey{bits: math.Float64bits(v.Float())}
}

// countedItemBytes is the memory of a number in a growing map.
const countedItemBytes = 128

func ofItems(name, description string, result func(itemCounts) float64) *fn.Function {
	f := fn.Function{Name: "gds.similarity." + name, Description: description, Result: fn.Float, TakesNull: true}
	return function(f, func(c *fn.Context, args []value.Value) (value.Value, error) {
		if args[0].IsNull() || args[1].IsNull() {
			return value.Float(0), nil
		}
		a, b := args[0], args[1]
		if err := c.Charge(a.Len() * countedItemBytes); err != nil {
			return value.Null, err
		}
		type occurrences struct{ inA, matched uint32 }
		n := itemCounts{}
		seen := map[numberKey]occurrences{}
		err := eachNumber(c, a, func(v value.Value) { n.a, seen[keyOf(v)] = n.a+1, occurrences{inA: seen[keyOf(v)].inA + 1} })
		if err != nil {
			return value.Null, err
		}
		err = eachNumber(c, b, func(v value.Value) {
			n.b++
			if o := seen[keyOf(v)]; o.matched < o.inA {
				n.common, seen[keyOf(v)] = n.common+1, (occurrences{o.inA, o.matched + 1})
				if o.matched == 0 {
					n.distinct++
				}
			}
		})
		return value.Float(result(n)), err
	}, twoLists...)
}
