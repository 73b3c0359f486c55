//go:build !amd64

package vector

func dots(out []int32, q []int16, codes []int8) { dotsGo(out, q, codes) }

func scan(signs, table []byte, add *[slots]float32, factor *[slots]short, t *scanTerms) uint32 {
	return scanGo(signs, table, add, factor, t)
}

func butterfly(a, b []float32) { butterflyGo(a, b) }

func turn(to []float32, toStride int, from []float32, fromStride, count int, flips *[band]uint64) {
	turnGo(to, toStride, from, fromStride, count, flips)
}

func residueOf(signs []byte, codes []int8, scale float32, centre []int8, centreScale float32) residue {
	return residueGo(signs, codes, scale, centre, centreScale)
}

func accumulate(sum []float32, codes []int8, scale float32) { accumulateGo(sum, codes, scale) }

func greatest(v []float32) float32 { return greatestGo(v) }

func round(row []int8, v []float32, scale float32) rounding { return roundGo(row, v, scale) }

func addProducts(*[2]partial, []float32, []float32) int { return 0 }

func addDistance(*partial, []float32, []float32) int { return 0 }

func prefetchBlock(*block) {}

func prefetchCodes(*block) {}

func prefetchAll[T any]([]T) {}
