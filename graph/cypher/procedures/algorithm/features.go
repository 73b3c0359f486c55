package algorithm

import (
	"cmp"
	"math"
)

// Feature is a property by which KNN compares nodes. Similarities are from 0 to 1: Cosine and Pearson are (1 + x) / 2, and Euclidean
// is 1 / (1 + distance). One that is not defined, as for a vector of zeros or with NaN, is 0.
type Feature struct {
	Metric Metric
	// The values of node u are at Offsets[u] up to Offsets[u+1]: in Items for Jaccard and Overlap, and otherwise in Vectors, where all
	// nodes have equally many. KNN sorts each node's items.
	Offsets []int
	Items   []int64
	Vectors []float64
}

// measure is a Feature with the mean and the length of each vector, where its metric needs them.
type measure struct {
	Feature
	means, lengths []float64
}

const measureBytes = 2 * 8 // for each node

func newMeasure(m *meter, f Feature) measure {
	n := len(f.Offsets) - 1
	x := measure{f, make([]float64, n), make([]float64, n)}
	for u := uint32(0); int(u) < n && !m.spend(1); u++ {
		switch f.Metric {
		case Jaccard, Overlap:
			sortAll(m, x.items(u), cmp.Less[int64])
		case Cosine, Pearson:
			vector := x.vector(u)
			for i := 0; f.Metric == Pearson && i < len(vector) && !m.spend(1); i++ {
				x.means[u] += (vector[i] - x.means[u]) / float64(i+1)
			}
			x.lengths[u] = math.Sqrt(x.product(m, u, u))
		}
	}
	return x
}

func (x *measure) items(u uint32) []int64 { return x.Items[x.Offsets[u]:x.Offsets[u+1]] }

func (x *measure) vector(u uint32) []float64 { return x.Vectors[x.Offsets[u]:x.Offsets[u+1]] }

func (x *measure) similarity(m *meter, u, v uint32) float64 {
	var score float64
	switch x.Metric {
	case Jaccard, Overlap:
		a, b := x.items(u), x.items(v)
		if common := commonItems(m, a, b); common > 0 {
			score = x.Metric.score(float64(common), float64(len(a)), float64(len(b)))
		}
	case Euclidean:
		score = 1 / (1 + math.Sqrt(squaredDistance(m, x.vector(u), x.vector(v))))
	default:
		score = (1 + x.product(m, u, v)/(x.lengths[u]*x.lengths[v])) / 2
	}
	if !finite(score) {
		return 0
	}
	return min(max(score, 0), 1)
}

// product is the scalar product of two vectors less their means.
func (x *measure) product(m *meter, u, v uint32) (sum float64) {
	a, b := x.vector(u), x.vector(v)
	if x.Metric == Cosine {
		return dot(m, a, b)
	}
	for s, meanA, meanB := whole(len(a)), x.means[u], x.means[v]; m.next(&s); {
		for i := s.lo; i < s.hi; i++ {
			sum += float64((a[i] - meanA) * (b[i] - meanB))
		}
	}
	return sum
}

// dot keeps four sums, so that an addition does not wait for the one before it.
func dot(m *meter, a, b []float64) float64 {
	var s0, s1, s2, s3 float64
	for s := whole(len(a)); m.next(&s); {
		x, y := a[s.lo:s.hi], b[s.lo:s.hi]
		for ; len(x) >= 4 && len(y) >= 4; x, y = x[4:], y[4:] {
			s0 += float64(x[0] * y[0])
			s1 += float64(x[1] * y[1])
			s2 += float64(x[2] * y[2])
			s3 += float64(x[3] * y[3])
		}
		for i := range x {
			s0 += float64(x[i] * y[i])
		}
	}
	return s0 + s1 + s2 + s3
}

func squaredDistance(m *meter, a, b []float64) (sum float64) {
	for s := whole(len(a)); m.next(&s); {
		for i := s.lo; i < s.hi; i++ {
			sum += float64((a[i] - b[i]) * (a[i] - b[i]))
		}
	}
	return sum
}

// commonItems counts the items that two sorted lists share.
func commonItems(m *meter, a, b []int64) (common int) {
	for len(a) > 0 && len(b) > 0 && !m.spend(1) {
		switch {
		case a[0] < b[0]:
			a = a[1:]
		case a[0] > b[0]:
			b = b[1:]
		default:
			a = a[1:]
			b = b[1:]
			common++
		}
	}
	return common
}
