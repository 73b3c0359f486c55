package fulltext

import "math"

// The parameters of BM25, as Lucene sets them.
const (
	saturation    = 1.2  // k1
	normalisation = 0.75 // b
)

// weight scores the occurrences of a word in a field.
type weight struct {
	factor       float64 // the boost times the rarity of the word
	base, growth float64 // k1 × (1 - b + b × length / average length) = base + growth × length
}

// rarity returns the inverse document frequency of a word that count entities have.
func (f *field) rarity(count uint64) float64 {
	with := float64(count)
	all := float64(f.entities.count)
	return math.Log(1 + (all-with+0.5)/(with+0.5))
}

func (f *field) weigh(factor float64) weight {
	average := float64(f.length) / float64(f.entities.count)
	return weight{factor, saturation * (1 - normalisation), saturation * normalisation / average}
}

// score returns the score of a frequency in a field with length words. The conversion keeps the compiler from joining
// operations, which would give other results on some processors.
func (w *weight) score(frequency float64, length uint32) float64 {
	norm := w.base + float64(w.growth*float64(length))
	return float64(w.factor*frequency) / (frequency + norm)
}
