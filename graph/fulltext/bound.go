package fulltext

import "math"

// bound limits what postings can score. It has the smallest length for the frequencies 1, 2 and 3, and for all higher ones
// together, and the highest frequency. The length 0 says that there are none.
type bound struct {
	lengths   [4]uint16
	frequency uint32
}

func (b *bound) add(frequency, length uint32) {
	if frequency == 0 {
		return
	}
	b.frequency = max(b.frequency, frequency)
	shortest := &b.lengths[min(frequency, 4)-1]
	if short := uint16(min(length, math.MaxUint16)); *shortest == 0 || short < *shortest {
		*shortest = short
	}
}

// include widens the bound to the postings of another.
func (b *bound) include(other bound) {
	b.frequency = max(b.frequency, other.frequency)
	for i, length := range other.lengths {
		if length > 0 && (b.lengths[i] == 0 || length < b.lengths[i]) {
			b.lengths[i] = length
		}
	}
}

// restsOn reports whether the bound may be tighter without one of its postings.
func (b *bound) restsOn(frequency, length uint32) bool {
	// Below 4, the highest frequency goes only with the last posting of its kind, which is then also the shortest.
	return frequency > 0 && (b.lengths[min(frequency, 4)-1] == uint16(min(length, math.MaxUint16)) || frequency >= 4 && frequency == b.frequency)
}

// most returns the highest score that a posting within the bound can have.
func (w *weight) most(b *bound) float64 {
	most := 0.0
	for i, length := range b.lengths {
		frequency := float64(i + 1)
		if i == len(b.lengths)-1 {
			frequency = float64(b.frequency)
		}
		if length > 0 {
			most = max(most, w.score(frequency, uint32(length)))
		}
	}
	return most * slack
}

// slack covers rounding: scores and their limits are not always added up in the same order.
const slack = 1 + 1e-9
