package fn

import (
	"math"

	"github.com/hivellm/nexus/graph/value"
)

// coordinates returns a vector or a list of finite numbers. The result is valid until the next call with the same place.
func (c *Context) coordinates(place int, function string, v value.Value) ([]float64, error) {
	to := c.vectors[place][:0]
	if v.Kind() == value.KindVector {
		c.vectors[place] = v.Vector().AppendFloat64(to)
		return c.vectors[place], nil
	}
	n := v.Len()
	if n > cap(to) {
		if err := c.Charge(8 * n); err != nil {
			return nil, err
		}
		to = make([]float64, n)
	}
	to = to[:n]
	c.vectors[place] = to
	for from := 0; from < n; from += pollEvery {
		until := min(from+pollEvery, n)
		if at := from + readNumbers(to[from:until], v, from); at < until {
			return nil, fault(ArgumentError, InvalidArgumentValue, "%s() needs finite numbers, found %s at index %d", function, found(v.Item(at)), at)
		}
		if err := c.Poll(until - 1); err != nil {
			return nil, err
		}
	}
	return to, nil
}

// readNumbers reads items of a list, from an index up to the first that is not a finite number, and returns their count.
func readNumbers(to []float64, list value.Value, from int) int {
	if floats := list.Packed(); floats != nil {
		for i := range to {
			to[i] = floats.At(from + i)
			if !finite(to[i]) {
				return i
			}
		}
		return len(to)
	}
	for i, item := range list.List()[from:][:len(to)] {
		f, isNumber := item.Number()
		to[i] = f
		if !isNumber || !finite(f) {
			return i
		}
	}
	return len(to)
}

func finite(f float64) bool { return f-f == 0 }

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

// packedPair returns two packed lists of the same length. Their floats are all finite if a sum over them is.
func packedPair(args []value.Value) (a, b value.PackedFloats, ok bool) {
	a = args[0].Packed()
	b = args[1].Packed()
	return a, b, a != nil && len(a) == len(b)
}

// products returns the inner products of two vectors with each other and with themselves.
func (c *Context) products(args []value.Value) (ab, aa, bb float64, err error) {
	if a, b, ok := packedPair(args); ok {
		if ab, aa, bb := a.Products(b); finite(aa + bb) {
			return ab, aa, bb, c.Poll(min(a.Len(), pollEvery) - 1)
		}
	}
	a, b, err := c.pair("vector.similarity.cosine", args)
	for i, x := range a {
		y := b[i]
		ab += float64(x * y)
		aa += float64(x * x)
		bb += float64(y * y)
	}
	return ab, aa, bb, err
}

func cosineSimilarity(c *Context, args []value.Value) (value.Value, error) {
	ab, aa, bb, err := c.products(args)
	if err != nil {
		return value.Null, err
	}
	lengths := math.Sqrt(aa) * math.Sqrt(bb)
	if lengths == 0 || math.IsInf(lengths, 0) {
		return value.Null, fault(ArgumentError, InvalidArgumentValue, "vector.similarity.cosine() needs vectors whose length is neither zero nor infinite")
	}
	return Score((1 + max(-1, min(1, ab/lengths))) / 2), nil
}

func euclideanSimilarity(c *Context, args []value.Value) (value.Value, error) {
	if a, b, ok := packedPair(args); ok {
		if sum := a.SquaredDistance(b); finite(sum) {
			return Score(1 / (1 + sum)), c.Poll(min(a.Len(), pollEvery) - 1)
		}
	}
	a, b, err := c.pair("vector.similarity.euclidean", args)
	if err != nil {
		return value.Null, err
	}
	sum := 0.0
	for i, x := range a {
		sum += float64((x - b[i]) * (x - b[i]))
	}
	return Score(1 / (1 + sum)), nil
}

// Score returns a similarity or the score of a search. It has 32 bits, since Java's driver reads no other number as a float.
func Score(x float64) value.Value { return value.Float(float64(float32(x))) }
