package vector

import (
	"unsafe"

	"golang.org/x/sys/cpu"
)

// vectorised reports whether the machine has the instructions that the assembly uses.
var vectorised = cpu.X86.HasAVX2

func dots(out []int32, q []int16, codes []int8) {
	if !vectorised {
		dotsGo(out, q, codes)
		return
	}
	if len(codes) < len(out)*len(q) {
		panic("vector: not enough rows")
	}
	dotsAVX2(&out[0], len(out), &q[0], len(q), &codes[0])
}

func scan(signs, table []byte, add *[slots]float32, factor *[slots]short, t *scanTerms) uint32 {
	if !vectorised {
		return scanGo(signs, table, add, factor, t)
	}
	if len(table) < len(signs) {
		panic("vector: the table is too short")
	}
	return scanAVX2(&signs[0], &table[0], len(signs), add, factor, t)
}

func butterfly(a, b []float32) {
	if !vectorised {
		butterflyGo(a, b)
		return
	}
	if len(a) != len(b) {
		panic("vector: halves differ")
	}
	butterflyAVX2(&a[0], &b[0], len(a))
}

func turn(to []float32, toStride int, from []float32, fromStride, count int, flips *[band]uint64) {
	if !vectorised {
		turnGo(to, toStride, from, fromStride, count, flips)
		return
	}
	if len(to) < (count-1)*toStride+band || len(from) < (band-1)*fromStride+count {
		panic("vector: a band reaches beyond its matrix")
	}
	turnAVX2(&to[0], toStride, &from[0], fromStride, count, flips)
}

func residueOf(signs []byte, codes []int8, scale float32, centre []int8, centreScale float32) residue {
	if !vectorised {
		return residueGo(signs, codes, scale, centre, centreScale)
	}
	if len(signs)*8 < len(codes) || len(centre) < len(codes) {
		panic("vector: the centre or the signs are too short")
	}
	var r residue
	residueAVX2(&r, &signs[0], &codes[0], len(codes), scale, &centre[0], centreScale)
	return r
}

func accumulate(sum []float32, codes []int8, scale float32) {
	if !vectorised {
		accumulateGo(sum, codes, scale)
		return
	}
	if len(sum) < len(codes) {
		panic("vector: the sum is too short")
	}
	accumulateAVX2(&sum[0], &codes[0], len(codes), scale)
}

func greatest(v []float32) float32 {
	if !vectorised {
		return greatestGo(v)
	}
	return greatestAVX2(&v[0], len(v))
}

func round(row []int8, v []float32, scale float32) rounding {
	if !vectorised {
		return roundGo(row, v, scale)
	}
	if len(row) < len(v) {
		panic("vector: the row is too short")
	}
	var r rounding
	roundAVX2(&r, &row[0], &v[0], len(v), scale)
	return r
}

//go:noescape
func greatestAVX2(v *float32, length int) float32

//go:noescape
func roundAVX2(r *rounding, row *int8, v *float32, length int, scale float32)

//go:noescape
func dotsAVX2(out *int32, rows int, q *int16, length int, codes *int8)

//go:noescape
func scanAVX2(signs, table *byte, length int, add *[slots]float32, factor *[slots]short, t *scanTerms) uint32

//go:noescape
func butterflyAVX2(a, b *float32, length int)

//go:noescape
func turnAVX2(to *float32, toStride int, from *float32, fromStride, count int, flips *[band]uint64)

//go:noescape
func residueAVX2(r *residue, signs *byte, codes *int8, length int, scale float32, centre *int8, centreScale float32)

//go:noescape
func accumulateAVX2(sum *float32, codes *int8, length int, scale float32)

// addProducts adds the products of as many whole rounds of lanes as there are, and returns how many components they have.
func addProducts(sums *[2]partial, a, b []float32) int {
	whole := len(a) &^ (lanes - 1)
	if !vectorised || whole == 0 {
		return 0
	}
	productsAVX2(sums, &a[0], &b[0], whole)
	return whole
}

func addDistance(sums *partial, a, b []float32) int {
	whole := len(a) &^ (lanes - 1)
	if !vectorised || whole == 0 {
		return 0
	}
	distanceAVX2(sums, &a[0], &b[0], whole)
	return whole
}

//go:noescape
func productsAVX2(sums *[2]partial, a, b *float32, length int)

//go:noescape
func distanceAVX2(sums *partial, a, b *float32, length int)

// prefetchBlock has the fields of a block that scan needs brought into the cache, prefetchSigns its signs, and prefetchRow a
// row.
func prefetchBlock(b *block) { prefetch(unsafe.Pointer(b), int(unsafe.Offsetof(b.low))) }

func prefetchCodes(b *block) {
	prefetch(unsafe.Pointer(&b.low), int(unsafe.Sizeof(*b)-unsafe.Offsetof(b.low)))
}

func prefetchAll[T any](items []T) {
	prefetch(unsafe.Pointer(unsafe.SliceData(items)), len(items)*int(unsafe.Sizeof(items[0])))
}

//go:noescape
func prefetch(p unsafe.Pointer, length int)
