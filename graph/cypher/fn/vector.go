package fn

import (
	"errors"
	"fmt"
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

// vectorText returns the call of vector() that makes a vector.
func vectorText(v *value.Vector) string {
	numbers := make([]string, v.Len())
	for i := range numbers {
		switch n := v.Number(i); {
		case n.Kind() == value.KindInt:
			numbers[i] = strconv.FormatInt(n.Int(), 10)
		case v.Type() == value.Float32:
			short, _ := strconv.ParseFloat(strconv.FormatFloat(n.Float(), 'g', -1, 32), 64) // it has just been formatted
			numbers[i] = value.FormatFloat(short)
		default:
			numbers[i] = value.FormatFloat(n.Float())
		}
	}
	return fmt.Sprintf("vector([%s], %d, %s)", strings.Join(numbers, ", "), v.Len(), v.Type())
}
