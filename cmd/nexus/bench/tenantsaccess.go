package bench

import "slices"

// Access says which tenant gets each request.
type Access string

const (
	// Uniform gives each request to the next tenant in turn.
	Uniform Access = "uniform"
	// Zipf gives the tenant of rank k a share of the requests in proportion to 1/k.
	Zipf Access = "zipf"
)

// chooser returns a function from the number of a request to the index of its tenant. It is safe for concurrent use.
func (a Access) chooser(tenants int) func(number uint64) int {
	if a == Uniform {
		return func(number uint64) int { return int(number % uint64(tenants)) }
	}
	cumulative := make([]float64, tenants)
	total := 0.0
	for i := range cumulative {
		total += 1 / float64(i+1)
		cumulative[i] = total
	}
	return func(number uint64) int {
		index, _ := slices.BinarySearch(cumulative, fraction(number)*total)
		return index
	}
}

// fraction hashes a number to [0, 1) with SplitMix64, so that every run sends the same sequence.
func fraction(number uint64) float64 {
	x := (number + 1) * 0x9e3779b97f4a7c15
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return float64((x^x>>31)>>11) / (1 << 53)
}
