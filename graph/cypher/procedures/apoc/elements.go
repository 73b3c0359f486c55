package apoc

import (
	"strconv"

	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

// maxElements is how many items apoc.coll.elements returns. Each has a column for each of the elementTypes.
const maxElements = 10

var elementTypes = []struct {
	suffix string
	types  fn.Types
}{
	{"", fn.Any}, {"s", fn.Text}, {"i", fn.Number}, {"f", fn.Number}, {"b", fn.Boolean}, {"l", fn.List}, {"m", fn.Map}, {"n", fn.Node}, {"r", fn.Relationship}, {"p", fn.Path},
}

func elementProcedures() []*fn.Procedure {
	var columns []string
	for _, t := range elementTypes {
		for i := range maxElements {
			columns = append(columns, "_"+strconv.Itoa(i+1)+t.suffix)
		}
	}
	return []*fn.Procedure{{
		Name: "apoc.coll.elements", Description: "up to 10 items as columns, and again in the columns of their type", Optional: 2, Call: elements,
		Params: []fn.Param{{Name: "coll", Types: fn.List}, {Name: "limit", Types: fn.Integer}, {Name: "offset", Types: fn.Integer}}, Columns: append(columns, "elements"),
	}}
}

func elements(_ *fn.Context, args []value.Value, yield func([]value.Value) error) error {
	list := when(args[0].IsNull(), empty, args[0]).List()
	limit := when(args[1].IsNull(), value.Int(-1), args[1]).Int()
	offset := when(args[2].IsNull(), value.Int(0), args[2]).Int()
	if offset < 0 {
		return invalid("offset cannot be negative")
	}
	list = list[min(offset, int64(len(list))):]
	list = list[:min(int64(len(list)), maxElements, when(limit < 0, maxElements, limit))]
	var row []value.Value
	for _, t := range elementTypes {
		for i := range maxElements {
			v := itemAt(list, i)
			switch number, _ := v.Number(); {
			case !t.types.Has(v.Kind()):
				v = value.Null
			case t.suffix == "f":
				v = value.Float(number)
			case t.suffix == "i" && v.Kind() == value.KindFloat:
				v = value.Int(int64(number))
			}
			row = append(row, v)
		}
	}
	return yield(append(row, value.Int(int64(len(list)))))
}
