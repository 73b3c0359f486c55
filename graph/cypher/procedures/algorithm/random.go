package algorithm

import "math/bits"

// random is the SplitMix64 generator. Results depend on its exact sequence, so it is not taken from a library that may change,
// and a stream of it costs nothing to create for each node.
type random uint64

// newRandom returns one of the independent streams of a seed.
func newRandom(seed int64, stream uint64) random {
	r := random(seed)
	r = random(r.next() ^ stream)
	return random(r.next())
}

func (r *random) next() uint64 {
	*r += 0x9e3779b97f4a7c15
	z := uint64(*r)
	z = (z ^ z>>30) * 0xbf58476d1ce4e5b9
	z = (z ^ z>>27) * 0x94d049bb133111eb
	return z ^ z>>31
}

// below returns a number from 0 up to n.
func (r *random) below(n int) int {
	hi, _ := bits.Mul64(r.next(), uint64(n))
	return int(hi)
}

// unit returns a number above 0 and at most 1.
func (r *random) unit() float64 { return float64(r.next()>>11+1) / (1 << 53) }

// permutation fills order with its indexes in random order.
func (r *random) permutation(m *meter, order []uint32) {
	for i := 0; i < len(order) && !m.spend(2); i++ {
		j := r.below(i + 1)
		order[i] = order[j]
		order[j] = uint32(i)
	}
}
