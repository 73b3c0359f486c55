package vector

import "math"

// The kernels below are the inner loops. Each has a version in plain Go here, which defines its result, and one with vector
// instructions where the machine has them. Lengths are multiples of step. Sums of floats have eight partial sums, which
// reduce adds up, and no product is fused with a sum: both versions give the same bits.

// step is the number of components that a kernel takes at once.
const step = 32

// dotsGo sets out[i] to the inner product of q and row i of codes. The caller sees to it that no sum overflows.
func dotsGo(out []int32, q []int16, codes []int8) {
	for i := range out {
		row := codes[i*len(q):][:len(q)]
		sum := int32(0)
		for j, c := range row {
			sum += int32(q[j]) * int32(c)
		}
		out[i] = sum
	}
}

// scanTerms turns what a table says of a vector's signs into an estimate of its squared distance:
// base + add - (offset + slope * sum) * factor.
type scanTerms struct{ slope, offset, base, limit float32 }

// scanGo returns the slots of a block whose estimate is below the limit, as bits. signs has a line of 32 bytes for eight
// components: the low nibbles of its first half are the first four components of slots 0 to 15, the high nibbles those of
// slots 16 to 31, and the second half has the other four components. table has 16 entries of at most 63 for each four
// components.
func scanGo(signs, table []byte, add *[slots]float32, factor *[slots]short, t *scanTerms) uint32 {
	var sums [slots]uint16
	for at := 0; at < len(signs); at += slots / 2 {
		entries := table[at:][:16]
		for j, both := range signs[at:][:slots/2] {
			sums[j] += uint16(entries[both&15])
			sums[j+slots/2] += uint16(entries[both>>4])
		}
	}
	found := uint32(0)
	for j, sum := range sums {
		product := float32(float32(float32(t.slope*float32(sum))+t.offset) * factor[j].float())
		if float32(t.base+add[j])-product < t.limit {
			found |= 1 << j
		}
	}
	return found
}

// butterflyGo replaces a and b by their sum and difference.
func butterflyGo(a, b []float32) {
	b = b[:len(a)]
	for i, x := range a {
		y := b[i]
		a[i], b[i] = x+y, x-y
	}
}

// band is the number of rows that turn takes.
const band = 4

// turnGo writes count columns of a band of rows as rows, and changes the signs that flips has bits for. count is a multiple of
// 8 up to 64; the strides are the lengths of whole rows.
func turnGo(to []float32, toStride int, from []float32, fromStride, count int, flips *[band]uint64) {
	for row, flip := range flips {
		for column, f := range from[row*fromStride:][:count] {
			to[column*toStride+row] = math.Float32frombits(math.Float32bits(f) ^ uint32(flip>>column)<<31)
		}
	}
}

// residue is what residueOf tells of the difference r between a vector and its centre c.
type residue struct {
	absolute float32 // the sum of |r|
	square   float32 // the sum of r²
	centre   float32 // the sum of c with the signs of r
}

// residueGo computes a residue and writes the signs of r as bits, 1 for a negative one.
func residueGo(signs []byte, codes []int8, scale float32, centre []int8, centreScale float32) residue {
	var absolute, square, along [8]float32
	for i, c := range codes {
		middle := float32(centreScale * float32(centre[i]))
		r := float32(scale*float32(c)) - middle
		negative := math.Float32bits(r) >> 31
		signs[i/8] = signs[i/8]&^(1<<(i%8)) | byte(negative<<(i%8))
		absolute[i%8] += math.Float32frombits(math.Float32bits(r) &^ (1 << 31))
		square[i%8] += float32(r * r)
		along[i%8] += math.Float32frombits(math.Float32bits(middle) ^ negative<<31)
	}
	return residue{reduce(&absolute), reduce(&square), reduce(&along)}
}

func reduce(p *[8]float32) float32 {
	return ((p[0] + p[4]) + (p[2] + p[6])) + ((p[1] + p[5]) + (p[3] + p[7]))
}

// accumulateGo adds a vector to sum.
func accumulateGo(sum []float32, codes []int8, scale float32) {
	sum = sum[:len(codes)]
	for i, c := range codes {
		sum[i] += float32(scale * float32(c))
	}
}

// greatestGo returns the greatest absolute value of a component.
func greatestGo(v []float32) float32 {
	top := float32(0)
	for _, f := range v {
		top = max(top, math.Float32frombits(math.Float32bits(f)&^(1<<31)))
	}
	return top
}

// rounding is what round tells of a row.
type rounding struct {
	lost [4]float64 // partial sums of the squares of what rounding takes away
	norm uint32     // the sum of the squares of the row
}

// roundGo divides v by scale and rounds it to a row. No quotient exceeds maxCode.
func roundGo(row []int8, v []float32, scale float32) rounding {
	var r rounding
	for i, f := range v {
		n := int32(math.RoundToEven(float64(f / scale)))
		row[i] = int8(n)
		r.norm += uint32(n * n)
		d := float64(f - float32(scale*float32(n)))
		r.lost[i%4] += d * d
	}
	return r
}
