package vector

// The kernels for exact scores take float32 of any length and add up in float64, in sixteen partial sums. Products of two
// float32 are exact there, so fusing them with a sum changes nothing.

const lanes = 16

type partial [lanes]float64

func (p *partial) sum() float64 {
	for half := lanes / 2; half > 0; half /= 2 {
		for i := range half {
			p[i] += p[i+half]
		}
	}
	return p[0]
}

// products returns the inner product of a and b, and that of b with itself.
func products(a, b []float32) (ab, bb float64) {
	var sums [2]partial
	b = b[:len(a)]
	done := addProducts(&sums, a, b)
	addProductsGo(&sums, a[done:], b[done:])
	return sums[0].sum(), sums[1].sum()
}

func addProductsGo(sums *[2]partial, a, b []float32) {
	for i, f := range a {
		x := float64(f)
		y := float64(b[i])
		sums[0][i%lanes] += x * y
		sums[1][i%lanes] += y * y
	}
}

// squaredDistance returns the squared distance between a and b.
func squaredDistance(a, b []float32) float64 {
	var sums partial
	b = b[:len(a)]
	done := addDistance(&sums, a, b)
	addDistanceGo(&sums, a[done:], b[done:])
	return sums.sum()
}

func addDistanceGo(sums *partial, a, b []float32) {
	for i, f := range a {
		d := float64(f) - float64(b[i])
		sums[i%lanes] += float64(d * d)
	}
}
