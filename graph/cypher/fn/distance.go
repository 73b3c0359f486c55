package fn

import (
	"math"
	"slices"
	"strings"

	"github.com/hivellm/nexus/graph/value"
)

// metric measures the distance of two vectors of the same dimension, in 32 bits as Neo4j does. The conversions of products
// keep processors with fused multiply-add from giving other results.
type metric struct {
	name string
	// norm: vector_norm has it too.
	norm    bool
	measure func(a, b []float32) float64
}

var metrics = []metric{
	{"EUCLIDEAN", true, func(a, b []float32) float64 { return float64(float32(math.Sqrt(float64(squaredDistance(a, b))))) }},
	{"EUCLIDEAN_SQUARED", false, func(a, b []float32) float64 { return float64(squaredDistance(a, b)) }},
	{"MANHATTAN", true, manhattan},
	{"COSINE", false, cosineDistance},
	{"DOT", false, func(a, b []float32) float64 { return -float64(dot(a, b)) }},
	{"HAMMING", false, hamming},
}

func squaredDistance(a, b []float32) (sum float32) {
	for i, x := range a {
		sum += float32((x - b[i]) * (x - b[i]))
	}
	return sum
}

func manhattan(a, b []float32) float64 {
	sum := float32(0)
	for i, x := range a {
		sum += max(x-b[i], b[i]-x)
	}
	return float64(sum)
}

func dot(a, b []float32) (sum float32) {
	for i, x := range a {
		sum += float32(x * b[i])
	}
	return sum
}

func cosineDistance(a, b []float32) float64 {
	ab := float32(0)
	aa := float32(0)
	bb := float32(0)
	for i, x := range a {
		y := b[i]
		ab += float32(x * y)
		aa += float32(x * x)
		bb += float32(y * y)
	}
	return float64(1 - float32(float64(ab)/math.Sqrt(float64(aa)*float64(bb))))
}

func hamming(a, b []float32) float64 {
	differ := 0
	for i, x := range a {
		if x != b[i] {
			differ++
		}
	}
	return float64(differ)
}

// metricNamed finds a metric among those that a function has.
func metricNamed(function, name string, norm bool) (metric, error) {
	for _, m := range metrics {
		if strings.EqualFold(m.name, name) && (m.norm || !norm) {
			return m, nil
		}
	}
	var names []string
	for _, m := range metrics {
		if m.norm || !norm {
			names = append(names, m.name)
		}
	}
	last := len(names) - 1
	return metric{}, fault(ArgumentError, InvalidArgumentValue, "%s() needs a metric: %s or %s", function, strings.Join(names[:last], ", "), names[last])
}

func vectorDistance(c *Context, args []value.Value) (value.Value, error) {
	a := args[0].Vector()
	b := args[1].Vector()
	m, err := metricNamed("vector_distance", args[2].Str(), false)
	if err != nil {
		return value.Null, err
	}
	if a.Len() != b.Len() {
		return value.Null, fault(ArgumentError, InvalidArgumentValue, "vector_distance() needs two vectors of the same dimension, found %d and %d", a.Len(), b.Len())
	}
	c.short[0], c.short[1] = a.AppendFloat32(c.short[0][:0]), b.AppendFloat32(c.short[1][:0])
	return m.distance("vector_distance", c.short[0], c.short[1])
}

func vectorNorm(c *Context, args []value.Value) (value.Value, error) {
	m, err := metricNamed("vector_norm", args[1].Str(), true)
	if err != nil {
		return value.Null, err
	}
	c.short[0] = args[0].Vector().AppendFloat32(c.short[0][:0])
	n := len(c.short[0])
	c.short[1] = slices.Grow(c.short[1][:0], n)[:n]
	clear(c.short[1])
	return m.distance("vector_norm", c.short[0], c.short[1])
}

func (m metric) distance(function string, a, b []float32) (value.Value, error) {
	f := m.measure(a, b)
	if math.IsNaN(f) || math.IsInf(f, 0) {
		return value.Null, fault(ArgumentError, InvalidArgumentValue, "%s() cannot measure %s: a vector has the length zero, or the result is too large for 32 bits", function, m.name)
	}
	return value.Float(f), nil
}
