package vector

import (
	"math"
	"math/bits"
)

// A rotation spreads every component over all others, so that the signs of a vector tell about the same amount whatever the
// data looks like. It is a fixed one for each size: some rounds of random signs, a transposition and Hadamard transforms.

// rotation is the plan for vectors of a size that is a multiple of step.
type rotation struct {
	rows, columns, rounds int
	norm                  float32
}

// minRounds is the minimum number of rounds; sizes with few rows need more until all components are mixed.
const minRounds = 3

func rotationOf(size int) rotation {
	r := rotation{rows: size & -size / 8, norm: 1}
	r.columns = size / r.rows
	for mixed := 1; mixed < size || r.rounds < minRounds; mixed *= r.rows {
		r.rounds++
	}
	r.norm = float32(math.Sqrt(math.Ldexp(1, -r.rounds*bits.TrailingZeros(uint(r.rows)))))
	return r
}

// apply rotates v. spare has the same length.
func (r rotation) apply(v, spare []float32) {
	from, to := v, spare
	for round := range r.rounds {
		r.transpose(to, from, uint64(round))
		for half := 1; half < r.rows; half *= 2 {
			n := half * r.columns
			for at := 0; at < len(to); at += 2 * n {
				butterfly(to[at:at+n], to[at+n:at+2*n])
			}
		}
		from, to = to, from
	}
	for i, f := range from {
		v[i] = float32(f * r.norm)
	}
}

// transpose writes the columns of from as rows, with random signs.
func (r rotation) transpose(to, from []float32, round uint64) {
	for row := 0; row < r.rows; row += band {
		for column := 0; column < r.columns; column += 64 {
			var flips [band]uint64
			for i := range flips {
				flips[i] = mix(round<<32 | uint64(row+i)<<16 | uint64(column))
			}
			turn(to[column*r.rows+row:], r.rows, from[row*r.columns+column:], r.columns, min(64, r.columns-column), &flips)
		}
	}
}

// mix is the finaliser of SplitMix64.
func mix(n uint64) uint64 {
	n += 0x9e3779b97f4a7c15
	n = (n ^ n>>30) * 0xbf58476d1ce4e5b9
	n = (n ^ n>>27) * 0x94d049bb133111eb
	return n ^ n>>31
}
