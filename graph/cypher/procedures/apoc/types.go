package apoc

import (
	"cmp"
	"slices"
	"strings"

	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

func typeFunctions() []*fn.Function {
	v := may("value", fn.Any)
	return []*fn.Function{
		define("apoc.meta.cypher.type", "the type of a value, such as `INTEGER` or `LIST OF STRING`", fn.Text, typeOf, v),
		define("apoc.meta.cypher.isType", "whether the value has this type", fn.Boolean, isType, v, need("type", fn.Text)),
		reads(define("apoc.meta.nodes.count", "the sum of the numbers of nodes of some labels, or of all. With `{includeRels: ['KNOWS>']}`, how many of them have such a relationship",
			fn.Integer, countNodes, or("nodes", fn.List, empty), or("config", fn.Map, noEntries))),
		reads(define("apoc.meta.cypher.types", "a map from each property key to the type of its value", fn.Map, typesOf, giving(noEntries, need("properties", holder)))),
	}
}

func typeOf(_ *fn.Context, args []value.Value) (value.Value, error) {
	return value.String(typeName(args[0])), nil
}

func isType(_ *fn.Context, args []value.Value) (value.Value, error) {
	return value.Bool(strings.EqualFold(typeName(args[0]), strings.TrimSpace(args[1].Str()))), nil
}

func typesOf(c *fn.Context, args []value.Value) (value.Value, error) {
	properties, err := fn.PropertiesOf(c, args[0])
	if err != nil {
		return value.Null, err
	}
	out := entries{context: c}
	for i := range properties.Len() {
		key, v := properties.At(i)
		if err := out.set(key, value.String(typeName(v))); err != nil {
			return value.Null, err
		}
	}
	return out.value(), nil
}

// typeNames are the names that differ from Cypher's.
var typeNames = map[value.Kind]string{
	value.KindLocalTime: "LOCAL_TIME", value.KindTime: "TIME", value.KindLocalDateTime: "LOCAL_DATE_TIME", value.KindDateTime: "DATE_TIME",
	value.KindBytes: "BYTE[]",
}

// typeSample is how many items of a list decide its type.
const typeSample = 10

// typeName returns the type of a value in APOC's words.
func typeName(v value.Value) string {
	word := func(k value.Kind) string { return cmp.Or(typeNames[k], k.String()) }
	if v.Kind() != value.KindList {
		return word(v.Kind())
	}
	first := v.List()[:min(typeSample, len(v.List()))]
	if len(first) == 0 || slices.ContainsFunc(first, func(item value.Value) bool { return item.Kind() != first[0].Kind() }) {
		return "LIST OF ANY"
	}
	return "LIST OF " + word(first[0].Kind())
}
