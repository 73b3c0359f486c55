package vector

import (
	"encoding/binary"
	"math"
)

// target is a query's vector in the forms that the kernels take.
type target struct {
	wide   []int16 // component i is about scale times wide[i]
	scale  float64
	square float64 // the squared length of what wide stands for
	error  float64 // an upper bound of the distance between the vector and what wide stands for

	table []byte  // for each four components and their signs, how much of the length the wrong signs take away
	unit  float64 // the length that an entry of 1 stands for
	sum   int     // what all components together are worth
}

// maxWide keeps a product with a component of a row small enough for dots.
const maxWide = math.MaxInt16

// targetOf prepares a query's vector in the working memory.
func (c Config) targetOf(v, origin []float32, s *scratch) target {
	lost := c.prepare(v, origin, s)
	most := float64(greatest(s.vector))
	square := 0.0
	for _, f := range s.vector {
		square += float64(f) * float64(f)
	}
	length := math.Sqrt(square)
	most = max(most, minScale)
	// By the Cauchy-Schwarz inequality no partial sum of dots exceeds the product of the lengths.
	longest := math.MaxInt32 / (maxCode * math.Sqrt(float64(len(s.vector))))
	t := target{wide: s.wide, table: s.table, scale: max(most/maxWide, length*1.01/longest)}
	sum := int64(0)
	for i, f := range s.vector {
		n := int64(math.RoundToEven(float64(f) / t.scale))
		t.wide[i] = int16(n)
		sum += n * n
	}
	t.square = t.scale * t.scale * float64(sum)
	t.error = float64(t.scale*math.Sqrt(float64(len(s.vector)))) + lost
	t.tabulate(s.vector, most)
	return t
}

// patterns has, for each of four components, a byte of 1 for every combination of signs in which it is negative: those of
// the combinations 0 to 7 and 8 to 15.
var patterns = [4][2]uint64{
	{0x0100010001000100, 0x0100010001000100},
	{0x0101000001010000, 0x0101000001010000},
	{0x0101010100000000, 0x0101010100000000},
	{0, 0x0101010101010101},
}

// maxEntry is the maximum of a component in the table: four of them make 60, as scan needs it.
const maxEntry = 15

// tabulate fills the table that scan reads.
func (t *target) tabulate(v []float32, most float64) {
	t.unit, t.sum = most/maxEntry, 0
	for i := 0; i < len(v); i += 4 {
		var low, high uint64
		for j, f := range v[i : i+4] {
			worth := uint64(math.Abs(float64(f))/t.unit + 0.5)
			t.sum += int(worth)
			negative := uint64(math.Float32bits(f)>>31) * 0x0101010101010101
			low += worth * (patterns[j][0] ^ negative)
			high += worth * (patterns[j][1] ^ negative)
		}
		binary.LittleEndian.PutUint64(t.table[i*4:], low)
		binary.LittleEndian.PutUint64(t.table[i*4+8:], high)
	}
}

// distance returns the squared distance between the target and what a row stands for.
func (t *target) distance(c *code, product int32) float64 {
	return max(0, t.square+c.square()-float64(2*t.scale*float64(c.scale.float())*float64(product)))
}
