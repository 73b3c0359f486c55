package vector

import (
	"fmt"
	"testing"
)

// BenchmarkSearch finds the ten nearest of clustered vectors. Up to 10 240 vectors of 768 numbers the answer is exact.
func BenchmarkSearch(b *testing.B) {
	for _, size := range []struct{ n, dimensions int }{{10_000, 768}, {100_000, 128}, {100_000, 768}} {
		b.Run(fmt.Sprintf("%d_of_%d", size.n, size.dimensions), func(b *testing.B) {
			data := newClusters(1, size.dimensions, 200)
			x, all := filled(Config{Dimensions: size.dimensions, Quantized: true}, size.n, data.next)
			queries := make([][]float32, 256)
			for i := range queries {
				queries[i] = data.next()
			}
			b.ReportAllocs()
			for i := 0; b.Loop(); i++ {
				if _, err := x.Search(Query{Vector: queries[i%len(queries)], K: 10, Fetch: all.fetch}); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}

// BenchmarkSet adds vectors to an index that grows to 50 000, all to one version or each to its own.
func BenchmarkSet(b *testing.B) {
	const n = 50_000
	for _, dimensions := range []int{128, 768} {
		data := newClusters(1, dimensions, 200)
		vectors := make([][]float32, n)
		for i := range vectors {
			vectors[i] = data.next()
		}
		for name, version := range map[string]uint64{"one_version": 0, "a_version_each": 1} {
			b.Run(fmt.Sprintf("%d/%s", dimensions, name), func(b *testing.B) {
				var x Index
				b.ReportAllocs()
				for i := 0; b.Loop(); i++ {
					if i%n == 0 {
						x = New(Config{Dimensions: dimensions})
					}
					x.Set(uint64(i), vectors[i%n], 1+uint64(i)*version)
				}
			})
		}
	}
}
