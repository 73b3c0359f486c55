package bench

import (
	"cmp"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
)

const (
	queries = 200 // of each kind
	nearest = 10  // hits of each search
)

// vectorSet is vectors in clusters, as embeddings are, with queries near them.
type vectorSet struct {
	vectors, queries [][]float32
}

// newVectorSet makes count vectors in one cluster for every 200, with unit length.
func newVectorSet(count, dimensions int) *vectorSet {
	random := rand.New(rand.NewPCG(21, uint64(dimensions)))
	centres := make([][]float32, max(1, count/200))
	for i := range centres {
		centres[i] = near(random, make([]float32, dimensions), 1)
	}
	s := &vectorSet{}
	for range count {
		s.vectors = append(s.vectors, near(random, centres[random.IntN(len(centres))], 0.6))
	}
	for range queries {
		q := near(random, centres[random.IntN(len(centres))], 0.6)
		s.queries = append(s.queries, q)
	}
	return s
}

// near returns a vector of about unit length around a centre.
func near(random *rand.Rand, centre []float32, spread float64) []float32 {
	v := make([]float32, len(centre))
	length := 0.0
	for i, c := range centre {
		x := float64(c) + random.NormFloat64()*spread/math.Sqrt(float64(len(centre)))
		v[i] = float32(x)
		length += x * x
	}
	for i := range v { // four decimals, which keeps them short where they travel as text
		v[i] = float32(math.Round(float64(v[i])/math.Sqrt(length)*1e4) / 1e4)
	}
	return v
}

func (s *vectorSet) exact(q []float32) []int {
	type hit struct {
		at  int
		dot float32
	}
	hits := make([]hit, len(s.vectors))
	for i, v := range s.vectors {
		hits[i].at = i
		for k := range v {
			hits[i].dot += v[k] * q[k]
		}
	}
	slices.SortFunc(hits, func(a, b hit) int { return cmp.Compare(b.dot, a.dot) })
	best := make([]int, min(nearest, len(hits)))
	for i := range best {
		best[i] = hits[i].at
	}
	return best
}

// newTexts makes texts of 20 to 60 words, as frequent as in a language, and queries of two of them.
func newTexts(count int) (texts, sought []string) {
	random := rand.New(rand.NewPCG(21, 3))
	frequent := rand.NewZipf(random, 1.1, 8, 50_000)
	word := func() string { return spell(frequent.Uint64()) }
	for range count {
		words := make([]string, 20+random.IntN(41))
		for i := range words {
			words[i] = word()
		}
		texts = append(texts, strings.Join(words, " "))
	}
	for range queries {
		sought = append(sought, word()+" "+word())
	}
	return texts, sought
}

// spell writes a number as a word that can be spoken.
func spell(n uint64) string {
	const consonants, vowels = "bdfgklmnprstvz", "aeiou"
	var b strings.Builder
	for n += 100; n > 0; n /= uint64(len(consonants) * len(vowels)) {
		at := n % uint64(len(consonants)*len(vowels))
		b.WriteByte(consonants[at/uint64(len(vowels))])
		b.WriteByte(vowels[at%uint64(len(vowels))])
	}
	return b.String()
}
