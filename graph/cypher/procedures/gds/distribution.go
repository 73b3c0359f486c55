package gds

import (
	"math"
	"strconv"
	"strings"

	"github.com/hivellm/nexus/graph/value"
)

// The percentiles of each kind of distribution. The digits after the second are decimals.
const (
	upperPercentiles      = "50 75 90 95 99 999"
	sizePercentiles       = "1 5 10 25 " + upperPercentiles
	similarityPercentiles = "1 5 10 25 50 75 90 95 99 100"
)

// distribution describes n numbers. Its figures are exact, where GDS has those of a histogram.
func distribution[T int64 | float64](r *runner, n int, at func(uint32) T, percentiles string, convert func(T) value.Value) (map[string]value.Value, error) {
	values, err := allocate[T](r, n)
	if err != nil {
		return nil, err
	}
	sum := 0.0
	err = r.each(n, 2, func(i uint32) error {
		values[i] = at(i)
		sum += float64(values[i])
		return nil
	})
	if err != nil {
		return nil, err
	}
	if values, err = sorted(r, values); err != nil {
		return nil, err
	}
	if n == 0 {
		values = []T{0}
	}
	figures := map[string]value.Value{"min": convert(values[0]), "max": convert(values[len(values)-1]), "mean": value.Float(sum / float64(len(values)))}
	for name := range strings.FieldsSeq(percentiles) {
		perMille, _ := strconv.Atoi(name)
		if perMille <= 100 {
			perMille *= 10
		}
		figures["p"+name] = convert(values[max(0, (perMille*len(values)+999)/1000-1)])
	}
	return figures, nil
}

// distributionOf is distribution as a figure of an outcome.
func distributionOf[T int64 | float64](r *runner, n int, at func(uint32) T, percentiles string, convert func(T) value.Value) func() (value.Value, error) {
	return func() (value.Value, error) {
		figures, err := distribution(r, n, at, percentiles, convert)
		return mapOf(figures), err
	}
}

// moments describes some numbers.
type moments struct{ least, most, mean, deviation float64 }

func momentsOf(r *runner, n int, at func(uint32) float64) (moments, error) {
	m := moments{least: math.Inf(1), most: math.Inf(-1)}
	squares := 0.0
	err := r.each(n, 4, func(i uint32) error { // Welford, 1962
		x := at(i)
		step := x - m.mean
		m.least = min(m.least, x)
		m.most = max(m.most, x)
		m.mean += step / float64(i+1)
		squares += step * (x - m.mean)
		return nil
	})
	m.deviation = math.Sqrt(squares / float64(max(n, 1)))
	return m, err
}
