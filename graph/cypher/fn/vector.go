package fn

import (
	"errors"
	"math"
	"strconv"
	"strings"

	"github.com/hivellm/nexus/graph/value"
)

func vectorFunctions() []*Function {
	two := params(Param{"a", List | Vector}, Param{"b", List | Vector})
	return []*Function{
		define("vector", Vector, params(Param{"vectorValue", Text | List}, Param{"dimension", Integer}, Param{"coordinateType", Text}), makeVector),
		define("vector_dimension_count", Integer, params(Param{"vector", Vector}), size),
		define("vector_distance", Float, params(Param{"vector1", Vector}, Param{"vector2", Vector}, Param{"vectorDistanceMetric", Text}), vectorDistance),
		define("vector_norm", Float, params(Param{"vector", Vector}, Param{"vectorDistanceMetric", Text}), vectorNorm),
		define("vector.similarity.cosine", Float, two, cosineSimilarity),
		define("vector.similarity.euclidean", Float, two, euclideanSimilarity),
	}
}

func makeVector(c *Context, args []value.Value) (value.Value, error) {
	t, ok := value.CoordinateTypeNamed(args[2].Str())
	if !ok {
		return value.Null, fault(ArgumentError, InvalidArgumentValue, "vector() needs a coordinate type: INTEGER8, INTEGER16, INTEGER32, INTEGER64, FLOAT32 or FLOAT64")
	}
	dimension := args[1].Int()
	if dimension < 1 || dimension > value.MaxDimension {
		return value.Null, fault(ArgumentError, NumberOutOfRange, "the dimension of a vector must be from 1 to %d, not %d", value.MaxDimension, dimension)
	}
	if err := c.Charge(int(dimension) * valueBytes); err != nil {
		return value.Null, err
	}
	numbers, err := c.numbersOf(args[0], int(dimension))
	if err != nil {
		return value.Null, err
	}
	v, err := value.MakeVector(t, numbers)
	if refused := (*value.VectorError)(nil); errors.As(err, &refused) {
		return value.Null, fault(ArgumentError, InvalidArgumentValue, "%s", refused.Message)
	}
	return value.VectorOf(v), err
}

// numbersOf returns the items of a list, or of a text such as "[1, 2.5]". There must be so many.
func (c *Context) numbersOf(v value.Value, count int) ([]value.Value, error) {
	if v.Kind() == value.KindList {
		if found := len(v.List()); found != count {
			return nil, wrongDimension(count, found)
		}
		return v.List(), nil
	}
	if err := c.Charge(2 * len(v.Str())); err != nil { // strconv copies invalid numbers into its error
		return nil, err
	}
	text := strings.TrimSpace(v.Str())
	if len(text) < 2 || text[0] != '[' || text[len(text)-1] != ']' {
		return nil, fault(ArgumentError, InvalidArgumentValue, "vector() needs a string such as '[1, 2.5]'")
	}
	text = text[1 : len(text)-1]
	if found := 1 + strings.Count(text, ","); found != count {
		return nil, wrongDimension(count, found)
	}
	numbers := make([]value.Value, 0, count)
	for item := range strings.SplitSeq(text, ",") {
		item = strings.TrimSpace(item)
		if n, err := strconv.ParseInt(item, 10, 64); err == nil {
			numbers = append(numbers, value.Int(n))
			continue
		}
		f, ok := parseFloat(item)
		if !ok {
			return nil, fault(ArgumentError, InvalidArgumentValue, "vector() found no number at index %d of its text", len(numbers))
		}
		numbers = append(numbers, value.Float(f))
	}
	return numbers, nil
}

func wrongDimension(dimension, found int) error {
	return fault(ArgumentError, InvalidArgumentValue, "vector() needs as many numbers as its dimension, %d, but found %d", dimension, found)
}

// coordinates returns a vector or a list of finite numbers. The result is valid until the next call with the same place.
func (c *Context) coordinates(place int, function string, v value.Value) ([]float64, error) {
	to := c.vectors[place][:0]
	if v.Kind() == value.KindVector {
		c.vectors[place] = v.Vector().AppendFloat64(to)
		return c.vectors[place], nil
	}
	items := v.List()
	if len(items) > cap(to) {
		if err := c.Charge(8 * len(items)); err != nil {
			return nil, err
		}
		to = make([]float64, len(items))
		c.vectors[place] = to
	}
	to = to[:len(items)]
	for from := 0; from < len(items); from += pollEvery {
		until := min(from+pollEvery, len(items))
		if read := readNumbers(to[from:until], items[from:until]); from+read < until {
			return nil, fault(ArgumentError, InvalidArgumentValue, "%s() needs finite numbers, found %s at index %d", function, found(items[from+read]), from+read)
		}
		if err := c.Poll(until - 1); err != nil {
			return nil, err
		}
	}
	return to, nil
}

// readNumbers reads items up to the first that is not a finite number, and returns their count.
func readNumbers(to []float64, items []value.Value) int {
	for i := range items {
		f, isNumber := items[i].Number()
		if !isNumber || f-f != 0 {
			return i
		}
		to[i] = f
	}
	return len(items)
}

// found names an item that is not a finite number.
func found(v value.Value) string {
	if v.Kind() == value.KindFloat {
		return value.FormatFloat(v.Float())
	}
	return v.Kind().String()
}

// pair returns the coordinates of two vectors, which must have the same dimension.
func (c *Context) pair(function string, args []value.Value) (a, b []float64, err error) {
	if a, err = c.coordinates(0, function, args[0]); err != nil {
		return nil, nil, err
	}
	if b, err = c.coordinates(1, function, args[1]); err != nil {
		return nil, nil, err
	}
	if len(a) != len(b) || len(a) == 0 {
		return nil, nil, fault(ArgumentError, InvalidArgumentValue, "%s() needs two vectors of the same dimension, found %d and %d", function, len(a), len(b))
	}
	return a, b, nil
}

func cosineSimilarity(c *Context, args []value.Value) (value.Value, error) {
	a, b, err := c.pair("vector.similarity.cosine", args)
	if err != nil {
		return value.Null, err
	}
	ab, aa, bb := 0.0, 0.0, 0.0
	for i, x := range a {
		y := b[i]
		ab += float64(x * y)
		aa += float64(x * x)
		bb += float64(y * y)
	}
	lengths := math.Sqrt(aa) * math.Sqrt(bb)
	if lengths == 0 || math.IsInf(lengths, 0) {
		return value.Null, fault(ArgumentError, InvalidArgumentValue, "vector.similarity.cosine() needs vectors whose length is neither zero nor infinite")
	}
	return value.Float((1 + max(-1, min(1, ab/lengths))) / 2), nil
}

func euclideanSimilarity(c *Context, args []value.Value) (value.Value, error) {
	a, b, err := c.pair("vector.similarity.euclidean", args)
	if err != nil {
		return value.Null, err
	}
	sum := 0.0
	for i, x := range a {
		sum += float64((x - b[i]) * (x - b[i]))
	}
	return value.Float(1 / (1 + sum)), nil
}
