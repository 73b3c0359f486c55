package apoc

import (
	"strconv"

	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

// constructors are the functions that make temporal values from strings.
var constructors = map[value.Kind]string{
	value.KindDate: "date", value.KindTime: "time", value.KindLocalTime: "localtime", value.KindDateTime: "datetime",
	value.KindLocalDateTime: "localdatetime", value.KindDuration: "duration",
}

var stringEscapes = [...]string{'\\': `\\`, '"': `\"`, '\n': `\n`, '\r': `\r`, '\t': `\t`}

// checkLiterals refuses properties that no expression can make.
func checkLiterals(properties *value.Map) error {
	for i := range properties.Len() {
		if key, v := properties.At(i); v.Kind() == value.KindBytes {
			return unsupported("exporting the bytes in "+ast.Backtick(key)+" as Cypher", "use apoc.export.json")
		}
	}
	return nil
}

// writeLiteral writes an expression that evaluates to the value of a property, or to a map of such values.
func writeLiteral(b *fn.TextBuilder, v value.Value) {
	switch v.Kind() {
	case value.KindString:
		writeQuoted(b, v.Str())
	case value.KindFloat:
		b.Add(value.FormatFloat(v.Float()))
	case value.KindList:
		writeItems(b, len(v.List()), func(i int) value.Value { return v.List()[i] })
	case value.KindMap:
		b.Add("{")
		writeEntries(b, v.Map(), "", ":")
		b.Add("}")
	case value.KindPoint:
		p := v.Point()
		b.Add("point({x: " + value.FormatFloat(p.X) + ", y: " + value.FormatFloat(p.Y))
		if p.ThreeDimensional() {
			b.Add(", z: " + value.FormatFloat(p.Z))
		}
		b.Add(", crs: '" + p.CRS() + "'})")
	case value.KindVector:
		b.Add("vector(")
		writeItems(b, v.Vector().Len(), v.Vector().Number)
		b.Add(", " + strconv.Itoa(v.Vector().Len()) + ", " + v.Vector().Type().String() + ")")
	default:
		if name, ok := constructors[v.Kind()]; ok {
			b.Add(name + "('" + value.FormatTemporal(v) + "')")
		} else {
			b.Add(string(value.AppendJSON(nil, v)))
		}
	}
}

func writeQuoted(b *fn.TextBuilder, text string) {
	b.Add(`"`)
	start := 0
	for i := 0; i < len(text) && b.Err() == nil; i++ {
		if c := text[i]; int(c) < len(stringEscapes) && stringEscapes[c] != "" {
			b.Add(text[start:i])
			b.Add(stringEscapes[c])
			start = i + 1
		}
	}
	b.Add(text[start:])
	b.Add(`"`)
}

func writeItems(b *fn.TextBuilder, count int, at func(i int) value.Value) {
	b.Add("[")
	for i := 0; i < count && b.Err() == nil; i++ {
		if i > 0 {
			b.Add(", ")
		}
		writeLiteral(b, at(i))
	}
	b.Add("]")
}

// writeEntries writes `key:value, …`, or with other signs `n.key=value, …`.
func writeEntries(b *fn.TextBuilder, m *value.Map, before, between string) {
	for i := 0; i < m.Len() && b.Err() == nil; i++ {
		if i > 0 {
			b.Add(", ")
		}
		key, v := m.At(i)
		b.Add(before + ast.QuoteName(key) + between)
		writeLiteral(b, v)
	}
}
