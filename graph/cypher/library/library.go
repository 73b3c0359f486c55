// Package library joins the tables of functions: Cypher's own in fn, and those of APOC in apoc.
package library

import (
	"slices"
	"strings"

	"github.com/hivellm/nexus/graph/cypher/apoc"
	"github.com/hivellm/nexus/graph/cypher/fn"
)

// format is Cypher's own, but package apoc has the code for its patterns.
var format = fn.New(fn.Function{
	Name: "format", MinArgs: 1, MaxArgs: 2, Result: fn.Text,
	Params: []fn.Param{{Name: "value", Types: fn.Temporal | fn.Duration}, {Name: "pattern", Types: fn.Text}},
}, apoc.Format)

// Lookup finds a scalar function by name, in any case.
func Lookup(name string) (*fn.Function, bool) {
	if f, ok := fn.Lookup(name); ok {
		return f, true
	}
	if strings.EqualFold(name, format.Name) {
		return format, true
	}
	return apoc.Lookup(name)
}

// Functions returns all scalar functions, sorted by name. The caller may change the slice, but not the functions.
func Functions() []*fn.Function {
	all := slices.Concat(fn.Functions(), apoc.Functions(), []*fn.Function{format})
	slices.SortFunc(all, func(a, b *fn.Function) int { return strings.Compare(a.Name, b.Name) })
	return all
}
