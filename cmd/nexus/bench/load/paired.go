package load

import (
	"math"
	"slices"
)

// This file is the driver and the statistics of all benchmarks: those of `nexus bench` and of scripts/bench.
//
// The speed of a machine drifts by more than most differences worth measuring. So the sides of a comparison alternate,
// and a ratio is only taken between figures of the same round.
//
// It imports only the standard library, and does not know what is measured.

// RunPaired measures each side once in each round, and returns the results by side and round. Each round begins with the
// next side, since a side finds the caches full of its predecessor's data. The first error ends the run.
func RunPaired[Side, Result any](rounds int, sides []Side, measure func(Side) (Result, error)) ([][]Result, error) {
	results := make([][]Result, len(sides))
	for round := range rounds {
		for offset := range sides {
			i := (round + offset) % len(sides)
			result, err := measure(sides[i])
			if err != nil {
				return nil, err
			}
			results[i] = append(results[i], result)
		}
	}
	return results, nil
}

// Series is one figure for each round.
type Series []float64

// SeriesOf takes a figure from the result of each round.
func SeriesOf[Result any](rounds []Result, figure func(Result) float64) Series {
	s := make(Series, len(rounds))
	for i, result := range rounds {
		s[i] = figure(result)
	}
	return s
}

// Over returns the ratios to a baseline of the same rounds. A round in which the baseline is 0 has no ratio.
func (s Series) Over(baseline Series) (ratios Series) {
	for round, figure := range s {
		if baseline[round] != 0 {
			ratios = append(ratios, figure/baseline[round])
		}
	}
	return ratios
}

// Mean returns the arithmetic mean, or NaN for an empty series.
func (s Series) Mean() float64 {
	sum := 0.0
	for _, figure := range s {
		sum += figure
	}
	return sum / float64(len(s))
}

// GeometricMean returns the mean that suits ratios, or NaN for an empty series.
func (s Series) GeometricMean() float64 { return math.Exp(SeriesOf(s, math.Log).Mean()) }

// Spread is the median and the range of a series.
type Spread struct{ Min, Median, Max float64 }

// Spread returns the zero value for an empty series.
func (s Series) Spread() Spread {
	if len(s) == 0 {
		return Spread{}
	}
	sorted := slices.Sorted(slices.Values(s))
	last := len(s) - 1
	return Spread{Min: sorted[0], Median: (sorted[last/2] + sorted[len(s)/2]) / 2, Max: sorted[last]}
}

// Rounded returns the three figures with a number of decimals.
func (s Spread) Rounded(decimals int) (least, median, most float64) {
	scale := math.Pow10(decimals)
	return math.Round(s.Min*scale) / scale, math.Round(s.Median*scale) / scale, math.Round(s.Max*scale) / scale
}
