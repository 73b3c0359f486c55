package vector

import (
	"math/rand/v2"
	"slices"
	"testing"
)

// TestKernels_VectorInstructionsChangeNothing compares each kernel with its version in plain Go, on random input of every
// length.
func TestKernels_VectorInstructionsChangeNothing(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	bytes := func(n int, below int32) []byte {
		all := make([]byte, n)
		for i := range all {
			all[i] = byte(random.Int32N(below))
		}
		return all
	}
	codes := func(n int) []int8 {
		all := make([]int8, n)
		for i := range all {
			all[i] = int8(random.IntN(2*maxCode+1) - maxCode)
		}
		return all
	}
	for size := step; size <= MaxDimensions; size += step {
		q, rows := make([]int16, size), codes(11*size) // two rounds of four, and three more
		for i := range q {
			q[i] = int16(random.IntN(8000) - 4000)
		}
		var got, want [11]int32
		dots(got[:], q, rows)
		dotsGo(want[:], q, rows)
		if got != want {
			t.Fatalf("dots of %d: got %v, want %v", size, got, want)
		}

		count, flips := 8+size/step%8*8, [band]uint64{random.Uint64(), random.Uint64(), random.Uint64(), random.Uint64()}
		matrix, turned, plain := randomVector(random, band*72), make([]float32, count*8), make([]float32, count*8)
		turn(turned, 8, matrix, 72, count, &flips)
		turnGo(plain, 8, matrix, 72, count, &flips)
		if !slices.Equal(turned, plain) {
			t.Fatalf("turn of %d: got %v, want %v", count, turned, plain)
		}

		signs, table := bytes(size*slots/8, 256), bytes(size*slots/8, 64)
		terms := scanTerms{-0.01, 1, 2, 2}
		var add [slots]float32
		var factor [slots]short
		for i := range add {
			add[i], factor[i] = random.Float32(), shortNear(random.Float32())
		}
		if got, want := scan(signs, table, &add, &factor, &terms), scanGo(signs, table, &add, &factor, &terms); got != want {
			t.Fatalf("scan of %d: got %b, want %b", size, got, want)
		}

		gotSigns, wantSigns := make([]byte, size/8), make([]byte, size/8)
		gotResidue := residueOf(gotSigns, rows[:size], 0.3, rows[size:2*size], 0.7)
		wantResidue := residueGo(wantSigns, rows[:size], 0.3, rows[size:2*size], 0.7)
		if gotResidue != wantResidue || !slices.Equal(gotSigns, wantSigns) {
			t.Fatalf("residue of %d: got %v, want %v", size, gotResidue, wantResidue)
		}

		v := randomVector(random, size)
		w := slices.Clone(v)
		accumulate(v, rows[:size], 0.1)
		accumulateGo(w, rows[:size], 0.1)
		butterfly(v[:size/2], v[size/2:])
		butterflyGo(w[:size/2], w[size/2:])
		if !slices.Equal(v, w) {
			t.Fatalf("sums of %d differ", size)
		}

		if got, want := greatest(v), greatestGo(v); got != want {
			t.Fatalf("greatest of %d: got %v, want %v", size, got, want)
		}
		gotRow, wantRow, scale := make([]int8, size), make([]int8, size), greatestGo(v)/maxCode
		if got, want := round(gotRow, v, scale), roundGo(wantRow, v, scale); got != want || !slices.Equal(gotRow, wantRow) {
			t.Fatalf("rounding of %d: got %v, want %v", size, got, want)
		}
	}
}

func TestExactKernels_VectorInstructionsChangeNothing(t *testing.T) {
	random := rand.New(rand.NewPCG(3, 4))
	for n := 1; n <= MaxDimensions; n += 1 + n/100 {
		a, b := randomVector(random, n), randomVector(random, n)
		var sums [2]partial
		addProductsGo(&sums, a, b)
		if ab, bb := products(a, b); ab != sums[0].sum() || bb != sums[1].sum() {
			t.Fatalf("products of %d: got %v and %v, want %v and %v", n, ab, bb, sums[0][0], sums[1][0])
		}
		var distance partial
		addDistanceGo(&distance, a, b)
		if got, want := squaredDistance(a, b), distance.sum(); got != want {
			t.Fatalf("distance of %d: got %v, want %v", n, got, want)
		}
	}
}
