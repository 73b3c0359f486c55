package vector

import "math"

// code says how a row of 8-bit components stands for a rotated vector: component i is about scale times row[i].
type code struct {
	scale short
	error short  // an upper bound of the distance between the vector and what the row stands for
	norm  uint32 // the sum of the squares of the row
}

const (
	maxCode = 127
	// minScale keeps the arithmetic away from denormal numbers.
	minScale = 1e-30
	// maxComponent is what a larger component is taken for, so that squares stay finite. Such a vector has an infinite
	// error, so exact answers do not rely on its code.
	maxComponent = 1e15
	// preparedShare bounds what scaling, rotating and shifting a vector loses in rounding, as a share of its length: each of
	// up to 31 steps loses 2^-24 at most. summedShare does so for a length from the float32 sums of a residue.
	preparedShare = 3e-6
	summedShare   = 2e-5
)

// encode writes a prepared vector as a row of 8-bit components. The error is that of the row alone.
func encode(row []int8, v []float32) code {
	scale := shortAbove(max(greatest(v)/maxCode, minScale))
	r := round(row, v, scale.float())
	lost := math.Sqrt((r.lost[0] + r.lost[1]) + (r.lost[2] + r.lost[3]))
	return code{scale: scale, error: shortAbove(float32(lost)), norm: r.norm}
}

// square returns the squared length of what a row stands for.
func (c *code) square() float64 {
	s := float64(c.scale.float())
	return s * s * float64(c.norm)
}

// prepare brings a vector into the form that is coded, as the vector of the working memory: of length 1 for Cosine, with
// zeros up to the size, rotated, relative to the origin. It returns an upper bound of what is lost, infinite if a component was
// too large.
func (c Config) prepare(v, origin []float32, s *scratch) (lost float64) {
	factor, norm := 1.0, length(v)
	if c.Similarity == Cosine {
		factor = 1 / max(norm, math.SmallestNonzeroFloat32)
		norm = 1
	}
	lost = preparedShare * norm
	to := s.vector
	for i, f := range v {
		scaled := float32(float64(f) * factor)
		to[i] = scaled
		if scaled > maxComponent || scaled < -maxComponent {
			to[i] = max(-maxComponent, min(maxComponent, scaled))
			lost = math.Inf(1)
		}
	}
	clear(to[len(v):])
	rotationOf(len(to)).apply(to, s.spare)
	for i, f := range origin {
		to[i] -= f
	}
	return lost
}

// size returns the number of components of a row.
func (c Config) size() int { return (c.Dimensions + step - 1) / step * step }
